"""Layered nodes on the screen."""

from tests.helpers import ROOT
from tests.tui.driver import on_screen, playing


@on_screen
async def test_the_queue_shows_which_layer_a_message_is_for() -> None:
    async with playing(
        str(ROOT / "tests/protocol/examples/slots.py"), (120, 50), details=True
    ) as d:
        d.session.execute("ask p1 Append slot=3 value=a")
        d.session.execute("ask p1 Append slot=4 value=a")
        d.play.sync()
        await d.pilot.pause()
        rows = [line for line in d.text().splitlines() if "p1>p2" in line or "p1 > p2" in line]
        assert any("slots.3" in row for row in rows) and any("slots.4" in row for row in rows)
