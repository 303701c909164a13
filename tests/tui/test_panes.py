"""Cards and panes on the play screen."""

import re
from pathlib import Path

import pytest

from tests.tui.driver import on_screen, playing


@on_screen
async def test_the_node_page_shows_what_does_not_fit_on_its_card() -> None:
    async with playing() as d:
        await d.press("space", "1", "left", "left", "enter")
        assert "■▸round     1 ← 0" in d.text() and "▸promises  {a1:-,a2:-} ← {}" in d.text()


@on_screen
async def test_many_nodes_have_a_line_each_with_their_messages(tmp_path: Path) -> None:
    many = tmp_path / "many.toml"
    many.write_text('title="many"\nprotocol="detectors/heartbeat"\n[setup]\nn=16\n')
    async with playing(str(many)) as d:
        rows = [row for row in d.pane("stage").splitlines() if " process " in row]
        assert [row.split()[0] for row in rows] == [f"p{n}" for n in range(1, 17)]
        assert all("Heartbeat" in row for row in rows)


@on_screen
async def test_a_node_that_differs_stands_out_of_a_crowd(tmp_path: Path) -> None:
    crowd = tmp_path / "crowd.toml"
    crowd.write_text('title="crowd"\nprotocol="synchronous/flood_set"\n[setup]\nn=60\n')
    async with playing(str(crowd)) as d:
        assert "p30" not in "".join(d.pane("stage").splitlines()[:2])
        await d.command("crash p30")
        assert "p30 ✖ crashed" in d.pane("stage")


@on_screen
@pytest.mark.parametrize("size", [(120, 40), (80, 24)])
async def test_all_votes_of_a_general_are_visible(size: tuple[int, int]) -> None:
    async with playing("synchronous/om1_n4_commander", size, until=11) as d:
        for vote in ("RETREAT +c ", "ATTACK +l1 l2"):
            assert re.search(vote, d.text())


@on_screen
async def test_a_drifting_clock_shows_its_rate() -> None:
    async with playing("leases/lease_drift") as d:
        assert "clock 0 " in d.text() and "×" not in d.text()
        await d.press("space", "space")
        assert "clock 5.5 ×0.5" in d.text()
        assert "time 11" in d.pane("title")


@on_screen
async def test_a_refused_or_rejected_forgery_is_visible() -> None:
    async with playing("synchronous/sm1_n3", details=True) as d:
        await d.command("ask c Command value=ATTACK")
        await d.command("tick")
        await d.command("forge Order c>l2 order=Signed(RETREAT,c)")
        assert "refused: c never signed RETREAT, and you do not hold" in d.text()
        await d.command("forge Order l1>l2 order=Signed(ATTACK,c)")
        assert "! forged ✗ bad tag" in d.text()
        await d.command("deliver m3")
        assert "○" in d.text() and "rejected: it lacks" in d.text()


@on_screen
async def test_a_lesson_that_is_not_about_detector_classes_has_their_badges_in_the_details() -> (
    None
):
    async with playing("mp_steady", until=1) as d:
        assert "detector so far" not in d.text()
        await d.press("tab")
        assert "detector so far" in d.text()


@on_screen
async def test_badges_show_the_detector_classes_that_fit_the_outputs() -> None:
    async with playing("detectors/scripted") as d:
        await d.command("leader * p1")
        assert "detector so far ✓P ✓S ✓◇P ✓◇S ✓Ω" in d.text()
        await d.command("suspect p1 p2")
        assert "detector so far ✗P ✓S …◇P ✓◇S ✓Ω" in d.text()
        await d.press("u")
        assert "detector so far ✓P" in d.text()


@on_screen
async def test_the_title_shows_whether_there_are_enough_generals() -> None:
    async with playing("synchronous/om1_n4_two_traitors", (160, 40)) as d:
        assert "byzantine 0/1, n=4 > 3f" in d.text()
        await d.press("space", "space", "space")
        assert "byzantine 2/1, n=4 ≤ 3f" in d.text()


