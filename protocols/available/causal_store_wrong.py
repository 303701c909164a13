"""Known bugs of the causal store; each breaks one rule."""

from playground.protocol import Map, breaks, stable
from playground.protocol.registers import Key
from protocols.available.causal_store import Client, Entry, Replica, Update, VectorTime


@breaks(
    "causal",
    "writes_follow_reads",
    search="--ask 'p1 Put key=x value=A' --ask 'p2 Get key=x' --ask 'p2 Put key=y value=B' "
    "--ask 'p3 Get key=y' --ask 'p3 Get key=x' --timers 0",
)
class AppliesOnReceipt(Replica):
    """The replica applies updates on receipt. All writes eventually arrive, but not in causal
    order.
    """

    def ready(self, update: Update) -> bool:
        return self.is_new(update)


@breaks(
    "same_writes_same_store",
    search="--ask 'p1 Put key=x value=A' --ask 'p2 Put key=x value=B' --timers 0",
)
class LastComes(Replica):
    """The last write to arrive wins, and that may be a different write at each replica."""

    def apply(self, update: Update) -> None:
        super().apply(update)
        self.store |= {update.key: (update.value, update.stamp)}


@breaks(
    "causal",
    "read_your_writes",
    search="--ask 'p1 Put key=x value=A' --ask 'p1 Get key=x' --timers 0 --crashes 1",
)
class ForgetsStore(Replica):
    """The vector clock is on disk but the data is not, so a crash loses applied writes."""

    store: Map[Key, Entry] = Map()
    vt: VectorTime = stable(Map())


@breaks(
    "causal",
    "read_your_writes",
    search="--set n=2 --set clients=1 --ask 'c1 Put key=x value=A' --ask 'c1 Move to=p2' "
    "--ask 'c1 Get key=x' --timers 0",
    needs="clients>=1",
)
class NoSessionVt(Client):
    """The client sends no vector clock, so a new replica may return older data than it has seen."""

    def carried(self) -> VectorTime:
        return Map()
