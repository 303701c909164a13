"""The sentences for a listener, which the line mode and `play --verbose` share."""

import pytest

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import load
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.views.narration import narrate
from playground.views.spoken.events import tell_event, tell_flights
from playground.views.spoken.pictures import read_pictures
from playground.views.spoken.signs import spell_signs, spell_value


def tell(session, line):
    [(before, record, _)] = session.retrace(session.execute(line))
    return tell_event(record, before)


@pytest.mark.parametrize(
    ("value", "words"),
    [
        ("{4:(2,-)}", "(4 is (2,nothing))"),
        ("-", "nothing"),
        ("{}", "empty"),
        ("(A,)", "(A)"),
        ("-3", "-3"),
        ("{x: -3}", "(x is -3)"),
        ('{x: "a: {-} → b", y: ()}', '(x is "a: {-} → b", y is empty)'),
        ("A₁₂ · 2/2 ✓", "A 12, 2/2 (ok)"),
    ],
)
def test_a_value_is_spelled_out(value, words):
    assert spell_value(value) == words


def test_prose_keeps_its_colons_and_dashes():
    prose = "The delay: (T4 - T1) - (T3 - T2), as in now()."
    assert spell_signs(prose) == prose


def test_an_event_names_its_node_once_and_at_most_three_fields():
    assert tell(Session(load("paxos")), "ask p1 Propose value=A") == (
        "p1 gets the request Propose with value A. "
        "p1 sets round to 1, value to A and n to (1, p1), changes phase, "
        "and sends m1, m2 and m3 to a1, a2 and a3: Prepare (1,p1)."
    )


def test_a_crashed_node_loses_its_volatile_fields():
    session = Session(load("paxos"))
    for line in ("ask p1 Propose value=A", "finish"):
        session.execute(line)
    assert tell(session, "crash a1") == "a1 crashes. a1 loses what it held in learned."


@pytest.mark.parametrize("fault", ["duplicate m2", "replay m2", "edit m2 n=(7,p1)"])
def test_no_node_sends_what_the_network_has_made(fault):
    session = Session(load("paxos"))
    session.execute("ask p1 Propose value=A")
    assert "sends" not in tell(session, fault)
    assert "sends" not in narrate(session.last())


def test_a_broadcast_in_flight_is_one_sentence_unless_its_copies_differ():
    session = Session(load("paxos"))
    for line in ("ask p1 Propose value=A", "crash a3", "duplicate m1"):
        session.execute(line)
    assert [*tell_flights(session.state, session.state.in_flight())] == [
        "m1 and m2 from p1 to a1 and a2: Prepare with n (1, p1).",
        "m3 from p1 to a3: Prepare with n (1, p1). Not deliverable now: a3 is down.",
        "m1' (copy of m1) from p1 to a1: Prepare with n (1, p1).",
    ]


@pytest.mark.parametrize(
    ("name", "row"),
    [
        ("px_happy", "ballot (1,p1): value, A (ok); a1, accepted"),
        ("rf_happy", "p2: slot 1, no-op"),
        ("nk_fork", "fork 1: height 0, branches off; height 1, A1"),
        ("new_then_old", "w1: write A, since 0."),
    ],
)
def test_a_picture_is_read_row_by_row_with_its_headings(name, row):
    playback = Playback(scenario.load(scenarios.find(name)))
    assert [*playback.play()]
    assert row in "\n".join(read_pictures(playback.session))
