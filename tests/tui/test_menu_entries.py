"""The menu's entries and their previews."""

import re
from pathlib import Path

import pytest

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.catalog.entries import Entry
from playground.catalog.entry_search import search
from playground.text.styled_text import plain_text
from playground.text.terms import TERMS
from playground.tui.screens.menu_entries import START_FAMILY, all_entries, preview
from playground.tui.screens.menu_preview import MAX_MESSAGES, MAX_NODES, first_screen
from tests.sweeps import is_core


@pytest.fixture(scope="module")
def offered() -> list[Entry]:
    return [entry for entry in all_entries() if entry.kind != "continue"]


def test_the_menu_offers_everything_once_in_its_family(offered: list[Entry]) -> None:
    found = sorted(
        entry.name
        for entry in offered
        if entry.is_deeper or not (entry.week or entry.family == START_FAMILY)
    )
    compared = [f"compare/{name}" for name in comparisons.names()]
    assert found == sorted(
        [
            *protocol_index.names(),
            *scenarios.names(),
            *scenarios.challenges(),
            *compared,
            *courses.titles(),
        ]
    )


def test_a_scenario_is_listed_below_its_protocol(offered: list[Entry]) -> None:
    above = ""
    for entry in offered:
        above = entry.name if entry.kind == "protocol" else above
        if entry.protocol.split("/")[0] == entry.family:
            assert entry.protocol == above


def test_the_sample_queries_in_the_placeholder_find_something(offered: list[Entry]) -> None:
    menu = Path(scenarios.ROOT.parent, "playground/tui/screens/menu.py").read_text("utf-8")
    proposed = re.search(r"type to filter: (.*?) …", menu)
    assert proposed
    for words in proposed.group(1).split(", "):
        assert search(offered, words), words


@pytest.mark.parametrize("core", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_every_scenario_has_a_first_screen(offered: list[Entry], core: bool) -> None:
    lessons = [b for b in offered if b.kind == "scenario"]
    chosen = [b for b in lessons if is_core(b.protocol) == core]
    assert chosen
    for entry in chosen:
        seen = [plain_text(line) for line in first_screen(entry.name)]
        assert seen[:1] == ["The first screen:"] and len(seen) > 2, entry.name
        assert len(seen) <= MAX_NODES + MAX_MESSAGES + 4, entry.name


def test_the_first_screen_shows_a_value_of_zero() -> None:
    _, p1, _, p3, *_ = map(plain_text, first_screen("impossibility/flp_ben_or"))
    assert "value 0" in p1 and "value 1" in p3


def test_a_scenario_that_cannot_be_opened_has_no_first_screen() -> None:
    assert first_screen("consensus/none") == ()


def test_a_protocol_preview_consists_of_wrappable_paragraphs(
    offered: list[Entry],
) -> None:
    for entry in (b for b in offered if b.kind == "protocol"):
        told = [plain_text(line) for line in preview(entry)]
        assert any(line.startswith("Promise. ") for line in told), entry.name
        assert not any(re.search(r"\w\s{3,}", line) for line in told), entry.name


def test_a_family_is_read_in_the_order_of_its_lessons(offered: list[Entry]) -> None:
    shown = [b.name for b in offered if b.kind == "protocol" and b.family == "broadcast"]
    assert [name.split("/")[1] for name in shown[:3]] == [
        "best_effort_broadcast",
        "reliable_broadcast",
        "uniform_reliable_broadcast",
    ]


def test_each_term_has_a_scenario_that_shows_it() -> None:
    assert all(scenarios.exists(term.scenario) for term in TERMS.values())


def test_a_protocols_preview_lists_its_properties_by_their_names_on_the_screen(
    offered: list[Entry],
) -> None:
    paxos = next(entry for entry in offered if entry.name == "consensus/paxos")
    listed = plain_text(preview(paxos)[-1])
    assert listed.startswith("Properties. ") and listed.endswith(", Termination")
