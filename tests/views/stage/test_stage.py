"""What the stage draws, in every protocol and at both usual sizes."""

from itertools import combinations

import pytest
from textual.geometry import Region

from benchmarks.stage import WANTED, count_faults, list_frames
from playground.catalog import catalog
from playground.core import Fire
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.styled_text import line, line_width, plain_text
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.stage_plan import plan_band
from playground.views.effect import describe_effect
from playground.views.hues import Hues
from playground.views.node_view import node_view
from playground.views.selection import Selection
from playground.views.stage.layout import StageLayout
from playground.views.stage.motion import Motion
from playground.views.stage.scene import Look, Scene
from playground.views.stage.surface import Surface
from tests.sweeps import sweep


def play(name, *commands, **setup):
    session = Session(catalog.load(name), setup)
    for command in commands or workload(session):
        session.execute(command)
    return session


def draw(session, columns=120, rows=24, target=None):
    selection = Selection(session.state)
    selection.select(target)
    views = [node_view(pid, None, session.state) for pid in session.world.rules.pids]
    scene = Scene(selection, views, Hues(str(e.command) for e in session.transcript), Look())
    return StageLayout(scene, columns, rows, 8).draw(rows)


def text(drawing):
    return [plain_text(cells) for cells in drawing.lines()]


def area(chip):
    return Region(chip.x, chip.y, chip.columns, len(chip.lines))


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_every_chip_is_whole_and_under_its_receiver_and_no_card_moves(name):
    places = {}
    for frame in list_frames(name, scripted=False, most=2):
        drawing, state = frame.drawing, frame.panes.selection.state
        columns, rows = drawing.surface.columns, drawing.surface.rows
        assert {line_width(cells) for cells in drawing.lines()} == {columns}
        assert all(Region(0, 0, columns, rows).contains_region(area(c)) for c in drawing.chips)
        assert not any(
            area(a).intersection(area(b)).area for a, b in combinations(drawing.chips, 2)
        )
        for chip in drawing.chips:
            x, y = drawing.ports[state.flights[chip.keys[0]].envelope.dst]
            assert chip.x <= x < chip.x + chip.columns or chip.y - y in (0, 1)
            if y < chip.y - 1:  # below the cards, it covers no other node's lifeline
                covered = {x for x, _ in drawing.ports.values() if chip.x <= x < area(chip).right}
                assert covered == {x}
        usual = places.setdefault((frame.size, state.world.cuts), frame.cards)
        assert frame.cards == usual
        if frame.panes.selection.key is not None:
            assert any(frame.panes.selection.key in chip.keys for chip in drawing.chips)


@pytest.mark.parametrize("name", ["px_duel", "om1_n4_commander", "pbft_normal"])
def test_lessons_show_their_messages_and_keep_their_cards_in_place(name):
    for size, counts in count_faults(name, scripted=True).items():
        assert counts["hidden"] <= counts["states"] * (1 - WANTED[size])
        assert counts["moved"] == counts["alike"] == 0


def test_a_full_inbox_scrolls_to_the_selected_message():
    session = play("paxos", *(f"forge Prepare p1>a1 n=({n}, p1)" for n in range(1, 21)))
    for key in session.state.flights:
        drawing = draw(session, 80, 17, target=key)
        [chip] = [chip for chip in drawing.chips if key in chip.keys]
        assert "Prep" in plain_text(chip.lines[0])


def test_a_whole_round_of_pbft_fits_on_80x24():
    session = play("pbft")
    while len(session.state.flights) < 12:
        session.execute("step")
    drawing = draw(session, 80, 17)
    assert {key for chip in drawing.chips for key in chip.keys} == set(session.state.flights)


def test_a_partition_is_a_wall_with_a_leader_on_each_side_and_blocked_messages_are_counted():
    session = play("raft", "run live 30", "cut {p1,p2} | {p3,p4,p5}", "run live 150", n=5)
    rows = text(draw(session))
    wall = rows[1].index("║")
    assert all(row[wall] == "║" for row in rows[1:])
    assert "cut off" in rows[0][:wall] and "cut off" not in rows[0][wall:]
    assert "p1 ★ LEADER · term 1" in rows[1][:wall] and "★ LEADER" in rows[1][wall:]
    counted = [int(word) for word in rows[-1].split() if word.isdecimal()]
    drawn = sum("⊘" in plain_text(chip.lines[0]) for chip in draw(session).chips) - len(counted)
    assert sum(counted) + drawn == len(Selection(session.state).blocked)


def test_a_cut_in_one_direction_is_named_since_it_has_no_wall():
    rows = text(draw(play("raft", "cut p1>p2")))
    assert "cut p1>p2" in rows[0] and "║" not in rows[1]


def test_of_fifty_nodes_equal_ones_share_a_card_but_not_the_selected_messages_ends():
    session = play("raft", "run live 130", n=50)
    envelope = Selection(session.state).flight.envelope
    header = text(draw(session))[1]
    assert "p10-p38 follower" in header
    assert f"{envelope.src} " in header and f"{envelope.dst} " in header
    assert " × follower" in text(draw(session, 80))[1]


