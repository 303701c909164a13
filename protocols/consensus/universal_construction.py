"""Universal construction: any sequential object, wait-free, from consensus objects and registers.

Promise  The object is linearizable, and each operation takes effect at most once.  It is wait-free:
         a process completes its operation in finitely many of its own steps, however fast the
         others are, and even if they all crash.
Model    Asynchronous shared memory.  Any number of processes crash, and do not recover.  The memory
         has atomic registers and consensus objects, as compare-and-swap provides them.  Registers
         alone are not enough: see *ofcons_registers*.
Rules    1. Each process has a register, and a private copy of the object. One consensus object per
            slot decides which operation comes next.
         2. A process numbers its operation, and writes it to its register (Announce).
         3. The slots give priority to p1, p2, .. in turn. For its first unapplied slot, the process
            reads the register of the process with priority (Load).
         4. If it finds an operation that it has not applied, it helps by proposing that one.
            Otherwise it proposes its own.
         5. The first Propose for a slot wins, and Decided returns the winner to every proposer.
         6. The process applies the winner to its copy. If that is its own operation, it returns the
            result; otherwise it repeats from rule 3.
Why      All copies apply the same sequence, and an operation gets its slot between its call and its
         return. After an announcement, only the next slot can have proposals that predate it. One
         of the n slots after that gives the announcer priority, and there all propose its
         operation. Without helping (rule 4) the construction is only lock-free: one process can
         starve.
Compare  State machine replication (*state_machine*) is the same construction with messages:
         Multi-Paxos supplies the consensus objects, and needs a majority to do so.
Roles    M is the memory.  p1, p2, .. call operations: `Call f=add value=1`.  A new call abandons a
         pending one, which may still take effect.
Changes  Herlihy links the operations in a list, and a process finds its end in an array `head`.
         Here the list is an array of slots, and a process replays those it has missed.  So its
         steps also grow with how far behind it was.
Cost     No messages.  One write per operation, and one read and one consensus access per slot.  An
         operation is decided within n+1 slots of its announcement.
Source   Herlihy, "Wait-free synchronization" (1991), section 4; Herlihy and Shavit, "The Art of
         Multiprocessor Programming" (2008), chapter 6; "Fault-Tolerant Distributed Services and
         Paxos" (lecture, INF346, 2015).
Aliases  Herlihy, universality, wait-free universal construction
"""

from typing import Any, Literal

from playground.protocol import Ask, Clash, Map, Message, Model, Nodes, Pid, Record, System, Verdict
from playground.protocol import always, initially, name_fields, pids, services, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, as_log, label_as
from playground.protocol.memory import Memory
from playground.protocol.services import OBJECTS, Call, Executed, Kind, Returned, Value

Phase = Literal["idle", "announcing", "reading", "proposing"]


# fmt: off
class Operation(Record):  owner: Pid; number: int; f: str; value: Value
class Announce(Message):  operation: Operation
class Announced(Message): number: int
class Load(Message):      owner: Pid
class Loaded(Message):    operation: Operation | None
class Propose(Message):   slot: int; operation: Operation
class Decided(Message):   slot: int; operation: Operation
# fmt: on


class Process(services.Client):
    """A process that keeps a private copy of the shared object, and makes one memory access at a
    time.
    """

    memory: Pid
    processes: tuple[Pid, ...]
    asked: Operation | None = None
    number: int = 0  # of its latest operation
    announced: int = 0  # the number of the operation in its register
    phase: Phase = "idle"
    slot: int = 1  # the first one that it has not applied
    state: Any = initially(lambda self: OBJECTS[self.object].initial)
    applied: Map[Pid, int] = Map()  # the number of each process's last applied operation

    @upon(Call)
    def call(self, f: str, value: Value = None) -> None:
        """Start an operation, as soon as any access in progress has ended."""
        self.number += 1
        self.asked = Operation(self.pid, self.number, f, value)
        if self.phase == "idle":
            self.proceed()

    def proceed(self) -> None:
        """Take the next step of the pending operation. First announce it in this process's
        register. Then, for each log slot, read the register of the process that has priority in
        that slot; priority rotates among the processes.
        """
        if self.asked is None:
            self.phase = "idle"
        elif self.announced != self.number:
            self.phase = "announcing"
            self.send(Announce(self.asked), to=self.memory)
        else:
            self.phase = "reading"
            self.send(Load(self.priority()), to=self.memory)

    def priority(self) -> Pid:
        return self.processes[(self.slot - 1) % len(self.processes)]

    @upon(Announced)
    def compete(self, src: Pid, number: int) -> None:
        """Start competing for log slots, now that the operation is announced and other processes
        can help to complete it.
        """
        if src == self.memory and self.phase == "announcing":
            self.announced = number
            self.proceed()

    @upon(Loaded)
    def propose(self, src: Pid, operation: Operation | None) -> None:
        """Propose an operation for the current log slot: that of the process with priority in the
        slot if it is still pending (helping), and otherwise this process's own.
        """
        if src != self.memory or self.phase != "reading":
            return
        if self.asked is None or self.announced != self.number:
            self.proceed()  # a call made during the read must be announced first
        else:
            if operation is None or not self.needs_help(operation):
                operation = self.asked
            self.phase = "proposing"
            self.send(Propose(self.slot, operation), to=self.memory)

    def needs_help(self, operation: Operation) -> bool:
        return operation.number > self.applied.get(operation.owner, 0)

    @upon(Decided)
    def apply(self, src: Pid, slot: int, operation: Operation) -> None:
        """Apply the operation decided for the current slot to the local copy. If it is this
        process's own operation, return its result to the caller.
        """
        if src == self.memory and self.phase == "proposing" and slot == self.slot:
            owner, number, f, value = operation
            self.state, result = services.applied(self.object, self.state, f, value)
            self.applied |= {owner: number}
            self.slot += 1
            self.output(Executed(slot, owner, number))
            if operation == self.asked:
                self.asked = None
                self.output(Returned(result))
            self.proceed()

    def __pane__(self) -> Pane:
        return Pane(
            self.phase,
            pending=self.asked and services.call_label(self.asked.f, self.asked.value),
            state=self.state,
            slot=self.slot,
            priority=self.priority(),
        )


