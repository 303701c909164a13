"""Each checker accepts legal histories and rejects illegal ones.  The tests play the nodes."""

from typing import Any

import pytest

from playground.cli import node as node_command
from playground.core import Ask, Deliver, Envelope, Replay, begin, step
from playground.maelstrom.clients import GiveUp, Request, history, make_client_role
from playground.maelstrom.definition import (
    availability_property,
    misbehaviour,
    neighbours,
    well_behaved,
)
from playground.maelstrom.messages import from_body
from playground.maelstrom.workloads import WORKLOADS, counters, kafka, lin_kv, select_workload, sets
from playground.maelstrom.workloads.echo import Echo
from playground.maelstrom.workloads.transactions import Txn
from playground.maelstrom.workloads.unique_ids import Generate
from playground.protocol import Map, Role

FINAL = "final"


def violated(name: str, *events: Any) -> dict[str, str]:
    """Check a history of events (client, request), (client, request, reply), (client, reply) and
    (client, FINAL).  A reply is the fields of a success, or an error code."""
    workload = WORKLOADS[name]
    role = make_client_role(workload.requests)
    nodes = [Role("n1"), role("c1", "n1"), role("c2", "n1")]
    world = begin(nodes, observed=[history, misbehaviour])
    for pid, *parts in events:
        for part in parts:
            if isinstance(part, Request) or part == FINAL:
                world = step(world, Ask(pid, GiveUp() if part == FINAL else part))
                continue
            number, request = min(world.nodes[pid].pending.items())
            body = {"type": f"{request.__type__}_ok", "in_reply_to": number}
            body |= {"type": "error", "code": part} if isinstance(part, int) else part
            envelope = Envelope("n1", pid, from_body(body))
            world = step(step(world, Replay(envelope)), Deliver(envelope))
    verdicts = {
        p.name: p(world)
        for p in (*workload.properties, availability_property(workload), well_behaved)
    }
    return {name: str(verdict) for name, verdict in verdicts.items() if not verdict}


def broadcast(*replies: Any, read: Any) -> list[Any]:
    return [
        ("c1", sets.Broadcast(1), *replies),
        ("c2", sets.ReadMessages(), {"messages": read}, FINAL),
    ]


def counted(value: int, *replies: Any) -> list[Any]:
    adds = [("c1", counters.Add(2), {}), ("c1", counters.Add(-5), *replies)]
    return [*adds, ("c2", counters.Read(), {"value": value}, FINAL)]


def written(*replies: Any, read: Any) -> list[Any]:
    return [("c1", lin_kv.Write(0, 1), *replies), ("c2", lin_kv.Read(0), read)]


def sent(*offsets: int) -> list[Any]:
    return [("c1", kafka.Send("k", 10 + i), {"offset": o}) for i, o in enumerate(offsets)]


def polled(start: int, *entries: list[int]) -> Any:
    return "c2", kafka.Poll(Map({"k": start})), {"msgs": {"k": list(entries)}}


def listed(offset: int) -> Any:
    return "c2", kafka.ListCommittedOffsets(("k",)), {"offsets": {"k": offset}}


def txn(client: str, operations: str, error: int | None = None) -> Any:
    """For example "r0=- w0=1"."""
    done = [[w[0], int(w[1]), None if w[3] == "-" else int(w[3:])] for w in operations.split()]
    request = Txn(tuple((f, key, value if f == "w" else None) for f, key, value in done))
    return client, request, {"txn": done} if error is None else error


COMMIT = "c2", kafka.CommitOffsets(Map({"k": 0})), {}
RU, RC, SERIAL = (
    f"txn-rw-register/{x}" for x in ("read-uncommitted", "read-committed", "serializable")
)
STALE = [txn("c1", "w0=1"), txn("c2", "r0=-")]
SKEW = [txn("c1", "r0=- w1=1"), txn("c2", "r1=- w0=2")]
ABORTED = [txn("c1", "w0=1", error=30), txn("c2", "r0=1")]
IMPOSSIBLE_READS = {
    "w0=1 r0=-": "in that transaction",
    "r0=5": "nobody wrote",
    "r0=1 w0=1": "before it wrote",
}

