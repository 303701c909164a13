"""`search`, `fuzz`, `play` and `why` agree on whether a generated protocol misses its goal."""

import pytest

from playground.search import Bounds, Faults, search
from playground.session.session import Session
from playground.testing import fuzz, replay
from playground.why import explain
from tests.checking.fuzz.gathering import Gathering
from tests.sweeps import slow_unless

STUCK = ("blocked", "livelock")


def search_goal(protocol, drawn, properties=None):
    crashes = int(drawn.crashes)
    faults = Faults(drops=int(drawn.network == "lossy"), crashes=crashes, recoveries=crashes)
    return search(protocol, properties, faults, Bounds(states=1_000))


def assert_stuck(protocol, trace):
    session = Session(protocol)
    for line in trace:
        session.execute(line)
    verdict = session.verdicts()["released"]
    assert verdict in STUCK and session.outside() == []
    assert explain(session).verdict == verdict
    return session


@pytest.mark.parametrize("seed", [slow_unless(seed < 15, seed) for seed in range(30)])
def test_all_commands_agree_on_a_generated_protocol(tmp_path, seed):
    drawn = Gathering.draw(seed)
    protocol = drawn.load(tmp_path)
    hangs = drawn.network == "lossy" or (drawn.flaw != "none" and drawn.poll != "recheck")
    result = fuzz(protocol, 3_000, seed=seed)
    assert (search_goal(protocol, drawn).violation is not None) == hangs
    assert (result.violation is not None) == hangs
    assert all(note.reason == "other_inputs" for note in result.goal_notes)  # as for a lone Join
    if hangs:
        assert result.violation.kind == "dead_end" and result.violation.blame.bug
        session = assert_stuck(protocol, result.violation.trace)
        named = search(session.world, session.properties, Faults(), Bounds(states=1_000))
        assert named.violation.is_dead_end and named.violation.trace == ()


@pytest.mark.parametrize("network", ["async", "rounds"])
def test_a_request_that_a_crash_loses_is_mentioned_by_search_and_fuzz(tmp_path, network):
    drawn = Gathering(flaw="none", network=network, crashes=True)
    protocol = drawn.load(tmp_path)
    searched = search_goal(protocol, drawn)
    assert searched.violation is None and searched.not_promised
    (note,) = fuzz(protocol, 6_000).check().goal_notes
    assert note.reason == "failed_node"
    assert_stuck(protocol, note.run.trace)
    assert replay(protocol, [*note.run.trace, *note.sequel]).verdicts["released"] == "reached"
