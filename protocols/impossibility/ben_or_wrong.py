"""Known bugs of Ben-Or: common mistakes, each of which breaks one rule."""

from playground.protocol import breaks
from playground.protocol.consensus import Decided, Value
from protocols.impossibility.ben_or import Process, Proposal


@breaks("agreement", search="--set rounds=2 --set coin=other")
class OneIsEnough(Process):
    """A process decides on a single proposal. Others may have received no proposal, and continue
    with another value.
    """

    def conclude(self, proposals: list[Value]) -> None:
        if proposals and self.decision is None:
            self.decision = proposals[0]
            self.output(Decided(proposals[0]))
        super().conclude(proposals)


@breaks("agreement", search="--set rounds=2")
class TossesAnyway(Process):
    """A process adopts a value only if it can decide it, and otherwise tosses a coin. But a single
    proposal may be its only evidence that another process has decided.
    """

    def conclude(self, proposals: list[Value]) -> None:
        super().conclude(proposals if len(proposals) > self.f else [])


@breaks(
    "one_value_per_round",
    "agreement",
    search="--set n=4 --ask 'p1 Propose value=0' --ask 'p2 Propose value=0' "
    "--ask 'p3 Propose value=1' --ask 'p4 Propose value=1' --walks 20000 --depth 40",
)
class MostFrequent(Process):
    """A process proposes the most frequently reported value, even without a majority."""

    def second(self, reports: list[Value | None]) -> None:
        self.step = 2
        self.send(Proposal(self.r, max(reports, key=reports.count)), to=self.processes)


@breaks("decided", search="flp_stops_at_once --until 2")
class StopsAtOnce(Process):
    """A process stops as soon as it decides, although undecided processes need its next report."""

    def begin(self, value: Value) -> None:
        if self.decision is None:
            super().begin(value)
        else:
            self.step = 3


@breaks("decided", search="--crashes 1")
class WaitsForAll(Process):
    """A process waits for all processes, so one crash blocks the others forever."""

    def enough(self) -> int:
        return len(self.processes)
