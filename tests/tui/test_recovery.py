"""After an internal error the session stays open, with one notice and one report."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest
from textual.widgets import Static

from playground.player.open_session import OpenSession
from playground.session import long_run
from playground.session.journal import journal
from playground.session.session import Session
from playground.tui import crash_report
from playground.tui.app import Playground, open_comparison
from playground.tui.dialogs import long_run_screen
from playground.tui.dialogs.forge_sheet import ForgeSheet
from playground.tui.dialogs.form_screen import FieldRow, FormScreen
from playground.tui.dialogs.long_run_screen import LongRunScreen
from playground.tui.dialogs.pick_screen import PickScreen
from playground.tui.forms import console
from playground.tui.recovery import NOTICE_SECONDS
from playground.tui.screens.compare import Compare
from playground.tui.screens.lecture import Lecture
from playground.tui.screens.play import Play
from playground.tui.widgets.bars import Title
from playground.tui.widgets.board import Board
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.picks import Picks
from playground.tui.widgets.stage import Stage
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.tiles import Tiles, _FixedLayout
from tests.tui.driver import Driver, on_screen, playing, starting
from tests.tui.reports import take_reports

pytestmark = pytest.mark.usefixtures("every_frame")

NOTICE = "internal error; see ~/playground/log/crash-"

Plant = Callable[..., list[object]]


@pytest.fixture
def plant(monkeypatch: pytest.MonkeyPatch) -> Plant:
    """Return a function that makes a method raise `when` it should. It returns the failed calls."""

    def plant(owner: Any, name: str, when: Callable[[], object] = lambda: True) -> list[object]:
        real, failed = getattr(owner, name), list[object]()

        def fail(*args: Any, **kwargs: Any) -> Any:
            if when():
                failed.append(args)
                raise RuntimeError("planted")
            return real(*args, **kwargs)

        monkeypatch.setattr(owner, name, fail)
        return failed

    return plant


@asynccontextmanager
async def recovering(
    app: Playground | None = None, size: tuple[int, int] = (120, 40)
) -> AsyncIterator[Driver]:
    app = app or Playground(opened=OpenSession.open("paxos", 0))
    app.recovers_headless = True
    async with starting(app, size) as d:
        yield d


def shows_notice(d: Driver) -> bool:
    """Return whether the whole notice is on one row of the screen."""
    return any(NOTICE in row and ".txt" in row for row in d.text().splitlines())


def assert_one_error(home: Path) -> None:
    [report] = take_reports(home)
    assert report.count("RuntimeError: planted") == 1


DRAWING = [
    (Play, "sync"),
    (StagePanes, "redraw"),
    (Stage, "render_lines"),
    (Stage, "_build_rows"),  # in the idle handler, and in a frame
    (Title, "set_content"),
]


@pytest.mark.parametrize(("owner", "method"), DRAWING)
@on_screen
async def test_a_state_that_cannot_be_drawn_is_reported_once_and_can_be_undone(
    owner: type, method: str, plant: Plant, home: Path
) -> None:
    async with recovering() as d:
        await d.press("s", "u")
        before, first = d.text(), d.step
        failed = plant(owner, method, lambda: d.step > first)
        await d.press("s")
        assert d.step == first + 1
        assert shows_notice(d)
        await d.pass_time(2 * NOTICE_SECONDS)
        failures = len(failed)
        await d.pass_time(2 * NOTICE_SECONDS)
        assert len(failed) == failures
        assert not d.notices()
        await d.press("u")
        assert d.text().splitlines() == before.splitlines()
        await d.press("s")
        assert shows_notice(d)
    assert_one_error(home)


@on_screen
async def test_the_notice_has_one_row_at_80_columns(plant: Plant, home: Path) -> None:
    async with recovering(size=(80, 24)) as d:
        plant(console, "build_console")
        await d.press("C")
        assert shows_notice(d)
    assert_one_error(home)


@on_screen
async def test_a_session_opens_although_its_first_frame_fails(plant: Plant, home: Path) -> None:
    opened = OpenSession.open("paxos", 0)
    opened.session.execute("step")
    last = opened.session.state.step
    plant(StagePanes, "redraw", lambda: opened.session.state.step == last)
    async with recovering(Playground(opened=opened)) as d:
        assert shows_notice(d)
        await d.press("u")
        assert d.step == last - 1
        assert "p1 proposer" in d.text()
    assert_one_error(home)


@pytest.mark.parametrize(
    ("owner", "method"), [(Tiles, "place"), (Lines, "laid_out"), (_FixedLayout, "arrange")]
)
@on_screen
async def test_a_size_that_cannot_be_drawn_can_be_left(
    owner: type, method: str, plant: Plant, home: Path
) -> None:
    async with recovering() as d:
        before = d.text()
        plant(owner, method, lambda: d.app.size.width == 100)
        await d.pilot.resize_terminal(100, 30)
        await d.pilot.pause()
        assert shows_notice(d)
        await d.pilot.resize_terminal(120, 40)
        await d.pass_time(2 * NOTICE_SECONDS)
        assert d.text().splitlines() == before.splitlines()
    assert_one_error(home)


@pytest.mark.parametrize(
    ("keys", "owner", "method"),
    [
        ("c", FormScreen, "compose"),
        ("c", FieldRow, "compose"),
        ("c", FormScreen, "_update_feedback"),
        ("c", Picks, "render"),
        ("c", Picks, "get_content_height"),
        ("c", Static, "render"),  # which is one of Textual's own widgets
        ("c enter", FormScreen, "action_submit"),
        ("f", ForgeSheet, "_try_next"),  # in a worker
        ("o", PickScreen, "_fit"),
    ],
)
@on_screen
async def test_a_dialog_that_raises_is_closed(
    keys: str, owner: type, method: str, plant: Plant, home: Path
) -> None:
    async with recovering() as d:
        first = d.step
        await d.press("enter")
        plant(owner, method)
        await d.press(*keys.split())
        await d.pilot.pause()
        assert d.where == "Play"
        assert shows_notice(d)
        await d.press("u")
        assert d.step == first
    [report] = take_reports(home)
    assert "RuntimeError: planted" in report


@on_screen
async def test_a_dialog_leads_away_from_a_state_that_cannot_be_drawn(
    plant: Plant, home: Path
) -> None:
    async with recovering() as d:
        plant(Stage, "render_lines", lambda: d.step > 1)
        await d.press("enter", "enter", "g")
        assert d.where == "FormScreen"
        await d.type("1")
        await d.press("enter")
        assert d.step == 1
        assert "p1 proposer" in d.text()
    assert_one_error(home)


@pytest.mark.parametrize("lecture", [[], ["L"]])
@on_screen
async def test_the_command_line_closes_so_that_the_next_key_undoes(
    lecture: list[str], plant: Plant, home: Path
) -> None:
    async with recovering() as d:
        first = d.step
        await d.press(*lecture)
        plant(StagePanes, "show_state", lambda: d.step > first)
        await d.command("step")
        assert shows_notice(d)
        await d.press("u")
        assert d.step == first
    assert_one_error(home)


@pytest.mark.parametrize("lecture", [[], ["L"]])
@on_screen
async def test_a_live_run_pauses_at_a_state_that_cannot_be_drawn(
    lecture: list[str], plant: Plant, home: Path
) -> None:
    async with recovering() as d:
        await d.press(*lecture)
        plant(StagePanes, "show_state", lambda: d.step >= 3)
        await d.press("r")
        await d.pass_time(NOTICE_SECONDS / 2)
        assert d.step == 3
        assert shows_notice(d)
        await d.press("u")
        assert d.step == 2
    assert_one_error(home)


@on_screen
async def test_a_lecture_that_cannot_be_drawn_goes_back_and_can_be_left(
    plant: Plant, home: Path
) -> None:
    async with recovering(Playground(opened=OpenSession.open("consensus/px_duel", 0))) as d:
        await d.press("L", "space", "left")
        before = d.text()
        plant(StagePanes, "show_state", lambda: d.step > 0)
        await d.press("space")
        assert shows_notice(d)
        await d.press("left")
        await d.pass_time(2 * NOTICE_SECONDS)
        assert d.text().splitlines() == before.splitlines()
        await d.press("space", "escape")
        assert d.where == "Play"
    assert_one_error(home)


@on_screen
async def test_a_lecture_that_cannot_be_built_says_so(plant: Plant, home: Path) -> None:
    async with recovering() as d:
        plant(Lecture, "compose")
        await d.press("L")
        assert shows_notice(d)
        await d.press("escape")
        assert d.where == "Play"
    assert take_reports(home)


@pytest.mark.parametrize(("lecture", "back"), [([], "u"), (["L"], "left")])
@on_screen
async def test_a_comparison_that_cannot_be_drawn_can_be_undone(
    lecture: list[str], back: str, plant: Plant, home: Path
) -> None:
    lanes = open_comparison("compare/cap_tour", 0)
    async with recovering(Playground(lanes=lanes)) as d:
        await d.press(*lecture, "space", back)
        before = d.text()
        plant(Board, "redraw", lambda: lanes.position)
        await d.press("space")
        assert shows_notice(d)
        await d.press(back)
        await d.pass_time(2 * NOTICE_SECONDS)
        assert d.text().splitlines() == before.splitlines()
        assert isinstance(d.app.screen_stack[0], Compare)
    assert_one_error(home)


@pytest.mark.parametrize(
    ("owner", "method"), [(long_run, "_run_slice"), (LongRunScreen, "_show_progress")]
)
@on_screen
async def test_a_long_run_that_raises_ends_and_leaves_a_true_journal(
    owner: Any, method: str, plant: Plant, home: Path
) -> None:
    async with recovering(Playground(opened=OpenSession.open("detectors/heartbeat", 0))) as d:
        plant(owner, method, lambda: d.step > 40)
        await d.command("run fifo 5000")
        await d.until(lambda: d.where == "Play" and shows_notice(d))
        assert "was stopped by an internal error" in d.notices()
        await d.press("s")
        assert journal.resume(d.play.opened.journal.path).session.state == d.session.state
    assert_one_error(home)


@on_screen
async def test_a_command_that_raises_half_way_takes_no_step(plant: Plant, home: Path) -> None:
    async with recovering() as d:
        before = d.session.state
        plant(Session, "reached", lambda: d.step > before.step + 2)
        await d.command("finish")
        assert shows_notice(d)
        assert d.session.state == before
    assert_one_error(home)


@on_screen
async def test_the_notice_says_when_no_report_can_be_written(plant: Plant, home: Path) -> None:
    (home / "playground").mkdir()
    (home / "playground/log").touch()
    async with recovering() as d:
        plant(console, "build_console")
        await d.press("C")
        assert "internal error; no report could be written" in d.text()


def test_a_report_holds_a_limited_number_of_different_errors(home: Path) -> None:
    report = crash_report.CrashReport()
    for number in range(2 * crash_report.MAX_ERRORS):
        report.add(type(f"Error{number}", (Exception,), {})("planted"))
    [text] = take_reports(home)
    assert text.count("planted") == crash_report.MAX_ERRORS


@pytest.mark.parametrize(("owner", "method"), [(Stage, "render_lines"), (Play, "sync")])
def test_any_other_screen_test_fails_on_an_internal_error(
    owner: type, method: str, plant: Plant, home: Path
) -> None:
    async def deliver() -> None:
        async with playing("paxos") as d:
            plant(owner, method)
            await d.press("enter")

    with pytest.raises(RuntimeError, match="planted"):
        asyncio.run(deliver())
    assert_one_error(home)


@pytest.mark.parametrize("has_dialog", [False, True])
@on_screen
async def test_a_command_that_raises_in_one_lane_is_taken_back_in_all(
    has_dialog: bool, plant: Plant, home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    lanes = open_comparison("compare/cap_tour", 0)
    *_, last = sessions = list(lanes.sessions.values())
    if has_dialog:
        monkeypatch.setattr(long_run_screen, "QUICK_SECONDS", 0)
    async with recovering(Playground(lanes=lanes)) as d:
        before = [session.state for session in sessions]
        plant(last, "do", lambda: sessions[0].state != before[0])
        await d.press("space")
        await d.pass_time(1)
        assert d.where == "Compare" and shows_notice(d)
        assert [session.state for session in sessions] == before
    [report] = take_reports(home)
    assert report.count("Traceback") == 1
