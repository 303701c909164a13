"""The cluster view on the play screen."""

import pytest

from playground.tui.widgets.nodes import Nodes
from tests.tui.driver import on_screen, playing


async def click(d, text, times=1):
    rows = enumerate(d.text().splitlines())
    offset = next((row.index(text), y) for y, row in rows if text in row)
    await d.pilot.click(offset=offset, times=times)
    await d.pilot.pause()


@pytest.mark.parametrize("size", [(120, 40), (80, 24)])
@on_screen
async def test_faults_show_in_the_title_the_cluster_and_the_panes_until_undone(size):
    async with playing("raft", size) as d:
        await d.command("cut {p1} | {p2,p3}")
        await d.command("crash p3")
        assert "partition p1 | p2,p3 · p3 down · assumptions hold" in d.text().splitlines()[0]
        assert "─ cut off ─" in d.text() and "✖ p3" in d.text()
        await d.press("1")
        assert "╰─ cut off" in d.text()
        await d.press("u", "u", "6")
        assert "cut off" not in d.text() and "✖ p3" not in d.text()


@on_screen
async def test_clicks_select_nodes_and_messages():
    async with playing("paxos") as d:
        await click(d, "● a2")
        assert d.play.query_one(Nodes).pid == "a2"
        await click(d, "▶  ")
        assert d.highlighted == "m3" and d.app.focused.id == "queue"
        await click(d, "▶  ", times=2)
        assert d.log()[-1] == "deliver m3"
