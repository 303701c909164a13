"""Long tasks never block the keys: they show their progress, and esc stops them."""

from itertools import pairwise
from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.catalog.scenario import load as load_scenario
from playground.notation.commands import MAX_INSTANT_STEPS
from playground.player.open_session import OpenSession
from playground.session.journal import journal
from playground.session.journal.last_session import find_latest
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.text.styled_text import line
from playground.tui.app import Playground
from playground.tui.dialogs.long_run_screen import LongRunScreen
from playground.tui.dialogs.pick_screen import Item, PickScreen
from playground.tui.widgets.prose import Log
from tests.helpers import ROOT
from tests.tui.driver import on_screen, playing, starting

in_short_parts = pytest.mark.usefixtures("short_parts")

STEPS = MAX_INSTANT_STEPS + 1
"""The length of the shortest run that is executed in slices."""

SCRIPT = """
title = "A long script"
protocol = "detectors/heartbeat"

[[step]]
say = "It begins."
do = ["step", "seed 7 random {steps}", "step"]

[[step]]
do = ["step"]
"""


def script(folder: Path, steps: int = 1_000_000) -> str:
    path = folder / "long.toml"
    path.write_text(SCRIPT.format(steps=steps), encoding="utf-8")
    return str(path)


@pytest.fixture
def progress(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Return the numbers of finished steps that progress dialogs show, one for each slice."""
    shown: list[int] = []
    show = LongRunScreen._show_progress

    def record(dialog: LongRunScreen) -> None:
        shown.append(dialog._work.done)
        show(dialog)

    monkeypatch.setattr(LongRunScreen, "_show_progress", record)
    return shown


def largest_slice(progress: list[int]) -> int:
    return max(after - before for before, after in pairwise([0, *progress]))


@in_short_parts
def test_a_stopped_step_of_the_script_is_incomplete(tmp_path: Path) -> None:
    @on_screen
    async def stop() -> None:
        async with playing(script(tmp_path)) as d:
            await d.begin("space")
            assert "step 1 of the script" in d.text()
            await d.press("escape")
            await d.until(lambda: d.where == "Play")
            assert d.play.opened.playback is not None and d.play.opened.playback.position == 0
            assert f"stopped after {d.step:,} events" in d.notices() and d.step > 1
            assert d.log() == ["step", f"seed 7 random {d.step - 1}"]
            await d.press("U")
            assert d.step == 0
            await d.press("ctrl+r")

    stop()
    found = find_latest()
    assert found is not None and journal.resume(found.path).session.state.step == 1


@in_short_parts
@on_screen
async def test_a_screen_below_a_long_run_may_be_resized() -> None:
    async with playing("detectors/heartbeat", details=True) as d:  # the stage shows no ids
        await d.press("space")
        shown = d.play.selection.flight
        assert shown is not None
        await d.press("colon")
        await d.type("seed 7 random 1000000")
        await d.begin("enter")
        await d.until(lambda: shown.key not in d.session.state.flights)
        for size in ((80, 24), (200, 60)):
            await d.pilot.resize_terminal(*size)
            await d.pilot.pause()
        await d.press("escape")
        await d.until(lambda: d.where == "Play")
        assert d.highlighted in d.text() and f"event {d.step}" in d.text()


@in_short_parts
@on_screen
async def test_a_run_that_ends_behind_another_screen_is_over_when_that_is_closed() -> None:
    async with playing("detectors/heartbeat") as d:
        await d.press("colon")
        await d.type("seed 7 random 1000000")
        await d.begin("enter")
        await d.press("ctrl+p")
        running = d.app.screen
        assert isinstance(running, LongRunScreen)  # the palette must not open
        d.app.push_screen(PickScreen("in front", [Item(line("of it"))]))
        await d.until(lambda: d.where == "PickScreen")
        covered = d.step
        await d.until(lambda: d.step > covered)
        running.action_stop()
        await d.until(lambda: running._work.over)
        assert d.where == "PickScreen"
        await d.press("escape")
        await d.until(lambda: d.where == "Play")
        assert f"event {d.step}" in d.text()


@in_short_parts
def test_a_long_step_of_the_script_runs_in_slices(tmp_path: Path, progress: list[int]) -> None:
    name = script(tmp_path, STEPS)
    whole = Playback(load_scenario(Path(name)))
    whole.next()

    @on_screen
    async def play() -> None:
        async with playing(name) as d:
            await d.press("space")
            await d.until(lambda: d.where == "Play" and "It begins." in d.text())
            assert d.session.state == whole.session.state
            assert d.play.opened.playback is not None and d.play.opened.playback.position == 1
            await d.press("U")
            assert d.step == 0

    play()
    assert largest_slice(progress) < STEPS / 4


@in_short_parts
def test_a_stopped_step_of_the_script_is_incomplete_in_a_lecture(tmp_path: Path) -> None:
    @on_screen
    async def present() -> None:
        async with playing(script(tmp_path)) as d:
            await d.press("L", "r")
            await d.begin("space")
            await d.press("space")  # an extra key press is ignored
            assert d.where == "LongRunScreen"
            await d.press("escape")
            await d.until(lambda: d.where == "Lecture")
            assert "this step of the script is incomplete" in d.notices()
            assert d.play.opened.playback is not None and d.play.opened.playback.position == 0
            assert "▶ auto" not in d.text()
            await d.press("escape")
            assert d.step > 0

    present()


@on_screen
async def test_a_condition_that_never_holds_is_searched_for_in_slices(progress: list[int]) -> None:
    async with playing("commit/two_phase_commit") as d:
        await d.command("crash p3")
        await d.command("until c.log == (END,)")
        await d.until(lambda: "c.log == (END,) does not hold within 5,000 events" in d.notices())
        assert largest_slice(progress) < 5_000 / 4
        assert (d.where, d.step, d.log()) == ("Play", 2, ["ask c Begin", "crash p3"])


@in_short_parts
def test_a_long_session_is_saved_in_parts(tmp_path: Path, progress: list[int]) -> None:
    @on_screen
    async def save() -> None:
        async with playing("detectors/heartbeat") as d:
            d.session.execute("seed 7 random 200")
            d.play.sync()
            await d.command(f"save {tmp_path / 'long'}")
            await d.until((tmp_path / "long.toml").exists)

    save()
    assert largest_slice(progress) < 200 / 2
    again = Playback(load_scenario(tmp_path / "long.toml"))
    assert len(again.scenario.step[0].do) == 200
    whole = Session(load("detectors/heartbeat"))
    whole.execute("seed 7 random 200")
    assert [*again.play()] and again.session.world == whole.world


@on_screen
async def test_of_a_long_log_the_last_thousand_lines_are_copied() -> None:
    async with playing("detectors/heartbeat") as d:
        await d.command("seed 7 random 1100")
        await d.until(lambda: d.where == "Play" and d.step == 1_100)
        d.play.query_one(Log).focus()
        await d.press("Y")
        assert d.app.clipboard.count("\n") == 999
        assert "to copy 1000 lines" in d.notices()


@pytest.mark.slow
@on_screen
async def test_ten_thousand_messages_are_dropped_in_parts(progress: list[int]) -> None:
    session = Session(
        load(str(ROOT / "tests/protocol/examples/rumours.py")), {"n": 7, "each": 143, "times": 10}
    )
    opened = OpenSession(session, None, journal.Journal.begin(session, None))
    async with starting(Playground(opened=opened)) as d:
        assert len(session.state.flights) > 10_000
        await d.press("A", "x")
        await d.until(lambda: d.where == "Play" and not session.state.flights)
        assert largest_slice(progress) < 10_000 / 3
        await d.press("U")
        assert d.step == 0 and len(session.state.flights) > 10_000


@on_screen
async def test_the_preview_is_not_refreshed_during_a_long_run() -> None:
    async with playing("consensus/paxos", details=True) as d:
        assert d.highlighted == "m1"
        d.session.execute("deliver m1")  # as a part of a run does
        await d.press("1")
        assert d.play.selection.node == "a1"
        d.play.sync()
        assert d.highlighted == "m2"
