"""Known bugs of the register channel."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.registers import Returned, Value, Write
from protocols.registers.register_channel import Log, Process


@breaks("in_order", search="--timers 3")
class Impatient(Process):
    """The sender writes only its latest message, without waiting for the previous write.  An older
    write may take effect last and overwrite it.
    """

    def write(self) -> None:
        self.request("registers", self.pid, Write(Log(self.sent[-1:])))


@breaks(
    "in_order",
    search="--set kind=regular --timers 3",
    needs=lambda kind, memory: (
        "kind=regular" if (kind, memory) == ("atomic", "shared_registers") else ""
    ),
)
class Forgetful(Process):
    """The receiver assumes that a log only grows.  A regular register may return the new log and
    then the old one, so the entries in between are delivered twice.
    """

    @upon(Returned, of="registers")
    def take(self, owner: Pid, value: Value | None) -> None:
        super().take(owner, value)
        self.taken |= {owner: len(value.letters) if isinstance(value, Log) else 0}