@pytest.mark.parametrize(("nodes", "columns"), [(3, 120), (9, 120), (5, 80)])
def test_the_arrow_keys_reach_every_message_node_and_timer(nodes, columns):
    session = play("raft", "run live 12", "crash p2", "run live 3", n=nodes)
    seen, frontier = set(), [Selection(session.state).key]
    while frontier:
        seen.add(target := frontier.pop())
        drawing = draw(session, columns, 16, target)
        moves = ((1, 0), (-1, 0), (0, 1), (0, -1))
        frontier += {drawing.find_neighbour(target, *move) for move in moves} - seen - {*frontier}
    timers = {Fire(*timer) for timer in session.world.timers}
    assert seen >= {*Selection(session.state).passable, *session.world.rules.pids, *timers}


def test_a_click_finds_the_chip_the_timer_or_the_card_under_it():
    session = play("paxos", "ask p1 Propose value=A")
    drawing = draw(session)

    def find(word):
        y, row = next((y, row) for y, row in enumerate(text(drawing)) if word in row)
        return drawing.find_target(row.index(word), y)

    assert find("Prepare") == min(session.state.flights)
    assert (find("Retry").pid, find("a2 acceptor")) == ("p1", "a2")


def test_a_delivered_chip_slides_to_its_card_and_the_reply_travels_to_its_place():
    session = play("paxos", "ask p1 Propose value=A")
    old = draw(session)
    session.execute("deliver m3")
    new = draw(session)
    motion = Motion(old, new, session.last())
    frames = ["\n".join(map(plain_text, motion.draw(n / 10))) for n in range(11)]
    assert frames[0].count("Prepare") == 3 and "Promise" not in frames[0]
    columns = [
        row.index("Promise") for f in frames[4:] for row in f.split("\n") if "Promise" in row
    ]
    assert columns == sorted(columns, reverse=True) and len(set(columns)) > 3
    assert frames[-1] == "\n".join(text(new))


def test_the_sentence_names_changes_refusals_violations_and_obstacles():
    session = play("paxos", "ask p1 Propose value=A", "ask p2 Propose value=B")

    def say(name):
        key = session.state.flight(name).key
        return plain_text(describe_effect(session, session.state, key, 120))

    assert say("m4") == "a1 would send Promise to p2 and set promised to (1,p2)."
    session.execute("deliver m4")
    assert say("m1").startswith("If it arrives, a1 refuses")
    session.execute("crash a2")
    assert say("m2") == "It cannot arrive: a2 is down. It stays in flight."
    session.execute("forge Accept p1>a1,a3 n=(9,p1) value=X")
    session.execute("deliver Accept p1>a1")
    [second] = [f for f in session.state.in_flight() if f.origin == "forged"]
    assert "✗ Violates" in say(second.name)


def test_the_sentence_names_a_new_entry_and_a_new_term_but_not_the_role_that_stays():
    session = play("raft", "run live 20")
    session.execute(
        "forge AppendEntries p1>p2 term=5 prev_index=1 prev_term=1 entries=((5, X),) commit=0"
    )
    said = plain_text(describe_effect(session, session.state, session.state.keys - 1, 200))
    assert "enter term 5 and add X₅ to log" in said and "follower" not in said


def test_wide_and_combining_characters_keep_the_columns_straight():
    surface = Surface(8, 1)
    surface.put(0, 0, line("共识e\u0301共识"))
    surface.text(1, 0, "x", "")
    assert [plain_text(cells) for cells in surface.lines()] == [" x识e\u0301共 "]


@pytest.mark.parametrize("rows", [8, 14, 17, 21, 40])
@pytest.mark.parametrize("columns", [80, 120])
@pytest.mark.parametrize("picture", [(0, 0), (40, 5), (100, 30)])
def test_the_panes_never_overlap_and_the_picture_is_whole_if_it_can_be(rows, columns, picture):
    whole = Region(0, 3, columns, rows)
    plan = plan_band(whole, 13, 4, picture, is_urgent=False)
    assert all(whole.contains_region(region) for region in plan.values())
    assert not any(a.intersection(b).area for a, b in combinations(plan.values(), 2))
    assert plan["stage"].height == min(13, rows)
    if 0 < picture[1] <= rows - 13:
        assert plan["picture"].height >= picture[1]


def test_a_decision_that_refuses_a_request_is_drawn_with_a_cross():
    session = play("available/mixture", "ask p1 PayOut amount=500", "finish")
    card = "\n".join(text(draw(session)))
    assert "✗ Refused" in card and "✓ Refused" not in card


def lists_requests(session, columns=120, rows=36):
    panes = StagePanes(session, Hues())
    panes.show_state(0)
    return "requests" in panes.make_plan(Region(0, 0, columns, rows), rows, rows + 4, requests=True)


def test_a_request_takes_a_row_of_the_picture_only_if_something_is_in_its_way():
    session = play("two_phase_commit", "ask c Begin")
    assert not lists_requests(session, 80, 21)
    assert lists_requests(session, 120, 37)
    session.execute("cut {c} | {p1,p2,p3}")
    assert lists_requests(session, 80, 21)
