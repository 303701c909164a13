"""Every protocol is readable on the stage and in the queue, on and off the script."""

import pytest

from playground.catalog.catalog import load, names
from playground.text.styled_text import plain_text
from playground.tui.dialogs.pages import node_page
from tests.helpers import played, with_workload
from tests.readability import (
    notation_problems,
    problems,
    random_run,
    scripted_runs,
    states,
    text_problems,
    visible_lines,
)


def describe_unreadable(name):
    return (
        f"{name} shows raw or cut values, as `python -m tests.readability {name}` prints; format "
        "them with `label_as` for a message, or in `__pane__` for a node"
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_no_value_is_raw_or_cut_and_no_declaration_raises(name):
    for session in [*scripted_runs(name), random_run(name, 0)]:
        assert list(problems(session)) == [], describe_unreadable(name)
        lines = {line for state in states(session)[::-4] for line in visible_lines(session, state)}
        assert list(notation_problems(lines)) == [], describe_unreadable(name)


@pytest.mark.parametrize("line", ["log {1:(1,A)}", "Vote Block(1)", "log Bloc…", "log …ock"])
def test_the_sweep_recognizes_raw_and_cut_values(line):
    assert list(text_problems([line], "log Vote Block 1 A"))


@pytest.mark.parametrize("name", names())
def test_free_play_shows_no_raw_notation(name):
    session = with_workload(load(name))
    session.execute("run live 40")
    lines = {line for state in states(session)[::-6] for line in visible_lines(session, state)}
    assert list(notation_problems(lines)) == [], describe_unreadable(name)


@pytest.mark.parametrize(
    "line",
    [
        "write C → nothing",
        "✓ Returned -",
        "R 3/2 ✓",
        "(BEGIN,)",
        'promised (0,"")',
        "Promise (1,p1) · accepted -",
        "differ in slot 2, but match in slot 2",
    ],
)
def test_the_sweep_recognizes_raw_notation(line):
    assert list(notation_problems([line]))


def test_the_inspector_shows_a_log_of_one_entry_without_a_comma():
    session = played("two_phase_commit", "ask c Begin")
    lines = [plain_text(item[0]) for item in node_page(session, "c", 0)]
    assert any("(BEGIN)" in line for line in lines) and not list(notation_problems(lines))


def test_conflicting_entries_of_one_term_are_reported_as_such():
    forge = "forge AppendEntries p1>{} term=1 prev_index=0 prev_term=0 entries=((1, {}),) commit=0"
    session = played("raft", forge.format("p2", "A"), forge.format("p3", "B"), "deliver *")
    why = "the logs of p2 and p3 differ in slot 1, although both entries have term 1"
    assert why in [broken.why for broken in session.state.broken]
