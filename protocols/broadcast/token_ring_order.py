"""Token ring: a token goes round, and only the process that holds it numbers messages.

Promise  If nobody crashes, every process delivers every message, once, and all in the same order.
         If the process that holds the token crashes, the token is gone, and the others stop until a
         new view makes another one.  A process that crashes may have delivered messages that the
         others never get, or in another place.  With `uniform`, no process delivers a message
         before all have it: then even those that crash have delivered in the one order.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of
         processes crash, and do not come back.  A new view excludes only crashed processes.  Nobody
         lies.
Why      There is one token, and it carries the next number, so no number is used twice.  Copies of
         the token are harmless: it counts its hops, and a process ignores one that is not newer
         than the last it held.
Roles    p1, p2, .. stand in a ring.  The holder sends what it has, and passes the token on when
         `Pass` goes off.  With `uniform` the token also tells how far each process has all
         messages.  With `on_request` it does not go round, but to whoever asks for it (TOKREQ).
Cost     n-1 messages for each broadcast, and n for each round of the token, even if nobody has
         anything to say.  A message waits up to n-1 delays for the token, and with `uniform` up to
         two rounds more.  With `on_request` 2n-1 messages and 3 delays; for the holder n-1 and 1.
Source   Amir et al., "The Totem Single-Ring Ordering and Membership Protocol" (1995), without its
         answers to lost messages.
"""

from typing import Annotated

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, System, Timer, Verdict
from playground.protocol import always, broadcast, in_flight, pids, ranked, upon
from playground.protocol.broadcast import Broadcast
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
    """Numbers its own messages while it holds the token."""

    hop: Hop = 0  # of the last token that it held
    number: int = 0  # for the next message; 0 without the token
    have: Map[Pid, int] = Map()  # up to which number each process had all messages

    def start(self) -> None:
        self.go_on()

    def begin(self) -> None:
        self.hop, self.number, self.have = 0, 0, Map()

    def go_on(self) -> None:
        """A view goes on with a new token at its first process."""
        if self.members[0] == self.pid:
            self.hold(1, len(self.log) + 1)
        super().go_on()

    @upon(Token)
    def take(self, src: Pid, view: int, hop: Hop, number: int, have: Map[Pid, int]) -> None:
        """Take the token, unless it is old."""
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
        """Number the message, and send it to all; without the token it has to wait."""
        if self.number:
            place = (self.number, self.pid)
            self.number += 1
            self.settle(item, place)
            self.send(Data(self.view, item, place), to=self.members)

    @upon(Data)
    def obey(self, src: Pid, view: int, item: Item, place: Place) -> None:
        """Deliver by the numbers."""
        if self.is_new(view, item):
            self.settle(item, place)

    @upon(Pass)
    def pass_on(self) -> None:
        """Give the token to the next process of the ring."""
        if self.number:
            number, self.number = self.number, 0
            self.have |= {self.pid: self.complete()}
            self.send(Token(self.view, self.hop + 1, number, self.have), to=self.ring()[0])

    def ring(self) -> tuple[Pid, ...]:
        """All members, beginning with the next one."""
        place = self.members.index(self.pid) + 1
        return self.members[place:] + self.members[:place]

    def complete(self) -> int:
        """Up to this number it has all messages."""
        last, known = len(self.log), {number for number, _ in self.placed.values()}
        while last + 1 in known:
            last += 1
        return last

    def __pane__(self) -> Pane:
        pane = super().__pane__()
        if self.number and not self.paused:
            return Pane(f"token #{self.number} · view {self.view}", leads=True, **pane.rows)
        return pane


class Uniform(Process):
    """Delivers a message only when all have it, as far as the token tells."""

    def is_uniform(self) -> bool:
        return True

    def is_next(self, place: Place) -> bool:
        everywhere = min(self.have.get(pid, 0) for pid in self.members)
        return place[0] <= everywhere and super().is_next(place)


class OnRequest(Process):
    """Keeps the token until somebody asks for it.  All remember all requests, since one may miss
    the token on its way; the token tells which of them are done."""

    wanted: Map[Pid, int] = Map()  # up to which of its messages each process wants to send

    def begin(self) -> None:
        super().begin()
        self.wanted = Map()

    def submit(self, item: Item) -> None:
        """Send it, or ask for the token."""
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
        """Give the token to the next one that waits for it."""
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
        raise ValueError(
            "choose uniform or on_request: what all have, the token tells on its rounds"
        )
    kind = Uniform if uniform else OnRequest if on_request else Process
    return [kind(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """What a process delivered before it crashed counts only if the broadcast is uniform."""
    uniform = () if broadcast.all_uniform(nodes) else ("uniform_agreement", "uniform_total_order")
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes) - 1,
        recovery=False,
        gives_up=("fifo", "causal", *uniform),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Broadcast("a")), (nodes[:2][-1].pid, Broadcast("b"))]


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


@always()
def one_token(system: System) -> Verdict:
    """No two processes that are up hold the token of one view."""
    views = [p.view for p in system.up(Process) if p.number]
    return len(views) == len({*views})


@picture(sees=[tokens])
def token(system: System) -> Network:
    """The newest ring, and where the token is."""
    ring = max(system.all(Process), key=lambda p: p.view).members
    holders = [p.pid for p in system.up(Process) if p.number]
    return token_ring(system, ring, holders, system.in_flight(tokens))
