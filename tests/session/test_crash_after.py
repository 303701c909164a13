"""`crash c after=N` cuts short the event that docs/scenarios.md names."""

import pytest

from playground.catalog import catalog
from playground.session.session import Session

VOTING = "ask c Begin; deliver PREPARE c>*"
DECIDED = f"{VOTING}; deliver VOTE *>c"


def run(lines):
    session = Session(catalog.load("commit/two_phase_commit"))
    for line in lines.split("; "):
        session.execute(line)
    return session


def list_last_outputs(session):
    envelopes = [flight.envelope for flight in session.state.in_flight()]
    return [each.dst for each in envelopes if type(each.message).__name__ == "Decision"]


@pytest.mark.parametrize(
    ("after", "logged", "told"),
    [
        (0, "BEGIN", []),
        (1, "COMMIT", []),
        (3, "COMMIT", []),
        (4, "COMMIT", ["p1"]),
        (99, "COMMIT", ["p1", "p2", "p3"]),
    ],
)
def test_the_last_event_is_cut_short_if_the_node_ran_in_it(after, logged, told):
    session = run(f"{DECIDED}; crash c after={after}")
    assert "c" in session.world.down
    assert session.world.nodes["c"].log[-1] == logged
    assert list_last_outputs(session) == told


@pytest.mark.parametrize(
    "before", [VOTING, f"{DECIDED}; drop Decision c>p3", f"{DECIDED}; crash c; recover c"]
)
def test_after_any_other_event_the_node_stays_up_until_its_next(before):
    session = run(f"{before}; crash c after=0")
    assert not session.world.down and session.world.crash_points == {"c": 0}


def test_the_next_event_is_cut_short_even_if_it_has_fewer_effects():
    session = run(f"{VOTING}; crash c after=4; deliver VOTE *>c")
    assert "c" in session.world.down
    assert session.world.nodes["c"].log == ("BEGIN",)
