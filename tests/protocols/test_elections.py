"""Facts about elections: who wins, what it costs, and what a search says of them."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.result import Bounds
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.protocol import Role, upon
from playground.protocol.election import Elected
from playground.session.state import cost
from playground.text.errors import BadInput
from protocols.coordination import anonymous_ring, bully, leader_by_consensus, ring_lcr
from tests.helpers import played, session
from tests.protocols.planting import list_mechanisms, notice, play_planted

RING, BULLY, ANONYMOUS = (
    "coordination/ring_lcr",
    "coordination/bully",
    "coordination/anonymous_ring",
)


def elect(who: range) -> list[str]:
    return [f"ask p{number} Elect" for number in who]


@pytest.mark.parametrize("n", [2, 3, 5, 9])
def test_the_order_of_the_ring_decides_what_an_election_costs(n: int) -> None:
    for numbers, messages in ((range(1, n + 1), 2 * n - 1), (range(n, 0, -1), n * (n + 1) // 2)):
        run = played(RING, *elect(range(1, n + 1)), "finish", setup={"numbers": tuple(numbers)})
        assert cost(run.state)["messages"] == {"Election": messages, "Leader": n}


@settings(max_examples=13, deadline=None)
@given(st.permutations(range(1, 6)), st.integers(1, 5), st.integers(0, 1000))
def test_the_highest_wins_whoever_begins(numbers: list[int], first: int, seed: int) -> None:
    setup = {"numbers": tuple(numbers)}
    run = played(RING, f"ask p{first} Elect", f"seed {seed} random 10", "finish", setup=setup)
    assert {node.leader for node in run.world.nodes.values()} == {f"p{numbers.index(5) + 1}"}  # type: ignore[attr-defined]


@pytest.mark.parametrize("n", [2, 4, 7])
def test_the_bully_costs_least_if_the_highest_begins(n: int) -> None:
    assert (
        cost(played(BULLY, *elect(range(n, n + 1)), "finish", setup={"n": n}).state)["total"]
        == n - 1
    )
    lowest = played(BULLY, *elect(range(1, 2)), "finish", setup={"n": n})
    assert cost(lowest.state)["messages"]["Election"] == n * (n - 1) // 2
    assert set(lowest.verdicts().values()) == {"holds", "reached"}


@pytest.mark.parametrize("who", [1, 2, 3])
def test_the_next_highest_follows_a_bully_that_crashed(who: int) -> None:
    lines = ["ask p1 Elect", "finish", "crash p4", f"ask p{who} Elect", "finish"]
    run = played(BULLY, *lines, setup={"n": 4})
    assert [vars(node)["leader"] for node in run.world.nodes.values()] == ["p3"] * 3 + [None]


def test_no_two_processes_of_a_ring_have_the_same_number() -> None:
    with pytest.raises(BadInput, match="same number"):
        session(RING, {"numbers": (3, 3)})


@pytest.mark.parametrize(
    ("protocol", "setup", "lines", "options", "states"),
    [
        (RING, {"n": 4}, ["p1 Elect", "p2 Elect", "p3 Elect", "p4 Elect"], {}, 404),
        (BULLY, {"n": 3}, ["p1 Elect"], {"crashes": 1, "horizon": 5}, 10477),
        (ANONYMOUS, {"n": 2, "coins": True}, [], {"depth": 30}, 173),
        pytest.param(
            ANONYMOUS, {"n": 3, "coins": True}, [], {"depth": 40}, 4744, marks=pytest.mark.slow
        ),
    ],
)
def test_there_is_never_more_than_one_leader(
    protocol: str, setup: dict[str, Any], lines: list[str], options: dict[str, Any], states: int
) -> None:
    run = session(protocol, setup)
    depth = options.pop("depth", None)
    found = find_violation(
        run, SearchOptions(asks=parse_inputs(run, lines), bounds=Bounds(depth=depth), **options)
    ).result
    assert found.violation is None and found.states == states


def test_with_coins_a_leader_is_found_soon() -> None:
    phases = []
    for seed in range(10):
        run = played(ANONYMOUS, f"seed {seed} random 200", setup={"n": 4, "coins": True})
        [leader] = [node for node in run.world.nodes.values() if node.leader]  # type: ignore[attr-defined]
        phases.append(leader.lot[0])  # type: ignore[attr-defined]
    assert min(phases) == 1 < max(phases) < 10


@pytest.mark.parametrize(
    "stale", [("ask p3 Elect",), ("ask p1 Elect", "deliver Election p1>p3")], ids=["COORD", "OK"]
)
def test_messages_of_a_crashed_bully_do_not_end_a_later_election(stale):
    later = "ask p1 Elect", "deliver Election p1>p2", "deliver Ok p2>p1"
    run = played("coordination/bully", *stale, "crash p3", *later, "finish")
    assert [run.world.nodes[pid].leader for pid in ("p1", "p2")] == ["p2", "p2"]


def without_outputs(role: type[Role]) -> type[Role]:
    return type("Mute", (role,), {"output": lambda self, output: None})


@pytest.mark.parametrize(
    ("module", "script", "goal"),
    [
        (ring_lcr, "ask p1 Elect; finish", "elected"),
        (bully, "ask p1 Elect; finish", "elected"),
        (leader_by_consensus, "ask p1 Elect; finish", "elected"),
        (anonymous_ring, "seed 1 random 200", "chosen"),
    ],
)
def test_an_election_ends_only_when_its_result_is_output(module, script, goal):
    name = module.__name__.rpartition(".")[2]
    assert played(name, *script.split("; ")).verdicts()[goal] == "reached"
    assert play_planted(name, without_outputs(module.Process), script).verdicts()[goal] != "reached"


class ReportsItself(leader_by_consensus.Process):
    def output(self, output):
        super().output(Elected(self.pid))


class ReportsTheLowest(ring_lcr.Process):
    def output(self, output):
        super().output(Elected("p1"))


class AlwaysForwards(ring_lcr.Process):
    @upon(ring_lcr.Leader)
    def follow(self, src, pid):
        self.leader = None
        super().follow(src, pid)


class TrustsAnyCoordinator(bully.Process):
    @upon(bully.Coordinator)
    def follow(self, src):
        super().follow(src)
        self.cancel_timer(bully.NoCoordinator())


class OnlyReplies(bully.Process):
    @upon(bully.Election)
    def take_over(self, src):
        self.send(bully.Ok(), to=src)


class WaitsForever(bully.Process):
    @upon(bully.Ok)
    def give_way(self, src):
        self.cancel_timer(bully.NoAnswer())


STALE_COORD = "ask p3 Elect; crash p3; ask p2 Elect; deliver COORD *; finish"


@pytest.mark.parametrize(
    ("name", "wrong", "script", "broken"),
    [
        ("leader_by_consensus", ReportsItself, "ask p1 Elect; finish", "results_correct"),
        (RING, ReportsTheLowest, "ask p1 Elect; finish", "highest_wins"),
        (RING, AlwaysForwards, "ask p1 Elect; run fifo 9", "announcement_ends"),
        (BULLY, TrustsAnyCoordinator, STALE_COORD, "never_stalls"),
        (BULLY, OnlyReplies, "ask p1 Elect; deliver ELECTION p1>p2", "takes_over"),
        (BULLY, WaitsForever, "ask p1 Elect; deliver ELECTION p1>p2; deliver OK *", "takes_over"),
    ],
)
def test_a_planted_mistake_is_noticed(name, wrong, script, broken):
    assert broken in notice(name, wrong, script)


def test_a_bully_that_crashes_after_the_last_call_causes_no_stall():
    run = played(BULLY, "ask p1 Elect", "finish", "crash p3", "finish")
    assert run.verdicts()["never_stalls"] == "holds"


def test_the_checks_of_the_mechanism_spare_another_design():
    script = "ask p1 Elect; deliver ELECTION p1>p2"
    assert "takes_over" in list_mechanisms("bully", OnlyReplies, script)
    script = "ask p1 Elect; run fifo 6"
    assert "takes_over" in list_mechanisms("bully", WaitsForever, script)
    script = "ask p1 Elect; run fifo 9"
    assert "announcement_ends" in list_mechanisms("ring_lcr", AlwaysForwards, script)


def test_a_search_from_the_middle_of_an_election_knows_the_running_timers() -> None:
    run = played("bully", "ask p1 Elect")
    options = SearchOptions(properties=("takes_over",), bounds=Bounds(states=200))
    assert find_violation(run, options).result.violation is None
