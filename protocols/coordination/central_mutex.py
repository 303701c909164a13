"""Centralized mutual exclusion: a server grants the lock to one client at a time.

Promise  At most one client is in the critical section. Every client that requests it eventually
         enters, provided that every client that enters eventually leaves.
Model    Asynchronous. Links may reorder messages, but do not lose or duplicate them. No crashes or
         Byzantine faults: a crash of the server, or of a client that holds or awaits the lock,
         eventually blocks all others. The crash of an idle client does no harm.
Rules    1. To enter, a client sends Request to the server, and waits.
         2. The server appends each request to its queue.
         3. Whenever the lock is free and the queue is not empty, the server removes the first
            client from the queue, records it as the holder, and sends it Grant.
         4. A waiting client enters the critical section when it receives Grant.
         5. When it leaves, it sends Release. The holder's Release frees the lock.
Why      By rules 3 and 5, the next Grant is sent only after the holder has left. No client starves,
         because later requests queue behind it.
Roles    s is the server; c1.. are the clients.
Limits   Progress is judged after the last request, so no property notices a request that only an
         endless stream of others delays.
Cost     3 messages per entry, for any number of clients; 2 delays to enter, and 2 from one client's
         exit to the next one's entry.
Source   Folklore. Lamport's paper of 1978 rejects it, because requests may reach the server in a
         different order than they were made.
Aliases  centralized mutex, central server mutex, central lock server, lock server
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import exclusion, pids, showpiece, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list
from playground.protocol.exclusion import Enter, Entered, Leave, Left, Phase


# fmt: off
class Request(Message, label="REQ"):   pass
class Grant(Message,   label="GRANT"): pass
class Release(Message, label="REL"):   pass
# fmt: on


class Client(exclusion.Competitor):
    """A client that requests the lock from the server."""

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
    """The server, which records the holder and queues the other requests."""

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
        """Grant the lock to the head of the queue if it is free."""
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
        raise ValueError("clients must be at least 1")
    return [*(Client(pid, "s") for pid in pids("c", clients)), Server("s")]


def model(nodes: Nodes) -> Model:
    return Model(links=("reordering",), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Enter(), Leave()) for node in nodes[:2] if isinstance(node, Client)]


demo = Demo(
    experiment="drop c1's Release when it appears. Nobody is inside: can c2 enter?",
    answer="No. Only the holder's Release frees the lock (rule 5), and nobody resends it. The "
    "server cannot tell a lost Release from a client that is still inside.",
    moves=[4, "drop Release c1>s"],
    lesson="cm_server_crash",
)

single_requests = exclusion.offer_single_requests(Client, workload)
mutual_exclusion = exclusion.mutual_exclusion
outputs_faithful = exclusion.faithful_outputs(Client)
served = exclusion.served


@showpiece(("c1", Enter()), ("c2", Enter()), crashes=1, leaves=["crash bound"])
def locked_out(system: System) -> Verdict:
    """The lock is free and a client is waiting, but the server has crashed."""
    waits = any(client.phase == "waiting" for client in system.up(Client))
    inside = any(client.phase == "inside" for client in system.up(Client))
    return waits and not inside and not system.up(Server)
