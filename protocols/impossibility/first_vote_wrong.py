"""Known bugs of First Vote."""

from playground.protocol import Timer, breaks, upon
from playground.protocol.consensus import Propose, Value
from protocols.impossibility.first_vote import Voter


class Impatient(Timer):
    value: Value


@breaks("agreement", search="--timers 1")
class Takeover(Voter):
    """On a timeout, a voter presumes that the judge has crashed and decides its own vote. But the
    judge may only be slow.
    """

    @upon(Propose)
    def vote(self, value: Value) -> None:
        super().vote(value)
        self.set_timer(Impatient(value))

    @upon(Impatient)
    def take_over(self, value: Value) -> None:
        self.decide(value)
