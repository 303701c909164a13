"""A row that a card has reworded or removed still serves the files that name it."""

import pytest

from playground.protocol.display import Pane
from playground.session.playback.comparisons import parse_comparison
from playground.views.node_view import add_variables, node_view
from tests.helpers import played


@pytest.mark.parametrize(
    ("typed", "holds"), [("1:300", True), ("300 (tx 1)", True), ("1:200", False)]
)
def test_a_condition_quotes_either_wording(typed, holds):
    run = played("atm_bank", "ask atm Withdraw amount=300", "deliver m1")
    assert parse_comparison(run, "bank", "ledger", typed).holds(run.state) is holds


def test_a_removed_row_is_hidden_until_a_script_names_it():
    run = played("flood_set", "tick")
    assert parse_comparison(run, "p1", "round", "1 of 2").holds(run.state)
    view = node_view("p1", None, run.state)
    assert "round" not in [row.name for row in view.rows]
    [chosen] = add_variables([view], frozenset({"round"}))
    assert chosen.rows[-1].now == "1 of 2"
    assert chosen.rows[-1] in view.extra_rows


def test_a_subclass_can_keep_a_former_row():
    assert Pane(new=1).formerly(old=2).plus(own=3).only("old", "own").rows == {"old": 2, "own": 3}


def test_a_subclass_that_replaces_a_row_replaces_its_former_wording_too():
    assert Pane(votes="1/2").formerly(votes="one", old=2).plus(votes=1).former == {"old": 2}
