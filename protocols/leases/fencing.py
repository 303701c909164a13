"""Fencing: a client that has lost its lease without knowing it can't harm what the lease protects.

Promise  The storage serves its clients in the order of the grants: once it has heard from a newer
         epoch, no write of an older one can change it any more.  So nobody overwrites what a later
         owner has written or read, however long it slept, and however long its writes were on the
         way.  To the clients, the storage is an atomic register.
Model    Links lose, delay, reorder and duplicate; nodes crash, and may pause for any time.  Clocks
         drift as in the lease service, but nothing here depends on them.
Why      A client looks at its lease, and then it writes.  In between there is a gap, in the node or
         on the wire, and no lease is long enough to cover it: the lease may be over by then, and
         another client at work.  Only the storage can tell, as it sees who else has been there.
         But it can't tell before the new owner has been there: until then a late write of the old
         one still counts.  So a read, too, shows the epoch, and s notes it before it answers: what
         an owner has read stays as it is until that owner, or a later one, writes.
Roles    g grants, c1, c2, .. write and read, s stores.  `Store` and `Read` get the lease if
         necessary, look at it, and go to s; `Act` ends the gap in between.  With policy "token"
         whatever a client asks of s carries the epoch of its grant, and s refuses what is below
         the highest that it has seen.  A client that is refused gets a new lease, and goes on.
         With "kill", g has s cut off the last holder before it grants the lease to another client.
         One that is cut off is dead for good, and finds out when it comes to s.
Cost     4 messages, 4 delays, 2 disk writes in a row for a first write or read; 2 messages, 2
         delays and 1 disk write for another one under the same lease.  A kill costs 2 messages
         more.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University); Gray and
         Cheriton, "Leases" (1989); Burrows, "The Chubby Lock Service" (2006), for the epochs: its
         sequencers contain such a number, the lock generation.
"""

from collections.abc import Iterator
from fractions import Fraction
from typing import Annotated, Literal

from playground.protocol import Ask, Clash, Crashed, Deadline, Event, Instant, Map, Message, Model
from playground.protocol import Moment, Nodes, Output, Pid, Role, System, Timer, Verdict, always
from playground.protocol import between, eventually, outputs, pids, ranked, registers, sent
from playground.protocol import showpiece, stable, upon
from playground.protocol.diaries import diary
from playground.protocol.display import Pane, describe, expiry_label, label_as, phrase
from playground.protocol.model import TRUST, Link
from playground.protocol.pictures import (
    Bar,
    Cell,
    Timeline,
    on_the_clock,
    own_clocks,
    periods,
    picture,
)
from playground.protocol.registers import Read, Returned, Value
from playground.protocol.replies import answers

Epoch = Annotated[int, ranked]  # numbers the grants: the token that fences
Nonce = tuple[int, Annotated[int, ranked]]  # numbers the messages of a client, over all its lives


# fmt: off
class LeaseReq(Message,   label="LEASE_REQ"):   nonce: Nonce
class LeaseGrant(Message, label="LEASE_GRANT"): nonce: Nonce; epoch: Epoch
class Deny(Message,       label="DENY"):        nonce: Nonce
class Write(Message,      label="WRITE"):       epoch: Epoch; nonce: Nonce; value: Value
class Written(Message,    label="WRITTEN"):     nonce: Nonce
class Fetch(Message,      label="FETCH"):       epoch: Epoch; nonce: Nonce
class Fetched(Message,    label="FETCHED"):     epoch: Epoch; nonce: Nonce; value: Value | None
class Refused(Message,    label="REFUSED"):     epoch: Epoch
class Kill(Message,       label="KILL"):        who: Pid
class Killed(Message,     label="KILLED"):      who: Pid
class Dead(Message,       label="DEAD"):        pass
class Act(Timer):                               pass
class Retry(Timer):                             pass
# fmt: on


class Store(registers.Write):
    """Write this, as the owner of the lease."""


class Stored(registers.Written):
    """The value is on the storage's disk."""


