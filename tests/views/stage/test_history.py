"""The past on the cards' lifelines: what folds, what stays marked, and where the now line is."""

import re
from itertools import chain, pairwise

import pytest

from benchmarks.stage import list_frames
from playground.catalog import catalog
from playground.text.styled_text import line_width, plain_text
from playground.views.stage.layout import FLIGHT_ROWS, MIN_PAST_ROWS
from playground.views.stage.motion import Motion
from playground.views.step_log import StepLog
from tests.sweeps import sweep
from tests.views.stage.drawing import ROWS, draw, history, play, text

PROPOSE = "ask p1 Propose value=A"


def now_row(drawing):
    return next(y for y, row in enumerate(text(drawing)) if row.startswith(" now ─"))


def test_a_broadcast_and_its_replies_take_one_row_each():
    session = play("paxos", PROPOSE, "deliver Prepare *", "deliver Promise *")
    assert history(session) == [
        "1 ● Propose A",
        "4 p1 Prepare (1,p1) ▶● ● ●",
        "7 ●◀ Promise (1,p1) · accepted none a1 a2 a3",
    ]


def test_the_latest_action_and_a_marked_step_have_rows_of_their_own():
    session = play("paxos", PROPOSE, "deliver Prepare *")
    assert [row[0] for row in history(session, since=3)] == ["1", "3", "4"]
    assert history(session, proof=3)[2] == "» 3 p1 Prepare (1,p1) ▶● « proves the answer"


def test_an_edited_message_stays_marked_with_what_it_was():
    commands = "ask c Command value=ATTACK", "corrupt c", "tick", "edit m3 value=RETREAT"
    rows = history(play("om", *commands, "deliver Order c>*"))
    assert rows[-2:] == [
        "6 c Order ATTACK ▶● ●",
        "7 c ☠ Order RETREAT (was ATTACK) ▶●",
    ]


@pytest.mark.parametrize("again", ["duplicate m1", "replay m1"])
def test_a_copy_of_a_forgery_is_marked_in_flight_and_afterwards(again):
    session = play("paxos", "forge Decide p1>a1 value=X", again, "deliver m1")
    assert "☠‶ Decide X" in "".join(text(draw(session)))
    session.execute("deliver Decide *")
    arrows = [row for row in history(session, since=3) if "▶" in row]
    assert len(arrows) == 2 and all("☠ Decide X (forged)" in row for row in arrows)


def test_a_replay_to_another_receiver_is_a_forgery():
    session = play("paxos", PROPOSE, "replay m2 to=a1", "deliver m4")
    assert "☠ Prepare (1,p1) (forged)" in history(session)[-1]


@pytest.mark.parametrize("columns", [60, pytest.param(80, marks=pytest.mark.slow), 120])
def test_an_outputs_star_is_at_its_own_lifeline_and_no_row_is_shown_in_part(columns):
    session = play("raft", "run live 12")
    for value in "ABCD":
        session.execute(f"ask p1 Submit command=a_long_command_{value}")
        for _ in range(10):
            session.execute("run live 1")
            drawing = draw(session, columns=columns)
            rows, log = text(drawing), StepLog(session)
            assert rows[drawing.past[0].y][:4].strip() == str(drawing.past[0].steps[-1])
            for y, steps, _ in drawing.past:
                own = [drawing.lifelines[pid] for n in steps for pid, _ in log[n].record.outputs]
                stars = [found.start() for found in re.finditer("★", rows[y])]
                assert all(any(abs(star - x) <= 2 for x in own) for star in stars)


def test_wide_chips_at_the_edge_do_not_overlap():
    value = "a_value_that_is_longer_than_a_card_is_wide"
    session = play(
        "paxos", f"ask p1 Propose value={value}", "deliver Prepare *", "deliver Promise *"
    )
    for columns in range(80, 130, 7):
        chips = draw(session, columns=columns).chips
        assert all(a.x + a.columns < b.x for a, b in pairwise(chips)) and len(chips) == 3


def test_the_honest_reply_to_a_forgery_is_not_marked():
    session = play("paxos", "forge Prepare p1>a1 n=(9,p1)", "deliver m1", "duplicate m2")
    session.execute("deliver Promise *")
    assert ["☠" in row for row in history(session)] == [True, True, False, False, False]


def test_a_lost_message_has_no_arrowhead():
    assert history(play("paxos", PROPOSE, "drop m1"))[-1] == "2 p1 Prepare (1,p1) (lost) ×"


def test_conflicting_decisions_are_crossed_and_the_wall_begins_at_the_cut():
    commands = "ask c Begin", "run fifo 7", "cut {c,p1} | {p2,p3}", "run live 9"
    rows = history(play("three_phase_commit", *commands))
    crossed = [re.findall(r"✗ (Decided \w+)", row) for row in rows]
    assert [*chain(*crossed)] == ["Decided commit", "Decided abort"]
    cut = next(n for n, row in enumerate(rows) if "cut {c,p1} | {p2,p3}" in row)
    assert "║" in rows[cut + 1] and not any("║" in row for row in rows[:cut])


