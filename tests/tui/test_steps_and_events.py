"""While a lesson is open, the screen calls the parts of its run events."""

from tests.helpers import find_foreign_steps
from tests.tui.driver import on_screen, playing


@on_screen
async def test_no_view_of_a_lesson_gives_a_step_number_to_an_event():
    async with playing("rf_figure8", until=5) as d:

        def check(expected: str) -> None:
            shown = f"{d.text()}\n{d.notices()}"
            assert expected in shown and not find_foreign_steps(shown, 5)

        check("is violated at event 49")
        for key, expected in (
            ("exclamation_mark", "The decisive event"),
            ("g", "go to an event"),
            ("o", "enter goes to event"),
        ):
            await d.press(key)
            await d.until(lambda text=expected: text in d.text())
            check(expected)
            await d.press("escape")
        await d.command("changed 0")
        check("at event")
        await d.press("escape")
        d.play.gestures.commands.act_on_all(["goto 30", "crash p3", "bookmark down"])
        await d.press("T")
        check("from event 30 of branch 1")
        await d.press("escape", "3")
        check("event 31")
        await d.press("L")
        check("5")
