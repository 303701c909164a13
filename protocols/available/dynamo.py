"""Dynamo: an always-writable key-value store with sloppy quorums and eventual consistency.

Promise  Always writable: a write completes as soon as W nodes store it, whether or not they own the
         key. With the default clocks, an acknowledged write is never lost, unless a client that has
         seen it overwrites it. Concurrent writes are kept as siblings, and a read returns all that
         the R replying nodes store. Eventually all owners of a key store the same versions.
Model    Asynchronous. Links delay, reorder and duplicate messages, but do not lose them; a
         partition only delays them. Any number of nodes may crash, and recover with their stable
         storage. No Byzantine faults.
Rules    1. The nodes form a ring. A key's hash selects N consecutive nodes, its owners.
         2. Any node can coordinate a request. For a write, it sends Replicate to the owners, and
            answers once W have it on disk.
         3. For a read, it sends them Fetch, answers after R replies, and updates stale owners (read
            repair).
         4. Versions carry vector clocks. A later version replaces an earlier one; concurrent ones
            (siblings) are all kept and returned.
         5. With sloppy quorums, the next nodes on the ring substitute for owners that time out.
         6. A substitute stores a write with a hint that names the owner, and delivers it later
            (hinted handoff).
         7. After a recovery, nodes reconcile their data in the background (anti-entropy).
Related  This is Amazon's Dynamo of 2007, which Riak and Voldemort follow closely. Cassandra has its
         ring, quorums and repair, but no vector clocks and no siblings: the write with the highest
         timestamp wins. DynamoDB is a later service with a different design: each partition has a
         leader and is replicated by Multi-Paxos.
Where    By default a key's first owner is chosen by the key's hash modulo n, so a store with one
         more node places most keys elsewhere. placement=ring is the paper's consistent hashing:
         nodes and keys are hashed to positions on a circle, and a key's first owner is the next
         node clockwise. A further node then takes keys only for itself. An owner and its substitute
         count only once toward W, because the handoff leaves one copy.
Why      Each version carries a vector clock for its key, which shows whether it supersedes another
         version or is concurrent with it. By default a clock has an entry for each client that
         wrote. With clocks=coordinators it has one for each node that coordinated a write, as in
         the paper. That keeps clocks short, but they cannot show that two writes through one
         coordinator are concurrent. The paper gives no rule for this case. Here the later write
         supersedes the earlier, so with several writers an acknowledged write can be lost. A write
         that reaches two coordinators becomes two siblings, so the register is never regular.
Repair   In anti-entropy, two nodes compare their data by Merkle trees. If they have the same hash
         for a key range, they agree on that range. Otherwise they compare its halves, and finally
         exchange the few keys that differ. In the paper this always runs in the background. Here
         only a crash loses messages, so it begins when a node recovers. That node compares its data
         with all others at once. From then on, each node compares its own on `AntiEntropy`, and
         again after new writes.
Quorum   With R + W > N, any R owners that are read include one of the W that were written. The
         register is then regular if there is one writer and only owners store writes: sloppy=false,
         which refuses service in a minority. A sloppy quorum gives no such guarantee: R nodes may
         reply, none of which has received the write.
Clients  A client sends each request to its own coordinator, and retransmits it on `Again`. On
         `Failover`, a longer timeout, it also asks the next node on the ring, until one replies. In
         the paper, a load balancer or the client's own view of the membership picks the node.
Limits   A write waits while fewer than W nodes are reachable, and a read while fewer than R are;
         with sloppy=false only owners count. If a coordinator crashes while it sends a write, and
         its client gives up, the owners may differ until a node recovers or a read repairs them.
         Unlike in the paper, membership is fixed, there are no virtual nodes, clocks are never
         truncated, and a node that does not own a key coordinates a write instead of forwarding it.
Cost     A read or a write takes 2N messages and 4 delays, and two more messages if the coordinator
         is not an owner. A write takes 1 disk write at each owner and one at the client. With
         clocks=coordinators, the coordinator and the client each write once more.
Source   DeCandia et al., "Dynamo: Amazon's highly available key-value store" (2007);
         "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015).
Aliases  Amazon Dynamo, DynamoDB, Cassandra, Riak, Voldemort, leaderless replication,
         eventual consistency, version vectors
"""

