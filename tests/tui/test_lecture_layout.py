"""Large letters never push the protocol off a lecture's screen."""

from operator import le

import pytest

from playground.catalog import comparisons, scenarios
from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting
from tests.tui.inspection import check_board

SIZES = [(100, 30), (120, 40)]


def measure(screen):
    """Return the missing rows of the wires, the picture and the narration."""
    panes, plan, (columns, rows) = screen.stage_panes, screen.plan, screen.app.size
    narration = screen.query_one("#narration")
    height = narration.styles.height.value
    used = 1 + sum(r.height for r in plan.values() if not r.x) + height
    assert used + screen.query_one("#verdicts").count() <= rows and not screen.narrator.withheld
    layout = panes.stage.choose_layout(columns)
    picture = plan["picture"].height if "picture" in plan else 0
    return (
        max(layout.needs.wired - plan["stage"].height, 0),
        max(panes.picture.measure_size(columns)[1] - picture, 0),
        narration.count() - height,
    )


async def sweep(name, size):
    async with playing(name, size) as d:
        await d.press("L")
        screen = d.app.screen
        for _ in d.play.opened.playback.play():
            screen.sync(0)
            # Each step toggles once, so the steps begin in large and in plain letters in turn.
            missing = {screen._large: measure(screen)}
            screen.action_large()
            missing[screen._large] = measure(screen)
            assert all(map(le, missing[True], missing[False])) and missing[True][-1] == 0


@pytest.mark.parametrize("size", [(80, 24), (120, 40), (160, 50)])
@on_screen
async def test_cards_stay_in_place_through_steps_questions_and_selecting(size):
    async with playing(size=size) as d:
        await d.press("L")
        places = set()
        for key in ("space", "space", "down", "space", "H", "space", "H", "x", "x", "space"):
            await d.press(key)
            stage = d.app.screen.stage_panes.stage
            places.add((stage.region.y, *stage.drawing.doors.items()))
        assert len(places) == 1


@pytest.mark.parametrize("size", SIZES)
@on_screen
async def test_a_long_question_leaves_pbft_its_stage_and_picture(size):
    await sweep("pbft_normal", size)


@pytest.mark.slow
@pytest.mark.parametrize("name", scenarios.names())
@on_screen
async def test_large_letters_take_only_spare_rows_in_every_scenario(name):
    await sweep(name, SIZES[0])  # the smallest screen that has large letters


@pytest.mark.slow
@pytest.mark.parametrize("size", [(80, 24), *SIZES])
@pytest.mark.parametrize("name", comparisons.names())
@on_screen
async def test_the_lanes_of_every_comparison_stay_visible(name, size):
    lanes = open_comparison(name, 0)
    async with starting(Playground(lanes=lanes), size) as d:
        await d.press("L")
        narration = d.app.screen.query_one("#narration")
        for _ in lanes.play():
            d.app.screen.redraw()
            await d.pilot.pause()
            check_board(d, lanes)
            assert narration.count() <= narration.rows
