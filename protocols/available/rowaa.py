"""Read one, write all available: fast and always there, until the network splits.

Promise  As long as the clients know which servers are up, a read asks a single server, and returns
         what was written last, or what is being written at the same time (a regular register).  One
         server is enough to go on.  If both sides of a partition have written, that is found out
         afterwards: it is a conflict, and is not merged.
Model    A silent server is taken for dead.  Where messages may take any time that is a guess, and
         in a partition it is wrong: each side goes on alone.  So consistency would need synchrony,
         which no network here has; the playground reports each breach, but does not call it a bug.
         With `quorum` nothing depends on time, and a breach would be a bug.  Links lose, delay,
         reorder and duplicate; nodes crash, and keep what they wrote to disk.
Why      A write waits for all servers that are available, so each of them can answer a read alone.
         A server that was not has to be brought up to date before it counts again.
Roles    c1, c2, .. are the clients; S1, S2, .. store, with a version vector: for each server, in
         how many writes it took part.  `Silence` drops those that do not answer.  `Probe` asks
         whether they are back, and compares: the older version is replaced by the newer one
         (RESOLVE), and if both have gone on alone they are marked.  The next write repairs that.
Quorum   With `quorum`, nothing is done with less than a majority.  Then one of two sides has to
         wait, and so does everybody once a majority is down, even if all links are up: availability
         is traded for consistency.  Majorities alone are not enough for
         that, for the servers of one may differ, and somebody has to know what is newer.  So writes
         carry timestamps that are ordered, servers ignore what is older than what they store, and a
         read takes the newest of a majority.  A writer guesses a timestamp.  If a majority shows a
         newer one, it writes again, above that.
Limits   Without `quorum` nothing orders concurrent writes: servers may store them in different
         orders, and differ until the next write.  With or without it, they also differ after a
         write that its client abandons, since clients probe only while a server is missing.  And of
         two reads during a write the first may see the new value, and the second the old one.
Cost     A write is 2n messages and 2 delays, with n servers, and n more messages that tell the
         servers who took part; each server writes to disk once, and again when it gets that news.
         A read is 2 messages and 2 delays.  With `quorum` it is 2 messages for each server of a
         majority, and a write whose timestamp was too low takes 2n messages and 2 delays more.
Source   Kistler and Satyanarayanan, "Disconnected operation in the Coda file system" (1992), as in
         Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University).  One
         register here, where Coda has files.
"""

from typing import Annotated

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, Role, System, Timer, Verdict
from playground.protocol import eventually, majority, pids, ranked, showpiece, stable, upon
from playground.protocol import registers
from playground.protocol.display import (
    OnDisk,
    Pane,
    as_list,
    as_pairs,
    describe,
    label_as,
    phrase,
    tally,
)
from playground.protocol.registers import Read, Returned, Value, Write, Written

Nonce = tuple[int, int]  # numbers the operations of a client, over all its lives
WriteId = tuple[Pid, Nonce]
Vector = Map[Pid, int]
Found = tuple[Vector, Value | None]  # what a server answers to a read
Version = tuple[Vector, WriteId, Value | None, bool]  # what a server stores, and is it marked
Time = tuple[Annotated[int, ranked], WriteId] | tuple[()]  # with `quorum`, the order of the writes

NOTHING: WriteId = ("", (0, 0))
ZERO: Time = ()  # of what was there before; and of all writes without `quorum`


# fmt: off
class ReadOne(Message, label="RREAD"):    n: Nonce
class Present(Message, label="RVAL"):     n: Nonce; value: Value | None; vv: Vector; t: Time = ZERO
class WriteAll(Message, label="RWRITE"):  n: Nonce; value: Value; t: Time = ZERO
class Stored(Message, label="RACK"):      n: Nonce; t: Time = ZERO
class TookPart(Message, label="COP2"):    n: Nonce; who: frozenset[Pid]
class WhoIsThere(Message, label="PROBE"): pass
class Here(Message, label="HERE"):        version: Version; t: Time = ZERO
class Resolve(Message, label="RESOLVE"):  version: Version; t: Time = ZERO
class Silence(Timer):                     pass
class Probe(Timer):                       pass
# fmt: on


