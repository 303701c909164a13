"""The space-time diagram: that it is true to its run, what it marks, and where it puts things."""

import re
from collections import Counter
from contextlib import suppress
from itertools import pairwise
from random import Random

import pytest

from playground.catalog import catalog, scenarios
from playground.catalog.scenario import ScenarioStep
from playground.core import Deliver, NotEnabled
from playground.session.session import Session
from playground.session.transitions import CrashInStep
from playground.slides.deck import open_script
from playground.slides.diagram.positions import Positions
from playground.slides.diagram.record import record_run
from playground.slides.diagram.summary import Focus
from playground.slides.frames import record_scenario
from playground.slides.run_figure import draw_cited, draw_run, find_cited_page
from playground.slides.shots import MAX_LIFELINES
from playground.slides.slide import WIDTH, Shape
from playground.slides.snapshots import Recorder
from playground.text.english import list_words
from playground.text.errors import BadInput
from playground.views.hues import Hues
from tests.helpers import with_workload
from tests.slides.checks import (
    BARE,
    list_points,
    list_shapes,
    make_deck,
    make_slides,
    read_figure,
)
from tests.slides.diagrams import (
    PROPOSE,
    frame,
    list_diagrams,
    record,
    show,
    show_whole_run,
    tell,
)
from tests.slides.watching import check_order, watch_places
from tests.sweeps import sweep


def disturb(session, random):
    """Take one step, which is often a fault."""
    pids, flights = session.world.rules.pids, session.state.in_flight()
    a, b = random.choice(pids), random.choice(pids)
    m = random.choice(flights).name if flights else "m1"
    faults = [f"drop {m}", f"duplicate {m}", f"replay {m}", f"crash {a}", f"crash {a} after=1"]
    faults += [f"recover {a}", f"cut {{{a}}} | {{{b}}}", "heal", "tick", "advance 1", f"hold {m}"]
    with suppress(BadInput, NotEnabled):
        session.execute(random.choice([random.choice(faults), f"deliver {m}", "step"]))


@pytest.mark.parametrize("name", sweep(catalog.names(), also="lock_service mongo_reconfig zab"))
def test_the_diagram_of_a_run_with_faults_has_its_messages_in_causal_order(name):
    session, random = with_workload(catalog.load(name)), Random(name)
    recorder = Recorder(session, Hues(), ())
    for _ in range(4):
        for _ in range(8):
            disturb(session, random)
        run = recorder.take(ScenarioStep(), {})
    track = run.track
    diagram, messages = track.diagram, []
    for step, (action, result) in zip(diagram.steps, [(None, None), *track.taken], strict=True):
        messages += step.sent
        flying = Counter(m.envelope for m in messages if m.end > step.n)
        assert flying == Counter(flight.envelope for flight in step.state.flights.values())
        arrived = [(m.envelope, m.target.pid) for m in step.ended if m.outcome == "delivered"]
        real = result and isinstance(result.action, Deliver) and not isinstance(action, CrashInStep)
        assert arrived == ([(result.action.envelope, result.action.envelope.dst)] if real else [])
    xs = Positions(diagram.steps, {pid: n for n, pid in enumerate(diagram.lifelines)}, 150).events
    assert all(xs[m.source] < xs[m.target] for m in messages if m.target)
    for pid in diagram.lifelines:
        events = [step.events[pid] for step in diagram.steps if pid in step.events]
        assert all(xs[a] < xs[b] for a, b in pairwise(e for e in events if e.is_visible))
    bottom = 100 + max(42 * len(diagram.lifelines), 500)
    if len(diagram.lifelines) <= MAX_LIFELINES:
        for page in diagram.pages:
            frame(diagram.draw(page, 100, bottom, Focus()), 100, bottom)
        frame(draw_run(run, 100, bottom), 100, bottom)


def test_messages_from_before_the_figure_leave_in_the_order_of_their_sending(monkeypatch):
    located = watch_places(monkeypatch)
    make_deck(scenarios.find("cs_lost_ring"))
    assert located
    check_order(located)