from collections.abc import Iterable
from dataclasses import replace
from hashlib import md5
from typing import Literal

from playground.protocol.nodes import for_existing
from playground.protocol import Ask, Clash, Digest, Map, Message, Model, Nodes, Pid, Record, Role
from playground.protocol import System, Timer, Verdict, always, digest, eventually, ever, pids
from playground.protocol import from_setup, registers, showpiece, stable, upon
from playground.protocol.display import OnDisk, Pane, as_list, as_pairs, describe, label_as, tally
from playground.protocol.events import Crashed
from playground.protocol.pictures import Table, Timeline, picture
from playground.protocol.registers import Get, Key, Put, Returned, Value, Written
from playground.protocol.steps import NodeStep, Observation, StepCheck, list_messages, list_outputs
from playground.protocol.steps import seen_if_listed, told_if_listed

Clock = Map[Pid, int]  # vector clock: the latest write of each client, or of each coordinator
Op = tuple[Pid, int]  # the client and its operation number
Part = tuple[int, int]  # a range of key positions
Placement = Literal["modulo", "ring"]
Clocks = Literal["clients", "coordinators"]

ALL: Part = (0, 4)
"""The root of a Merkle tree with four leaves; a real store has many more."""


# fmt: off
class Version(Record):     value: Value; clock: Clock
class Siblings(Record):    values: tuple[Value, ...]  # concurrent values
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
class Failover(Timer, duration=25):       pass
class Return(Timer):                      owner: Pid
class AntiEntropy(Timer, periodic=True):  pass
# fmt: on


def place(key: Key) -> int:
    """Hash a key to a number. Any hash function would do."""
    return sum(map(ord, key))


def locate(name: str) -> int:
    """Hash a key or a node to its position on the circle, in degrees (consistent hashing)."""
    hashed = int.from_bytes(md5(name.encode(), usedforsecurity=False).digest())
    return hashed * 360 // 2**128


def newest(versions: Iterable[Version]) -> frozenset[Version]:
    """Return the versions that no other version supersedes."""
    every = frozenset(versions)
    return frozenset(v for v in every if not any(replaces(other, v) for other in every))


def replaces(new: Version, old: Version) -> bool:
    return new != old and all(new.clock.get(pid, 0) >= n for pid, n in old.clock.items())


class Client(Role):
    """A client that reads through its home coordinator, and through others if that is silent."""

    home: Pid
    count: int = stable(0)
    seen: Map[Key, Clock] = stable(Map())
    acknowledged: PutKey | None = None
    pending: PutKey | GetKey | None = None
    fallbacks: tuple[Pid, ...] = from_setup(default=())  # the other coordinators, in ring order
    failovers: int = 0  # how many of them have been sent the pending request

    @upon(Get)
    def get(self, key: Key) -> None:
        self.count += 1
        self.begin_request(GetKey((self.pid, self.count), key))

    def begin_request(self, request: PutKey | GetKey) -> None:
        self.pending, self.failovers = request, 0
        self.ask()
        self.arm_failover()

    def coordinators(self) -> tuple[Pid, ...]:
        return self.home, *self.fallbacks[: self.failovers]

    def arm_failover(self) -> None:
        """Start the failover timer, unless every node has been asked."""
        if self.failovers < len(self.fallbacks):
            self.set_timer(Failover())

    @upon(Failover)
    def fail_over(self) -> None:
        """Ask one more node to coordinate the request. If clocks count clients, all coordinators
        write the same version.
        """
        if self.pending is not None:
            self.failovers += 1
            self.send(self.pending, to=self.coordinators()[-1])
            self.arm_failover()

    @upon(Again)
    def ask(self) -> None:
        """Retransmit the pending request, because a node that crashes forgets its requests."""
        if self.pending is not None:
            self.send(self.pending, to=self.coordinators())
            self.set_timer(Again())

    @upon(Answer)
    def hear(self, src: Pid, op: Op, versions: frozenset[Version]) -> None:
        if self.pending is None or op != self.pending.op:
            return
        asked, self.pending, self.failovers = self.pending, None, 0
        self.cancel_timer(Again())
        if isinstance(asked, PutKey):
            self.acknowledged = asked
            self.output(Written(asked.version.value))
        else:
            known = self.seen.get(asked.key, Map())
            self.seen |= {asked.key: joined([known, *(version.clock for version in versions)])}
            self.output(Returned(shown(versions)))
        self.cancel_timer(Failover())

    def __pane__(self) -> Pane:
        return Pane(
            pending=self.pending and _operation(self.pending),
            via=as_list(self.coordinators()),
            context=OnDisk(as_pairs(self.seen)),
        )