class Client(Role):
    """Takes those that answer for alive, and the others for dead."""

    servers: tuple[Pid, ...]
    least: int  # with so many servers something can be done
    incarnation: int = stable(0)
    count: int = 0
    n: Nonce | None = None  # the operation that is under way
    value: Value | None = None  # what it writes; None if it reads
    acks: frozenset[Pid] = frozenset()
    answers: Map[Pid, Found] = Map()
    missing: frozenset[Pid] = frozenset()  # who was silent
    here: Map[Pid, Here] = Map()  # who has answered the last probe

    def recover(self) -> None:
        """No answer to a question of the last life is for this one."""
        self.incarnation += 1

    def available(self) -> list[Pid]:
        return [pid for pid in self.servers if pid not in self.missing]

    @upon(Write)
    def write(self, value: Value) -> None:
        self.begin(value)

    @upon(Read)
    def read(self) -> None:
        self.begin(None)

    def begin(self, value: Value | None) -> None:
        self.count += 1
        self.n, self.value = (self.incarnation, self.count), value
        self.acks, self.answers = frozenset(), Map()
        self.ask()

    def ask(self) -> None:
        """Write all that are available, or read any one of them: as many as are needed."""
        if self.n is not None and self.value is not None:
            self.send(WriteAll(self.n, self.value, self.timestamp()), to=self.unheard())
        elif self.n is not None:
            self.send(ReadOne(self.n), to=self.unheard())
        self.set_timer(Silence())

    def timestamp(self) -> Time:
        """Of its write."""
        return ZERO

    def unheard(self) -> set[Pid]:
        """Those that it has asked, or would ask, and that have not answered."""
        if self.value is None:
            return set(self.available()[: self.least]) - self.answers.keys()
        return set(self.available()) - self.acks

    @upon(Present)
    def answer(self, src: Pid, n: Nonce, value: Value | None, vv: Vector, t: Time = ZERO) -> None:
        """One answer is enough for a read, if no quorum is asked for."""
        if n != self.n or self.value is not None:
            return
        self.answers |= {src: (vv, value)}
        if len(self.answers) >= self.least:
            found = self.newest()
            self.n, self.answers = None, Map()
            self.cancel_timer(Silence())
            self.output(Returned(found))

    def newest(self) -> Value | None:
        return newest(self.answers)

    @upon(Stored)
    def ack(self, src: Pid, n: Nonce, t: Time = ZERO) -> None:
        """A write needs the answers of all that are available."""
        if n == self.n and self.value is not None:
            self.acks |= {src}
            self.finish()

    def finish(self) -> None:
        """All have answered.  Tell each of them who took part, so that it can count the write for
        the others, too."""
        if self.n is None or self.value is None or not self.enough():
            return
        n, value = self.n, self.value
        self.n = self.value = None
        self.cancel_timer(Silence())
        self.send(TookPart(n, self.acks), to=self.acks)
        self.output(Written(value))

    def enough(self) -> bool:
        return len(self.acks) >= self.least and self.acks.issuperset(self.available())

    @upon(Silence)
    def drop(self) -> None:
        """Take the silent ones for dead; but if too few are left, start again with all of them."""
        if self.n is None:
            return
        self.missing |= self.unheard()
        if len(self.available()) < self.least:
            self.missing = frozenset()
        self.set_timer(Probe())
        self.finish()
        if self.n is not None:
            self.ask()

    @upon(Probe)
    def probe(self) -> None:
        """Are they back?"""
        if self.missing:
            self.here = Map()
            self.send(WhoIsThere(), to=self.servers)
            self.set_timer(Probe())

    @upon(Here)
    def compare(self, src: Pid, version: Version, t: Time = ZERO) -> None:
        """A server that is back counts again if it stores the same as those that stayed."""
        self.here |= {src: Here(version, t)}
        for pid in self.available():
            for back in sorted(self.missing & set(self.here)):
                if pid in self.here and src in (pid, back):
                    self.reconcile(pid, back)

    def reconcile(self, one: Pid, other: Pid) -> None:
        """Tell the one that is back what the others store; and tell them, if it stores something
        else."""
        mine, its = self.here[one], self.here[other]
        if mine.version[1] == its.version[1]:
            self.missing -= {other}
        self.send(Resolve(*mine), to=other)
        if mine != its:
            self.send(Resolve(*its), to=one)

    def __pane__(self) -> Pane:
        if self.value is None:
            operation, replies = "read", tally(self.answers, self.least)
        else:
            operation = f"write {describe(self.value)}"
            replies = tally(self.acks, max(self.least, len(self.acks.union(self.available()))))
        return Pane(
            pending=self.n and operation, replies=self.n and replies, missing=as_list(self.missing)
        )