class Loaded(Returned):
    """What the owner of this epoch has read."""

    epoch: Epoch


@answers(Store, Read, refusal=True)
class Fenced(Output):
    """It no longer owns the lease, and finds out only now."""


class Client(Role):
    """Writes and reads as it is asked to, while it owns the lease."""

    grantor: Pid
    storage: Pid
    term: Instant
    rho: Fraction
    retry: Instant
    incarnation: int = stable(0)
    dead: bool = stable(False)
    count: Annotated[int, ranked] = 0
    todo: Value | None = None  # what it has to write
    reading: bool = False
    task: Nonce | None = None  # numbers what it has to do, from the first attempt on
    asked: Nonce | None = None
    t0: Moment | None = None
    epoch: Epoch = 0
    expiry: Deadline | None = None

    def recover(self) -> None:
        """It no longer owns anything, and has forgotten what it had to do."""
        self.incarnation += 1

    def nonce(self) -> Nonce:
        self.count += 1
        return self.incarnation, self.count

    @upon(Store)
    def store(self, value: Value) -> None:
        self.begin(value)

    @upon(Read)
    def read(self) -> None:
        self.begin(None)

    def begin(self, value: Value | None) -> None:
        """There is something to do, in place of what was begun; but a dead client does nothing."""
        if not self.dead:
            self.todo, self.reading, self.task = value, value is None, None
            self.look()

    def write(self) -> None:
        """The name of `act` in version 0.1, which subclasses may call."""
        self.act()

    def busy(self) -> bool:
        return self.reading or self.todo is not None

    @upon(Retry)
    def look(self) -> None:
        """Look at the lease: as long as it lasts, go ahead; otherwise ask for it."""
        if not self.busy():
            return
        if self.expiry is not None and self.local_time() < self.expiry:
            self.set_timer(Act())
        else:
            self.asked, self.t0 = self.nonce(), self.local_time()
            self.send(LeaseReq(self.asked), to=self.grantor)
        self.set_timer(Retry(), after=self.retry)

    @upon(LeaseGrant)
    def own(self, src: Pid, nonce: Nonce, epoch: Epoch) -> None:
        """The lease is yours, counted from when you asked."""
        if nonce != self.asked or self.t0 is None:
            return
        self.expiry = self.t0 + self.term * (1 - self.rho) / (1 + self.rho)
        self.epoch, self.asked, self.t0 = epoch, None, None
        self.look()

    @upon(Act)
    def act(self) -> None:
        """Write or read, some time after looking at the lease; who knows how long that was.  If it
        is not the first attempt, the number tells the storage so."""
        if not self.busy():
            return
        self.task = self.task or self.nonce()
        if self.todo is None:
            self.send(Fetch(self.epoch, self.task), to=self.storage)
        else:
            self.send(Write(self.epoch, self.task, self.todo), to=self.storage)

    @upon(Written)
    def finish(self, src: Pid, nonce: Nonce) -> None:
        """If this is the answer to what you are writing, the value is on the storage's disk."""
        if self.todo is not None and nonce == self.task:
            self.output(Stored(self.todo))
            self.rest()

    @upon(Fetched)
    def take(self, src: Pid, epoch: Epoch, nonce: Nonce, value: Value | None) -> None:
        """What you have read; but what was read under an older lease may have changed since."""
        if self.reading and (epoch, nonce) == (self.epoch, self.task):
            self.output(Loaded(value, epoch))
            self.rest()

    def rest(self) -> None:
        self.todo, self.reading = None, False
        self.cancel_timer(Retry())

    @upon(Refused)
    def step_back(self, src: Pid, epoch: Epoch) -> None:
        """Another client has written since: start again, as one that owns nothing."""
        if epoch > self.epoch:
            self.expiry = None
            self.output(Fenced())

    @upon(Dead)
    def die(self, src: Pid) -> None:
        """You have been taken for dead, and the others went on without you: so stop for good."""
        if not self.dead:
            self.dead, self.asked, self.expiry = True, None, None
            self.rest()
            self.output(Fenced())

    def __pane__(self) -> Pane:
        write = "" if self.todo is None else f"write {describe(self.todo)}"
        return Pane(
            phrase("client", self.dead and "killed"),
            pending="read" if self.reading else write,
            epoch=self.epoch,
            lease=expiry_label(self.expiry, self.local_time()),
        )


