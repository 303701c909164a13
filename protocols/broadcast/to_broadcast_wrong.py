"""Known bugs of total order broadcast from consensus."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.broadcast import Delivered
from playground.protocol.consensus import Decided, Value
from protocols.broadcast._total_order import Item
from protocols.broadcast.to_broadcast import Process


@breaks("uniform_total_order", search="--set n=2 --timers 0")
class OutOfTurn(Process):
    """A process delivers a batch as soon as it is decided, even if an earlier batch is missing."""

    @upon(Decided, of="rounds")
    def decide(self, k: int, value: Value) -> None:
        self.k = k
        super().decide(k, value)


@breaks("uniform_total_order", search="--set n=2 --timers 0")
class SkipsUnknown(Process):
    """A process delivers the messages of a batch that it has received, and skips the others."""

    @upon(Delivered, of="spread")
    def hear(self, m: Item, sender: Pid) -> None:
        if f"{sender}.{m.seq}" not in self.log:
            super().hear(m, sender)

    @upon(Decided, of="rounds")
    def decide(self, k: int, value: Value) -> None:
        super().decide(k, " ".join(name for name in value.split() if name in self.known))
