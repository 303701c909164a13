"""Notices and forms during a live run."""

from tests.tui.driver import on_screen, playing


@on_screen
async def test_every_way_to_step_an_idle_run_names_a_key():
    async with playing("broadcast/best_effort_broadcast") as d:
        await d.press("F", "4")  # this hides the stage, whose caption would say it instead
        for command in ("step", "run live 5", "run fifo 5", "seed 1 random 5", "run live 99999"):
            d.app.clear_notifications()
            d.play.gestures.act(command)
            await d.until(d.notices)
            assert "“a” submits a request" in d.notices(), command


@on_screen
async def test_running_a_challenge_that_has_not_begun_points_to_its_script():
    async with playing("one_forged_yes") as d:
        await d.press("r")
        await d.run_until(lambda: not d.play.gestures.auto.running)
        assert "script: press space" in d.pane("stage")
        await d.press("space")
        assert d.step == 2


@on_screen
async def test_a_fault_during_a_live_run_defaults_to_the_connected_leader():
    async with playing("replication/raft") as d:
        for command in ("run live 40", "cut {p1} | {p2,p3}", "run live 80"):
            d.play.gestures.act(command)
        await d.press("r", "c")
        assert f":crash {d.session.world.nodes['p3'].leader}" in d.text()
