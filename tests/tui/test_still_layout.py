"""The cards never move during a script, and what must be read is in view."""

import re
from itertools import combinations

import pytest

from playground.catalog import scenarios
from playground.text.styled_text import plain_text
from protocols.available.dynamo import Node
from tests.lessons import semester
from tests.tui.driver import on_screen, playing

SIZES = [(120, 40), (80, 24)]
PANES = "queue", "diagram", "story", "picture", "stage", "stage"


async def check_script(name, size):
    async with playing(name, size) as d:
        stage, narrator = d.play.query_one("#stage"), d.play.narrator
        places = set()
        if narrator.sheet is None:
            places.add((stage.region.offset, stage.region.width))
        while d.play.opened.scripted or narrator.open:
            await d.press("space")
            await d.until(lambda: d.where == "Play")
            if narrator.sheet is None:  # a page of rules may take the whole screen
                places.add((stage.region.offset, stage.region.width))
                assert len(places) == 1 and stage.rows > 0
            shown = "".join(f"{d.prose('story')}{d.prose('prompt')}".split())
            _, text, prompt = narrator.page()
            whole = all("".join(plain_text(each).split()) in shown for each in (*text, *prompt))
            assert whole or (size[1] < 30 and "↓ more" in d.text())
            if narrator.question and narrator.answered:
                assert "✓ " in d.pane("prompt")


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("name", ["om1_n4_commander", "pbft_equivocate"])
@on_screen
async def test_space_never_moves_the_stage(name, size):
    await check_script(name, size)


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name in semester() if scenarios.exists(name)])
@pytest.mark.parametrize("size", SIZES)
@on_screen
async def test_space_never_moves_the_stage_in_a_lesson_of_the_semester(name, size):
    await check_script(name, size)


def locate_variables(stage):
    """Yield the row of each variable of each card. Only four of Dynamo's five always fit."""
    lines = [*map(plain_text, stage.drawing.lines())]
    for view in stage.views:
        columns, rows, _ = next(spot for spot in stage.drawing.spots if spot.target == view.pid)
        for row in view.rows[:4] if isinstance(view.node, Node) else view.rows:
            name = re.compile(rf"(?<!\S)({row.title}|{row.title[:3]}\w*…)[ ▸]")
            yield min(y for y in rows if name.search(lines[y][columns.start : columns.stop]))


@pytest.mark.parametrize("name", ["paxos", "raft", "pbft", "two_phase_commit", "om", "dynamo"])
@on_screen
async def test_enter_moves_no_row_and_cuts_no_sentence_on_80x24(name):
    async with playing(name, (80, 24)) as d:
        stage = d.play.query_one("#stage")
        layouts = set()
        for _ in range(12):
            layouts.add((stage.region, *locate_variables(stage)))
            sentences = d.pane("story") + d.pane("stage").splitlines()[-1]
            assert not re.search("…|local state", sentences)
            assert "space-time" not in d.text()
            await d.press("enter")
        assert len(layouts) == 1


@on_screen
async def test_a_lesson_on_80x24_shows_what_it_talks_about():
    async with playing("kafka_lost_record", (80, 24), until=4) as d:
        assert "is violated" in d.text()
        assert "b1 down" in d.pane("picture") and "b2 leads" in d.pane("picture")
    async with playing("px_happy", (80, 24)) as d:
        await d.press(*["space"] * 5)
        assert "✓ the second acceptor stores A" in d.text()
        assert d.pane("stage").count("accepted  -") == 3


@on_screen
async def test_panes_never_overlap_or_leave_the_screen_and_each_key_shows_its_pane():
    async with playing(until=3) as d:
        await d.press("space")  # a question or a narration below the stage
        for size in (60, 16), (80, 24), (100, 30), (200, 60):
            await d.pilot.resize_terminal(*size)
            for key, name in zip("234561", PANES, strict=True):
                await d.press("escape", key)
                plan, area = d.play.panes.plan, d.play.query_one("Tiles").region.reset_offset
                assert d.focus == name and all(map(area.contains_region, plan.values()))
                assert not any(a.intersection(b).area for a, b in combinations(plan.values(), 2))


@on_screen
async def test_a_key_for_messages_reveals_them():
    async with playing("raft", (80, 24)) as d:
        await d.press("space", "5")
        assert "RequestVote" not in d.text()
        await d.press("d")
        assert "‶ Request" in d.pane("stage")


@on_screen
async def test_the_code_trace_of_a_past_step_is_reachable_on_80x24():
    async with playing(size=(80, 24), until=1) as d:
        await d.press("3", "shift+tab", "end")
        assert d.focus == "effect" and "self." in d.text()


@on_screen
async def test_the_result_column_and_the_answer_fit_on_100x30():
    async with playing("om1_n4_commander", (100, 30), until=11) as d:
        await d.press("space")
        assert "decides" in d.text() and f"✓ {d.play.narrator.question.answer}"[:30] in d.text()
