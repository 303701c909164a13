"""Tests that no kind of action is silently ignored by walks or by the renaming of nodes."""

from fractions import Fraction

import pytest

from playground.checking.model_checker.engine import run
from playground.checking.model_checker.random_runs.walk import walk
from playground.checking.model_checker.result import format_action
from playground.checking.model_checker.symmetry.renaming import rename_action
from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Forge,
    Heal,
    Recover,
    Replay,
    SetClock,
)
from playground.protocol import Message
from playground.protocol.detector import Appoint
from playground.search import Faults, SearchError
from tests.checking.model_checker.models import paxos

SWAP = {"a1": "a2", "a2": "a1"}


class Hello(Message):
    who: str


@pytest.mark.parametrize("search", [run, walk])
@pytest.mark.parametrize("action", [Cut(frozenset({("a1", "a2")})), Heal()])
def test_an_action_that_a_search_cannot_take_is_refused(search, action) -> None:
    with pytest.raises(SearchError, match="a search can't take the action"):
        search(paxos(), faults=Faults(extra=(action,)))


@pytest.mark.parametrize("kind", [Deliver, Drop, Duplicate, Replay, Forge])
def test_an_action_on_a_message_is_renamed(kind) -> None:
    renamed = rename_action(kind(Envelope("a1", "p1", Hello("a2"))), SWAP)
    assert renamed == kind(Envelope("a2", "p1", Hello("a1")))


@pytest.mark.parametrize(
    ("kind", "rest"), [(Crash, 1), (Recover, True), (Corrupt, None), (SetClock, Fraction(2))]
)
def test_an_action_on_a_node_is_renamed(kind, rest) -> None:
    assert rename_action(kind("a1", rest), SWAP) == kind("a2", rest)


def test_an_input_keeps_the_member_that_it_names() -> None:
    ask = Ask("p1", Appoint("a1"))
    assert rename_action(ask, SWAP) == ask


@pytest.mark.parametrize(
    ("action", "expected"),
    [
        (SetClock("a1", Fraction(3, 2)), "clock a1 rate=3/2"),
        (SetClock("a1", offset=-5), "clock a1 offset=-5"),
        (SetClock("a1", Fraction(2), 0), "clock a1 rate=2 offset=0"),
        (SetClock("a1", strobe=True), "clock a1 strobe"),
    ],
)
def test_a_change_of_a_clock_is_formatted_with_what_it_sets(action, expected) -> None:
    assert format_action(action) == expected