class QuorumClient(Client):
    """Does nothing without a majority, and puts its write after all that are done."""

    number: Annotated[int, ranked] = 0  # of its write, and above all that it had heard of
    sure: bool = False  # a majority has shown that no write that is done has a higher one
    found: tuple[Time, Value | None] = (ZERO, None)  # the newest that a server has shown

    def begin(self, value: Value | None) -> None:
        """Guess that nobody has gone further than the last write that it has heard of."""
        self.number = max(self.number, number(self.found[0])) + (value is not None)
        self.sure, self.found = False, (ZERO, None)
        super().begin(value)

    def timestamp(self) -> Time:
        return self.number, (self.pid, self.n or NOTHING[1])

    @upon(Present)
    def answer(self, src: Pid, n: Nonce, value: Value | None, vv: Vector, t: Time = ZERO) -> None:
        if n == self.n:
            self.found = max(self.found, (t, value), key=timestamp)
        super().answer(src, n, value, vv, t)

    def newest(self) -> Value | None:
        return self.found[1]

    @upon(Stored)
    def ack(self, src: Pid, n: Nonce, t: Time = ZERO) -> None:
        """The server stores this write or a newer one; or it is an answer to the first guess."""
        if n == self.n and t >= self.timestamp():
            self.found = max(self.found, (t, None), key=timestamp)
            super().ack(src, n, t)

    def finish(self) -> None:
        """If a majority shows something newer, that may have been done before: go beyond it.  What
        is newer after that was written at the same time."""
        if self.value is None or not self.enough():
            return
        if self.sure or self.found[0] == self.timestamp():
            super().finish()
        else:
            self.number, self.sure, self.acks = number(self.found[0]) + 1, True, frozenset()
            self.ask()


class Server(Role):
    """Does what it is told by any client that reaches it."""

    value: Value | None = stable(None)
    vv: Vector = stable(Map())
    last: WriteId = stable(NOTHING)  # the write that it stores
    done: Map[Pid, Nonce] = stable(Map())  # the last write of each client
    counted: Map[Pid, Nonce] = stable(Map())  # the last one of which it knows who took part
    conflict: bool = stable(False)
    stale: bool = stable(False)
    t: Time = stable(ZERO)

    def recover(self) -> None:
        """What it stores may be old by now: it serves nobody until it has been compared."""
        self.stale = True

    @upon(ReadOne)
    def tell(self, src: Pid, n: Nonce) -> None:
        if not self.stale:
            self.send(Present(n, self.value, self.vv, self.t), to=src)

    @upon(WriteAll)
    def store(self, src: Pid, n: Nonce, value: Value, t: Time = ZERO) -> None:
        """An old write changes nothing; a new write ends a conflict."""
        if self.is_new(src, n, t):
            self.value, self.last, self.t = value, (src, n), t
            self.conflict = self.stale = False
            self.done |= {src: n}
            self.vv |= {self.pid: self.vv.get(self.pid, 0) + 1}
        self.send(Stored(n, self.t), to=src)

    def is_new(self, src: Pid, n: Nonce, t: Time) -> bool:
        """All that it can tell is whether the same client has written since."""
        return n > self.done.get(src, (0, 0))

    @upon(TookPart)
    def count(self, src: Pid, n: Nonce, who: frozenset[Pid]) -> None:
        """Count the write for the others, too, but only once."""
        if n == self.done.get(src) and n != self.counted.get(src):
            self.vv |= {pid: self.vv.get(pid, 0) + 1 for pid in who - {self.pid}}
            self.counted |= {src: n}

    @upon(WhoIsThere)
    def answer(self, src: Pid) -> None:
        self.send(Here((self.vv, self.last, self.value, self.conflict), self.t), to=src)

    @upon(Resolve)
    def resolve(self, src: Pid, version: Version, t: Time = ZERO) -> None:
        """Take what is newer.  If both have gone on alone it is a conflict: take one of the values,
        the same one everywhere, and mark it."""
        vv, last, value, _ = version
        self.stale = False
        if vv != self.vv and covers(vv, self.vv):
            self.vv, self.last, self.value, self.conflict = version
        elif last != self.last and (vv == self.vv or not covers(self.vv, vv)):
            self.vv |= {pid: max(n, self.vv.get(pid, 0)) for pid, n in vv.items()}
            self.last, self.value = max((self.last, self.value), (last, value), key=write_id)
            self.conflict = True

    def __pane__(self) -> Pane:
        return Pane(
            phrase("server", self.conflict and "conflict", self.stale and "stale"),
            value=self.value,
            vv=as_pairs(self.vv),
            writer=OnDisk(self.last[0]),
        )


