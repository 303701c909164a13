"""Forms keep their layout during typing and report every error."""

from playground.tui.dialogs.form_screen import FieldRow
from tests.tui.driver import on_screen, playing


@on_screen
async def test_a_field_error_takes_only_the_lines_that_it_needs() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("a", "down", "down")
        await d.type("{1,2} and more than that, a lot more of what nobody can read here")
        [row] = [r for r in d.app.screen.query(FieldRow) if r.field.name == "value"]
        assert row.region.height > 1
        await d.type("B")
        assert row.region.height == 1


@on_screen
async def test_the_last_command_shows_its_seed() -> None:
    async with playing() as d:
        await d.command("ask p1 Propose value=A")
        await d.press("z")
        await d.type("7")
        await d.press("enter")
        assert "seed 7 random 20 (20 events) · " in d.text()
        await d.press("u")
        assert "seed 7" not in d.text()


@on_screen
async def test_an_invalid_choice_shows_its_error_beside_it() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("p", "down", "asterisk", "asterisk")  # no node is left
        [row] = [r for r in d.app.screen.query(FieldRow) if r.field.key == "side"]
        assert not row.entry.value, d.text()
        assert "✗" in d.text() and row.hint.region.width > 0


@on_screen
async def test_the_name_of_a_file_is_visible() -> None:
    async with playing("synchronous/om1_n4_commander", (80, 24)) as d:
        await d.press("w")
        assert "an_equivocating_commander.toml " in d.text().split(":save")[0]


@on_screen
async def test_on_any_screen_the_command_and_the_keys_of_a_form_are_visible() -> None:
    async with playing(size=(120, 40)) as d:
        await d.press("a")
        for size in [(60, 16), (80, 24), (200, 60)]:
            await d.pilot.resize_terminal(*size)
            await d.pilot.pause()
            assert ":ask p1 Propose" in d.text() and "enter apply" in d.text(), size


@on_screen
async def test_a_form_shows_the_keys_of_the_focused_field() -> None:
    async with playing() as d:
        await d.press("p")
        assert "← → choose" in d.text()
        await d.press("down")
        assert "← → move   space toggle   * all" in d.text()
        await d.press("escape", "z")
        assert "pgup pgdn earlier values" in d.text()


@on_screen
async def test_a_live_run_waits_while_a_form_is_open() -> None:
    async with playing("detectors/heartbeat") as d:
        await d.press("r")
        await d.until(lambda: d.step > 1)
        assert d.play.gestures.auto.running
        await d.press("c")
        there = d.step
        await d.pilot.pause(0.5)
        assert d.where == "FormScreen" and d.step == there
        await d.press("enter")
        await d.until(lambda: d.step > there + 1)
        assert d.play.opened.session.history.at(there + 1).world.down


@on_screen
async def test_a_message_of_the_past_is_forged_and_replayed_from_its_step_in_the_diagram() -> None:
    async with playing() as d:
        await d.press("space", "space", "3", "home", "down", "f", "end")  # m1 arrived at step 2
        assert ":forge Prepare p1>a1 n=(1, p1)" in d.text()
        await d.press("escape", "y")
        assert ":replay m1" in d.text()
        await d.press("escape", "home", "f", "end")  # a step without a message
        assert ":forge Accept p1>a1" in d.text()
