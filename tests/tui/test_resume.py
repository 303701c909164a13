"""A session with a very long run is resumed behind a progress dialog."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.session.journal import journal
from playground.session.journal.journal import Journal, begin_resume
from playground.session.journal.last_session import find_latest as last_left
from playground.session.session import Session
from playground.tui.app import Playground
from tests.tui.driver import Driver, on_screen, starting

LONG = "seed 7 random 100000"


@pytest.fixture
def left(short_parts: None) -> Path:
    """Write the journal of a long session directly, without running it."""
    log = Journal.begin(Session(load("detectors/heartbeat")), None, past=["step", LONG, "step"])
    log.store()
    log.close()
    return log.path


async def begun(d: Driver) -> None:
    await d.until(lambda: d.where == "LongRunScreen" and " s left" in d.text())


def steps(path: Path) -> int:
    return journal.resume(path).session.state.step


def test_esc_stops_resuming_at_the_steps_replayed_so_far(left: Path) -> None:
    before = left.read_bytes()

    @on_screen
    async def stop() -> None:
        async with starting(Playground(resuming=begin_resume(left))) as d:
            await begun(d)
            await d.press("escape")
            await d.until(lambda: d.where == "Play")
            assert f"stopped at event {d.step:,}" in d.notices() and 1 < d.step < 100_001
            await d.press("s")

    stop()
    new = last_left()
    assert new is not None and new.path != left and left.read_bytes() == before
    _, first, run, last = new.path.read_text(encoding="utf-8").splitlines()
    assert (first, last) == ("step", "step") and run.startswith("seed 7 random ")
    assert steps(new.path) == int(run.rpartition(" ")[2]) + 2


def test_leaving_without_a_new_step_keeps_the_whole_journal(left: Path) -> None:
    @on_screen
    async def look() -> None:
        async with starting(Playground(resuming=begin_resume(left))) as d:
            await begun(d)
            await d.press("escape")
            await d.until(lambda: d.where == "Play")
            await d.press("m")
            await d.until(lambda: d.where == "Menu")
            await d.type("continue:")
            assert "Continue: " in d.text() and "This run has 3" in d.text()
            await d.press("enter")
            await begun(d)

    look()
    assert [found.path for found in [last_left()] if found] == [left]


@on_screen
async def test_a_short_session_is_resumed_without_a_progress_dialog() -> None:
    one = Session(load("detectors/heartbeat"))
    log = Journal.begin(one, None)
    one.execute("seed 7 random 60")
    log.close()
    async with starting(Playground()) as d:
        await d.press("enter")
        await d.until(lambda: d.where == "Play")
        assert d.session.state == one.state
        d.play.gestures.commands.undo_command()  # the whole command, even after a resume
        assert d.step == 0
        d.play.gestures.act("redo 60")
        await d.press("s")
    assert steps(last_left().path) == 61


@pytest.mark.usefixtures("short_parts")
def test_a_fully_resumed_session_has_its_former_state() -> None:
    one = Session(load("detectors/heartbeat"))
    log = Journal.begin(one, None)
    for line in ("seed 7 random 150", "undo 30", "step", "run fifo 70"):
        one.execute(line)
    log.close()

    @on_screen
    async def resume() -> None:
        async with starting(Playground(resuming=begin_resume(log.path))) as d:
            await d.until(lambda: d.where == "Play")
            assert d.session.state == one.state
            assert len(d.session.history.branches) == 2
            assert not d.notices()
            await d.press("s")

    resume()
    assert (last_left().title, last_left().steps) == (one.protocol.title, 5)
