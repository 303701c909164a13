"""Arrows, several senders and typographic quotes mean the same in every command."""

import re

import pytest

from playground.catalog.arguments import convert_argument
from playground.catalog.catalog import load
from playground.formats.jepsen.model import parse_initial_state
from playground.notation.command_help import NOTATION_HELP
from playground.notation.commands import Verb
from playground.notation.grammar import parse
from playground.notation.value_parser import parse_value
from playground.session.playback.conditions import read as read_condition
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.helpers import played

WITH_LINKS = [
    *(line for line, _ in NOTATION_HELP if ">" in line),
    *(f"{verb} Promise {link}" for verb in Verb.__args__ for link in ("a1>p1", "*>p1", "a1,a2>*")),
    "heal p1>a2",
    'drop * "a b">"c d"',
]
QUOTES = [
    "\u201c{}\u201d", "\u201e{}\u201c", "\u201d{}\u201d", "\u00ab{}\u00bb", "\u2018{}\u2019",
    '\u201c{}"',
]  # fmt: skip
PROMISED = ("ask p1 Propose value=A", "deliver Prepare p1>*")


@pytest.mark.parametrize("arrow", ["->", " -> ", "\u2192", " \u2192 "])
def test_every_arrow_is_a_link(arrow):
    for line in WITH_LINKS:
        assert parse(line.replace(">", arrow)) == parse(line)


@pytest.mark.parametrize(
    ("before", "line"),
    [
        *(((), f"{verb} Promise {{}}>p1") for verb in Verb.__args__ if verb != "release"),
        (("hold Promise *",), "release Promise {}>p1"),
        ((), "deliver * {}>*"),
        ((), "forge Accepted {}>p1,p2 n=(1,p1) value=A"),
        ((), "cut {}>p1,p2"),
        (("cut {a1,a2,a3} | {p1}",), "heal {}>p1"),
    ],
)
def test_several_senders_stand_for_one_command_each(before, line):
    together = played("paxos", *PROMISED, *before, line.format("a1, a3"))
    apart = played("paxos", *PROMISED, *before, line.format("a1"), line.format("a3"))
    assert together.world == apart.world and script_lines(together) == script_lines(apart)


def test_a_sender_without_such_a_message_fails_the_whole_command():
    session = played("paxos", *PROMISED, "drop Promise a3>p1")
    before = session.world
    with pytest.raises(BadInput, match="no Promise a3>p1 is in flight"):
        session.execute("deliver Promise a1,a3>p1")
    assert session.world == before


def test_a_node_whose_name_ends_in_a_hyphen_is_still_a_sender(tmp_path):
    source = load("playground/cli/scaffold/echo.py").module.__loader__.source.decode()
    (tmp_path / "minus.py").write_text(source.replace('pids("c", clients)', '["c-"]'))
    session = Session(load(str(tmp_path / "minus.py")))
    for line in ("ask c- Submit text=a", "cut c->s", "heal c-->s", "deliver Request c->s"):
        session.execute(line)
    assert script_lines(session)[-1] == 'deliver Request "c-">s'


@pytest.mark.parametrize("quotes", QUOTES)
def test_typographic_quotes_are_quotes_in_every_value(quotes):
    with_values = [line for line, _ in NOTATION_HELP if re.search(r"value=\w", line)]
    for line in [*with_values, "edit m1 value=A", "drop Accept * value=A", "fire p1 T value=A"]:
        typed, meant = (
            re.sub(r"value=\w", f"value=({each.format('x then y')}, 1)", line)
            for each in (quotes, '"{}"')
        )
        assert parse(typed) == parse(meant)
    word = quotes.format("A")
    assert parse(f"crash {word}") == parse("crash A")
    assert convert_argument(word, str) == parse_value(word, str) == parse_initial_state(word) == "A"
    session = played("paxos", 'ask p1 Propose value="A and B"')
    assert read_condition(session, f"p1.value == {quotes.format('A and B')}").holds(session.state)


def test_marks_within_a_word_or_a_string_are_text():
    for text in ('"\u201cA\u201d"', "'\u201cA\u201d'"):
        assert parse_value(text, str) == "\u201cA\u201d"
    assert parse_value("don\u2019t", str) == "don\u2019t"
    assert parse_value("\u2018don\u2019t\u2019", str) == "don\u2019t"
    with pytest.raises(BadInput, match="is not closed"):
        parse("ask p1 Propose value=\u201cA")
