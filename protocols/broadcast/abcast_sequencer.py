"""Sequencer (ABCAST): total order broadcast in which one process numbers all messages.

Promise  Without crashes, every process delivers every message exactly once, and all deliver in the
         same order (atomic broadcast). If the sequencer crashes, the others block until a new view
         excludes it, and then continue in a common order. The sequencer delivers immediately: if it
         crashes right afterwards, the others may never deliver that message, or deliver it at
         another position. With `uniform`, no process delivers a message before all have it, so the
         order also holds for processes that crash, but any crash blocks the others.
Model    Asynchronous. Links delay, reorder and duplicate messages, but do not lose them. All
         processes but one may crash, without recovery. A new view excludes only crashed processes.
         No Byzantine faults.
Rules    1. The view is the current list of members. Its first process is the sequencer.
         2. To broadcast, a process sends Data to the sequencer.
         3. The sequencer gives each new message the next sequence number, and sends both to all, as
            Order.
         4. Every process delivers by number, and holds back whatever follows a gap.
         5. After a crash, the survivors form a new view. Its first process collects their messages,
            and sends one final order, which they deliver once all have it.
Options  With `direct`, Data goes to all, and the sequencer sends only a Number. A sender that
         crashes midway can then block the others too. With `uniform`, delivery waits until all
         members have acknowledged the Order.
Why      No agreement on the order is needed if one process determines it. The price is a bottleneck
         through which every message passes, and which must be replaced when it crashes.
Roles    p1, p2, .. are identical. `direct` takes more messages, but large payloads do not all pass
         through the sequencer.
Cost     n messages and 2 delays; n-1 messages and 1 delay if the sequencer itself is the sender.
         With `direct` 2(n-1) messages; with `uniform` 3n-2 messages and 4 delays.
Code     The log and the view change are in the base class `Member`, in `_total_order.py`.
         NewView names the survivors, Flush collects their messages, and Install has the order.
Source   Kaashoek and Tanenbaum, "Group Communication in the Amoeba Distributed Operating System"
         (1991): their method PB and, for `direct`, BB.
Aliases  fixed sequencer, sequencer-based total order, Amoeba
"""

from playground.protocol import Ask, Input, Map, Message, Model, Nodes, Pid, System, Verdict
from playground.protocol import Waits, broadcast, outputs, pids, showpiece, upon
from playground.protocol.broadcast import Broadcast, Delivered
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, label_as, tally
from playground.protocol.replies import no_reply
from protocols.broadcast._total_order import Item, Member, Place


@no_reply
class TakeOver(Input, leaves="operator"):
    """Presume that the sequencer has crashed, and take over its role without a view change."""


# fmt: off
class Data(Message,     label="DATA"):   view: int; item: Item
class Order(Message,    label="ORDER"):  view: int; item: Item; place: Place
class Number(Message,   label="NUMBER"): view: int; sender: Pid; seq: int; place: Place
class Ack(Message,      label="ACK"):    view: int; place: Place
class Stable(Message,   label="STABLE"): view: int; place: Place
# fmt: on


class Process(Member, keeps_reasons=True):
    """A process that sends its messages to the sequencer, the first member of the view."""

    sequencer: bool = False

    def start(self) -> None:
        self.begin()

    def begin(self) -> None:
        self.sequencer = self.members[0] == self.pid

    @upon(TakeOver)
    def take_over(self) -> None:
        self.explain(t"acts as sequencer with no view change: numbers may clash")
        self.sequencer = True
        for item in sorted(self.open):
            self.order(self.pid, self.view, item)

    def submit(self, item: Item) -> None:
        self.send(Data(self.view, item), to=self.pid if self.sequencer else self.members[0])

    @upon(Data)
    def order(self, src: Pid, view: int, item: Item) -> None:
        """As the sequencer, assign the next sequence number and announce it."""
        if self.sequencer and self.is_new(view, item):
            place = (len(self.log) + len(self.placed) + 1, self.pid)
            self.explain(t"numbers {item} #{place[0]}: the sequencer alone sets the order")
            self.settle(item, place)
            self.announce(item, place)

    def announce(self, item: Item, place: Place) -> None:
        self.send(Order(self.view, item, place), to=self.members)

    @upon(Order)
    def obey(self, src: Pid, view: int, item: Item, place: Place) -> None:
        """Deliver messages in the order of their sequence numbers."""
        if self.is_new(view, item):
            self.settle(item, place)

    def __waits__(self) -> Waits:
        yield from super().__waits__()
        due = len(self.log) + 1
        if self.placed and min(self.placed.values())[0] > due:
            yield t"holds back {self.placed:and} for lack of #{due}; nobody resends"
        elif self.open:
            item = min(self.open)
            yield t"needs {item}'s number from {self.members[0]}, or a new view; nobody resends"

    def __pane__(self) -> Pane:
        pane = super().__pane__()
        if self.sequencer and not self.paused:
            return Pane(f"sequencer · view {self.view}", leads=True, **pane.rows)
        return pane


