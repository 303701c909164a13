"""Byzantine strategies for Bracha's broadcast. For others, edit, drop and forge by hand."""

from playground.protocol import Pid, upon
from protocols.byzantine.bracha_broadcast import Broadcast, Echo, Process, Ready, Send, Sender
from protocols.byzantine.bracha_broadcast import Value


class TwoFaced(Sender):
    """An equivocating sender. It sends its value to half of the nodes and the opposite value to the
    rest, and supports each half with its own ECHO and READY.
    """

    @upon(Broadcast)
    def broadcast(self, value: Value) -> None:
        if not self.sent:
            self.sent = True
            _, *others = self.processes
            half = (len(others) + 1) // 2
            for said, to in (value, others[:half]), (opposite(value), others[half:]):
                for message in Send(said), Echo(said), Ready(said):
                    self.send(message, to=to)


class Contrary(Process):
    """The node sends the opposite value in every ECHO and READY."""

    @upon(Send)
    def echo(self, src: Pid, value: Value) -> None:
        super().echo(src, opposite(value))

    def get_ready(self, value: Value) -> None:
        super().get_ready(opposite(value))


def opposite(value: Value) -> Value:
    return "Y" if value == "X" else "X"
