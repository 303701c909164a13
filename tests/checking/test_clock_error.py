"""Searches and random runs take clocks to the ends of `clock_error`, and no further."""

import pytest

from playground.core import SetClock, begin
from playground.protocol import Instant
from playground.testing import Faults, check_run, fuzz, load, replay, search
from tests.checking import slots
from tests.cli.conftest import cli as cli

SLOTS = load("slots.py", __file__)
SETUPS = [{}, {"drifts": True}, {"ahead": 1}, {"ahead": -1, "drifts": True}]


@pytest.mark.parametrize("setup", SETUPS, ids=str)
def test_the_fuzzer_finds_a_collision_that_needs_both_ends(setup):
    found = fuzz(SLOTS, 3_000, setup=setup | {"guard": 2}).violation
    again = replay(SLOTS, found.trace, setup | {"guard": 2})
    assert "no_collision" in again.bugs and again.outside == []
    with pytest.raises(AssertionError, match="The saved run still fails"):
        check_run(SLOTS, found.trace, setup | {"guard": 2}, "no_collision")


@pytest.mark.parametrize("setup", SETUPS, ids=str)
def test_the_fuzzer_passes_a_guard_that_covers_the_error(setup):
    assert fuzz(SLOTS, 3_000, setup=setup).violation is None


@pytest.mark.parametrize("walks", [0, 200])
@pytest.mark.parametrize("setup", SETUPS, ids=str)
def test_drifts_are_jumps_within_the_error(setup, walks):
    faults = Faults(drifts=2, until=Instant(60))
    assert search(SLOTS, None, faults, setup=setup, walks=walks).violation is None
    found = search(SLOTS, None, faults, setup=setup | {"guard": 2}, walks=walks).violation
    assert found and not found.outside


def test_auto_raises_the_jumps():
    found = search(SLOTS, setup={"guard": 2}, auto=True).violation
    assert sum(isinstance(action, SetClock) for action in found.trace) == 2


@pytest.mark.parametrize(("drifts", "bound"), [(0, "no clock jumps"), (1, "1 clock jump")])
def test_a_complete_search_names_its_bound_on_jumps(drifts, bound):
    result = search(SLOTS, None, Faults(drifts=drifts, until=Instant(30)), setup={"guard": 2})
    assert result.complete and bound in result.untried


def test_clocks_with_the_same_error_are_equal_whenever_they_got_it():
    nodes = slots.setup()
    time = begin(nodes, slots.model(nodes)).time
    early = time.adjust("p1", None, Instant(1), strobe=False).advance(Instant(2))
    assert early == time.advance(Instant(2)).adjust("p1", None, Instant(1), strobe=False)


def test_an_impossible_condition_is_followed_by_a_search_with_a_jump(cli):
    ran = cli("search", slots.__file__, "--way", "no_collision violated", "--horizon", "20")
    assert ran.out.startswith("Impossible") and "--drifts 1\n" in ran.out
