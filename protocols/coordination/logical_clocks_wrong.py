"""Known bugs of logical clocks."""

from playground.protocol import breaks
from protocols.coordination.logical_clocks import Process, Time, Vector


@breaks("times_grow", search="--ask 'p1 Act' --ask 'p1 Tell to=p2'")
class Deaf(Process):
    """The Lamport clock counts only local events, and ignores the timestamps in messages."""

    def later(self, time: Time) -> Time:
        return self.time


@breaks("vectors_tell", search="--ask 'p1 Tell to=p2'")
class Forgetful(Process):
    """The vector clock counts only local events, and ignores the vectors in messages."""

    def merged(self, vector: Vector) -> Vector:
        return self.vector
