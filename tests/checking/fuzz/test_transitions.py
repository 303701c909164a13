"""The fuzzer's direct transitions equal those of the core, and its caches are bounded."""

from contextlib import suppress

import pytest

from playground.catalog.catalog import names
from playground.checking.fuzz.batches import fuzzer_for
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs import runner, safety, transitions
from playground.checking.model_checker.random_runs.tally import Tally
from tests.helpers import session
from tests.sweeps import sweep


def take_steps(name, steps):
    fuzzer, tally = fuzzer_for(session(name), Scope()), Tally()

    def poll():
        if tally.effort.steps + tally.effort.runs >= steps:
            raise Stopped

    with suppress(Stopped):
        fuzzer.run_batch(0, 1, tally, poll)
    return fuzzer.runner.behaviour, tally


@pytest.mark.parametrize(
    "name",
    sweep(names(), also="ben_or buffers flood_set primary_backup shared_registers sm token_mutex"),
)
def test_every_transition_of_a_batch_equals_that_of_the_core(name):
    fast, _ = take_steps(name, 300)
    core = Behaviour(fast.start)
    for i, table in enumerate(fast._reactions):
        for (body, action, now), got in table.items():
            expected = core.react(i, core.body_id(i, fast.bodies[i][body]), action, now)
            assert fast.bodies[i][got.body] == core.bodies[i][expected.body]
            assert got[1:] == expected[1:]
    assert core.calls > 0


def test_small_caches_change_no_run(monkeypatch):
    roomy, expected = take_steps("raft", 1_000)
    monkeypatch.setattr(transitions, "MAX_CACHED_REACTIONS", 50)
    monkeypatch.setattr(runner, "MAX_CACHED", 5)
    monkeypatch.setattr(safety, "MAX_CACHED_VERDICTS", 5)
    tight, tally = take_steps("raft", 1_000)
    assert (tally.effort, tight.bodies) == (expected.effort, roomy.bodies)
    assert sum(map(len, tight._reactions)) <= 50 < sum(map(len, roomy._reactions))
