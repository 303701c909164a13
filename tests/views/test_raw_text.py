"""Sentences on the screen show labels, never constructors, encoded ids or commands."""

import re

import pytest

from playground import why
from playground.catalog.catalog import load, names
from playground.protocol import Map, Record, at_most_one
from playground.protocol.display import describe, label_as
from playground.protocol.labels import describe_in_full
from playground.session.step_record import make_step_record
from playground.text.styled_text import plain_text
from playground.views.moments import compare_steps
from playground.views.preview import preview
from playground.views.selection import Selection
from playground.views.stage.captions import describe_selection, describe_step
from playground.views.step_summary import summarize_step
from tests.helpers import played
from tests.readability import caption, random_run, scripted_runs, states, visible_lines

RAW = re.compile(
    r"\b[A-Z]\w+\("  # a constructor
    r"|\w\.[cr]\d+\.\d"  # a digest of PBFT
    r"|^(choose|crash|clock) \w+ .*\w="  # a command
    r"|\bis (not )?-( |$)|  is (true|false)"  # Python's test for None, with the notation's dash
)
CALL = re.compile(r"[\w.]\(.* is ")
"""A condition that quotes its source, which may build a value."""


def list_step_lines(session, run):
    for step, result in session.history.walk(1, min(len(run) - 1, 60)):
        record = make_step_record(run[step - 1], session.history.action(step), result)
        yield plain_text(describe_step(record, run[step - 1], result.state, 200))
        yield summarize_step(record)


def list_preview_lines(session):
    for flight in session.state.in_flight()[:3]:
        found = preview(session, flight)
        yield from (*found.effects, *found.alarms)
        yield from (why for _, _, why in found.code if not CALL.search(why))


def list_lines(session):
    """Yield the text of cards, messages, requests, banners, headlines, previews and changes."""
    run = states(session)
    yield from list_step_lines(session, run)
    yield from map(plain_text, compare_steps(session, "0"))
    for state in run[::-40]:
        session.history.go(state.step)
        yield from visible_lines(session, state)
        yield from map(plain_text, describe_selection(session, Selection(state), 200))
        yield from list_preview_lines(session)


def find_raw(lines):
    return sorted({line for line in lines if RAW.search(line)})


@pytest.mark.parametrize("name", names())
def test_a_faulty_run_shows_no_raw_text(name):
    assert find_raw(list_lines(random_run(name, 0))) == []


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_lessons_show_no_raw_text(name):
    assert find_raw(line for run in scripted_runs(name) for line in list_lines(run)) == []


@pytest.mark.parametrize(
    "line",
    ["B is -  is false", "Siblings((A, B))", "executes write_A.c1.1", "choose p3 Call pid=p1."],
)
def test_the_sweep_recognizes_raw_text(line):
    assert find_raw([line])


class Entry(Record):
    term: int
    command: str


class Brief(Record):
    name: str
    number: int


label_as(Brief, "{name}")


def test_a_value_in_a_sentence_keeps_its_structure_and_labels_its_records():
    value = Map({2: (Entry(1, "A"), None), 10: frozenset({Brief("x", 1)})})
    assert describe_in_full(value) == "{2: (Entry term 1 A, -), 10: {x}}"
    assert describe_in_full(value, gap="") == "{2:(Entry term 1 A,-),10:{x}}"


def test_a_violation_uses_the_notation_for_values_whose_labels_are_equal():
    apart = at_most_one("chose", [("p1", Brief("x", 1)), ("p2", Brief("y", 1))])
    alike = at_most_one("chose", [("p1", Brief("x", 1)), ("p2", Brief("x", 2))])
    assert apart == "p1 chose x, p2 chose y"
    assert alike == "p1 chose Brief(x, 1), p2 chose Brief(x, 2)"


def test_only_a_digest_is_shown_as_its_request():
    load("pbft")
    assert describe("write_A.c1.1") == "write A by c1"
    assert [*map(describe, ("app.v1.2", "p1.1"))] == ["app.v1.2", "p1.1"]


@pytest.mark.parametrize(
    ("name", "reason"),
    [
        ("available/dynamo", 'w1 read "eggs and milk" | ham from x'),
        ("byzantine/pbft", "r0 executes write A by c2, r3 executes write B by c1"),
    ],
)
def test_a_violation_and_its_explanation_use_labels(name, reason):
    runs = (run for run in scripted_runs(name) if any(reason in b.why for b in run.state.broken))
    rows = why.explain(next(runs)).rows()
    prose = (plain_text(cell for cell in row.text if cell[1] != "code") for row in rows)
    assert find_raw(prose) == []


@pytest.mark.parametrize(
    ("name", "commands", "headline"),
    [
        ("paxos", ["crash p1 after=2"], "p1 will crash after 2 effects of its next event."),
        ("cristian", ["clock s offset=5"], "The clock of s is shifted by 5; the clock reads 105."),
    ],
)
def test_a_headline_is_a_sentence_and_not_its_command(name, commands, headline):
    assert caption(played(name, *commands)) == headline