def test_a_step_has_the_width_and_the_labels_and_the_past_is_faint():
    slide = show("px_duel", "5 of")
    arrows = list_shapes(slide, "delivered")
    new = [arrow for arrow in arrows if not arrow.faded]
    assert len(new) == 6 < len(arrows)
    assert min(arrow.width for arrow in new) > max(arrow.width for arrow in arrows if arrow.faded)
    xs = [x for arrow in new for x, _ in list_points(arrow)]
    assert max(xs) - min(xs) > WIDTH / 2
    shown = read_figure(slide)
    assert "Accept\n(1,p1) A" in shown and "AcceptRefused" in shown
    assert not re.search("Prepare|Promise|Propose|flight", shown)


def test_equal_nodes_share_their_role_and_their_card_and_empty_fields_are_left_out():
    shown = read_figure(show("px_duel", "1 of"))
    assert shown.count("acceptor") == 1 and shown.count("promised: (1,p1)") == 1
    assert "a1,a2,a3\npromised" in shown
    assert "none" not in shown and "accepted" not in shown


def test_a_card_has_an_unchanged_field_only_if_the_narration_names_it(tmp_path):
    do = [PROPOSE, "deliver Prepare p1>a1"], ["crash a3"]
    assert "promised" not in read_figure(tell(tmp_path, *do)[1])
    assert "promised: (1,p1)" in read_figure(tell(tmp_path, *do, say="a1 keeps its promise.")[1])


def test_a_step_without_events_shows_the_previous_one_and_marks_nothing_as_new(tmp_path):
    first, still = tell(tmp_path, [PROPOSE, "deliver Prepare p1>a1"], [])
    assert list_shapes(first, "changed") and not list_shapes(still, "changed")
    assert "Prepare\n(1,p1)" in read_figure(still) and len(list_shapes(still, "delivered")) == 1


def test_before_any_event_the_nodes_are_shown_by_role(tmp_path):
    slides = make_slides(tmp_path, step=[{"say": "Meet them."}], setup={"proposers": 1})
    [slide] = [slide for slide in slides if list_shapes(slide, "node")]
    assert read_figure(slide).split() == ["proposer", "p1", "acceptor", "a1", "a2", "a3"]


def test_a_forgery_shows_its_value_and_stays_labelled_in_the_next_step():
    assert "forged Promise\n(1,p3)\naccepted (1,p2) B" in read_figure(show("px_forge_1b", "3 of"))
    assert "edited Order" in read_figure(show("om1_n4_commander", "6 of"))


def test_a_cut_that_no_wall_shows_is_stated_as_long_as_it_lasts(tmp_path):
    do = ["cut p1>a3"], [PROPOSE], ["deliver Prepare p1>a1"], ["heal"], ["deliver Prepare p1>a3"]
    stated = ["cut p1→a3" in read_figure(slide) for slide in tell(tmp_path, *do)]
    assert stated == [True, True, True, True, False]


@pytest.mark.parametrize("height", [500, 640, 820])
def test_twelve_lifelines_fit_with_their_labels(height):
    do = [PROPOSE, "deliver Prepare p1>*", "crash a3", "cut p1>a5", "forge Decide p1>a1 value=X"]
    run = record("paxos", *do, "deliver Decide p1>a1", proposers=1, acceptors=11)
    diagram = run.track.diagram
    focus = Focus(violations=run.violating_steps)
    slide = frame(diagram.draw(diagram.pages[0], 88, 88 + height, focus), 88, 88 + height)
    assert len(diagram.lifelines) == MAX_LIFELINES and not slide.figure.dropped
    words = "Prepare (1,p1)", "crash", "cut p1→a5", "forged Decide X", "✗ violation", "→ Decided X"
    assert all(word in read_figure(slide) for word in words)


def test_a_whole_run_has_every_message_and_counts_its_attempts():
    slide = show_whole_run("px_duel")
    assert len(list_shapes(slide, "delivered")) == 60 and not list_shapes(slide, "card")
    ballots = re.findall(r"^\(.*\)$", read_figure(slide), re.MULTILINE)
    assert ballots == ["(1,p1)", "(1,p2)", "(2,p1)", "(3,p2)", "(4,p1)", "(5,p2)"]
    assert len(list_shapes(slide, "attempt")) == 3