class SharedMemory(Memory):
    """One register per process, and one consensus object per slot."""

    announce: Map[Pid, Operation] = Map()
    decided: Map[int, Operation] = Map()
    announced_at: Map[Pid, int] = Map()  # slots decided by then; only `wait_free` reads this

    @upon(Announce)
    def store(self, src: Pid, operation: Operation) -> None:
        """Write the caller's register."""
        self.announce |= {src: operation}
        self.announced_at |= {src: len(self.decided)}
        self.send(Announced(operation.number), to=src)

    @upon(Load)
    def load(self, src: Pid, owner: Pid) -> None:
        """Read a register."""
        self.send(Loaded(self.announce.get(owner)), to=src)

    @upon(Propose)
    def decide(self, src: Pid, slot: int, operation: Operation) -> None:
        """Handle a proposal for a slot: the first one wins, and is returned to every caller."""
        if slot not in self.decided:
            self.decided |= {slot: operation}
        self.send(Decided(slot, self.decided[slot]), to=src)

    def __pane__(self) -> Pane:
        done = set(self.decided.values())
        return Pane(
            "memory",
            slots=len(self.decided),
            winners=as_log(self.decided.values(), lambda operation: operation.owner),
            pending=as_list(pid for pid, op in self.announce.items() if op not in done),
        )


label_as(Operation, lambda op: f"{services.call_label(op.f, op.value)} by {op.owner}")
label_as(Announce, "{operation}")
label_as(Announced, "")
label_as(Load, "register of {owner}")
label_as(Loaded, "{operation}")
label_as(Propose, "#{slot} {operation}")
label_as(Decided, "#{slot} {operation}")
name_fields(Operation, f="function")

EXAMPLES: Map[Kind, tuple[Call, Call]] = Map(
    {
        "register": (Call("write", "A"), Call("read")),
        "counter": (Call("add", 1), Call("read")),
        "store": (Call("put", ("x", "A")), Call("get", "x")),
        "queue": (Call("enqueue", "A"), Call("dequeue")),
        "stack": (Call("push", "A"), Call("pop")),
        "lock": (Call("acquire", "A"), Call("acquire", "B")),
        "bank": (Call("transfer", ("a", "b", 60)), Call("read")),
        "log": (Call("append", "A"), Call("read")),
    }
)
"""An update of each object, and an operation that observes it."""


def setup(n: int = 2, object: Kind = "counter") -> Nodes:
    """Processes p1.. pn that share an object, and the memory M."""
    if n < 1:
        raise ValueError("at least one process is needed")
    processes = pids("p", n)
    return [*(Process(pid, object, "M", processes) for pid in processes), SharedMemory("M")]


def model(nodes: Nodes) -> Model:
    """Any number of processes may crash."""
    return Model(crashes=len(nodes) - 1, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """Each process updates the object and then observes it."""
    return [(node.pid, *EXAMPLES[node.object]) for node in nodes if isinstance(node, Process)]


demo = Demo(
    experiment="deliver p1's first Announce, then crash p1. Does its add take effect?",
    answer="Yes, as soon as p2 goes on. Slot 1 gives priority to p1, so p2 reads p1's register "
    "(rule 3), finds the add there, and helps by proposing it before its own (rule 4).",
    moves=[1, "crash p1", 10],
    lesson="uc_starvation",
)


linearizable = services.linearizable
exactly_once = services.exactly_once
answered = services.require_responses()
operations_over_time = services.operations_over_time


@always(label="Wait-freedom")
def wait_free(system: System) -> Verdict:
    """An operation is decided within n+1 slots of its announcement, even if its process stops."""
    bound = len(system.all(Process)) + 1
    for memory in system.all(SharedMemory):
        for pid, operation in memory.announce.items():
            lost = len(memory.decided) - memory.announced_at[pid]
            if lost >= bound and operation not in memory.decided.values():
                return Clash(f"the operation of {pid} has lost {lost} slots since its announcement")
    return True
