"""Known bugs of multi-writer ABD: each breaks one rule."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.registers import Value
from protocols.registers.abd_mwmr import Again, Nonce, Pair, Present, Reader, Timestamp, Writer


@breaks(
    "safe",
    "atomic",
    search="--set servers=1 --set readers=1 --ask 'w1 Write value=A' --ask 'w2 Write value=B' "
    "--ask 'r1 Read' --timers 0",
)
class CountsAlone(Writer):
    """The writer ignores the timestamps in its quorum, and counts only its own writes."""

    def chosen(self, newest: Pair) -> Pair:
        return super().chosen(((0, ""), None))


@breaks(
    "same_value",
    "atomic",
    search="quiz1_no_name --until 1 --ask 'r1 Read' --ask 'r2 Read' --timers 0 --walks 100",
)
class NoName(Writer):
    """Timestamps have no tie-breaker, so two writers may use the same one for different values."""

    def chosen(self, newest: Pair) -> Pair:
        (t, _), value = super().chosen(newest)
        return (t, "w"), value


@breaks(
    "same_value",
    search="--set servers=2 --set writers=1 --ask 'w1 Write value=A' --ask 'w1 Write value=B' "
    "--timers 0 --crashes 1",
)
class ForgetsTime(Writer):
    """The writer does not persist its last timestamp, and may reuse it for another value after a
    crash.
    """

    t: int = 0


@breaks(
    "atomic",
    search="--set writers=1 --set readers=2 --ask 'w1 Write value=A' --ask 'r1 Read then Read' "
    "--timers 0 --walks 100000",
)
class NoWriteBack(Reader):
    """The reader returns without waiting for its write-back to complete."""

    @upon(Present)
    def collect(self, src: Pid, t: Timestamp, v: Value | None, r: Nonce) -> None:
        super().collect(src, t, v, r)
        if self.phase == "storing":
            self.phase = "idle"
            self.cancel_timer(Again())
            self.done()
