"""A protocol's picture stays in view, and verdicts and notices leave it the room."""

import re

import pytest

from playground.catalog import comparisons
from playground.teaching.compare.lanes import SideBySide
from playground.text.styled_text import plain_text
from playground.tui.app import Playground
from playground.tui.widgets.property_bar import PropertyBar
from playground.views.property_rows import PropertyRow
from tests.tui.driver import on_screen, playing, starting

SMALL = 80, 24


def list_lines(d, pane):
    return [" ".join(row.split()) for row in d.pane(pane).splitlines() if row.strip()]


async def hold_a_broadcast(d):
    """Leave CBCAST with two groups of stuck goals, a remark, and three different orders."""
    await d.press("down", "right", "x", *["enter"] * 5)
    await d.command("ask p2 Broadcast m=d")
    await d.press("enter", "enter")
    await d.pass_time(1)


@on_screen
async def test_a_small_picture_is_whole_above_two_lines_of_verdicts():
    async with playing("cbcast", SMALL) as d:
        await hold_a_broadcast(d)
        assert list_lines(d, "picture") == [
            "delivered 1 2 3 4 deliveries",
            "p1 a b c d",
            "p2 c a b d",
            "p3 a c",
            "the orders first differ at position 1",
        ]
        goal, remark = list_lines(d, "verdicts")
        assert goal == "⊘ Blocked: Validity not reached 1 more: press o"
        assert remark.startswith("! outside the model")
        await d.press("o")
        assert "Blocked: Agreement not reached" in d.text()


@on_screen
async def test_a_taller_screen_has_all_verdicts():
    async with playing("cbcast", SMALL) as d:
        await hold_a_broadcast(d)
        await d.pilot.resize_terminal(80, 30)
        await d.pilot.pause()
        assert len(list_lines(d, "verdicts")) == 3


def draw_low_bar(*rows):
    bar = PropertyBar()
    bar._rows, bar._outside, bar._is_low = rows, ["drop on a reliable link"], True
    return [" ".join(plain_text(each).split()) for each in bar.draw(80)]


def make_goal(name, scope, given_up=False):
    return PropertyRow(name, (), True, "blocked", "", scope=scope, given_up=given_up)


def test_promised_goals_come_before_remarks_and_other_goals():
    other = make_goal("other", "", given_up=True)
    first = make_goal("first", "until c recovers")
    second = make_goal("second", "until the network heals")
    assert draw_low_bar(other, first, second) == [
        "⊘ Blocked until c recovers: first not reached 2 more: press o",
        "⊘ Blocked until the network heals: second not reached",
    ]


@on_screen
async def test_the_panes_stay_in_place_while_a_stuck_goal_is_found_anew():
    async with playing("maekawa_mutex", SMALL) as d:
        await d.command("crash p3")
        await d.pass_time(1)
        assert "Blocked" in d.pane("verdicts")
        stage = d.play.panes.plan["stage"]
        d.play.gestures.commands.act("deliver Request p1>p2")  # a key would leave idle time
        assert d.play.verdicts.is_pending and d.play.panes.verdicts.count() == 2
        assert d.play.panes.plan["stage"] == stage
        await d.press("u", "u")
        await d.pass_time(1)
        assert d.play.panes.verdicts.count() == 0


@on_screen
async def test_the_title_names_only_the_pictures_in_view():
    async with playing("master_lease", SMALL) as d:
        await d.command("run live 30")
        assert "logs by slot" in d.pane("picture") and "lease" not in d.pane("picture")
        assert "+3 rows: 5 shows all" in d.pane("picture")
        await d.press("5")
        assert "logs by slot · lease" in d.pane("picture")


