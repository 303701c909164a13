"""Facts about Cristian's algorithm and NTP."""

from fractions import Fraction

import pytest

from playground.core.errors import NotEnabled
from playground.core.step import begin
from playground.protocol import Model
from playground.session.state import cost
from protocols.timing import cristian, ntp
from protocols.timing._clock_reading import measure_error
from protocols.timing.cristian import Server
from tests.helpers import played
from tests.protocols.planting import list_failures


def exchange(name, there, back):
    processing = ["advance 2", "fire s Transmit"] if name == "ntp" else []
    there, back = ([f"advance {delay}"] * bool(delay) for delay in (there, back))
    return ["ask c1 Sync", *there, "deliver *", *processing, *back, "deliver *"]


def measure(run):
    return measure_error(run.world, run.world.nodes["c1"])


@pytest.mark.parametrize("name", ["cristian", "ntp"])
@pytest.mark.parametrize(("there", "back"), [(0, 0), (3, 3), (10, 0), (0, 7), (2, 5)])
def test_the_error_is_half_the_asymmetry_and_the_bound_half_the_delay(name, there, back):
    run = played(name, *exchange(name, there, back))
    assert measure(run) == (Fraction(there - back, 2), Fraction(there + back, 2))
    assert (cost(run.state)["total"], run.outside()) == (2, [])


def test_cristian_discards_a_round_trip_beyond_the_timeout():
    assert measure(played("cristian", *exchange("cristian", 5, 6))) is None


def test_the_worst_drift_during_and_after_a_reading_reaches_cristians_bound():
    drift = ["clock c1 rate=0.8", "clock s rate=1.2"]
    run = played("cristian", *drift, *exchange("cristian", 0, 5), "advance 10", setup={"rho": 0.2})
    assert (measure(run), run.outside()) == ((-7, 7), [])


@pytest.mark.parametrize(("slow_samples", "bound"), [(7, 1), (8, 3)])
def test_the_clock_filter_keeps_the_best_of_eight_samples(slow_samples, bound):
    run = played("ntp", *exchange("ntp", 1, 1), *exchange("ntp", 5, 1) * slow_samples)
    assert measure(run)[1] == bound


def test_ntp_takes_no_sample_from_a_replayed_reply():
    run = played("ntp", *exchange("ntp", 1, 1), "replay m2", "deliver *")
    assert len(run.world.nodes["c1"].samples) == 1


def test_only_a_timed_model_has_clock_offsets():
    with pytest.raises(ValueError, match="offsets need clocks"):
        Model(offsets={"p1": 3})


def test_an_offset_for_an_unknown_node_is_refused():
    with pytest.raises(NotEnabled, match="unknown node 'p1' in offsets; choose from s"):
        begin([Server("s")], Model(timing="timed", offsets={"p1": 3}))


@pytest.mark.parametrize("name", ["cristian", "ntp"])
def test_a_client_whose_clock_is_ahead_finds_a_negative_offset(name):
    run = played(name, "ask c1 Sync", "finish", setup={"behind": -50})
    assert (run.world.nodes["c1"].offset, run.outside()) == (-50, [])
    assert set(run.verdicts().values()) == {"holds", "reached"}


# ---- planted changes


@pytest.mark.parametrize(("name", "client"), [("cristian", cristian.Client), ("ntp", ntp.Client)])
def test_a_bound_above_half_the_round_trip_is_noticed(name, client):
    class Vague(client):
        def error_bound(self, now):
            return super().error_bound(now) + 1

    assert list_failures(name, Vague, "ask c1 Sync; advance 2; finish") == {"precise"}
