"""Data types that merge (CRDTs): every replica answers alone, and no conflict is left to anybody.

Promise  Always available: a replica serves its clients without the others.  Replicas that have
         heard of the same updates are in the same state, in whatever order they heard of them; in
         the end all have heard of all.  What a value is then, its type says.  None of these types
         keeps a limit: two replicas may sell the last one.
Model    Asynchronous.  Links lose, delay, reorder and duplicate.  Any number of nodes crash, and
         come back with what they wrote to disk.  Nobody lies.
Why      States only grow, and two of them are merged into their least upper bound: so it does not
         matter in which order they come, or how often.
Roles    p1, p2, .. store, and each serves the clients beside it.  When `Gossip` goes off, a replica
         sends its whole state to the others.
Cost     No message, and one disk write, for an update; nothing for a read.  n-1 messages for each
         replica that gossips.
Source   Shapiro, Preguiça, Baquero and Zawirski, "A Comprehensive Study of Convergent and
         Commutative Replicated Data Types" (2011); Bieniusa et al., "An Optimized Conflict-free
         Replicated Set" (2012), for the compact one; Burckhardt et al., "Replicated Data Types:
         Specification, Verification, Optimality" (2014) for what their values should be.
"""

from collections.abc import Iterable
from typing import Any, Literal

from playground.protocol import Ask, Clash, Decision, Input, Map, Message, Model, Nodes, Pid, Record
from playground.protocol import Role, System, Timer, Verdict, always, at_most_one_per, between
from playground.protocol import eventually, from_setup, pids, showpiece, stable, upon
from playground.protocol.display import OnDisk, Pane, as_list, as_log, as_pairs, label_as
from playground.protocol.pictures import Cell, Mark, Table, picture
from playground.protocol.replies import no_reply

Verb = Literal["increment", "decrement", "add", "remove", "assign"]
Dot = tuple[Pid, int]  # an update: where, and which one of those there
State = Any  # each type has its own


class Done(Record):
    """An update, and those that its replica had heard of before."""

    dot: Dot
    verb: Verb
    value: str
    after: frozenset[Dot]


# fmt: off
@no_reply
class Update(Input):                  verb: Verb; value: str
class Read(Input):                    pass
class Answer(Decision):               value: Any
class Merge(Message, label="STATE"):  state: State; log: frozenset[Done]
class Gossip(Timer, periodic=True): pass
# fmt: on


class Replica(Role):
    """Stores one value.  The log is only there to check the state against it."""

    others: tuple[Pid, ...]
    state: State = from_setup(stable)
    log: frozenset[Done] = stable(frozenset())

    @upon(Update)
    def update(self, verb: Verb, value: str) -> None:
        """Change the own state, and answer at once."""
        after = frozenset(done.dot for done in self.log)
        dot = (self.pid, 1 + sum(pid == self.pid for pid, _ in after))
        self.state = self.updated(dot, verb, value)
        self.log |= {Done(dot, verb, value, after)}
        self.set_timer(Gossip())
        self.output(Answer(self.value()))

    @upon(Read)
    def read(self) -> None:
        self.output(Answer(self.value()))

    @upon(Gossip)
    def tell(self) -> None:
        """Again and again, as messages get lost."""
        self.send(Merge(self.state, self.log), to=self.others)
        self.set_timer(Gossip())

    @upon(Merge)
    def merge(self, src: Pid, state: State, log: frozenset[Done]) -> None:
        """Pass it on, too: its origin may crash."""
        self.state = self.merged(self.state, state)
        self.log |= log
        self.set_timer(Gossip())

    def recover(self) -> None:
        self.set_timer(Gossip())

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        """The state after an update; one that the type does not know changes nothing."""
        return self.state

    def merged(self, one: State, other: State) -> State:
        """The least upper bound of two states."""
        return one

    def value(self) -> Any:
        """What a client sees."""
        return self.state

    def meant(self) -> Any:
        """What it should see, by what has been done."""
        return self.value()

    def __pane__(self) -> Pane:
        return Pane(value=self.value())


def highest(one: Map[Pid, int], other: Map[Pid, int]) -> Map[Pid, int]:
    return one | {pid: max(n, one.get(pid, 0)) for pid, n in other.items()}


class GCounter(Replica):
    """How often each replica has counted; it only goes up."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        own = self.state.get(self.pid, 0)
        return self.state | {self.pid: own + 1} if verb == "increment" else self.state

    def merged(self, one: State, other: State) -> State:
        return highest(one, other)

    def value(self) -> Any:
        return sum(self.state.values())

    def meant(self) -> Any:
        return sum(done.verb == "increment" for done in self.log)

    def __pane__(self) -> Pane:
        return super().__pane__().plus(counts=OnDisk(as_pairs(self.state)))


class PnCounter(Replica):
    """Two counters that go up: what came, and what went."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        came, went = self.state
        if verb == "increment":
            came |= {self.pid: came.get(self.pid, 0) + 1}
        elif verb == "decrement":
            went |= {self.pid: went.get(self.pid, 0) + 1}
        return came, went

    def merged(self, one: State, other: State) -> State:
        return highest(one[0], other[0]), highest(one[1], other[1])

    def value(self) -> Any:
        came, went = self.state
        return sum(came.values()) - sum(went.values())

    def meant(self) -> Any:
        steps = {"increment": 1, "decrement": -1}
        return sum(steps.get(done.verb, 0) for done in self.log)

    def __pane__(self) -> Pane:
        up, down = map(as_pairs, self.state)
        return super().__pane__().plus(P=OnDisk(up), N=OnDisk(down))


