"""The help lists every command and option once, under a heading, within 80 columns."""

import re

import pytest
import typer

from playground.cli.app import app
from playground.cli.table import COMMANDS, FIRST_STEPS, MAELSTROM_HEADING

GROUP = typer.main.get_command(app(COMMANDS))
LISTED = {name: command for name, command in GROUP.commands.items() if not command.hidden}
MAELSTROM_FLAGS = {
    "--workload", "--nodes", "--bin", "--time-limit", "--rate", "--concurrency", "--latency",
    "--availability", "--topology", "--nemesis", "--consistency-models",
}  # fmt: skip


@pytest.fixture(autouse=True)
def columns(monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")


def read_sections(text):
    """Return each heading with the first word of its rows, leaving out short flags."""
    sections = re.findall(r"(?m)^(\S.*):\n((?:  .*\n)+)", text)
    return [(head, re.findall(r"(?m)^  (?:-\w, )?([^\s,]+)", rows)) for head, rows in sections]


def test_the_help_starts_with_the_tutorial_and_lists_each_command_once(cli):
    text = cli("--help").out
    (first, _), *sections = read_sections(text)
    assert first == "Start here" and "playground tutorial" in text and "playground semester" in text
    groups = [words for _, words in sections if not words[0].startswith("-")]
    assert sorted(name for group in groups for name in group) == sorted(LISTED)
    assert max(map(len, groups)) <= 6


def test_the_first_steps_name_what_exists(cli):
    names = [name for line, _ in FIRST_STEPS for name in line.split()[1:]]
    ran = cli("check", *names)
    assert ran.status == 0 and ran.out.count(": fine") == 2


@pytest.mark.parametrize("name", ["", *LISTED])
def test_each_option_is_listed_once_under_its_heading(cli, name):
    ran = cli(*name.split(), "--help")
    assert (ran.status, ran.err) == (0, "") and max(map(len, ran.out.splitlines())) <= 80
    sections = [(head, rows) for head, rows in read_sections(ran.out) if rows[0].startswith("-")]
    shown = [flag for _, flags in sections for flag in flags]
    spellings = ([f for f in p.opts if f.startswith("--")] for p in LISTED.get(name, GROUP).params)
    flags = [each[0] for each in spellings if each]
    assert sorted(shown) == sorted([*flags, "--help"])
    assert shown[-1] == ("--fast" if "--fast" in flags else "--help")
    headings = dict(sections)
    assert len(headings) == len(sections), "a heading is repeated; add the option to OPTION_GROUPS"
    assert set(headings.get(MAELSTROM_HEADING, ())) == MAELSTROM_FLAGS.intersection(flags)
    if name and len(flags) > 5:
        assert set(headings["Other options"]) <= {"--help", "--fast"}
