"""Known bugs of primary-backup: committed commands that are lost in a failover."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.detector import Suspect
from playground.protocol.logs import Command, Slot, Submit
from protocols.replication.primary_backup import Epoch, Leased, Replica, Update, Updated


@breaks("nothing_lost", search="--ask 'p1 Submit command=A' --set n=2 --crashes 1")
class AnswerFirst(Replica):
    """The primary replies before it replicates the command.  If it crashes in between, the command
    is lost.
    """

    @upon(Submit)
    def submit(self, command: Command) -> None:
        if self.acts():
            self.log |= {len(self.log) + 1: command}
            self.carry_out(len(self.log))
            self.send(Update(self.epoch, len(self.log), command), to=self.backups())
        else:
            super().submit(command)


@breaks(
    "nothing_lost",
    search="pb_late_update --until 2 --timers 0",
    needs=lambda detector: "detector=detectors/scripted" if detector == "fixed_timeout" else "",
)
class AnyEpoch(Replica):
    """A replica accepts updates from an earlier epoch.  A delayed update from the old primary can
    overwrite an entry of the new one.
    """

    @upon(Update)
    def update(self, src: Pid, epoch: Epoch, slot: Slot, command: Command) -> None:
        self.log |= {slot: command}
        self.send(Updated(self.epoch, slot), to=src)


@breaks(
    "nothing_lost",
    search="pb_lease_alone --until 2",
    needs=lambda lease: "" if lease else "n=2 lease=20",
)
class GoOnAlone(Leased):
    """A primary that holds the lease continues without a suspected backup.  When the lease expires,
    that backup takes over without the commands committed meanwhile.
    """

    @upon(Suspect)
    def bury(self, who: Pid) -> None:
        self.dead |= {who}
        if who == self.primary:
            super().bury(who)
        self.commit_what_all_have()
