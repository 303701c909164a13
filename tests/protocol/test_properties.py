"""Tests of verdicts that explain a violation."""

from itertools import permutations

from playground.protocol import at_most_one_per


def test_a_clash_does_not_depend_on_the_order_of_the_facts() -> None:
    facts = [(2, "p1", "B"), (1, "p3", None), (1, "p2", "A"), (1, "p1", "A")]
    told = {at_most_one_per("slot", "stores", order) for order in permutations(facts)}
    assert told == {"slot 1: p1 stores A, p3 stores -"}


def test_values_may_differ_between_slots() -> None:
    assert at_most_one_per("slot", "stores", [(1, "p1", "A"), (2, "p2", "B"), (2, "p1", "B")])
