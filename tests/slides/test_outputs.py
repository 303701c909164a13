"""An output's label stands at its own event. The checks read only the shapes and texts drawn."""

import pytest

from playground.catalog import scenarios
from tests.slides.checks import make_deck
from tests.slides.watching import list_faults, list_labels, watch_diagrams

HARD_CASES = ("rpc_at_most_once", "tpc_block", "atm_nonuniform", "crdt_cart")
"""Timeouts before a reply, an output on recovery and in a crash, and a squeezed run."""


@pytest.mark.parametrize("name", HARD_CASES)
def test_the_outputs_of_a_hard_case_are_labelled_at_their_events(name, monkeypatch):
    diagrams = watch_diagrams(monkeypatch)
    make_deck(scenarios.find(name))
    assert any(label for elements, _ in diagrams for label in list_labels(elements))
    assert not [fault for diagram in diagrams for fault in list_faults(*diagram)]
