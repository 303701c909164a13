"""Known bugs of commit by consensus."""

from playground.protocol import breaks
from protocols.commit.consensus_commit import Site


@breaks("unanimity", search="--set n=2 --timers 1")
class SilenceIsConsent(Site):
    """A site proposes commit unless it has received a "no", so a missing vote counts as "yes"."""

    def all_agree(self) -> bool:
        return "no" not in self.votes.values()


@breaks("agreement", search="--set n=2 --timers 1")
class DecidesAlone(Site):
    """A site that has received all "yes" votes commits without waiting for consensus, although
    another site may have proposed abort.
    """

    def propose(self) -> None:
        super().propose()
        if self.all_agree() and self.decided is None:
            self.end("commit")
