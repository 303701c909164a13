"""Known bugs of atomic ABD: each breaks one rule."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.registers import Value
from protocols.registers.abd_atomic import Reader, Server, Store, Stored, Timestamp, Writer


@breaks(
    "atomic",
    search="--set readers=2 --ask 'w1 Write value=A' --ask 'r1 Read' --ask 'r2 Read' --timers 0",
)
class NoWriteBack(Reader):
    """The reader returns without writing back, so a later read may return an older value."""

    def may_skip(self) -> bool:
        return True


@breaks(
    "atomic",
    "safe",
    search="--set servers=1 --set readers=1 --ask 'w1 Write value=A' --ask 'w1 Write value=B' "
    "--ask 'r1 Read' --timers 0 --crashes 1",
)
class ForgetsTime(Writer):
    """The writer does not persist its timestamp, and restarts the count after a crash.  The servers
    acknowledge its writes but ignore them.
    """

    t: Timestamp = 0


@breaks(
    "t_monotone",
    "atomic",
    search="--set servers=1 --set readers=1 --ask 'w1 Write value=A' --ask 'w1 Write value=B' "
    "--ask 'r1 Read' --timers 0 --duplicates any",
)
class TakesAllWrites(Server):
    """The server ignores timestamps, and stores even a late duplicate of an old write."""

    @upon(Store)
    def store(self, src: Pid, v: Value | None, t: Timestamp) -> None:
        self.t, self.v = t, v
        self.send(Stored(t), to=src)
