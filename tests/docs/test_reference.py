"""Facts about docs/catalog.md and docs/reference.md: they are what the program knows of itself."""

import ast
import pkgutil
import re
from collections import Counter
from functools import cache
from inspect import ismodule
from pathlib import Path

import pytest

from docs.generate import vocabulary
from docs.generate.reference import CONDITIONS, HERE, PAGES, unexplained
from playground import protocol
from playground.catalog import comparisons, courses, scenarios
from playground.checking.search import request as search_request
from playground.notation.command_help import NOTATION_HELP, SCREEN_HELP
from playground.notation.grammar import parse
from playground.player.actions import COMPARE_ACTIONS, LECTURE_ACTIONS, MENU_ACTIONS, PLAY_ACTIONS
from playground.player.key_labels import format_key
from playground.session.playback import conditions
from playground.tui.dialogs.help_pages import SYMBOL_HELP
from playground.tui.keys.keymap import NAVIGATION_KEYS
from tests.advice import describe_stale_list
from tests.helpers import ROOT, session


@pytest.mark.parametrize("name", PAGES)
def test_a_page_that_the_program_writes_is_up_to_date(name: str) -> None:
    kept = (HERE / name).read_text(encoding="utf-8").splitlines()
    assert kept == PAGES[name]().splitlines(), describe_stale_list(f"docs/{name}")


def test_the_vocabulary_page_is_up_to_date() -> None:
    kept = vocabulary.PAGE.read_text(encoding="utf-8").splitlines()
    assert kept == vocabulary.vocabulary().splitlines(), "run make docs"


def test_no_entry_of_the_vocabulary_page_announces_what_it_leaves_out() -> None:
    lines = vocabulary.PAGE.read_text(encoding="utf-8").splitlines()
    assert [line for line in lines if line.endswith(":")] == []


@cache
def read_imports() -> list[set[tuple[str, str]]]:
    """Return what each included protocol imports from the playground, as (module, name).

    A protocol's known bugs and traitors count as part of it.
    """
    imports: dict[str, set[tuple[str, str]]] = {}
    for file in (ROOT / "protocols").rglob("*.py"):
        imports.setdefault(re.sub(r"_(wrong|traitor)\.py$", ".py", str(file)), set()).update(
            (str(node.module), alias.name)
            for node in ast.parse(file.read_text(encoding="utf-8")).body
            if isinstance(node, ast.ImportFrom) and str(node.module).startswith("playground.")
            for alias in node.names
        )
    return [names for names in imports.values() if names]


def test_the_vocabulary_page_opens_with_the_twenty_names_that_protocols_use_most() -> None:
    essentials = [name for names in vocabulary.ESSENTIALS.values() for name in names]
    assert len(essentials) == len(set(essentials)) == 20
    uses = Counter(
        name for names in read_imports() for module, name in names if module == vocabulary.ROOT
    )
    common = {name for name, count in uses.items() if count > len(read_imports()) / 2}
    # A known bug is declared beside a protocol, not in it.
    assert common - set(essentials) == {"breaks"}
    # Most protocols get their inputs, decisions and goals from a problem module instead.
    assert [name for name in essentials if uses[name] < len(read_imports()) / 10] == []


def test_included_protocols_use_only_the_internals_that_the_vocabulary_page_says() -> None:
    internals = {(m, name) for m in vocabulary.GROUPS["Internals"] for name in vocabulary.names(m)}
    internals |= {(m, name) for m, names in vocabulary.ACCESSORS.items() for name in names}
    used = {name for _, name in internals & set().union(*read_imports())}
    assert used - {"renamed"} == {"stack", "rename_nodes"}


def test_the_vocabulary_page_lists_every_name_that_an_included_protocol_imports() -> None:
    modules = [module for group in vocabulary.GROUPS.values() for module in group]
    listed = {(module, name) for module in modules for name in vocabulary.names(module)}
    listed |= {("playground.protocol", m.name) for m in pkgutil.iter_modules(protocol.__path__)}
    imported = set().union(*read_imports())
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
    text = "".join(page.read_text(encoding="utf-8") for page in HERE.glob("protocol_*.md"))
    bases = {"Event", "Measure", "Property"}  # which nobody has to name
    known = {name for name, x in vars(protocol).items() if name[0] != "_" and not ismodule(x)}
    assert known - bases <= set(re.findall(r"\w+", text))


@pytest.mark.parametrize(
    "page", ["README.md", "docs/first_session.md", "docs/screen.md", "docs/teaching.md"]
)
def test_each_key_that_a_page_names_is_one(page: str) -> None:
    actions = (
        (*PLAY_ACTIONS, *LECTURE_ACTIONS)
        if page == "README.md"
        else (*PLAY_ACTIONS, *MENU_ACTIONS, *LECTURE_ACTIONS, *COMPARE_ACTIONS)
    )
    known = {name for a in actions for key in a.keys.split(",") for name in (key, format_key(key))}
    known |= NAVIGATION_KEYS | {sign for signs, _ in SYMBOL_HELP for sign in signs.split()}
    text = (ROOT / page).read_text(encoding="utf-8")
    named = set(re.findall(r"`([^`\s\w]|\w|space|enter|tab|esc|pg\w\w|ctrl\+\w)`", text))
    assert len(named) > 3 and named <= known


def test_the_readmes_keys_do_what_it_says() -> None:
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    verbs = re.findall(r"\| `(\w+)` \| (\w+)", readme)
    assert len(verbs) > 5
    for key, verb in verbs:
        [action] = [a for a in PLAY_ACTIONS if key in a.keys.split(",")]
        assert verb in f"{action.name} {action.label}"
