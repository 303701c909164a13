"""The queue never moves during a session, and what must be read is in view."""

from itertools import combinations, product
from zlib import crc32

import pytest
from textual.geometry import Region

from playground.catalog import comparisons, scenarios
from playground.teaching.compare.lanes import SideBySide
from playground.tui.app import Playground
from playground.tui.screens.play_plan import LayoutChoices, SpaceNeeds, compact_plan, full_plan
from tests.tui.driver import on_screen, playing, starting

SIZES = [(120, 40), (80, 24)]
SAMPLE = [
    case for case in product(scenarios.names(), SIZES) if crc32(repr(case).encode()) % 12 == 0
]
"""A twelfth of the scenarios at each size, chosen by name so that a new one displaces no other."""


async def check_script(name, size):
    async with playing(name, size) as d:
        queue, narration = d.play.query_one("#queue"), d.play.query_one("#story")
        place = queue.region.offset, queue.region.width
        while d.play.opened.scripted or d.play.narrator.open:
            await d.press("space")
            await d.until(lambda: d.where == "Play")
            assert (queue.region.offset, queue.region.width) == place and queue.rows > 0
            whole = (
                narration.count_lines(d.play.narrator.required_lines(), narration.columns)
                <= narration.rows
            )
            assert narration.display and (whole or (size[1] < 30 and "↓ more" in d.text()))
            if d.play.narrator.question and d.play.narrator.answered:
                assert "✓ " in "".join(d.text().splitlines()[2 : narration.region.bottom])


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("name", ["om1_n4_commander", "pbft_equivocate"])
@on_screen
async def test_space_never_moves_the_queue(name, size):
    await check_script(name, size)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "size"), SAMPLE)
@on_screen
async def test_space_never_moves_the_queue_across_the_catalog(name, size):
    await check_script(name, size)


@pytest.mark.parametrize(("columns", "rows"), [(60, 11), (80, 19), (100, 25), (120, 35), (200, 55)])
def test_panes_tile_the_screen_and_no_tab_or_narration_moves_the_queue(columns, rows):
    area, planner = Region(0, 0, columns, rows), compact_plan if columns < 100 else full_plan
    tabs = ("nodes", "queue", "diagram", "story", "picture", "cluster")
    for nodes, longest in product((1, 5, 50), (None, lambda _: 9)):
        needs = SpaceNeeds(nodes, longest, lambda _, most, n=nodes: min(n + 3, most), 8, 55)
        queues = set()
        for tab, narration in product(tabs, (None, lambda _: 4, lambda _: 90)):
            companion = "cluster" if tab == "cluster" else "picture"
            plan = planner(area, needs, LayoutChoices(tab, narration, companion))
            assert tab in plan and all(r.area and area.contains_region(r) for r in plan.values())
            assert not any(a.intersection(b).area for a, b in combinations(plan.values(), 2))
            assert sum(region.area for region in plan.values()) == area.area
            queues.add(plan["queue"])
        assert len(queues) == 1


def test_nodes_that_scroll_anyway_leave_room_for_the_diagram():
    needs = SpaceNeeds(50, None, lambda _, most: min(25, most), 0, 55)
    plan = full_plan(Region(0, 0, 120, 35), needs, LayoutChoices("cluster", None, "cluster"))
    assert plan["diagram"].height >= 8 and plan["nodes"].height >= 4


@on_screen
async def test_a_key_for_messages_reveals_the_queue():
    async with playing("raft", (80, 24)) as d:
        assert "d duplicate" in d.text().splitlines()[-1]
        await d.press("space", "6", "M")
        assert "src > dst" not in d.text()
        await d.press("d")
        assert "m1'" in d.text() and "src > dst" in d.text()


@on_screen
async def test_the_code_trace_of_a_past_step_is_reachable_on_80x24():
    async with playing(size=(80, 24), until=1) as d:
        await d.press("3", "M", "tab", "end")
        assert d.app.focused.id == "moment" and "self." in d.text()


@on_screen
async def test_the_result_column_and_the_answer_fit_on_100x30():
    async with playing("om1_n4_commander", (100, 30), until=11) as d:
        await d.press("space")
        assert "decides" in d.text() and f"✓ {d.play.narrator.question.answer}"[:30] in d.text()


@on_screen
async def test_the_cap_tour_shows_all_four_verdicts_on_80x24():
    lanes = SideBySide(comparisons.find("cap_tour"))
    async with starting(Playground(lanes=lanes), (80, 24)) as d:
        while lanes.done < lanes.total:
            await d.press("space")
            assert all(name in d.text() for name in lanes.sessions)
        verdicts = [row for row in d.text().splitlines() if "A✓ C✓" in row]
        assert ["A✗" in row for row in verdicts] == [True, False, False, True]
        assert ["C✗" in row for row in verdicts] == [False, True, True, False]
