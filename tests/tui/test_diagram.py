"""The space-time diagram: causal order, zooming and navigation."""

import re
from pathlib import Path

from playground.text.styled_text import plain_text
from playground.tui.widgets.spacetime import SpaceTime
from tests.tui.driver import Driver, on_screen, playing


def sign(d: Driver, step: int) -> str:
    """Return the symbol beside a step's number."""
    return plain_text(d.play.query_one(SpaceTime).line(step - 1))[5]


@on_screen
async def test_the_causes_and_effects_of_the_selected_step_are_marked() -> None:
    async with playing(size=(120, 50)) as d:
        await d.press("space", "space", "space", "space")
        assert not set("◆↑") & set(d.pane("diagram"))  # while the stage has focus
        await d.press("3")
        assert "   8◆" in d.text()  # at once
        await d.press("6")
        assert not set("◆↑") & set(d.pane("diagram"))
        await d.press("3", "up", "up", "up")  # step 5: the first promise arrives
        signs = {n: sign(d, n) for n in range(2, 9)}
        assert signs == {2: "↑", 3: "·", 4: "·", 5: "◆", 6: "↓", 7: "↓", 8: "·"}


@on_screen
async def test_brackets_walk_along_arrows_and_enter_travels_there() -> None:
    async with playing() as d:
        await d.press("space", "space", "space", "space")
        diagram = d.play.query_one(SpaceTime)
        await d.press("3", "up", "up", "up", "left_square_bracket")
        assert diagram.step == 2  # where a1 promised
        await d.press("left_square_bracket")
        assert diagram.step == 1
        await d.press("left_square_bracket")
        assert "event 1 has no message sent by an earlier event" in d.notices()
        await d.press("right_square_bracket", "enter")
        assert (diagram.step, d.step) == (2, 2)


@on_screen
async def test_vector_clocks_are_shown_on_demand() -> None:
    async with playing() as d:
        await d.press("space", "V")
        assert "[2 0 1 0 0]" in d.text()
        await d.command("cut p1>a1")  # no process takes part in it
        assert "[0 0 0 0 0]" not in d.text()
        await d.press("V")
        assert "[2 0 1 0 0]" not in d.text()


@on_screen
async def test_a_zoomed_out_row_covers_many_steps_and_enter_goes_there() -> None:
    async with playing("consensus/paxos") as d:
        for line in ("run fifo 6", "crash a1", "run fifo 30"):
            d.play.gestures.execute(line)
        await d.press("3", "left_parenthesis")
        assert "×10" in d.text() and "a1 crashes" in d.text()
        assert sign(d, 4) == "◆" and sign(d, 1) == " "  # the current row is the last
        await d.press("home", "enter")
        assert d.step == 10
        await d.press("left_parenthesis", "left_parenthesis")
        assert "the whole run is visible" in d.notices()
        await d.press("right_parenthesis", "right_parenthesis")
        assert "×10" not in d.text() and d.play.query_one(SpaceTime).step == 10


@on_screen
async def test_left_and_right_go_through_time_and_braces_from_mark_to_mark() -> None:
    async with playing("consensus/paxos") as d:
        for line in ("run fifo 6", "crash a1", "run fifo 3"):
            d.play.gestures.execute(line)
        await d.press("3", "left", "left", "right")
        assert d.step == 10
        await d.press("left_curly_bracket")
        assert (d.step, d.play.query_one(SpaceTime).step) == (10, 8)
        await d.press("left_curly_bracket")
        assert "no fault, violation or bookmark before event 8" in d.notices()


@on_screen
async def test_a_click_on_the_bar_below_the_diagram_travels() -> None:
    async with playing("consensus/paxos", details=True) as d:
        d.play.gestures.execute("run fifo 8")
        await d.pilot.pause()
        diagram = d.play.query_one(SpaceTime)
        await d.pilot.click(diagram, offset=(2, diagram.outer_size.height - 1))
        assert d.step == 0
        assert "╰─●" in d.pane("diagram").splitlines()[-1]


@on_screen
async def test_a_row_is_redrawn_for_a_wider_screen() -> None:
    steps = ("s",) * 9
    async with playing("commit/two_phase_commit", (140, 40), details=True) as d:
        await d.press(*steps)
        wide = d.play.query_one(SpaceTime).line(7)
    async with playing("commit/two_phase_commit", (100, 40), details=True) as d:
        await d.press(*steps)
        narrow = d.play.query_one(SpaceTime).line(7)
        await d.pilot.resize_terminal(140, 40)
        await d.pilot.pause()
        assert d.play.query_one(SpaceTime).line(7) == wide != narrow


@on_screen
async def test_the_frame_says_so_if_there_are_more_lanes_than_can_be_seen(tmp_path: Path) -> None:
    many = tmp_path / "many.toml"
    many.write_text('title="many"\nprotocol="detectors/heartbeat"\n[setup]\nn=20\n')
    async with playing(str(many), (80, 24)) as d:
        d.play.gestures.execute("run fifo 3")
        await d.press("3")
        assert "^→ more lanes" in d.text() and "p20" not in d.text()
        await d.press(*["ctrl+right"] * 3)
        assert "^→ more lanes" not in d.text() and "p20" in d.text()
        assert "│        p4  p5 " in d.text()
        assert "│ ▸   3◆ " in d.text()  # the step number stays visible
        assert f"│{'':78}│" in d.text()  # the frame stays in place
        await d.press(*["ctrl+right"] * 6)
        assert re.search(r"│ {8}p\d+ +p\d+ ", d.text())  # no node name is truncated
        await d.press(*["ctrl+left"] * 9)
        assert "│        p1  p2 " in d.text()


@on_screen
async def test_the_clocks_key_explains_why_a_zoomed_diagram_has_none() -> None:
    async with playing("consensus/paxos") as d:
        d.play.gestures.execute("run fifo 20")
        await d.press("3", "left_parenthesis", "V")
        assert "vector clocks need one event per row" in d.notices()


@on_screen
async def test_the_bar_is_a_slider_that_goes_to_where_it_is_released() -> None:
    async with playing("consensus/paxos", details=True) as d:
        d.play.gestures.execute("run fifo 20")
        await d.pilot.pause()
        diagram = d.play.query_one(SpaceTime)
        edge, tip = diagram.outer_size.height - 1, d.step
        await d.pilot.mouse_down("#diagram", offset=(diagram._bar, edge))
        await d.pilot.hover("#diagram", offset=(20, edge - 2))  # the hand is not quite steady
        there = diagram.step
        assert d.step == tip and 0 < there < tip // 2 and "◇" in d.text()
        await d.pilot.mouse_up("#diagram", offset=(20, edge - 2))
        assert d.step == there and d.log()[-1] == f"goto {there}"


@on_screen
async def test_x_opens_the_code_of_the_highlighted_message_or_of_a_past_step():
    async with playing(size=(80, 24), until=1) as d:
        await d.press("X")
        assert "what m7 would do" in d.text() and "self.accepted = (n, value)" in d.text()
        await d.press("escape", "3", "home", "down", "X")
        assert "a1 · Acceptor.promise" in d.text() and "(1,p1) >= (0,none) is true" in d.text()
