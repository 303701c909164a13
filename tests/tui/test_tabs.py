"""A small screen, which shows one tab at a time."""

from __future__ import annotations

from tests.tui.driver import on_screen, playing

SMALL = (80, 24)


@on_screen
async def test_a_script_opens_on_its_narration() -> None:
    async with playing(size=SMALL) as d:
        assert "[4 Story]" in d.text() and "space starts the script." in d.text()
        await d.press("space")
        assert "p1 wants to propose" in d.text()


@on_screen
async def test_without_a_script_the_cluster_is_above_the_queue() -> None:
    async with playing("consensus/paxos", SMALL) as d:
        assert "[6 Cluster]" in d.text() and "▸ m1" in d.text()


@on_screen
async def test_a_hidden_narration_that_changes_is_marked_until_viewed() -> None:
    async with playing(size=SMALL) as d:
        await d.press("2")
        assert "4 Story •" not in d.text()
        await d.press("space")
        assert "4 Story •" in d.text()
        await d.press("4")
        assert "[4 Story]" in d.text()
        await d.press("2")
        assert "•" not in d.text()


@on_screen
async def test_a_question_and_its_answer_come_into_view() -> None:
    async with playing(size=SMALL) as d:
        await d.press("space", "space", "1")
        await d.press("space")
        assert "? Which value can still be chosen?" in d.text()
        await d.press("6", "space")
        assert "✓ either" in d.text()


@on_screen
async def test_a_message_that_can_be_read_in_the_queue_is_not_repeated_below() -> None:
    async with playing(size=SMALL) as d:
        await d.press("space", "space", "1", "M", "2", "M")
        assert "what m7 would do" in d.text() and "= Accept" not in d.text()


@on_screen
async def test_on_a_large_screen_the_queue_has_focus() -> None:
    async with playing() as d:
        assert d.app.focused is not None and d.app.focused.id == "queue"


@on_screen
async def test_a_small_diagram_describes_the_selected_step_below_it() -> None:
    async with playing(size=SMALL) as d:
        await d.press("space", "space", "space", "space", "3", "end", "up", "up")
        text = d.text()
        assert " step 6: deliver m5" in text and "p1.phase prepare → accept" in text
        await d.press("left_parenthesis")
        assert " steps 1 to 8: 6 delivered" in d.text()
        await d.pilot.resize_terminal(120, 40)
        assert " steps 1 to 8: 6 delivered" not in d.text() and "─ steps 1 to 8 ─" in d.text()
