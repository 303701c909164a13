"""Known bugs of uniform reliable broadcast."""

from playground.protocol import breaks, majority
from protocols.broadcast.uniform_reliable_broadcast import RB, Process


@breaks("uniform_agreement", "majority_has_it", search="--crashes 1")
class DeliversAtOnce(Process):
    """A process delivers a message on receipt, and may crash before relaying it."""

    def enough(self, message: RB) -> bool:
        return True


@breaks("validity", search="--crashes 1")
class CountsOthersOnly(Process):
    """A process does not count itself toward the majority: if one of three processes is down, it
    waits forever.
    """

    def enough(self, message: RB) -> bool:
        return len(self.have[message] - {self.pid}) >= majority(self.all)
