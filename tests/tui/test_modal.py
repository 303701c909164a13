"""Dialogs tolerate repeated clicks."""

from textual.events import Click
from textual.widget import Widget

from playground.tui.dialogs.pick_screen import PickScreen
from playground.tui.widgets.queue import Queue
from tests.tui.driver import Driver, on_screen, playing


async def send_second_click(d: Driver, widget: Widget, x: int, y: int) -> None:
    """Send a widget only the second half of a double click, at a position on the screen."""
    click = Click(
        widget,
        x=x - widget.region.x,
        y=y - widget.region.y,
        delta_x=0,
        delta_y=0,
        button=1,
        shift=False,
        meta=False,
        ctrl=False,
        screen_x=x,
        screen_y=y,
        chain=2,
    )
    widget.post_message(click)
    await d.pilot.pause()


@on_screen
async def test_a_dialog_dismissed_twice_closes_once() -> None:
    async with playing() as d:
        await d.press("space", "T")
        history = d.app.screen
        assert isinstance(history, PickScreen)
        history.dismiss("")
        history.dismiss("")
        await d.pilot.pause()
        assert d.where == "Play" and "Dueling leaders" in d.text()


@on_screen
async def test_the_second_click_on_a_list_that_is_gone_delivers_nothing_below_it() -> None:
    async with playing(details=True) as d:
        await d.press("space", "space")
        there, queue = d.step, d.play.query_one(Queue)
        x, y = queue.region.offset
        await send_second_click(d, queue, x + 10, y + 5)
        assert d.step == there and d.highlighted == "m10"
        await d.pilot.double_click("#queue", offset=(10, 5))
        assert d.step == there + 1 and d.log()[-1] == "deliver m10"


@on_screen
async def test_the_second_click_on_a_list_that_is_gone_delivers_no_chip_below_it() -> None:
    async with playing(until=2) as d:
        there, stage = d.step, d.play.query_one("#stage")
        await send_second_click(d, stage, *d.find("Prepare (1,p2)"))
        assert d.step == there and d.highlighted == "m10"
