"""Known bugs of weighted voting."""

from playground.protocol import breaks
from protocols.registers.weighted_voting import Reader


@breaks("regular", search="--ask 'w1 Write value=A' --ask 'r1 Read' --timers 0")
class OneWillDo(Reader):
    """A reader returns the first reply instead of waiting for r votes, so it can miss a write."""

    def knows_enough(self) -> bool:
        return bool(self.answers)