@on_screen
async def test_a_maximised_pane_keeps_updating() -> None:
    async with playing() as d:
        await d.press("space", "3", "M")
        text = d.text()
        assert "space-time" in text and "in flight" not in text and "p1 proposer" not in text
        await d.press("s")
        assert d.step == 8 and "8 of 8" in d.text()
        assert "─ event 8 ─" in d.text() and "deliver m7" in d.pane("effect")
        await d.press("5")  # another pane takes its place
        assert "status" in d.text() and "space-time" not in d.text()
        await d.press("s")
        assert "chosen" in d.text()
        await d.pilot.resize_terminal(70, 20)
        await d.pilot.resize_terminal(120, 40)
        assert "chosen" in d.text() and not d.pane("stage")
        await d.press("escape")
        assert all(word in d.text() for word in ("space-time", "in flight", "p1 proposer"))


@on_screen
async def test_help_explains_the_focused_pane() -> None:
    async with playing() as d:
        await d.press("3", "question_mark")
        text = d.text()
        assert "The events of the current branch" in text and "back in time" in text
        await d.press("escape", "1", "question_mark")
        text = d.text()
        assert "A card for each node" in text and "select to the left" in text
        assert "back in time" not in text


@on_screen
async def test_a_small_screen_keeps_the_traitors_and_the_time() -> None:
    async with playing("synchronous/om1_n4_commander", (104, 24)) as d:
        assert "byzantine 0/1, n=4 > 3f" in d.text().splitlines()[0]
        await d.command("corrupt c")
        assert "byzantine 1/1, n=4 > 3f" in d.text().splitlines()[0]
        await d.press("o")
        shown = " ".join(re.sub("[│╭╮╰╯]", " ", d.text()).split())
        assert "reliable links · crashes 0/0 · byzantine 1/1, n=4 > 3f" in shown
    async with playing("leases/lease_drift", (80, 24)) as d:
        await d.press("space", "space")
        assert "1 assumption broken" in d.pane("title") and "clock 11" in d.pane("stage")


@on_screen
async def test_a_right_click_offers_the_actions_of_a_node() -> None:
    async with playing() as d:
        await d.click("a2 acceptor", button=3)
        await d.click("c  crash")
        assert d.where == "FormScreen" and "crash a2" in d.text()


@on_screen
async def test_an_empty_queue_names_the_step_that_is_due() -> None:
    for name, words in [
        ("synchronous/om", "c would decide ATTACK"),
        ("detectors/fixed_timeout", "to the next timer"),
        ("impossibility/two_generals", "A ◷ Deadline"),
    ]:
        async with playing(name) as d:
            for flight in d.session.state.in_flight():
                await d.command(f"drop {flight.name}")
            assert "nothing is in flight" in d.text() and words in d.text()
            await d.press("tab")
            assert words in d.prose("effect")
            await d.press("tab")


@on_screen
async def test_a_repeated_notification_is_shown_once() -> None:
    async with playing() as d:
        await d.press("v", "v")
        assert d.notices().splitlines() == ["no node is down"]


@on_screen
async def test_the_end_of_the_script_says_how_to_continue() -> None:
    async with playing("consensus/px_happy") as d:
        while d.play.opened.scripted or d.play.narrator.has_more:
            assert "End of the script" not in d.text()
            await d.press("space")
        step = d.step
        await d.press("M", "space")  # the stage alone
        assert "End of the script" in d.text() and d.step == step and not d.notices()


@on_screen
async def test_a_page_is_copied_whole() -> None:
    async with playing() as d:
        await d.press("space", "1", "left", "left", "enter")
        assert "y copy" in d.text()
        await d.press("y")
        copied = d.app.clipboard
        assert "phase" in copied and "accept" in copied and "to copy " in d.notices()
        await d.press("escape", "o", "y")
        assert "At most one value is ever chosen" in d.app.clipboard
