"""The audience sees what the lecturer shows, and nothing else."""

import json
import subprocess
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from playground.catalog import scenarios
from playground.teaching.lecture import place as lecture_place
from playground.tui.app import Playground
from playground.tui.screens.audience import Audience
from tests.tui.driver import DUEL, Driver, on_screen, playing, starting

SIZE = (90, 30)


@asynccontextmanager
async def lecture(name: str = DUEL, until: int = 0) -> AsyncIterator[tuple[Driver, Driver]]:
    async with (
        playing(name, SIZE, until) as lecturer,
        starting(Playground(first=Audience), SIZE) as follower,
    ):
        await lecturer.press("L")
        await follower.until(lambda: follower.where == "WatchedLecture")
        yield lecturer, follower


@on_screen
async def test_followers_see_votes_and_a_blank_screen_but_never_the_notes() -> None:
    async with lecture(until=3) as (lecturer, follower):
        await lecturer.press("H", "3", "3")
        await follower.until(lambda: "▇▇ 2" in follower.text())
        assert "notes" in lecturer.text() and "notes" not in follower.text()
        await lecturer.press("b")
        await follower.until(lambda: not follower.text().strip())
        await lecturer.press("b", "space")
        await follower.until(lambda: "✓  either" in follower.text())
        await lecturer.press("escape", "x")
        await follower.until(lambda: "Accept (1,p1) A from p1 to a1 was lost" in follower.text())
        await lecturer.press("m")
        await follower.until(lambda: "The lecture is paused." in follower.text())


@on_screen
async def test_followers_keep_up_with_a_run_without_a_script_and_with_undo() -> None:
    async with lecture("paxos") as (lecturer, follower):
        for command in ("run fifo 5", "crash a1", "undo 3", "crash a2"):
            await lecturer.command(command)
        await follower.until(lambda: "a2 crashed." in follower.text())
        assert follower.app.screen.opened.session.world == lecturer.session.world


@on_screen
async def test_followers_see_the_selection_and_the_maximised_pane() -> None:
    async with lecture(until=3) as (lecturer, follower):
        for key, pane in (("M", "large-picture"), ("tab", "diagram")):
            await lecturer.press(key)
            assert lecturer.pane(pane)
            await follower.until(lambda pane=pane: follower.pane(pane) == lecturer.pane(pane))
        await lecturer.press("down", "down")
        await follower.until(lambda: "p1 → a2  Accept" in follower.pane("stage"))


def test_a_position_file_of_an_earlier_version_is_ignored() -> None:
    lecture_place.publish(lecture_place.LecturePlace("a.toml"))
    text = json.dumps({"script": "a.toml", "look": [True, False, "", None, ""], "began": 1})
    lecture_place.position_file().write_text(text)
    assert lecture_place.read() is None and lecture_place.find_resumable() is None


def test_a_lecture_ends_with_its_process() -> None:
    place = f"LecturePlace({str(scenarios.find(DUEL))!r}, 2)"
    program = (
        "from playground.teaching.lecture.place import *; "
        f"publish({place}); print(flush=True); input()"
    )
    pipe = subprocess.PIPE
    with subprocess.Popen([sys.executable, "-c", program], stdin=pipe, stdout=pipe) as lecturer:
        lecturer.stdout.readline()
        assert lecture_place.read()[0].step == 2
        lecturer.kill()
    assert lecture_place.position_file().exists() and lecture_place.read() is None
