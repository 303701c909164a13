"""Known bugs of the bully algorithm."""

from playground.protocol import Instant, breaks
from protocols.coordination.bully import Process


@breaks("one_leader")
class Impatient(Process):
    """A process times out after one delay, although a round trip may take two."""

    def patience(self) -> Instant:
        return self.delay
