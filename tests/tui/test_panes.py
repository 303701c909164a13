"""Node panes, which must show when anything is omitted."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from playground.text.styled_text import plain_text
from playground.tui.widgets.nodes import Nodes, pane_lines
from playground.views.node_rows import VariableRow
from playground.views.timers import TimerView
from playground.views.view import NodeView
from tests.tui.driver import Driver, on_screen, playing


def pane(*rows: VariableRow, columns: int = 24, lines: int = 3) -> list[str]:
    view = NodeView("p2", "proposer", True, rows, moved=True)
    return [plain_text(cells) for cells in pane_lines(view, columns, lines)]


PHASE = VariableRow("phase", "accept", stable=False, was="prepare-to-go")


def test_an_old_value_is_shown_only_where_it_fits() -> None:
    assert "▸phase accept ← prepare-to-go" in pane(PHASE, columns=36)[1]
    assert pane(PHASE)[1] == "│ ▸phase accept        │"


def test_a_long_value_wraps_into_spare_lines_or_loses_whole_words() -> None:
    said = VariableRow("value", "a long value, such as a sentence", stable=False)
    assert pane(said)[1] == "│  value a long …      │"
    wrapped = [row[1:-1].strip() for row in pane(said, lines=5)[1:4]]
    assert wrapped == ["value", "a long value, such", "as a sentence"]


def test_a_long_name_loses_its_layer_and_then_whole_words() -> None:
    deep = VariableRow("ofcons.read_ballot", "20", stable=True)
    assert pane(deep)[1] == "│■ read_ballot 20      │"
    assert pane(deep, columns=16)[1] == "│■ read_… 20   │"


def test_a_name_is_whole_where_its_value_leaves_room() -> None:
    life = VariableRow("incarnation", "0", stable=True)
    assert pane(life, columns=20)[1] == "│■ incarnation 0   │"


def test_the_just_now_mark_fits_beside_a_long_decision() -> None:
    view = NodeView("c", "commander", True, (), moved=True, decision="Decided ATTACK")
    edges = [plain_text(pane_lines(view, columns, 4)[-1]) for columns in (33, 30)]
    assert edges == ["╰─ just now ─ ★ Decided ATTACK ─╯", "╰─ now ─── ★ Decided ATTACK ─╯"]


def test_the_edge_counts_hidden_rows_even_after_the_node_has_moved() -> None:
    rows = (VariableRow("a", "1", stable=True, was="0"), VariableRow("b", "2", stable=True))
    view = NodeView("p1", "proposer", True, rows, moved=True)
    assert "╰─ just now · 1 more ─" in plain_text(pane_lines(view, 30, 3)[-1])


def test_names_are_aligned_unless_that_truncates_a_value() -> None:
    rows = VariableRow("learned", "-", stable=False), VariableRow("n", "(0,none)", stable=False)
    assert pane(*rows, columns=20, lines=4)[1:3] == ["│  learned -       │", "│  n      (0,none) │"]


@on_screen
async def test_the_node_page_shows_what_does_not_fit_in_its_pane() -> None:
    async with playing() as d:
        await d.press("space", "1", "enter")
        assert "■▸round     1 ← 0" in d.text() and "▸promises  {a1:-,a2:-} ← {}" in d.text()


@on_screen
async def test_many_nodes_leave_room_to_the_queue_and_the_diagram(tmp_path: Path) -> None:
    many = tmp_path / "many.toml"
    many.write_text('title="many"\nprotocol="detectors/heartbeat"\n[setup]\nn=16\n')
    async with playing(str(many)) as d:
        nodes = d.play.query_one(Nodes)
        assert [pane.size.height for pane in nodes.panes] == [1] * 16
        assert nodes.size.height == 8 and "space-time" in d.text() and " p16 " in d.text()


@on_screen
async def test_the_nodes_scroll_if_they_do_not_fit(tmp_path: Path) -> None:
    crowd = tmp_path / "crowd.toml"
    crowd.write_text('title="crowd"\nprotocol="synchronous/flood_set"\n[setup]\nn=60\n')
    async with playing(str(crowd)) as d:
        assert "p1 process" in d.text() and "p60 process" not in d.text()
        assert d.play.query_one("#queue").size.height > 5
        await d.command("ask p60 Propose value=A")
        assert "p60 process" in d.text()


@on_screen
@pytest.mark.parametrize("size", [(120, 40), (80, 24)])
async def test_all_votes_of_a_general_are_visible(size: tuple[int, int]) -> None:
    async with playing("synchronous/om1_n4_commander", size) as d:
        before = d.play.query_one(Nodes).size.height
        for _ in range(11):
            await d.press("space")
        await d.press("1")
        for vote in ("RETREAT +c ", "ATTACK +l1 l2"):
            assert re.search(vote, d.text())
        if size[0] == 120:
            after = d.play.query_one(Nodes).size.height
            assert before == after
            await d.press("U")
            assert d.play.query_one(Nodes).size.height == after


@on_screen
async def test_a_drifting_clock_shows_its_rate() -> None:
    async with playing("leases/lease_drift") as d:
        assert "clock 0 " in d.text() and "×" not in d.text()
        await d.press("space", "space")
        assert "clock 5.5 ×0.5" in d.text()
        assert "last: advance 11 · the time is now 11" in d.text()


@on_screen
async def test_a_refused_or_rejected_forgery_is_visible() -> None:
    async with playing("synchronous/sm1_n3") as d:
        await d.command("ask c Command value=ATTACK")
        await d.command("tick")
        await d.command("forge Order c>l2 order=Signed(RETREAT,c)")
        assert "refused: c never signed RETREAT, and you do not hold" in d.text()
        await d.command("forge Order l1>l2 order=Signed(ATTACK,c)")
        assert "! forged ✗ bad tag" in d.text()
        await d.command("deliver m3")
        assert "○" in d.text() and "rejected: bad tag (sig: the forger has" in d.text()


@on_screen
async def test_badges_show_the_detector_classes_that_fit_the_outputs() -> None:
    async with playing("detectors/scripted") as d:
        await d.command("leader * p1")
        assert "detector so far ✓P ✓S ✓◇P ✓◇S ✓Ω" in d.text()
        await d.command("suspect p1 p2")
        assert "detector so far ✗P ✓S ✗◇P ✓◇S ✓Ω" in d.text()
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
        assert "space-time" in text and "in flight" not in text and "╭ p1" not in text
        await d.press("s")
        assert d.step == 8 and "8 of 8" in d.text()
        assert " step 8: deliver m7" in d.text()  # there is no preview pane here
        await d.press("1", "right")  # another pane takes its place, and another node
        text = d.text()
        assert "▶p2" in text and "p1 proposer" not in text and "space-time" not in text
        assert "acceptors (a1,a2,a3)" in text  # constants fit here
        await d.pilot.resize_terminal(70, 20)
        assert "▶p2" in d.text()
        await d.pilot.resize_terminal(120, 40)
        await d.press("escape")
        assert all(word in d.text() for word in ("space-time", "in flight", "p1 proposer"))


@on_screen
async def test_panes_reappear_even_after_an_early_position_lookup() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("space", "2")
        pane = d.play.query_one("#node-a1")
        d.play.add_class("-tab-nodes")
        d.play.remove_class("-tab-queue")
        d.app.screen._compositor._full_map_invalidated = True  # as after a new widget
        assert d.app.screen.find_widget(pane).region
        await d.pilot.pause()
        assert "promised" in d.text()


@on_screen
async def test_help_begins_with_the_focused_pane() -> None:
    async with playing() as d:
        await d.press("3", "question_mark")
        text = d.text()
        assert "The steps of the current branch" in text and "back in time" in text
        await d.press("escape", "1", "question_mark")
        text = d.text()
        assert "The state of each node" in text and "previous node" in text
        assert "back in time" not in text


def test_a_one_line_pane_shows_its_change_and_its_timer() -> None:
    row = VariableRow("round", "2", stable=True, was="1")
    view = NodeView(
        "p2", "proposer", True, (row,), timers=(TimerView("Retry", new=True),), moved=True
    )
    assert [plain_text(cells) for cells in pane_lines(view, 30, 3)][
        1
    ] == "│■▸round 2 ← 1       ◷ Retry │"
    assert [plain_text(cells) for cells in pane_lines(view, 20, 3)][1].endswith("← 1   ◷ │")
    down = NodeView("p2", "process", False, (row,), clock="clock 10")
    assert "◷" not in plain_text(pane_lines(down, 20, 3)[1])


def test_timers_take_the_lines_that_are_left_over() -> None:
    timers = (TimerView("Beat", when="at 10"), TimerView("Check p2", when="at 12"))
    view = NodeView("p1", "process", True, (), timers=timers, clock="clock 8")
    low, high = ([plain_text(each) for each in pane_lines(view, 26, rows)[1:-1]] for rows in (3, 5))
    assert low == ["│◷ Beat at 10  +1        │"]
    assert high == [f"│{'':23} │", "│clock 8  ◷ Beat at 10   │", "│◷ Check p2 at 12        │"]


def test_a_small_pane_keeps_its_first_rows_whatever_has_changed() -> None:
    lines = pane(VariableRow("seq", "3", stable=False), PHASE)
    assert "seq 3" in lines[1] and "1 more" in lines[2]


def test_a_narrow_pane_shows_a_pending_crash() -> None:
    view = NodeView("p6", "process", True, (), crash_after=1)
    assert "✂ after 1 " in plain_text(pane_lines(view, 20, 3)[0])
    assert "✂ crash after 1 " in plain_text(pane_lines(view, 30, 3)[0])


@on_screen
async def test_a_node_alone_on_a_small_screen_has_all_of_its_frame() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("space", "space", "1", "right", "M")
        assert "╰─ just now ──" in d.text()


@on_screen
async def test_the_title_names_the_protocol_where_there_is_room_for_all_of_it() -> None:
    async with playing("synchronous/om1_n4_commander", (90, 40)) as d:
        assert d.text().splitlines()[0].startswith(" An equivocating commander   ")
        await d.pilot.resize_terminal(160, 40)
        await d.pilot.pause()
        assert "commander · synchronous/om " in d.text().splitlines()[0]


@on_screen
async def test_a_short_title_keeps_the_traitors_and_the_time() -> None:
    async with playing("synchronous/om1_n4_commander", (80, 24)) as d:
        assert "byzantine 0/1, n=4 > 3f · assumptions hold" in d.text().splitlines()[0]
        await d.command("corrupt c")
        assert "byzantine 1/1, n=4 > 3f · assumptions hold" in d.text().splitlines()[0]
        await d.press("o")
        shown = " ".join(re.sub("[│╭╮╰╯]", " ", d.text()).split())
        assert "reliable links · crashes 0/0 · byzantine 1/1, n=4 > 3f" in shown
    async with playing("leases/lease_drift", (80, 24)) as d:
        await d.press("space", "space")
        assert "time 11 · 1 assumption broken" in d.text().splitlines()[0]


@on_screen
async def test_a_right_click_offers_the_actions_of_a_node() -> None:
    async with playing() as d:
        await d.pilot.click("#node-a2", button=3)
        await d.until(lambda: d.where == "PickScreen")
        assert "crash" in d.text() and "▶a2" in d.text()
        place = d.app.screen.query_one("#picks").region
        await d.pilot.click("#picks", offset=(9, row(d, "c  crash") - place.y))
        assert d.where == "FormScreen" and "crash a2" in d.text()


def row(d: Driver, words: str) -> int:
    """Return the first screen row that contains these words."""
    return next(y for y, told in enumerate(d.text().splitlines()) if words in told)


@on_screen
async def test_an_empty_queue_lists_the_possible_actions() -> None:
    for name, words in [
        ("synchronous/om", "i ends the round"),
        ("detectors/fixed_timeout", "n advances time"),
        ("impossibility/two_generals", "t fires a timer: A Deadline, B Deadline"),
    ]:
        async with playing(name) as d:
            for flight in d.session.state.in_flight():
                await d.command(f"drop {flight.name}")
            assert "Nothing is in flight." in d.text() and words in d.text(), d.text()


@on_screen
async def test_a_repeated_notification_is_shown_once() -> None:
    async with playing() as d:
        await d.press("enter", "enter", "x")
        assert d.notices().splitlines() == ["nothing is in flight"]


@on_screen
async def test_the_end_of_the_script_says_how_to_continue() -> None:
    async with playing("consensus/px_happy") as d:
        while d.play.opened.scripted or d.play.narrator.open:
            assert "End of the script" not in d.text()
            await d.press("space")
        step = d.step
        await d.press("M", "space")  # the queue alone
        assert "End of the script" in d.text() and d.step == step and not d.notices()


@on_screen
async def test_a_page_is_copied_whole() -> None:
    async with playing() as d:
        await d.press("space", "1", "enter")
        assert "y copy" in d.text()
        await d.press("y")
        copied = d.app.clipboard
        assert "phase" in copied and "accept" in copied and "copied: " in d.notices()
        await d.press("escape", "o", "y")
        assert "At most one value is ever chosen" in d.app.clipboard


@on_screen
async def test_in_a_grid_of_nodes_up_and_down_lead_to_other_rows() -> None:
    async with playing("registers/abd_mwmr") as d:  # four in a row, then three
        nodes = d.play.query_one(Nodes)
        await d.press("1", "right", "down")
        assert nodes.pid == nodes.panes[5].view.pid
        await d.press("up", "left")
        assert nodes.pid == nodes.panes[0].view.pid
        await d.press("right", "right", "right", "down")  # to the nearest one below
        assert nodes.pid == nodes.panes[6].view.pid
        await d.press("M", "up")
        assert nodes.pid == nodes.panes[5].view.pid
