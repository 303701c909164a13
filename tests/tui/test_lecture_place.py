"""A lecture goes on where it was, after its app has ended."""

import os
import re
from pathlib import Path

import pytest

from playground.player.first_lessons import find_start
from playground.session.journal import last_session
from playground.teaching.lecture import place as lecture_place
from playground.tui.app import Playground
from playground.tui.dialogs import long_run_screen
from playground.tui.screens.course import ContentsScreen
from tests.tui.driver import contents, on_screen, playing, starting

SIZE = (100, 30)
PARTS = ['play = "px_duel"', 'play = "cap_tour"', 'title = "Pause"\ntext = "Five minutes."']
PARTS += ['play = "om1_n4_commander"']


def write_course(folder: Path, parts=PARTS) -> Path:
    path = folder / "class.toml"
    tables = "".join(f"[[part]]\nminutes = 5\n{part}\n" for part in parts)
    path.write_text(f'title = "Tuesday class"\nlesson = "Faults."\n{tables}')
    return path


async def lecture(path: Path, *keys: str) -> str:
    """Press keys in a lecture of a course, end the app, and return its last screen."""
    async with starting(contents(path), SIZE) as d:
        await d.press("L", "space")
        for key in keys:
            await d.press(key)
        return d.text()


def resuming():
    return starting(Playground(returning=lecture_place.find_resumable()), SIZE)


@pytest.mark.parametrize(
    ("keys", "heading", "following"),
    [
        ((), "Dueling leaders", "CAP"),
        (("space",) * 5, "Dueling leaders", "CAP"),
        (("N", *["space"] * 5, "2", "2"), "CAP", "Pause"),
        (("N", *["space"] * 6), "CAP", "Pause"),
        (("N", "N"), "Pause", "An equivocating commander"),
    ],
)
@on_screen
async def test_the_same_screen_returns_and_the_course_goes_on(home, keys, heading, following):
    last = await lecture(write_course(home), *keys)
    async with resuming() as d:
        words = " ".join(d.text().split())
        without_recap = re.sub(r"So far.*?(that reply|ballot for B)\. ", "", words)
        assert without_recap == " ".join(last.split())
        assert heading in d.text()
        await d.press("N")
        assert following in d.text() and d.app.lecturing


@on_screen
async def test_the_menu_returns_to_a_part_that_an_edit_has_moved(home):
    await lecture(write_course(home), "N", "space")
    write_course(home, ['play = "px_happy"', *PARTS])
    async with starting(Playground(), SIZE) as d:
        assert "Continue the lecture: CAP" in d.text() and "part 3" in d.text()
        await d.press("enter")
        assert d.where == "CompareLecture" and d.app.screen.place.number == 2


@on_screen
async def test_a_slow_replay_shows_its_progress_first(home, monkeypatch):
    await lecture(write_course(home), "space", "space")
    monkeypatch.setattr(long_run_screen, "QUICK_SECONDS", 0)
    async with resuming() as d:
        await d.until(lambda: d.where == "Lecture")
        assert d.step == 8 and d.app.opened.place.number == 0


@on_screen
async def test_a_lecture_without_a_move_goes_on_in_a_proper_journal(home):
    await lecture(write_course(home))
    assert last_session.find_latest() is None
    async with resuming() as d:
        await d.press("space", "space")
    assert last_session.find_latest().title == "Dueling leaders"


@on_screen
async def test_the_copy_of_a_lane_leaves_the_place_in_the_comparison(home):
    await lecture(write_course(home), "N", "space", "space", "f", "f", "enter")
    async with resuming() as d:
        assert d.where == "CompareLecture" and "diverged" not in d.text()


@on_screen
async def test_a_what_if_in_all_lanes_is_resumed(home):
    await lecture(write_course(home), "N", "space", "space", "c", "enter")
    async with resuming() as d:
        assert "in all lanes: crash S1 or p1" in d.text()


@on_screen
async def test_a_later_run_takes_over(home):
    await lecture(write_course(home), "space", "space")
    os.utime(lecture_place.position_file(), (2**32, 2**32))  # the clock has gone back since
    async with playing("raft") as d:
        await d.press("enter")
    assert lecture_place.find_resumable() is None


@on_screen
async def test_an_earlier_run_does_not_take_over_after_the_clock_has_gone_back(home):
    async with playing("raft") as d:
        await d.press("enter")
    await lecture(write_course(home))
    os.utime(lecture_place.position_file(), (1, 1))
    assert lecture_place.find_resumable() is not None


@on_screen
async def test_a_course_opens_at_its_interrupted_part_but_not_at_its_last(home):
    path = write_course(home)
    await lecture(path, "N")
    assert find_start(str(path)).number == 1
    await lecture(path, "N", "N", "N")
    assert find_start(str(path)).number == 0


@on_screen
async def test_the_contents_go_on_in_the_interrupted_part(home):
    path = write_course(home)
    last = await lecture(path, "N", *["space"] * 7)
    async with starting(Playground(first=lambda: ContentsScreen(find_start(str(path)))), SIZE) as d:
        await d.press("pagedown")
        assert d.text() == last
        await d.press("escape", "m", "space")
        assert "0 of 8" in d.text()


@on_screen
async def test_stray_keys_and_clicks_lose_neither_the_place_nor_the_votes():
    async with playing(size=SIZE, until=3) as d:
        await d.press("L", "1", "1", "2", "pageup", "pagedown")
        await d.click("Prepare (1,p1)")
        await d.press("escape", "pagedown")
        assert d.where == "Lecture" and d.step == 8 and d.play.narrator.votes == {1: 2, 2: 1}
