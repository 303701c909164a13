"""Token ring: total order broadcast in which the token holder numbers messages.

Promise  Without crashes, every process delivers every message exactly once, and all deliver in the
         same order (atomic broadcast). If the holder crashes, the token is lost, and the others
         block until a new view regenerates it. A process that crashes may have delivered messages
         that the others never deliver, or deliver at another position. With `uniform`, no process
         delivers a message before all have it, so the order also holds for processes that crash.
Model    Asynchronous. Links delay, reorder and duplicate messages, but do not lose them. All
         processes but one may crash, without recovery. A new view excludes only crashed processes.
         No Byzantine faults.
Rules    1. The ring's first member starts each view with a Token, which carries a hop count and the
            next sequence number.
         2. A process keeps its broadcasts until it holds the token. Then it gives each the next
            number, and sends it to all as Data.
         3. When its timer Pass fires, the holder passes the token to its successor, with the next
            hop count.
         4. A process accepts a token only if its hop count exceeds this view's earlier ones.
         5. Every process delivers by number, and holds back whatever follows a gap.
         6. After a crash, the survivors form a new view, and ignore older ones. The first survivor
            collects their messages, and sends one final order, which they deliver once all have it.
Options  With `uniform`, the token also records up to which number each process has all messages,
         and delivery waits until it shows that all have the message. With `on_request`, the token
         does not circulate, but goes to a process that requests it (Want).
Why      There is one token, so no number is used twice. Rule 4 makes its duplicates harmless.
Roles    p1, p2, .. are identical, and form the ring in this order.
Cost     n-1 messages per broadcast, and n per rotation of the token, even when the ring is idle. A
         message waits up to n-1 delays for the token, and with `uniform` up to two more rotations.
         With `on_request` 2n-1 messages and 3 delays; for the holder n-1 and 1.
Code     The log and the view change are in the base class `Member`, in `_total_order.py`.
Source   Amir et al., "The Totem Single-Ring Ordering and Membership Protocol" (1995), without its
         recovery from message loss.
Aliases  Totem, moving sequencer, token-based total order
"""

from typing import Annotated

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, System, Timer, Verdict
from playground.protocol import always, broadcast, in_flight, pids, ranked, upon
from playground.protocol.broadcast import Broadcast
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, label_as
from playground.protocol.pictures import Network, picture, token_ring
from protocols.broadcast._total_order import Item, Member, Place

Hop = Annotated[int, ranked]


# fmt: off
class Token(Message, label="TOKEN"):   view: int; hop: Hop; number: int; have: Map[Pid, int]
class Data(Message,  label="DATA"):    view: int; item: Item; place: Place
class Want(Message,  label="TOKREQ"):  view: int; seq: int
class Pass(Timer):                     pass
# fmt: on


class Process(Member):
    """A process that numbers its own messages while it holds the token."""

    hop: Hop = 0  # hop count of the last token that it held
    number: int = 0  # the next sequence number; 0 without the token
    have: Map[Pid, int] = Map()  # up to which number each process has all messages

    def start(self) -> None:
        self.go_on()

    def begin(self) -> None:
        self.hop, self.number, self.have = 0, 0, Map()

    def go_on(self) -> None:
        """Start the view with a new token at its first member."""
        if self.members[0] == self.pid:
            self.hold(1, len(self.log) + 1)
        super().go_on()

    @upon(Token)
    def take(self, src: Pid, view: int, hop: Hop, number: int, have: Map[Pid, int]) -> None:
        """Accept the token, unless it is stale."""
        if view == self.view and self.is_newer(hop):
            self.have = have
            self.deliver()
            self.hold(hop, number)

    def is_newer(self, hop: Hop) -> bool:
        return hop > self.hop

    def hold(self, hop: Hop, number: int) -> None:
        self.hop, self.number = hop, number
        self.set_timer(Pass())
        for item in sorted(self.open):
            self.submit(item)

    def submit(self, item: Item) -> None:
        """Number the message and send it to all. Without the token, leave it pending."""
        if self.number:
            place = (self.number, self.pid)
            self.number += 1
            self.settle(item, place)
            self.send(Data(self.view, item, place), to=self.members)

    @upon(Data)
    def obey(self, src: Pid, view: int, item: Item, place: Place) -> None:
        """Deliver messages in the order of their sequence numbers."""
        if self.is_new(view, item):
            self.settle(item, place)

    @upon(Pass)
    def pass_on(self) -> None:
        """Pass the token to the successor in the ring."""
        if self.number:
            number, self.number = self.number, 0
            self.have |= {self.pid: self.complete()}
            self.send(Token(self.view, self.hop + 1, number, self.have), to=self.ring()[0])

    def ring(self) -> tuple[Pid, ...]:
        """Return all members in ring order, starting with the successor."""
        place = self.members.index(self.pid) + 1
        return self.members[place:] + self.members[:place]

    def complete(self) -> int:
        """Return the highest sequence number up to which no message is missing."""
        last, known = len(self.log), {number for number, _ in self.placed.values()}
        while last + 1 in known:
            last += 1
        return last

    def __pane__(self) -> Pane:
        pane = super().__pane__().plus(next=f"#{self.number}" if self.number else "")
        pane = pane.only("delivered", "ordered", "unordered", "next", "members")
        if self.number and not self.paused:
            return Pane(f"token holder · view {self.view}", leads=True, **pane.rows)
        return pane


