"""The comparison screen, which runs one script on several protocols."""

from __future__ import annotations

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from textual.events import Paste

from playground.catalog import comparisons
from playground.session.journal import journal
from playground.session.journal.last_session import folder
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground
from playground.tui.keys.actions import COMPARE_ACTIONS
from playground.tui.screens.compare import Compare
from playground.tui.widgets.lane import LaneState
from playground.tui.widgets.prose import Prose
from tests.tui.driver import Driver, on_screen, starting


def beside(name: str = "cap_tour") -> Playground:
    return Playground(lanes=SideBySide(comparisons.find(name)))


def steps(d: Driver) -> list[int]:
    """Return the step number of each lane."""
    screen = d.app.screen
    assert isinstance(screen, Compare)
    return [session.state.step for session in screen.side_by_side.sessions.values()]


async def go_on(d: Driver, count: int) -> None:
    """Take `count` steps of the script, revealing the answers to their questions."""
    for _ in range(count):
        await d.press("space")
        if "shows the answer" in d.text():
            await d.press("space")


def said(d: Driver) -> list[str]:
    """Return the screen's text without the diagrams, which scroll."""
    lines = d.text().splitlines()
    diagram = next(i for i, line in enumerate(lines) if "space-time" in line)
    return lines[:diagram]


@on_screen
async def test_each_side_of_a_partition_shows_availability_and_consistency() -> None:
    async with starting(beside()) as d:
        assert "space starts the script" in d.text() and "Nothing has happened yet" in d.text()
        await go_on(d, 3)
        assert "side 1    ✗ no       ✓ yes" in d.text()
        await go_on(d, 2)
        text = d.text()
        assert "w1 Write B → ⊘ waits" in text and "c2 Read → B ✗ not" in text
        assert text.count("side 1    ✓ yes      ✗ no") == 2
        assert text.count("side 2    ✓ yes      ✓ yes") == 4
        assert "narration · 5 of 8" in text and "ABD (CP): w1, r1 wait" in text
        await go_on(d, 3)
        assert d.text().count("before    ✓ yes      ✓ yes") == 4
        assert d.text().count("after     ✓ yes      ✗ no") == 2
        assert d.text().count("✓ the last reads agree") == 4


@on_screen
async def test_undo_takes_all_lanes_back() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space", "space")
        before, shown = steps(d), said(d)
        await d.press("space")
        assert steps(d) != before and said(d) != shown
        await d.press("u")
        assert steps(d) == before and said(d) == shown
        await d.press("u", "u", "u")
        assert steps(d) == [0, 0, 0] and "space starts the script" in d.text()


@on_screen
async def test_a_typed_line_goes_to_all_lanes_and_is_undone() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space")
        before = steps(d)
        await d.command("crash p2")
        assert "✖ p2" in d.text() and "in all lanes: crash p2" in d.text()
        await d.press("u")
        assert steps(d) == before


@on_screen
async def test_a_command_that_all_lanes_refuse_is_reported_and_changes_nothing() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space")
        before = steps(d)
        await d.command("recover p2")
        assert "p2" in d.notices() and steps(d) == before
        await d.type("crahs p2")
        await d.press("enter")
        assert "crahs" in d.notices() and steps(d) == before


@on_screen
async def test_completions_appear_below_the_command_line() -> None:
    async with starting(beside()) as d:
        await d.press("colon")
        await d.type("cra")
        assert "tab crash " in d.text()


@on_screen
async def test_the_script_ends_and_says_so() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await go_on(d, 4)
        assert "End of the script" in d.text()
        await d.press("space")
        assert "the script has ended" in d.notices()


@on_screen
async def test_opening_a_lane_leaves_the_comparison_unchanged() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space", "space", "3", "enter")
        await d.pilot.pause()
        assert (
            d.where == "Play"
            and "Coordinator failure: 2PC blocks, Paxos continues: Paxos" in d.text()
        )
        screen = d.app.screen_stack[-2]
        assert isinstance(screen, Compare)
        lane = screen.side_by_side.sessions["Paxos"].state
        assert d.app.opened is not None
        assert d.app.opened.session.world == lane.world
        await d.press("s", "m")
        await d.pilot.pause()
        assert d.where == "Compare"
        assert screen.side_by_side.sessions["Paxos"].state is lane


