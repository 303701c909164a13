"""Known bugs of two-phase commit in a tree."""

from playground.protocol import breaks
from protocols.commit.tree_commit import Site


@breaks("AC.S3", search="--set n=3 --set width=1 --timers 0")
class SpeaksTooSoon(Site):
    """An inner site votes without waiting for the votes of its children."""

    def all_below_agree(self) -> bool:
        return self.above is not None or super().all_below_agree()