class QuorumServer(Server):
    """Stores the newest write, and not what comes last.  If it has missed some in a crash, that
    does not matter: a majority has not."""

    def recover(self) -> None:
        pass

    def is_new(self, src: Pid, n: Nonce, t: Time) -> bool:
        return t > self.t

    @upon(Resolve)
    def resolve(self, src: Pid, version: Version, t: Time = ZERO) -> None:
        """There is no conflict: of two writes one is newer."""
        if t > self.t:
            self.vv, self.last, self.value, self.conflict = version
            self.t = t

    def __pane__(self) -> Pane:
        return super().__pane__().plus(t=number(self.t))


def newest(answers: Map[Pid, Found]) -> Value | None:
    """Return the value with the latest version vector; of concurrent ones, any."""
    seen, found = Map[Pid, int](), None
    for vv, value in answers.values():
        if covers(vv, seen):
            seen, found = vv, value
    return found


def covers(one: Vector, other: Vector) -> bool:
    """Has the first one seen all writes that the other one has seen?"""
    return all(n <= one.get(pid, 0) for pid, n in other.items())


def timestamp(found: tuple[Time, Value | None]) -> Time:
    return found[0]


def number(t: Time) -> int:
    return t[0] if t else 0


def write_id(stored: tuple[WriteId, Value | None]) -> WriteId:
    return stored[0]


label_as(ReadOne, "op {n}")
label_as(Stored, "op {n}")
label_as(Present, "{value} · vv {vv}")
label_as(WriteAll, "{value} · op {n}")
label_as(TookPart, "{who} · op {n}")
label_as(
    Here,
    lambda m: phrase(
        describe(m.version[2]), m.version[3] and "conflict", f"vv {describe(m.version[0])}"
    ),
)
label_as(
    Resolve,
    lambda m: phrase(
        describe(m.version[2]), m.version[3] and "conflict", f"vv {describe(m.version[0])}"
    ),
)


def setup(servers: int = 3, clients: int = 2, quorum: bool = False) -> Nodes:
    """Servers S1.. and clients c1..; with `quorum`, these do nothing without a majority."""
    if servers < 1 or clients < 1:
        raise ValueError("at least one server and one client are needed")
    s, c = pids("S", servers), pids("c", clients)
    if quorum:
        return [*(QuorumClient(pid, s, majority(s)) for pid in c), *map(QuorumServer, s)]
    return [*(Client(pid, s, 1) for pid in c), *map(Server, s)]


def model(nodes: Nodes) -> Model:
    """All servers but one may be down; with a quorum, a minority.  Across a cut messages are lost,
    not delayed.  A reader may see first new, then old, even if nothing fails; and without a quorum
    the register is not even regular, as silence is taken for death."""
    [client, *_] = [node for node in nodes if isinstance(node, Client)]
    weaker = () if isinstance(client, QuorumClient) else ("regular",)
    return Model(
        links=("lossy", "duplicating", "reordering"),
        crashes=len(client.servers) - client.least,
        partitions="drop",
        gives_up=(*weaker, "atomic", "unanimous"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """The first client writes, and the others read."""
    writer, *readers = [node.pid for node in nodes if isinstance(node, Client)]
    return [(writer, Write("A")), *((pid, Read()) for pid in readers)]


regular = registers.regular.known_as("RW.S1")
atomic = registers.atomic.known_as("RW.S2")


APART = "cut {c1, S1} | {c2, S2, S3}"


@showpiece(("c1", Write("A")), ("c2", Write("B")), first=[APART], timers=2)
def two_sides(system: System) -> Verdict:
    """The network has split.  Each side takes the other one for dead, and both have written."""
    done = [{*client.available()} for client in system.up(Client) if client.n is None]
    servers = system.up(Server)
    return any(one.isdisjoint(other) for one in done for other in done) and any(
        not covers(a.vv, b.vv) and not covers(b.vv, a.vv) for a in servers for b in servers
    )


@showpiece(("c1", Write("A")), ("c2", Read()), first=[APART], sees=regular.sees, timers=2)
def stale_read(system: System) -> Verdict:
    """The network has split.  A write is done on one side, and a later read on the other side is
    answered as if nothing had happened."""
    return not regular(system)


@eventually("RW.L1", lasting=False)
def answered(system: System) -> Verdict:
    """Every operation of a client that is up has returned."""
    return all(client.n is None for client in system.up(Client))


@eventually("RW.L2", lasting=False)
def unanimous(system: System) -> Verdict:
    """All servers that are up store the same write, though it may be marked as a conflict."""
    return len({server.last for server in system.up(Server)}) == 1
