"""Describing changes: the difference for long collections, and one entry for nodes that agree."""

import pytest

from playground.protocol import Map, Record, Signed
from playground.protocol.display import label_as
from playground.text.delta import change_label, format_delta
from playground.views.step_summary import summarize_step
from tests.helpers import played

VALUES = tuple(f"value{n}" for n in range(6))
PAIRS = Map(dict.fromkeys(VALUES, 1))


@pytest.mark.parametrize(
    ("was", "now", "told"),
    [
        (frozenset(VALUES), frozenset(VALUES[1:]) | {"new"}, "+{new} -{value0}"),
        (PAIRS, PAIRS | {"value2": 2}, "+{value2:2} -{value2:1}"),
        (VALUES, (*VALUES, "new"), "+(new,)"),
        (VALUES, VALUES[2:], "-(value0,value1)"),
        (frozenset("a"), frozenset("ab"), ""),  # both can be read at a glance
        (VALUES, (), ""),
        (VALUES, VALUES[::-1], ""),
    ],
)
def test_a_long_collection_shows_added_and_removed_entries(
    was: object, now: object, told: str
) -> None:
    assert format_delta(was, now) == told


def test_what_a_tick_does_to_all_nodes_alike_is_reported_once() -> None:
    session = played("synchronous/om", "ask c Command value=ATTACK", "tick", "deliver *", "tick")
    *_, tick = session.past()
    assert summarize_step(tick) == "l1,l2,l3.r 1 → 2 · sends m4…m9"


class Task(Record):
    name: str
    tries: int


label_as(Task, "{name}")


def test_a_change_that_the_labels_omit_is_named() -> None:
    was, now = Map({"p1": Task("put", 1)}), Map({"p1": Task("put", 2)})
    assert change_label(was, now) == "p1:put (tries 1 → 2)"


def test_new_signed_statements_are_named_and_not_only_counted() -> None:
    old = frozenset(Signed(Task(f"task{n}", n), "r0") for n in range(3))
    new = {Signed(Task("put", 1), "r1"), Signed(Task("put", 1), "r2"), Signed(Task("get", 1), "r1")}
    assert change_label(old, old | new) == "+get by r1 +put by r1,r2"


def test_a_brief_label_shows_only_what_a_short_collection_has_gained() -> None:
    one, two = frozenset({"p1"}), frozenset({"p1", "p2"})
    assert change_label(one, two) == "{p1} → {p1,p2}"
    assert change_label(one, two, brief=True) == "+{p2}"
    assert change_label(two, one, brief=True) == "{p1,p2} → {p1}"