class Grantor(Role):
    """Lends the lease to one client at a time."""

    term: Instant
    storage: Pid
    epoch: Epoch = stable(0)
    holder: Pid | None = stable(None)
    granted: Nonce | None = None
    expiry: Deadline | None = None

    def recover(self) -> None:
        """It has forgotten when the lease ends: wait as long as any lease can last."""
        self.expiry = self.local_time() + self.term

    @upon(LeaseReq)
    def grant(self, src: Pid, nonce: Nonce) -> None:
        """A new grant, with a new epoch; but not while another client may believe that it owns the
        lease."""
        if src == self.holder and self.granted is not None and nonce <= self.granted:
            return
        lent = self.expiry is not None and self.local_time() < self.expiry
        if lent and src != self.holder:
            self.send(Deny(nonce), to=src)
        else:
            self.lend(src, nonce)

    def lend(self, src: Pid, nonce: Nonce) -> None:
        self.epoch += 1
        self.holder = src
        self.granted = nonce
        self.expiry = self.local_time() + self.term
        self.send(LeaseGrant(nonce, self.epoch), to=src)

    def __pane__(self) -> Pane:
        return Pane(
            holder=self.holder, epoch=self.epoch, lease=expiry_label(self.expiry, self.local_time())
        )


class Killer(Grantor):
    """Has the last holder cut off before it lends the lease to another client."""

    killed: frozenset[Pid] = stable(frozenset())

    @upon(LeaseReq)
    def grant(self, src: Pid, nonce: Nonce) -> None:
        """The dead get nothing."""
        if src in self.killed:
            self.send(Dead(), to=src)
        else:
            super().grant(src, nonce)

    def lend(self, src: Pid, nonce: Nonce) -> None:
        """First make sure that the last holder can do no harm; until then this client has to
        wait."""
        if self.holder in (None, src) or self.holder in self.killed:
            super().lend(src, nonce)
        elif self.holder is not None:
            self.send(Kill(self.holder), to=self.storage)
            self.send(Deny(nonce), to=src)

    @upon(Killed)
    def bury(self, src: Pid, who: Pid) -> None:
        """That client can't write any more, so it does not matter what it believes."""
        self.killed |= {who}

    def __pane__(self) -> Pane:
        return super().__pane__().plus(killed=self.killed)


class Storage(Role):
    """Keeps the value, and does not trust its clients to know what they own."""

    epoch: Epoch = stable(0)  # the highest that it has served
    writer: Pid | None = stable(None)  # whose epoch that is
    value: Value = stable("")
    empty: bool = stable(True)  # nothing has been written
    last: Map[Pid, Nonce] = stable(Map())  # the last that it did for each

    @upon(Write)
    def accept(self, src: Pid, epoch: Epoch, nonce: Nonce, value: Value) -> None:
        """Write it to disk, unless it is a copy of an old write, or fenced off."""
        if not self.fences(src, epoch):
            if nonce > self.last.get(src, (0, 0)):
                self.epoch, self.writer, self.value, self.empty = epoch, src, value, False
                self.last |= {src: nonce}
            self.send(Written(nonce), to=src)

    @upon(Fetch)
    def show(self, src: Pid, epoch: Epoch, nonce: Nonce) -> None:
        """Note the epoch before you answer, so that no older owner can change the value any
        more."""
        if not self.fences(src, epoch):
            self.note(src, epoch, nonce)
            self.send(Fetched(epoch, nonce, None if self.empty else self.value), to=src)

    def note(self, src: Pid, epoch: Epoch, nonce: Nonce) -> None:
        if epoch > self.epoch:
            self.epoch, self.writer = epoch, src
        self.last |= {src: max(nonce, self.last.get(src, nonce))}

    def fences(self, src: Pid, epoch: Epoch) -> bool:
        """Refuse a write of an older epoch than the last one."""
        if epoch < self.epoch:
            self.send(Refused(self.epoch), to=src)
        return epoch < self.epoch

    def __pane__(self) -> Pane:
        return Pane(value=self.value, epoch=self.epoch, writer=self.writer)


