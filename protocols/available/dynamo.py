"""Dynamo: a store that always takes a write, and shows later what clashed.

Promise  Always writable: a write is done as soon as W nodes have it, be they the right ones or not.
         No write that was acknowledged is lost, unless somebody who had seen it wrote something
         newer.  Writes that did not know of each other are kept side by side, and a reader gets
         them all.  In the end all nodes that should have a key store the same.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose; a cut delays.  Nodes
         crash, any number of them, and come back with what they wrote to disk.  Nobody lies.
Where    The nodes form a ring.  A key belongs to the N nodes that follow its place there.  If one
         of them does not answer, the next node on the ring keeps the write for it, with a *hint*
         whose it is, and hands it over later.  An owner and its substitute count as one of the W,
         as the one will hand over to the other.
Why      A version carries the number of the last write of each client that it knows of, for its own
         key.  So it is seen whether it replaces another one, or was written at the same time.
Repair   Who is read and has missed something is told at once.  A node that comes back from a crash
         compares what it has with the others, by trees of hashes: if two have the same hash for a
         range of keys, they have the same there; if not, they compare its halves, and at last
         exchange the few keys in which they differ.
Quorum   With R + W > N any R nodes that are read have one of the W that were written.  That makes
         the register regular, if there is one writer and writes stay with the right nodes:
         sloppy=false, which refuses service in a minority.  With hints it is not so: R nodes may
         answer none of which has heard of the write.
Cost     2N messages and 4 delays for a read or a write, and two messages more if the node that is
         asked is none of the N; a write is 1 disk write at each of them, and one at the client.
Source   DeCandia et al., "Dynamo: Amazon's highly available key-value store" (2007);
         "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015).
"""

from collections.abc import Iterable

from dataclasses import replace
from playground.protocol.nodes import for_existing
from playground.protocol import Ask, Clash, Digest, Map, Message, Model, Nodes, Pid, Record, Role
from playground.protocol import System, Timer, Verdict, always, digest, eventually, ever, pids
from playground.protocol import registers, showpiece, stable, upon
from playground.protocol.display import OnDisk, Pane, as_list, as_pairs, describe, label_as, tally
from playground.protocol.pictures import Table, Timeline, picture
from playground.protocol.registers import Get, Key, Put, Returned, Value, Written

Clock = Map[Pid, int]  # the last write of each client
Op = tuple[Pid, int]  # whose it is, and the number that the client gave it
Part = tuple[int, int]  # a range of keys, by their places

ALL: Part = (0, 4)
"""The root of a tree of hashes, with four leaves; large stores have more."""


# fmt: off
class Version(Record):     value: Value; clock: Clock
class Siblings(Record):    values: tuple[Value, ...]  # written at the same time
class PutKey(Message,   label="PUT"):     op: Op; key: Key; version: Version
class GetKey(Message,   label="GET"):     op: Op; key: Key
class Answer(Message,   label="RESULT"):  op: Op; versions: frozenset[Version]
class Replicate(Message,label="REPL"):    op: Op; key: Key; version: Version; owner: Pid
class Stored(Message,   label="RACK"):    op: Op; owner: Pid
class Fetch(Message,    label="RGET"):    op: Op; key: Key
class Fetched(Message,  label="RVER"):    op: Op; versions: frozenset[Version]
class Repair(Message,   label="REPAIR"):  key: Key; versions: frozenset[Version]
class Compare(Message,  label="MERKLE"):  part: Part; hash: Digest
class Exchange(Message, label="KEYS"):    part: Part; keys: Map[Key, frozenset[Version]]
class HandOff(Message,  label="HANDOFF"): key: Key; versions: frozenset[Version]
class Taken(Message,    label="TAKEN"):   key: Key; versions: frozenset[Version]
class Again(Timer):                       pass
class Return(Timer):                      owner: Pid
# fmt: on


def place(key: Key) -> int:
    """Any hash would do."""
    return sum(map(ord, key))


def newest(versions: Iterable[Version]) -> frozenset[Version]:
    """Without those that another one has known of."""
    every = frozenset(versions)
    return frozenset(v for v in every if not any(replaces(other, v) for other in every))


def replaces(new: Version, old: Version) -> bool:
    return new != old and all(new.clock.get(pid, 0) >= n for pid, n in old.clock.items())


