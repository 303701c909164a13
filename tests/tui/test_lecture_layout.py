"""Large letters never push the protocol off a lecture's screen."""

import pytest
from playground.tui.screens.lecture_layout import EVENT_ROWS

from playground.catalog import comparisons, scenarios
from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting

SIZES = [(100, 30), (120, 40)]


def measure(screen):
    panes = screen.query("#large-picture, #nodes, #events, #narration")
    heights = {pane.id: pane.styles.height.value if pane.display else 0 for pane in panes}
    return heights | {
        "total": sum(heights.values()) + 1 + screen.query_one("#verdicts").count(),
        "narrated": screen.query_one("#narration").count(),
        "withheld": screen.narrator.withheld,
    }


async def sweep(name, size):
    async with playing(name, size) as d:
        await d.press("L")
        screen = d.app.screen
        for _ in d.play.opened.playback.play():
            screen.sync(0)
            # Each step toggles once, so the steps begin in large and in plain letters in turn.
            layouts = {screen._large: measure(screen)}
            screen.action_large()
            layouts[screen._large] = measure(screen)
            large, plain = layouts[True], layouts[False]
            assert large["narrated"] <= large["narration"] and not large["withheld"]
            assert (
                (large["large-picture"], large["nodes"])
                == (plain["large-picture"], plain["nodes"])
                != (0, 0)
            )
            assert large["events"] >= min(plain["events"], EVENT_ROWS) > 0
            assert large["total"] == size[1]


@pytest.mark.parametrize("size", SIZES)
@on_screen
async def test_a_long_question_leaves_pbft_its_panes_and_diagram(size):
    await sweep("pbft_normal", size)


@pytest.mark.slow
@pytest.mark.parametrize("name", scenarios.names())
@on_screen
async def test_large_letters_take_only_spare_rows_in_every_scenario(name):
    await sweep(name, SIZES[0])  # the smallest screen that has large letters


@pytest.mark.slow
@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("name", comparisons.names())
@on_screen
async def test_the_lanes_of_every_comparison_stay_visible(name, size):
    lanes = open_comparison(name, 0)
    async with starting(Playground(lanes=lanes), size) as d:
        await d.press("L")
        board = d.app.screen.query_one("#board")
        for _ in lanes.play():
            d.app.screen.redraw()
            await d.pilot.pause()
            assert board.rows >= size[1] // 2
            assert not any(board.line(row) for row in range(board.rows, board.count()))
