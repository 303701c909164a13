"""The space-time diagram: that it is true to its run, what it marks, and where it puts things."""

from __future__ import annotations

import re
from collections import Counter
from contextlib import suppress
from itertools import pairwise
from random import Random

import pytest

from playground.catalog import catalog, comparisons, scenarios
from playground.catalog.scenario import ScenarioStep
from playground.core import Deliver, NotEnabled
from playground.session.transitions import CrashInStep
from playground.teaching.slides.diagram.drawing import Focus
from playground.teaching.slides.slide import Shape, Text
from playground.teaching.slides.snapshots import Recorder
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.views.hues import Hues
from tests.helpers import with_workload
from tests.teaching.slides.checks import (
    BARE,
    is_legible,
    list_points,
    list_shapes,
    make_deck,
    make_slides,
    read_figure,
    read_prose,
)

PROPOSE = "ask p1 Propose value=A"


def tell(folder, *steps, **script):
    """Return the slides of narrated steps, each of which is a list of commands."""
    told = [{"say": "Look.", "do": do} for do in steps]
    return make_slides(folder, step=told, **script)[1:]


def disturb(session, random):
    """Take one step, which is often a fault."""
    pids, flights = session.world.rules.pids, session.state.in_flight()
    a, b = random.choice(pids), random.choice(pids)
    m = random.choice(flights).name if flights else "m1"
    faults = [f"drop {m}", f"duplicate {m}", f"replay {m}", f"crash {a}", f"crash {a} after=1"]
    faults += [f"recover {a}", f"cut {{{a}}} | {{{b}}}", "heal", "tick", "advance 1", f"hold {m}"]
    with suppress(BadInput, NotEnabled):
        session.say(random.choice([random.choice(faults), f"deliver {m}", "step"]))


@pytest.mark.sampled
@pytest.mark.parametrize("name", catalog.names())
def test_the_diagram_of_a_run_with_faults_has_its_messages_in_causal_order(name):
    session, random = with_workload(catalog.load(name)), Random(name)
    recorder = Recorder(session, Hues(), ())
    for _ in range(4):
        for _ in range(8):
            disturb(session, random)
        track = recorder.take(ScenarioStep(), {}).track
    diagram, messages = track.diagram, []
    for step, (action, result) in zip(diagram.steps, [(None, None), *track.moves], strict=True):
        messages += step.sent
        flying = Counter(m.envelope for m in messages if m.end > step.n)
        assert flying == Counter(flight.envelope for flight in step.state.flights.values())
        arrived = [(m.envelope, m.target.pid) for m in step.ended if m.fate == "delivered"]
        real = result and isinstance(result.action, Deliver) and not isinstance(action, CrashInStep)
        assert arrived == ([(result.action.envelope, result.action.envelope.dst)] if real else [])
    assert all(m.source.x < m.target.x for m in messages if m.target and m.shown_ended)
    for pid in diagram.lanes:
        events = [step.events[pid] for step in diagram.steps if pid in step.events]
        assert all(a.x < b.x for a, b in pairwise(event for event in events if event.shown))
    for page in (page for pages in diagram.pages for page in pages):
        assert diagram.draw(page, 0, 100 * len(diagram.lanes) + 100, Focus()).arrows <= 30


def test_events_keep_their_places_and_only_the_new_ones_stand_out():
    slides = make_deck(scenarios.find("kafka_lost_record")).slides[1:5]
    for earlier, later in pairwise(slides):
        for name in ("event", "delivered", "lost", "crash"):
            old = {shape.outline for shape in list_shapes(earlier, name)}
            assert {shape.outline for shape in list_shapes(later, name) if shape.faded} == old
    places = [
        {e.cells: e[:2] for e in s.elements if isinstance(e, Text) and e.centred} for s in slides
    ]
    [request] = [cells for cells in places[0] if cells[0][0].startswith("Produce")]
    assert len({each[request] for each in places}) == 1
    assert "Records\nA₁ at 0" in read_figure(slides[0]) and "log: A₁" in read_figure(slides[0])
    assert "Produce" not in read_figure(slides[2], faded=False)
    assert "log: (none)" in read_figure(slides[2], faded=False)


