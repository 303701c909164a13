"""What a diagram labels and emphasises, and that its labels and arrows mislead nobody."""

from itertools import pairwise
from math import hypot

import pytest

from playground.catalog import scenarios
from playground.slides.diagram.placement import Box
from playground.slides.run_figure import draw_cited, draw_run, find_cited_page
from playground.text.english import list_words
from tests.slides.checks import (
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

PUTS = ["ask w1 Write value=A", "finish", "ask r1 Read", "finish"]


def list_arrows(slide):
    return [*list_shapes(slide, "delivered"), *list_shapes(slide, "in-flight")]


def list_plates(slide):
    """Return the colour and the box of each label of a message."""
    plates = [(shape.stroke, shape.outline) for shape in list_shapes(slide, "label")]
    return [(hue, Box(r.x, r.y, r.x + r.width, r.y + r.height)) for hue, r in plates if hue]


def list_covered(box, slide):
    arrows = list_arrows(slide)
    return [arrow for arrow in arrows if any(map(box.is_crossed, pairwise(list_points(arrow))))]


def draw_whole(run, words=""):
    return frame(draw_run(run, 88, 900, words=list_words(words)), 88, 900)


def test_no_label_of_the_generals_lies_on_another_value_or_on_an_arrowhead():
    slides = list_diagrams(make_deck(scenarios.find("om1_n4_commander")).slides)
    plates = [(slide, *plate) for slide in slides for plate in list_plates(slide)]
    assert len(plates) > 10
    for slide, hue, box in plates:
        covered = {arrow.stroke for arrow in list_covered(box, slide) if not arrow.faded}
        assert covered <= {hue}, slide.title
        tips = (list_points(head)[0] for head in list_shapes(slide, "head") if not head.faded)
        assert not any(box.contains(Box.around(x, y, 0)) for x, y in tips), slide.title


@pytest.mark.parametrize("acceptor", [1, 3])
def test_of_equal_messages_the_one_between_the_named_nodes_has_the_label(tmp_path, acceptor):
    do = [PROPOSE, "deliver Prepare p1>*"]
    [slide] = tell(tmp_path, do, say=f"p1 asks a{acceptor}.", setup={"proposers": 1})
    by_height = sorted(list_shapes(slide, "delivered"), key=lambda a: list_points(a)[-1][1])
    named = by_height[acceptor - 1]
    assert any(named in list_covered(box, slide) for _, box in list_plates(slide))


def test_a_field_that_an_answer_explains_is_on_its_message_but_not_before(tmp_path):
    ask = {"question": "Why?", "choices": ["so", "no"], "answer": "so"}
    ask["why"] = "The Write carries an epoch."
    do = ["ask c1 Store value=A", "deliver LeaseReq c1>g", "deliver LeaseGrant g>c1", "fire c1 Act"]
    steps = [{"do": do, "ask": ask}]
    slides = list_diagrams(make_slides(tmp_path, protocol="leases/fencing", step=steps))
    assert [read_figure(slide).count("Write A\nepoch 1") for slide in slides[:2]] == [0, 1]


def test_a_message_that_is_refused_shows_the_reason():
    shown = read_figure(show("gc_pause", "conclusion"))
    assert 'Write "x=1"\nepoch 1' in shown and "Refused\nepoch 2" in shown


def test_a_kind_is_named_again_when_another_role_sends_it():
    assert read_figure(show("abd_write_back", "conclusion")).splitlines().count("Store") == 2


def test_acknowledgements_recede_in_a_long_run_unless_its_words_name_them():
    run = record("registers/abd_mwmr", *PUTS, servers=3)
    plain = draw_whole(run)
    named = draw_whole(run, "It waits for Stored.")
    assert "Stored" not in read_figure(plain) and "Stored" in read_figure(named)
    assert named.figure.arrows == plain.figure.arrows + 6
    assert len(list_arrows(named)) == len(list_arrows(plain)) == 24


def test_elections_that_fail_are_counted_as_attempts():
    slide = show_whole_run("rf_split_vote")
    assert {"term 1", "term 2", "term 3"} < {*read_figure(slide).splitlines()}
    assert list_shapes(slide, "attempt")


@pytest.mark.parametrize("name", ["gc_pause", "fb_causal_violation"])
def test_no_arrow_passes_through_the_dot_of_another_event(name):
    slide = show(name, "conclusion")
    dots = [shape.outline for shape in list_shapes(slide, "event")]
    distances = [
        abs((dot.x - ax) * (by - ay) - (dot.y - ay) * (bx - ax)) / hypot(bx - ax, by - ay)
        for (ax, ay), (bx, by) in map(list_points, list_shapes(slide, "delivered"))
        for dot in dots
        if min(ay, by) < dot.y < max(ay, by)
    ]
    assert min(distances) > 12


@pytest.mark.parametrize("is_own_step", [False, True])
def test_a_crash_in_mid_step_stands_beside_its_event(tmp_path, is_own_step):
    call = ["ask c1 Deposit amount=10", "deliver Call c1>s"]
    crash = ["crash s after=0"]
    steps = [call, crash] if is_own_step else [call + crash]
    slide = tell(tmp_path, *steps, protocol="rpc")[-1]
    [cross] = [shape.outline for shape in list_shapes(slide, "crash")]
    [dot] = [shape for shape in list_shapes(slide, "event") if shape.outline.y == cross.y]
    assert 0 < cross.x - dot.outline.x <= 30 and not dot.faded
    assert "Result never sent" in read_figure(slide)


def test_an_explanation_of_many_nodes_omits_those_without_a_part():
    run = record("paxos", PROPOSE, "deliver Prepare p1>a1", proposers=3, acceptors=5)
    page = find_cited_page(run, 2, {2}, is_cycle=False)
    slide = frame(draw_cited(run, 88, 900, page=page, cited={2}), 88, 900)
    assert {"p1", "p2", "p3", "a5"} & {*read_figure(slide).splitlines()} == {"p1", "a5"}


def test_the_conclusion_follows_the_last_step():
    *_, step, conclusion = make_deck(scenarios.find("px_happy")).pages
    assert step.step.endswith("of 8") and conclusion.place == "conclusion"


def test_a_traitor_keeps_the_name_of_its_role():
    assert "commander" in read_figure(show("sm1_n3", "conclusion")).splitlines()


@pytest.mark.parametrize(
    ("name", "place", "row", "count"),
    [
        ("cl_money", "conclusion", "Marker", 2),
        ("sm1_n3", "5 of 6", "Order", 4),
        ("wv_majority", "conclusion", "Present none", 2),
        ("px_agent_restart", "1b of 5", "Prepare", 1),
    ],
)
def test_each_fan_of_a_roomy_figure_has_one_label(name, place, row, count):
    assert read_figure(show(name, place)).splitlines().count(row) == count


def test_an_answer_labels_the_earlier_messages_whose_values_it_names():
    slides = list_diagrams(make_deck(scenarios.find("cs_lost_ring")).slides)
    answer = [slide for slide in slides if "(step 3b" in slide.title][-1]
    assert {"p1=lost", "p1=found"} < {*read_figure(answer).splitlines()}


def test_a_named_kind_is_labelled_in_the_past_only_if_it_equals_the_steps_own(tmp_path):
    steps = [
        {"say": "One.", "do": ["fire r0 Timeout", "deliver ViewChange r0>*", "fire r1 Timeout"]},
        {"say": "Each has two ViewChanges.", "do": ["deliver ViewChange r1>*"]},
    ]
    request = {
        "say": "Ask.",
        "do": ["ask c1 Call f=write value=A", "fire c1 Retry", "deliver Request c1>*"],
    }
    slide = make_slides(tmp_path, protocol="pbft", step=[request, *steps])[3]
    assert sum(not arrow.faded for arrow in list_shapes(slide, "delivered")) == 6
    assert read_figure(show("px_duel", "4 of")).splitlines().count("Prepare") == 1


def test_a_past_output_with_a_named_value_keeps_its_label():
    assert "→ Returned found" in read_figure(show("cs_lost_ring", "4b"))


def test_no_message_of_a_small_step_is_routine():
    assert "StateReq" in read_figure(show("3pc_tm_crash_w", "4a"))


def test_a_long_run_shows_what_the_named_replies_report():
    shown = read_figure(show_whole_run("px_most_frequent"))
    assert "accepted (1,p1) A" in shown and "accepted (1,p2) B" in shown


def test_a_late_message_without_effect_shows_only_its_kind():
    shown = read_figure(show("px_unknown_success", "4b"))
    assert "Promise" in shown and "accepted (1,p1) A" not in shown


def test_a_note_beside_a_dot_cuts_no_arrow():
    slide = show("rpc_restart", "1a")
    notes = [shape.outline for shape in list_shapes(slide, "label") if not shape.stroke]
    assert len(notes) == 4
    assert not any(list_covered(Box(r.x, r.y, r.x + r.width, r.y + r.height), slide) for r in notes)


def test_named_messages_in_flight_reach_beyond_all_deliveries():
    slide = show("px_duel", "4 of")
    tips = [list_points(arrow)[-1][0] for arrow in list_shapes(slide, "in-flight")]
    arrivals = [list_points(arrow)[-1][0] for arrow in list_shapes(slide, "delivered")]
    assert len(tips) == 6 and min(tips) > max(arrivals)


def test_a_livelock_is_explained_with_whole_attempts():
    slide = show("px_duel", "why")
    assert {"(3,p2)", "(4,p1)", "(5,p2)"} < {*read_figure(slide).splitlines()}
    assert list_shapes(slide, "attempt")