def test_a_whole_run_names_each_phase():
    rows = read_figure(show("pbft_normal", "conclusion")).splitlines()
    assert {"Request", "PrePrepare", "Prepare", "Commit", "Reply"} < {*rows}


def test_a_whole_run_reveals_nothing_after_its_snapshot():
    session = Session(catalog.load("paxos"), {})
    recorder = Recorder(session, Hues(), ())
    runs = []
    for command in (PROPOSE, "forge Decide p1>a1 value=X", "deliver Decide p1>a1"):
        session.execute(command)
        runs.append(recorder.take(ScenarioStep(), {}))
    early, _, late = (frame(draw_run(run, 88, 900), 88, 900) for run in runs)
    assert "Decide" not in read_figure(early) and list_shapes(late, "ring")
    unjudged = frame(draw_run(runs[-1]._replace(verdicts=()), 88, 900), 88, 900)
    assert not list_shapes(unjudged, "ring") and "violation" not in read_figure(unjudged)


def test_a_small_run_has_its_values_in_half_a_slide():
    run = record("paxos", PROPOSE, "deliver Prepare p1>a1", "deliver Promise a1>p1", proposers=1)
    figure = draw_run(run, 88, 900, 980, 1864, marked=["a1"])
    slide = frame(figure, 88, 900, 980, 1864)
    assert "Prepare\n(1,p1)" in read_figure(slide) and "Promise\n(1,p1)" in read_figure(slide)
    assert len(list_shapes(slide, "marked")) == 1


def test_a_long_run_omits_its_middle_visibly_but_no_cited_event():
    do = [line for n in range(40) for line in (f"ask w1 Write value=v{n}", "finish")]
    run = record("registers/abd_mwmr", *do)
    slide = frame(draw_run(run, 88, 900), 88, 900)
    shown = read_figure(slide)
    assert len(list_shapes(slide, "break")) == 1 and "Write v0" in shown and "Written v39" in shown
    [omitted] = map(int, re.findall(r"(\d+) events omitted", shown))
    asked = sum(shape.name == "event" for shape in slide.elements if isinstance(shape, Shape))
    assert asked + omitted == run.state.step
    middle = next(s.n for s in run.track.steps for e in s.events.values() if e.cause == "Write v20")
    page = find_cited_page(run, run.state.step, {1, middle}, is_cycle=False)
    figure = draw_cited(run, 88, 900, page=page, cited={1, middle})
    assert "Write v20" in read_figure(frame(figure, 88, 900))


def test_messages_in_flight_on_one_link_do_not_cross(tmp_path):
    _, slide = tell(tmp_path, [PROPOSE], ["fire p1 Retry"], say="The Prepares are in flight.")
    stubs = sorted(map(list_points, list_shapes(slide, "in-flight")))
    assert len(stubs) == 6
    assert max(end[0] for _, end in stubs[:3]) < min(end[0] for _, end in stubs[3:])


def test_a_property_that_was_never_promised_gets_a_ring_only_where_it_is_narrated():
    *_, last = record_scenario(open_script(scenarios.find("cs_lost_ring")), None)
    [run] = last.runs
    caption = next(row.caption for row in run.verdicts if row.waived)
    for words, has_ring in (("All is well.", False), (f"It lacks {caption}.", True)):
        figure = draw_run(run, 88, 900, words=list_words(words))
        assert bool(list_shapes(frame(figure, 88, 900), "ring")) == has_ring


def test_a_message_in_flight_does_not_betray_its_outcome(tmp_path):
    stubs = [
        [shape.outline for shape in list_shapes(tell(tmp_path, [PROPOSE], [then])[0], "in-flight")]
        for then in ("drop m1", "deliver m1")
    ]
    assert len(stubs[0]) == 3 and stubs[0] == stubs[1]


def test_a_delayed_message_is_overtaken(tmp_path):
    rival = ["ask p2 Propose value=B", "deliver Prepare p2>a1", "deliver Prepare p1>a1"]
    [slide] = tell(tmp_path, [PROPOSE, *rival], setup={"proposers": 2})
    (fast_sent, fast), (slow_sent, slow) = map(list_points, list_shapes(slide, "delivered")[::-1])
    assert slow_sent[0] <= fast_sent[0] and fast[0] < slow[0]


