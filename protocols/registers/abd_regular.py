"""ABD: a register in the memory of many servers, a minority of which may be dead.

Promise  A regular register for one writer: a read returns what was written last, or what is being
         written at the same time.  It is wait-free: every operation ends, whatever the other
         clients do.  It is not atomic: of two reads during one write, the first may return the new
         value and the second the old one.  With several writers nothing at all is promised.
Model    Asynchronous.  Links lose, delay, reorder and duplicate.  A minority of the nodes crash,
         and come back with what they wrote to disk.  Nobody lies.
Why      Any two majorities share a server.  So in every majority that answers a read, somebody has
         acknowledged the last completed write, and no completed write has a higher timestamp.
Roles    w1 writes; r1, r2, .. read; S1, S2, .. store.  `Again` repeats what got no answer.  With
         `remember` a reader never returns anything older than what it returned before.  If there is
         only one reader, that makes the register atomic, at the price of a disk write whenever it
         reads something new.
Choices  The lecture leaves open whether a server acknowledges a write that it already knows.  It
         must: otherwise a writer whose WACK is lost would wait for ever.  A client that is asked
         for something new gives up what it has begun, though its messages may still arrive.
Cost     2n messages and 2 delays for each write and each read, with n servers; a write is one disk
         write at the writer, and one at each server.
Source   Attiya, Bar-Noy, Dolev, "Sharing memory robustly in message-passing systems" (1995);
         "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015).  Its quiz is in
         the scenarios quiz1_*.
"""

from playground.protocol.nodes import for_existing
from playground.protocol import Ask, Clash, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import Verdict, always, at_most_one_per, eventually, majority, monotone
from playground.protocol import outputs, pids, showpiece, stable, upon
from playground.protocol import registers
from playground.protocol.display import OnDisk, Pane, describe, label_as, tally
from playground.protocol.registers import Read, Returned, Value, Write, Written

Timestamp = int  # the writer counts its writes; 0 is what was there before
Nonce = tuple[int, int]  # numbers the reads of a reader, over all its lives
Pair = tuple[Timestamp, Value | None]


# fmt: off
class Store(Message,   label="W"):    v: Value; t: Timestamp
class Stored(Message,  label="WACK"): t: Timestamp
class Query(Message,   label="R"):    r: Nonce
class Present(Message, label="RVAL"): t: Timestamp; v: Value | None; r: Nonce
class Again(Timer):                   pass
# fmt: on


class Writer(Role):
    """Owns the register: nobody else writes it."""

    servers: tuple[Pid, ...]
    t: Timestamp = stable(0)
    v: Value | None = None  # what it is writing
    acks: frozenset[Pid] = frozenset()  # who has acknowledged the last write

    @upon(Write)
    def write(self, value: Value) -> None:
        """A new timestamp, on disk before anybody sees it."""
        self.t += 1
        self.v, self.acks = value, frozenset()
        self.tell()

    @upon(Again)
    def tell(self) -> None:
        """Ask all that have not acknowledged it yet."""
        if self.v is not None:
            self.send(Store(self.v, self.t), to=set(self.servers) - self.acks)
            self.set_timer(Again())

    @upon(Stored)
    def ack(self, src: Pid, t: Timestamp) -> None:
        """Done, as soon as a majority stores it."""
        if self.v is None or t != self.t:
            return
        self.acks |= {src}
        if len(self.acks) >= self.enough():
            value, self.v = self.v, None
            self.cancel_timer(Again())
            self.output(Written(value))

    def enough(self) -> int:
        return majority(self.servers)

    def __pane__(self) -> Pane:
        return Pane(writing=self.v, t=self.t, acks=tally(self.acks, self.enough()))


class Server(Role):
    """Stores the newest value that it was told."""

    t: Timestamp = stable(0)
    v: Value | None = stable(None)

    @upon(Store)
    def store(self, src: Pid, v: Value, t: Timestamp) -> None:
        """Acknowledge even an old one: what is stored is at least as new."""
        if t > self.t:
            self.t, self.v = t, v
        self.send(Stored(t), to=src)

    @upon(Query)
    def tell(self, src: Pid, r: Nonce) -> None:
        self.send(Present(self.t, self.v, r), to=src)

    def __pane__(self) -> Pane:
        return Pane(value=OnDisk(self.v, "v"), t=self.t)


