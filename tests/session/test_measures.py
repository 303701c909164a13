"""Facts about measures, and about simulations of several set-ups."""

import re
from fractions import Fraction

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.core import begin
from playground.core.errors import MeasureFailed
from playground.core.monitor import evaluate_measure
from playground.protocol import measure, outputs
from playground.protocol.consensus import Decided
from playground.session.simulate import Plan, simulate
from playground.session.simulate_setups import variations
from playground.session.statistics import MAX_BINS, histogram
from playground.text.errors import BadInput
from tests.cli.conftest import cli as cli
from tests.cli.running import Cli

PAXOS = load("consensus/paxos")
DUEL = ("p1 Propose value=A", "p2 Propose value=B")


def test_paxos_takes_one_round_alone_and_more_in_a_duel() -> None:
    assert simulate(Plan(PAXOS)).measures() == {"rounds": {"min": 1, "median": 1, "max": 1}}
    duels = simulate(Plan(PAXOS, asks=DUEL, policy="random"), runs=20)
    assert max(duels.numbers("rounds")) > 1 and len(duels.numbers("rounds")) == 20


def test_costs_can_be_looked_at_like_measures() -> None:
    summary = simulate(Plan(PAXOS))
    assert [*map(summary.numbers, ("messages", "delays", "Prepare"))] == [[15], [5], [3]]
    with pytest.raises(BadInput, match="did you mean rounds"):
        summary.numbers("round")


def test_a_measure_may_return_nothing_or_several_numbers_but_no_text() -> None:
    world = begin(PAXOS.setup())
    for told, numbers in ((None, ()), (3, (3,)), ([1, Fraction(1, 2)], (1, Fraction(1, 2)))):
        assert evaluate_measure(measure()(lambda _, told=told: told), world) == numbers
    with pytest.raises(MeasureFailed, match="'many', which is not a number"):
        evaluate_measure(measure()(lambda _: ["many"]), world)


def test_a_measure_sees_only_what_it_names() -> None:
    world = begin(PAXOS.setup(), observed=[outputs(Decided)])
    with pytest.raises(MeasureFailed, match="not in its `sees`"):
        evaluate_measure(measure()(lambda system: len(system.seen(outputs(Decided)))), world)


numbers = st.lists(st.integers(-99, 9999) | st.fractions(0, 50), max_size=40)


@settings(max_examples=50)
@given(st.lists(numbers, min_size=1, max_size=3))
def test_each_number_is_in_one_bar(series: list[list[Fraction | int]]) -> None:
    bars = histogram(series)
    assert [sum(bar.counts[i] for bar in bars) for i in range(len(series))] == [*map(len, series)]
    assert len(bars) <= MAX_BINS + 1


def test_what_varies_is_listed_or_all_that_there_is() -> None:
    plan = Plan(PAXOS)
    assert list(variations(plan, "acceptors=3,5")) == ["acceptors=3", "acceptors=5"]
    assert list(variations(plan, "colocated")) == ["colocated=false", "colocated=true"]
    assert len(variations(plan, "bug")) == 1 + len(PAXOS.bugs)
    for vary, said in (
        ("acceptors", "needs values"),
        ("acceptors=", "needs values"),
        ("acceptors=3,(4", "comma-separated"),
        ("acceptor", "did you mean acceptors"),
    ):
        with pytest.raises(BadInput, match=said):
            variations(plan, vary)
    with pytest.raises(BadInput, match="acceptors is given to both"):
        variations(Plan(PAXOS, {"acceptors": 3}), "acceptors=3,5")


def test_setups_stand_beside_each_other(cli: Cli) -> None:
    vary = ("simulate", "paxos", "--vary", "acceptors=3,5", "--histogram", "messages")
    told = cli(*vary).out
    assert re.search(r"\(decided\) +reached +reached", told)
    assert "rounds               1            1" in told
    found = cli(*vary, "--json").json["setups"]
    assert found["acceptors=5"]["cost"]["total"] == 25
    assert found["acceptors=5"]["histograms"] == {"messages": [[25, 1]]}
