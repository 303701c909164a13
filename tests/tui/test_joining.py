"""One press of `space` plays the steps without narration that lead to a narrated one."""

from pathlib import Path

import pytest

from playground.catalog import scenario
from playground.catalog.joining import Joining
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.lecture.notes import notes_at
from playground.teaching.lecture.place import LecturePlace
from playground.text.styled_text import plain_text
from playground.tui.app import Playground
from playground.tui.screens.compare import Compare
from tests.tui.driver import on_screen, playing, starting

COMMANDS = [
    "ask c Begin",
    *(f"deliver Prepare c>p{n}" for n in (1, 2, 3)),
    *(f"deliver Vote p{n}>c" for n in (1, 2, 3)),
    *(f"deliver Decision c>p{n}" for n in (1, 2, 3)),
]
NARRATED = {1: 'say = "It begins."', 4: 'say = "All vote."', 7: 'say = "It commits."'}
PROTOCOL = 'protocol = "commit/two_phase_commit"\n'
LANES = "".join(f'[[lane]]\nname = "{name}"\n{PROTOCOL}' for name in "AB")
CHALLENGE = '[challenge]\ngoal = "reach decided crashes=0"\npar = 1\n'


def write_run(folder, keys=NARRATED, head=PROTOCOL, tail="", commands=COMMANDS):
    """Write a saved run of ten events, with more keys in some of its steps."""
    steps = (f'[[step]]\ndo = ["{do}"]\n{keys.get(n, "")}\n' for n, do in enumerate(commands, 1))
    path = folder / "run.toml"
    path.write_text(f'title = "A run"\n{head}{"".join(steps)}{tail}', encoding="utf-8")
    return str(path)


def list_stops(path):
    script = scenario.load(Path(path)).scenario
    joining = Joining(script)
    return [done for done in range(1, len(script.step) + 1) if not joining.is_joined(done)]


@pytest.mark.parametrize(
    ("keys", "head", "stops"),
    [
        ({}, "", [*range(1, 11)]),
        ({5: 'figure = "run"', 6: 'say = " "'}, "", [*range(1, 11)]),
        (NARRATED, "", [1, 4, 7, 8, 9, 10]),
        (NARRATED, "rules_after = 2\n", [1, 2, 4, 7, 8, 9, 10]),
        (NARRATED | {3: 'figure = "run"'}, "", [1, 3, 4, 7, 8, 9, 10]),
        (NARRATED | {6: "stop = true"}, "", [1, *range(4, 11)]),
        ({9: 'ask = {question = "Done?", choices = ["no"], answer = "no"}'}, "", [9, 10]),
    ],
)
def test_only_steps_that_lead_to_a_narrated_one_are_joined(tmp_path, keys, head, stops):
    assert list_stops(write_run(tmp_path, keys, PROTOCOL + head)) == stops


@on_screen
async def test_space_stops_at_each_narration_and_then_goes_step_by_step(tmp_path):
    async with playing(write_run(tmp_path), until=1) as d:
        await d.press("space")
        assert "All vote." in d.text() and "4 of 10" in d.text()
        assert d.play.since == 1
        await d.press("space", "space")
        assert d.step == 8
        await d.press("U", "U")
        assert d.step == 4 and "All vote." in d.text()
        await d.press("u", "space")
        assert d.step == 4


@on_screen
async def test_a_joined_step_can_be_opened_by_its_number_and_resumed(tmp_path):
    async with playing(write_run(tmp_path), until=2) as d:
        assert "2 of 10" in d.text()
        await d.press("space")
        assert (d.step, d.play.since) == (4, 2)
        await d.press("space")
        journal = d.play.opened.journal.path
    resuming = begin_resume(journal)
    resuming.finish()
    resumed = OpenSession.from_journal(resuming)
    assert (resumed.playback.position, resumed.playback.diverged_after, resumed.previous_end) == (
        7,
        None,
        4,
    )
    resumed.close()


