"""Facts about protocols/searched.toml: how far each protocol was searched, as its page says."""

from __future__ import annotations

import pytest

from docs.generate import bounds
from playground.catalog.catalog import load, names
from playground.catalog.searched import FILE, searched

FEW = 120
"""The maximum number of states of a search that every test run repeats."""


def test_every_protocol_is_searched() -> None:
    assert set(searched()) == set(names())


@pytest.mark.slow
def test_a_search_has_a_fault_if_the_model_allows_one() -> None:
    for name, row in searched().items():
        file = load(name)
        model = file.model(file.setup())
        fault = "--corrupt" if model.byzantine else "--crashes" if model.crashes else "--timers"
        assert fault in row.options, name


@pytest.mark.parametrize("name", [name for name, row in searched().items() if row.states <= FEW])
@pytest.mark.sampled
def test_a_small_search_finds_no_violation(name: str) -> None:
    assert bounds.again(name, searched()[name].options)


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_the_file_matches_the_searches() -> None:
    assert bounds.text() == FILE.read_text(encoding="utf-8")
