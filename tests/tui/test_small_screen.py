"""A small screen, which has no room for all panes."""

from __future__ import annotations

from tests.tui.driver import on_screen, playing

SMALL = (80, 24)


@on_screen
async def test_a_script_opens_on_its_narration() -> None:
    async with playing(size=SMALL) as d:
        assert "Paxos: single-decree" in d.text() and "space starts the script." in d.text()
        await d.press("space")
        assert "p1 wants to propose" in d.text()


@on_screen
async def test_without_a_script_the_messages_are_below_the_cards() -> None:
    async with playing("consensus/paxos", SMALL) as d:
        assert d.find("a1 acceptor")[1] < d.find("▸ Prepare")[1] and "1 of 3 in flight" in d.text()


@on_screen
async def test_a_question_and_its_answer_come_into_view() -> None:
    async with playing(size=SMALL) as d:
        await d.press("space", "space", "3")
        await d.press("space")
        assert "? Which value can still be chosen?" in d.text()
        await d.press("5", "space")
        assert "✓ either" in d.text()


@on_screen
async def test_a_message_that_can_be_read_in_the_queue_is_not_repeated_below() -> None:
    async with playing(size=SMALL) as d:
        await d.press("space", "space", "2")
        assert "what m7 would do" in d.text() and "= Accept" not in d.text()


@on_screen
async def test_a_small_diagram_describes_the_selected_step_below_it() -> None:
    async with playing(size=SMALL) as d:
        await d.press("space", "space", "space", "space", "3", "end", "up", "up")
        text = d.text()
        assert (
            "─ event 6 ─" in text and "deliver m5" in text and "p1.phase prepare → accept" in text
        )
        await d.press("left_parenthesis")
        assert "─ events 1 to 8 ─" in d.text() and "6 delivered" in d.pane("effect")
