"""Facts about protocols/searched.toml: how far each protocol was searched, as its page says."""

import pytest

from docs.generate import bounds
from playground.catalog.catalog import load, names
from playground.catalog.searched import FILE, load_searches
from tests.advice import describe_stale
from tests.sweeps import pick_core, slow_unless

QUICK_STATES = 200
"""The most states of a search that every test run repeats. `make slow` repeats the others."""

LONG_PROOF = "detectors/recovery_notice"
"""Its search takes ten seconds, although it has few states."""

REGENERATE = describe_stale("protocols/searched.toml")


def test_every_protocol_is_searched() -> None:
    assert set(load_searches()) == set(names()), REGENERATE


def test_a_search_has_a_fault_if_the_model_allows_one() -> None:
    for name, row in load_searches().items():
        file = load(name)
        model = file.model(file.setup())
        fault = "--corrupt" if model.byzantine else "--crashes" if model.crashes else "--timers"
        assert fault in row.options, (
            f"the search of {name} lacks {fault}; run `python -m docs.generate.bounds {name}`"
        )


@pytest.mark.parametrize(
    "name",
    [
        slow_unless(row.states <= QUICK_STATES and name != LONG_PROOF, name)
        for name, row in load_searches().items()
    ],
)
def test_a_search_is_clean_and_has_the_recorded_states(name: str) -> None:
    assert bounds.again(name, load_searches()[name].options) == load_searches()[name], (
        describe_stale("protocols/searched.toml", name)
    )


@pytest.mark.parametrize("name", pick_core(names()))
def test_the_search_of_a_core_protocol_begins_without_a_violation(name: str) -> None:
    """The whole searches are too long for every test run."""
    report = bounds.found(name, load_searches()[name].options, f"--states {QUICK_STATES}")
    assert report["stopped"] == "states"


def test_the_generator_writes_the_file_from_these_results(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bounds, "again", lambda name, _: load_searches()[name])
    assert bounds.text() == FILE.read_text(encoding="utf-8"), REGENERATE


def test_a_named_search_can_be_repeated_with_its_options(monkeypatch: pytest.MonkeyPatch) -> None:
    name, repeated = "consensus/paxos", []
    monkeypatch.setattr(
        bounds, "again", lambda *search: repeated.append(search) or load_searches()[name]
    )
    assert bounds.text([name], keeps_options=True) == FILE.read_text(encoding="utf-8"), REGENERATE
    assert repeated == [(name, load_searches()[name].options)]
