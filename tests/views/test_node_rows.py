"""A shortened value still shows what has just changed."""

import re

import pytest

from playground.catalog import catalog, protocol_index
from playground.protocol.display import Pane, as_log, as_pairs
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.styled_text import width
from playground.values import Map
from playground.views.node_rows import fit_value, headline_rows
from playground.views.node_view import node_view


def fit(old, new, columns):
    [row] = headline_rows(Pane(x=new), Pane(x=old))
    return fit_value(row, columns)


@pytest.mark.parametrize(
    ("old", "new", "columns", "shown"),
    [
        ((3, "Alice"), (4, "Alice"), 7, "(4,Al…)"),
        ((4, "Bob"), (4, "Alice"), 6, "(4,A…)"),
        (None, ((4, "Alice"), "A"), 9, "(4,Al…) A"),
        (None, ((4, "Alice"), "commit"), 9, "… commit"),
        (((3, "Bob"), "commit"), ((4, "Alice"), "commit"), 9, "(4,…) co…"),
        (Map({"S1": 1, "S2": 0, "S3": 1}), Map({"S1": 1, "S2": 1, "S3": 1}), 12, "{…,S2:1,…}"),
        (Map({"Alice": 1, "Bob": 0}), Map({"Alice": 2, "Bob": 0}), 8, "Ali…:2 …"),
        ((10, 20, 30, 40), (10, 21, 30, 40), 9, "(10,21,…)"),
        (None, (4, "Alice", "commit"), 9, "… commit"),
        ("asking", "writing", 5, "writ…"),
    ],
)
def test_a_shortened_value_has_no_count_and_no_headless_word(old, new, columns, shown):
    assert fit(old, new, columns) == shown
    for room in range(1, 20):
        for text in (fit(old, new, room), fit(new, new, room)):
            assert width(text) <= room and not re.search(r"\+|entr|…\w", text)


def test_a_long_word_keeps_its_beginning_and_its_change():
    assert fit("transaction1", "transaction2", 9) == "transac…2"


@pytest.mark.parametrize("show", [Map, lambda entries: as_pairs(Map(entries))])
@pytest.mark.parametrize("size", [3, 8, 60])
def test_a_changed_map_shows_the_entry_that_changed(show, size):
    old = {f"k{n}": "A" for n in range(size)}
    for key in (*old, "new"):
        for columns in (10, 14, 20):
            shown = fit(show(old), show(old | {key: "B"}), columns)
            assert f"{key}:B" in shown and width(shown) <= columns


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (as_log("ABCDEFGH"), as_log("ABCDEFGHI"), "… F G H I"),
        (as_log("ABCDEFGH"), as_log("ABXDEFGH"), "A B X D …"),
        ("term 7 · commit 3", "term 7 · commit 4", "… commit 4"),
        (as_pairs({"p1": "ballot 1 · A"}), as_pairs({"p1": "ballot 1 · B"}), "p1:… 1 · B"),
    ],
)
def test_the_changed_part_of_a_log_or_a_phrase_stays(old, new, expected):
    assert fit(old, new, 10) == expected


def test_a_value_never_exceeds_its_columns():
    old, new = Map({"日本": "語 語", "b": "x"}), Map({"日本": "語 日本語日本語", "b": "x"})
    assert all(width(fit(old, new, columns)) <= columns for columns in range(30))


@pytest.mark.parametrize("name", protocol_index.teaching_order())
def test_every_change_is_visible_in_ten_columns(name):
    session = Session(catalog.load(name), {})
    for command in (*workload(session), "run live 30"):
        session.execute(command)
    for step in range(session.state.step):
        before, now = session.history.at(step), session.history.at(step + 1)
        for pid, node in now.world.nodes.items():
            if node is not before.world.nodes[pid]:
                old = {row.name: fit_value(row, 10) for row in node_view(pid, None, before).rows}
                changed = [row for row in node_view(pid, before, now).rows if row.was is not None]
                assert all(fit_value(row, 10) != old[row.name] for row in changed)


@pytest.mark.parametrize("ballot", [(0, ""), (12, "p10")])
def test_a_ballot_is_not_shortened_to_what_looks_like_another(ballot):
    for columns in range(1, 8):
        assert "+" not in fit(ballot, ballot, columns)
