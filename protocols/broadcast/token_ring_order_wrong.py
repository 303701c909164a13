"""Known bugs of the token ring."""

from playground.protocol import breaks
from protocols.broadcast._total_order import Place
from protocols.broadcast.token_ring_order import Hop, Process, Uniform


@breaks("one_token", search="--duplicates 1 --timers 2")
class NoHop(Process):
    """A process does not check the token's hop count, so a duplicate creates a second holder, which
    reuses sequence numbers.
    """

    def is_newer(self, hop: Hop) -> bool:
        return True


@breaks(
    "uniform_total_order",
    search="--set uniform=true --ask 'p1 Broadcast m=a' --ask 'p2 Broadcast m=b' "
    "--ask 'p2 NewView members=(p2, p3)' --crashes 1 --timers 0",
    needs="uniform=true",
)
class TrustsItself(Uniform):
    """The holder delivers its own messages immediately, before the other members have them."""

    def is_next(self, place: Place) -> bool:
        return place[1] == self.pid or super().is_next(place)
