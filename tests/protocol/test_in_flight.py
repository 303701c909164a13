"""Tests of properties that read messages in flight."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.core import Ask, World, begin, step
from playground.protocol import between
from playground.search import SearchError
from playground.session.schedule import FairSchedule
from tests.checking.model_checker.plain import explore
from tests.helpers import played

PLACE = "tests/protocol/examples/bank.py"
FILE = load(PLACE)
CONSERVED = FILE.property("conserved")


def begun() -> World:
    """Return the world after the workload: two equal transfers and an opposite one in flight."""
    nodes = FILE.setup({})
    world = begin(nodes, FILE.model(nodes), CONSERVED.sees)
    for pid, asked in FILE.workload(nodes):
        world = step(world, Ask(pid, asked))
    return world


def test_each_copy_is_listed_with_sender_and_receiver() -> None:
    found = begun().in_flight(CONSERVED.sees[0])
    assert [(src, dst, m.amount) for src, dst, m in found] == [
        ("b1", "b2", 3), ("b1", "b2", 3), ("b2", "b1", 5),
    ]  # fmt: skip


@pytest.mark.parametrize("faults", [Faults(), Faults(drops=1), Faults(duplicates=1)])
def test_a_search_sees_the_same_messages_as_the_core(faults: Faults) -> None:
    fails = bool(faults.drops or faults.duplicates)
    found = run(begun(), [CONSERVED], faults)
    assert (found.violation is not None) == fails
    plain = explore(begun(), [CONSERVED], faults)
    assert (plain.violation is not None) == fails
    if not fails:
        assert found.complete and found.states == plain.worlds == 6


def test_a_session_checks_the_property_after_every_step() -> None:
    run = played(PLACE, "ask b1 Send to=b2 amount=3")
    assert run.state.broken == ()
    for line in ("drop m1", "duplicate m1", "edit m1 amount=4"):
        run.execute(line)
        assert [b.property for b in run.state.broken] == ["conserved"]
        run.execute("undo")
    run.run(FairSchedule(), 10)
    assert run.state.broken == ()


def test_unbounded_duplicates_are_refused() -> None:
    with pytest.raises(SearchError, match="duplicates need a bound"):
        run(begun(), [CONSERVED], copies=True)
    moved = between(sees=[CONSERVED.sees[0]])(lambda before, after: True)
    with pytest.raises(SearchError, match="compares histories or messages in flight"):
        run(begun(), [moved])
