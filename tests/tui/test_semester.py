"""The semester: its weeks, its page, and the progress that the menu remembers."""

from itertools import groupby
from pathlib import Path

import pytest

from docs.generate import syllabus
from playground.catalog import courses, scenarios
from playground.catalog.course import find_next_part, load_script
from playground.cli.run import run
from playground.folders import data_folder
from playground.player.first_lessons import (
    find_start,
    find_unfinished,
    read_completed,
    read_semester,
    record_completed,
)
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import plain_text
from playground.tui.app import Playground
from playground.tui.screens.menu_entries import all_entries, preview
from tests.advice import describe_stale_list
from tests.tui.driver import Driver, on_screen, playing, starting


def finish(*names: str) -> None:
    for name in names:
        record_completed(scenarios.ROOT / f"{name}.toml")


async def play_to_the_end(d: Driver) -> None:
    await d.press("space")
    assert not read_completed()
    for _ in range(80):
        if "Conclusion:" in d.text():
            return
        await d.press("space")
    pytest.fail("the lesson does not end")


def test_each_week_goes_from_the_normal_case_to_a_challenge() -> None:
    semester = read_semester()
    assert len(semester.course.week) == 12
    for week in range(1, 13):
        parts = [place.part for place in semester.list_week(week)]
        stages = [stage for stage, _ in groupby(part.stage for part in parts)]
        # A week with two subjects, such as Multi-Paxos and Raft, goes through each in turn.
        assert stages[:2] == stages[-4:-2] == ["normal case", "failure"]
        assert stages[-2:] == ["fix", "exercise"]
        assert sum(part.minutes for part in parts) <= 70
        assert parts[-1].play in scenarios.challenges()


def test_every_other_course_is_listed_under_one_week() -> None:
    deeper = [entry.short_name for entry in all_entries() if entry.is_deeper]
    others = [name for name, path in courses.files().items() if not courses.is_index(path)]
    assert ["semester", *deeper] == others and len({*deeper}) == len(deeper)


def test_each_lesson_leads_to_the_next_however_it_was_opened() -> None:
    for place in read_semester().places[:-1]:
        following = find_next_part(place.script, None)
        assert following.part == place.following.part


def test_the_minutes_and_the_syllabus_are_up_to_date() -> None:
    assert syllabus.format_course() == read_semester().source, describe_stale_list("semester.toml")
    assert syllabus.format_page() == syllabus.PAGE.read_text("utf-8"), describe_stale_list(
        "docs/syllabus.md"
    )


def test_a_course_with_weeks_is_printed_after_its_outline(capfd) -> None:
    part = '[[part]]\nweek = {}\nstage = "fix"\nminutes = 2\nplay = "{}"\n'
    weeks = '[[week]]\ntitle = "A"\n[[week]]\ntitle = "B"\nneeds = [1]\ndeeper = ["rpc"]\n'
    parts = part.format(1, "beb_normal") + part.format(2, "remote_call")
    Path("c.toml").write_text(f'title = "C"\n{weeks}{parts}')
    assert run(["course", "c.toml"]) == 0
    outline, _, played = " ".join(capfd.readouterr().out.split()).partition("Part 1 of 2")
    assert "Week 2: B About 2 minutes, after week 1. fix remote_call" in outline
    assert "go deeper rpc" in outline and "Week 2: B Part 2 of 2" in played


def test_a_preview_has_the_conclusion_only_after_the_lesson() -> None:
    names = [place.part.play for place in read_semester().places]

    def list_spoiled() -> set[str]:
        return {
            entry.name
            for entry in all_entries()
            if entry.name in names
            for lesson in [load_script(scenarios.ROOT / f"{entry.name}.toml").lesson]
            if plain_text(parse_paragraphs(lesson)[0]) in " ".join(map(plain_text, preview(entry)))
        }

    assert list_spoiled() == set()
    finish("consensus/px_duel", "compare/cap_tour")
    assert list_spoiled() == {"consensus/px_duel", "compare/cap_tour"}


def test_the_released_record_opens_and_a_first_lesson_skips_no_week() -> None:
    data_folder().mkdir(parents=True, exist_ok=True)
    (data_folder() / "completed.txt").write_bytes(b"commit/tutorial\n\xff\n")
    finish("consensus/px_duel")
    done = {entry.name for entry in all_entries() if entry.done}
    assert done == {"commit/tutorial", "consensus/px_duel"}
    assert find_unfinished().number == 0


def test_the_semester_continues_after_the_latest_lesson_and_returns_to_skipped_ones() -> None:
    names = [place.part.play for place in read_semester().places]
    finish(names[0], names[7])
    assert find_start("semester").number == 8 and find_start("semester", week=1).number == 1
    finish(names[-1])
    assert find_unfinished().number == 1
    finish(*names)
    assert find_unfinished() is None and find_start("semester", week=2).part.week == 2
    assert not any(entry.title.startswith("Continue") for entry in all_entries())


def test_a_lesson_that_has_left_the_semester_stays_done_and_moves_nobody_on() -> None:
    finish(read_semester().places[0].part.play, "consensus/of_happy")
    assert "consensus/of_happy" in {entry.name for entry in all_entries() if entry.done}
    assert find_unfinished().number == 1


def test_a_file_of_ones_own_does_not_mark_its_bundled_namesake() -> None:
    record_completed(Path("substrate/remote_call.toml"))
    assert read_completed() and not any(entry.done for entry in all_entries())


@on_screen
async def test_a_finished_lesson_is_remembered_and_the_menu_offers_the_next() -> None:
    async with starting(Playground(), (80, 24)) as d:
        assert "Week 1: Messages" in d.text() and "Continue" not in d.text()
        await d.type("week 1")
        await d.press("enter", "enter")
        await play_to_the_end(d)
        assert f"N next: {read_semester().title(1)}" in d.text()
        await d.press("m")
        assert "normal case ✓ Nodes" in d.text()
    async with starting(Playground(), (80, 30)) as d:
        assert f"1 of {len(read_semester().list_week(1))} done" in d.text()
        await d.press("down")
        assert "▸ Continue week 1" in d.text()
        await d.press("enter")
        assert d.play.opened.title == read_semester().title(1)


@on_screen
async def test_a_finished_comparison_is_remembered() -> None:
    async with starting(Playground()) as d:
        await d.type("three_generals")
        await d.press("enter")
        await play_to_the_end(d)
    assert read_completed() == ["compare/three_generals"]


@on_screen
async def test_a_challenge_counts_once_it_is_solved_and_not_when_its_hints_are_read() -> None:
    async with playing("alone_at_dawn", until=None) as d:
        await d.press("space", "space")
        assert not read_completed()
        for command in ("deliver m1", "deliver m2", "drop m3", "fire * Deadline"):
            await d.command(command)
        following = read_semester().list_week(2)[0]
        assert "Solved" in d.text() and f"N next: {following.title}" in d.text()
    assert read_completed() == ["challenges/alone_at_dawn"]


@on_screen
async def test_a_week_unfolds_into_its_lessons_and_deeper_courses() -> None:
    async with starting(Playground()) as d:
        await d.press(*["down"] * 8, "ctrl+e")
        assert "go deeper: Remote procedure calls" in d.pane("entries")
        await d.press("down", "ctrl+e")
        assert "▸ Week 1" in d.text() and "go deeper" not in d.pane("entries")
