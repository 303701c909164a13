"""Known bugs of leader election on a ring."""

from playground.protocol import Pid, breaks, upon
from protocols.coordination.ring_lcr import Election, Number, Process


@breaks("elected")
class Passive(Process):
    """A process that discards an identifier does not become a candidate, so there is no winner
    unless the highest process starts the election.
    """

    @upon(Election)
    def compare(self, src: Pid, number: Number) -> None:
        if number >= self.number:
            super().compare(src, number)


@breaks("one_leader", search="--ask 'p1 Elect' --ask 'p2 Elect'")
class Hasty(Process):
    """A process becomes the leader on receiving a lower identifier, although a higher one may
    exist.
    """

    @upon(Election)
    def compare(self, src: Pid, number: Number) -> None:
        if number < self.number:
            self.lead()
        super().compare(src, number)