LEGAL = [
    ("echo", [("c1", Echo((1, "a")), {"echo": [1, "a"]})]),
    ("unique-ids", [("c1", Generate(), {"id": 1}), ("c2", Generate(), {"id": "1"})]),
    ("broadcast", broadcast({}, read=[1])),
    ("broadcast", broadcast(read=None)),
    ("broadcast", broadcast(13, read=[1])),
    ("broadcast", [("c1", sets.Broadcast(1), {}), ("c2", sets.ReadMessages(), {"messages": []})]),
    ("pn-counter", counted(-3, {})),
    ("pn-counter", counted(2, 0)),
    ("pn-counter", counted(-3, 1000)),
    ("lin-kv", written({}, read={"value": 1})),
    ("lin-kv", written(0, read={"value": 1})),
    ("lin-kv", written(0, read=20)),
    ("lin-kv", [("c1", lin_kv.Read(0), 20, FINAL)]),
    ("kafka", [*sent(3, 7), polled(0, [3, 10]), polled(4, [7, 11]), polled(0)]),
    ("kafka", [*sent(0, 1), COMMIT, listed(0), listed(1)]),
    ("g-set", [("c1", sets.Read(), {"value": None, "msg_id": 7}, FINAL)]),
    (RU, ABORTED),
    *((RC, [txn("c1", steps)]) for steps in IMPOSSIBLE_READS),
    (RC, SKEW),
    (SERIAL, STALE),
    ("txn-rw-register", [txn("c1", "w0=1 r0=1"), txn("c2", "r0=1")]),
]

ILLEGAL = [
    ("echo", [("c1", Echo(1), {"echo": True})], "echoed", "sent 1 and got true"),
    ("echo", [("c1", Echo(1), {})], "well_behaved", 'has no "echo"'),
    ("echo", [("c1", Echo(1), {"type": "echo"})], "well_behaved", "should be echo_ok or error"),
    ("echo", [("c1", Echo(1), {"in_reply_to": None})], "well_behaved", '"in_reply_to"'),
    ("echo", [("c1", Echo(1), {"echo": 1, "src": "n1"})], "well_behaved", 'has the key "src"'),
    ("echo", [("c1", Echo(1), {"echo": 1, "msg_id": None})], "well_behaved", '"msg_id"'),
    ("echo", [("c1", Echo(1), {"echo": 1}, Echo(2), 13)], "echoed", "sent 2 and got crash"),
    ("echo", [("c1", Echo(1), FINAL)], "available", "no answer"),
    ("echo", [("c1", Echo(1), 10, FINAL)], "available", "not-supported"),
    ("unique-ids", [(c, Generate(), {"id": [1]}) for c in ("c1", "c2")], "unique", "both got"),
    ("broadcast", broadcast({}, read=[]), "converged", "lacks 1"),
    ("broadcast", broadcast({"message": 1}, read=[1]), "well_behaved", 'has the key "message"'),
    (
        "broadcast",
        broadcast(13, sets.ReadMessages(), {"messages": [1]}, read=[]),
        "converged",
        "lacks 1, which c1 had read",
    ),
    ("broadcast", broadcast({}, read=[1, True]), "no_creation", "read true"),
    ("broadcast", broadcast({}, read=[1, 2]), "no_creation", "nobody submitted"),
    ("broadcast", broadcast(11, read=[1]), "no_creation", "definitely refused"),
    ("broadcast", [("c2", sets.ReadMessages(), {"messages": 1})], "well_behaved", "an array"),
    (
        "g-set",
        [("c1", sets.Add(1), {}), ("c2", sets.Read(), {"value": []}, FINAL)],
        "converged",
        "lacks",
    ),
    (
        "g-counter",
        [("c1", counters.Add(1), {}), ("c2", counters.Read(), {"value": 2}, FINAL)],
        "converged",
        "is 2",
    ),
    ("pn-counter", counted(2, {}), "converged", "sum to -3"),
    ("pn-counter", counted(-3, 14), "converged", "sum to 2"),
    ("pn-counter", counted(0, 0), "converged", "no unanswered adds"),
    ("lin-kv", written({}, read=20), "linearizable", "read nothing"),
    ("lin-kv", written(11, read={"value": 1}), "linearizable", "read 1"),
    (
        "lin-kv",
        [("c1", lin_kv.Write(0, 1), {}), ("c2", lin_kv.Cas(0, 2, 3), {})],
        "linearizable",
        "2",
    ),
    # The definite error arrives after the client has moved on.
    (
        "lin-kv",
        [("c1", lin_kv.Write(0, 1), lin_kv.Read(0), 14, {"value": 1})],
        "linearizable",
        "read 1",
    ),
    ("kafka", [*sent(0), polled(0, [0, 99])], "consistent_offsets", "holds both"),
    ("kafka", [*sent(0), polled(0, [0, 10], [1, 10])], "consistent_offsets", "duplicated"),
    ("kafka", [polled(0, [0, 10]), *sent(0)], "consistent_offsets", "before it was sent"),
    ("kafka", [polled(0, [0, 10])], "consistent_offsets", "never sent"),
    ("kafka", [*sent(0, 1), polled(0, [1, 11])], "no_lost_write", "skipped 10"),
    ("kafka", [*sent(0), polled(1, [0, 10])], "monotonic_offsets", "start at 1"),
    ("kafka", [*sent(0, 1), polled(0, [1, 11], [0, 10])], "monotonic_offsets", "after 1"),
    ("kafka", [*sent(0, 1), (*polled(0, [0, 10]), FINAL)], "converged", "no poll returned 11"),
    ("kafka", sent(1, 0), "monotonic_offsets", "then at 0"),
    ("kafka", [*sent(0, 1, 2), COMMIT, listed(2)], "safe_commits", "nobody committed offset 1"),
    (RU, [txn("c1", "r0=2 w0=1"), txn("c2", "r0=1 w0=2")], "read_uncommitted", "G0"),
    (RC, ABORTED, "read_committed", "G1a"),
    (RC, [txn("c1", "w0=1 w0=2"), txn("c2", "r0=1")], "read_committed", "G1b"),
    (RC, [txn("c1", "w0=1 r1=2"), txn("c2", "w1=2 r0=1")], "read_committed", "G1c"),
    (SERIAL, SKEW, "serializable", "order"),
    ("txn-rw-register", STALE, "strict_serializable", "read nothing"),
    (RC, [("c1", Txn((("w", 0, 1),)), {"txn": []})], "well_behaved", "the request's operations"),
]


