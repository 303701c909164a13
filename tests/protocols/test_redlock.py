"""Redlock: costs, validity times and restarts."""

from fractions import Fraction

import pytest

from playground.session.state import cost
from playground.testing import fuzz, load
from protocols.leases import redlock
from tests.helpers import played
from tests.protocols.planting import list_failures, list_mechanisms

NAME = "leases/redlock"


def acquire(client):
    return [f"ask {client} Acquire", f"deliver Set {client}>*", f"deliver * *>{client}"]


@pytest.mark.parametrize("fsync", [False, True])
@pytest.mark.parametrize("n", [1, 3, 5])
def test_a_lock_takes_two_messages_per_master_and_its_release_one(n, fsync):
    run = played(NAME, *acquire("c1"), setup={"n": n, "fsync": fsync})
    spent = cost(run.state)
    assert (spent["total"], spent["delays"], spent["stable_writes"]) == (2 * n, 2, n * fsync)
    run.execute("ask c1 Release")
    assert cost(run.state)["total"] == 3 * n


def test_a_released_lock_is_free_at_once():
    run = played(NAME, *acquire("c1"), "ask c1 Release", "deliver Unlock c1>*", *acquire("c2"))
    assert (run.world.nodes["c1"].validity, run.world.nodes["c2"].validity) == (None, 10)


def test_the_validity_time_allows_for_the_declared_drift():
    run = played(NAME, *acquire("c1"), setup={"rho": Fraction(1, 4)})
    assert run.world.nodes["c1"].validity == 6


def test_a_majority_that_arrives_after_the_validity_time_is_no_lock():
    lines = ["ask c1 Acquire", "deliver Set c1>*", "advance 4", "deliver Ok *>c1"]
    run = played(NAME, *lines, setup={"rho": Fraction(1, 2)})
    assert run.world.nodes["c1"].validity is None


@pytest.mark.parametrize(("wait", "serves"), [(9, False), (10, True)])
def test_a_restarted_master_is_unavailable_for_one_ttl(wait, serves):
    lines = ["crash r1", "recover r1", f"advance {wait}", "ask c1 Acquire", "deliver Set c1>r1"]
    assert (played(NAME, *lines).world.nodes["r1"].key is not None) == serves


def test_clients_that_split_the_masters_both_get_their_turn():
    asks = ["crash r3", "ask c1 Acquire", "ask c2 Acquire"]
    run = played(NAME, *asks, "deliver Set c1>r1", "deliver Set c2>r2", "finish")
    assert run.verdicts()["served"] == "reached"


@pytest.mark.slow
def test_the_fuzzer_finds_the_bug_of_the_course():
    with pytest.raises(AssertionError, match="one_holder"):
        fuzz(load(NAME), setup={"bug": "immediate_restart"}, steps=100_000).check()


class ReportsNothing(redlock.Client):
    def output(self, output):
        pass


class ReportsAtOnce(redlock.Client):
    def acquire(self):
        super().acquire()
        self.output(redlock.Acquired())


class KeepsItsTimeout(redlock.Client):
    def cancel_timer(self, timer):
        pass


class CountsFromTheReply(redlock.Client):
    def count_grant(self, src, value):
        if self.started is not None:
            self.started = self.local_time()
        super().count_grant(src, value)


SLOW_GRANT = "ask c1 Acquire; deliver Set c1>*; advance 2; deliver Ok *>c1"


@pytest.mark.parametrize(
    ("wrong", "script", "name"),
    [
        (ReportsNothing, SLOW_GRANT, "outputs_faithful"),
        (ReportsAtOnce, "ask c1 Acquire", "outputs_faithful"),
        (KeepsItsTimeout, f"{SLOW_GRANT}; run fifo 3", "outputs_faithful"),
        (CountsFromTheReply, SLOW_GRANT, "validity_bounded"),
    ],
)
def test_a_planted_mistake_is_noticed(wrong, script, name):
    assert list_failures(NAME, wrong, script) == {name}


def test_the_checks_of_the_mechanism_spare_another_design():
    assert "validity_bounded" in list_mechanisms("redlock", CountsFromTheReply, SLOW_GRANT)