@pytest.mark.parametrize(
    ("lesson", "steps", "is_shown"),
    [
        ("omega_lies", 1, False),  # it waits for a report
        ("omega_dead_leader", 3, True),  # the step expects that
        ("of_alone", 3, False),  # it waits for a recovery and a request
        ("px_usurp_minority_free", 2, False),
        ("tpc_block", 4, True),  # it waits for a recovery alone
    ],
)
@on_screen
async def test_a_lesson_shows_a_wait_for_an_input_only_if_it_expects_one(lesson, steps, is_shown):
    async with playing(lesson, until=0) as d:
        script = d.play.opened.playback
        while script.position < steps or d.play.narrator.has_more or d.play.narrator.wave:
            await d.press("space")
        await d.pass_time(1)
        assert script.position == steps
        assert ("Blocked" in d.pane("verdicts")) == is_shown
        assert any(row.word == "blocked" for row in d.play.verdicts.list_rows())  # for `o` and `!`


@on_screen
async def test_a_run_that_leaves_the_script_has_its_verdict():
    async with playing("px_usurp_minority_free", until=1) as d:
        await d.command("crash a5")
        await d.pass_time(1)
        assert "Blocked" in d.pane("verdicts")


@pytest.mark.parametrize("key", ["enter", "space", "s", "x", "r"])
@on_screen
async def test_no_notice_repeats_that_nothing_is_in_flight(key):
    async with playing("cbcast", SMALL) as d:
        await d.press("F", key)
        await d.pass_time(1)
        assert "Nothing is in flight" in d.pane("stage") and not d.notices()
        await d.press("tab", key)
        assert "Nothing is in flight" in d.pane("effect") and not d.notices()


@pytest.mark.parametrize("keys", [["space"], ["L", "space"]])
@on_screen
async def test_the_hint_of_a_lane_names_the_key_that_shows_its_picture(keys):
    async with starting(Playground(lanes=SideBySide(comparisons.find("one_door"))), (100, 30)) as d:
        await d.press(*keys)
        await d.run_until(lambda: not d.app.screen.narrator.wave)
        await d.press(re.search(r"(\S) shows all", d.text())[1])
        assert d.app.screen.board.alone == "picture"


@on_screen
async def test_a_comparison_shows_no_wait_for_a_report_that_its_script_will_make():
    async with starting(Playground(lanes=SideBySide(comparisons.find("new_leader")))) as d:
        lanes = d.app.screen.side_by_side
        while lanes.position < 2:
            await d.press("space")
            await d.until(lambda: d.where == "Compare")
        assert any(row.awaits_input for lane in lanes.rows[-1].views.values() for row in lane.rows)
        await d.run_until(lambda: not d.app.screen.narrator.wave)
        assert "failure detector reports" not in d.text() and "open" in d.pane("table")
        await d.command("crash p3")
        await d.until(lambda: d.where == "Compare")
        assert "blocked" in d.pane("table")


@on_screen
async def test_a_comparison_shows_no_livelock_that_a_due_report_may_end():
    lanes = SideBySide(comparisons.find("paxos_duel_vs_omega"))
    for _ in lanes.play(3):
        pass
    assert lanes.sessions["Omega consensus"].verdicts()["decided"] == "livelock"
    async with starting(Playground(lanes=lanes)) as d:
        assert d.pane("table").count("goals open") == 2 and "Livelock" not in d.text()


@on_screen
async def test_the_legend_finds_a_row_if_the_heading_has_no_room():
    async with playing("raft", SMALL) as d:
        await d.command("run live 6")
        for command in "crash p3", "crash p2", "ask p1 Submit command=C":
            await d.command(command)
        await d.pass_time(1)
        assert "logs by slot" not in d.pane("picture")
        assert "? not known to be committed" in d.pane("picture")


@pytest.mark.parametrize(("columns", "end"), [(100, "Also violated: Validity"), (76, "press o")])
@on_screen
async def test_a_second_violation_is_named_if_it_fits(columns, end):
    async with playing("om_async", until=3) as d:
        lines = d.play.query_one(PropertyBar).draw(columns)
        assert plain_text(lines[-1]).strip().endswith(end)
