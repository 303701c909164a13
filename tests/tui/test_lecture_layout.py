"""A lecture holds still: its narration, its table and its cards' rows keep their places."""

import re

import pytest

from playground.catalog import comparisons, scenario, scenarios
from playground.player.actions import LECTURE_ACTIONS
from playground.player.first_lessons import read_semester
from playground.player.rehearsal import rehearse
from playground.session.playback.playback import Playback
from playground.text.styled_text import plain_text
from playground.tui.app import Playground, open_comparison
from playground.tui.dialogs.help_pages import help_page
from playground.tui.screens.lecture import Lecture
from playground.tui.widgets.narration import Narration
from playground.views.stage.card_row import arrange_cards
from tests.sweeps import sweep
from tests.tui.driver import on_screen, playing, starting
from tests.tui.inspection import check_board

SIZES = [(100, 30), (120, 40)]

PLAYED = {place.part.play for place in read_semester().places}
LESSONS = sorted(PLAYED & {*scenarios.names()} - {*scenarios.challenges()})


def turn_pages(screen):
    """Show each page of a lecture but its rules, with all verdicts. No frame is drawn."""
    script, narrator = screen.opened.playback, screen.narrator
    while True:
        screen.verdicts.finish()
        if not narrator.sheet:
            yield
        if narrator.tell_more():
            continue
        if script.over:
            return
        since = script.session.state.step
        narrator.record(script.next())
        screen.sync(since)


def check_cards(stage, columns, rows):
    """Check that each card begins with fields, in the order in which its role lists them."""
    drawing = stage.choose_layout(columns).draw(rows - stage.caption_rows)
    lines = [plain_text(cells) for cells in drawing.lines()]
    for view in stage.views if arrange_cards(len(stage.views), columns, 1) else ():
        card = next(spot for spot in drawing.spots if spot.target == view.pid)
        body = [lines[y][card.columns.start : card.columns.stop].strip() for y in card.rows[1:]]
        starts = [row.title[:3] for row in view.rows]
        fields = [text[:3] for text in body if text[:3] in starts and starts.count(text[:3]) == 1]
        assert fields == sorted(fields, key=starts.index)
        assert not fields or body[0].startswith(tuple(starts))


async def check_stillness(name, size):
    async with playing(name, size) as d:
        await d.press("L")
        screen = d.app.screen
        narration = screen.query_one(Narration)
        plans = set()
        for _ in turn_pages(screen):
            assert narration.count() <= narration.styles.height.value
            plans.add(tuple(screen.plan.items()))  # the narration begins below the last pane
            check_cards(screen.stage_panes.stage, size[0], screen.plan["stage"].height)
        assert len(plans) == 1 and "diagram" not in screen.plan


@pytest.mark.parametrize("size", [(80, 24), (120, 40), (160, 50)])
@on_screen
async def test_cards_stay_in_place_through_steps_questions_and_selecting(size):
    async with playing(size=size) as d:
        await d.press("L")
        places = set()
        for key in ("space", "space", "down", "space", "H", "space", "H", "down", "space"):
            await d.press(key)
            stage = d.app.screen.stage_panes.stage
            places.add((stage.region.y, *stage.drawing.ports.items()))
        assert len(places) == 1


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@pytest.mark.parametrize("name", ["px_duel", "om1_n4_commander", "dy_sloppy_stale"])
@on_screen
async def test_a_lecture_holds_still_on_other_screens(name, size):
    await check_stillness(name, size)


@pytest.mark.parametrize("name", sweep(LESSONS))
@on_screen
async def test_a_lesson_of_the_semester_holds_still(name):
    await check_stillness(name, (100, 30))


@on_screen
async def test_cards_keep_no_rows_blank_for_a_caption_which_the_picture_can_lend():
    async with playing(size=(100, 30), until=3) as d:
        await d.press("L")
        assert "accepts" in d.pane("stage") and " more" not in d.pane("stage")
        places = d.find("accepts"), d.find(" now ")
        await d.press("down")
        assert "in flight" in d.pane("stage")
        assert (d.find("accepts"), d.find(" now ")) == places


@on_screen
async def test_cards_leave_the_rows_that_the_scripts_messages_need():
    async with playing("tpc_block", (100, 30)) as d:
        await d.press("L")
        screen = d.app.screen
        assert screen.stage_panes.stage.drawing.ports["c"][1] == 5  # the last row of its card


@on_screen
async def test_lanes_spread_out_where_a_stage_below_them_would_be_cramped():
    async with starting(Playground(lanes=open_comparison("cap_tour", 2)), (100, 30)) as d:
        await d.press("L")
        assert d.find("2 Causal")[1] - d.find("1 ABD")[1] == 5
        assert not d.pane("lane-1")


