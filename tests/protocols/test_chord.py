"""Facts about Chord: where lookups end, what they cost, and what stabilization can repair."""

import pytest

from playground.catalog.scenario import load as load_scenario
from playground.catalog.scenarios import find
from playground.protocol import upon
from playground.session.playback.playback import Playback
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.testing import BadInput
from protocols.substrate.chord import Found, Located, Node, find_rings
from tests.helpers import played, session
from tests.protocols.planting import list_failures

NAME = "substrate/chord"


def look_up(run, pid, key):
    run.execute(f"ask {pid} Lookup key={key}")
    while run.state.flights:
        run.execute("deliver *")
    return run.state.latest[pid].output


def test_every_lookup_returns_the_first_member_at_or_after_the_key() -> None:
    run = session(NAME, {"ring": (1, 3, 4, 6), "joining": (7,), "m": 3})
    owners = ["n1", "n1", "n3", "n3", "n4", "n6", "n6", "n1"]
    for pid in ("n1", "n3", "n4", "n6", "n7"):
        for key in range(-1, 10):
            assert look_up(run, pid, key) == Located(key, owners[key % 8])


@pytest.mark.parametrize("m", [2, 3, 4])
@pytest.mark.parametrize("fingers", [True, False])
def test_the_longest_lookup_on_a_full_ring_takes_log_n_hops_or_n_minus_1(m, fingers) -> None:
    ring = tuple(range(2**m))
    run = session(NAME, {"ring": ring, "joining": (), "m": m, "fingers": fingers})
    assert look_up(run, "n0", 0) == Located(0, "n0")
    assert cost(run.state)["total"] - 1 == (m if fingers else 2**m - 1)


def test_stabilizing_costs_3_messages_or_5_with_a_new_successor() -> None:
    def count(*lines):
        before = cost(run.state)["total"]
        for line in lines:
            run.execute(line)
        while run.state.flights:
            run.execute("deliver *")
        return cost(run.state)["total"] - before

    run = session(NAME)
    count("ask n5 Join")
    assert [count("fire n5 Stabilize"), count("fire n0 Stabilize")] == [3, 5]


def test_fix_fingers_fills_the_table_of_a_new_member() -> None:
    run = played(NAME, "ask n21 Join", "finish")
    for _ in range(6):
        run.execute("fire n21 FixFingers")
        while run.state.flights:
            run.execute("deliver *")
    fingers = {22: "n40", 23: "n40", 25: "n40", 29: "n40", 37: "n40", 53: "n0"}
    assert run.world.nodes["n21"].fingers == fingers


def test_a_join_at_a_failed_successor_is_retried() -> None:
    lines = "crash n9", "ask n7 Join", "deliver FindSuccessor n7>n0", "deliver Found n0>n7"
    run = played(NAME, *lines, "finish", setup={"ring": (0, 18, 40, 9), "joining": (7,)})
    assert run.world.nodes["n7"].successors == ("n18", "n40")
    assert (run.verdicts()["ideal"], run.outside()) == ("reached", [])


def test_stabilization_never_repairs_a_disordered_ring() -> None:
    playback = Playback(load_scenario(find("chord_disorder")))
    list(playback.play())
    playback.session.execute("finish")
    assert playback.session.world.nodes["n0"].successors == ("n40", "n18")
    assert playback.session.verdicts()["ideal"] in ("blocked", "livelock")


def test_rings_are_found_without_their_appendages() -> None:
    best = {"n1": "n10", "n2": "n1", "n10": "n2", "n3": "n4", "n4": "n4", "n5": None}
    assert find_rings(best) == [["n1", "n10", "n2"], ["n4"]]


@pytest.mark.parametrize(
    ("lines", "outside"),
    [
        (["crash n5", "crash n21", "suspect n0 n5"], []),
        (["crash n5", "crash n9"], ["crash bound"]),
        (["crash n18"], ["crash bound"]),
        (["suspect n0 n18"], ["operator"]),
    ],
)
def test_the_model_has_zaves_assumptions(lines, outside) -> None:
    run = played(NAME, *lines, setup={"joining": (5, 9, 21)})
    assert [o.breach.assumption for o in run.state.outside] == outside


def test_a_ring_broken_by_false_suspicions_is_not_a_bug() -> None:
    lines = "suspect n0 n18", "suspect n18 n40", "suspect n40 n0"
    stabilize = [f"fire {pid} Stabilize" for pid in ("n0", "n18", "n40")]
    run = played(NAME, *lines, *stabilize, "deliver GetState *>*", "deliver State *>*")
    assert (run.verdicts()["one_ordered_ring"], bugs(run.state, run.properties)) == ("violated", [])


@pytest.mark.parametrize(
    "setup", [{"ring": (0, 1)}, {"r": 0}, {"joining": (18,)}, {"joining": (64,)}, {"m": 5}]
)
def test_an_impossible_ring_is_refused(setup) -> None:
    with pytest.raises(BadInput):
        session(NAME, setup)


def test_stabilizing_towards_a_crashed_node_is_no_livelock_before_the_crash_is_reported() -> None:
    setup = {"ring": (0, 18, 40, 9), "joining": (), "m": 6}
    refreshes = ["fire n0 FixFingers", "run fifo 9"] * 14
    assert played(NAME, "crash n9", *refreshes, setup=setup).verdicts()["ideal"] == "open"


def test_the_fingers_are_a_goal_that_outlasts_the_repair_of_the_ring():
    run = played(NAME, "ask n6 Join", "finish", setup={"ring": (0, 1, 3), "joining": (6,), "m": 3})
    assert (run.verdicts()["ideal"], run.verdicts()["fingers_correct"]) == ("reached", "open")
    run.execute("run live 300")
    assert run.verdicts()["fingers_correct"] == "reached"
    assert run.world.nodes["n3"].fingers == {4: "n6", 5: "n6", 7: "n0"}


# ---- planted changes


class KeepsResult(Node):
    @upon(Found)
    def use_result(self, src: str, key: int, node: str) -> None:
        self.pending -= {key}
        super().use_result(src, key, node)


def test_a_lookup_that_ends_without_a_result_is_noticed() -> None:
    assert list_failures(NAME, KeepsResult, "ask n0 Lookup key=20; run fifo 10") == {"answered"}
