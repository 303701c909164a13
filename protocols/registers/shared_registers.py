"""Shared memory: safe, regular and atomic registers that never fail.

The other protocols of this family emulate such a register with messages.  The three kinds differ in
what a read may return if it overlaps a write.

Promise  A read that overlaps no write returns the last value written. The kinds "regular" and
         "atomic" also limit the results of the other reads. The register is wait-free: every
         operation completes in a few steps of its own process, even if all others have crashed.
Model    Asynchronous: an access may take any length of time.  Any number of processes may crash
         permanently, but the memory does not.  No Byzantine faults.
Rules    1. A register holds one value. An operation on it lasts from its call to its return.
         2. A writer sends Store, and returns on Stored; unless the register is atomic, Begun and
            Finish come in between. A reader sends Load, and returns the value in Loaded.
         3. A read that overlaps no write returns the last value written.
         4. A *safe* register promises no more: a read that overlaps a write may return any value
            that the register can hold.
         5. In a *regular* register, such a read returns the last value written before it, or that
            of an overlapping write.
         6. An *atomic* (linearizable) register is regular, and once a read has returned a value, no
            later read returns an older one.
Why      An atomic register handles a whole operation in one step, which is its linearization point.
         The other kinds handle the start and the end of a write separately.  A read in between may
         return any permitted value, which you select with `Show`.
Roles    R is the register, w1, w2, .. are writers, and r1, r2, .. are readers.  A process that
         crashes during a write never completes it, so all later reads overlap that write.
Limits   Lamport defines these kinds for one writer. With several, a weak register applies the
         writes in the order in which they end. A choice is finite, so the values that a safe
         register can hold are here the old one, those being written, and the option `values`.
Cost     No messages.  A read or an atomic write is one access; a non-atomic write is two.
Source   Lamport, "On interprocess communication" (1986); "Fault-Tolerant Distributed Services and
         Paxos" (lecture, INF346, 2015).
Aliases  read-write registers, safe regular atomic
"""

from typing import Literal

from playground.protocol.nodes import for_existing
from playground.protocol import Ask, Choice, Map, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import pids, registers, showpiece, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, label_as
from playground.protocol.memory import Memory
from playground.protocol.registers import Read, Returned, Value, Write, Written

Kind = Literal["atomic", "regular", "safe"]


# fmt: off
class Store(Message):   n: int; value: Value
class Begun(Message):   n: int
class Finish(Message):  n: int
class Stored(Message):  n: int; value: Value
class Load(Message):    n: int
class Loaded(Message):  n: int; value: Value | None
class Show(Choice):     value: Value | None; to: Pid; n: int
# fmt: on


class Register(Memory):
    """A register with its current value and the writes in progress."""

    kind: Kind
    values: tuple[Value | None, ...]  # what a safe register may return besides a regular result
    value: Value | None = None
    writing: Map[tuple[Pid, int], Value] = Map()  # by writer and number; some may be abandoned

    @upon(Store)
    def begin(self, src: Pid, n: int, value: Value) -> None:
        """Handle a write. An atomic register applies it in one step; a weaker one only marks it as
        in progress, so that reads can overlap it.
        """
        if self.kind == "atomic":
            self.value = value
            self.send(Stored(n, value), to=src)
        else:
            self.writing |= {(src, n): value}
            self.send(Begun(n), to=src)

    @upon(Finish)
    def finish(self, src: Pid, n: int) -> None:
        """Complete the write, so that later reads return its value."""
        if (src, n) in self.writing:
            self.value = self.writing[src, n]
            self.writing = self.writing.without((src, n))
            self.send(Stored(n, self.value), to=src)

    @upon(Load)
    def load(self, src: Pid, n: int) -> None:
        """Answer a read with the current value. If a write is in progress, the result is a
        nondeterministic choice among the values that this kind of register may return.
        """
        if self.writing:
            self.choose(*(Show(value, src, n) for value in self.possible()))
        else:
            self.send(Loaded(n, self.value), to=src)

    def possible(self) -> list[Value | None]:
        arbitrary = self.values if self.kind == "safe" else ()
        return list(dict.fromkeys([*arbitrary, self.value, *self.writing.values()]))

    @upon(Show)
    def show(self, value: Value | None, to: Pid, n: int) -> None:
        """Return the chosen value to the reader."""
        self.send(Loaded(n, value), to=to)

    def __pane__(self) -> Pane:
        return Pane(
            f"{self.kind} register", value=self.value, writing=as_list(self.writing.values())
        )


