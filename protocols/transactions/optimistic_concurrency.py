"""Optimistic concurrency control: transactions run without locks and are validated at commit.

Promise  Serializability. Every operation gets a result, but a transaction that conflicts with a
         committed one is aborted, and may be aborted again each time it is retried.
Model    Asynchronous. Messages may be delayed, reordered and duplicated, but are not lost. No node
         crashes.
Rules    1. A transaction begins when its first request reaches the database, which notes how many
            transactions have committed. Requests are numbered, and duplicates are ignored.
         2. In the read phase, a read returns the transaction's own write of that key. If there is
            none, it returns the latest committed value, and the key joins the read set.
         3. A write goes to a private copy. Nothing is locked.
         4. On CommitReq, the database validates the transaction. It answers Abort, and discards the
            writes, if a transaction that committed since this one began wrote a key in its read
            set.
         5. Otherwise the write phase installs the writes on disk, and the database answers
            CommitOk. Validation and the write phase are one atomic step.
Why      If a transaction passes rule 4, all its reads are still current, as if it ran entirely at
         the moment of its commit. No other commit can come between its validation and its writes
         (rule 5), which the paper calls serial validation.
Limits   A transaction that will fail validation may read inconsistent values until then, so the
         protocol is not opaque. Unlike in the paper, reading its own write adds nothing to its read
         set, and a starving transaction gets no special treatment. No operation waits for another
         transaction, and only a conflict causes an abort, but no property checks either.
Roles    db stores x, y and z, which start at 50. Each of the clients t1, t2, .. runs one
         transaction at a time: `Read` and `Write` inputs, then `Commit`. After an abort, its inputs
         fail up to the next `Commit`, and the user may then retry.
Cost     2 messages and 2 delays for each operation, and 1 disk write for each commit.
Code     `Client` and the base class `BaseDatabase` are in `_database.py`.
Source   Kung and Robinson, "On Optimistic Methods for Concurrency Control" (1981), sections 2 to 4.
Aliases  OCC, optimistic concurrency control, optimistic validation, Kung-Robinson
"""

from playground.protocol import pids, Model, Nodes
from playground.protocol.demos import Demo
from playground.protocol.display import Pane
from protocols.transactions import _database, _serializability
from protocols.transactions._database import BaseDatabase, Client, Transaction


class Database(BaseDatabase):
    """A database with serial validation. The paper's counter tnc is the length of the log."""

    def validate(self, txn: Transaction) -> str | None:
        """A transaction is invalid if the write set of one with a number from start tn + 1 to
        finish tn intersects its read set (section 4, tend).
        """
        read_set = {key for key, _ in txn.reads}
        for other in self.log[txn.start :]:
            if conflicts := read_set & other.writes.keys():
                return f"{other.client} wrote {min(conflicts)}"
        return None

    def __pane__(self) -> Pane:
        return super().__pane__().plus(commits=len(self.log))


def setup(clients: int = 2) -> Nodes:
    """The clients t1.. and the database db."""
    if clients < 1:
        raise ValueError("clients must be at least 1")
    return [*(Client(pid, "db") for pid in pids("t", clients)), Database("db")]


def model(nodes: Nodes) -> Model:
    return Model(links=("duplicating", "reordering"))


workload = _database.workload
demo = Demo(
    experiment="hold (`h`) t1's CommitReq until t2 commits, then release it. Who aborts?",
    answer=(
        "t1. Nothing is locked (rule 3), so t2 is free to commit first. t1 then fails validation, "
        "because t2 has written x, which t1 has read (rule 4). Otherwise t1 would overwrite t2's "
        "update."
    ),
    moves=[8, "hold CommitReq t1>db", 6, "release CommitReq t1>db", 2],
    lesson="occ_starvation",
)

serializable = _serializability.serializable
reads_valid = _serializability.reads_valid
results_correct = _serializability.results_correct
answered = _serializability.answered
history = _serializability.history