class Reader(Role):
    """Reads the register."""

    servers: tuple[Pid, ...]
    incarnation: int = stable(0)
    count: int = 0
    r: Nonce | None = None  # the read that is under way
    answers: Map[Pid, Pair] = Map()

    def recover(self) -> None:
        """No answer to a question of the last life is for this one."""
        self.incarnation += 1

    @upon(Read)
    def read(self) -> None:
        """Ask everybody, under a number that was never used."""
        self.count += 1
        self.r, self.answers = (self.incarnation, self.count), Map()
        self.query()

    @upon(Again)
    def query(self) -> None:
        """Ask all that have not answered yet."""
        if self.r is not None:
            self.send(Query(self.r), to=set(self.servers) - set(self.answers))
            self.set_timer(Again())

    @upon(Present)
    def collect(self, src: Pid, t: Timestamp, v: Value | None, r: Nonce) -> None:
        """The newest value that a majority knows of."""
        if r != self.r:
            return
        self.answers |= {src: (t, v)}
        if len(self.answers) >= self.enough():
            self.finish(max(self.answers.values(), key=lambda pair: pair[0]))

    def finish(self, newest: Pair) -> None:
        self.r, self.answers = None, Map()
        self.cancel_timer(Again())
        self.output(Returned(newest[1]))

    def enough(self) -> int:
        return majority(self.servers)

    def __pane__(self) -> Pane:
        newest = max(self.answers.values(), key=lambda pair: pair[0], default=None)
        return Pane(
            phase="reading" if self.r else "idle",
            replies=self.r and tally(self.answers, self.enough()),
            newest=newest and _version(newest),
        )


class RememberingReader(Reader):
    """Never returns anything older than what it returned before."""

    last: Pair = stable((0, None))

    def finish(self, newest: Pair) -> None:
        if newest[0] > self.last[0]:
            self.last = newest
        super().finish(self.last)

    def __pane__(self) -> Pane:
        return super().__pane__().plus(last=_version(self.last))


def _version(pair: Pair) -> str:
    return f"{describe(pair[1])} · t {pair[0]}"


label_as(Store, "{v} · t {t}")
label_as(Stored, "t {t}")
label_as(Query, "op {r}")
label_as(Present, "{v} · t {t} · op {r}")


def setup(servers: int = 3, writers: int = 1, readers: int = 2, remember: bool = False) -> Nodes:
    """Servers S1.., the writer w1 and readers r1..; a second writer is more than ABD can bear."""
    if servers < 1 or writers < 1 or readers < 0:
        raise ValueError("a register needs at least one server and one writer")
    s = pids("S", servers)
    kind = RememberingReader if remember else Reader
    w = [Writer(pid, s) for pid in pids("w", writers)]
    return [*w, *map(Server, s), *(kind(pid, s) for pid in pids("r", readers))]


def model(nodes: Nodes) -> Model:
    """A minority may be down.  What is promised depends on how many write and read."""
    servers, writers, readers = (_those(nodes, role) for role in (Server, Writer, Reader))
    gives_up: tuple[str, ...] = ("atomic",)
    if len(writers) > 1:
        gives_up = ("safe", "regular", "atomic", "same_value")
    elif len(readers) <= 1 and all(isinstance(r, RememberingReader) for r in readers):
        gives_up = ()
    return Model(
        links=("lossy", "duplicating", "reordering"),
        crashes=(len(servers) - 1) // 2,
        among=Server,
        gives_up=gives_up,
    )


def _those(nodes: Nodes, role: type[Role]) -> Nodes:
    return [node for node in nodes if isinstance(node, role)]


def workload(nodes: Nodes) -> list[Ask]:
    return for_existing(nodes, [("w1", Write("A")), ("r1", Read())])


regular = registers.regular.known_as("RG.S1")
safe = registers.safe
atomic = registers.atomic
t_monotone = monotone(Server, "t", "RG.S2")


returns = outputs(Returned)


def read_early(system: System) -> Verdict:
    """A read has returned what only one server stores so far."""
    stored = [server.v for server in system.all(Server)]
    read = {returned.value for _, returned in system.seen(returns)} - {None}
    return any(stored.count(value) == 1 for value in read)


@showpiece(
    ("w1", Write("A")),
    ("r1", Read()),
    ("r2", Read()),
    sees=[*registers.atomic.sees, returns],
    via=read_early,
)
def inversion(system: System) -> Verdict:
    """First new, then old: a read returns the new value, and a later one still the old one."""
    return not registers.atomic(system)


@always("RG.S3")
def acknowledged_is_stored(system: System) -> Verdict:
    """A server that has acknowledged a write stores it, or a newer one.  So a majority stores every
    completed write, or something newer."""
    stored = {server.pid: server.t for server in system.all(Server)}
    for writer in system.all(Writer):
        for pid in sorted(writer.acks):
            if stored.get(pid, 0) < writer.t:
                return Clash(f"{pid} stores write {stored.get(pid, 0)}, {writer.pid}'s {writer.t}")
    return True


@always("RG.S4")
def same_value(system: System) -> Verdict:
    """Servers that store the same timestamp store the same value."""
    stored = ((server.t, server.pid, server.v) for server in system.all(Server))
    return at_most_one_per("timestamp", "stores", stored)


@eventually("RG.L1", lasting=False)
def answered(system: System) -> Verdict:
    """Every operation of a client that is up has returned."""
    return all(writer.v is None for writer in system.up(Writer)) and all(
        reader.r is None for reader in system.up(Reader)
    )
