"""The comparison screen, which runs one script on several protocols."""

import re

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from textual.events import Paste

from playground.catalog import comparisons
from playground.player.actions import COMPARE_ACTIONS
from playground.session.journal import journal
from playground.session.journal.last_session import folder
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground, open_comparison
from playground.tui.screens.compare import Compare
from playground.tui.widgets.prose import Prose
from tests.cli.samples import COMPARISON
from tests.sweeps import sweep
from tests.tui.driver import Driver, on_screen, starting
from tests.tui.inspection import check_board, verdicts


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
        if d.app.screen.narrator.open:
            await d.press("space")


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@on_screen
async def test_each_side_of_a_partition_shows_availability_and_consistency(
    size: tuple[int, int],
) -> None:
    async with starting(beside(), size) as d:
        assert "space starts the script" in d.text()
        await go_on(d, 10)
        sides = " ".join(verdicts(d))
        assert sides.count("✗ unavailable") == sides.count("read → waits") == 2
        assert sides.count("✗ inconsistent") == sides.count("read → B ✗ stale: C is newer") == 2
        assert sides.count("write C → ok") == 4 and "…" not in sides
        await d.press("3")
        assert "▶ 3 Write all available" in d.pane("table")
        assert bool(d.pane("lane-3")) == (size[1] > 24)  # the stage takes spare rows
        await d.press("M")
        assert "ABD (CP): w1, r1 wait" in d.text() and not d.pane("table")
        await d.press("M")
        await go_on(d, 4)
        assert verdicts(d)[0] == "no partition" and "✗ unavailable" not in d.pane("table")


@pytest.mark.parametrize(
    ("size", "keys"),
    [((80, 24), ()), ((80, 24), "L"), pytest.param((100, 30), "L", marks=pytest.mark.slow)],
)
@on_screen
async def test_the_sides_and_the_narration_stay_in_place(size: tuple[int, int], keys: str) -> None:
    async with starting(beside(), size) as d:
        await d.press(*keys)
        screen = d.app.screen
        text = screen.query_one("#narration" if keys else "#story")
        places = set()
        while not screen.narrator.concluded:
            await d.press("space")
            await d.until(lambda: d.app.screen is screen)
            rows = d.text().splitlines()
            rules = tuple(n for n, row in enumerate(rows) if re.match(r"(▶ |  )\d .*─", row))
            places.add((rules, text.region.y))
            assert "…" not in d.pane("table") and text.count() <= text.size.height, d.text()
        [(rules, _)] = places
        assert len(rules) == 4


@on_screen
async def test_a_typed_partition_opens_the_sides_and_undo_closes_them() -> None:
    async with starting(beside("consistency_ladder"), (80, 24)) as d:
        await d.command("cut {p1} | {p2,p3}")
        assert verdicts(d)[0] == "side 1 side 2"
        await d.press("u")
        assert "properties" in verdicts(d)[0]


@on_screen
async def test_long_verdicts_do_not_push_a_side_off_a_narrow_screen() -> None:
    async with starting(beside(), (80, 24)) as d:
        await go_on(d, 5)
        heading, abd, *_ = verdicts(d)
        assert "side 1 side 2" in heading and "✗ unavailable" in abd, d.text()


@on_screen
async def test_other_protocols_show_failed_properties_and_outputs() -> None:
    async with starting(Playground(lanes=open_comparison("pbft_vs_paxos", 3))) as d:
        _, paxos, pbft = verdicts(d)
        assert "✗ Log Agreement is violated ⊘ Blocked: Progress not reached ! outside" in paxos
        assert pbft.startswith("▶ 2 PBFT ✓ safe ✓ goals reached")
        assert "outside the model: 1 traitor > 0" in d.pane("lane-1")
    async with starting(Playground(lanes=open_comparison("where_votes_are", 4))) as d:
        assert "Decided abort" in verdicts(d)[1] and "Decided commit" in verdicts(d)[2]


@on_screen
async def test_a_lane_with_a_masked_bug_is_named(tmp_path) -> None:
    (path := tmp_path / "masked.toml").write_text(COMPARISON)
    async with starting(beside(str(path))) as d:
        await d.until(lambda: "wrong: The bug count_old_terms cannot violate" in d.notices())
        assert "noop = false" in d.notices() and "right:" not in d.notices()


@on_screen
async def test_undo_takes_all_lanes_back() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space", "space")
        before, shown = steps(d), d.text()
        await d.press("space")
        assert steps(d) != before and d.text() != shown
        await d.press("u")
        assert steps(d) == before and d.text() == shown
        await d.press("u", "u", "u")
        assert steps(d) == [0, 0, 0] and "space starts the script" in d.text()