class Uniform(Process):
    """A process that delivers a message only when the token shows that all members have it."""

    def is_uniform(self) -> bool:
        return True

    def is_next(self, place: Place) -> bool:
        everywhere = min(self.have.get(pid, 0) for pid in self.members)
        return place[0] <= everywhere and super().is_next(place)


class OnRequest(Process):
    """A process that keeps the token until another process requests it. All processes record all
    requests, because the token may move while a request is in flight. The token records which
    requests have been served.
    """

    wanted: Map[Pid, int] = Map()  # the highest sequence number that each process has requested

    def begin(self) -> None:
        super().begin()
        self.wanted = Map()

    def submit(self, item: Item) -> None:
        """Send the message if this process holds the token; otherwise request the token."""
        super().submit(item)
        if not self.number:
            self.send(Want(self.view, item.seq), to={*self.members} - {self.pid})

    @upon(Want)
    def remember(self, src: Pid, view: int, seq: int) -> None:
        if view == self.view and seq > self.wanted.get(src, 0):
            self.wanted |= {src: seq}
            self.pass_on()

    def hold(self, hop: Hop, number: int) -> None:
        super().hold(hop, number)
        self.cancel_timer(Pass())
        self.pass_on()

    @upon(Pass)
    def pass_on(self) -> None:
        """Pass the token to the next process that is waiting for it."""
        waiting = [p for p in self.ring() if self.wanted.get(p, 0) > self.have.get(p, 0)]
        self.have |= {self.pid: self.seq}
        if self.number and waiting:
            number, self.number = self.number, 0
            self.send(Token(self.view, self.hop + 1, number, self.have), to=waiting[0])


label_as(Token, "next #{number} · hop {hop} · view {view}")
label_as(Data, "#{place[0]} {item} · view {view}")


def setup(n: int = 3, uniform: bool = False, on_request: bool = False) -> Nodes:
    """Processes p1.. pn; p1 holds the first token."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    if uniform and on_request:
        raise ValueError("choose uniform or on_request: uniform delivery needs a circulating token")
    kind = Uniform if uniform else OnRequest if on_request else Process
    return [kind(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """The guarantees cover the deliveries of a crashed process only if the broadcast is uniform."""
    uniform = () if broadcast.all_uniform(nodes) else ("uniform_agreement", "uniform_total_order")
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes) - 1,
        recovery=False,
        gives_up=("fifo", "causal", *uniform),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Broadcast("a")), (nodes[:2][-1].pid, Broadcast("b"))]


demo = Demo(
    experiment="drop the Token when p1 passes it to p2. Is p2's message b ever delivered?",
    answer="Not in this view. A process can number and send its message only while it holds the "
    "token (rule 2), and nobody resends a lost token. It takes a new view to create another (rule "
    "1).",
    moves=[3, "drop Token p1>p2"],
    lesson="tok_lost",
)

equal_payloads = broadcast.offer_equal_payloads(workload)
tokens = in_flight(Token)

deliveries = broadcast.deliveries
integrity = broadcast.integrity
validity = broadcast.validity
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order
uniform_total_order = broadcast.uniform_total_order


@always(label="Token uniqueness", lemma=True)
def one_token(system: System) -> Verdict:
    """No two running processes hold the token in the same view."""
    views = [p.view for p in system.up(Process) if p.number]
    return len(views) == len({*views})


@picture(sees=[tokens])
def token(system: System) -> Network:
    """The ring of the latest view, and the location of the token."""
    ring = max(system.all(Process), key=lambda p: p.view).members
    holders = [p.pid for p in system.up(Process) if p.number]
    return token_ring(system, ring, holders, system.in_flight(tokens))