@on_screen
async def test_a_table_has_its_final_columns_from_the_start():
    async with playing("om1_n4_commander", (100, 30)) as d:
        await d.press("L")
        assert "RETREAT" not in d.pane("stage").splitlines()[2]  # the commander's first row
        first = d.find("decides")
        await d.press(*["space"] * 13)
        assert "All three attack" in d.text() and d.find("decides") == first


@on_screen
async def test_the_fields_that_a_lesson_names_keep_their_rows_and_a_phase_is_in_the_header():
    async with playing(size=(100, 30), until=5) as d:
        await d.press("L", "space")
        header, first, second = d.pane("stage").splitlines()[1:4]
        assert header.split()[:2] == ["p1", "(accept)"]
        assert (first.split()[0], second.split()[0]) == ("ballot", "value")


@on_screen
async def test_an_abridged_table_names_the_key_that_shows_it_in_a_lecture():
    async with playing(size=(100, 30), until=10) as d:
        await d.press("L")
        assert "M shows all" in d.text()


@on_screen
async def test_a_lecture_that_opens_midway_has_the_recap_until_it_has_gone_back():
    async with playing(size=(100, 30), until=None) as d:
        await d.press("L")
        assert "4 of 11" in d.text() and "So far: p1 won promises" in d.text()
        await d.press("pageup", "space", "space")
        assert "4 of 11" in d.text() and "So far" not in d.text()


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


def test_the_help_lists_enter_once_and_says_both_of_its_meanings():
    rows = (plain_text(item[0]) for item in help_page([*LECTURE_ACTIONS, *Lecture.BORROWED], []))
    [row] = [text for text in rows if re.match(r"  (\S+ )*enter ", text)]
    assert "deliver" in row and "With none selected: forward." in row


def test_narration_names_only_keys_that_act_at_once_in_a_lecture():
    """A key for a message would first only select one, and a lecture's own keys differ."""
    own = {action.key for action in LECTURE_ACTIONS}
    working = {each.key for each in Lecture.BORROWED if not each.on_message} - own
    for name in scenarios.names():
        script = scenario.load(scenarios.find(name)).scenario
        for step in () if script.exercise else script.step:
            assert {*re.findall(r"[Pp]ress\s+`(.+?)`", step.say)} <= working, name


@pytest.mark.parametrize(("last", "states"), [("finish", 3), ("run live 5000", 0), ("drop m99", 0)])
def test_a_rehearsal_leaves_the_run_alone_and_gives_up_a_long_or_failing_script(home, last, states):
    path = home / "mine.toml"
    steps = "".join(f"[[step]]\ndo = ['{each}']\n" for each in ("ask p1 Propose value=A", last))
    path.write_text(f"title = 'T'\nprotocol = 'consensus/paxos'\nlesson = 'L'\n{steps}")
    script = Playback(scenario.load(path))
    assert len(rehearse(script)) == states and script.session.state.step == 0


@pytest.mark.parametrize("size", [(80, 24), *SIZES])
@pytest.mark.parametrize("name", ["px_duel", "om1_n4_commander"])
@on_screen
async def test_a_selection_moves_nothing_on_the_stage_and_covers_no_target(name, size):
    async with playing(name, size) as d:
        await d.press("L")
        screen = d.app.screen
        stage = screen.stage_panes.stage
        for _ in turn_pages(screen):
            places = []
            for selecting in (True, False):
                screen.selecting = selecting
                screen.redraw()
                await d.pilot.pause()
                drawing = stage.drawing
                rows = stage.region.height - stage.caption_rows
                assert all(spot.rows.stop <= rows for spot in drawing.spots)
                places.append((drawing.spots, drawing.past))
            assert places[0] == places[1]


@pytest.mark.parametrize("keys", ["L", "LW"])
@on_screen
async def test_a_second_click_hits_the_same_message(keys):
    async with playing(size=(80, 24), until=4) as d:
        await d.press(*keys)
        place = d.find("(1,p2) B", 1)
        for _ in range(2):
            await d.click_at(*place)
            assert "p2 → a2" in d.pane("stage") and d.step == 14


@on_screen
async def test_a_caption_displaces_the_narration_before_the_choices():
    async with playing(size=(80, 24), until=8) as d:
        await d.press("L", "down")
        assert "in flight" in d.pane("stage") and "[3] no, this can go on forever" in d.text()


@on_screen
async def test_only_a_click_on_the_narration_goes_forward():
    async with playing(size=(100, 30), until=4) as d:
        await d.press("L")
        await d.click_at(0, 1)
        await d.click("preempted")
        assert "4 of 11" in d.text()
        await d.click("arrive first")
        assert "5 of 11" in d.text()


@on_screen
async def test_off_the_script_the_cards_grow_into_the_narrations_rows():
    async with playing(size=(100, 30), until=4) as d:
        await d.press("L")
        place = d.find("a2 acceptor")
        assert "▾" in d.pane("stage")
        await d.command("crash a1")
        for _ in range(3):
            assert "▾" not in d.pane("stage") and d.find("a2 acceptor") == place
            await d.press("pagedown")
