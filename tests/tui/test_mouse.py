"""Everything works with the mouse alone: forms, lists, completions and questions."""

from textual.widgets._toast import Toast

from playground.tui.dialogs.form_screen import TextEntry
from playground.tui.gestures.command_line import CommandLine
from playground.tui.screens.lecture import Lecture
from playground.tui.widgets.bars import Buttons
from playground.tui.widgets.narration import Heading, Narration
from playground.tui.widgets.queue import Queue
from tests.tui.driver import on_screen, playing
from tests.tui.inspection import click_word


@on_screen
async def test_a_form_is_filled_in_and_done_by_clicks() -> None:
    async with playing() as d:
        await d.press("space", "p")
        keys = d.app.screen.query_one(Buttons)
        await click_word(d, "[ ] a2", d.app.screen)
        await click_word(d, "enter apply", keys)
        assert d.where == "Play" and d.log()[-1].startswith("cut {a1,a2}")


@on_screen
async def test_a_form_is_left_and_walked_through_by_clicks() -> None:
    async with playing() as d:
        await d.press("z")
        await d.type("77")
        keys = d.app.screen.query_one(Buttons)
        await click_word(d, "pgup pgdn", keys)
        entry = d.app.focused
        assert isinstance(entry, TextEntry) and entry.value == "1"
        await click_word(d, "tab", keys)
        assert d.app.focused is not entry
        await click_word(d, "esc", keys)
        assert d.where == "Play" and d.step == 0


@on_screen
async def test_a_list_is_closed_and_chosen_from_by_clicks() -> None:
    async with playing() as d:
        await d.press("I")
        await click_word(d, "esc close", d.app.screen.query_one(Buttons))
        assert d.where == "Play" and d.step == 0
        await d.press("question_mark")
        await click_word(d, "↑ ↓", d.app.screen.query_one(Buttons))
        assert d.where == "HelpScreen"


@on_screen
async def test_completions_are_taken_by_a_click() -> None:
    async with playing() as d:
        await d.press("space", "colon")
        await d.type("drop")
        words = d.app.screen.query_one("#completions")
        await click_word(d, "drop m8", words)
        command = d.app.screen.query_one(CommandLine)
        assert command.value == "drop m8" and command.has_focus
        await d.press("enter")
        assert d.log()[-1] == "drop m8"
        await d.press("colon")
        assert "deliver m7 · " in d.text()  # what is possible, before a letter is typed
        await click_word(d, "deliver m7", words)
        assert command.value == "deliver m7"
        await d.type("")
        await click_word(d, "↑", words)
        assert command.value == "drop m8"
        await d.type("no such thing")
        await click_word(d, "esc", words)
        assert not command.has_focus


@on_screen
async def test_a_double_click_on_the_narration_continues_the_script() -> None:
    async with playing() as d:
        await d.click("single-decree consensus", times=2)
        assert " · 1 of 11" in d.text()


@on_screen
async def test_a_node_is_selected_wherever_it_is_clicked_and_crashed_by_the_right_button() -> None:
    async with playing() as d:
        x, y = d.find("a3 acceptor")
        await d.pilot.click(offset=(x + 5, y + 6))  # an empty spot
        await d.pilot.pause()
        assert d.play.selection.node == "a3"
        await d.pilot.click(offset=(x + 5, y + 6), button=3)
        await d.pilot.pause()
        await click_word(d, "Crash a node, now or in the middle", d.app.screen)
        assert ":crash a3" in d.text()


@on_screen
async def test_the_keys_listed_in_a_context_menu_choose_from_it() -> None:
    async with playing(details=True) as d:
        await d.press("space")
        for key, seen in [("x", "last: drop m7"), ("y", "replay")]:
            await d.pilot.click("#queue", offset=(5, 2), button=3)
            await d.pilot.pause()
            assert "Deliver the message." in d.text()
            await d.press(key)
            assert "Deliver the message." not in d.text()
            assert seen in d.text()


@on_screen
async def test_clicks_on_the_choices_count_as_votes() -> None:
    for size in [(90, 30), (120, 40), (200, 60)]:
        async with playing(size=size) as d:
            await d.press("L", "space", "space", "space")
            lecture = d.app.screen
            assert isinstance(lecture, Lecture)
            narration = lecture.query_one(Narration)
            top, left = narration.region.y - narration.scroll_offset.y, narration.region.x
            places = {n: (left + x[len(x) // 2], top + y[0]) for y, x, n in narration.places() if y}
            assert set(places) == {1, 2, 3}, size
            for number in (2, 3, 3):
                await d.click_at(*places[number])
            assert lecture.narrator.votes == {2: 1, 3: 2}, size
            await d.press("space")  # once answered, a click advances
            step = d.step
            await d.click_at(*places[2])
            assert d.step > step


@on_screen
async def test_a_click_on_the_heading_of_a_lecture_offers_its_actions() -> None:
    async with playing() as d:
        await d.press("L")
        await d.pilot.click(Heading)
        await d.pilot.pause()
        assert d.where == "HelpScreen" and d.step == 0
        await d.press(*"leav")  # the list is longer than the screen
        await d.click("Leave the lecture")
        assert d.where == "Play"
        await d.press("L")
        await d.click("esc leave")
        assert d.where == "Play"


@on_screen
async def test_the_footer_shows_what_enter_does_in_each_pane() -> None:
    async with playing() as d:
        keys = d.app.screen.query_one("#keys")
        await d.press("space", "3", "up", "up")
        await click_word(d, "enter go there", keys)
        assert d.step == 5 and d.log()[-1] == "goto 5"
        await d.press("1")
        await click_word(d, "enter inspect", keys)
        assert d.where == "PickScreen"
        await d.press("escape", "2")
        await d.press("slash")
        await d.type("a3>p1")
        await click_word(d, "enter keep the filter", keys)
        assert "/a3>p1" in d.text() and d.play.query_one("#queue").has_focus
        await click_word(d, "enter deliver", keys)
        assert d.log()[-1].startswith("deliver ")


@on_screen
async def test_a_dismissed_notification_can_appear_again() -> None:
    async with playing() as d:
        await d.press("plus")
        await d.press("minus")
        await d.press("plus")
        assert d.notices().count("speed: 5 events per second") == 1
        while d.app.screen.query(Toast):
            await d.pilot.click(Toast)
            await d.pilot.pause()
        assert not d.notices()
        await d.press("minus", "plus")
        assert d.notices().count("speed: 5 events per second") == 1


@on_screen
async def test_messages_are_marked_by_ctrl_and_a_click() -> None:
    async with playing(details=True) as d:
        await d.press("space", "space", "space")
        queue = d.play.query_one(Queue)
        _, above = queue.corner
        for row in (1, 3, 1, 4):
            await d.pilot.click(queue, offset=(6, above + row), control=True)
        await d.pilot.pause()
        assert [flight.name for flight in d.play.selection.marked()] == ["m10", "m11"]
        assert "2 marked" in d.text() and d.highlighted == "m11" and d.step == 8