class Writer(Client):
    """A client that also writes. A write supersedes the versions of the key that it has seen."""

    @upon(Put)
    def put(self, value: Value, key: Key) -> None:
        self.count += 1
        clock = self.seen.get(key, Map()) | {self.pid: self.count}
        self.seen |= {key: clock}
        self.begin_request(PutKey((self.pid, self.count), key, Version(value, clock)))


class ContextWriter(Writer):
    """A writer that leaves the clock to its coordinator, as in the paper."""

    @upon(Put)
    def put(self, value: Value, key: Key) -> None:
        """Send the value with its *context*: the clock of what this client has seen."""
        self.count += 1
        context = self.seen.get(key, Map())
        self.begin_request(PutKey((self.pid, self.count), key, Version(value, context)))

    @upon(Answer)
    def hear(self, src: Pid, op: Op, versions: frozenset[Version]) -> None:
        """Add the clock that the coordinator gave a write to the context of the next one."""
        if isinstance(self.pending, PutKey) and op == self.pending.op:
            for version in versions:
                self.pending = PutKey(op, self.pending.key, version)
                self.seen |= {self.pending.key: version.clock}
        super().hear(src, op, versions)


def joined(clocks: Iterable[Clock]) -> Clock:
    total: dict[Pid, int] = {}
    for clock in clocks:
        for pid, n in clock.items():
            total[pid] = max(n, total.get(pid, 0))
    return Map(total)


def shown(versions: frozenset[Version]) -> Value | None:
    """Return the only value, or all concurrent values as siblings."""
    values = sorted((version.value for version in versions), key=str)
    return Siblings(tuple(values)) if len(values) > 1 else values[0] if values else None


class Task(Record):
    """A coordinator's state for one client request. `places` maps each node that was contacted to
    the key owner that it represents, and `answers` holds the replies.
    """

    request: PutKey | GetKey
    places: Map[Pid, Pid]
    answers: Map[Pid, frozenset[Version]] = Map()


