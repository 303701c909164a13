"""Known bugs of the heartbeat detector; each breaks one rule."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.detector import Seq
from protocols.detectors.heartbeat import Check, Heartbeat, Process


@breaks("accuracy", search="--set n=2")
class ShortTimeout(Process):
    """The timeout is one period, and does not allow for the message delay."""

    def expect(self, who: Pid) -> None:
        self.set_timer(Check(who), after=self.period)


@breaks("accuracy", search="--set n=2 --crashes 1 --horizon 16")
class SameLife(Process):
    """A restarted process keeps its incarnation number, so its heartbeats look stale."""

    def recover(self) -> None:
        self.start()


@breaks("freshness", search="--set n=2 --duplicates 1 --crashes 1 --horizon 14")
class AnyBeatCounts(Process):
    """Stale heartbeats are accepted, so a duplicate makes a crashed process appear alive."""

    @upon(Heartbeat)
    def hear(self, src: Pid, incarnation: int, seq: Seq) -> None:
        self.last = self.last.without(src)
        super().hear(src, incarnation, seq)
