"""The rules in `explain` and in text playback."""

import json
from pathlib import Path

import pytest

from playground.catalog import catalog, course, courses
from playground.catalog.rules import read_rules
from playground.session.session import Session
from playground.text.markdown import style_prose
from playground.text.styled_text import plain_text
from playground.views.rules import collect_sheets
from tests.advice import describe_missing_rules
from tests.catalog.samples import list_introductions
from tests.cli.running import Cli

FIRST_RULE = "1. The client sends its Request to the server, and sets a timer."

STEPS = """
[[step]]
say = "One."
[[step]]
say = "Two."
ask = { question = "Which?", choices = ["a", "b"], answer = "a" }
[[step]]
say = "Three."
"""


def write_lesson(folder: Path, head: str) -> str:
    path = folder / "lesson.toml"
    path.write_text(f'title = "T"\nlesson = "Done."\n{head}\n{STEPS}')
    return str(path)


def test_explain_lists_the_rules_of_a_new_protocol(cli: Cli, echo: Path) -> None:
    page = cli("explain", str(echo)).out
    assert f"## Rules\n\n{FIRST_RULE}\n2. " in page and page.count(FIRST_RULE) == 1
    rules = json.loads(cli("explain", str(echo), "--json").out)["rules"]
    assert len(rules) == 4 and rules[0] == FIRST_RULE.removeprefix("1. ")


def test_markup_in_a_rule_stays_text(cli: Cli, echo: Path) -> None:
    echo.write_text(echo.read_text().replace("sets a timer.", "sets [bold]a[/] <b> 2*f."))
    assert r"sets [bold]a[/] \<b> 2\*f." in cli("explain", str(echo)).out
    lesson = write_lesson(echo.parent, f'protocol = "{echo.name}"')
    assert "sets [bold]a[/] <b> 2*f." in cli("play", lesson).out


@pytest.mark.parametrize(
    ("after", "before", "following"),
    [(0, "T.", "One."), (2, "Answer: a.", "Three."), (9, "Three.", "Conclusion.")],
)
def test_rules_follow_the_answer_of_their_step(
    cli: Cli, echo: Path, after: int, before: str, following: str
) -> None:
    lesson = write_lesson(echo.parent, f'protocol = "{echo.name}"\nrules_after = {after}')
    out = cli("play", lesson).out
    assert out.count(FIRST_RULE) == 1
    assert out.index(before) < out.index(FIRST_RULE) < out.index(following)


@pytest.mark.parametrize("value", ["-1", '"2"', "1.5"])
def test_an_invalid_step_for_the_rules_is_refused(cli: Cli, tmp_path: Path, value: str) -> None:
    ran = cli("play", write_lesson(tmp_path, f'protocol = "paxos"\nrules_after = {value}'))
    assert "rules_after" in ran.err and "lesson.toml:4" in ran.err


def test_a_known_bug_is_described_only_once_no_question_remains(cli: Cli, tmp_path: Path) -> None:
    head = 'protocol = "paxos"\naliases = ["my normal case"]\nsetup.bug = "no_log_round"'
    named = "This run departs from these rules: its Proposer has the known bug no_log_round."
    early = cli("play", write_lesson(tmp_path, head)).out
    assert named in early and "reuses a ballot" not in early
    late = cli("play", write_lesson(tmp_path, f"{head}\nrules_after = 2")).out
    assert f"{named} The leader does not log its round" in late


SUBCLASS = """\"\"\"Mine.\"\"\"
from protocols.consensus.paxos import *

class OwnValue(Proposer):
    def highest_accepted_value(self):
        return self.value or super().highest_accepted_value()
"""

OWN_SETUP = """
def setup() -> Nodes:
    from dataclasses import fields
    from protocols.consensus.paxos import setup
    def convert(node):
        return OwnValue(**{f.name: getattr(node, f.name) for f in fields(node) if f.init})
    return [convert(node) if type(node) is Proposer else node for node in setup()]
"""


@pytest.mark.parametrize(
    ("more", "setup", "departs"),
    [("", {"bug": "own_value"}, True), (OWN_SETUP, {}, True), ("", {}, False)],
    ids=["change", "own setup", "unused"],
)
def test_a_subclass_that_runs_is_named_beside_the_inherited_rules(
    tmp_path: Path, more: str, setup: dict[str, str], departs: bool
) -> None:
    (tmp_path / "mine.py").write_text(SUBCLASS + more)
    [sheet] = collect_sheets(Session(catalog.load(str(tmp_path / "mine.py")), setup), False)
    how = "it runs the subclass `OwnValue`, with its own `highest_accepted_value`"
    assert sheet.protocol == "consensus/paxos"
    assert sheet.departures == ((f"This run departs from these rules: {how}.",) if departs else ())


@pytest.mark.parametrize("name", catalog.names())
def test_every_known_bug_is_named_beside_the_rules(name: str) -> None:
    protocol = catalog.load(name)
    sheets = collect_sheets(Session(protocol), True)
    assert sheets, describe_missing_rules(name)
    assert (sheets[0].protocol, sheets[0].departures) == (name, ())
    for bug in protocol.bugs:
        setup = {"bug": bug, **protocol.find_mask({"bug": bug}).needs}
        sheets = collect_sheets(Session(protocol, setup), True)
        assert any(f"`{bug}`" in each for sheet in sheets for each in sheet.departures), bug


@pytest.mark.parametrize(("name", "base"), [("raft_joint", "raft"), ("pbft_mac", "pbft")])
def test_rules_that_amend_those_of_another_protocol_are_followed_by_them(name, base) -> None:
    own, extended = collect_sheets(Session(catalog.load(name)), True)
    assert own.rules.list_extended() == [base]
    assert (extended.rules, extended.departures) == (read_rules(catalog.load(base).doc), ())


def test_the_semester_states_the_rules_of_each_protocol_once(cli: Cli) -> None:
    status, out, _ = cli("semester")
    assert status == 0
    played = list_introductions(course.load(courses.find(courses.SEMESTER)))
    assert out.count("\nRules: ") == len(played)
    for name in played:
        rules = read_rules(catalog.load(name).doc)
        assert rules is not None, name
        listed = (f"  {n}. {plain_text(style_prose(x))}" for n, x in enumerate(rules.items, 1))
        assert out.count("\n".join(listed)) == 1, name


def test_a_switch_that_no_rule_names_is_noted_beside_the_rules() -> None:
    def list_notes(**setup):
        [sheet] = collect_sheets(Session(catalog.load("abd_atomic"), setup), discreet=True)
        return sheet.settings

    assert list_notes(readers=1) == ()
    assert list_notes(skip_unanimous=True) == (
        "This run sets `skip_unanimous=true`, which may vary these rules.",
    )
