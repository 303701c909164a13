"""Known bugs of Lamport's mutual exclusion."""

from playground.protocol import breaks
from protocols.coordination.lamport_mutex import Process


@breaks("mutual_exclusion", search="--ask 'p1 Enter' --ask 'p2 Enter'")
class DoesNotWait(Process):
    """The head of the queue enters immediately, although an older request may be in flight."""

    def nothing_older_comes(self) -> bool:
        return True


@breaks("mutual_exclusion", "in_order", search="--set n=3 --ask 'p1 Enter' --ask 'p2 Enter'")
class TiesForMe(Process):
    """Each process breaks timestamp ties in its own favor."""

    def is_first(self) -> bool:
        return min(self.requests.values()) == self.requests[self.pid]
