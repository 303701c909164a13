"""An attempt says what it lacks, and what the screen offers is graded as what it says."""

from pathlib import Path

import pytest

from playground.catalog import scenario, scenarios
from playground.notation.property_names import CODE_PATTERN
from playground.player.open_session import OpenSession
from playground.teaching.grading.challenge import Task
from playground.tui.forms.console import build_console
from tests.cli.challenges import grade
from tests.tui.driver import on_screen, playing
from tests.tui.inspection import read_text

RELAYING = "corrupt l2; tick; deliver *; tick"


def open_after(name, lines):
    opened = OpenSession.open(name, 1)
    for line in filter(None, lines.split("; ")):
        opened.session.execute(line)
    return opened


@pytest.mark.parametrize("name", scenarios.challenges())
def test_every_goal_is_in_words_and_says_what_is_missing(name):
    task = Task(scenario.load(scenarios.find(name)))
    missing = grade(name, "").wrong.removeprefix("the goal is not reached: ")
    shown = f"{task.goal} {missing}"
    assert "_" not in shown and "==" not in shown and not CODE_PATTERN.search(shown)
    if task.request.verb == "search":
        assert "still holds (" in missing
    else:
        assert missing and missing != task.goal


@pytest.mark.parametrize(
    ("goal", "words", "missing"),
    [
        (
            "way p1 up and c down and p2.state == prepared",
            "reach a state where p1 is up and c is down and p2.state is prepared",
            "c is up; p2.state is working",
        ),
        (
            "way p1 decided or p1.state != p2.state",
            "reach a state where p1 has decided or p1.state is not p2.state",
            "p1 has not decided; p1.state is working and p2.state is working",
        ),
        (
            "way Vote in flight",
            "reach a state where some Vote is in flight",
            "no Vote is in flight",
        ),
        (
            "way agreement violated",
            "reach a state where Uniform Agreement is violated",
            "Uniform Agreement still",
        ),
        ("reach decided", "reach Termination", "Termination is not reached"),
        ("search decided", "make Termination unreachable", "Termination has not been shown"),
        ("search", "violate a safety property", "every safety property still holds"),
    ],
)
def test_only_the_unmet_parts_of_a_goal_are_named_with_their_values(goal, words, missing):
    file = scenario.load(scenarios.find("the_only_witness"))
    source = file.source.replace(file.scenario.challenge.goal, goal)
    task = Task(scenario.parse(source, Path("task.toml")))
    assert task.goal == words
    assert task.grade(["ask c Begin"]).wrong.startswith(f"the goal is not reached: {missing}")


@pytest.mark.parametrize(
    "silence", ["drop Order l2>l1", "drop Order l2>l1; corrupt l2 silent to=l1", "hold Order l2>l1"]
)
def test_a_traitor_may_withhold_its_message_in_any_way(silence):
    found = grade("silent_lieutenant", f"{RELAYING}; {silence}; deliver Order l1>l2; tick")
    assert found.reached and not found.wrong


@pytest.mark.parametrize(
    ("name", "lines", "rule"),
    [
        ("silent_lieutenant", f"{RELAYING}; drop Order l1>l2", "allows no drops"),
        ("silent_lieutenant", f"{RELAYING}; corrupt l1", "it uses 2 traitors"),
        ("split_the_backups", "corrupt r1", "allows no traitors"),
        ("start_of_the_interval", "advance 5", "4 time units"),
        ("short_memory", "fire h1 Retry", "fired early"),
    ],
)
def test_other_faults_still_count(name, lines, rule):
    assert rule in grade(name, lines).wrong


@pytest.mark.parametrize(
    ("name", "traitor", "lines"),
    [
        ("silent_lieutenant", "c", ""),
        ("silent_lieutenant", "l2", RELAYING),
        ("whose_report", "l2", RELAYING),
        ("split_the_backups", "r0", ""),
    ],
)
def test_every_option_of_the_traitor_counts(name, traitor, lines):
    form = build_console(open_after(name, lines).session, {"src": traitor})
    rows = [row for row in form.fields if row.dial]
    offered = [form.spell({row.key: choice}) for row in rows for choice in row.choices[1:]]
    assert any("drop" in each for each in offered)
    for commands in offered:
        assert not grade(name, "; ".join([lines, *commands.splitlines()])).breaks_rule, commands


@pytest.mark.parametrize(
    ("name", "lines", "verb", "is_offered"),
    [
        ("split_the_backups", "", "corrupt", True),
        ("split_the_backups", "", "drop", True),
        ("one_crash_too_many", "tick", "drop", False),
        ("one_crash_too_many", "tick; crash p1", "drop", True),
        ("one_crash_too_many", "", "tick", True),
        ("one_crash_too_many", "tick", "tick", False),
    ],
)
def test_a_key_is_offered_while_the_rules_allow_it(name, lines, verb, is_offered):
    opened = open_after(name, lines)
    first = next((flight.envelope for flight in opened.session.state.in_flight()), None)
    forbidden = Task(opened.playback.file).find_forbidden(opened.session.world, first)
    assert (verb not in forbidden) == is_offered


def test_an_objection_is_the_graders_and_leaves_the_run_alone():
    opened = open_after("second_vote", "crash p2")
    state = opened.session.state
    for command in ("recover p2 amnesia", "crash p1", "cut p1>p3"):
        assert opened.find_objection(command)
        assert opened.find_objection(command) == grade("second_vote", f"crash p2; {command}").wrong
    for command in ("recover p2", "goto 0", "bookmark here", "until p1 decided"):
        assert not opened.find_objection(command)
    assert opened.session.state is state and len(opened.session.history.branches) == 1
    assert not opened.session.history.bookmarks


@on_screen
async def test_dialogs_mark_what_would_not_count():
    async with playing("without_the_coordinator", (80, 24), until=None) as d:
        assert "would not count" not in read_text(d)
        for key, rule in ("c", "no crashes"), ("f", "no forgeries"):
            await d.press(key)
            assert "would not count" in read_text(d) and rule in read_text(d)
            await d.press("escape")
        d.play.gestures.dialogs.inspect("p1")
        await d.until(lambda: "crash p1 ✗ would not count" in read_text(d))


@on_screen
async def test_enter_is_marked_once_the_timers_are_used_up():
    async with playing("short_log_wins", (80, 24), until=None) as d:
        await d.command("fire p3 ElectionTimeout")
        assert "would not count" not in read_text(d)
        while d.play.opened.session.state.flights:
            await d.command("deliver *")
        assert "enter fire (✗ would not count)" in read_text(d)