class Direct(Process, keeps_reasons=True):
    """A process that sends its messages to all; the sequencer sends only sequence numbers."""

    numbers: Map[tuple[Pid, int], Place] = Map()  # keyed by sender and the sender's own number

    def begin(self) -> None:
        super().begin()
        self.numbers = Map()

    def submit(self, item: Item) -> None:
        self.send(Data(self.view, item), to=self.members)

    @upon(Data)
    def order(self, src: Pid, view: int, item: Item) -> None:
        """Buffer the message until its sequence number arrives."""
        if self.is_new(view, item):
            self.open |= {item}
            super().order(src, view, item)
            self.match()

    def announce(self, item: Item, place: Place) -> None:
        self.send(Number(self.view, item.sender, item.seq, place), to=self.members)

    @upon(Number)
    def note(self, src: Pid, view: int, sender: Pid, seq: int, place: Place) -> None:
        """Buffer the sequence number until its message arrives."""
        if view == self.view:
            self.numbers |= {(sender, seq): place}
            self.match()

    def match(self) -> None:
        for item in sorted(self.open):
            if place := self.numbers.get((item.sender, item.seq)):
                self.settle(item, place)

    def __waits__(self) -> Waits:
        due = len(self.log) + 1
        for (sender, _), place in self.numbers.items():
            if place[0] == due and not self.paused:
                yield t"has the Number #{due}, but not {sender}'s Data; nobody resends"
        yield from super().__waits__()


class Uniform(Process, keeps_reasons=True):
    """A process that delivers a message only when it is stable: when all members have it."""

    acks: Map[Place, frozenset[Pid]] = Map()
    stable: frozenset[Place] = frozenset()  # positions that all members have acknowledged

    def begin(self) -> None:
        super().begin()
        self.acks, self.stable = Map(), frozenset()

    def is_uniform(self) -> bool:
        return True

    def is_next(self, place: Place) -> bool:
        if place not in self.stable:
            self.explain(t"holds back #{place[0]} until it knows that every member has it")
        return place in self.stable and super().is_next(place)

    @upon(Order)
    def obey(self, src: Pid, view: int, item: Item, place: Place) -> None:
        """Buffer the ordered message and acknowledge it."""
        super().obey(src, view, item, place)
        if view == self.view:
            self.send(Ack(view, place), to=src)

    @upon(Ack)
    def acknowledge(self, src: Pid, view: int, place: Place) -> None:
        """Announce that the message is stable once all members have acknowledged it."""
        known = self.acks.get(place, frozenset())
        if view == self.view and src not in known:
            self.acks |= {place: known | {src}}
            if len(known) + 1 == len(self.members):
                self.explain(t"declares #{place[0]} stable: it has an Ack from every member")
                self.send(Stable(view, place), to=self.members)

    @upon(Stable)
    def release(self, src: Pid, view: int, place: Place) -> None:
        """Mark the message as stable, and deliver it once all earlier messages are delivered."""
        if view == self.view:
            if place not in self.stable and src != self.pid:
                self.explain(t"may deliver #{place[0]} in turn: {src} reports that all have it")
            self.stable |= {place}
            self.deliver()

    def __waits__(self) -> Waits:
        place = min(self.placed.values(), default=None)
        if place and place[0] == len(self.log) + 1 and not self.paused:
            if place[1] == self.pid:
                missing = {*self.members} - self.acks.get(place, frozenset())
                yield t"needs an Ack from {missing:and}, or a new view; nobody resends"
            else:
                yield t"holds back #{place[0]} until {place[1]} declares it stable; nobody resends"
        yield from super().__waits__()

    def __pane__(self) -> Pane:
        """Count the acknowledgments of the first unstable position, or else of the last one."""
        acks = ""
        if self.acks:
            place = min(self.acks.keys() - self.stable, default=max(self.acks))
            acks = f"{tally(self.acks[place], len(self.members))} for #{place[0]}"
        return super().__pane__().plus(acks=acks)


label_as(Data, "{item} · view {view}")
label_as(Order, "#{place[0]} {item} · view {view}")
label_as(Number, "#{place[0]} for {sender}.{seq} · view {view}")
label_as(Ack, "#{place[0]} · view {view}")
label_as(Stable, "#{place[0]} · view {view}")


def setup(n: int = 3, uniform: bool = False, direct: bool = False) -> Nodes:
    """Processes p1.. pn; p1 is the first sequencer."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    if uniform and direct:
        raise ValueError("choose uniform or direct")
    kind = Uniform if uniform else Direct if direct else Process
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
    experiment="at the start, drop Order #1 to p3, and go on. Does p3 deliver b anyway?",
    answer="No. The sequencer gives b number 2, and p3 holds back whatever follows a gap (rule 4). "
    "Otherwise p3 would start with b, while the others start with a.",
    moves=["drop Order p1>p3", 4],
    lesson="atm_nonuniform",
)

equal_payloads = broadcast.offer_equal_payloads(workload)
integrity = broadcast.integrity
validity = broadcast.validity
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order
uniform_total_order = broadcast.uniform_total_order

deliveries = outputs(Delivered)


@showpiece(("p2", Broadcast("withdraw")), sees=[deliveries], crashes=1)
def paid_alone(system: System) -> Verdict:
    """The sequencer has delivered a message and crashed before announcing it."""
    up, have = {p.pid for p in system.up(Process)}, {pid for pid, _ in system.seen(deliveries)}
    waiting = any(p.open for p in system.up(Process))
    return bool(have) and not have & up and waiting