class TwoPhaseSet(Replica):
    """What was ever added, and what was ever removed: that never comes back."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        added, removed = self.state
        if verb == "add":
            added |= {value}
        elif verb == "remove" and value in added:
            removed |= {value}
        return added, removed

    def merged(self, one: State, other: State) -> State:
        return one[0] | other[0], one[1] | other[1]

    def value(self) -> Any:
        added, removed = self.state
        return added - removed

    def meant(self) -> Any:
        adds = {done.dot: done.value for done in self.log if done.verb == "add"}
        gone = {
            done.value
            for done in self.log
            if done.verb == "remove" and done.value in {adds.get(dot) for dot in done.after}
        }
        return frozenset(adds.values()) - gone

    def __pane__(self) -> Pane:
        added, removed = map(as_list, self.state)
        return super().__pane__().plus(added=OnDisk(added), removed=OnDisk(removed))


class OrSet(Replica):
    """Each time that something is added counts apart.  Who removes it removes what it sees of it:
    what somebody else adds at the same time stays."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        entries, removed = self.state
        if verb == "add":
            entries |= {(value, dot)}
        elif verb == "remove":
            removed |= {known for element, known in entries if element == value}
        return entries, removed

    def merged(self, one: State, other: State) -> State:
        return one[0] | other[0], one[1] | other[1]

    def value(self) -> Any:
        entries, removed = self.state
        return frozenset(element for element, dot in entries if dot not in removed)

    def meant(self) -> Any:
        return frozenset(done.value for done in unseen(self.log, "add", "remove"))

    def __pane__(self) -> Pane:
        entries, removed = self.state
        return Pane(
            value=self.value(),
            adds=OnDisk(as_list(entries, _tagged)),
            removed=OnDisk(as_list(removed, _dot)),
        )


class CompactOrSet(OrSet):
    """The same without a record of what was removed.  It knows how far it has heard of each
    replica: what that covers, and is not there any more, has been removed."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        entries, heard = self.state
        if verb == "add":
            entries |= {(value, dot)}
            heard |= dict([dot])
        elif verb == "remove":
            entries = frozenset(entry for entry in entries if entry[0] != value)
        return entries, heard

    def merged(self, one: State, other: State) -> State:
        both = one[0] & other[0]
        return both | left(one[0], other) | left(other[0], one), highest(one[1], other[1])

    def value(self) -> Any:
        entries, _ = self.state
        return frozenset(element for element, _ in entries)

    def __pane__(self) -> Pane:
        entries, heard = self.state
        return Pane(
            value=self.value(), adds=OnDisk(as_list(entries, _tagged)), seen=OnDisk(as_pairs(heard))
        )


def left(entries: Iterable[tuple[str, Dot]], other: State) -> frozenset[tuple[str, Dot]]:
    """Those that the other one has not heard of."""
    return frozenset((element, (pid, n)) for element, (pid, n) in entries
                     if n > other[1].get(pid, 0))  # fmt: skip


class LwwRegister(Replica):
    """The last writer wins.  Of two that write at the same time one is lost."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        time, _, _ = self.state
        return (time + 1, self.name(), value) if verb == "assign" else self.state

    def name(self) -> str:
        """Decides between equal times."""
        return self.pid

    def merged(self, one: State, other: State) -> State:
        return one if one[:2] >= other[:2] else other

    def value(self) -> Any:
        return self.state[2]

    def __pane__(self) -> Pane:
        time, writer, value = self.state
        return Pane(value=OnDisk(value), time=OnDisk(time), writer=OnDisk(writer))


class MvRegister(Replica):
    """Keeps all values of which none is newer than the other: the client has to choose."""

    def updated(self, dot: Dot, verb: Verb, value: str) -> State:
        if verb != "assign":
            return self.state
        seen: Map[Pid, int] = Map()
        for vector, _ in self.state:
            seen = highest(seen, vector)
        return frozenset({(seen | {self.pid: seen.get(self.pid, 0) + 1}, value)})

    def merged(self, one: State, other: State) -> State:
        every = one | other
        return frozenset(pair for pair in every if not any(newer(p, pair) for p in every))

    def value(self) -> Any:
        return frozenset(value for _, value in self.state)

    def meant(self) -> Any:
        return frozenset(done.value for done in unseen(self.log, "assign", "assign"))

    def __pane__(self) -> Pane:
        return super().__pane__().plus(clocks=OnDisk(as_list(clock for clock, _ in self.state)))


