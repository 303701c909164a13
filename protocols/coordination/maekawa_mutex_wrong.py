"""Known bugs of Maekawa's algorithm."""

from playground.protocol import breaks
from protocols.coordination.maekawa_mutex import Process


@breaks("mutual_exclusion", needs="yields=true")
class Generous(Process):
    """A process yields a vote on INQUIRE even while it is in the critical section."""

    def may_give_back(self) -> bool:
        return True
