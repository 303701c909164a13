"""Free play raises an alarm only for a cause, and puts what is promised first."""

import pytest

from tests.tui.driver import on_screen, playing


@pytest.mark.parametrize("name", ["causal_store", "cbcast", "fbcast"])
@on_screen
async def test_plain_deliveries_raise_no_alarm(name):
    async with playing(name, until=None) as d:
        await d.press(*["enter"] * 12)
        assert "✗" not in d.text() and "not promised, and not kept" in d.text()
        assert "a submits a request, J starts again" in d.text()


@on_screen
async def test_a_promised_goal_comes_before_an_unpromised_violation():
    async with playing("best_effort_broadcast", until=None) as d:
        for line in ("ask p1 Broadcast m=z", "deliver Msg p1>p2 m=z", "drop m1"):
            await d.command(line)
        await d.until(lambda: "⊘ Blocked" in d.text())
        assert d.text().index("⊘ Blocked") < d.text().index("is violated")
        await d.press("!")
        await d.until(lambda: "Who waits for what" in d.text())