def test_a_long_run_scrolls_seldom_and_moves_all_events_alike():
    slides = [s for s in make_deck(scenarios.find("px_duel")).slides[1:-2] if s.figure.arrows]
    shifts = []
    for earlier, later in pairwise(slides):
        before, after = (
            [list_points(e)[0] for e in list_shapes(s, "event")] for s in (earlier, later)
        )
        by = next(
            x - after[0][0] for x, y in before[::-1] if _follow(before, after, x - after[0][0])
        )
        shifts.append(by)
    assert 0 < sum(map(bool, shifts)) <= len(shifts) / 3


def _follow(before, after, by):
    """Check whether the events that stay in view have all moved left by this much."""
    staying = [(x - by, y) for x, y in before if x - by >= after[0][0]]
    found = (any(abs(x - a) <= 1 and y == b for a, b in after) for x, y in staying)
    return by >= 0 and all(found) and (len(staying) > 2 or not by)


def test_a_message_in_flight_does_not_betray_its_fate(tmp_path):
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
        (["crash a1 after=0", "deliver m1"], "crash", "crash in mid-step"),
        (["cut {p1} | {a1,a2,a3}"], "partition", "partition"),
        (["cut {p1} | {a1,a2,a3}", "fire p1 Retry"], "held-up", "held up"),
        (["cut p1>a3"], "moment", "cut p1>a3"),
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
    _, healed = (list_points(moment)[0][0] for moment in list_shapes(slide, "moment"))
    *waiting, arrival = list_points(arrow)
    assert (
        all(y < list_points(wall)[0][1] for _, y in waiting)
        and waiting[-1][0] == healed < arrival[0]
    )


def test_a_crash_in_mid_step_leaves_only_the_messages_that_were_sent():
    slide = make_deck(scenarios.find("flood_short"), 3).slides[-2]
    starts = Counter(
        list_points(s)[0] for n in ("delivered", "in-flight") for s in list_shapes(slide, n)
    )
    assert [count for _, count in sorted(starts.items())] == [1, 2, 2]
    assert "round 1" in read_figure(slide)


def test_clocks_that_differ_are_read_at_their_events():
    shown = read_figure(make_deck(scenarios.find("pc_skew"), 1).slides[-2])
    assert "clock 5\nTell p2" in shown and "clock 1\n" in shown and "time 1" in shown


def test_a_dense_exchange_is_split_and_a_denser_one_summarised(tmp_path):
    do = ["ask c1 Call f=write value=A", "finish"]
    [small] = tell(tmp_path, do, protocol="pbft")
    assert small.figure.arrows == 29 and not small.figure.remarks
    twice = tell(tmp_path, do * 2, protocol="pbft")
    assert 2 <= len(twice) <= 3 and "1 of 1 · 2/" in twice[1].title
    assert all(map(is_legible, twice)) and sum(slide.figure.arrows for slide in twice) > 45
    large = tell(tmp_path, do, protocol="pbft", setup={"n": 7})
    assert all(map(is_legible, large)) and re.search(r"faint: .*42 Commit", read_prose(large[0]))


def test_a_step_of_hundreds_of_events_says_what_it_skips(tmp_path):
    do = [line for n in range(40) for line in (f"ask w1 Write value=v{n}", "finish")]
    slides = tell(tmp_path, do, protocol="registers/abd_mwmr")
    assert len(slides) == 3 and re.search(r"\d+ events skipped", read_prose(slides[-1]))
    assert all("not drawn: " in read_prose(slide) for slide in slides)
    assert "→ Written v39" in read_figure(slides[-1], faded=False)


