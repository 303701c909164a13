"""Cards mark what they leave out, use the room that they have, and show peers' fields alike."""

import re
from contextlib import suppress
from itertools import product

import pytest

from playground.catalog.catalog import load, names
from playground.core.client_programs import start_client
from playground.session.schedule import RandomSchedule
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.styled_text import line_width, plain_text
from playground.views.grouping import group_by
from playground.views.stage.cards import (
    HeaderRest,
    count_rows,
    draw_body,
    draw_header,
    draw_status,
    list_extras,
)
from playground.views.stage.inboxes import InboxLayout
from playground.views.stage.layout import StageLayout
from playground.views.stage.line_cards import PeerTable
from playground.views.stage.peers import list_field_names
from playground.views.stage.surface import Surface
from tests.helpers import played
from tests.readability import make_scene, random_run, states
from tests.sweeps import sweep

DYNAMO_READ = (
    "ask w1 Put value=A key=x",
    "finish",
    "ask w1 Get key=x",
    "deliver GetKey w1>n1",
)


def last_scene(run):
    return make_scene(run.state, run.history.at(run.state.step - 1))


def list_scenes(name):
    run = states(random_run(name, 0))
    return [make_scene(run[step], run[step - 1]) for step in range(1, len(run), 30)]


def draw_card(scene, view, columns, rows):
    rest = draw_header(scene, (view,), columns).rest
    return [plain_text(entry.cells) for entry in draw_body(scene, view, rest, columns, rows)]


def count_entries(scene, view, columns):
    status = draw_status(view, draw_header(scene, (view,), columns).rest, columns)
    return len([*view.rows, *status, *list_extras(scene, view, columns)])


def count_marked(lines):
    return sum(map(int, re.findall(r"▾(\d+)", " ".join(lines))))


def find_fields(view, lines):
    """Return the row of each field whose name is shown whole."""
    titles = [row.title for row in view.rows]
    return {(title, y) for title in titles for y, text in enumerate(lines) if is_row(title, text)}


def is_row(title, text):
    return re.match(rf"{re.escape(title)}( *▸|  )", text) is not None


def draw_lines(scene, columns, step=1):
    rows = 1 + step * len(scene.views)
    drawing = InboxLayout(scene, scene.make_decks(False), step, Surface(columns, rows)).draw(rows)
    return [plain_text(cells).rstrip() for cells in drawing.lines()[1:]]


@pytest.mark.parametrize("name", sweep(names()))
def test_a_card_counts_what_it_leaves_out_and_leaves_out_only_what_a_peer_has_no_row_for(name):
    for scene, columns, rows in product(list_scenes(name), (15, 27), (2, 5, 9)):
        for peers in group_by(list_field_names, scene.views).values():
            counts = [count_entries(scene, view, columns) for view in peers]
            for view, count in zip(peers, counts, strict=True):
                lines = draw_card(scene, view, columns, rows)
                assert len(lines) <= rows and max(map(len, lines), default=0) <= columns
                if max(*counts, len(view.rows) + 2) <= rows:  # two rows may be kept free
                    assert not count_marked(lines)
                elif max(counts) > rows or count_marked(lines):
                    shown = [text for text in lines if not re.fullmatch(r" *(▾\d+( more)?)?", text)]
                    assert len(shown) + count_marked(lines) == count


@pytest.mark.parametrize("name", sweep(names()))
def test_peers_show_the_same_fields_in_the_same_rows(name):
    for scene, rows in product(list_scenes(name), (1, 2, 3, 5, 9)):
        for peers in group_by(list_field_names, scene.views).values():
            first, *others = (
                find_fields(each, draw_card(scene, each, 400, rows)) for each in peers
            )
            assert all(fields == first for fields in others)


@pytest.mark.parametrize("name", sweep(names()))
def test_one_line_cards_of_peers_share_their_columns_and_count_the_others(name):
    for scene in list_scenes(name):
        rests = {view.pid: draw_header(scene, (view,), 18).rest for view in scene.views}
        for peers in group_by(list_field_names, scene.views).values():
            table = PeerTable(scene, peers, rests)
            for columns, rows in ((21, 1), (39, 2), (table.whole_width, 1)):
                cards = [table.draw(view, columns, rows) for view in peers]
                assert len({tuple(row.name for row in card.hidden_fields) for card in cards}) == 1
                for view, card in zip(peers, cards, strict=True):
                    marked = count_marked([plain_text(card.draw_mark(view))])
                    assert len(card.shown) + marked == count_entries(scene, view, 18)
                    assert all(line_width(entry.cells) <= at.columns for at, entry in card.shown)
                    assert not marked or columns < table.whole_width


