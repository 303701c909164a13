"""The command palette."""

from tests.tui.driver import on_screen, playing


@on_screen
async def test_a_value_is_not_interpreted_as_markup() -> None:
    async with playing("consensus/paxos") as d:
        assert d.play.gestures.execute('ask p2 Propose value="[/red] [/] [b]"') is None
        for line in ("deliver Prepare p2>*", "deliver Promise *>p2"):
            assert d.play.gestures.execute(line) is None
        await d.press("ctrl+p")
        await d.type("accept")
        await d.until(lambda: '[/red] [/] [b]"' in d.text())
        await d.type("")
        await d.until(lambda: "next (space)" in d.text())


@on_screen
async def test_textual_adds_only_the_commands_that_the_registry_lacks() -> None:
    async with playing() as d:
        added = {command.title for command in d.app.get_system_commands(d.app.screen)}
        assert added == {"Theme", "Screenshot"}


@on_screen
async def test_the_palette_offers_what_a_presenter_can_do() -> None:
    async with playing() as d:
        await d.press("L", "ctrl+p")
        await d.type("blank")
        await d.until(lambda: "blank (.)" in d.text())
        await d.press("down", "enter")
        await d.until(lambda: d.where == "Lecture" and not d.text().strip())
