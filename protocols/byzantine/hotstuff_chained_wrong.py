"""Known bugs of chained HotStuff."""

from playground.protocol import breaks
from protocols.byzantine.hotstuff_chained import Replica
from protocols.byzantine.pbft import View


@breaks("one_order", search="hs_gap --until 6 --timers 0")
class AnyThree(Replica):
    """A replica decides on any three successive certified blocks. If their views are not
    consecutive, another chain may have been certified in between.
    """

    def in_a_row(self, first: View, second: View, third: View) -> bool:
        return True
