"""Facts about two-phase locking, optimistic validation and snapshot isolation."""

from itertools import permutations
from random import Random

import pytest

from playground.protocol import Pid, upon
from playground.session.state import cost
from playground.testing import Faults, load
from protocols.transactions import optimistic_concurrency, snapshot_isolation, two_phase_locking
from protocols.transactions._database import (
    INITIAL_VALUE,
    KEYS,
    Abort,
    Client,
    Committed,
    Returned,
    Write,
)
from protocols.transactions._serializability import operations
from tests.helpers import played
from tests.protocols.searches import search

LOCKING, OPTIMISTIC, SNAPSHOTS = "two_phase_locking", "optimistic_concurrency", "snapshot_isolation"
KINDS = {"r": "Read", "w": "Write", "c": "Commit"}

each_protocol = pytest.mark.parametrize("name", [LOCKING, OPTIMISTIC, SNAPSHOTS])


def run_history(name, history, **setup):
    """Run operations such as r1x, w2y and c1. Each write has a value of its own."""
    run = played(name, setup={"clients": 3, **setup})
    for value, (kind, client, *key) in enumerate(history.split()):
        fields = [f"key={k}" for k in key] + [f"value={value}"] * (kind == "w")
        run.execute(" ".join([f"ask t{client} {KINDS[kind]}", *fields]))
        while run.state.flights:
            run.execute("deliver *")
    return run


def states(run):
    return [run.world.nodes[pid].state for pid in ("t1", "t2", "t3")]


@pytest.mark.parametrize(
    ("history", "commits"),
    [
        pytest.param("r1x r2x w2x c2 w1x c1", (1, 1, 1), id="lost update"),
        pytest.param("r1x w2x w2y c2 r1y c1", (2, 1, 2), id="read skew"),
        pytest.param("r1x r2y w1y w2x c1 c2", (1, 1, 2), id="write skew"),
        pytest.param("w1x w2x c1 c2", (2, 2, 1), id="blind writes"),
        pytest.param("r1x r2x c1 c2", (2, 2, 2), id="readers"),
        pytest.param("w1x c1 r2x w2x c2", (2, 2, 2), id="serial"),
    ],
)
def test_each_protocol_aborts_only_for_its_own_kind_of_conflict(history, commits):
    runs = [run_history(name, history) for name in (LOCKING, OPTIMISTIC, SNAPSHOTS)]
    for run in runs:
        run.execute("finish")
    assert tuple(states(run).count("committed") for run in runs) == commits


@each_protocol
def test_a_transaction_reads_its_own_write_and_pays_two_messages_an_operation(name):
    run = run_history(name, "w1x r1x c1")
    assert run.world.nodes["t1"].reads == {"x": 0}
    assert (cost(run.state)["total"], cost(run.state)["stable_writes"]) == (6, 1)


def test_a_deadlock_of_three_aborts_only_the_last_to_wait():
    run = run_history(LOCKING, "w1x w2y w3z w3x w1y w2z c1 c2 c3")
    assert run.world.nodes["db"].wait_for_graph() == [("t3", "t1"), ("t1", "t2"), ("t2", "t3")]
    run.execute("finish")
    assert states(run) == ["committed", "aborted", "committed"]


def test_a_transaction_that_waits_outside_the_cycle_is_not_aborted():
    run = run_history(LOCKING, "w1x w2y w1y w2x r3x c1 c2 c3")
    run.execute("finish")
    assert states(run) == ["committed", "aborted", "committed"]


def test_the_rest_of_an_aborted_transaction_has_no_effect():
    run = run_history(LOCKING, "r1x r2x w1x w2x w2y c2 c1")
    run.execute("finish")
    assert [txn.client for txn in run.world.nodes["db"].log] == ["t1"]


def has_serial_order(run):
    """Decide from the clients' results alone whether some serial order explains every read."""
    told = run.world.told(operations)
    committed = [pid for pid, event in told if isinstance(event, Committed)]

    def explains(order):
        data = dict.fromkeys(KEYS, INITIAL_VALUE)
        for client in order:
            asked = [e for pid, e in told if pid == client and type(e).__name__ in KINDS.values()]
            results = (e for pid, e in told if pid == client and isinstance(e, Returned))
            for operation in asked[:-1]:
                if isinstance(operation, Write):
                    data[operation.key] = operation.value
                elif next(results).value != data[operation.key]:
                    return False
        return True

    return any(map(explains, permutations(committed)))


