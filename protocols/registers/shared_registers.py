"""Shared memory: a register that never fails, which many processes read and write.

It is what the other registers of this family only simulate with messages.  How good it is depends
on what a read may return that overlaps a write:

    atomic   the old value or the new one; and once a read has returned the new one, so do all later
             ones
    regular  the old value or the new one, each time anew
    safe     anything that a register can hold

Promise  A read that overlaps no write returns what was written last.  With kind "regular" or
         "atomic" more is promised, as above.  It is wait-free: every operation ends after a few
         steps of its process, even if all others have crashed.
Model    Asynchronous: an access takes any time.  Any number of processes crash, for good.  The
         memory does not.  Nobody lies.
Why      An atomic register reacts to a whole operation at once, and that is the moment at which it
         takes effect.  Another one reacts to the beginning and to the end of a write; whoever reads
         in between gets any of the values that are possible, by a `Show` that you choose.
Roles    R is the register; w1, w2, .. write it, and r1, r2, .. read it.  A process that crashes in
         the middle of a write never ends it, so all later reads overlap it.
Cost     No message at all.  A read is one access, and so is a write; a write that takes time is
         two.
Source   Lamport, "On interprocess communication" (1986); "Fault-Tolerant Distributed Services and
         Paxos" (lecture, INF346, 2015).
"""

from typing import Literal

from playground.protocol.nodes import for_existing
from playground.protocol import Ask, Choice, Map, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import pids, registers, showpiece, upon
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
    """Holds one value, and those that are being written."""

    kind: Kind
    values: tuple[Value | None, ...]  # all that it can hold, as far as a safe read may tell
    value: Value | None = None
    writing: Map[tuple[Pid, int], Value] = Map()  # by writer and number: it may have given one up

    @upon(Store)
    def begin(self, src: Pid, n: int, value: Value) -> None:
        """An atomic register has written it now; another one begins to."""
        if self.kind == "atomic":
            self.value = value
            self.send(Stored(n, value), to=src)
        else:
            self.writing |= {(src, n): value}
            self.send(Begun(n), to=src)

    @upon(Finish)
    def finish(self, src: Pid, n: int) -> None:
        """From now on everybody reads it."""
        if (src, n) in self.writing:
            self.value = self.writing[src, n]
            self.writing = self.writing.without((src, n))
            self.send(Stored(n, self.value), to=src)

    @upon(Load)
    def load(self, src: Pid, n: int) -> None:
        """If somebody is writing, it is open what is read."""
        if self.writing:
            self.choose(*(Show(value, src, n) for value in self.possible()))
        else:
            self.send(Loaded(n, self.value), to=src)

    def possible(self) -> list[Value | None]:
        if self.kind == "safe":
            return list(self.values)
        return list(dict.fromkeys([self.value, *self.writing.values()]))

    @upon(Show)
    def show(self, value: Value | None, to: Pid, n: int) -> None:
        self.send(Loaded(n, value), to=to)

    def __pane__(self) -> Pane:
        return Pane(
            f"{self.kind} register", value=self.value, writing=as_list(self.writing.values())
        )


class Client(Role):
    """Does one thing at a time.  If it is asked for another one, it gives up what it has begun, and
    ignores the answer to that."""

    register: Pid
    busy: bool = False
    given_up: int = 0

    def begin(self) -> int:
        """The number of the operation that begins."""
        self.given_up += self.busy
        self.busy = True
        return self.given_up

    def ends(self, src: Pid, n: int) -> bool:
        """Is this the answer that it waits for?  Only the register knows what is in it."""
        return self.busy and (src, n) == (self.register, self.given_up)

    def __pane__(self) -> Pane:
        return Pane(operation="pending" if self.busy else "")


class Writer(Client):
    @upon(Write)
    def write(self, value: Value) -> None:
        self.send(Store(self.begin(), value), to=self.register)

    @upon(Begun)
    def go_on(self, src: Pid, n: int) -> None:
        """A write that was given up still has to end, or no later read could trust the register."""
        self.send(Finish(n), to=src)

    @upon(Stored)
    def written(self, src: Pid, n: int, value: Value) -> None:
        if self.ends(src, n):
            self.busy = False
            self.output(Written(value))


class Reader(Client):
    @upon(Read)
    def read(self) -> None:
        self.send(Load(self.begin()), to=self.register)

    @upon(Loaded)
    def returned(self, src: Pid, n: int, value: Value | None) -> None:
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
    """The register R, writers w1.. and readers r1..; `values` are all that a safe one may show."""
    if writers < 1 or readers < 0:
        raise ValueError("a register needs at least one writer")
    w = [Writer(pid, "R") for pid in pids("w", writers)]
    return [*w, Register("R", kind, values), *(Reader(pid, "R") for pid in pids("r", readers))]


def model(nodes: Nodes) -> Model:
    """Any number of processes may crash.  What is promised depends on the register."""
    [kind] = {node.kind for node in nodes if isinstance(node, Register)}
    gives_up = {"atomic": (), "regular": ("atomic",), "safe": ("atomic", "regular")}[kind]
    return Model(crashes=len(nodes), recovery=False, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    return for_existing(nodes, [("w1", Write("A")), ("r1", Read(), Read())])


atomic = registers.atomic
regular = registers.regular
safe = registers.safe
answered = registers.answered


@showpiece(("w1", Write("A")), ("r1", Read()))
def overlap(system: System) -> Verdict:
    """A read and a write are under way at the same time, so it is open what the read returns."""
    clients = system.up(Writer), system.up(Reader)
    return all(any(client.busy for client in those) for those in clients)
