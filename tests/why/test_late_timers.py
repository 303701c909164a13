"""An explanation names the late timers that a failure needs, although they are no faults."""

from playground.session.session import Session
from playground.testing import load
from playground.why import explain

SLOTS = load("../checking/slots.py", __file__)
HEADING = "This schedule needs a late timer, which unbounded delays allow:"


def play(script, **setup):
    session = Session(SLOTS, {"bounded": False, **setup})
    for line in script.split("; "):
        session.execute(line)
    return session


def test_a_timer_that_never_fires_is_named_at_the_event_that_makes_it_late():
    lines = explain(play("advance 6; fire p1 Open; advance 6; fire p2 Open")).lines
    assert lines[-2] == HEADING and "This run has no faults." not in lines
    assert lines[-1].strip() == "3  time passes although p1's timer Close is due at 9"
    on_time = play("advance 6; fire p1 Open; advance 3; fire p1 Close; advance 3; fire p2 Open")
    assert not on_time.state.broken


def test_only_the_timer_that_matters_is_named():
    lines = explain(play("advance 13; fire p1 Open; fire p2 Open")).lines
    assert lines[-2] == HEADING and "p1's timer Open is due at 6" in lines[-1]


def test_a_late_timer_is_named_beside_a_fault():
    script = "clock p2 offset=1; advance 6; fire p1 Open; advance 5; fire p2 Open"
    lines = explain(play(script)).lines
    assert "This schedule needs its one fault:" in lines and HEADING in lines


def test_a_failure_that_happens_with_punctual_timers_too_names_none():
    lines = explain(play("advance 7; fire p1 Open; advance 5; fire p2 Open", guard=-1)).lines
    assert "This run has no faults." in lines and HEADING not in lines
