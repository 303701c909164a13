"""Known bugs of Multi-Paxos: mistakes in using one promise for many slots."""

from playground.protocol import Map, Pid, breaks, upon
from playground.protocol.logs import Command, Committed, Slot
from protocols.replication.multi_paxos import NONE, Abort, Ack, Ballot, Decide, Gather, Impose
from protocols.replication.multi_paxos import Read, Server, Vote

TWO_LEADERS = "--ask 'p1 Appoint who=p1' --ask 'p2 Appoint who=p2' --ask 'p1 Submit command=A' "


@breaks("one_command_per_slot", search=TWO_LEADERS + "--ask 'p2 Submit command=B' --timers 0")
class IgnoreOldVotes(Server):
    """A new leader starts after the last decision that it knows, and ignores the reported votes.
    One of them may be chosen although no server has learned it yet.
    """

    def finish_old_slots(self) -> None:
        pass


@breaks("only_chosen", search=TWO_LEADERS + "--ask 'p1 Submit command=B' --timers 0")
class AssumeNoop(Server):
    """A new leader decides a no-op for a gap without running phase 2.  The old leader may still
    fill that slot.
    """

    def impose(self, slot: Slot, command: Command) -> None:
        if command is None:
            self.send(Decide(slot, command), to=self.servers)
        else:
            super().impose(slot, command)


@breaks(
    "promises_kept",
    "one_command_per_slot",
    search=TWO_LEADERS + "--ask 'p2 Submit command=B' --timers 0",
)
class PromiseForUsedSlots(Server):
    """An acceptor keeps its promise only for slots in which it has accepted a command, so the old
    leader can still get a command chosen in the next slot.
    """

    @upon(Impose)
    def accept(self, src: Pid, ballot: Ballot, slot: Slot, command: Command) -> None:
        promised, _ = self.votes.get(slot, (NONE, None))
        if ballot >= promised:
            self.promised = max(self.promised, ballot)
            self.votes |= {slot: (ballot, command)}
            self.send(Ack(ballot, slot), to=src)
        else:
            self.send(Abort(ballot, promised), to=src)


@breaks("one_command_per_slot", search=TWO_LEADERS + "--ask 'p2 Submit command=B' --timers 0")
class TellDecidedOnly(Server):
    """An acceptor reports only the slots that it knows to be decided, instead of all its votes."""

    @upon(Read)
    def read(self, src: Pid, ballot: Ballot, start: Slot) -> None:
        if ballot >= self.promised:
            self.promised = ballot
            known = Map((slot, vote) for slot, vote in self.votes.items() if slot in self.log)
            self.send(Gather(ballot, known), to=src)
        else:
            self.send(Abort(ballot, self.promised), to=src)


@breaks(
    "one_command_per_slot",
    search=TWO_LEADERS + "--ask 'p2 Submit command=B' --timers 0 --crashes 1",
)
class ForgottenVotes(Server):
    """An acceptor does not persist its votes.  A single crash can lose a chosen command."""

    votes: Map[Slot, Vote] = Map()


@breaks(
    "no_gaps",
    search="--ask 'p1 Appoint who=p1' --ask 'p1 Submit command=A' "
    "--ask 'p1 Submit command=B' --timers 0",
)
class SkipGaps(Server):
    """A server outputs decisions as they arrive instead of in slot order."""

    @upon(Decide)
    def learn(self, src: Pid, slot: Slot, command: Command) -> None:
        if slot not in self.log:
            self.log |= {slot: command}
            self.output(Committed(slot, command))
