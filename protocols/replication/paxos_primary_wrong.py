"""Known bugs of primary-backup over Paxos: mistakes that Paxos does not prevent."""

from playground.protocol import Pid, breaks, majority, upon
from playground.protocol.detector import Suspect
from playground.protocol.logs import Slot, Submit
from protocols.replication.paxos_primary import Copied, Copy, Epoch, Group, Log, Replica


@breaks("nothing_lost", search="pp_majority --until 2 --timers 0 --ask 'p2 Accuse who=p1'")
class MajorityIsEnough(Replica):
    """The primary commits what a majority stores, as in Paxos, but the next primary does not read
    from a majority.
    """

    def commit_what_all_have(self) -> None:
        lengths = sorted([len(self.log), *(self.copied.get(pid, 0) for pid in self.backups())])
        self.carry_out(lengths[-majority(self.group.members)])


@breaks("nothing_lost", search="pp_outsider --until 2 --timers 0")
class AnybodyLeads(Replica):
    """An excluded replica proposes a group with itself as primary.  Paxos accepts any proposal, so
    commands committed without that replica are lost.
    """

    @upon(Suspect)
    def exclude(self, who: Pid) -> None:
        epoch, members = self.group
        rest = tuple(pid for pid in members if pid not in (who, self.pid))
        self.request("groups", Submit(Group(epoch + 1, (self.pid, *rest))))


@breaks("nothing_lost", search="pp_any_primary --until 2 --timers 0")
class AnyPrimary(Replica):
    """A backup accepts the log of any primary, even a deposed one."""

    @upon(Copy)
    def write(self, src: Pid, epoch: Epoch, log: Log, done: Slot) -> None:
        self.log = log
        self.carry_out(min(done, len(log)))
        self.send(Copied(epoch, len(log)), to=src)
