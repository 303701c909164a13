"""Known bugs of token ring mutual exclusion."""

from playground.protocol import breaks
from protocols.coordination.token_mutex import Hop, Process


@breaks(
    "mutual_exclusion",
    "one_token",
    search="--duplicates 1 --timers 3 --ask 'p2 Enter then Leave' --ask 'p3 Enter'",
)
class NoHop(Process):
    """A process does not check the token's hop count, so a duplicate becomes a second token."""

    def is_newer(self, hop: Hop) -> bool:
        return True


@breaks("mutual_exclusion", search="--timers 1 --ask 'p1 Enter' --ask 'p2 Enter'")
class HandsOn(Process):
    """The holder passes the token on while it is still in the critical section."""

    def may_pass(self) -> bool:
        return True


@breaks(
    "mutual_exclusion",
    "one_token",
    search="tm_kept --until 1 --ask 'p1 NewView members=(p1, p2)' --ask 'p1 Enter' --timers 0",
)
class AsksNobody(Process):
    """The first member of a new ring creates a token at once, although another may hold the old
    one.
    """

    def is_lost(self) -> bool:
        return True