@on_screen
async def test_an_opened_lane_can_be_resumed() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space", "space", "3", "enter", "s")
        await d.pilot.pause()
        assert d.app.opened is not None
        world = d.app.opened.session.world
    [path] = folder().glob("*.journal")
    assert journal.resume(path).session.world == world


@pytest.mark.usefixtures("short_parts")
@on_screen
async def test_esc_stops_a_long_run_at_the_same_step_in_all_lanes() -> None:
    async with starting(beside("three_generals")) as d:
        await d.press("space")
        before = steps(d)
        await d.command("seed 7 random 1000000")
        await d.until(lambda: d.where == "LongRunScreen" and " s left" in d.text())
        await d.press("escape")
        await d.until(lambda: d.where == "Compare")
        taken = {now - then for now, then in zip(steps(d), before, strict=True)}
        assert len(taken) == 1 and 0 < taken.pop() < 1_000_000
        assert "all running lanes took the same number of steps" in d.notices()
        assert "in all lanes: seed 7 random " in d.text() and "1000000" not in d.text()
        await d.press("u")
        assert steps(d) == before and "1 of 4" in d.text()


@on_screen
async def test_a_lane_is_opened_after_a_long_run_and_is_resumed_as_that_run() -> None:
    async with starting(beside("three_generals")) as d:
        await d.command("seed 7 random 510")
        await d.until(lambda: d.where == "Compare" and min(steps(d)) > 500)
        await d.press("u")
        await d.command("seed 8 random 520")
        await d.until(lambda: d.where == "Compare" and min(steps(d)) > 500)
        await d.press("enter")
        await d.until(lambda: d.where == "Play")
        assert d.app.opened is not None
        session = d.app.opened.session
        assert len(session.history.branches) == 1
        await d.press("u", "s")
        state = session.state
    [path] = folder().glob("*.journal")
    assert "seed 8 random 520" in path.read_text(encoding="utf-8").splitlines()
    assert journal.resume(path).session.state == state


@on_screen
async def test_a_narrow_screen_shows_one_lane_at_a_time() -> None:
    async with starting(beside(), (80, 24)) as d:
        assert "1 ABD (CP)" in d.text() and "2 Causal" not in d.text()
        await d.press("right")
        assert "2 Causal store" in d.text() and "1 ABD (CP)" not in d.text()
        await d.pilot.resize_terminal(50, 12)
        await d.pilot.pause()
        assert "too small" in d.text()


@on_screen
async def test_the_menu_offers_comparisons() -> None:
    async with starting(Playground()) as d:
        await d.type("four stores")
        assert "Side by side:" in d.text() and "registers/abd_mwmr" in d.text()
        await d.press("enter")
        await d.pilot.pause()
        assert d.where == "Compare"
        await d.press("m")
        await d.pilot.pause()
        assert d.where == "Menu"


@on_screen
async def test_what_is_typed_is_completed_for_all_lanes() -> None:
    async with starting(beside()) as d:
        await d.press("space", "colon")
        await d.type("cut")
        assert "tab cut {$left} | {$right}" in d.text()
        await d.press("tab", "enter")
        assert "in all lanes: cut {$left} | {$right}" in d.text()
        await d.press("3", "colon")
        await d.type("ask ")
        assert "tab ask c1 Write value=B" in d.text()  # of the selected lane; A is taken
        await d.press("escape", "1", "colon")
        await d.type("ask ")
        assert "tab ask w1 Write value=B" in d.text()
        await d.type("u")
        assert "undo" not in d.text().splitlines()[-1] and "until" not in d.text()


