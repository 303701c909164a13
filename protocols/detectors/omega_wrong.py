"""Known bugs of Omega; each breaks one rule."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.detector import Seq
from protocols.detectors.omega import Heartbeat, Process


@breaks("fewest_restarts", search="--crashes 1")
class FirstByName(Process):
    """The leader is chosen by name alone, however often it has restarted."""

    def rank(self, who: Pid) -> tuple[int, Pid]:
        return 0, who


@breaks("freshness", search="--set n=2 --duplicates 1 --crashes 1 --horizon 14")
class AnyBeatCounts(Process):
    """Stale heartbeats are accepted, so a duplicate makes a crashed process the leader again."""

    @upon(Heartbeat)
    def hear(self, src: Pid, incarnation: int, seq: Seq) -> None:
        self.last = self.last.without(src)
        super().hear(src, incarnation, seq)


@breaks("self_trust", search="--set n=2")
class AsksItself(Process):
    """A process also monitors itself. It sends itself no heartbeats, so it suspects itself and
    follows another process, which does the same. No process ever becomes the leader.
    """

    def start(self) -> None:
        super().start()
        self.expect(self.pid)

    def elect(self) -> None:
        if {self.pid, *self.others} - self.suspected:
            super().elect()
