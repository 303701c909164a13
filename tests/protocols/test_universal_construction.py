"""The universal construction: any object, helping, and the cost of an operation."""

import pytest

from playground.protocol.services import OBJECTS, Call, understood
from playground.testing import Faults, load, simulate
from protocols.consensus.universal_construction import EXAMPLES
from tests.helpers import played
from tests.protocols.searches import search

NAME = "consensus/universal_construction"
FILE = load(NAME)


@pytest.mark.parametrize("kind", OBJECTS)
def test_it_implements_every_object(kind):
    assert all(understood(kind, *call) for call in EXAMPLES[kind])
    runs = simulate(FILE, runs=3, schedule="random", setup={"n": 3, "object": kind})
    assert not runs.violations and runs.verdicts()["answered"] == {"reached": 3}


def test_a_call_may_be_abandoned_at_any_point():
    asks = [("p1", Call("add", 1)), ("p1", Call("read")), ("p2", Call("read"))]
    found = search(FILE.module, faults=Faults(timers=0), asks=asks)
    found.check()
    assert found.complete


@pytest.mark.parametrize("n", [1, 2, 5])
def test_an_operation_takes_one_write_and_two_accesses_per_slot(n):
    lines = [line for i in range(n) for line in (f"ask p{i + 1} Call f=read", "finish")]
    done = [type(event.event).__name__ for event in played(NAME, *lines, setup={"n": n}).past()]
    slots = n * (n + 1) // 2  # each process replays the slots of those before it
    assert [done.count(kind) for kind in ("Announce", "Load", "Propose")] == [n, slots, slots]


@pytest.mark.parametrize("n", [2, 3, 5])
def test_the_bound_of_n_plus_one_slots_is_tight(n):
    read = "ask p2 Call f=read"
    too_late = [read, "run fifo 4", "ask p1 Call f=add value=1", "deliver Announce p1>M"]
    run = played(NAME, *too_late, "crash p1", "finish", *[read, "finish"] * n, setup={"n": n})
    assert run.world.nodes["M"].decided[n + 1].owner == "p1" and not run.state.broken


def test_a_call_made_during_a_read_is_announced_before_it_is_proposed():
    run = played(NAME, "ask p2 Call f=add value=1", "run fifo 3", "ask p2 Call f=read", "finish")
    memory = run.world.nodes["M"]
    assert list(memory.decided.values()) == [memory.announce["p2"]]


def test_a_call_is_unanswered_while_its_access_is_pending():
    run = played(NAME, "ask p1 Call f=read", "run fifo 5")
    assert run.verdicts()["answered"] == "open" and not any(r.reply for r in run.state.requests)
    run.execute("step")
    assert run.verdicts()["answered"] == "reached" and all(r.reply for r in run.state.requests)
