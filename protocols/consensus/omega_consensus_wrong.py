"""Known bugs of consensus from Omega: each omits or misreads one line of the loop."""

from collections.abc import Iterable

from playground.protocol import Message, Pid, breaks, upon
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.detector import Leader
from protocols.consensus import synod_ofcons as synod
from protocols.consensus.omega_consensus import Process, Retry


@breaks(
    "leaders_call",
    search="--set n=2 --ask 'p1 Propose value=A' --ask 'p2 Propose value=B' "
    "--ask 'p1 Appoint who=p1' --ask 'p2 Appoint who=p2' --ask 'p1 Appoint who=p2' "
    "--timers 1",
)
class NeverLooksAgain(Process):
    """A process that was once the leader keeps proposing until it decides, without consulting Omega
    again. It and later leaders may abort each other's ballots forever.
    """

    @upon(Retry)
    def look(self) -> None:
        if self.mine is None or self.calling or self.decided is not None:
            return
        if self.leader == self.pid or self.has_called():
            self.calling = True
            self.request("ofcons", Propose(self.mine))

    def has_called(self) -> bool:
        return isinstance(self.ofcons, synod.Process) and self.ofcons.ballot > 0


@breaks(
    "one_call_at_a_time",
    search="--set n=2 --ask 'p1 Propose value=A' --ask 'p1 Appoint who=p1' "
    "--ask 'p1 Appoint who=p2' --ask 'p1 Appoint who=p1' --timers 0",
)
class Impatient(Process):
    """A process proposes whenever Omega names it as the leader, even if its previous proposal is
    still in progress. If Omega switches away and back, the process aborts its own ballot.
    """

    @upon(Leader)
    def follow(self, who: Pid) -> None:
        self.calling = False
        super().follow(who)


@breaks(
    "agreement",
    search="--set n=2 --ask 'p1 Propose value=A' --ask 'p2 Propose value=B' "
    "--ask 'p1 Appoint who=p1' --ask 'p2 Appoint who=p2' --timers 0",
)
class SureOfItself(Process):
    """The leader decides its own value immediately and informs the others afterwards. This assumes
    a unique leader, which Omega guarantees only eventually.
    """

    @upon(Retry)
    def look(self) -> None:
        super().look()
        if self.calling and self.mine is not None and self.decided is None:
            self.decided = self.mine
            self.output(Decided(self.mine))


@breaks(
    "agreement",
    search="--set n=2 --ask 'p1 Propose value=A' --ask 'p2 Propose value=B' "
    "--ask 'p1 Appoint who=p1' --ask 'p2 Appoint who=p2' --timers 1",
)
class OwnValue(Process):
    """When obstruction-free consensus returns a value, the process decides its own proposal
    instead.
    """

    @upon(Decided)
    def decide(self, value: Value) -> None:
        won = self.mine if self.calling and self.mine is not None else value
        super().decide(won)


@breaks("decided", search="omega_forgotten_value --until 3")
class ForgottenValue(Process):
    """The proposal is not stored on disk, so a recovered leader has nothing to propose."""

    mine: Value | None = None


@breaks("decided", search="omega_no_relay --until 1")
class NoRelay(synod.Process):
    """A process does not relay the decision. If the leader crashes during its broadcast, some
    processes never receive it, and the next leader may have decided and stopped already.
    """

    def send(self, message: Message, to: Pid | Iterable[Pid]) -> None:
        if self.decided is None or not isinstance(message, synod.Decide):
            super().send(message, to)