def test_an_operation_that_begins_after_another_has_returned_lies_to_its_right(tmp_path):
    do = ["ask w1 Write value=A", "finish", "ask r1 Read", "finish"]
    [slide, *_] = tell(tmp_path, do, protocol="registers/abd_mwmr", setup={"servers": 3})
    write, read = list_shapes(slide, "request")
    assert max(list_points(write))[0] < min(list_points(read))[0]


@pytest.mark.parametrize(
    ("do", "shape", "word"),
    [
        (["drop m1"], "loss", "lost"),
        (["crash a1"], "crash", "crash"),
        (["crash a1", "recover a1"], "down", "recover"),
        (["crash a1 after=0", "deliver m1"], "crash", "crash in mid-event"),
        (["cut {p1} | {a1,a2,a3}"], "partition", "partition"),
        (["cut {p1} | {a1,a2,a3}", "fire p1 Retry"], "held-up", "Retry"),
        (["cut p1>a3"], "moment", "cut p1→a3"),
        (["forge Decide p1>a1 value=X"], "forgery", "forged"),
        (["edit m1 n=(7,p1)"], "forgery", "edited"),
        (["duplicate m1"], "in-flight", "copy"),
        (["corrupt a1"], "traitor", "traitor"),
        (["forge Decide p1>a1 value=X", "deliver Decide p1>a1"], "ring", "✗ violation"),
    ],
)
def test_a_fault_has_a_shape_and_a_word_besides_its_colour(tmp_path, do, shape, word):
    _, slide, *_ = tell(tmp_path, [PROPOSE], do, setup={"proposers": 1})
    assert list_shapes(slide, shape) and word in read_figure(slide, faded=False)


def test_a_message_waits_at_a_partition_until_that_heals(tmp_path):
    do = [["cut {p1} | {a1,a2,a3}", PROPOSE], ["heal", "deliver m3"]]
    _, slide = tell(tmp_path, *do, setup={"proposers": 1})
    [arrow], [wall] = list_shapes(slide, "delivered"), list_shapes(slide, "partition")
    _, healed = (list_points(global_step)[0][0] for global_step in list_shapes(slide, "moment"))
    *waiting, arrival = list_points(arrow)
    assert (
        all(y < list_points(wall)[0][1] for _, y in waiting)
        and waiting[-1][0] == healed < arrival[0]
    )


def test_a_crash_in_mid_step_leaves_only_the_messages_that_were_sent():
    slide = show("flood_short", "3 of")
    starts = Counter(
        list_points(s)[0] for n in ("delivered", "in-flight") for s in list_shapes(slide, n)
    )
    assert [count for _, count in sorted(starts.items())] == [1, 2, 2]


def test_clocks_that_differ_are_read_at_their_events():
    assert "clock 5\nTell p2" in read_figure(show("pc_skew", "1b"))
    assert "clock 1\nTell p3" in read_figure(show("pc_skew", "2a"))


@pytest.mark.parametrize(("replicas", "arrows"), [(4, 29), (7, 92)])
def test_a_dense_exchange_takes_one_slide_with_all_its_arrows(tmp_path, replicas, arrows):
    do = ["ask c1 Call f=write value=A", "finish"]
    [slide] = tell(tmp_path, do, protocol="pbft", setup={"n": replicas})
    assert slide.figure.arrows == arrows and not slide.figure.dropped
    assert all(kind in read_figure(slide) for kind in ("PrePrepare", "Commit", "Reply"))


def test_long_names_keep_their_ends(tmp_path):
    source = BARE.replace('Node(pid="p1")', 'Node(pid="replica_" * 5 + str(n)) for n in (1, 2)')
    (tmp_path / "long.py").write_text(source)
    [slide] = tell(tmp_path, [f"crash {'replica_' * 5}1"], protocol="long.py")
    assert re.search(r"replica.*ca_1\nreplica.*ca_2", read_figure(slide))


