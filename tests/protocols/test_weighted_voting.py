"""Facts about weighted voting: who is served, and what it costs."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.search.find import find_violation
from playground.search.inputs import parse_inputs
from playground.search.options import SearchOptions
from playground.session.state import cost
from playground.text.errors import BadInput
from tests.helpers import played, session

NAME = "registers/weighted_voting"


@pytest.mark.parametrize("n", [1, 3, 6])
def test_a_read_costs_half_of_what_a_write_costs(n: int) -> None:
    run = played(NAME, "ask r1 Read", "finish", setup={"votes": (1,) * n})
    assert (cost(run.state)["total"], cost(run.state)["first_decision"]) == (2 * n, 2)
    run = played(NAME, "ask w1 Write value=A", "finish", setup={"votes": (1,) * n})
    assert (cost(run.state)["total"], cost(run.state)["first_decision"]) == (4 * n, 4)


def test_quorums_that_may_miss_each_other_are_refused() -> None:
    with pytest.raises(BadInput, match="so that quorums intersect"):
        session(NAME, {"votes": (1, 1, 1), "r": 1, "w": 2})


@settings(max_examples=13, deadline=None)
@given(st.data())
def test_who_has_the_votes_within_reach_is_served(data: st.DataObject) -> None:
    votes = tuple(data.draw(st.lists(st.integers(1, 3), min_size=2, max_size=4)))
    run = session(NAME, {"votes": votes})
    down = data.draw(st.sets(st.integers(1, len(votes))))
    for number in down:
        run.say(f"crash S{number}")
    run.say("ask w1 Write value=A")
    run.say("finish")
    up = sum(share for number, share in enumerate(votes, 1) if number not in down)
    assert (run.verdicts()["answered"] == "reached") == (up > sum(votes) // 2)


@pytest.mark.parametrize(
    ("votes", "states"), [((2, 1), 1_791), pytest.param((1, 1, 1), 21_255, marks=pytest.mark.slow)]
)
def test_a_read_returns_the_last_write_or_one_that_is_under_way(
    votes: tuple[int, ...], states: int
) -> None:
    run = session(NAME, {"votes": votes})
    options = SearchOptions(asks=parse_inputs(run, ["w1 Write value=A", "r1 Read"]), timers=0)
    result = find_violation(run, options).result
    assert (result.complete, result.violation, result.states) == (True, None, states)


def test_a_writer_that_repeats_its_query_stores_nothing_yet() -> None:
    run = played(NAME, "ask w1 Write value=A", "fire w1 Again")
    assert cost(run.state)["messages"] == {"Query": 6}
