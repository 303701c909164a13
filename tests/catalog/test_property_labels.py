"""Text names a property by its label and never by a code such as PX.S4. Input accepts both."""

import re
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import load, names
from playground.checking.findings.verdicts import format_failure
from playground.checking.search.request import read
from playground.notation.property_names import (
    CODE_PATTERN,
    distinct_label,
    find_property,
)
from playground.session.playback import conditions, expectations
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.text.verdict import Verdict
from playground.tui.dialogs.pages import verdict_page
from playground.views.explain import page
from playground.views.explain.page_text import render_markdown
from playground.views.property_rows import property_rows
from tests.advice import describe_bad_label
from tests.sweeps import sweep

DOCS = Path(__file__).parents[2] / "docs"
PROSE_KEYS = {"title", "lesson", "say", "notes", "question", "choices", "why", "hints"}


@pytest.mark.parametrize(
    "name", sweep(names(), also="chord gossip master_lease reliable_transport routing truetime")
)
def test_a_protocols_page_and_verdicts_lead_with_labels(name, monkeypatch):
    monkeypatch.setattr(page, "_measure_costs", lambda _: ())  # slow, and only numbers
    monkeypatch.setattr(page, "_scenario_titles", lambda _: {})  # the next tests read them
    protocol = load(name)
    text = render_markdown(page.build_page(protocol)).partition("\n## Code\n")[0]
    words = {p.name: "open" for p in protocol.properties}
    session = Session(protocol)
    rows = [plain_text(i.text) for i in verdict_page(session, property_rows(session, words))]
    assert not CODE_PATTERN.findall("\n".join([text, *rows]))
    for p in protocol.properties:
        assert f"\n- **{p.label}**" in text, describe_bad_label(p.name)
        lead = p.label if distinct_label(p.name, p.label) else p.name  # as in total_order
        assert any(row.partition("open")[2].lstrip().startswith(p.label) for row in rows)
        noun = "goal" if p.kind == "eventually" else "property"
        sentence = format_failure(Verdict("violated"), p, name_first=False)
        assert sentence.replace('"', "").startswith(f"The {noun} {lead}")
        assert not re.search(" [a-z]", lead) or f'"{lead}"' in sentence


@pytest.mark.parametrize("name", names())
def test_every_property_has_a_label_in_words_that_selects_it(name):
    protocol = load(name)
    for p in protocol.properties:
        assert re.match(r"[A-Z][a-z]|FIFO", p.label) and not CODE_PATTERN.search(p.label), (
            describe_bad_label(p.name)
        )
        assert all(protocol.property(each) is p for each in (p.label, p.name, *p.ids))
        assert all(CODE_PATTERN.fullmatch(each) for each in p.ids if "." in each)


def prose_of(value, is_prose=False):
    if isinstance(value, dict):
        for key, each in value.items():
            yield from prose_of(each, key in PROSE_KEYS)
    elif isinstance(value, list):
        for each in value:
            yield from prose_of(each, is_prose)
    elif is_prose:
        yield str(value)


def test_no_lesson_has_a_code_in_its_prose():
    texts = (path.read_text(encoding="utf-8") for path in scenarios.files().values())
    tables = [tomllib.loads(text) for text in texts if CODE_PATTERN.search(text)]
    assert not CODE_PATTERN.findall("\n".join(prose_of(tables)))


def test_the_manual_has_a_code_only_where_it_explains_ids():
    pages = {p.name for p in DOCS.glob("*.md") if CODE_PATTERN.search(p.read_text("utf-8"))}
    assert pages == {"protocol_reference.md"}


@pytest.mark.parametrize("typed", ["Leader Completeness", "leader-completeness", "rf.s3"])
def test_searches_conditions_and_expectations_accept_a_label_or_an_id(typed):
    session = Session(load("replication/raft"))
    assert read(session, f"search {typed} timers=1").what == "leaders_have_it_all"
    assert not conditions.read(session, f"{typed} violated").holds(session.state)
    [unmet] = expectations.compare(session, 0, typed, "violated")
    assert (unmet.what, unmet.got) == (typed, "holds")
    assert unmet.subject.startswith("Leader Completeness")


def test_a_search_accepts_several_labels_and_a_goal_by_its_label():
    session = Session(load("consensus/paxos"))
    assert read(session, "search Validity promises-are-kept").what == "validity promises_kept"
    assert read(session, "reach Termination").what == "decided"


def test_a_name_takes_precedence_over_a_label_and_a_shared_label_is_refused():
    first, second, *_ = load("consensus/paxos").properties
    assert find_property([replace(first, label=second.name), second], second.name) is second
    twins = [replace(p, label="Safety") for p in (first, second)]
    with pytest.raises(BadInput, match=f"choose from {first.name}, {second.name}"):
        find_property(twins, "safety")


def giving_up(entry):
    """Play a lesson whose known bug violates Agreement, with one entry in `gives_up`."""
    path = scenarios.find("px_most_frequent")
    playback = Playback(
        scenario.parse(f'{path.read_text("utf-8")}\n[model]\ngives_up = ["{entry}"]\n', path)
    )
    list(playback.play())
    return playback


@pytest.mark.parametrize("entry", ["agreement", "Agreement", "PX.S1"])
def test_a_scenario_gives_up_a_property_by_name_label_or_id(entry):
    playback = giving_up(entry)
    assert playback.session.world.rules.model.gives_up == ("agreement",)
    assert not any("gives_up" in warning for warning in playback.warnings())


def test_giving_up_an_unknown_property_gets_a_warning():
    assert "model.gives_up: unknown property 'agreemnt'" in giving_up("agreemnt").warnings()[-1]