def test_the_now_line_descends_until_four_rows_remain_and_more_sends_lift_it():
    session = play("raft")
    assert now_row(draw(session)) == 9
    session.execute("run live 20")
    for value in "BCD":
        session.execute(f"ask p1 Submit command={value}")
        session.execute("run live 10")
    assert now_row(draw(session)) == ROWS - 1 - FLIGHT_ROWS
    for term in range(30):
        session.execute(f"forge Vote p1>p2 term={term} granted=true")
    assert now_row(draw(session)) == 9 + MIN_PAST_ROWS


def test_a_proof_that_has_scrolled_away_is_brought_into_view():
    requests = [f"ask p1 Submit command=c{n}" for n in range(12)]
    session = play("raft", "run live 20", *requests, "run live 90")
    shown = "\n".join(text(draw(session, proof=5)))
    assert "»  5" in shown and re.search(r"↓ \d+ later events", shown)


@pytest.mark.parametrize("nodes", [9, 60])
def test_many_nodes_get_a_history_under_names_of_its_own(nodes):
    session = play("raft", "fire p1 ElectionTimeout", "deliver RequestVote *", n=nodes)
    drawing = draw(session)
    assert text(drawing)[drawing.past[0].y - 1].split()[0] == "p1"
    assert drawing.past[-1].steps == range(2, nodes + 1)
    assert "RequestVote" in history(session)[-1]
    assert (f"p1 → p2-p{nodes}: " in history(session)[-1]) == (nodes == 60)


def test_a_delivered_chip_slides_to_its_row_which_appears_as_it_arrives():
    session = play("paxos", PROPOSE, "ask p2 Propose value=B")
    old = draw(session)
    session.execute("deliver m6")
    new = draw(session, since=2)
    motion, y = Motion(old, new, session.last()), new.past[-1].y
    before, arriving, after = (plain_text(motion.draw(n)[y]) for n in (0, 0.39, 0.5))
    assert "Prepare" not in before and "▶●" not in arriving and "▶●" in after
    assert arriving.index("Prepare") < new.lifelines["a3"] < arriving.index("(1,p2)") + 6


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_every_row_shows_exactly_its_steps_and_the_regions_stay_put(name):
    stages = set()
    for frame in list_frames(name, scripted=False, most=2):
        if frame.size[1] < 30:
            assert len(frame.drawing.past) <= 1 or not frame.drawing.chips
            continue
        drawing, log = frame.drawing, frame.panes.diagram.step_log
        rows, step = text(drawing), frame.panes.selection.state.step
        stages.add(frame.plan["stage"])
        assert {line_width(cells) for cells in drawing.lines()} == {120}
        shown = [n for steps in dict.fromkeys(each.steps for each in drawing.past) for n in steps]
        assert shown == [*range(step - len(shown) + 1, step + 1)] and shown
        assert all("…" in label for label, _ in frame.list_ambiguous())
        for y, steps, _ in drawing.past:
            events = [log[n].record for n in steps]
            if "idle events" in rows[y]:
                assert not any(event.changes or event.outputs or event.broken for event in events)
            elif events[0].verb == "deliver" and rows[y].split()[0].strip("✗").isdigit():
                links = {(event.src, event.dst) for event in events}
                senders, receivers = map(set, zip(*links, strict=True))
                assert len(links) == len(events) == len(senders) * len(receivers)
                assert len({event.event for event in events}) == 1
                assert all(rows[y][drawing.lifelines[pid]] in "●○★✖" for pid in receivers)
    assert len(stages) == 1


def test_an_output_does_not_follow_the_arrowhead_of_a_node_that_lacks_it():
    asks = (f"ask p1 Broadcast m={m}" for m in "ab")
    session = play("fbcast", *asks, "drop FB p1>p2 seq=1", "deliver FB p1>p3 seq=1", "deliver *")
    arrow, output = history(session, columns=80)[-2:]
    assert arrow.endswith("▶● ●") and output == "Delivered b · from p1 ★"


def test_a_timer_that_causes_equal_outputs_does_not_read_as_an_output():
    lines = "deliver *", "crash p3", "advance 13", "fire p1 Check of=p3", "fire p2 Check of=p3"
    timers, outputs = history(play("heartbeat", *lines), columns=100)[-2:]
    assert "◷ Check p3" in timers and outputs.count("★ Suspect p3") == 2


@pytest.mark.parametrize(("effects", "outputs"), [(1, 0), (4, 1)])
def test_an_event_that_a_crash_cut_short_shows_only_the_outputs_that_happened(effects, outputs):
    votes = "ask c Begin", "deliver Prepare *", "deliver Vote *"
    session = play("two_phase_commit", *votes, f"crash c after={effects}")
    assert " ".join(history(session)).count("Decided") == outputs
    session.execute("undo")
    assert " ".join(history(session)).count("Decided") == 1


def test_no_card_shows_a_leader_that_the_consensus_protocol_ignores():
    session = play("to_broadcast", "leader * p1")
    assert "LEADER" not in " ".join(text(draw(session)))
    session = play("to_broadcast", "leader * p1", consensus="consensus/omega_consensus")
    assert "LEADER" in " ".join(text(draw(session)))