@on_screen
async def test_a_failed_expectation_ends_the_press(tmp_path):
    async with playing(write_run(tmp_path, NARRATED | {2: 'expect.c = "down"'}), until=1) as d:
        await d.press("space")
        assert d.step == 2 and "expected c = down" in d.notices()
        await d.press("space")
        assert d.step == 4


@on_screen
async def test_a_refused_command_ends_the_press_and_keeps_the_earlier_steps(tmp_path):
    commands = [*COMMANDS[:2], "deliver Vote p3>c", *COMMANDS[3:]]
    async with playing(write_run(tmp_path, commands=commands), until=1) as d:
        await d.press("space")
        assert "2 of 10" in d.text() and "Vote" in d.notices()


@on_screen
async def test_off_the_script_space_tries_one_step(tmp_path):
    async with playing(write_run(tmp_path), until=1) as d:
        await d.command("crash p3")
        await d.press("space")
        assert d.play.opened.playback.position == 2


@on_screen
async def test_a_long_joined_run_continues_behind_a_progress_dialog(tmp_path, short_parts):
    commands = ["crash p1", "recover p1"] * 60
    async with playing(
        write_run(tmp_path, {1: NARRATED[1], 120: NARRATED[7]}, commands=commands), until=1
    ) as d:
        await d.press("space")
        await d.until(lambda: "It commits." in d.text())
        assert d.step == 120


@on_screen
async def test_a_lecture_goes_back_by_presses_and_shows_all_their_notes(tmp_path):
    async with playing(write_run(tmp_path, NARRATED | {5: 'notes = "Pause here."'}), until=1) as d:
        await d.press("L", "H", "space", "space")
        assert d.step == 7 and "Pause here." in d.text()
        await d.press("left")
        assert d.step == 4 and "Pause here." not in d.text()
        await d.press("left")
        assert d.step == 1


def test_the_lecturers_terminal_announces_the_next_narration(tmp_path):
    path = write_run(tmp_path, NARRATED | {2: 'notes = "Pause here."'})
    notes = notes_at(LecturePlace(path, 4))
    assert plain_text(notes.now[0]) == "Pause here."
    assert [*map(plain_text, notes.following)] == ["It commits."]


@pytest.mark.parametrize(("keys", "done"), [({4: NARRATED[4]}, 4), ({}, 1)])
def test_a_challenge_opens_at_its_task_and_not_at_a_hint(tmp_path, keys, done):
    tail = f'[[step]]\nsay = "Hint."\n{CHALLENGE}'
    opened = OpenSession.open(write_run(tmp_path, keys, tail=tail, commands=COMMANDS[:4]))
    assert opened.playback.position == done
    opened.close()


@on_screen
async def test_a_comparison_joins_steps_in_both_directions(tmp_path):
    keys = NARRATED | {6: 'expect.A.c = "down"'}
    lanes = SideBySide(Path(write_run(tmp_path, keys, head=LANES)))
    lanes.next()
    async with starting(Playground(first=lambda: Compare(lanes))) as d:
        await d.press("space")
        assert lanes.position == 4 and "All vote." in d.text()
        await d.press("space")
        assert lanes.position == 6
        await d.press("u", "u")
        assert lanes.position == 1


@on_screen
async def test_space_does_not_restart_the_script_in_the_other_order():
    async with playing("lease_old_release", until=99) as d:
        await d.press("exclamation_mark")
        await d.until(lambda: "o other order" in d.text())
        await d.press("o")
        script = d.play.opened.playback
        done, event = script.position, d.step
        await d.press("space")
        assert script.position == done and d.step <= event + 1
        assert "diverged" not in d.notices() and "off script" in d.text()
        await d.press("B", "space")
        assert script.position == done + 1 and script.diverged_after is None


@on_screen
async def test_a_return_to_the_script_ends_its_continuation_on_a_diverged_run():
    async with playing("px_happy") as d:
        opened = d.play.opened
        opened.session.execute("crash a3")
        assert not opened.is_continued_off_script
        await d.press("space")
        await d.until(lambda: opened.is_continued_off_script)
        await d.press("B")
        assert not opened.is_continued_off_script
