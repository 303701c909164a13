"""Known bugs of Ricart-Agrawala."""

from playground.protocol import Pid, breaks
from protocols.coordination.ricart_agrawala import Process, Time


@breaks(
    "mutual_exclusion",
    search="--ask 'p1 Enter then Leave' --ask 'p1 Enter' --ask 'p2 Enter' --duplicates 1",
)
class Untagged(Process):
    """Any reply counts, even a late duplicate of the reply to an earlier request."""

    def is_mine(self, time: Time) -> bool:
        return self.phase == "waiting"


@breaks("mutual_exclusion", search="--ask 'p1 Enter' --ask 'p2 Enter'")
class Obliging(Process):
    """A process defers replies only in the critical section, so two waiting processes admit each
    other.
    """

    def comes_first(self, time: Time, pid: Pid) -> bool:
        return self.phase == "inside"


@breaks("served", search="--ask 'p1 Enter then Leave' --ask 'p2 Enter then Leave'")
class BothFirst(Process):
    """Timestamps have no tie-breaker, so two requests with the same timestamp deadlock."""

    def comes_first(self, time: Time, pid: Pid) -> bool:
        return self.phase == "inside" or (self.phase == "waiting" and self.wanted <= time)
