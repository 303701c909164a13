"""Facts about docs/catalog.md and docs/reference.md: they are what the program knows of itself."""

from __future__ import annotations

import ast
import pkgutil
import re
from inspect import ismodule
from pathlib import Path

import pytest

from docs.generate import vocabulary
from docs.generate.reference import CONDITIONS, HERE, PAGES, unexplained
from playground import protocol
from playground.catalog import comparisons, courses, scenarios
from playground.search import request as search_request
from playground.session.playback import conditions
from playground.text.command_help import NOTATION_HELP, SCREEN_HELP
from playground.text.grammar import parse
from playground.tui.dialogs.pages import SYMBOL_HELP
from playground.tui.keys.actions import COMPARE_ACTIONS, LECTURE_ACTIONS, MENU_ACTIONS, PLAY_ACTIONS
from playground.tui.keys.keymap import NAVIGATION_KEYS
from playground.tui.keys.keynames import format_key
from tests.helpers import ROOT, session


@pytest.mark.parametrize("name", PAGES)
def test_a_page_that_the_program_writes_is_up_to_date(name: str) -> None:
    kept = (HERE / name).read_text(encoding="utf-8").splitlines()
    assert kept == PAGES[name]().splitlines(), "run make docs"


def test_the_vocabulary_page_is_up_to_date() -> None:
    kept = vocabulary.PAGE.read_text(encoding="utf-8").splitlines()
    assert kept == vocabulary.vocabulary().splitlines(), "run make docs"


def test_the_vocabulary_page_lists_every_name_that_an_included_protocol_imports() -> None:
    modules = [module for group in vocabulary.GROUPS.values() for module in group]
    listed = {(module, name) for module in modules for name in vocabulary.names(module)}
    listed |= {("playground.protocol", m.name) for m in pkgutil.iter_modules(protocol.__path__)}
    imported = {
        (node.module, alias.name)
        for file in (ROOT / "protocols").rglob("*.py")
        for node in ast.parse(file.read_text(encoding="utf-8")).body
        if isinstance(node, ast.ImportFrom) and str(node.module).startswith("playground.")
        for alias in node.names
    }
    basics = vocabulary.names("playground.protocol")
    assert {(module, name) for module, name in imported - listed if name not in basics} == set()


def test_the_catalog_lists_everything_once_wherever_it_is_written(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "mine.toml").write_text('protocol = "consensus/paxos"\n', encoding="utf-8")
    monkeypatch.chdir(tmp_path)
    listed = re.findall(r"^\| (`\w+`)", PAGES["catalog.md"](), re.MULTILINE)
    there = [*scenarios.names(), *scenarios.challenges(), *comparisons.names(), *courses.titles()]
    assert len(listed) == len(set(listed)) == len(there)


def test_each_line_of_the_notation_is_one_and_prints_as_it_stands_there() -> None:
    assert [line for line, _ in NOTATION_HELP if str(parse(line)) != line] == []


def test_each_search_and_condition_of_the_reference_can_be_typed() -> None:
    assert all(conditions.read(session(), condition) for condition in CONDITIONS)
    searches = [line for line, _ in SCREEN_HELP if line.split()[0] in search_request.VERBS]
    assert [str(search_request.read(session(), line)) for line in searches] == searches


def test_each_word_of_the_notation_is_explained() -> None:
    assert unexplained() == set()


def test_the_vocabulary_of_protocols_is_explained() -> None:
    text = (HERE / "protocol_of_your_own.md").read_text(encoding="utf-8")
    bases = {"Event", "Measure", "Property"}  # which nobody has to name
    known = {name for name, x in vars(protocol).items() if name[0] != "_" and not ismodule(x)}
    assert known - bases <= set(re.findall(r"\w+", text))


@pytest.mark.parametrize("page", ["README.md", "docs/screen.md"])
def test_each_key_that_a_page_names_is_one(page: str) -> None:
    actions = (
        PLAY_ACTIONS
        if page == "README.md"
        else (*PLAY_ACTIONS, *MENU_ACTIONS, *LECTURE_ACTIONS, *COMPARE_ACTIONS)
    )
    known = {name for a in actions for key in a.keys.split(",") for name in (key, format_key(key))}
    known |= NAVIGATION_KEYS | {sign for signs, _ in SYMBOL_HELP for sign in signs.split()}
    text = (ROOT / page).read_text(encoding="utf-8")
    named = set(re.findall(r"`([^`\s\w]|\w|space|enter|tab|esc|pg\w\w|ctrl\+\w)`", text))
    assert len(named) > 3 and named <= known