class Gate(Storage):
    """Keeps out the dead; the others may write."""

    killed: frozenset[Pid] = stable(frozenset())

    @upon(Kill)
    def cut_off(self, src: Pid, who: Pid) -> None:
        """From now on nothing from it gets through, not even what is already on its way."""
        self.killed |= {who}
        self.send(Killed(who), to=src)

    def fences(self, src: Pid, epoch: Epoch) -> bool:
        """Refuse whatever comes from a client that was cut off."""
        if src in self.killed:
            self.send(Dead(), to=src)
        return src in self.killed

    def __pane__(self) -> Pane:
        return super().__pane__().plus(killed=self.killed)


label_as(LeaseReq, "nonce {nonce}")
label_as(Deny, "nonce {nonce}")
label_as(Written, "nonce {nonce}")
label_as(LeaseGrant, "epoch {epoch} · nonce {nonce}")
label_as(Write, "{value} · epoch {epoch}")
label_as(Fetched, "{value} · epoch {epoch}")
label_as(Loaded, "{value} · epoch {epoch}")


def setup(
    clients: int = 2,
    term: Instant = Instant(10),
    rho: Fraction = Fraction(0),
    retry: Instant = Instant(4),
    policy: Literal["token", "kill"] = "token",
) -> Nodes:
    """The grantor g, the clients c1.., and the storage s."""
    if clients < 1 or min(term, retry) <= 0 or not 0 <= rho < 1:
        raise ValueError("a lease needs a client, a term, and clocks that go on")
    c = [Client(pid, "g", "s", term, rho, retry) for pid in pids("c", clients)]
    if policy == "kill":
        return [Killer("g", term, "s"), *c, Gate("s")]
    return [Grantor("g", term, "s"), *c, Storage("s")]


def model(nodes: Nodes) -> Model:
    """Anything may happen to messages; clocks drift no more than the clients allow for."""
    rho = next(node.rho for node in nodes if isinstance(node, Client))
    links: tuple[Link, ...] = ("lossy", "duplicating", "reordering")
    return Model(timing="timed", links=links, crashes=len(nodes), drift=rho)


def workload(nodes: Nodes) -> list[Ask]:
    """The first client writes, and the others read."""
    writer, *readers = [node.pid for node in nodes if isinstance(node, Client)]
    return [(writer, Store("A")), *((pid, Read()) for pid in readers)]


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """What a stranger may say: that g grants what was asked first, in the first epoch; and a write
    in it."""
    found: list[tuple[Pid, Pid, Message]] = []
    for client in nodes:
        if isinstance(client, Client):
            found += [(client.grantor, client.pid, LeaseGrant((0, 1), 1))]
            found += [(client.pid, client.storage, Write(1, (0, 9), "Z"))]
    return found


refusals = sent(Refused)
loads = outputs(Loaded)

atomic = registers.atomic.known_as("FN.S4")


@between("FN.S1", needs=TRUST)
def epochs_in_order(before: System, after: System) -> Verdict:
    """The epochs that the storage serves never go down."""
    for old, new in zip(before.all(Storage), after.all(Storage), strict=True):
        if new.epoch < old.epoch:
            return Clash(f"{new.value} of epoch {new.epoch} replaces {old.value} of {old.epoch}")
    return True


@between("FN.S2", needs=TRUST)
def one_writer(before: System, after: System) -> Verdict:
    """All that the storage serves in one epoch comes from the same client."""
    for old, new in zip(before.all(Storage), after.all(Storage), strict=True):
        if new.epoch == old.epoch and new.writer != old.writer:
            return Clash(f"{old.writer} and {new.writer} both write in epoch {new.epoch}")
    return True


