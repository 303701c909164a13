"""Known bugs of two-phase commit in a tree."""

from playground.protocol import breaks, upon
from protocols.commit.tree_commit import Impatience, Site


@breaks("unanimity", search="--set n=3 --set width=1 --timers 0")
class SpeaksTooSoon(Site):
    """An inner site votes without waiting for the votes of its children."""

    def all_below_agree(self) -> bool:
        return self.above is not None or super().all_below_agree()


@breaks("agreement", "no_unilateral_abort", search="--set n=2 --timers 1")
class TimeoutAborts(Site):
    """A site that has voted "yes" aborts on a timeout, instead of asking its parent."""

    @upon(Impatience)
    def hurry(self) -> None:
        if self.vote == "yes" and self.outcome is None:
            self.decide("abort")
        else:
            super().hurry()
