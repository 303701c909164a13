"""The end of a test, as in Maelstrom: the faults stop, time passes, and every node is asked.

It adapts to the program, so a saved counterexample that ends in `finish` still makes sense after a
fix. A counter may count a retransmitted add twice, so its nodes' timers fire once before the reads.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from typing import Literal, Protocol

from playground.core import Envelope
from playground.maelstrom.clients import GiveUp, Operation, Request
from playground.maelstrom.process import SECOND
from playground.maelstrom.workloads.base import History, Workload
from playground.protocol import Pid

RECOVERY_TIME = 10 * SECOND
"""How long Maelstrom waits before its final requests."""

PAUSES = (0, SECOND, 4 * SECOND, 5 * SECOND)
"""The time before each attempt, which adds up to RECOVERY_TIME. Most programs pass the first."""

TIMEOUT = 5 * SECOND
"""How long a client waits for an answer, as in Maelstrom."""

MAX_LAG = SECOND
MAX_HOLDUP = 2 * SECOND
"""If the machine has delayed messages, or kept a node from running, for longer than this, a missing
answer may not be the program's fault."""

FINAL_PROPERTIES = ("converged", "available", "quiescent")
"""The properties that only the end of a test decides."""

SHORT_RUN_LAGS = (0, 0, 2, 3)
"""How many old answers in a row seq-kv gives to each final read of a short run. Maelstrom's does
so at least once in 4 and in 8 times. Longer lags would fail programs that nearly always pass there.
"""

Staleness = Literal["any", "most", "none"]
"""How seq-kv answers during a request: as it likes; at first from as long ago as it may; or, like
lww-kv, always from its current state."""


class Abandoned(Exception):
    """A run was stopped before its final checks. The text says why, as a clause."""


def name_commonest(envelopes: Iterable[Envelope]) -> str:
    """Return the end of a sentence about too many messages, of which these are in flight."""
    [(kind, _)] = Counter(type(each.message).__name__ for each in envelopes).most_common(1)
    return f" (the commonest in flight was {kind})"


class CalmCluster(Protocol):
    """Nodes and their clients, on a network without faults."""

    @property
    def operations(self) -> History:
        """The clients' operations so far."""

    @property
    def has_timers(self) -> bool:
        """Whether the passing of time may change anything."""

    @property
    def stale_answers(self) -> int:
        """How often a service has answered from an earlier state."""

    def list_probing_clients(self) -> list[Pid]:
        """Return one client of each running node, those of the least informed nodes first."""

    def is_waiting(self, client: Pid) -> bool:
        """Return whether the client's last request has no answer."""

    def ask(self, client: Pid, request: Request | GiveUp, staleness: Staleness = "any") -> None:
        """Give a client an input."""

    def pass_time(self, span: int, until: Callable[[], bool] = ...) -> None:
        """Run all clocks together, and deliver messages."""

    def provoke_retransmissions(self) -> None:
        """Let the nodes' next timers fire."""


def settle(cluster: CalmCluster, workload: Workload, pauses: Sequence[int] = PAUSES) -> None:
    """Ask every node until its answer is right or its time is up. Raises Abandoned.

    Each attempt waits for its pause, and then reads at the nodes that have not been right yet, up
    to the first that is wrong. If no attempt is left, or time can change nothing, that node's
    client gives up. This marks its read as final, which `converged` and `available` then check.
    """
    if workload.fragile:  # a retransmission can spoil a state that is already right
        cluster.provoke_retransmissions()
    unconfirmed = cluster.list_probing_clients()
    for attempt, pause in enumerate(pauses, 1):
        cluster.pass_time(pause)
        for client in list(unconfirmed):
            if _probe(cluster, workload, client):
                unconfirmed.remove(client)
            elif attempt == len(pauses) or not cluster.has_timers:
                cluster.ask(client, GiveUp())
                return
            else:
                break
        if not unconfirmed:
            return


def _probe(cluster: CalmCluster, workload: Workload, client: Pid) -> bool:
    """Read at a client's node, and return whether the answer shows all that it should.

    The workload's `current` decides that. Its `is_answered` also accepts the errors that are
    regular answers. It has a `scan` if one request cannot read everything, as with Kafka's logs.
    """
    stale_answers = cluster.stale_answers
    last = _read(cluster, workload, client)
    if last.error and not workload.is_answered(last) and cluster.stale_answers > stale_answers:
        # It is right to refuse a request rather than to answer it from a stale state.
        last = _read(cluster, workload, client, "none")
    if last.outcome != "ok":
        return workload.is_answered(last)
    if workload.scan:  # a message only has to be returned to some client
        for other in sorted(cluster.list_probing_clients()):
            if other != client and not workload.current(last, cluster.operations):
                _read(cluster, workload, other)
    return bool(workload.current(last, cluster.operations))


def _read(
    cluster: CalmCluster, workload: Workload, client: Pid, staleness: Staleness = "most"
) -> Operation:
    """Send the probe, or the requests of a scan until one fails. Return the last operation."""
    scan = workload.scan(lambda: cluster.operations) if workload.scan else [workload.probe]
    for request in scan:
        cluster.ask(client, request, staleness)
        if staleness == "most":  # only the first request starts as far back as it may
            staleness = "any"
        cluster.pass_time(TIMEOUT, until=lambda: not cluster.is_waiting(client))
        if cluster.operations[-1].outcome != "ok":
            break
    return cluster.operations[-1]
