"""While a script is followed, the stage shows the events that its step narrates."""

import re

import pytest
from textual import events

from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting

LECTURE = 100, 30
LOW = 80, 24


def list_rows(d):
    """Return the events of each row of the history."""
    return [*dict.fromkeys(row.steps for row in d.app.screen.stage_panes.stage.drawing.past)]


@pytest.mark.parametrize(("name", "step"), [("px_duel_ends", 4), ("px_amnesia", 3)])
@on_screen
async def test_a_step_takes_the_blank_rows_below_wires_and_stacks(name, step):
    async with playing(name, LECTURE, until=step) as d:
        await d.press("L")
        own = range(d.play.opened.playback.began_after + 1, d.step + 1)
        assert [event for row in list_rows(d) for event in row] == [*own]
        chips = d.app.screen.stage_panes.stage.drawing.chips
        assert {key for chip in chips for key in chip.keys} == set(d.session.state.flights)


@on_screen
async def test_a_long_step_keeps_the_narrated_message_and_marks_each_gap():
    async with playing("of_takeover_bound", LECTURE, until=4) as d:
        await d.press("L")
        assert "p2─ Impose ballot 2 · v1" in d.pane("stage")
        rows = list_rows(d)
        assert rows[-1][-1] == d.step
        gaps = [row[-1] for row in rows if not any(row[0] - 1 in other for other in rows)]
        assert len(gaps) > 1
        assert [int(each) for each in re.findall(r"(?m)^… *(\d+)", d.pane("stage"))] == gaps


@pytest.mark.parametrize(
    ("name", "step", "size", "keys", "row"),
    [
        ("px_agent_restart", 4, LECTURE, "L", "Promise A ─a1"),
        ("tpc_read_only", 3, LOW, "", "recovered"),
        ("tpc_unlogged_vote", 3, LOW, "", "c─ Decision"),
    ],
)
@on_screen
async def test_no_input_fault_or_violation_displaces_the_end_of_a_step(name, step, size, keys, row):
    async with playing(name, size, until=step) as d:
        await d.press(*keys)
        assert row in d.pane("stage") and list_rows(d)[-1][-1] == d.step


@pytest.mark.parametrize("size", [LECTURE, LOW])
@on_screen
async def test_a_step_without_events_changes_no_row(size, tmp_path):
    lesson = tmp_path / "lesson.toml"
    lesson.write_text(
        'title = "A ballot"\nprotocol = "synod_ofcons"\n'
        '[[step]]\nsay = "p1 reads."\ndo = ["ask p1 Propose value=A", "finish"]\n'
        '[[step]]\nsay = "It has imposed A."\n[[step]]\nsay = "That is all."\n'
    )
    async with playing(str(lesson), size, until=1) as d:
        before = d.pane("stage")
        assert "p1─ Read" in before
        await d.press("space")
        assert "It has imposed" in d.text() and d.pane("stage") == before


@on_screen
async def test_a_script_may_go_back_before_it_asks(tmp_path):
    lesson = tmp_path / "lesson.toml"
    lesson.write_text(
        'title = "Back"\nprotocol = "paxos"\n'
        '[[step]]\nsay = "A wins."\ndo = ["ask p1 Propose value=A", "finish"]\n'
        '[[step]]\nsay = "Again."\ndo = ["goto 1", "crash a1"]\n'
        'ask = { question = "Can it?", choices = ["yes", "no"], answer = "yes" }\n'
    )
    async with playing(str(lesson), LECTURE, until=1) as d:
        await d.press("space")
        assert "Can it?" in d.text() and list_rows(d) == [range(1, 2), range(2, 3)]


@on_screen
async def test_the_wheel_reaches_the_omitted_rows_and_returns():
    async with playing("of_takeover_bound", LECTURE, until=4) as d:
        stage = d.play.stage_panes.stage
        before = list_rows(d)
        where = stage, 50, stage.drawing.past[2].y, 0, 0, 0, False, False, False
        stage.post_message(events.MouseScrollUp(*where))
        await d.until(lambda: "later events" in d.text())
        assert not re.search(r"(?m)^… *\d", d.pane("stage"))
        for _ in range(3):
            stage.post_message(events.MouseScrollDown(*where))
        await d.until(lambda: list_rows(d) == before)


@on_screen
async def test_leaving_the_script_gives_the_rows_back():
    async with playing("px_duel_ends", LECTURE, until=4) as d:
        borrowed = len(list_rows(d))
        await d.press("d")
        assert len(list_rows(d)) < borrowed


@on_screen
async def test_one_line_cards_get_a_history_on_a_low_screen_and_chips_keep_their_names():
    async with playing("px_usurp_minority_bound", LOW, until=4) as d:
        assert list_rows(d)[-1][-1] == d.step
        assert "a1: Accepted A" in d.pane("stage")


@on_screen
async def test_the_caption_names_messages_without_a_row_until_the_user_selects():
    async with playing("px_duel", LOW, until=4) as d:
        assert "Earlier: Prepare p2 → a1,a2,a3; Promise a1,a2,a3 → p2" in d.pane("stage")
        await d.press("right", "left")
        assert "Earlier" not in d.text() and "a1 refuses" in d.pane("stage")


@on_screen
async def test_a_lane_is_narrated_only_while_the_comparison_follows_its_script():
    async with starting(Playground(lanes=open_comparison("paxos_duel_vs_omega", 2))) as d:
        stage = d.app.screen.board.lanes[d.app.screen.board.chosen].panes.stage
        assert stage.look.narrated.since < stage.selection.state.step
        await d.command("crash p1")
        assert stage.look.narrated is None
