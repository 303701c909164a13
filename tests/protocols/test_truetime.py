"""Facts about TrueTime's timestamps and commit wait."""

from fractions import Fraction
from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from playground.session.state import cost
from playground.text.errors import BadInput
from protocols.timing.truetime import (
    Committed,
    Read,
    Shard,
    Snapshot,
    Transaction,
    Version,
    find_inversion,
)
from tests.helpers import playback, played
from tests.protocols.planting import list_failures

X_THEN_Y = "ask c1 Write key=x value=1 then Write key=y value=2"


@pytest.mark.parametrize("epsilon", [0, 1, 7])
def test_commit_wait_lasts_until_twice_epsilon_has_passed(epsilon):
    lines = ["ask c1 Write key=x value=1", "deliver *"]
    run = played("truetime", *lines, setup={"epsilon": epsilon, "skew": 0})
    assert run.world.time.next() == 2 * epsilon + 1
    run.execute("finish")
    assert (cost(run.state)["total"], cost(run.state)["stable_writes"]) == (2, 1)


def test_a_timer_that_fires_early_does_not_end_the_commit_wait():
    lines = ["ask c1 Write key=x value=1", "deliver *", "advance 8", "fire s1 CommitWait"]
    assert not played("truetime", *lines).state.flights


@pytest.mark.parametrize(("behind", "verdict"), [(0, "holds"), (1, "violated")])
def test_external_consistency_holds_up_to_the_clock_bound_and_no_further(behind, verdict):
    run = played("truetime", f"clock s2 offset={-behind}", X_THEN_Y, "finish", setup={"skew": 4})
    assert run.verdicts()["externally_consistent"] == verdict


def test_writes_at_the_same_instant_get_increasing_timestamps():
    writes = ["ask c1 Write key=x value=1", "ask c2 Write key=x value=2"]
    run = played("truetime", *writes, "deliver *", "finish")
    assert [run.world.nodes[pid].timestamp for pid in ("c1", "c2")] == [7, 8]


def test_a_write_gets_a_timestamp_above_an_earlier_read():
    run = played("truetime", "ask c2 Read", "finish", "ask c1 Write key=y value=1", "finish")
    assert [run.world.nodes[pid].timestamp for pid in ("c2", "c1")] == [4, 5]


def test_a_read_at_the_timestamp_of_a_committing_write_waits_for_it():
    write = ["ask c1 Write key=x value=1", "deliver *"]
    run = played("truetime", *write, "ask c2 Read", "deliver ReadReq c2>s1", setup={"skew": 0})
    assert run.world.nodes["s1"].readers
    run.execute("finish")
    assert run.world.nodes["c2"].values == {"x": 1, "y": 0}


def test_a_skew_beyond_epsilon_is_refused():
    with pytest.raises(BadInput, match="skew <= epsilon"):
        played("truetime", setup={"skew": 5})


@pytest.mark.parametrize(
    ("lines", "inside"),
    [
        (["clock c2 offset=-4"], True),
        (["clock c2 offset=-5"], False),
        (["clock s1 offset=-7"], True),  # it starts 3 ahead
        (["clock s1 offset=2"], False),
        (["clock c1 offset=3", "clock c1 offset=3"], False),
        (["clock c1 rate=1.1", "advance 40"], True),
        (["clock c1 rate=1.1", "advance 41"], False),
    ],
)
def test_a_clock_is_inside_the_model_while_it_is_within_epsilon(lines, inside):
    assert (played("truetime", *lines).outside() == []) == inside


def test_a_run_saved_when_any_jump_left_the_model_still_passes():
    lesson = playback(
        'title = "t"\nprotocol = "timing/truetime"\n[[step]]\ndo = ["clock c2 offset=-3"]\n'
        '[end]\noutside = ["drift"]'
    )
    list(lesson.play())
    assert all(each.ok for each in lesson.end()) and lesson.warnings()


# ---- planted changes


class ReadsInitialValue(Shard):
    def value_at(self, timestamp):
        return 0


class InventsVersion(Shard):
    def start(self):
        self.versions = (Version(0, 9),)


@pytest.mark.parametrize(
    ("wrong", "name"), [(ReadsInitialValue, "snapshot_reads"), (InventsVersion, "results_correct")]
)
def test_a_read_that_misses_or_invents_a_write_is_noticed(wrong, name):
    script = "ask c1 Write key=x value=1 then Read; finish"
    assert list_failures("truetime", wrong, script) == {name}


@given(st.randoms())
def test_the_first_inversion_is_that_of_the_definition(random):
    transactions = []
    for start in range(0, 12, 2):
        timestamp = Fraction(start + random.randint(-3, 3))
        result = random.choice([Committed(timestamp), Snapshot(timestamp, 0, 0), None])
        end = start + random.choice([1, 3]) if result else None
        transactions.append(Transaction("c", Read(), start, end, result))
    inversions = (
        (first, second)
        for first, second in product(transactions, repeat=2)
        if isinstance(first.result, Committed) and second.result and first.end < second.start
        if second.result.timestamp <= first.result.timestamp
    )
    assert find_inversion(transactions) == next(inversions, None)
