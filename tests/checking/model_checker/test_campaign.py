"""The campaign loop gives one result, whichever batch ends first."""

from math import inf

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs import campaign
from playground.checking.model_checker.random_runs.campaign import (
    Budget,
    Campaign,
    Report,
    run_within,
)
from playground.checking.model_checker.random_runs.tally import Failure, Tally


class Counting:
    """Batches of 10 steps. `failures` gives the kind of failure at the fifth step of some."""

    def __init__(self, failures):
        self.failures = failures

    def count_steps(self, number):
        return 10

    def run_batch(self, number, tally, poll):
        while tally.effort.steps < 10 and not tally.has_found("safety"):
            poll()
            tally.effort.steps += 1
            if tally.effort.steps == 5 and number in self.failures:
                tally.note(Failure(self.failures[number], str(number), (None,) * 3))

    def reduce(self, failure):
        return Shortening(failure.name)


class Shortening:
    def __init__(self, name):
        self.name, self.length = name, 3

    def shrink(self, poll):
        while self.length > 1:
            poll()
            self.length -= 1
            yield self.length

    def confirm(self, minimal):
        return self.name, self.length, minimal


class Unpunctual:
    """Workers that finish their batches in random order."""

    def __init__(self, sampler, size, is_local, random):
        self.sampler, self.size, self.is_local, self.random = sampler, size, is_local, random
        self.batches = []

    def has_room(self):
        return len(self.batches) < self.size - self.is_local

    def submit(self, batch):
        self.batches.append(batch)

    def collect(self, last, is_final):
        self.batches = [batch for batch in self.batches if batch.number <= last]
        if not self.batches or self.random.random() < 0.9:
            return []
        batch, tally = self.batches.pop(self.random.randrange(len(self.batches))), Tally()
        run_within(self.sampler, batch, tally, lambda: None)
        return [Report(batch.number, tally, True)]


def conclude(sampler, budget, workers=None, progress=lambda _: None):
    run = Campaign(sampler, budget, progress)
    run.sample(workers)
    return run.conclude(), run.tally.effort.steps, run.stopped


@given(
    st.dictionaries(st.integers(0, 8), st.sampled_from(["safety", "exception", "liveness"])),
    st.integers(1, 95),
    st.integers(2, 5),
    st.booleans(),
    st.randoms(use_true_random=True),
)
def test_workers_change_nothing(failures, steps, size, is_local, random):
    sampler, budget = Counting(failures), Budget(inf, steps)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(campaign, "IDLE_SECONDS", 0)
        shared = conclude(sampler, budget, Unpunctual(sampler, size, is_local, random))
    assert shared == conclude(sampler, budget)


@pytest.mark.parametrize(
    ("failures", "expected"),
    [
        ({}, (None, 37, "steps")),
        ({1: "liveness", 2: "safety", 3: "safety"}, (("2", 1, True), 25, None)),
        ({1: "liveness", 2: "exception"}, (("2", 1, True), 37, "steps")),
        ({0: "exception", 1: "safety"}, (("0", 1, True), 10, None)),
    ],
)
def test_only_a_violation_or_an_early_exception_ends_the_search(failures, expected):
    assert conclude(Counting(failures), Budget(inf, 37)) == expected


def test_a_failure_is_confirmed_although_shrinking_was_interrupted():
    def interrupt(status):
        if status.shrinking == 2:
            raise Stopped

    found, *_ = conclude(Counting({0: "safety"}), Budget(), progress=interrupt)
    assert found == ("0", 2, False)