class Client(Role):
    """Works with one node, and reads."""

    home: Pid
    count: int = stable(0)
    seen: Map[Key, Clock] = stable(Map())
    acknowledged: PutKey | None = None
    pending: PutKey | GetKey | None = None

    @upon(Get)
    def get(self, key: Key) -> None:
        self.count += 1
        self.pending = GetKey((self.pid, self.count), key)
        self.ask()

    @upon(Again)
    def ask(self) -> None:
        """A node that crashed has forgotten who waits."""
        if self.pending is not None:
            self.send(self.pending, to=self.home)
            self.set_timer(Again())

    @upon(Answer)
    def hear(self, src: Pid, op: Op, versions: frozenset[Version]) -> None:
        if self.pending is None or op != self.pending.op:
            return
        asked, self.pending = self.pending, None
        self.cancel_timer(Again())
        if isinstance(asked, PutKey):
            self.acknowledged = asked
            self.output(Written(asked.version.value))
        else:
            known = self.seen.get(asked.key, Map())
            self.seen |= {asked.key: joined([known, *(version.clock for version in versions)])}
            self.output(Returned(shown(versions)))

    def __pane__(self) -> Pane:
        return Pane(
            pending=self.pending and _operation(self.pending),
            via=self.home,
            context=OnDisk(as_pairs(self.seen, lambda clock: f"[{as_pairs(clock)}]")),
        )


class Writer(Client):
    """What it writes replaces what it has seen under the same key."""

    @upon(Put)
    def put(self, value: Value, key: Key) -> None:
        self.count += 1
        clock = self.seen.get(key, Map()) | {self.pid: self.count}
        self.seen |= {key: clock}
        self.pending = PutKey((self.pid, self.count), key, Version(value, clock))
        self.ask()


def joined(clocks: Iterable[Clock]) -> Clock:
    total: dict[Pid, int] = {}
    for clock in clocks:
        for pid, n in clock.items():
            total[pid] = max(n, total.get(pid, 0))
    return Map(total)


def shown(versions: frozenset[Version]) -> Value | None:
    """One value, or all that are there side by side."""
    values = sorted((version.value for version in versions), key=str)
    return Siblings(tuple(values)) if len(values) > 1 else values[0] if values else None


class Task(Record):
    """What a node does for a client: whom it has asked in whose place, and who has answered."""

    request: PutKey | GetKey
    places: Map[Pid, Pid]
    answers: Map[Pid, frozenset[Version]] = Map()


