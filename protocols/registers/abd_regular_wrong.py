"""Known bugs of ABD: each breaks one rule."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.registers import Value
from protocols.registers.abd_regular import Nonce, Present, Reader, Server, Store, Stored
from protocols.registers.abd_regular import Timestamp, Writer


@breaks("regular", search="--set readers=1 --ask 'w1 Write value=A' --ask 'r1 Read' --timers 0")
class WritesToOne(Writer):
    """The write quorum is 1: a write completes when a single server stores it."""

    def enough(self) -> int:
        return 1


@breaks("regular", search="--set readers=1 --ask 'w1 Write value=A' --ask 'r1 Read' --timers 0")
class ReadsFromOne(Reader):
    """The read quorum is 1: a read returns the first reply."""

    def enough(self) -> int:
        return 1


@breaks(
    "regular",
    search="--set readers=1 --ask 'w1 Write value=A' --ask 'r1 Read' --timers 0 --ask 'r1 Read'",
)
class TakesAnyAnswer(Reader):
    """The reader does not check the nonce, so late replies to an earlier read also count."""

    @upon(Present)
    def collect(self, src: Pid, t: Timestamp, v: Value | None, r: Nonce) -> None:
        if self.r is not None:
            super().collect(src, t, v, self.r)


@breaks(
    "regular",
    search="--set readers=1 --ask 'w1 Write value=A' --ask 'r1 Read' --timers 0 --duplicates 1",
)
class CountsAnswers(Reader):
    """The reader counts replies instead of servers, so a duplicated reply forms a majority."""

    @upon(Present)
    def collect(self, src: Pid, t: Timestamp, v: Value | None, r: Nonce) -> None:
        again = f"{src}'" if src in self.answers else src
        super().collect(again, t, v, r)


@breaks(
    "safe",
    "regular",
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
    "regular",
    search="--set servers=1 --set readers=1 --ask 'w1 Write value=A' --ask 'w1 Write value=B' "
    "--ask 'r1 Read' --timers 0 --duplicates any",
)
class TakesAllWrites(Server):
    """The server ignores timestamps, and stores even a late duplicate of an old write."""

    @upon(Store)
    def store(self, src: Pid, v: Value, t: Timestamp) -> None:
        self.t, self.v = t, v
        self.send(Stored(t), to=src)


@breaks(
    "acknowledged_is_stored",
    "regular",
    search="--set readers=1 --ask 'w1 Write value=A' --ask 'r1 Read' --timers 0 --crashes 1",
)
class MemoryOnly(Server):
    """The server does not persist the register, so a crash loses acknowledged writes."""

    t: Timestamp = 0
    v: Value | None = None