@pytest.mark.parametrize(
    ("name", "expected"), [(LOCKING, {True}), (OPTIMISTIC, {True}), (SNAPSHOTS, {True, False})]
)
def test_the_serialization_graph_agrees_with_trying_every_serial_order(name, expected):
    """The two agree because no write is blind: a transaction reads each key that it writes."""
    found = set()
    for seed in range(8):
        random = Random(seed)
        programs = {}
        for n in "123":
            first, second = random.sample(KEYS, 2)
            programs[n] = [f"r{n}{first}", f"r{n}{second}", f"w{n}{second}", f"c{n}"]
        turns = random.sample("123" * 4, 12)
        run = run_history(name, " ".join(programs[n].pop(0) for n in turns))
        run.execute("finish")
        assert (run.verdicts()["serializable"] == "holds") == has_serial_order(run), seed
        found.add(has_serial_order(run))
    assert found == expected


@each_protocol
def test_a_search_finds_write_skew_only_under_snapshot_isolation(name):
    run = played(
        name,
        "ask t1 Read key=x then Write key=y value=1 then Commit",
        "ask t2 Read key=y then Write key=x value=2 then Commit",
    )
    result = search(run.world, [load(name).property("serializable")], Faults(timers=2))
    assert (result.violation is not None) == (name == SNAPSHOTS)
    assert result.complete or name == SNAPSHOTS


def test_a_doomed_reader_under_snapshots_must_see_one_state_before_it_commits():
    doomed = "r1x w2x w2y c2 r1y"
    assert run_history(SNAPSHOTS, doomed).verdicts()["snapshot_reads"] == "holds"
    wrong = run_history(SNAPSHOTS, doomed, bug="reads_latest")
    assert wrong.verdicts()["snapshot_reads"] == "violated"


def test_own_writes_and_later_transactions_are_not_part_of_a_snapshot():
    run = run_history(SNAPSHOTS, "r1x w1y r1y w2x w2y c2 c1 r1x r1y c1 w2x c2 r1x")
    assert run.verdicts()["snapshot_reads"] == "holds"


# ---- planted mistakes


class HidesAborts(Client):
    @upon(Abort)
    def fail(self, src: Pid, seq: int, reason: str) -> None:
        self.state, self.queue = "aborted", ()


class ShortWriteLocks(two_phase_locking.Database):
    def write(self, client, key, value):
        super().write(client, key, value)
        self.locks -= {two_phase_locking.Lock(client, key, "X")}


class KeepsTheVictimsLocks(two_phase_locking.Database):
    def release(self, client):
        if any(txn.client == client for txn in self.log):
            super().release(client)
        else:
            self.waiting = tuple(each for each in self.waiting if each[0].client != client)


class ValidatesOnlyTheLastCommit(optimistic_concurrency.Database):
    def validate(self, txn):
        start = max(txn.start, len(self.log) - 1)
        return super().validate(type(txn)(txn.client, start, txn.reads, txn.writes))


LOST_UPDATE = "r1x r2x w1x w2x c1 c2"
MISTAKES = [
    (two_phase_locking, HidesAborts, "answered", LOST_UPDATE),
    (optimistic_concurrency, HidesAborts, "answered", LOST_UPDATE),
    (snapshot_isolation, HidesAborts, "answered", LOST_UPDATE),
    (two_phase_locking, KeepsTheVictimsLocks, "answered", LOST_UPDATE),
    (two_phase_locking, ShortWriteLocks, "serializable", "w1x w1y r2x c1 r2y c2"),
    (
        optimistic_concurrency,
        ValidatesOnlyTheLastCommit,
        "serializable",
        "r1x w2x c2 w3y c3 w1x c1",
    ),
]


@pytest.mark.parametrize(("module", "role", "name", "history"), MISTAKES)
def test_a_property_fails_under_a_planted_mistake(module, role, name, history, monkeypatch):
    def judge():
        run = run_history(module.__name__.rpartition(".")[-1], history)
        run.execute("finish")
        return run.verdicts()[name]

    assert judge() in ("holds", "reached")
    monkeypatch.setattr(module, role.__base__.__name__, role)
    assert judge() in ("violated", "blocked")