@on_screen
async def test_a_typed_line_goes_to_all_lanes_and_is_undone() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space")
        before = steps(d)
        await d.command("crash p2")
        assert d.text().count("p2 ✖ crashed") == 3 and "in all lanes: crash p2" in d.text()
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
        await go_on(d, 5)
        assert "Conclusion: " in d.text() and "End of the script" in d.text()
        await d.press("space")
        assert "the script has ended" in d.notices()


@on_screen
async def test_opening_a_lane_leaves_the_comparison_unchanged() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space", "space", "3", "enter")
        await d.pilot.pause()
        assert d.where == "Play" and "A copy of lane Paxos" in d.text()
        assert "m all lanes" in d.text()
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
        assert "all running lanes ran the same number of events" in d.notices()
        assert "in all lanes: seed 7 random " in d.text() and "1000000" not in d.text()
        await d.press("u")
        assert steps(d) == before and "1a of 4" in d.text()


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
    async with starting(beside("coordinator_dies"), (80, 24)) as d:
        assert d.pane("lane-1") and not d.pane("lane-2")
        await d.press("right")
        assert d.pane("lane-2") and not d.pane("lane-1")
        await d.press("down", "down", "up")
        assert "▶ 3 Paxos" in d.pane("lane-3")
        await d.pilot.click("#table", offset=(8, 1))
        assert "▶ 1 2PC" in d.pane("lane-1")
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
async def test_a_click_selects_a_lane_and_a_double_click_opens_it() -> None:
    async with starting(beside()) as d:
        await d.click("4 Paxos")
        assert "▶ 4 Paxos" in d.pane("lane-4") and d.app.focused is None
        await d.click("(p5)", times=2)
        await d.until(lambda: d.where == "Play")
        assert "Causal store" in d.text()


@on_screen
async def test_spare_rows_go_to_histories_and_a_key_shows_the_pictures() -> None:
    async with starting(Playground(lanes=open_comparison("pbft_vs_paxos", 3))) as d:
        assert d.text().count(" now ─") == 2
        await d.app.screen.run_action("picture")
        await d.pilot.pause()
        assert "p1 commits A" in d.pane("lane-1") and "TRAITOR" not in d.text()


@on_screen
async def test_an_expected_end_shows_no_warning_and_the_narration_can_be_copied() -> None:
    async with starting(beside("coordinator_dies")) as d:
        await go_on(d, 5)
        assert not d.notices()
        await d.press("Y")
        assert "End of the script. Continue on your own." in d.app.clipboard
    async with starting(beside("coordinator_dies")) as d:
        await d.press("space")
        await d.command("finish")
        await go_on(d, 3)
        assert "has diverged" in d.text() and not d.notices()


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@pytest.mark.parametrize("name", sweep(comparisons.names(), also="links_tour"))
@on_screen
async def test_every_step_shows_its_narration_all_verdicts_and_any_wall(
    name: str, size: tuple[int, int]
) -> None:
    async with starting(beside(name), size) as d:
        screen = d.app.screen
        assert isinstance(screen, Compare)
        texts, lanes = [*screen.query("#story, #prompt").results(Prose)], screen.side_by_side
        while lanes.position < lanes.total:
            await d.press("space")
            await d.until(lambda: d.where == "Compare")
            assert all(text.count() <= text.rows for text in texts)
            check_board(d, lanes)
        await d.press("M")
        assert texts[0].count() <= texts[0].rows
        await d.pilot.resize_terminal(60, 16)
        await d.press(*["down"] * max(texts[0].count() - texts[0].rows, 1))
        assert texts[0].scroll_offset.y + texts[0].rows >= texts[0].count()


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
        await d.press(*["space"] * 4)
        assert "1 ABD" in d.text() and "4 Paxos" in d.text() and "pick 1-" in d.text()
        await d.press("space")
        assert "✓ on side 2" in d.text() and "step 2 of 8" in d.text()


@pytest.mark.parametrize(
    ("name", "logs"), [("kafka_truncation", ("-", "A₁")), ("kafka_divergence", ("B₂", "A₁"))]
)
@on_screen
async def test_a_small_card_keeps_the_log_that_the_narration_is_about(
    name: str, logs: tuple[str, str]
) -> None:
    async with starting(beside(name), (80, 24)) as d:
        await go_on(d, 3)
        for number, log in enumerate(logs, 1):
            rows = d.pane(f"lane-{number}").splitlines()[1:]
            top, left = next((y, row.index("b2")) for y, row in enumerate(rows) if "b2" in row)
            assert rows[top + 1][left:].replace("▸", " ").split()[:2] == ["log", log], d.text()