@on_screen
async def test_single_lane_commands_are_refused_with_advice() -> None:
    async with starting(beside()) as d:
        await d.press("space")
        there = steps(d)
        for line in ("goto 1", "redo", "bookmark here", "until answered reached", "save x"):
            await d.command(line)
            verb = line.split()[0]
            assert f"{verb} works only in a single lane; enter opens the selected" in d.notices()
            await d.press("escape")
            assert steps(d) == there
        await d.command("undo")
        assert steps(d) == [0] * 4 and "0 of 8" in d.text()


@on_screen
async def test_keys_scroll_the_selected_lane() -> None:
    async with starting(beside(), (120, 23)) as d:
        await d.press("space")
        assert "S5 ▸value A" not in d.text()
        await d.press(*["down"] * 12)
        assert "S5 ▸value A" in d.text()


@on_screen
async def test_diagrams_are_shown_only_where_all_their_nodes_fit() -> None:
    async with starting(beside(), (120, 40)) as d:
        assert "space-time" not in d.text()
        await d.pilot.resize_terminal(200, 40)
        await d.until(lambda: d.text().count("space-time") == 4)


@on_screen
async def test_an_expected_end_shows_no_warning_and_the_narration_can_be_copied() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await go_on(d, 4)
        assert not d.notices()
        await d.press("Y")
        assert "End of the script. Continue on your own." in d.app.clipboard
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space")
        await d.command("finish")
        await go_on(d, 3)
        assert "has diverged" in d.text() and not d.notices()


@pytest.mark.parametrize("name", comparisons.names())
@on_screen
@pytest.mark.sampled
async def test_all_of_the_narration_is_visible_or_a_key_away(name: str) -> None:
    async with starting(beside(name)) as d:
        screen = d.app.screen
        narration, differences = screen.query_one("#story", Prose), screen.query_one("#differences")
        assert isinstance(screen, Compare) and isinstance(differences, Prose)
        while screen.side_by_side.done < screen.side_by_side.total:
            await d.press("space")
            assert narration.count() <= narration.rows and differences.count() <= differences.rows
        await d.pilot.resize_terminal(80, 24)
        await d.press("M")
        await d.until(lambda: narration.count() <= narration.rows)
        assert differences.count() <= differences.rows
        await d.press("colon")
        assert "esc closes" in d.text()
        await d.press("escape", "M")
        assert screen.query_one("#lane-1 #state", LaneState).rows >= 4
        await d.pilot.resize_terminal(60, 16)
        await d.press("M", *["down"] * 9)
        assert "End of the script" in d.text()


KEYS = sorted(
    {k for a in COMPARE_ACTIONS for k in a.keys.split(",")} - {"q", "ctrl+q", "m", "ctrl+p", "N"}
)


@settings(max_examples=3, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(
    st.lists(st.sampled_from(KEYS), min_size=20, max_size=20),
    st.sampled_from(comparisons.names()),
    st.sampled_from(((120, 40), (80, 24), (40, 12))),
)
@on_screen
async def test_random_keys_do_not_crash_a_comparison(
    keys: list[str], name: str, size: tuple[int, int]
) -> None:
    async with starting(beside(name), size) as d:
        await d.press(*keys)
        assert d.app.is_running and d.app._exception is None, keys
        screen = d.app.screen_stack[0]
        assert isinstance(screen, Compare)
        for session in screen.side_by_side.sessions.values():
            assert session.history.at(session.state.step) == session.state


@on_screen
async def test_pasted_text_goes_to_the_command_line_of_a_comparison() -> None:
    async with starting(beside()) as d:
        d.app.post_message(Paste("crash p1\n"))
        await d.until(lambda: ":crash p1" in d.text())
        await d.press("escape")
        assert ":crash p1" not in d.text()


@on_screen
async def test_a_projector_shows_all_four_stores_and_the_question() -> None:
    async with starting(beside(), (100, 30)) as d:
        await d.press("space", "space")
        assert "1 ABD" in d.text() and "4 Paxos" in d.text() and "pick 1-" in d.text()
        await d.press("space")
        assert "✓ two" in d.text() and "step 2 of 8" in d.text()