def test_long_names_keep_their_ends(tmp_path):
    source = BARE.replace('Node(pid="p1")', 'Node(pid="replica_" * 5 + str(n)) for n in (1, 2)')
    (tmp_path / "long.py").write_text(source)
    [slide] = tell(tmp_path, [], protocol="long.py")
    assert re.search(r"replica.*ca_1\n.*\nreplica.*ca_2", read_figure(slide))


def test_every_emphasised_mark_is_thicker_or_darker_than_an_earlier_one():
    slide = make_deck(scenarios.find("px_duel"), 5).slides[-1]
    arrows = [e for e in slide.elements if isinstance(e, Shape) and e.name == "delivered"]
    assert min(e.width for e in arrows if not e.faded) > max(e.width for e in arrows if e.faded)


def test_a_lost_message_passes_no_event_of_a_copy_that_arrived():
    slide = make_deck(scenarios.find("px_unknown_success"), 2).slides[-1]
    lost = map(list_points, list_shapes(slide, "lost"))
    [((ax, ay), (bx, by))] = [(a, b) for a, b in lost if a[1] < b[1]]
    arrived = [list_points(e)[0] for e in list_shapes(slide, "event")]
    passed = [(x + 6, y) for x, y in arrived if ay < y < by]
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
    blocked = next(
        s for s in make_deck(comparisons.find("commit_vs_paxos")).slides if "4a" in s.title
    )
    assert {shape.stroke for shape in list_shapes(blocked, "delivered")} == {"message"}


def test_no_card_names_a_round_after_the_last():
    slides = make_deck(scenarios.find("loyal_generals")).slides
    assert "end of round 2" in read_figure(slides[-2]) and "round 3" not in read_figure(slides[-2])


@pytest.mark.parametrize(
    ("name", "until", "label"),
    [
        ("rf_figure8", 1, "LEADER · term 1"),  # between arrowheads and a neighbour's label
        ("tt_no_commit_wait", 5, "→ Snapshot x=0 y=2 at 14"),  # at the right edge
        ("happens_before", 2, "time 1 · {p3:1}"),  # below the last lifeline
    ],
)
def test_an_outcome_finds_room_beside_its_event(name, until, label):
    slide = [s for s in make_deck(scenarios.find(name), until).slides if " of " in s.title][-1]
    assert label in [
        plain_text(e.cells) for e in slide.elements if isinstance(e, Text) and e.centred
    ]


def test_a_collection_that_is_emptied_is_noted(tmp_path):
    source = BARE.replace("import Model, Role", "import Input, Model, Role, upon").replace(
        "class Node(Role): pass",
        "class Wipe(Input): pass\nclass Node(Role):\n    log: tuple[int, ...] = (1,)\n"
        "    @upon(Wipe)\n    def wipe(self): self.log = ()",
    )
    (tmp_path / "wipe.py").write_text(source)
    [slide] = tell(tmp_path, ["ask p1 Wipe"], protocol="wipe.py")
    assert read_figure(slide).count("log: ()") == 2  # beside the event, and on the card


def test_a_question_emphasises_the_messages_that_it_names_in_lower_case(tmp_path):
    ask = {"question": "Will the prepare arrive?", "choices": ["yes", "no"], "answer": "yes"}
    steps = [{"say": "Go.", "do": [PROPOSE]}, {"do": ["crash p2"], "ask": ask}]
    assert make_slides(tmp_path, step=steps, setup={"proposers": 2})[2].figure.arrows == 3


def test_a_retry_leaves_after_the_loss_of_the_reply(tmp_path):
    do = ["ask c1 Deposit amount=10", "deliver Call c1>s", "drop Result s>c1", "fire c1 Timeout"]
    [slide] = tell(tmp_path, do, protocol="rpc")
    [lost], [retry] = list_shapes(slide, "lost"), list_shapes(slide, "in-flight")
    assert list_points(lost)[-1][0] <= list_points(retry)[0][0]


def test_why_numbers_a_cited_line_and_not_the_losses_at_it():
    shown = read_figure(make_deck(scenarios.find("flood_short")).slides[-2])
    assert "event 9 end of round 1" in shown and "event 9 lost" not in shown
