"""The mouse treats the row of idle heartbeats like any other row of the history."""

from textual import events

from tests.tui.driver import on_screen, playing


@on_screen
async def test_a_click_goes_to_its_last_event_and_the_wheel_passes_it_in_one_turn():
    async with playing("raft", (100, 30)) as d:
        await d.command("run live 100")
        await d.command("crash p3")
        stage = d.play.stage_panes.stage
        *_, before, idle, crash = (line.steps for line in stage.drawing.past)
        assert f"{len(idle)} idle events" in d.pane("stage")
        up = events.MouseScrollUp
        down = events.MouseScrollDown
        for turn, newest in (up, idle), (up, before), (down, idle), (down, crash):
            y = stage.drawing.past[0].y
            stage.post_message(turn(stage, 50, y, 0, 0, 0, False, False, False))
            await d.until(lambda newest=newest: stage.drawing.past[-1].steps == newest)
        await d.click("idle events")
        await d.until(lambda: d.step == idle[-1])
        await d.press("u")
        assert f"{len(idle) - 1} idle events" in d.pane("stage")
