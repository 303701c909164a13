"""Known bugs of the sequencer."""

from playground.protocol import Pid, breaks, upon
from protocols.broadcast._total_order import Place
from protocols.broadcast.abcast_sequencer import Ack, Process, Stable, Uniform

NEW_VIEW = (
    "--ask 'p1 Broadcast m=a' --ask 'p2 Broadcast m=b' --ask 'p2 NewView members=(p2, p3)' "
    "--crashes 1 --timers 0"
)


@breaks("total_order")
class IgnoresGaps(Process):
    """A process delivers messages on arrival, without waiting for lower sequence numbers."""

    def is_next(self, place: Place) -> bool:
        return True


@breaks("uniform_total_order", search=f"--set uniform=true {NEW_VIEW}", needs="uniform=true")
class OneAckIsEnough(Uniform):
    """The sequencer declares a message stable after one acknowledgment, which may be its own."""

    @upon(Ack)
    def acknowledge(self, src: Pid, view: int, place: Place) -> None:
        if view == self.view and place not in self.stable:
            self.send(Stable(view, place), to=self.members)