def newer(one: tuple[Map[Pid, int], str], other: tuple[Map[Pid, int], str]) -> bool:
    return one[0] != other[0] and highest(one[0], other[0]) == one[0]


def unseen(log: Iterable[Done], made: Verb, undone: Verb) -> list[Done]:
    """The updates of one kind that no other one has replaced that had heard of them."""
    log = [*log]
    return [
        done
        for done in log
        if done.verb == made
        and not any(
            later.verb == undone
            and done.dot in later.after
            and (undone == "assign" or later.value == done.value)
            for later in log
        )
    ]


Kind = Literal[
    "g_counter",
    "pn_counter",
    "two_phase_set",
    "or_set",
    "compact_or_set",
    "lww_register",
    "mv_register",
]
NOTHING: frozenset[Any] = frozenset()
KINDS: dict[Kind, tuple[type[Replica], State]] = {
    "g_counter": (GCounter, Map()),
    "pn_counter": (PnCounter, (Map(), Map())),
    "two_phase_set": (TwoPhaseSet, (NOTHING, NOTHING)),
    "or_set": (OrSet, (NOTHING, NOTHING)),
    "compact_or_set": (CompactOrSet, (NOTHING, Map())),
    "lww_register": (LwwRegister, (0, "", None)),
    "mv_register": (MvRegister, NOTHING),
}


def _dot(dot: Dot) -> str:
    return f"{dot[0]}.{dot[1]}"


def _tagged(entry: tuple[str, Dot]) -> str:
    return f"{entry[0]}@{_dot(entry[1])}"


label_as(Done, lambda update: f"{update.verb} {update.value}".rstrip())
label_as(Update, lambda update: f"{update.verb} {update.value}".rstrip())
label_as(Merge, lambda m: f"state after {as_log(m.log)}" if m.log else "initial state")


def setup(n: int = 2, type: Kind = "or_set") -> Nodes:
    """Replicas p1.. pn of a value of this type."""
    if n < 1:
        raise ValueError("somebody must store the value")
    kind, empty = KINDS[type]
    ring = pids("p", n)
    return [kind(pid, tuple(other for other in ring if other != pid), empty) for pid in ring]


def model(nodes: Nodes) -> Model:
    return Model(links=("lossy", "duplicating", "reordering"), crashes=len(nodes))


def workload(nodes: Nodes) -> list[Ask]:
    """Something that the type understands, at two replicas at once."""
    two = ("milk", "tea")
    verb: Verb = "add"
    if isinstance(nodes[0], GCounter | PnCounter):
        verb = "increment"
    elif isinstance(nodes[0], LwwRegister | MvRegister):
        verb = "assign"
    return [(node.pid, Update(verb, value)) for node, value in zip(nodes, two, strict=False)]


@always("CT.S1")
def merges(system: System) -> Verdict:
    """It does not matter in which order two states are merged, or how often."""
    replicas = system.all(Replica)
    for one in replicas:
        for other in replicas:
            both = one.merged(one.state, other.state)
            if both != one.merged(other.state, one.state) or both != one.merged(both, other.state):
                return Clash(f"the states of {one.pid} and {other.pid} merge differently")
    return True


@between("CT.S2")
def grows(before: System, after: System) -> Verdict:
    """A state never goes back: merged with an older one, it stays as it is."""
    for old, new in zip(before.all(Replica), after.all(Replica), strict=True):
        if new.merged(old.state, new.state) != new.state:
            return Clash(f"{new.pid} has forgotten something that it had heard of")
    return True


@always("CT.S3")
def convergent(system: System) -> Verdict:
    """Replicas that have heard of the same updates are in the same state."""
    states = ((replica.log, replica.pid, replica.state) for replica in system.all(Replica))
    return at_most_one_per("updates", "holds", states)


@always("CT.S4")
def as_meant(system: System) -> Verdict:
    """The value is what the updates come to."""
    for replica in system.all(Replica):
        if replica.value() != replica.meant():
            has, should = said(replica.value()), said(replica.meant())
            return Clash(f"{replica.pid} has {has}, and not {should}")
    return True


def said(value: Any) -> str:
    return (
        f"{{{', '.join(sorted(map(str, value)))}}}" if isinstance(value, frozenset) else str(value)
    )


@eventually("CT.L1", lasting=False)
def all_equal(system: System) -> Verdict:
    """All that are up have heard of the same updates, and of some."""
    logs = {replica.log for replica in system.up(Replica)}
    return len(logs) == 1 and logs != {frozenset()}


@picture()
def replicas(system: System) -> Table:
    """What each replica would answer, and of how many updates it has heard."""
    agreed = len({replica.log for replica in system.all(Replica)}) == 1
    mark: Mark = "good" if agreed else "warn"
    rows = [[r.pid, Cell(r.value(), mark), len(r.log)] for r in system.all(Replica)]
    return Table(["", "value", "updates"], rows)


@showpiece(("p1", Update("add", "milk")), ("p2", Update("add", "eggs")))
def apart(system: System) -> Verdict:
    """Two replicas have answered differently, and none is wrong."""
    return len({r.value() for r in system.up(Replica) if r.log}) > 1