class Node(Role):
    """A node that stores keys, holds hinted writes and coordinates client requests."""

    ring: tuple[Pid, ...]
    N: int
    R: int
    W: int
    sloppy: bool
    store: Map[Key, frozenset[Version]] = stable(Map())
    hints: Map[Pid, Map[Key, frozenset[Version]]] = stable(Map())  # by owner
    tasks: Map[Pid, Task] = Map()
    _placement: Placement = from_setup(default="modulo")
    _recovery_seen: bool = False  # some node has recovered, so messages may have been lost
    __hidden__ = frozenset({"_placement", "_recovery_seen"})

    def owners(self, key: Key) -> tuple[Pid, ...]:
        """Return the ring, starting at the key's position. The first N nodes own the key."""
        if self._placement == "ring":
            start = sum(locate(pid) < locate(key) for pid in self.ring)
        else:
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
        elif task.request == request and not self.is_done(task):  # some may have crashed
            self.pursue(client, task.places.without(*task.answers))

    def pursue(self, client: Pid, places: Map[Pid, Pid]) -> None:
        """Send the client's pending read or write to the nodes in `places`, which maps each node to
        the key owner that it represents.
        """
        request = self.tasks[client].request
        for pid, owner in places.items():
            if isinstance(request, PutKey):
                self.send(Replicate(request.op, request.key, request.version, owner), to=pid)
            else:
                self.send(Fetch(*request), to=pid)

    @upon(Again)
    def replace_silent(self) -> None:
        """On a timeout, ask a substitute for each owner that has not replied (sloppy quorum)."""
        for client, task in self.tasks.items():
            if self.sloppy and not self.is_done(task):
                new = self.substitutes(task)
                answers = Map((pid, some) for pid, some in task.answers.items() if pid not in new)
                self.tasks |= {client: Task(task.request, task.places | new, answers)}
                self.pursue(client, new)
                self.set_timer(Again())

    def substitutes(self, task: Task) -> Map[Pid, Pid]:
        """Choose a substitute node for each owner of the key that has not replied. Take the next
        nodes on the ring that have not been contacted. If there are none, reuse substitutes that
        are redundant because their owner, or another substitute for it, has also replied.
        """
        ring = self.owners(task.request.key)
        taken = {task.places[pid]: pid for pid in reversed(ring) if pid in task.answers}
        silent = [owner for owner in ring[: self.N] if owner not in taken]
        spare = [pid for pid in ring if pid not in task.places]
        spare = spare or [pid for pid in task.answers if pid not in taken.values()]
        return Map(zip(spare, silent, strict=False))

    def is_done(self, task: Task) -> bool:
        """Return whether the request has its quorum: R replies for a read, or copies for W owners
        for a write. An owner and its substitute count as one, because hinted handoff leaves a
        single copy.
        """
        if isinstance(task.request, GetKey):
            return len(task.answers) >= self.R
        return len({task.places[pid] for pid in task.answers}) >= self.W

    @upon(Replicate)
    def replicate(self, src: Pid, op: Op, key: Key, version: Version, owner: Pid) -> None:
        """Store a version of the key. If this node is a substitute for the owner, store it as a
        hinted write, to be handed off to the owner later.
        """
        if owner == self.pid:
            self.keep(key, {version})
        else:
            kept = self.hints.get(owner, Map())
            self.hints |= {owner: kept | {key: newest({*kept.get(key, ()), version})}}
            self.set_timer(Return(owner))
        self.send(Stored(op, owner), to=src)
        self._schedule_anti_entropy()

    def keep(self, key: Key, versions: Iterable[Version]) -> None:
        self.store |= {key: newest({*self.store.get(key, ()), *versions})}

    @upon(Fetch)
    def fetch(self, src: Pid, op: Op, key: Key) -> None:
        """Reply with all local versions of the key, including hinted ones."""
        kept = [hints.get(key, frozenset()) for hints in self.hints.values()]
        here = self.store.get(key, frozenset()).union(*kept)
        self.send(Fetched(op, newest(here)), to=src)

    @upon(Stored)
    def stored(self, src: Pid, op: Op, owner: Pid) -> None:
        """Reply to the client once W owners, or their substitutes, have stored the write."""
        client, _ = op
        task = self.tasks.get(client)
        if task is None or task.request.op != op or self.is_done(task):
            return
        task = Task(task.request, task.places | {src: owner}, task.answers | {src: frozenset()})
        self.tasks |= {client: task}
        if self.is_done(task):
            self._acknowledge(task.request)

    def _acknowledge(self, request: PutKey | GetKey) -> None:
        self.send(Answer(request.op, frozenset()), to=request.op[0])

    @upon(Fetched)
    def fetched(self, src: Pid, op: Op, versions: frozenset[Version]) -> None:
        """Reply to the client after R replies, and update the stale nodes (read repair)."""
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
        """Return the local versions of the keys in this range that both nodes own."""
        inside = (key for key in self.store if place(key) % ALL[1] in range(*part))
        both = {self.pid, other}
        return Map((k, self.store[k]) for k in inside if both <= {*self.owners(k)[: self.N]})

    def compare(self, other: Pid, part: Part) -> None:
        self.send(Compare(part, digest(self.shared(other, part))), to=other)

    @upon(Compare)
    def descend(self, src: Pid, part: Part, hash: Digest) -> None:
        """Compare the Merkle hash of a key range with the sender's (anti-entropy). If they differ,
        compare both halves of the range; at a leaf, send the keys.
        """
        (low, high), mine = part, self.shared(src, part)
        differs = digest(mine) != hash
        if differs and high - low == 1:
            self.send(Exchange(part, mine), to=src)
        elif differs:
            self.compare(src, (low, (low + high) // 2))
            self.compare(src, ((low + high) // 2, high))
        self._note_recovery()

    def _note_recovery(self) -> None:
        """Begin anti-entropy, because the node that recovered may have left a write half sent."""
        if not self._recovery_seen:
            self._recovery_seen = True
            self._schedule_anti_entropy()

    def _schedule_anti_entropy(self) -> None:
        if self._recovery_seen and self.store:
            self.set_timer(AntiEntropy())

    @upon(AntiEntropy)
    def _synchronize(self) -> None:
        """Compare Merkle trees with every node that also owns a key that is stored here."""
        for other in self.ring:
            if other != self.pid and self.shared(other, ALL):
                self.compare(other, ALL)

    @upon(Exchange)
    def exchange(self, src: Pid, part: Part, keys: Map[Key, frozenset[Version]]) -> None:
        """Store the new versions, and reply with any that the sender lacks."""
        for key, versions in keys.items():
            self.keep(key, versions)
        if (mine := self.shared(src, part)) != keys:
            self.send(Exchange(part, mine), to=src)

    @upon(Return)
    def give_back(self, owner: Pid) -> None:
        """Send hinted writes to their owner until it acknowledges them (hinted handoff)."""
        for key, versions in self.hints.get(owner, Map()).items():
            self.send(HandOff(key, versions), to=owner)
            self.set_timer(Return(owner))

    @upon(HandOff)
    def take(self, src: Pid, key: Key, versions: frozenset[Version]) -> None:
        self.keep(key, versions)
        self.send(Taken(key, versions), to=src)
        self._schedule_anti_entropy()

    @upon(Taken)
    def forget(self, src: Pid, key: Key, versions: frozenset[Version]) -> None:
        """Delete the hinted writes that their owner has acknowledged. Keep any versions that
        arrived in the meantime, which still need a handoff.
        """
        kept = self.hints.get(src, Map())
        left = kept.get(key, frozenset()) - versions
        kept = kept | {key: left} if left else kept.without(key)
        self.hints = self.hints | {src: kept} if kept else self.hints.without(src)

    def recover(self) -> None:
        """Run anti-entropy: this node may have missed writes, or hold the only copy of one."""
        self._recovery_seen = True
        for other in self.ring:
            if other != self.pid:
                self.compare(other, ALL)
        for owner in self.hints:
            self.set_timer(Return(owner))

    def __pane__(self) -> Pane:
        task = min(self.tasks.values(), key=self.is_done, default=None)
        quorum = ""
        if task is not None and isinstance(task.request, GetKey):
            quorum = f"{tally(task.answers, self.R)} read"
        elif task is not None:
            quorum = f"{tally({task.places[pid] for pid in task.answers}, self.W)} stored"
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


class CountingNode(Node):
    """A node that gives each write that it coordinates a clock, as in the paper."""

    counters: Map[Key, int] = stable(Map())  # the writes that it has coordinated
    stamped: Map[Pid, PutKey] = stable(Map())  # each client's latest write, with its new clock

    @upon(PutKey)
    def put(self, src: Pid, op: Op, key: Key, version: Version) -> None:
        """Advance this node's entry in the client's context. A retransmission keeps its clock,
        because with a new one it could supersede a later write.
        """
        if src not in self.stamped or self.stamped[src].op[1] < op[1]:
            self.counters |= {key: self.counters.get(key, 0) + 1}
            clock = version.clock | {self.pid: self.counters[key]}
            self.stamped |= {src: PutKey(op, key, Version(version.value, clock))}
        if self.stamped[src].op == op:
            self.begin(src, self.stamped[src])

    def _acknowledge(self, request: PutKey | GetKey) -> None:
        """Return the new version, so that the client's next write supersedes it."""
        if isinstance(request, PutKey):
            self.send(Answer(request.op, frozenset({request.version})), to=request.op[0])


def _values(versions: frozenset[Version]) -> str:
    return describe(shown(versions))


def _operation(request: PutKey | GetKey) -> str:
    if isinstance(request, GetKey):
        return f"get {request.key}"
    return f"put {request.key}={describe(request.version.value)}"


label_as(Version, "{value} {clock}")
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
    placement: Placement = "modulo",
    clocks: Clocks = "clients",
) -> Nodes:
    """Nodes n1.. in a ring, and writers w1.. and readers r1.., each with its own coordinator. The
    paper's rules are placement=ring and clocks=coordinators.
    """
    if not 1 <= max(R, W) <= N <= n or min(R, W, writers) < 1 or readers < 0:
        raise ValueError("need 1 <= R <= N <= n, 1 <= W <= N, writers >= 1 and readers >= 0")
    names = pids("n", n)
    ring = tuple(sorted(names, key=locate)) if placement == "ring" else names
    store, writer = (Node, Writer) if clocks == "clients" else (CountingNode, ContextWriter)
    nodes: list[Role] = [store(pid, ring, N, R, W, sloppy, _placement=placement) for pid in names]
    roles = dict.fromkeys(pids("w", writers), writer) | dict.fromkeys(pids("r", readers), Client)
    for i, (pid, role) in enumerate(roles.items()):
        at = ring.index(names[i % n])
        nodes.append(role(pid, ring[at], fallbacks=ring[at + 1 :] + ring[:at]))
    return nodes


def model(nodes: Nodes) -> Model:
    """All nodes may crash, and no message is lost permanently. The register is regular only with a
    strict quorum, one writer and clocks that count clients. With clocks that count coordinators,
    one writer may overwrite another's write unseen.
    """
    store = next(node for node in nodes if isinstance(node, Node))
    one_writer = sum(isinstance(node, Writer) for node in nodes) == 1
    strict = not store.sloppy and store.R + store.W > store.N
    exact = not isinstance(store, CountingNode)
    gives_up: tuple[str, ...] = () if strict and one_writer and exact else ("regular",)
    if not exact and not one_writer:
        gives_up += ("nothing_lost",)
    return Model(links=("duplicating", "reordering"), crashes=len(nodes), gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    return for_existing(nodes, [("w1", Put("A", "x")), ("r1", Get("x"))])


regular = registers.regular.known_as("DY.S3")
reads_valid = registers.validity(lambda v: v.values if isinstance(v, Siblings) else (v,))
answered = registers.answered
acknowledged = ever(Client, "acknowledged")


def holders(system: System, put: PutKey) -> list[Pid]:
    """Return the nodes that store the write or a version that supersedes it, hinted or not."""
    found = []
    for node in system.all(Node):
        every = _list_stored(node, put.key)
        if put.version in every or any(replaces(version, put.version) for version in every):
            found.append(node.pid)
    return found


@always("DY.S1", sees=[acknowledged], label="Write quorum")
def on_w_nodes(system: System) -> Verdict:
    """Every acknowledged write, or a version with a later clock, is on W nodes, whether owners or
    substitutes.
    """
    W = system.all(Node)[0].W
    for pid, put in sorted(system.seen(acknowledged), key=repr):
        if put is not None and len(there := holders(system, put)) < W:
            where = f"only by {' and '.join(there)}" if there else "by no node"
            return Clash(f"{put.version.value}, written by {pid}, is stored {where}")
    return True


def _list_stored(node: Node, key: Key) -> list[Version]:
    """Return a node's versions of a key, hinted or not."""
    return [version for keys in (node.store, *node.hints.values()) for version in keys.get(key, ())]


class _InternalReads(Observation[Value]):
    """The values that a client receives without a result, as when it reads before each write."""

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Value]]:
        answer, client = node_step.event, node_step.before
        if not isinstance(answer, Answer) or list_outputs(node_step) or client == node_step.after:
            return ()
        return [(node_step.pid, version.value) for version in answer.versions]


_internal_reads = _InternalReads(Answer)


def _find_pasts(system: System, key: Key) -> dict[Value, set[Value]]:
    """Map each value written to a key to the values that it may overwrite: itself, those that its
    writer had read or written, and those that they may overwrite. No clock is consulted.
    """
    pasts: dict[Value, set[Value]] = {}
    known: dict[Pid, set[Value]] = {}
    reading: dict[Pid, bool] = {}
    internal = seen_if_listed(system, _internal_reads)
    for pid, event in told_if_listed(system, registers.operations):
        seen = known.setdefault(pid, set())
        if isinstance(event, Put) and event.key == key:
            seen.add(event.value)
            for value in (value for reader, value in internal if reader == pid):
                seen.update({value}, pasts.get(value, pasts))
            pasts.setdefault(event.value, set()).update(seen)
        elif isinstance(event, Returned) and reading.get(pid):
            seen.update(*(pasts.get(value, pasts) for value in _unpack(event.value)))
        elif isinstance(event, Crashed) and reading.get(pid):  # the context may be on its disk
            seen.update(pasts)
        reading[pid] = isinstance(event, Get) and event.key == key
    return pasts


def _unpack(result: Value | None) -> tuple[Value, ...]:
    if isinstance(result, Siblings):
        return result.values
    return () if result is None else (result,)


@always("DY.S2", sees=[acknowledged, registers.operations, _internal_reads], label="Durability")
def nothing_lost(system: System) -> Verdict:
    """Some node stores every acknowledged write, or a later one by a client that had seen it."""
    for pid, put in sorted(system.seen(acknowledged), key=repr):
        if put is None:
            continue
        value, pasts = put.version.value, _find_pasts(system, put.key)
        if not holders(system, put):
            return Clash(f"{value}, written by {pid}, is lost")
        stored = {v.value for node in system.all(Node) for v in _list_stored(node, put.key)}
        if all(other in pasts and value not in pasts[other] for other in stored):
            return Clash(f"{value}, written by {pid}, is overwritten by a client that never saw it")
    return True


class _HiddenSiblings(StepCheck):
    """Follows the versions of a read from the disks, through the coordinator, to the client."""

    def find_fault(self, step: NodeStep) -> str:
        match step.before, step.event:
            case Node() as node, Fetch(key=key):
                replies = [m.versions for m in list_messages(step) if isinstance(m, Fetched)]
                return _name_omission(_list_stored(node, key), replies, "which it stores")
            case Node() as node, Fetched() as reply:
                return self.check_coordinator(step, node, reply)
            case Client(), Answer(versions=versions):
                results = [_unpack(o.value) for o in list_outputs(step) if isinstance(o, Returned)]
                hidden = [v.value for v in versions for shown in results if v.value not in shown]
                return f"does not return {min(map(describe, hidden))}" if hidden else ""
        return ""

    def check_coordinator(self, step: NodeStep, node: Node, reply: Fetched) -> str:
        """Check that a reply is in the coordinator's state once it counts, and in the result."""
        before = _list_replies(node, reply.op)
        after = _list_replies(step.after, reply.op)
        kept = [m.versions for m in list_messages(step) if isinstance(m, Answer)]
        if len(after) > len(before):
            kept.append(frozenset().union(*after))
        return _name_omission(reply.versions.union(*before), kept, "which it has received")


def _list_replies(node: Role, op: Op) -> list[frozenset[Version]]:
    task = node.tasks.get(op[0]) if isinstance(node, Node) else None
    return [*task.answers.values()] if task and task.request.op == op else []


def _name_omission(due: Iterable[Version], results: list[frozenset[Version]], source: str) -> str:
    """Name a version that some result neither includes nor supersedes, or return ""."""
    for version in sorted(due, key=repr):
        for result in results:
            if version not in result and not any(replaces(v, version) for v in result):
                return f"omits {describe(version.value)}, {source}, from a read"
    return ""


_hidden_siblings = _HiddenSiblings((Fetch, Fetched, Answer))


@always(sees=[_hidden_siblings, registers.operations], label="No hidden sibling")
def siblings_returned(system: System) -> Verdict:
    """A read returns every version that the replying nodes store, unless it returns a later one."""
    return _hidden_siblings.judge(system)


@eventually("DY.L1", lasting=False, label="Eventual consistency")
def converged(system: System) -> Verdict:
    """Among the running nodes, all hints have been handed off and all owners of a key store the
    same versions.
    """
    nodes = {node.pid: node for node in system.up(Node)}
    for node in nodes.values():
        for key, versions in node.store.items():
            owners = [nodes[pid] for pid in node.owners(key)[: node.N] if pid in nodes]
            if any(owner.store.get(key) != versions for owner in owners):
                return False
    return not any(owner in nodes for node in nodes.values() for owner in node.hints)


@picture(sees=[registers.operations])
def operations_over_time(system: System) -> Timeline:
    """Each client's operations over time. A read may legitimately return several concurrent values
    (siblings), shown as A | B.
    """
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
    """The versions and the hinted writes that each node stores."""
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
    return Table(["", *keys, "hints"], rows, note=_describe_circle(nodes[0], keys))


def _describe_circle(node: Node, keys: list[Key]) -> str:
    if node._placement != "ring":
        return ""
    names = sorted([*keys, *node.ring], key=locate)
    return "clockwise: " + ", ".join(f"{name} {locate(name)}°" for name in names)


def _side_by_side(versions: frozenset[Version]) -> str:
    return " | ".join(sorted(str(version.value) for version in versions))


@showpiece(("w1", Put("A", "x")), timers=None)
def hinted(system: System) -> Verdict:
    """A node stores a hinted write for an owner that did not reply in time."""
    return any(node.hints for node in system.up(Node))
