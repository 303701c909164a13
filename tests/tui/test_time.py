"""Running until a condition holds, the history, and comparing two steps."""

import pytest

from playground.session.journal import journal
from playground.session.journal.last_session import find_latest
from tests.tui.driver import on_screen, playing


@on_screen
async def test_a_typed_condition_becomes_a_plain_run_in_the_log() -> None:
    async with playing("consensus/paxos") as d:
        await d.command("until p1 decided")
        assert d.log()[-1] == "run fifo 11"
        assert "p1" in d.session.state.decisions
        await d.command("until p1.fase == done")
        assert "did you mean phase?" in d.notices()


@on_screen
async def test_run_until_is_a_form_that_says_what_is_wrong() -> None:
    async with playing("consensus/paxos") as d:
        await d.press("R")
        await d.type("Promiss in flight")
        assert "✗ unknown message" in d.text()
        await d.type("Promise in flight")
        await d.press("enter")
        assert (d.where, d.log()[-1]) == ("Play", "run fifo 1")


@on_screen
async def test_the_history_shows_branches_and_what_changed_since_a_bookmark() -> None:
    async with playing("consensus/paxos") as d:
        for line in ("bookmark asked", "run fifo 3", "undo 2", "drop m2"):
            assert d.play.gestures.execute(line) is None
        await d.press("T")
        assert "from event 2 of branch 1: drop m2" in d.text() and "asked" in d.text()
        await d.press("down", "enter")  # the first branch
        assert d.step == 4
        await d.press("T", "end", "up", "enter")
        text = d.text()
        assert "since asked" in text and "promised (0,none) → (1,p1)" in text


@on_screen
async def test_the_history_shows_each_branchs_first_command_and_the_current_step() -> None:
    async with playing("consensus/paxos") as d:
        for line in (
            "bookmark asked",
            "run fifo 8",
            "goto 2",
            "drop m2",
            "goto 2",
            "seed 7 random 4",
        ):
            assert d.play.gestures.execute(line) is None
        await d.press("T")
        rows = [row for row in d.text().splitlines() if "  event" in row and "branch" in row][:3]
        assert "⚑──" in rows[0] and "event 3, from event 2 of branch 1: drop m2" in rows[1]
        assert (
            "events 3 to 6, from event 2 of branch 1: fire p1 Retry" in rows[2] and "●" in rows[2]
        )
        assert "●" not in rows[0] + rows[1]


@on_screen
async def test_a_command_that_takes_no_step_leaves_the_marks_of_the_last_one() -> None:
    async with playing() as d:
        await d.press("space", "space", "space")  # of which the last only asks
        assert "value    ▸B" in d.text()
        await d.press("space")  # the answer
        assert "value    ▸B" in d.text()
        await d.command("bookmark here")
        assert "value    ▸B" in d.text()


@pytest.mark.usefixtures("short_parts")
@on_screen
async def test_a_long_run_shows_its_progress_and_esc_stops_it() -> None:
    async with playing("detectors/heartbeat") as d:
        await d.command("seed 7 random 1000000")
        await d.until(lambda: d.where == "LongRunScreen" and " s left" in d.text())
        await d.press("x", "u", "escape")  # only esc has an effect
        await d.until(lambda: d.where == "Play")
        assert d.log()[-1] == f"seed 7 random {d.step}" and 0 < d.step < 1_000_000
        assert f"stopped after {d.step:,} events" in d.notices()
        await d.press("U")
        assert d.step == 0


@on_screen
async def test_a_long_run_ends_when_nothing_more_can_happen() -> None:
    async with playing("commit/two_phase_commit") as d:
        await d.command("run fifo 5000")
        await d.until(lambda: d.where == "Play" and d.log()[-1] == "run fifo 5000")
        assert f"nothing more can happen after {d.step - 1} events" in d.notices()


@on_screen
async def test_any_two_steps_can_be_compared_across_branches() -> None:
    async with playing("consensus/paxos") as d:
        for line in ("run fifo 3", "undo 2", "drop m2", "bookmark lost"):
            assert d.play.gestures.execute(line) is None
        await d.press("D")
        assert ":changed 2 3" in d.text() and "Prepare (1,p1) p1 → a2" in d.text()
        await d.type("b1.4")
        await d.press("tab")
        await d.type("lots")
        assert "lots is neither an event" in d.text()
        await d.type("lost")
        await d.press("enter")
        text = d.text()
        assert "from b1.4 to lost" in text and "promised (1,p1) → (0,none)" in text
        assert "in flight now" in text
        await d.press("escape")
        await d.command("changed b9")
        assert "there is no branch b9; the last one is b2" in d.notices()
        assert d.log()[-1] == "bookmark lost"  # a comparison is not logged


@pytest.mark.usefixtures("short_parts")
@on_screen
async def test_a_long_run_that_is_left_is_not_lost() -> None:
    async with playing("detectors/heartbeat") as d:
        await d.command("seed 7 random 1000000")
        await d.until(lambda: d.where == "LongRunScreen" and " s left" in d.text())
        await d.pilot.resize_terminal(50, 12)
        session = d.session
        await d.press("ctrl+q")
    found = find_latest()
    assert found is not None
    assert journal.resume(found.path).session.state.step == session.history.step > 0


@on_screen
async def test_lines_that_do_not_fit_in_a_form_are_counted() -> None:
    async with playing() as d:
        await d.press(*["space"] * 5, "D")
        assert "… and 10 more lines; enter shows all" in d.text()
        await d.press("enter")
        assert "in flight now" in d.text() and "more lines" not in d.text()
