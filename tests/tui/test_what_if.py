"""A lecture takes a "what if?" by mouse, and ends it with a remote's two keys."""

import re

import pytest

from playground.teaching.lecture.place import read_last
from playground.tui.app import Playground, open_comparison
from playground.tui.screens.audience import WatchedComparison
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
        await d.press("x")
        assert d.where == "Lecture" and "pgup returns to the comparison" in d.text()
        await d.press("x", "pagedown", key)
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


@pytest.mark.parametrize("by_key", [False, True])
@on_screen
async def test_a_clicked_node_is_crashed_isolated_recovered_and_healed_at_once(by_key):
    async with playing(size=SIZE, until=4) as d:
        await d.press("L")
        script = d.text()
        for card, offer in [
            ("a1 acceptor", "c crash a1"),
            ("a2 acceptor", "c crash a2"),
            ("a3 acceptor", "p isolate a3"),
            ("a2 ✖", "v recover a2"),
            ("", "P heal"),
            ("", "v recover"),
        ]:
            if card:
                await d.click(card)
            await (d.press(offer[0]) if by_key else d.click(offer))
            assert d.where == "Lecture" and not d.notices()
        isolation = "cut {a3} | {p1,p2,a1,a2}"
        assert d.log()[-6:] == [
            *("crash a1", "crash a2", isolation),
            *("recover a2", "heal", "recover a1"),
        ]
        await d.press("pageup")
        assert d.text() == script


@pytest.mark.parametrize("key", ["c", "p", "f", "!", "o", "=", "?", ":", "ctrl+p"])
@on_screen
async def test_the_back_button_closes_what_covers_a_lecture_and_then_returns(key):
    async with playing(size=SIZE, until=4) as d:
        await d.press("L")
        script = d.text()
        await d.command("crash a1")
        await d.press(key)
        assert d.where != "Lecture" or d.app.screen.typing
        await d.press("pageup")
        assert d.where == "Lecture" and not d.app.screen.typing and d.session.world.down
        await d.press("pageup")
        assert d.text() == script


@on_screen
async def test_only_outside_a_lecture_does_a_form_offer_the_back_button_for_earlier_values():
    async with playing(size=SIZE, until=4) as d:
        await d.press("w")
        assert "earlier values" in d.text()
        await d.press("escape", "L", "w")
        assert d.where == "FormScreen" and "earlier values" not in d.text()


@on_screen
async def test_outside_a_lecture_the_back_button_scrolls_a_box():
    async with playing(size=SIZE, until=4) as d:
        await d.press("?", "pageup")
        assert d.where == "HelpScreen"


def list_down(d):
    return [sorted(each.world.down) for each in d.app.screen.side_by_side.sessions.values()]


@pytest.mark.parametrize("before", [(), ("L",)])
@on_screen
async def test_a_clicked_server_crashes_in_all_lanes_and_a_write_shows_the_trade_off(before):
    async with comparing("cap_tour", 4, (80, 24)) as d:
        await d.press(*before)
        where, script = d.where, d.text()
        x, y = d.find("S4")
        await d.click_at(x, y + 1)  # on its value
        await d.click("c crash S4")
        assert d.where == where and list_down(d) == [["S4"], ["p4"], ["S4"], ["p4"]]
        assert d.text().count("C   ✖   C") == 4 and "in all lanes: crash S4 or p4" in d.text()
        assert d.find("S4  S5") == (x, y)
        await d.press(">")
        await d.until(lambda: d.where == where and "write D →" in d.text())
        assert re.findall(r"write D → (\w+)", d.text()) == ["waits", "ok", "ok", "waits"]
        await d.press("B")
        assert d.pane("table").replace("▶", " ") in script.replace("▶", " ")


@on_screen
async def test_a_double_click_on_crash_does_not_recover_the_node():
    async with comparing("cap_tour", 4) as d:
        await d.press("L")
        await d.click("S4")
        await d.click("c crash S4", times=2)
        assert list_down(d) == [["S4"], ["p4"], ["S4"], ["p4"]]


@on_screen
async def test_a_wave_is_summed_up_by_its_last_event_that_has_an_effect():
    async with playing(size=SIZE, until=5) as d:
        await d.press("L")
        await d.command("crash p1")
        await d.press("pagedown", "pagedown")
        assert d.session.state.decisions and "changed nothing" not in d.prose("narration")


@on_screen
async def test_without_a_clicked_node_a_key_asks_for_one():
    async with comparing("cap_tour", 4) as d:
        await d.press("L", "c")
        assert "crash which node?" in d.text()
        await d.press("down", "enter")
        assert d.where == "CompareLecture" and list_down(d) == [["S2"], ["p2"], ["S2"], ["p2"]]
        await d.press("v")
        assert list_down(d) == [[]] * 4
        await d.press("pageup", "<")
        assert "read on which side?" in d.text()
        await d.click("S3,S4,S5")
        await d.until(lambda: d.text().count("read → C") == 4)


@on_screen
async def test_a_card_in_a_lane_stands_for_the_node_with_the_same_word():
    async with comparing("coordinator_dies", 2) as d:
        await d.press("L")
        await d.click("COORDINATOR")
        assert "write" not in d.pane("keys")
        await d.press(">")
        assert "only in a comparison of read/write stores" in d.notices()
        await d.press("c")
        assert list_down(d) == [["c"], ["c"], ["p1"]]


@on_screen
async def test_followers_see_a_what_if_in_all_lanes():
    async with comparing("cap_tour", 4) as d:
        await d.press("L")
        await d.click("S3")
        await d.press("p", "<", "pagedown")
        await d.until(lambda: d.where == "CompareLecture" and "played on 1 time" in d.text())
        table = d.pane("table")
        assert "side 3" in table and "read → C" in table
        here = read_last()
    async with starting(Playground(first=lambda: WatchedComparison(here)), SIZE) as d:
        assert d.pane("table") == table