class Client(Role):
    """A client with one operation at a time.  A new operation abandons the pending one, whose reply
    is ignored.
    """

    register: Pid
    busy: bool = False
    given_up: int = 0

    def begin(self) -> int:
        """Start an operation and return its number."""
        self.given_up += self.busy
        self.busy = True
        return self.given_up

    def ends(self, src: Pid, n: int) -> bool:
        """Return whether this is the register's reply to the pending operation."""
        return self.busy and (src, n) == (self.register, self.given_up)

    def __pane__(self) -> Pane:
        return Pane(operation="pending" if self.busy else "")


class Writer(Client):
    @upon(Write)
    def write(self, value: Value) -> None:
        """Start a write of the register."""
        self.send(Store(self.begin(), value), to=self.register)

    @upon(Begun)
    def go_on(self, src: Pid, n: int) -> None:
        """Ask the register to finish a write that it has begun. Do so even if the client has
        abandoned the write, which would otherwise stay in progress forever.
        """
        self.send(Finish(n), to=src)

    @upon(Stored)
    def written(self, src: Pid, n: int, value: Value) -> None:
        """Complete the pending write."""
        if self.ends(src, n):
            self.busy = False
            self.output(Written(value))


class Reader(Client):
    @upon(Read)
    def read(self) -> None:
        """Start a read of the register."""
        self.send(Load(self.begin()), to=self.register)

    @upon(Loaded)
    def returned(self, src: Pid, n: int, value: Value | None) -> None:
        """Complete the pending read with this value."""
        if self.ends(src, n):
            self.busy = False
            self.output(Returned(value))


label_as(Store, "{value}")
label_as(Stored, "{value}")
label_as(Loaded, "{value}")
label_as(Begun, lambda m: f"n {m.n}" if m.n else "")
label_as(Finish, lambda m: f"n {m.n}" if m.n else "")
label_as(Load, lambda m: f"n {m.n}" if m.n else "")
label_as(Show, "{value} to {to}")


def setup(
    kind: Kind = "atomic",
    writers: int = 1,
    readers: int = 2,
    values: tuple[Value | None, ...] = (None, "A", "B"),
) -> Nodes:
    """The register R, writers w1.. and readers r1..; a safe register may also return `values`."""
    if writers < 1 or readers < 0:
        raise ValueError("a register needs at least one writer")
    w = [Writer(pid, "R") for pid in pids("w", writers)]
    return [*w, Register("R", kind, values), *(Reader(pid, "R") for pid in pids("r", readers))]


def model(nodes: Nodes) -> Model:
    """Any number of processes may crash.  The guarantees depend on the kind of register."""
    [kind] = {node.kind for node in nodes if isinstance(node, Register)}
    gives_up = {"atomic": (), "regular": ("atomic",), "safe": ("atomic", "regular")}[kind]
    return Model(crashes=len(nodes), recovery=False, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    return for_existing(nodes, [("w1", Write("A")), ("r1", Read(), Read())])


demo = Demo(
    experiment="deliver r1's Load before w1's Store. What do r1's two reads return?",
    answer=(
        "First nothing, then A, if the Store arrives before the second Load. An atomic register "
        "applies each operation at one instant, so a read that overlaps a write takes effect "
        "either wholly before it or wholly after it."
    ),
    moves=["deliver Load r1>R", 6],
    lesson="one_register",
)


atomic = registers.atomic
regular = registers.regular
safe = registers.safe
answered = registers.answered


@showpiece(("w1", Write("A")), ("r1", Read()))
def overlap(system: System) -> Verdict:
    """A read overlaps a write, so more than one result is possible."""
    clients = system.up(Writer), system.up(Reader)
    return all(any(client.busy for client in those) for those in clients)