def test_a_lost_message_passes_no_event_of_a_copy_that_arrived():
    slide = show("px_unknown_success", "2 of")
    lost = map(list_points, list_shapes(slide, "lost"))
    [((ax, ay), (bx, by))] = [(a, b) for a, b in lost if a[1] < b[1]]
    arrived = [list_points(e)[0] for e in list_shapes(slide, "event")]
    passed = [(x + 7, y) for x, y in arrived if ay < y < by]
    assert passed and all(abs(ax + (bx - ax) * (y - ay) / (by - ay) - x) > 15 for x, y in passed)


def test_cuts_that_separate_the_nodes_that_are_up_are_drawn_as_a_partition(tmp_path):
    [slide] = tell(tmp_path, ["crash p1", "cut {a2} | {a1,a3}"], setup={"proposers": 1})
    assert len(list_shapes(slide, "partition")) == 1
    assert re.findall(r"^[pa]\d$", read_figure(slide), re.MULTILINE) == ["p1", "a1", "a3", "a2"]


def test_a_timer_has_the_colour_of_its_nodes_latest_value_in_the_same_run(tmp_path):
    asks = [f"ask w1 Write value={value}" for value in "AB"]
    do = [asks[0], "finish"], [asks[1]], ["fire w1 Again"]
    _, asked, fired = tell(tmp_path, *do, protocol="registers/abd_mwmr")
    assert [list_shapes(slide, "event")[-1].stroke for slide in (asked, fired)] == ["hue2"] * 2


def test_no_round_is_named_after_the_last():
    shown = read_figure(show("loyal_generals", "conclusion"))
    assert "end of round 2" in shown and "round 3" not in shown


def test_every_event_of_a_run_has_its_timestamps():
    stamps = re.findall(r"time \d\n\{.*\}", read_figure(show("happens_before", "conclusion")))
    assert len(stamps) == 7 and "time 5\n{p1:2,p2:2,p3:2}" in stamps


def test_a_collection_that_is_emptied_is_noted_once(tmp_path):
    source = BARE.replace("import Model, Role", "import Input, Model, Role, upon").replace(
        "class Node(Role): pass",
        "class Wipe(Input): pass\nclass Node(Role):\n    log: tuple[int, ...] = (1,)\n"
        "    @upon(Wipe)\n    def wipe(self): self.log = ()",
    )
    (tmp_path / "wipe.py").write_text(source)
    [slide] = tell(tmp_path, ["ask p1 Wipe"], say="The log goes.", protocol="wipe.py")
    assert read_figure(slide).count("log: ()") == 1


def test_a_question_emphasises_the_messages_that_it_names_in_lower_case(tmp_path):
    ask = {"question": "Will the prepare arrive?", "choices": ["yes", "no"], "answer": "yes"}
    steps = [{"say": "Go.", "do": [PROPOSE]}, {"do": ["crash p2"], "ask": ask}]
    slides = list_diagrams(make_slides(tmp_path, step=steps, setup={"proposers": 2}))
    assert slides[1].figure.arrows == 3 and "Prepare" in read_figure(slides[1])


def test_a_retry_leaves_after_the_loss_of_the_reply(tmp_path):
    do = ["ask c1 Deposit amount=10", "deliver Call c1>s", "drop Result s>c1", "fire c1 Timeout"]
    [slide] = tell(tmp_path, do, protocol="rpc")
    [lost], [retry] = list_shapes(slide, "lost"), list_shapes(slide, "in-flight")
    assert list_points(lost)[-1][0] <= list_points(retry)[0][0]


def test_a_message_that_a_crash_in_start_prevents_is_not_drawn_as_lost():
    session = Session(catalog.load("heartbeat"))
    session.execute("crash p1 start=0")
    session.execute("crash p2 start=0")
    history = session.history
    moves = [(history.action(step), result) for step, result in history.walk_ignoring_goals(1, 2)]
    start, *_ = record_run(history.at(0), moves)
    outcomes = {(each.envelope.src, each.outcome) for each in start.sent}
    assert outcomes == {("p1", "withdrawn"), ("p2", "withdrawn"), ("p3", "in flight")}
