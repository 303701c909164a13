"""A small screen, which has no room for all panes."""

import re

import pytest

from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting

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


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_a_lesson_draws_the_message_that_it_has_lost(keys) -> None:
    async with playing("rpc_at_least_once", SMALL, until="2a") as d:
        await d.press(*keys)
        assert "Result #1 balance 10 (lost)" in d.pane("stage")


@on_screen
async def test_free_play_draws_the_newest_events_without_moving_its_messages() -> None:
    async with playing("consensus/paxos", SMALL) as d:
        wire = d.find("(p1)")
        for _ in range(2):
            await d.press("x")
            assert d.find("(p1)") == wire and "(lost)" in d.pane("stage")
        await d.press("x")
        assert "● Propose A" in d.pane("stage") and "(lost)" in d.pane("stage")


@on_screen
async def test_the_relayed_orders_have_labels_of_one_form() -> None:
    async with playing("om1_n4_commander", SMALL, until=6) as d:
        chips = d.play.stage_panes.stage.drawing.chips
        labels = ["".join(text for row in chip.lines for text, _ in row) for chip in chips]
        assert labels == 4 * [" Order ATTACK "] + 2 * [" Order RETREAT "]


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_a_one_line_card_shows_the_fields_of_the_step(keys) -> None:
    async with playing("px_most_frequent", SMALL, until=3) as d:
        await d.press(*keys)
        assert re.search(r"a3 acceptor +promised.\(2,p1\) +accepted \(1,p2\) B", d.text())


@on_screen
async def test_a_step_can_show_a_variable_that_no_card_has(tmp_path) -> None:
    lesson = tmp_path / "phase.toml"
    lesson.write_text(
        'title = "T"\nprotocol = "paxos"\n'
        '[[step]]\nsay = "Go."\nfields = ["phase"]\ndo = ["ask p1 Propose value=A"]\n'
    )
    async with playing(str(lesson), SMALL) as d:
        await d.press("space")
        assert re.search("phase *▸prepare", d.pane("stage"))


@on_screen
async def test_the_duel_keeps_its_ballots_above_the_livelock() -> None:
    async with playing(size=SMALL, until=9) as d:
        await d.until(lambda: "Livelock" in d.text())
        assert "(3,p2)" in d.pane("picture") and "(4,p1)" in d.pane("picture")


@on_screen
async def test_a_short_picture_keeps_the_nodes_of_the_violation() -> None:
    async with playing("two_phase_commit", (80, 23)) as d:
        for command in (
            "deliver Prepare c>*",
            "forge Decision c>p1 outcome=commit",
            "forge Decision c>p2 outcome=abort",
            "deliver Decision c>*",
            "crash p3",
        ):
            await d.command(command)
        assert "violated" in d.text() and "+2 rows" in d.pane("picture")
        assert re.findall(r"^ +(p\d)", d.pane("picture"), re.MULTILINE)[:2] == ["p1", "p2"]


@pytest.mark.parametrize(
    ("name", "row"),
    [("commit_vs_paxos", "2 3PC .* Decided abort"), ("three_generals", "1 l2 .* Validity is vio")],
)
@on_screen
async def test_a_comparison_keeps_the_outcomes_and_the_violated_properties(name, row) -> None:
    async with starting(Playground(lanes=open_comparison(name, 4)), SMALL) as d:
        assert re.search(row, d.pane("table"))


@on_screen
async def test_a_field_keeps_its_value_beside_the_count_of_hidden_entries() -> None:
    async with starting(Playground(lanes=open_comparison("coordinator_dies", 4)), SMALL) as d:
        await d.press("L")
        assert len(re.findall(r"acc\w*….\(\d,\S+ A ▾", d.text())) == 3
