"""Central mutual exclusion: one server lets one client in after the other.

Promise  At most one client is in the critical section.  Every client that wants to enter does so,
         if everybody who is inside leaves.
Model    Asynchronous.  Links may reorder, but lose and duplicate nothing.  Nobody crashes or lies:
         if the server is down, or a client that is inside or waits, the others are locked out in
         the end.  A client that is outside is not missed.
Why      The server knows who is inside, and answers the next one when that one has left.
Roles    s is the server, c1.. want to enter.
Cost     3 messages for each visit, however many clients there are; 2 delays to enter, and 2 from
         who leaves to who is next.
Source   The obvious way.  Lamport's paper of 1978 dismisses it, as requests may reach the server in
         another order than they were made.
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import exclusion, pids, showpiece, upon
from playground.protocol.display import Pane, as_list
from playground.protocol.exclusion import Enter, Entered, Leave, Left, Phase


# fmt: off
class Request(Message, label="REQ"):   pass
class Grant(Message,   label="GRANT"): pass
class Release(Message, label="REL"):   pass
# fmt: on


class Client(exclusion.Competitor):
    """Asks the server."""

    server: Pid
    phase: Phase = "out"

    @upon(Enter)
    def want(self) -> None:
        if self.phase == "out":
            self.phase = "waiting"
            self.send(Request(), to=self.server)

    @upon(Grant)
    def enter(self, src: Pid) -> None:
        if self.phase == "waiting":
            self.phase = "inside"
            self.output(Entered())

    @upon(Leave)
    def leave(self) -> None:
        if self.phase == "inside":
            self.phase = "out"
            self.send(Release(), to=self.server)
            self.output(Left())


class Server(Role):
    """Keeps the queue."""

    inside: Pid | None = None
    queue: tuple[Pid, ...] = ()

    @upon(Request)
    def take(self, src: Pid) -> None:
        self.queue = (*self.queue, src)
        self.let_in()

    @upon(Release)
    def free(self, src: Pid) -> None:
        if src == self.inside:
            self.inside = None
            self.let_in()

    def let_in(self) -> None:
        """The first of the queue, if nobody is inside."""
        if self.is_free() and self.queue:
            self.inside, *queue = self.queue
            self.queue = tuple(queue)
            self.send(Grant(), to=self.inside)

    def is_free(self) -> bool:
        return self.inside is None

    def __pane__(self) -> Pane:
        return Pane(holder=self.inside, queue=as_list(self.queue))


def setup(clients: int = 2) -> Nodes:
    """The server s, and clients c1.."""
    if clients < 1:
        raise ValueError("somebody must want to enter")
    return [*(Client(pid, "s") for pid in pids("c", clients)), Server("s")]


def model(nodes: Nodes) -> Model:
    return Model(links=("reordering",), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Enter(), Leave()) for node in nodes[:2] if isinstance(node, Client)]


mutual_exclusion = exclusion.mutual_exclusion
served = exclusion.served


@showpiece(("c1", Enter()), ("c2", Enter()), crashes=1, leaves=["crash bound"])
def locked_out(system: System) -> Verdict:
    """Nobody is inside, one client waits, and the server that could let it in is down."""
    waits = any(client.phase == "waiting" for client in system.up(Client))
    inside = any(client.phase == "inside" for client in system.up(Client))
    return waits and not inside and not system.up(Server)
