"""Where undo and the arrow keys take the selection."""

import pytest

from tests.tui.driver import on_screen, playing


@pytest.mark.parametrize("details", [False, True])
@on_screen
async def test_undo_selects_the_message_that_came_back(details: bool) -> None:
    async with playing("paxos", details=details) as d:
        await d.press("j")
        for keys in ("x", "enter", "d", "h", "e tab 7 enter"):
            await d.press(*keys.split(), "u")
            assert (d.step, d.highlighted) == (1, "m2"), keys


@on_screen
async def test_up_and_down_visit_stacked_messages_and_pass_empty_inboxes() -> None:
    async with playing("abd_regular", (80, 24)) as d:
        await d.command("drop m2")
        await d.command("drop m5")
        visited = []
        for key in ["down"] * 3 + ["up"] * 3:
            await d.press(key)
            visited.append(d.highlighted)
        assert visited == ["m4", "m3", "m6", "m3", "m4", "m1"]
        await d.press("left", "down")
        assert d.play.selection.node == "S2"
