"""A row or a label that has been reworded or removed still serves the files that name it."""

from fractions import Fraction

import pytest

from playground.protocol import Role, layer
from playground.protocol.display import Pane, declared_pane, describe, label_as, layer_pane, pane_of
from playground.session.playback.comparisons import parse_comparison
from playground.session.playback.fields import list_rows
from playground.session.playback.shown_texts import is_in_either_wording
from playground.views.node_view import add_variables, node_view
from protocols.synchronous import sm
from protocols.timing import ntp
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


def copy_rows(pane):
    return Pane("loyal", **pane.rows)


def filter_rows(pane):
    return Pane(**{name: row for name, row in pane.rows.items() if name != "relays"})


def narrow_and_copy(pane):
    return Pane(**pane.only(*pane.rows).rows)


def add_a_row(pane):
    return Pane(**dict(pane.rows)).plus(own=1)


def index_a_removed_row(pane):
    return Pane("loyal", round=pane.rows["round"])


def get_a_removed_row(pane):
    return Pane(round=pane.rows.get("round"))


def delete_a_removed_row(pane):
    del pane.rows["round"]
    return pane


def replace_a_row(pane):
    pane.rows["round"] = "mine"
    return pane


def make_lieutenant(build):
    """Return a user's subclass whose pane is built from the inherited one, in its first round."""

    class Own(sm.Lieutenant):
        def __pane__(self):
            return build(super().__pane__())

    node = played("sm", "tick").world.nodes["l1"]
    return Own(**{name: getattr(node, name) for name in node.names()})


@pytest.mark.parametrize(
    "build",
    [copy_rows, filter_rows, narrow_and_copy, add_a_row, index_a_removed_row, get_a_removed_row],
)
def test_a_pane_that_is_built_from_inherited_rows_has_the_former_ones(build):
    assert list_rows(make_lieutenant(build), None)["round"] == 1


def test_a_pane_that_is_built_from_inherited_rows_shows_only_those_of_today():
    inherited = pane_of(played("sm", "tick").world.nodes["l1"])
    assert pane_of(make_lieutenant(copy_rows)).rows == inherited.rows


def test_a_former_row_that_a_subclass_omits_stays_away():
    assert "relays" not in list_rows(make_lieutenant(filter_rows), None)
    assert "round" not in declared_pane(make_lieutenant(delete_a_removed_row)).rows


def test_a_row_that_a_subclass_assigns_has_no_former_wording():
    assert list_rows(make_lieutenant(replace_a_row), None)["round"] == "mine"


def test_a_subclass_may_add_a_row_under_a_former_name():
    node = make_lieutenant(lambda pane: Pane(**pane.rows, round="mine"))
    assert list_rows(node, None)["round"] == "mine"


def test_a_row_that_never_existed_is_still_an_error():
    with pytest.raises(KeyError, match="ronud"):
        declared_pane(make_lieutenant(lambda pane: Pane(round=pane.rows["ronud"])))


def test_a_pane_that_is_built_from_the_rows_of_a_layer_has_the_former_ones():
    class Above(Role):
        below: Role = layer()

        def __pane__(self):
            return Pane(**layer_pane(self, "below").rows)

    node = Above("l1", below=played("sm", "tick").world.nodes["l1"])
    assert list_rows(node, None)["round"] == 1


ADDED = "leader * p1", "ask c1 Call f=add value=1", "run live 40"


@pytest.mark.parametrize(
    ("field", "typed", "holds"),
    [
        ("last", "c1:Reply #1 · 1", True),
        ("last", "c1:Reply result 1 · request #1", True),
        ("last[c1]", "Reply #1 · 1", True),
        ("last", "c1:Reply #1 · 2", False),
    ],
)
def test_a_condition_quotes_either_label_of_a_stored_message(field, typed, holds):
    run = played("state_machine", *ADDED)
    assert parse_comparison(run, "p1", field, typed).holds(run.state) is holds
    assert describe(run.world.nodes["p1"].last["c1"]) == "Reply result 1 · request #1"


@pytest.mark.parametrize("delay", ["10/3", "3.33"])
def test_a_sample_has_its_exact_delay_in_the_former_label(delay):
    sample = ntp.Sample(Fraction(0), Fraction(10, 3))
    assert is_in_either_wording(f"0 (delay {delay})", lambda: [describe(sample)])


def test_a_former_label_is_checked_like_the_present_one():
    with pytest.raises(TypeError, match="no field 'dleay'"):
        label_as(ntp.Sample, "{delay}", formerly="{dleay}")
