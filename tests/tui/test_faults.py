"""Faults on the play screen."""

import pytest

from tests.tui.driver import on_screen, playing


@pytest.mark.parametrize("size", [(120, 40), (80, 24)])
@on_screen
async def test_faults_show_in_the_title_and_on_the_stage_until_undone(size):
    async with playing("raft", size) as d:
        await d.command("cut {p1} | {p2,p3}")
        await d.command("crash p3")
        await d.until(lambda: "blocked" in d.pane("title"))
        assert "partition p1 | p2,p3 · p3 down   ⊘ blocked" in d.text().splitlines()[0]
        for _ in ("stage", "details"):
            assert all(part in d.pane("stage") for part in ("cut off", "║", "p3 ✖ crashed"))
            await d.press("tab")
        await d.press("u", "u")
        assert not any(part in d.text() for part in ("cut off", "p3 ✖", "p3 down"))
        assert "║" not in d.pane("stage")