def test_a_change_at_one_replica_hides_no_row_that_its_peers_show():
    run = played("pbft", "ask c1 Call f=write value=A", "run fifo 14")
    scene = last_scene(run)
    cards = [draw_card(scene, view, 15, 5) for view in scene.views[1:]]
    starts = [["slot", "prep", "comm", "view", "◷ Ti"]] * 4
    assert [[text[:4] for text in card] for card in cards] == starts
    assert [*map(count_marked, cards)] == [2] * 4


def test_the_last_field_takes_the_row_of_a_result_until_there_is_one():
    scene = make_scene(played("paxos").state)
    acceptor = next(view for view in scene.views if view.pid == "a1")
    names = [text.split()[0] for text in draw_card(scene, acceptor, 20, 3)]
    assert names == ["promised", "accepted", "learned"]


def test_the_mark_is_highlighted_if_it_hides_a_change():
    run = played("paxos", "ask p1 Propose value=A", "deliver Prepare p1>a1")
    changed = make_scene(run.state, run.history.at(0))
    for scene, tag in ((changed, "now"), (make_scene(run.state), "dim")):
        proposer = next(view for view in scene.views if view.pid == "p1")
        [entry] = draw_body(scene, proposer, HeaderRest(), 30, 1)
        assert entry.cells[-1][0].startswith("▾") and entry.cells[-1][1] == tag


@pytest.mark.parametrize("columns", [80, 120])
def test_every_replica_shows_its_store_in_one_column(columns):
    scene = last_scene(played("dynamo", *DYNAMO_READ, setup={"writers": 2}))
    lines = draw_lines(scene, columns)
    assert len({text.index("store x=A") for text in lines[:3]}) == 1


def test_one_line_cards_take_the_columns_of_empty_inboxes():
    run = played("dynamo", *DYNAMO_READ, "finish", setup={"writers": 2})
    lines = draw_lines(last_scene(run), 100)
    assert not count_marked(lines) and all("acks" in text for text in lines[:5])


def test_a_one_line_card_with_two_rows_uses_both():
    scene = last_scene(played("dynamo", *DYNAMO_READ, setup={"writers": 2}))
    one, two = (draw_lines(scene, 80, step) for step in (1, 2))
    assert 0 < count_marked(one[:1]) > count_marked(two[:2])


def test_a_declared_log_unfolds_into_spare_rows():
    requests = [f"ask p1 Submit command=entry{number}" for number in range(6)]
    run = played("raft", "fire p1 ElectionTimeout", "run fifo 4", *requests)
    scene = last_scene(run)
    assert "entry0" in " ".join(draw_card(scene, scene.views[0], 21, 14))
    assert "log  …" in re.sub(" *▸", "  ", draw_card(scene, scene.views[0], 21, 6)[0])


def list_labelled(scene, columns, rows):
    """Return the nodes whose cards name a bug."""
    drawing = StageLayout(scene, columns, rows, max(map(count_rows, scene.views))).draw(rows)
    lines = [*map(plain_text, drawing.surface.lines())]
    return {
        spot.target
        for spot in drawing.spots
        if isinstance(spot.target, str)
        and any("bug " in lines[y][spot.columns.start : spot.columns.stop] for y in spot.rows)
    }


@pytest.mark.parametrize("name", sweep(names(), also="abcast_skeen primary_backup"))
def test_nodes_with_the_same_bug_are_labelled_alike(name):
    protocol = load(name)
    session = Session(protocol)
    for bug in [bug for bug in protocol.bugs.values() if not bug.needs][:2]:
        with suppress(BadInput):  # its role needs another set-up
            session = Session(protocol, {"bug": bug.name})
        for ask in protocol.workload(session.nodes):
            session.history.do(start_client(*ask))
        session.run(RandomSchedule(0), 30)
        for state, size in product(states(session)[::10], ((80, 11), (80, 18), (120, 18))):
            scene = make_scene(state)
            buggy = {view.pid for view in scene.views if view.bug and view.up and not view.corrupt}
            assert list_labelled(scene, *size) & buggy in (set(), buggy)


def test_a_bug_that_the_leader_has_no_room_for_is_named_on_no_follower():
    run = played("raft", "run live 30", setup={"bug": "count_old_terms"})
    scene = last_scene(run)
    counts = {len(list_labelled(scene, *size)) for size in product((80, 120, 200), range(6, 30))}
    assert counts == {0, len(scene.views)}
