"""The history on the stage, driven by keys and the mouse."""

import pytest
from textual import events

from playground.catalog import comparisons
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground
from tests.tui.driver import on_screen, playing, starting


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_a_click_on_a_row_goes_to_its_step_in_play_and_in_a_lecture(keys):
    async with playing(until=1) as d:
        await d.press(*keys, "space")
        assert "space-time" not in d.text() and " now ─" in d.text()
        await d.press("down")  # a lecture ignores the click until it shows a selection
        await d.click("p1─ Prepare", times=2)
        assert d.step == 4 and "p1─ Prepare" in d.text() and "●◀" not in d.text()


@on_screen
async def test_the_wheel_scrolls_the_history_until_the_next_step():
    async with playing("raft") as d:
        await d.command("run live 60")
        stage = d.play.stage_panes.stage
        first, y = stage.drawing.past[0].steps, stage.drawing.past[2].y
        for _ in range(3):
            stage.post_message(events.MouseScrollUp(stage, 50, y, 0, 0, 0, False, False, False))
        await d.until(lambda: "later events" in d.text())
        assert stage.drawing.past[0].steps.start < first.start and d.step >= 60
        await d.press("s")
        assert "later event" not in d.text()


@on_screen
async def test_traffic_and_verdicts_move_neither_the_preview_nor_the_band():
    async with playing("pbft") as d:
        plan = d.play.panes.plan
        places = plan["stage"], plan["picture"].offset
        for command in "run fifo 7", "crash r1", "crash r2", "run live 40":
            await d.command(command)
            d.play.verdicts.finish()
            plan = d.play.panes.plan
            assert (plan["stage"], plan["picture"].offset) == places


@pytest.mark.parametrize(("rows", "has_history"), [(29, False), (30, True)])
@on_screen
async def test_the_history_has_rows_of_its_own_from_30_rows_on(rows, has_history):
    async with playing(size=(100, rows), until=2) as d:
        assert d.play.stage_panes.stage.look.history == has_history


@on_screen
async def test_the_key_of_the_diagram_opens_the_details_and_tab_returns():
    async with playing(until=2) as d:
        await d.press("3")
        assert d.focus == "diagram" and "m6 " in d.pane("diagram")
        await d.press("tab")
        assert " now ─" in d.pane("stage")


@on_screen
async def test_the_diagram_in_the_details_marks_a_delivered_forgery():
    async with playing("paxos", details=True) as d:
        await d.command("forge Decide p1>a3 value=X")
        await d.command("deliver Decide *")
        assert "☠ Decide X" in d.pane("diagram")


@on_screen
async def test_the_lanes_of_a_comparison_have_a_history_if_they_have_room():
    app = Playground(lanes=SideBySide(comparisons.find("coordinator_dies")))
    async with starting(app, (160, 50)) as d:
        await d.press("space")
        assert all(" now ─" in d.pane(f"lane-{n}") for n in (1, 2)) and "space-time" not in d.text()
