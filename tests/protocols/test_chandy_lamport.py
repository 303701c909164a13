"""Facts about distributed snapshots."""

from types import SimpleNamespace
from typing import Any

import pytest

from playground.protocol import Map, upon
from playground.session.state import cost
from playground.testing import BadInput, Faults, load, simulate
from playground.values import replace
from protocols.coordination import chandy_lamport as cl
from tests.helpers import played, session
from tests.protocols.planting import list_mechanisms, notice
from tests.protocols.searches import search

NAME = "coordination/chandy_lamport"
TWO = [("p1", cl.Pay("p2", 10)), ("p1", cl.Snapshot()), ("p2", cl.Snapshot())]


@pytest.mark.parametrize(
    ("asks", "setup", "states"),
    [
        pytest.param(None, {}, 817, id="three accounts"),
        pytest.param(TWO, {"n": 2}, 95, id="two snapshots"),
        pytest.param(TWO[:2], {"n": 2, "carried": True}, 547, id="over a transport"),
    ],
)
def test_no_run_breaks_a_property(asks: Any, setup: dict[str, Any], states: int) -> None:
    found = search(cl, faults=Faults(timers=1), setup=setup, asks=asks)
    found.check()
    assert found.states == states


def test_the_same_protocol_works_over_a_transport_that_loses_a_third() -> None:
    setup = {"carried": True}
    summary = simulate(load(NAME), 10, setup=setup, schedule="random", loss=0.3, duplicate=0.1)
    words = summary.verdicts()
    assert words["finished"] == {"reached": 10} and words["conserved"] == {"holds": 10}


@pytest.mark.parametrize("n", [2, 3, 5])
def test_it_takes_one_marker_for_each_channel_and_2_delays(n: int) -> None:
    run = played(NAME, "ask p1 Snapshot", "finish", setup={"n": n})
    spent = cost(run.state)
    assert (spent["total"], spent["delays"]) == (n * (n - 1), 2)


def test_nobody_pays_what_it_has_not_got() -> None:
    run = played(NAME, "ask p1 Pay to=p2 amount=101", "ask p1 Pay to=p1 amount=1")
    assert len(run.world.network) == 0


def test_nobody_begins_with_debts() -> None:
    with pytest.raises(BadInput, match="n must be at least 2, and money must not be negative"):
        session(NAME, {"money": -1})


def test_a_snapshot_that_is_asked_for_twice_is_taken_once() -> None:
    assert len(played(NAME, "ask p1 Snapshot", "ask p1 Snapshot").state.flights) == 2


# ---- planted mistakes


class RecordsOpeningBalance(cl.Account):
    def record(self, snapshot):
        self.recordings |= {snapshot: cl.Recording(100, Map(), Map(), frozenset(self.others))}
        self.send(cl.Marker(snapshot), to=self.others)


class PaysWithoutDebit(cl.Account):
    @upon(cl.Pay)
    def pay(self, to, amount):
        super().pay(to, amount)
        self.balance += amount


@pytest.mark.parametrize("carried", [False, True])
@pytest.mark.parametrize(
    ("wrong", "broken"),
    [(RecordsOpeningBalance, "records_current"), (PaysWithoutDebit, "conserved")],
)
def test_a_consistent_snapshot_that_is_stale_or_too_rich_is_noticed(wrong, broken, carried) -> None:
    script = "ask p1 Pay to=p2 amount=10; run fifo 5; ask p1 Snapshot; finish"
    assert notice(NAME, wrong, script, carried=carried) == {broken}


class RecordsOnEveryMarker(cl.Account):
    @upon(cl.Marker)
    def mark(self, src, snapshot):
        self.record(snapshot)
        self.close(snapshot, frozenset({src}))


def test_a_node_that_records_on_every_marker_is_noticed() -> None:
    assert notice(NAME, RecordsOnEveryMarker, "ask p1 Snapshot; run fifo 6") == {"records_current"}


def test_the_checks_of_the_mechanism_spare_another_design():
    script = "ask p1 Snapshot; run fifo 6"
    assert "records_current" in list_mechanisms("chandy_lamport", RecordsOnEveryMarker, script)


def test_the_order_of_observed_facts_does_not_choose_between_two_recordings() -> None:
    facts = played("chandy_lamport", "ask p1 Snapshot", "finish").world.seen(cl.recorded)
    fact = min(facts, key=repr)
    pid, (snapshot, state) = fact
    again = pid, cl.Recorded(snapshot, replace(state, balance=7))

    def choose(*facts: Any) -> Any:
        return cl.complete(SimpleNamespace(seen=lambda _: facts, all=lambda _: [pid]))

    assert choose(fact, again) == choose(again, fact) != {}
