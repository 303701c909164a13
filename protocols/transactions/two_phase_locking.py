"""Two-phase locking: serializable transactions with shared and exclusive locks.

Promise  Serializability. Every operation gets a result, provided that clients end their
         transactions; a deadlock is broken by an abort.
Model    Asynchronous. Messages may be delayed, reordered and duplicated, but are not lost. No node
         crashes.
Rules    1. A transaction needs a shared lock (S) on a key to read it, and an exclusive lock (X) to
            write it.
         2. Locks of different transactions on one key conflict unless both are shared. A request
            waits while another transaction holds a conflicting lock.
         3. A transaction acquires no lock after releasing one. In this strict form, it holds all
            its locks until it commits or aborts.
         4. Writes are buffered. A commit writes them to disk together, and then releases the locks;
            an abort discards them.
         5. On a timeout, the database looks for a deadlock: a cycle of transactions that wait for
            each other, in the wait-for graph. It aborts the one that began to wait last.
Why      Of two conflicting transactions, the second waits for the first to end. The commit order is
         therefore an equivalent serial order.
Limits   Locks are on single keys, so there are no predicates and no phantoms. New readers may
         overtake a waiting writer, so an endless stream of them would starve it. No property
         checks that only a deadlock causes an abort, or that it causes only one.
Roles    db stores x, y and z, which start at 50. Each of the clients t1, t2, .. runs one
         transaction at a time: `Read` and `Write` inputs, then `Commit`. After an abort, its inputs
         fail up to the next `Commit`, and the user may then retry.
Changes  Writes are buffered until the commit, instead of being made in place and undone on abort.
Cost     2 messages and 2 delays for each operation, and 1 disk write for each commit.
Code     `Client` and the base class `BaseDatabase` are in `_database.py`.
Source   Berenson et al., "A Critique of ANSI SQL Isolation Levels" (1995), section 2.3, which
         credits the theorem to Eswaran, Gray, Lorie and Traiger (1976).
Aliases  2PL, strict 2PL, strict two-phase locking, pessimistic concurrency control
"""

from typing import Literal

from playground.protocol import pids, Model, Nodes, Pid, Record, Timer, upon
from playground.protocol.demos import Demo
from playground.protocol.display import OnDisk, Pane, as_list, label_as, phrase
from protocols.transactions import _database, _serializability
from protocols.transactions._database import KEYS, BaseDatabase, Client, Key, find_value
from protocols.transactions._serializability import Edge, find_cycle

Mode = Literal["S", "X"]


class DetectDeadlock(Timer):
    pass


class Lock(Record):
    client: Pid
    key: Key
    mode: Mode


class Database(BaseDatabase):
    """A database with a lock manager."""

    locks: frozenset[Lock] = frozenset()
    waiting: tuple[tuple[Lock, int], ...] = ()  # oldest first, each with the value to write

    def read(self, client: Pid, key: Key) -> None:
        """Read under a shared lock."""
        if self.acquire(Lock(client, key, "S")):
            super().read(client, key)

    def write(self, client: Pid, key: Key, value: int) -> None:
        """Write under an exclusive lock."""
        if self.acquire(Lock(client, key, "X"), value):
            super().write(client, key, value)

    def commit(self, client: Pid) -> None:
        """Commit, and only then release the locks."""
        super().commit(client)
        self.release(client)

    def find_blockers(self, wanted: Lock) -> set[Pid]:
        """Return the other holders of locks on the key, unless both locks are shared."""
        held = (lock for lock in self.locks if lock.key == wanted.key)
        return {lock.client for lock in held if "X" in (lock.mode, wanted.mode)} - {wanted.client}

    def acquire(self, lock: Lock, value: int = 0) -> bool:
        """Grant the lock and return True, or make the request wait."""
        if self.find_blockers(lock):
            self.waiting += ((lock, value),)
            self.set_timer(DetectDeadlock())
            return False
        self.locks |= {lock}
        return True

    def release(self, client: Pid) -> None:
        """Release all locks of a transaction that has ended, and retry the waiting requests."""
        self.locks = frozenset(lock for lock in self.locks if lock.client != client)
        waiting, self.waiting = self.waiting, ()
        self.cancel_timer(DetectDeadlock())
        for lock, value in waiting:
            if lock.client == client:
                continue
            if lock.mode == "S":
                self.read(lock.client, lock.key)
            else:
                self.write(lock.client, lock.key, value)

    def wait_for_graph(self) -> list[Edge]:
        """Return an edge from each waiting transaction to each one that blocks it."""
        wanted = (lock for lock, _ in self.waiting)
        return [(lock.client, b) for lock in wanted for b in sorted(self.find_blockers(lock))]

    @upon(DetectDeadlock)
    def break_deadlocks(self) -> None:
        """Break each cycle in the wait-for graph by aborting its most recent waiter."""
        while cycle := find_cycle(self.wait_for_graph()):
            victim = [lock.client for lock, _ in self.waiting if lock.client in cycle][-1]
            self.abort(victim, "deadlock")
            self.release(victim)

    def describe_locks(self, key: Key) -> str:
        held = [lock for lock in self.locks if lock.key == key]
        modes, clients = {lock.mode for lock in held}, {lock.client for lock in held}
        return " ".join([f"{max(modes)} lock", *sorted(clients)]) if held else ""

    def __pane__(self) -> Pane:
        rows = {
            k: OnDisk(phrase(str(find_value(self.log, k)), self.describe_locks(k))) for k in KEYS
        }
        return Pane("database").plus(**rows, waits=as_list(self.wait_for_graph(), "→".join))


label_as(Lock, "{mode}[{key}] {client}")


def setup(clients: int = 2) -> Nodes:
    """The clients t1.. and the database db."""
    if clients < 1:
        raise ValueError("clients must be at least 1")
    return [*(Client(pid, "db") for pid in pids("t", clients)), Database("db")]


def model(nodes: Nodes) -> Model:
    return Model(links=("duplicating", "reordering"))


workload = _database.workload
demo = Demo(
    experiment="drop db's ReadOk to t2, and go on. Can t1 write x while t2 is stuck?",
    answer=(
        "No. t2 keeps its shared lock on x until it commits or aborts (rule 3), and t1's write "
        "must wait for it (rule 2). Since t2 waits for no lock, there is no deadlock that db "
        "could break."
    ),
    moves=[2, "drop ReadOk db>t2", 4],
    lesson="2pl_deadlock",
)

serializable = _serializability.serializable
reads_valid = _serializability.reads_valid
results_correct = _serializability.results_correct
answered = _serializability.answered
history = _serializability.history
