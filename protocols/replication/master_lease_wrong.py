"""Known bugs of the master lease: promises that are forgotten or overestimated."""

from playground.protocol import Moment, Pid, breaks, upon
from playground.protocol.logs import Confirm, Confirmed, Slot
from protocols.replication import multi_paxos
from protocols.replication.master_lease import Promise, Server
from protocols.replication.multi_paxos import Ballot, Read


@breaks("one_master", search="ml_reboot_forget --until 2 --ask 'p3 Appoint who=p3' --horizon 1")
class NoRebootWait(Server):
    """A recovered server forgets the lease that it granted, and helps to elect another leader."""

    def recover(self) -> None:
        pass


@breaks("one_master", search="ml_own_read --until 1 --ask 'p2 Appoint who=p2' --horizon 1")
class FreeToLead(Server):
    """A server that wants to lead accepts its own phase 1 request (READ), although it has granted
    the lease to another server.
    """

    @upon(Read)
    def read(self, src: Pid, ballot: Ballot, start: Slot) -> None:
        if src == self.pid:
            multi_paxos.Server.read(self, src, ballot, start)
        else:
            super().read(src, ballot, start)


@breaks("one_master", search="ml_from_receipt --until 1 --ask 'p3 Appoint who=p3' --horizon 6")
class TermFromReceipt(Server):
    """The master measures the term from when a promise arrives, although the sender started its
    term earlier.
    """

    @upon(Promise)
    def extend(self, src: Pid, ballot: Ballot, asked: Moment) -> None:
        super().extend(src, ballot, self.local_time())


@breaks("fresh", search="ml_read_early --until 2")
class ReadEarly(Server):
    """A new master serves reads before it has completed the slots that earlier leaders left
    unfinished. It may miss a command that is already committed.
    """

    @upon(Confirm)
    def confirm(self, number: int) -> None:
        if self.owns_at(self.local_time()):
            self.output(Confirmed(number, self.done))