@pytest.mark.parametrize(("workload", "events"), LEGAL)
def test_a_legal_history_passes(workload: str, events: list[Any]) -> None:
    assert violated(workload, *events) == {}


@pytest.mark.parametrize(("workload", "events", "name", "why"), ILLEGAL)
def test_an_illegal_history_violates_its_property(
    workload: str, events: list[Any], name: str, why: str
) -> None:
    found = violated(workload, *events)
    assert list(found) == [name]
    assert why in found[name]


@pytest.mark.parametrize(("steps", "why"), IMPOSSIBLE_READS.items())
def test_an_impossible_read_is_not_serializable(steps, why):
    found = violated(SERIAL, txn("c1", steps))
    assert why in found["read_uncommitted"] and "serializable" in found


@pytest.mark.parametrize(
    ("models", "level"),
    [
        ("read-committed", RC),
        ("read-uncommitted, serializable,read-committed", SERIAL),
        ("PL-1", RU),
    ],
)
def test_the_strongest_consistency_model_selects_the_workload(models, level):
    assert select_workload("txn-rw-register", models) == level


@pytest.mark.parametrize(
    ("name", "models", "why"),
    [
        ("txn-rw-register", "snapshot-isolation", "cannot check .*'snapshot-isolation'; choose"),
        ("txn-rw-register", "", "cannot check"),
        ("kafka", "serializable", "kafka has no consistency models"),
        ("txn", "serializable", "unknown workload"),
        (RC, "serializable", "contradicts"),
    ],
)
def test_a_consistency_model_that_cannot_be_checked_is_refused(name, models, why):
    with pytest.raises(ValueError, match=why):
        select_workload(name, models)


def test_every_checker_is_seen_to_fail() -> None:
    names = {p.name for workload in WORKLOADS.values() for p in workload.properties}
    assert names <= {name for _, _, name, _ in ILLEGAL}


def test_the_command_line_offers_every_workload() -> None:
    assert set(node_command.WORKLOADS) == {name.partition("/")[0] for name in WORKLOADS}


def test_the_default_topology_is_maelstroms_grid() -> None:
    assert neighbours(tuple("abcde"), "grid") == {
        "a": ("b", "d"),
        "b": ("a", "c", "e"),
        "c": ("b",),
        "d": ("a", "e"),
        "e": ("b", "d"),
    }
