"""Known bugs of the anonymous ring."""

from playground.protocol import breaks
from protocols.coordination.anonymous_ring import Process


@breaks("one_leader", search="--set n=2 --set coins=false")
class SureOfItself(Process):
    """A process becomes the leader when its number returns, without checking for a tie. All become
    leaders, as they would in ring_lcr with equal identifiers.
    """

    def may_lead(self, alone: bool) -> bool:
        return True


@breaks("all_alike", search="--set coins=false", needs="coins=false")
class Named(Process):
    """The processes use their names: p1 draws a higher number, which breaks the symmetry."""

    def draw(self) -> None:
        self.claim(2 if self.pid == "p1" else 1)
