"""The text of a node's card, at the widths that cards have."""

import re

from playground.core import Fire
from playground.text.styled_text import plain_text, width
from playground.views.node_rows import VariableRow, label_layer_rows
from playground.views.node_view import NodeView
from playground.views.stage.cards import HeaderRest, draw_body
from playground.views.timers import TimerView
from tests.helpers import played
from tests.readability import card, make_scene

PHASE = VariableRow("phase", "accept", stable=False, was="prepare-to-go")


def body(
    *rows,
    columns=21,
    lines=8,
    detailed=False,
    up=True,
    rest="",
    rest_bug="",
    role="proposer",
    **more,
):
    scene = make_scene(played("consensus/paxos").state, detailed=detailed)
    view = NodeView("p2", role, up, rows, **more)
    scene.views = [view]
    entries = draw_body(scene, view, HeaderRest(rest, rest_bug), columns, lines)
    return [re.sub(" +▾", " ▾", plain_text(entry.cells)) for entry in entries]


def timer(name, **more):
    return TimerView(Fire("p2", name), name, **more)


def test_an_old_value_is_shown_only_in_the_details_and_where_it_fits():
    assert body(PHASE, columns=33, detailed=True) == [" phase ▸accept ← prepare-to-go"]
    assert body(PHASE, detailed=True) == [" phase ▸accept"]
    assert body(PHASE, columns=33) == ["phase ▸accept"]


def test_only_the_details_mark_a_field_on_disk():
    row = VariableRow("round", "2", stable=True)
    assert (body(row), body(row, detailed=True)) == (["round  2"], ["■round  2"])


def test_a_long_value_takes_spare_rows_or_else_loses_whole_words():
    row = VariableRow("value", "a long value, such as a sentence", stable=False)
    assert body(row) == ["value  ", " a long value, such", "  as a sentence"]
    assert body(row, lines=2) == ["value  a long value …"]


def test_a_name_is_whole_where_its_value_leaves_room_and_gives_way_to_it_otherwise():
    assert body(VariableRow("incarnation", "0", stable=True), columns=15) == ["incarnation  0"]
    [row] = body(VariableRow("read_ballot_so_far", "20", stable=True), columns=15)
    assert row == "read ballot… 20" and width(row) <= 15


def test_a_layers_row_is_named_without_its_path():
    rows = (VariableRow(name, "1", stable=False) for name in ("order.last_seen", "v1.2"))
    node = played("consensus/paxos").world.nodes["p1"]
    assert body(*label_layer_rows(rows, node), columns=30) == [
        "last seen (order)  1",
        "v1.2               1",
    ]


def test_values_are_aligned_unless_that_truncates_one():
    rows = VariableRow("learned", "-", stable=False), VariableRow("n", "(0,none)", stable=False)
    assert body(*rows) == ["learned  -", "n        (0,none)"]
    assert body(*rows, columns=15) == ["learned  -", "n      (0,none)"]


def test_a_small_card_keeps_its_first_field_and_a_row_for_its_result_whatever_changes():
    rows = VariableRow("seq", "-", stable=False), PHASE
    assert body(*rows, lines=1) == ["seq  - ▾1"]
    assert [row.split()[0] for row in body(*rows, lines=2)] == ["seq", "phase"]
    assert body(*rows, lines=2, decision="Decided A") == ["seq  -", "✓ Decided A ▾1"]


def test_the_name_of_a_bug_gives_way_to_the_term_and_to_the_fields():
    log, buggy = VariableRow("log", "A", stable=True), {"bug": "bug Forgetful"}
    both = {"rest": "term 2", "rest_bug": "bug Forgetful", **buggy}
    assert body(columns=30, **both) == ["term 2", "(bug Forgetful)"]
    assert body(columns=15, lines=1, **both) == ["term 2 ▾1"]
    assert body(log, rest_bug="bug Forgetful", **buggy) == ["log  A", "(bug Forgetful)"]
    assert body(log, rest_bug="bug Forgetful", columns=12, **buggy) == ["log  A", "(bug …)"]
    assert body(log, rest_bug="bug Forgetful", lines=1, status_changed=True, **buggy) == [
        "log  A ▾1"
    ]


def test_a_small_card_keeps_the_bug_that_is_a_traitors_strategy():
    traitor = {"bug": "bug TwoFaced", "rest": "bug TwoFaced", "corrupt": True}
    assert (
        body(VariableRow("log", "A", stable=True), PHASE, lines=2, **traitor)[1]
        == "bug TwoFaced ▾1"
    )


def test_a_long_decision_keeps_its_value():
    assert body(decision="Decided ATTACK", columns=15) == ["✓ ATTACK"]


def test_timers_and_the_clock_take_the_rows_that_are_left_over():
    more = {"timers": (timer("Beat", when="at 10"), timer("Check p2", when="at 12"))}
    assert body(lines=1, clock="clock 8", **more) == ["◷ Beat at 10 ▾2"]
    assert body(clock="clock 8", **more) == ["clock 8", "◷ Beat at 10", "◷ Check p2 at 12"]


def test_a_pending_crash_comes_before_all_else():
    assert body(PHASE, lines=1, crash_after=1) == ["✂ crash after 1 ▾1"]
    assert body(PHASE, lines=1, crash_after=10, columns=15) == ["✂ after 10 ▾1"]


def test_a_crashed_node_has_no_timer_and_marks_no_change():
    run = played("consensus/paxos", "ask p1 Propose value=A", "crash p1")
    scene = make_scene(run.state, run.history.at(0))
    header, *rows = card(scene, scene.views[0])
    assert header == "p1 ✖ crashed" and not set("◷▸") & set("".join(rows))
