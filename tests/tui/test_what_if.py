"""A lecture takes a "what if?" by mouse, and ends it with a remote's two keys."""

import pytest

from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting

SIZE = (100, 30)
RIGHT = 3


def comparing(name, until, size=SIZE):
    return starting(Playground(lanes=open_comparison(name, until)), size)


@on_screen
async def test_a_click_selects_a_message_and_offers_its_faults():
    async with playing(size=SIZE, until=4) as d:
        await d.press("L")
        script = d.text()
        await d.click("Accept (1,p2) B")
        assert d.step == 14 and "p2 → a1  Accept" in d.text()
        await d.click("x drop")
        await d.click("space play on")
        assert d.log()[-2:] == ["drop m16", "run live 5"] and "run live" not in d.text()
        assert "chosen" in d.pane("picture") and not d.notices()
        await d.click("pgup return")
        assert d.step == 14 and d.text() == script


@on_screen
async def test_a_card_offers_a_crash_and_its_menu_a_partition():
    async with playing("om1_n4_commander", size=(80, 24), until=3) as d:
        await d.press("L")
        await d.click("l2 round")
        assert d.where == "Lecture" and "c crash" in d.pane("keys")
        await d.click("l2 round", button=RIGHT)
        assert "Restore one cut link" in d.text()
        await d.click("Split the network")
        assert d.where == "FormScreen"


@on_screen
async def test_the_key_to_play_on_is_named_only_while_something_can_happen():
    async with playing("om1_n4_commander", size=SIZE, until=3) as d:
        await d.press("L")
        await d.command("crash l3")
        assert "space plays on" in d.text()
        await d.press(*["pagedown"] * 8)
        assert "Nothing more changes" in d.text() and "play" not in d.text() and not d.notices()
        await d.press("pageup")
        assert d.step == 3 and "These are the orders" in d.text()


@pytest.mark.parametrize("until", [3, 4, 6])
@on_screen
async def test_after_a_heal_one_press_answers_all_lanes(until):
    async with comparing("cap_tour", until) as d:
        await d.press("L")
        script = d.text()
        await d.click("Paxos (CP)")
        await d.click("P heal")
        await d.press("pagedown")
        lanes = d.app.screen.side_by_side.sessions.values()
        assert all(request.reply for lane in lanes for request in lane.state.requests)
        assert "$" not in d.text() and "Nothing more changes" in d.text() and not d.notices()
        await d.press("pagedown", "pageup")
        assert d.text().replace("▶", " ") == script.replace("▶", " ")


@pytest.mark.parametrize("key", ["pageup", "escape", "B"])
@on_screen
async def test_the_copy_of_a_lane_is_a_lecture_that_returns(key):
    async with comparing("cap_tour", 3) as d:
        await d.press("L")
        script = d.text()
        await d.press("c")
        assert d.where == "Lecture" and "pgup returns to the comparison" in d.text()
        await d.press("c", "enter", "pagedown", key)
        assert d.where == "CompareLecture" and d.text() == script


@on_screen
async def test_a_comparison_shows_no_word_of_its_script_after_a_command():
    async with comparing("cap_tour", 3) as d:
        await d.command("heal")
        await d.press("space")
        assert "step 4a of the script" in d.text() and "$" not in d.text()


@pytest.mark.parametrize(("row", "where"), [("Present to", "Lecture"), ("Choose another", "Menu")])
@on_screen
async def test_the_mouse_reaches_the_lecture_and_the_menu_without_scrolling(row, where):
    async with playing(size=(80, 24), until=4) as d:
        await d.click("? help")
        await d.click(row)
        assert d.where == where


@on_screen
async def test_a_duplicate_is_a_what_if_that_ends_when_only_timers_repeat():
    async with playing(size=SIZE, until=3) as d:
        await d.press("L", "d", "d")
        assert "space plays on" in d.text()
        await d.command("crash a3")
        await d.press(*["pagedown"] * 20)
        assert d.session.world.timers and "Nothing more changes" in d.text()
        await d.press("pageup")
        assert d.step == 8 and d.play.narrator.open


@on_screen
async def test_the_copy_of_a_lane_offers_the_fault_that_opened_it():
    async with comparing("cap_tour", 3, (80, 24)) as d:
        await d.press("L")
        await d.click("S4", button=RIGHT)
        await d.click("c crash")
        assert d.where == "Lecture" and "c crash" in d.pane("keys")
