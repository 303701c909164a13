"""What the screen says after a fault of the user's, in a lesson and in a comparison."""

import pytest

from playground.catalog import scenarios
from playground.player.answers import list_questions
from playground.player.open_session import OpenSession
from playground.player.review import Review
from playground.tui.app import Playground, open_comparison
from playground.tui.dialogs import long_run_screen
from tests.tui.driver import DUEL, on_screen, playing, starting

SMALL = (80, 24)
CANNOT_GO_ON = "the script cannot go on from here; B returns to it"


def comparing(until=None, size=SMALL):
    return starting(Playground(lanes=open_comparison("cap_tour", until)), size)


@pytest.mark.parametrize("is_slow", [False, True])
@on_screen
async def test_a_fault_leaves_no_request_for_space_and_no_line_of_the_file(monkeypatch, is_slow):
    async with playing("om1_n4_commander", SMALL, until=6) as d:
        await d.press("x", "F")
        assert "B to script" in d.pane("keys") and "space" not in d.text()
        if is_slow:  # the step fails behind the progress dialog
            monkeypatch.setattr(long_run_screen, "run_briefly", lambda _: False)
        await d.press("space")
        await d.until(d.notices)
        assert d.notices() == CANNOT_GO_ON
        await d.press("B")
        assert "space next" in d.pane("keys") and "B " not in d.pane("keys")


@on_screen
async def test_a_step_on_a_diverged_run_lists_no_unmet_expectation():
    async with playing(DUEL, SMALL, until=1) as d:
        await d.press("x", "space")
        assert "2 of 11 · off script" in d.text()
        assert "✗" not in d.text() and not d.notices()


@on_screen
async def test_a_run_stays_off_the_script_while_a_later_step_is_partly_undone():
    async with playing(DUEL, SMALL, until=None) as d:
        await d.press("x", "space", "u")
        assert "off script" in d.text() and "partly undone" not in d.text()
        await d.press("B")
        assert d.step == 14


@on_screen
async def test_a_comparison_offers_the_way_back_instead_of_its_next_step():
    async with comparing() as d:
        assert "B to script" not in d.pane("keys")
        await d.command("crash S3")
        assert "B to script" in d.pane("keys") and "space" not in d.pane("keys")


@pytest.mark.parametrize("key", "xdf")
@pytest.mark.parametrize("before", [(), ("L",)])
@on_screen
async def test_a_fault_key_opens_the_lane_with_a_message_selected(before, key):
    async with comparing("3a") as d:
        await d.press(*before)
        comparison = d.text()
        await d.press(key)
        back = "pgup" if "L" in before else "m"
        assert f"Press {key} again to act on this copy. {back} returns to the" in d.text()
        assert "w1 → S3  Query" in d.text() and not d.notices()
        session = d.app.opened.session
        step = session.state.step
        await d.press(key, *(() if key in "xd" else ("enter",)))
        assert session.state.step == step + 1 and "again to act" not in d.text()
        await d.press("B")
        assert d.text() == comparison


@on_screen
async def test_a_lane_without_messages_does_not_ask_to_drop_one():
    async with comparing() as d:
        await d.press("x")
        assert "Nothing is in flight" in d.text() and "Press x" not in d.text()
        assert "m returns to the comparison" in d.text()


@on_screen
async def test_a_key_for_a_message_only_selects_one_while_a_timer_is_selected():
    async with playing("paxos", SMALL) as d:
        await d.command("cut {p1} | {p2,a1,a2,a3}")
        assert "p1 ◷ Retry" in d.text()
        await d.press("x")
        assert d.step == 2 and "p1 → a1  Prepare" in d.text()
        await d.press("x", "x")
        assert d.step == 4 and d.session.last().command == "drop m2"


@on_screen
async def test_in_the_details_a_key_acts_on_the_marked_row_at_once():
    async with playing("paxos", details=True) as d:
        await d.command("cut {p1} | {p2,a1,a2,a3}")
        await d.press("x")
        assert d.session.last().command == "drop m1"


@on_screen
async def test_a_review_does_not_offer_to_continue_a_diverged_lesson():
    question = list_questions(scenarios.find("om1_n4_commander"))[0]
    async with starting(Playground(opened=OpenSession.open_review(Review([question])))) as d:
        await d.press("1")
        assert "space continues" in d.text()
        await d.press("F")
        assert "N ends the review" in d.text() and "space" not in d.text()


@on_screen
async def test_a_partition_is_not_blamed_while_a_request_is_on_its_way():
    async with comparing("4a") as d:
        await d.press("3", "enter")
        await d.command("ask c2 Read")
        assert "c2 Read  pending" in d.text() and "c2 is cut off" not in d.text()
        await d.press("x")
        assert "pending: c2 is cut off" in d.text()