@always("FN.S3", sees=[loads])
def read_is_fenced(system: System) -> Verdict:
    """When an owner has read, the storage knows its epoch: no older owner can change what it has
    read."""
    for storage in system.all(Storage):
        for pid, loaded in sorted(system.seen(loads), key=repr):
            if storage.epoch < loaded.epoch:
                return Clash(f"{pid} has read in epoch {loaded.epoch}, {storage.pid} knows of none")
    return True


@eventually("FN.L1", lasting=False)
def stored(system: System) -> Verdict:
    """Nobody who is up has anything left to write or to read."""
    return not any(client.busy() for client in system.up(Client))


def overtaken(system: System) -> Verdict:
    """Somebody has written in a later epoch than that of a client which still believes that it owns
    the lease."""
    clients = [c for c in system.all(Client) if c.epoch and c.todo is not None and c.asked is None]
    return any(c.epoch < storage.epoch for storage in system.all(Storage) for c in clients)


@showpiece(("c1", Store("A")), ("c2", Store("B")), sees=[refusals], via=overtaken)
def fenced(system: System) -> Verdict:
    """A write comes too late: another client has got the lease and written in the meantime, so the
    storage refuses it."""
    return bool(system.seen(refusals))


def deed(node: Role, event: Event | None) -> tuple[Epoch, str] | None:
    """The lease that a client believes it has, or what the storage did with a request."""
    if isinstance(node, Client):
        if node.expiry is None or node.asked or isinstance(event, Crashed):
            return 0, ""
        return node.epoch, f"until {on_the_clock(node.expiry)}"
    if isinstance(node, Storage) and isinstance(event, Write):
        taken = (node.epoch, node.value) == (event.epoch, event.value)
        return event.epoch, str(event.value) if taken else f"{event.value} {KEPT_OUT}"
    if isinstance(node, Storage) and isinstance(event, Fetch) and event.epoch >= node.epoch:
        return event.epoch, "read"
    return None


KEPT_OUT = "kept out"
deeds = diary(Role, deed)


@picture(sees=[deeds, registers.operations])
def owners_and_writes(system: System) -> Timeline:
    """Each client's lease by its own clock, and what reached the storage."""
    clients = [client.pid for client in system.all(Client)]
    lanes = [(c.pid, [*leases(system, c)]) for c in system.all(Client)]
    lanes += [(s.pid, [*accesses(system, s)]) for s in system.all(Storage)]
    stale = registers.operations_over_time.draw(system).note
    return Timeline(lanes, stale if isinstance(stale, Cell) else own_clocks(system, clients))


def leases(system: System, client: Client) -> Iterator[Bar]:
    """A lease ends when a newer one is known, but its client may sleep through that."""
    told = system.told(deeds)
    over = client.expiry is not None and system.local_time(client.pid) >= client.expiry
    for start, end, (epoch, until) in periods(told, client.pid):
        if not until:
            continue
        newer = (at for at, (_, (other, _)) in enumerate(told[start:end], start) if other > epoch)
        text = f"epoch {epoch} {until}"
        if (lost := next(newer, None)) is not None:
            yield from (Bar(start, lost, text), Bar(lost, end, "has not noticed", "dim"))
        elif end is None and over:
            yield Bar(start, end, f"{text}, expired", "dim")
        else:
            yield Bar(start, end, text)


def accesses(system: System, storage: Storage) -> Iterator[Bar]:
    """One of an older epoch than any before it is late."""
    newest = 0
    for at, _, (epoch, what) in periods(system.told(deeds), storage.pid):
        if what.endswith(KEPT_OUT):
            yield Bar(at, at, what, "good")
        elif epoch < newest:
            yield Bar(at, at, f"{what}, late", "bad")
        else:
            newest = epoch
            yield Bar(at, at, what)
