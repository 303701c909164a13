"""Known bugs of OM; each breaks one rule."""

from playground.protocol import Pid, Tick, breaks, upon
from playground.protocol.byzantine import RETREAT, Decided, Value
from protocols.synchronous.om import Lieutenant, Order, Path


@breaks(
    "agreement",
    search="--set n=5 --corrupt c --forgeries 2 --walks 20000 --seed 5",
    needs=lambda n, m: "n=5 m=1" if m == 0 or (m == 1 and n % 2 == 0) else "",
)
class TieOwn(Lieutenant):
    """A lieutenant breaks ties in favor of the order that it received itself, although others
    received a different one.
    """

    def majority(self, own: Value, others: list[Value]) -> Value:
        votes = [own, *others]
        return own if 2 * votes.count(own) == len(votes) else super().majority(own, others)


@breaks("agreement", search="--timers 0 --crashes 1")
class CountsItself(Lieutenant):
    """A lieutenant also counts the value that it relayed as a vote, so the lieutenants count
    different votes.
    """

    def majority(self, own: Value, others: list[Value]) -> Value:
        return super().majority(own, [own, *others])


@breaks("agreement", search="--corrupt c --forgeries 3")
class TakesLate(Lieutenant):
    """A lieutenant accepts an order that is a round late, after it has relayed the default."""

    @upon(Order)
    def hear(self, src: Pid, path: Path, value: Value) -> None:
        super().hear(src, path, value)
        if (src,) == path[-1:] and len(path) < self.r <= self.m + 1:
            self.heard |= {path: value}


@breaks("validity", "agreement", search="--corrupt l3 --forgeries 2")
class TrustsPath(Lieutenant):
    """A lieutenant does not check that the last general of a path is the actual sender."""

    @upon(Order)
    def hear(self, src: Pid, path: Path, value: Value) -> None:
        super().hear(path[-1] if path else src, path, value)


@breaks("agreement", search="--corrupt c --forgeries 1")
class NoRelay(Lieutenant):
    """A lieutenant relays nothing: after round 1, it obeys the order that it received."""

    @upon(Tick)
    def tick(self) -> None:
        if self.r != 1:
            return super().tick()
        self.r = self.m + 2  # past the last round
        self.decision = self.heard.get(self.generals[:1], RETREAT)
        self.output(Decided(self.decision))