class Node(Role):
    """Stores keys, keeps writes for others, and asks the right nodes on behalf of clients."""

    ring: tuple[Pid, ...]
    N: int
    R: int
    W: int
    sloppy: bool
    store: Map[Key, frozenset[Version]] = stable(Map())
    hints: Map[Pid, Map[Key, frozenset[Version]]] = stable(Map())  # for their owners
    tasks: Map[Pid, Task] = Map()

    def owners(self, key: Key) -> tuple[Pid, ...]:
        """The ring from the place of the key on; the first N own it."""
        start = place(key) % len(self.ring)
        return self.ring[start:] + self.ring[:start]

    @upon(PutKey)
    def put(self, src: Pid, op: Op, key: Key, version: Version) -> None:
        self.begin(src, PutKey(op, key, version))

    @upon(GetKey)
    def get(self, src: Pid, op: Op, key: Key) -> None:
        self.begin(src, GetKey(op, key))

    def begin(self, client: Pid, request: PutKey | GetKey) -> None:
        task = self.tasks.get(client)
        if task is None or task.request.op[1] < request.op[1]:
            places = Map((pid, pid) for pid in self.owners(request.key)[: self.N])
            self.tasks |= {client: Task(request, places)}
            self.pursue(client, places)
            self.set_timer(Again())
        elif task.request == request and not self.is_done(task):  # some may have crashed over it
            self.pursue(client, task.places.without(*task.answers))

    def pursue(self, client: Pid, places: Map[Pid, Pid]) -> None:
        """Ask these nodes, each in the place of an owner."""
        request = self.tasks[client].request
        for pid, owner in places.items():
            if isinstance(request, PutKey):
                self.send(Replicate(request.op, request.key, request.version, owner), to=pid)
            else:
                self.send(Fetch(*request), to=pid)

    @upon(Again)
    def replace_silent(self) -> None:
        """For each owner that has not answered, try another node as well."""
        for client, task in self.tasks.items():
            if self.sloppy and not self.is_done(task):
                new = self.substitutes(task)
                answers = Map((pid, some) for pid, some in task.answers.items() if pid not in new)
                self.tasks |= {client: Task(task.request, task.places | new, answers)}
                self.pursue(client, new)
                self.set_timer(Again())

    def substitutes(self, task: Task) -> Map[Pid, Pid]:
        """The next nodes on the ring.  When there are no more, those whose place is taken: the
        owner has answered after all, or another substitute."""
        ring = self.owners(task.request.key)
        taken = {task.places[pid]: pid for pid in reversed(ring) if pid in task.answers}
        silent = [owner for owner in ring[: self.N] if owner not in taken]
        spare = [pid for pid in ring if pid not in task.places]
        spare = spare or [pid for pid in task.answers if pid not in taken.values()]
        return Map(zip(spare, silent, strict=False))

    def is_done(self, task: Task) -> bool:
        """R nodes have been read, or W places are taken.  An owner and its substitute count once,
        as they will soon be one copy."""
        if isinstance(task.request, GetKey):
            return len(task.answers) >= self.R
        return len({task.places[pid] for pid in task.answers}) >= self.W

    @upon(Replicate)
    def replicate(self, src: Pid, op: Op, key: Key, version: Version, owner: Pid) -> None:
        """Keep it; if it is another node's, with a hint."""
        if owner == self.pid:
            self.keep(key, {version})
        else:
            kept = self.hints.get(owner, Map())
            self.hints |= {owner: kept | {key: newest({*kept.get(key, ()), version})}}
            self.set_timer(Return(owner))
        self.send(Stored(op, owner), to=src)

    def keep(self, key: Key, versions: Iterable[Version]) -> None:
        self.store |= {key: newest({*self.store.get(key, ()), *versions})}

    @upon(Fetch)
    def fetch(self, src: Pid, op: Op, key: Key) -> None:
        """All that is here, also what is kept for others."""
        kept = [hints.get(key, frozenset()) for hints in self.hints.values()]
        here = self.store.get(key, frozenset()).union(*kept)
        self.send(Fetched(op, newest(here)), to=src)

    @upon(Stored)
    def stored(self, src: Pid, op: Op, owner: Pid) -> None:
        """Answer the client when enough places are taken."""
        client, _ = op
        task = self.tasks.get(client)
        if task is None or task.request.op != op or self.is_done(task):
            return
        task = Task(task.request, task.places | {src: owner}, task.answers | {src: frozenset()})
        self.tasks |= {client: task}
        if self.is_done(task):
            self.send(Answer(op, frozenset()), to=client)

    @upon(Fetched)
    def fetched(self, src: Pid, op: Op, versions: frozenset[Version]) -> None:
        """Answer the client when enough nodes have; and those that are behind, at once."""
        client, _ = op
        task = self.tasks.get(client)
        if task is None or task.request.op != op or src in task.answers:
            return
        task = Task(task.request, task.places, task.answers | {src: versions})
        self.tasks |= {client: task}
        found = newest(version for some in task.answers.values() for version in some)
        if len(task.answers) == self.R:
            self.send(Answer(op, found), to=client)
        if self.is_done(task):
            behind = [pid for pid, some in task.answers.items() if some != found]
            self.send(Repair(task.request.key, found), to=behind)

    @upon(Repair)
    def repair(self, src: Pid, key: Key, versions: frozenset[Version]) -> None:
        if self.pid in self.owners(key)[: self.N]:
            self.keep(key, versions)

    def shared(self, other: Pid, part: Part) -> Map[Key, frozenset[Version]]:
        """What this node has of the keys in this range that belong to both."""
        inside = (key for key in self.store if place(key) % ALL[1] in range(*part))
        both = {self.pid, other}
        return Map((k, self.store[k]) for k in inside if both <= {*self.owners(k)[: self.N]})

    def compare(self, other: Pid, part: Part) -> None:
        self.send(Compare(part, digest(self.shared(other, part))), to=other)

    @upon(Compare)
    def descend(self, src: Pid, part: Part, hash: Digest) -> None:
        """Where the hashes differ, compare the halves; at a leaf, show what you have."""
        (low, high), mine = part, self.shared(src, part)
        if digest(mine) == hash:
            return
        if high - low == 1:
            self.send(Exchange(part, mine), to=src)
        else:
            self.compare(src, (low, (low + high) // 2))
            self.compare(src, ((low + high) // 2, high))

    @upon(Exchange)
    def exchange(self, src: Pid, part: Part, keys: Map[Key, frozenset[Version]]) -> None:
        """Keep what is new, and answer with what the other one lacks."""
        for key, versions in keys.items():
            self.keep(key, versions)
        if (mine := self.shared(src, part)) != keys:
            self.send(Exchange(part, mine), to=src)

    @upon(Return)
    def give_back(self, owner: Pid) -> None:
        """Hand over what was kept for a node, until it says that it has it."""
        for key, versions in self.hints.get(owner, Map()).items():
            self.send(HandOff(key, versions), to=owner)
            self.set_timer(Return(owner))

    @upon(HandOff)
    def take(self, src: Pid, key: Key, versions: frozenset[Version]) -> None:
        self.keep(key, versions)
        self.send(Taken(key, versions), to=src)

    @upon(Taken)
    def forget(self, src: Pid, key: Key, versions: frozenset[Version]) -> None:
        """What has come since is still to be handed over."""
        kept = self.hints.get(src, Map())
        left = kept.get(key, frozenset()) - versions
        kept = kept | {key: left} if left else kept.without(key)
        self.hints = self.hints | {src: kept} if kept else self.hints.without(src)

    def recover(self) -> None:
        """Compare with the others: a write may have got no further than this disk, and others have
        been missed."""
        for other in self.ring:
            if other != self.pid:
                self.compare(other, ALL)
        for owner in self.hints:
            self.set_timer(Return(owner))

    def __pane__(self) -> Pane:
        task = min(self.tasks.values(), key=self.is_done, default=None)
        quorum = ""
        if task is not None and isinstance(task.request, GetKey):
            quorum = f"R {tally(task.answers, self.R)}"
        elif task is not None:
            quorum = f"W {tally({task.places[pid] for pid in task.answers}, self.W)}"
        hints = (
            f"{as_pairs(kept, _values, '=')} for {pid}" for pid, kept in self.hints.items() if kept
        )
        return Pane(
            "coordinator" if task and not self.is_done(task) else "",
            store=as_pairs(self.store, _values, "="),
            hints=as_list(hints),
            request=task and _operation(task.request),
            quorum=quorum,
        )


def _values(versions: frozenset[Version]) -> str:
    return describe(shown(versions))


def _operation(request: PutKey | GetKey) -> str:
    if isinstance(request, GetKey):
        return f"get {request.key}"
    return f"put {request.key}={describe(request.version.value)}"


label_as(Version, lambda v: f"{describe(v.value)} [{as_pairs(v.clock)}]")
label_as(Siblings, lambda siblings: " | ".join(map(describe, siblings.values)))
label_as(Task, lambda task: f"{_operation(task.request)} · replies {as_list(task.answers)}")
label_as(PutKey, "{key}={version}")
label_as(GetKey, "{key}")
label_as(Answer, lambda m: f"#{m.op[1]} {_values(m.versions) if m.versions else 'ok'}")
label_as(Replicate, "{key}={version} · for {owner}")
label_as(Stored, "{op[0]} #{op[1]} · for {owner}")
label_as(Fetch, "{key} · {op[0]} #{op[1]}")
label_as(Fetched, lambda m: f"{as_list(m.versions)} · {m.op[0]} #{m.op[1]}")
label_as(Repair, lambda m: f"{m.key}={as_list(m.versions)}")
label_as(HandOff, lambda m: f"{m.key}={as_list(m.versions)}")
label_as(Taken, lambda m: f"{m.key}={as_list(m.versions)}")
label_as(Compare, "range {part} · {hash}")
label_as(Exchange, lambda m: f"range {describe(m.part)} · {as_pairs(m.keys, _values, '=')}")


def setup(
    n: int = 5,
    N: int = 3,
    R: int = 2,
    W: int = 2,
    sloppy: bool = True,
    writers: int = 1,
    readers: int = 1,
) -> Nodes:
    """Nodes n1.. in a ring, and clients w1.. and r1.., each of which works with a node of its
    own."""
    if not 1 <= max(R, W) <= N <= n or min(R, W, writers) < 1 or readers < 0:
        raise ValueError("R and W are at least 1 and at most N, and N is at most n")
    ring, clients = pids("n", n), (*pids("w", writers), *pids("r", readers))
    nodes = [Node(pid, ring, N, R, W, sloppy) for pid in ring]
    roles = [Writer] * writers + [Client] * readers
    return [*nodes, *(roles[i](pid, ring[i % n]) for i, pid in enumerate(clients))]


def model(nodes: Nodes) -> Model:
    """All may crash, and no message is lost for good.  Only a strict quorum, with one writer, is
    regular."""
    stores = [node for node in nodes if isinstance(node, Node)]
    writers = [node for node in nodes if isinstance(node, Writer)]
    strict = not stores[0].sloppy and stores[0].R + stores[0].W > stores[0].N
    gives_up = () if strict and len(writers) == 1 else ("regular",)
    return Model(links=("duplicating", "reordering"), crashes=len(nodes), gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    return for_existing(nodes, [("w1", Put("A", "x")), ("r1", Get("x"))])


regular = registers.regular.known_as("DY.S3")
answered = registers.answered
acknowledged = ever(Client, "acknowledged")


def holders(system: System, put: PutKey) -> list[Pid]:
    """Who stores what was written, or what has replaced it, be it for somebody else."""
    found = []
    for node in system.all(Node):
        here = [keys.get(put.key, frozenset()) for keys in (node.store, *node.hints.values())]
        every = [version for versions in here for version in versions]
        if put.version in every or any(replaces(version, put.version) for version in every):
            found.append(node.pid)
    return found


@always("DY.S1", sees=[acknowledged])
def on_w_nodes(system: System) -> Verdict:
    """What was acknowledged, or what has replaced it, is on W nodes, be they the right ones or
    not."""
    W = system.all(Node)[0].W
    for pid, put in sorted(system.seen(acknowledged), key=repr):
        if put is not None and len(there := holders(system, put)) < W:
            where = f"only by {' and '.join(there)}" if there else "by nobody"
            return Clash(f"{put.version.value}, which {pid} had written, is kept {where}")
    return True


@always("DY.S2", sees=[acknowledged])
def nothing_lost(system: System) -> Verdict:
    """What was acknowledged is still somewhere, or something that has replaced it."""
    for pid, put in sorted(system.seen(acknowledged), key=repr):
        if put is not None and not holders(system, put):
            return Clash(f"{put.version.value}, which {pid} had written, is gone")
    return True


@eventually("DY.L1", lasting=False)
def converged(system: System) -> Verdict:
    """Of the nodes that are up, nobody keeps anything for another one any more, and all owners of a
    key store the same."""
    nodes = {node.pid: node for node in system.up(Node)}
    for node in nodes.values():
        for key, versions in node.store.items():
            owners = [nodes[pid] for pid in node.owners(key)[: node.N] if pid in nodes]
            if any(owner.store.get(key) != versions for owner in owners):
                return False
    return not any(owner in nodes for node in nodes.values() for owner in node.hints)


@picture(sees=[registers.operations])
def operations_over_time(system: System) -> Timeline:
    """What each client did, and when.  A read of siblings is what Dynamo intends: A | B."""
    history = registers.history_of(system.told(registers.operations))
    several = {op.invoked: op.result.values for op in history if isinstance(op.result, Siblings)}
    shown = [
        replace(op, result=" | ".join(map(str, several[op.invoked])))
        if op.invoked in several
        else op
        for op in history
    ]
    return registers.timeline(shown, excused=several)


@picture()
def copies(system: System) -> Table:
    """Which node stores what, and what it keeps for others."""
    nodes = system.all(Node)
    keys = sorted({key for node in nodes for keys in (node.store, *node.hints.values())
                   for key in keys})  # fmt: skip
    rows = []
    for node in nodes:
        own = [_side_by_side(node.store.get(key, frozenset())) for key in keys]
        hints = [
            f"{key} = {_side_by_side(versions)} for {owner}"
            for owner, kept in node.hints.items()
            for key, versions in kept.items()
        ]
        rows.append([node.pid, *own, ", ".join(hints)])
    return Table(["", *keys, "hints"], rows)


def _side_by_side(versions: frozenset[Version]) -> str:
    return " | ".join(sorted(str(version.value) for version in versions))


@showpiece(("w1", Put("A", "x")), timers=None)
def hinted(system: System) -> Verdict:
    """A node keeps a write for another one, which did not answer in time."""
    return any(node.hints for node in system.up(Node))
