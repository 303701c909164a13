"""Known bugs of Synod: why its side conditions and the disk writes matter."""

from playground.protocol import Map, Pid, breaks, upon
from playground.protocol.consensus import Decided, Value

from protocols.consensus.synod_ofcons import Ack, Ballot, Impose, Literal, Process

__all__ = ["DecideOnAccept", "ForgottenBallot", "IdsFromZero", "Literal", "OwnValue", "SkipAll"]


@breaks(
    "agreement",
    "chosen_stays",
    search="--ask 'p1 Propose value=A' --ask 'p2 Propose value=B' --timers 0",
)
class SkipAll(Process):
    """Every process skips READ in its first ballot, which is safe only for ballot 1."""

    def may_skip(self) -> bool:
        return self.ballot == self.i


@breaks(
    "agreement",
    "chosen_stays",
    search="--set skip_first_read=true --ask 'p1 Propose value=A' --ask 'p2 Propose value=B' "
    "--timers 0",
    needs=lambda idempotent_read: "" if idempotent_read else "skip_first_read=true",
)
class IdsFromZero(Process):
    """Processes are numbered from 0, so a value imposed in ballot 0 looks like no value."""

    def start(self) -> None:
        self.ballot = self.i - 1 - len(self.all)

    def may_skip(self) -> bool:
        return self.skip_first_read and self.ballot == 0


@breaks(
    "one_value_per_ballot",
    "agreement",
    search="--set skip_first_read=true --ask 'p1 Propose value=A' --ask 'p1 Propose value=B' "
    "--timers 0 --crashes 1",
    needs=lambda idempotent_read: "" if idempotent_read else "skip_first_read=true",
)
class ForgottenBallot(Process):
    """A process does not store its ballot on disk. After a crash it reuses the number for another
    value.
    """

    ballot: Ballot = 0


@breaks("agreement", search="--ask 'p1 Propose value=A' --ask 'p2 Propose value=B' --timers 0")
class DecideOnAccept(Process):
    """A process decides as soon as it accepts, although it may be the only one that has. If it
    crashes, the others may choose another value.
    """

    @upon(Impose)
    def accept(self, src: Pid, ballot: Ballot, value: Value) -> None:
        if self.newest() > ballot:
            self.send(self.refusal(ballot), to=src)
            return
        self.impose_ballot, self.estimate = ballot, value
        self.send(Ack(ballot), to=src)
        if self.decided is None:
            self.decided, self.phase = value, "idle"
            self.output(Decided(value))


@breaks(
    "agreement",
    "chosen_stays",
    search="--ask 'p1 Propose value=A' --ask 'p2 Propose value=B' --timers 0",
)
class OwnValue(Process):
    """A proposer ignores the estimates that it has gathered, and imposes its own value."""

    def impose(self) -> None:
        self.states = Map()
        super().impose()
