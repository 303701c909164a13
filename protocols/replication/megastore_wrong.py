"""The known bug of Megastore: a write that is acknowledged too early."""

from playground.protocol import breaks
from protocols.replication.megastore import Replica


@breaks("atomic", "accepted_or_invalidated")
class SkipInvalidation(Replica):
    """A write is acknowledged once a majority has accepted it, as in plain Paxos. A replica that
    has missed it still has a valid coordinator, and serves stale local reads.
    """

    def is_visible(self) -> bool:
        return self.is_chosen()
