"""Known bugs of Azure's stream layer. They are mistakes to avoid, not bugs that Azure had."""

from playground.protocol import breaks
from protocols.replication.azure_stream import ExtentNode


@breaks("durable", search="--ask 'c1 Append value=A' --timers 1")
class TwoAcks(ExtentNode):
    """The primary acknowledges a block once two of the three replicas have it. The third may then
    report the smallest length, and the seal cuts the block off.
    """

    def count_committed(self, number: int) -> int:
        return max(self.list_lengths(number), default=0)
