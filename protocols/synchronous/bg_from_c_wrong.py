"""Known bugs of Byzantine generals from consensus."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.byzantine import Value
from playground.protocol.consensus import Propose
from protocols.synchronous.bg_from_c import Lieutenant, Order


@breaks("validity", search="red_any_voice --until 2")
class AnyVoice(Lieutenant):
    """A lieutenant accepts an order from any sender, not just the commander."""

    @upon(Order)
    def listen(self, src: Pid, value: Value) -> None:
        self.told = value
        self._awaits_order = False
        self.request("c", 1, Propose(value))
