"""Known bugs of early deciding; each breaks one rule."""

from playground.protocol import breaks
from protocols.synchronous.early_stopping import Process


@breaks(
    "plain_agreement",
    "agreement",
    search="early_nothing_new --until 1 --crashes 1",
    needs=lambda n, f: "rule=nonuniform" if n < 4 or f < 2 else "",
)
class NothingNew(Process):
    """A process decides after a round with no new values, although others may still relay one."""

    known: int = 0

    def knows_all(self) -> bool:
        knew, self.known = self.known or 1, len(self.W)
        return knew == self.known


@breaks("plain_agreement", search="--set rule=nonuniform --crashes 1", needs="rule=nonuniform")
class FallsSilent(Process):
    """A process stops sending once it has decided. With rule "uniform" this is harmless, because it
    has sent all its values by then.
    """

    def tell(self) -> None:
        if self.decision is None:
            super().tell()
