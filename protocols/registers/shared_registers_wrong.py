"""Known bugs of shared-memory clients."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.registers import Value, Write, Written
from protocols.registers.shared_registers import Begun, Reader, Stored, Writer


@breaks(
    "safe",
    "regular",
    search="--set kind=regular --ask 'w1 Write value=A' --ask 'r1 Read'",
    needs=lambda kind: "kind=regular" if kind == "atomic" else "",
)
class Hasty(Writer):
    """The writer reports its write as complete as soon as it has started."""

    value: Value = ""

    @upon(Write)
    def write(self, value: Value) -> None:
        self.value = value
        super().write(value)

    @upon(Begun)
    def go_on(self, src: Pid, n: int) -> None:
        super().go_on(src, n)
        if self.ends(src, n):
            self.busy = False
            self.output(Written(self.value))

    @upon(Stored)
    def written(self, src: Pid, n: int, value: Value) -> None:
        """Ignore the acknowledgement, since the write was already reported as complete."""


@breaks("atomic", search="--ask 'w1 Write value=A' --ask 'r1 Read' --ask 'r1 Read'")
class TakesAnyAnswer(Reader):
    """A reader that starts a second read mistakes the reply to the first for its result."""

    def ends(self, src: Pid, n: int) -> bool:
        return self.busy
