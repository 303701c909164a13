"""Known bugs of active replication."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.broadcast import Delivered
from playground.protocol.services import Call, Returned, Value, applied
from protocols.available.active_replication_ca import Replica, Update


@breaks("same_state", search="--set n=2 --timers 0")
class Impatient(Replica):
    """A replica applies its own updates immediately, without waiting for their turn in the total
    order.
    """

    @upon(Call)
    def call(self, f: str, value: Value = None) -> None:
        super().call(f, value)
        if self.asked is not None:
            self.asked = None
            self.state, result = applied(self.object, self.state, f, value)
            self.updates += 1
            self.output(Returned(result))

    @upon(Delivered)
    def carry_out(self, m: Update, sender: Pid) -> None:
        if sender != self.pid:
            super().carry_out(m, sender)
