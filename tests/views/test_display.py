"""The display vocabulary: declared panes and labels, their defaults, and how they are shortened."""

from itertools import cycle
from typing import Any

import pytest

from playground.catalog.catalog import load
from playground.protocol import Map, Message, Record, Role, Signed, layer, stable
from playground.protocol.display import OnDisk, Pane, as_log, describe, label_as, pane_of, tally
from playground.protocol.execution import with_fields
from playground.session.session import Session
from playground.text.elision import elide, elide_or_clip, fit_event, fit_listing
from playground.text.styled_text import line, width
from playground.values import replace, text
from playground.views.hues import Hues
from playground.views.marks import text_of
from playground.views.node_rows import headline_rows, pane_error
from playground.views.node_view import node_view
from tests.readability import card, make_scene, problems, random_run, stage


class Block(Record):
    height: int
    label: str


class Fork(Block):
    parent: int


class Offer(Message):
    term: int
    granted: bool
    body: Any


label_as(Block, lambda block: f"B{block.height + 0}")


class Server(Role):
    status: str = "up"
    label: str = ""
    log: tuple[str, ...] = stable(("A",))

    def __pane__(self):
        return Pane("primary", leads=True, status=self.status, last=OnDisk(self.log[-1], "log"))


class Forgetful(Server):
    log: tuple[str, ...] = ("A",)


class Layered(Role):
    order: Role = layer()
    leads: int = 0


def rows(role):
    shown = pane_of(role)
    return [(row.name, row.now, row.stable) for row in headline_rows(shown, shown)]


def session(name, *commands):
    run = Session(load(name))
    for command in commands:
        run.execute(command)
    return run


@pytest.mark.parametrize(
    ("value", "label"),
    [
        (Offer(7, False, Block(2, "x")), "Offer term 7 · not granted · body B2"),
        (((1, "p1"), "A"), "(1,p1) A"),
        (Map({1: (1, "A"), 2: (1, "B")}), "1:(1,A) 2:(1,B)"),
        (tuple(range(100)), "(…(93),93,94,95,96,97,98,99)"),
        (Signed(Signed("ATTACK", "c"), "l1"), "ATTACK by c,l1"),
        (frozenset(Signed(Block(2, ""), pid) for pid in ("r1", "r0")), "B2 by r0,r1"),
        (Block("forged", "x"), "Block forged x"),
        (Fork(2, "x", 1), "Fork height 2 x parent 1"),
    ],
)
def test_values_have_readable_labels(value, label):
    assert describe(value) == label


def test_a_label_applies_to_pictures_but_not_to_the_notation():
    assert (text_of(Block(2, "x")), text(Block(2, "x"))) == ("B2", "Block(2, x)")


def test_a_template_with_an_unknown_field_is_refused():
    with pytest.raises(TypeError, match="no field 'trem'; choose from term, granted, body"):
        label_as(Offer, "{trem}")


def test_a_subclass_inherits_the_pane_and_loses_the_disk_mark_of_a_volatile_field():
    assert rows(Server("p1")) == [("status", "up", False), ("last", "A", True)]
    assert rows(Forgetful("p1")) == [("status", "up", False), ("last", "A", False)]


def test_an_undeclared_role_shows_its_variables_and_the_panes_of_its_layers():
    node = Layered("p1", Server("p1"))
    assert [name for name, *_ in rows(node)] == ["leads", "order.status", "order.last"]
    assert rows(node)[-1][2] and pane_of(node).leads


def test_a_declaration_that_raises_falls_back_and_its_error_is_available():
    forged = with_fields(Server("p1"), {"log": ()})
    assert [name for name, *_ in rows(forged)] == ["status", "label", "log"]
    world = replace(session("raft").world, nodes=Map({"p1": forged}))
    assert pane_error(world, "p1").startswith("Server.__pane__ raised IndexError")


def test_a_log_keeps_its_newest_entries():
    shown = [fit_listing(as_log("ABCDEFGH"), columns) for columns in (15, 8, 4, 2)]
    assert shown == ["A B C D E F G H", "… F G H", "… H", "…"]


def test_a_label_loses_whole_parts_and_then_whole_words():
    shown = [elide("ballot (1,p2) · commit 9", columns) for columns in (23, 22, 12, 3)]
    assert shown == ["ballot (1,p2), commit 9", "ballot (1,p2) …", "ballot …", "…"]


def test_a_word_is_cut_only_if_whole_words_would_say_too_little():
    shown = [elide_or_clip("candidate in term 2", columns) for columns in (19, 12, 7, 1, 0)]
    assert shown == ["candidate in term 2", "candidate …", "candid…", "…", ""]
    assert elide_or_clip("✓ Delivered", 7, too_few=len("✓ …")) == "✓ Deli…"


def test_an_event_keeps_its_value_longest():
    shown = [fit_event("Delivered A · from p1", columns, " …") for columns in (21, 13, 12, 2)]
    assert shown == ["Delivered A · from p1", "Delivered A …", "A …", ""]


def test_a_tally_marks_a_quorum():
    assert [tally({"p1"}, 2), tally(2, 2)] == ["1/2", "2/2 ✓"]


def test_a_value_keeps_its_colour_before_a_subscript():
    assert ("A", "hue1") in Hues(["ask p1 Submit command=A"]).paint(line("A₇"))


def test_a_leader_is_marked_until_it_crashes():
    run = session("raft", "fire p1 ElectionTimeout", "ask p1 Submit command=A", "run live 30")
    view = node_view("p1", None, run.state)
    assert (view.status, view.leads) == ("LEADER · term 1", True)
    assert "A₁" in card(make_scene(run.state), view)[1] and "match_index" in [
        row.name for row in view.fields
    ]
    run.execute("crash p1")
    view = node_view("p1", None, run.state)
    assert (view.status, view.leads) == ("", False) and "A₁" in card(make_scene(run.state), view)[1]


def test_the_stage_fills_its_size_exactly_whatever_the_values():
    run = session("raft", 'ask p1 Submit command="日本語 \\u001b[31m long value"', "run live 40")
    for columns, rows in zip(range(40, 100), cycle((2, 5, 14))):
        for look in ({}, {"plain": True, "detailed": True}):
            drawn = stage(make_scene(run.state, run.history.at(0), **look), columns, rows)
            lines = ["".join(part for part, _ in cells) for cells in drawn]
            assert [width(each) for each in lines] == [columns] * rows
            assert all(each.isprintable() for each in lines)


def test_chained_hotstuff_draws_the_stage_of_each_block():
    run = session("hotstuff_chained", "ask c1 Call f=write value=A", "run live 60")
    table = run.protocol.pictures[0].draw(run.world)
    assert table.rows[0] == ["r0", "B1 ✓ ← B2 lock ← B3 QC ← B4"] and table.note == "B1 write A"


@pytest.mark.parametrize("name", ["replication/raft", "available/dynamo"])
def test_a_random_run_is_readable(name):
    assert list(problems(random_run(name, 0))) == []


def test_hyphens_and_verdict_marks_are_not_values():
    hues = Hues(["ask p1 Submit command=-", "ask p2 Submit command=A"])
    cells = (("leader - ", ""), ("A✓", "good"))
    assert hues.paint(cells) == cells
