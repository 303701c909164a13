"""Facts about chain replication: its costs, and failover at every moment of an update."""

from itertools import permutations

import pytest

from playground.checking.model_checker.liveness.livelock import find_livelock
from playground.checking.model_checker.result import Bounds
from playground.core import Ask
from playground.protocol.detector import Accuse
from playground.protocol.registers import Returned
from playground.session.state import cost
from playground.session.verdicts import bugs
from tests.helpers import played

NAME = "replication/chain_replication"


@pytest.mark.parametrize("servers", [1, 2, 3, 5])
def test_an_update_passes_every_server_and_a_query_only_the_tail(servers) -> None:
    for request, expected in (("Write value=A", (2 * servers, servers + 1)), ("Read", (2, 2))):
        run = played(NAME, f"ask c1 {request}", "finish", setup={"servers": servers})
        assert (cost(run.state)["total"], cost(run.state)["delays"]) == expected


@pytest.mark.parametrize(("first", "second"), [*permutations(["s1", "s2", "s3"], 2)])
def test_a_write_takes_effect_once_whenever_two_of_three_servers_crash(first, second) -> None:
    for steps in range(1, 6):
        for gap in (0, 2):
            run = played(NAME, "ask c1 Write value=A", f"run fifo {steps}")
            for line in (f"crash {first}", f"suspect m {first}", *["run fifo 1"] * gap):
                run.execute(line)
            for line in (f"crash {second}", "finish", "ask c2 Read", "finish"):
                run.execute(line)
            [last] = (run.world.nodes[s] for s in {"s1", "s2", "s3"} - {first, second})
            assert (len(last.history), last.acked) == (1, 1)
            assert run.state.latest["c2"].output == Returned("A")
            assert run.verdicts()["answered"] == "reached"
            assert run.outside() == bugs(run.state, run.properties) == []


def test_a_late_retry_does_not_overwrite_a_newer_value() -> None:
    first = "ask c1 Write value=A", "deliver m1", "fire c1 Retry", "hold Update c1>s1"
    second = "ask c2 Write value=B", "deliver Update c2>s1"
    run = played(NAME, *first, *second, "finish", "ask c2 Read", "finish")
    assert run.state.latest["c2"].output == Returned("B")


def test_only_the_missing_updates_are_resent() -> None:
    first = "ask c1 Write value=A", "deliver m1", "deliver Forward s1>s2", "deliver Forward s2>s3"
    second = "ask c2 Write value=B", "deliver Update c2>s1", "crash s2", "suspect m s2"
    failover = "deliver NewPredecessor m>s3", "deliver Received s3>m", "deliver NewSuccessor m>s1"
    run = played(NAME, *first, *second, *failover)
    sent = [f.envelope for f in run.state.in_flight()]
    assert [e.message.sn for e in sent if (e.src, e.dst) == ("s1", "s3")] == [2]


CRASHED = "ask c1 Write value=A", "deliver Update c1>s1", "crash s2"


def test_a_goal_that_waits_for_the_report_of_a_crash_is_open() -> None:
    assert played(NAME, *CRASHED).verdicts()["answered"] == "open"
    assert played(NAME, *CRASHED, setup={"bug": "no_resend"}).verdicts()["answered"] == "blocked"


@pytest.mark.parametrize(("setup", "is_livelock"), [({}, False), ({"bug": "no_resend"}, True)])
def test_a_livelock_counts_only_once_the_crash_has_been_reported(setup, is_livelock) -> None:
    run = played(NAME, *CRASHED, setup=setup)
    [goal] = (p for p in run.properties if p.name == "answered")
    found = find_livelock(run.world, goal, Bounds(depth=40, seconds=None), walks=10)
    assert (found is not None) == is_livelock
    assert found is None or Ask("m", Accuse("s2")) in found.trace
