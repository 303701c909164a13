"""Tests of goals: dead ends, livelocks and valence."""

from typing import Any

import pytest

from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.liveness.dead_ends import is_dead_end
from playground.checking.model_checker.liveness.goals import find_dead_end, find_liveness_violation
from playground.checking.model_checker.liveness.livelock import find_livelock
from playground.checking.model_checker.result import Bounds
from playground.checking.model_checker.valency import find_valence
from playground.checking.search.find import compute_valence, find_path, find_violation
from playground.checking.search.options import SearchOptions
from playground.checking.search.report import valence
from playground.core import World, begin, step
from playground.core.ranks import canonical_key
from playground.protocol import Instant, Message, Model, Role, System, Verdict, eventually, upon
from playground.session.session import Session
from tests.checking.model_checker.models import Proposer, paxos
from tests.helpers import played, session


@pytest.fixture
def brief_walks(monkeypatch):
    """Shorten the search for a livelock, in tests of dead ends."""
    monkeypatch.setattr("playground.checking.model_checker.liveness.livelock.SEARCH_WORK", 500)


@eventually()
def success(system: System) -> Verdict:
    """Some proposer succeeds."""
    return any(p.phase == 3 for p in system.all(Proposer))


class Number(Message):
    n: int


class Counter(Role):
    messages: int

    def start(self) -> None:
        for n in range(self.messages):
            self.send(Number(n), "b")


def pair(**setup: Any) -> Session:
    return session("commit/two_phase_commit", {"participants": 2, **setup})


@pytest.mark.slow
def test_two_phase_commit_terminates_without_crashes() -> None:
    found = find_violation(pair(), SearchOptions(properties=["decided"], asks=parse_inputs(pair())))
    assert found.result.complete and found.result.violation is None


def test_two_phase_commit_blocks_when_its_coordinator_is_gone() -> None:
    quarry = SearchOptions(
        properties=["decided"], asks=parse_inputs(pair()), crashes=1, recoveries=0
    )
    found = find_violation(pair(), quarry)
    assert found.result.outcome == "violation"
    assert found.trace[0] == "ask c Begin" and found.trace[-1].startswith("crash c")
    assert "blocked" in found.report()["violation"]["why"]


@pytest.mark.slow
def test_two_phase_commit_does_not_block_with_a_recovery() -> None:
    quarry = SearchOptions(
        properties=["decided"], asks=parse_inputs(pair()), crashes=1, recoveries=1
    )
    assert find_violation(pair(), quarry).result.complete


@pytest.mark.parametrize(("messages", "is_proved"), [(20, True), (600, False)])
def test_a_crowded_network_shortens_the_proof_of_a_dead_end(messages, is_proved) -> None:
    """The states form a chain, so only the number of messages can end the proof."""
    nodes = [Counter("a", messages), Counter("b", 0)]
    world = begin(nodes, Model(links=("fifo",)))
    assert len(world.network) == messages
    assert is_dead_end(world, success) == is_proved


@pytest.mark.usefixtures("brief_walks")
def test_of_several_goals_none_is_forgotten() -> None:
    """The statistics and the incompleteness of each goal's search are kept."""
    alone = session("consensus/paxos", {"proposers": 1, "acceptors": 1})
    asked, brief = parse_inputs(alone), Bounds(states=12)
    each = [
        find_violation(alone, SearchOptions(properties=goals, asks=asked, bounds=brief)).result
        for goals in (["chosen"], ["decided"], ["chosen", "decided"])
    ]
    assert each[2].states == each[0].states + each[1].states
    assert [r.outcome for r in each] == ["complete", "bounded", "bounded"]


@pytest.mark.usefixtures("brief_walks")
def test_a_traitor_cannot_block_generals_in_rounds() -> None:
    generals = session("synchronous/om", {"n": 3})
    quarry = SearchOptions(
        properties=["decided"], asks=parse_inputs(generals), corrupt=1, forgeries=1
    )
    result = find_violation(generals, quarry).result
    assert result.complete and result.violation is None
    honest = find_violation(
        generals, SearchOptions(properties=["decided"], asks=parse_inputs(generals))
    ).result
    assert result.states > 4 * honest.states  # each of four may be the traitor


@pytest.mark.slow
def test_a_reported_dead_end_is_one_but_its_predecessor_is_not() -> None:
    asked = played("commit/two_phase_commit", "ask c Begin", setup={"participants": 2})
    goal = asked.protocol.property("decided")
    result = find_dead_end(asked.world, goal, Faults(crashes=1), copies=True)
    assert result.violation is not None
    trace = result.violation.trace
    assert find_dead_end(walked(asked.world, trace), goal, copies=True).never_reached == (
        "decided",
    )
    before = find_dead_end(walked(asked.world, trace[:-1]), goal, copies=True)
    assert before.complete and before.never_reached == ()


def walked(world: World, trace: tuple[Any, ...]) -> World:
    for action in trace:
        world = step(world, action)
    return world


def test_ctrl_c_during_the_livelock_search_reports_the_progress() -> None:
    @eventually()
    def interrupted(system: System) -> Verdict:
        """Interrupt the livelock search, which unlike the dead-end search uses core worlds."""
        if isinstance(system, World):
            raise KeyboardInterrupt
        return success(system)

    result = find_liveness_violation(paxos(), interrupted, bounds=Bounds(states=50))
    assert (result.outcome, result.stopped) == ("bounded", "interrupt")
    assert result.states >= 50 and result.violation is None


def test_unexplored_states_are_assumed_to_reach_the_goal() -> None:
    result = find_dead_end(paxos(), success, bounds=Bounds(states=3_000))
    assert (result.outcome, result.stopped) == ("bounded", "states")


def test_two_leaders_starve_each_other_for_ever() -> None:
    duel = played(
        "consensus/paxos",
        "ask p1 Propose value=A",
        "ask p2 Propose value=B",
        setup={"acceptors": 1},
    )
    found = find_livelock(duel.world, duel.protocol.property("chosen"))
    assert found is not None and found.minimal == "circle"
    length = int(found.why().split("last ")[1].split()[0])
    begins = walked(duel.world, found.trace[:-length])
    assert canonical_key(begins) == canonical_key(found.world) and begins != found.world
    assert found.why().endswith("apart from higher ballot numbers")


def test_a_livelock_without_ballots_speaks_of_none() -> None:
    class Echo(Counter):
        @upon(Number)
        def answer(self, src: str, n: int) -> None:
            self.send(Number(n), src)

    found = find_livelock(begin([Echo("a", 1), Echo("b", 0)]), success)
    assert found is not None and found.why().endswith("the last 2 events return to the same state")


def test_a_session_that_replays_the_cycle_reports_a_livelock() -> None:
    duel = session("consensus/paxos", {"acceptors": 1})
    asked = parse_inputs(duel, ["p1 Propose value=A", "p2 Propose value=B"])
    found = find_violation(
        duel, SearchOptions(properties=["chosen"], asks=asked, bounds=Bounds(states=2_000))
    )
    for line in found.trace:
        duel.execute(line)
    assert duel.verdicts()["chosen"] == "livelock"


def test_a_single_leader_has_no_livelock() -> None:
    alone = played("consensus/paxos", "ask p1 Propose value=A", setup={"proposers": 1})
    chosen = alone.protocol.property("chosen")
    assert find_livelock(alone.world, chosen, Bounds(), walks=10) is None


def test_two_proposals_are_bivalent_until_a_majority_has_accepted() -> None:
    asked = ("ask p1 Propose value=A", "ask p2 Propose value=B")
    open_ = played("consensus/paxos", *asked, setup={"acceptors": 2})
    assert valence(compute_valence(open_)) == "bivalent A|B"
    for line in ("deliver Prepare p1>*", "deliver Promise *>p1", "deliver Accept p1>a1,a2"):
        open_.execute(line)
    assert valence(compute_valence(open_)) == "A-valent"


def test_one_proposal_is_univalent_and_none_gives_no_decision() -> None:
    asked = played("consensus/paxos", "ask p1 Propose value=A")
    assert valence(compute_valence(asked)) == "A-valent"
    assert valence(compute_valence(session("consensus/paxos"))) == "no decision"


def test_a_leader_that_was_overtaken_can_still_win_by_trying_again() -> None:
    """The messages in flight alone would decide B."""
    asked = ("ask p1 Propose value=A", "deliver Prepare p1>*", "ask p2 Propose value=B")
    overtaken = played("consensus/paxos", *asked, "deliver Prepare p2>*", "deliver Promise *>*")
    assert valence(compute_valence(overtaken)) == "bivalent A|B"


def test_valence_is_unknown_where_the_bound_is_too_narrow() -> None:
    asked = played("consensus/paxos", "ask p1 Propose value=A")
    assert valence(find_valence(asked.world, Faults(timers=0), Bounds(states=10))) == "valence ?"


def test_a_traitors_decision_does_not_count_for_valence() -> None:
    lied_to = played("synchronous/om", "corrupt l3 turncoat", "ask c Command value=ATTACK")
    assert valence(find_valence(lied_to.world, Faults(timers=1))) == "ATTACK-valent"


def test_a_traitorous_commander_keeps_the_run_bivalent() -> None:
    told = played("synchronous/om", "ask c Command value=ATTACK", "corrupt c")
    assert valence(compute_valence(told)) == "bivalent ATTACK|RETREAT"


def test_valence_is_unknown_without_a_list_of_forgeries() -> None:
    asked = ("ask c Begin", "corrupt p1")
    told = played("commit/two_phase_commit", *asked, setup={"participants": 1})
    assert not hasattr(told.protocol.module, "forgeries")
    assert not compute_valence(told).complete


def test_the_shortest_path_to_a_goal_is_reported() -> None:
    happy = played("consensus/paxos", "ask p1 Propose value=A")
    found = find_path(happy, happy.protocol.property("chosen"), SearchOptions(timers=0))
    assert found.result.violation is not None
    assert found.trace[-1].startswith("deliver Accept p1>a") and len(found.trace) == 6
    assert happy.state.step == 1  # the session has not moved


def test_an_unreachable_goal_has_no_path() -> None:
    down = played("consensus/paxos", "ask p1 Propose value=A", "crash p1")
    found = find_path(down, down.protocol.property("chosen"))
    assert found.result.complete and found.trace == ()


@pytest.mark.usefixtures("brief_walks")
@pytest.mark.parametrize("goal", ["chosen", "decided"])
def test_paxos_never_comes_to_a_dead_end_while_a_majority_can_work(goal: str) -> None:
    start = session("consensus/paxos", {"proposers": 1, "acceptors": 2})
    found = find_violation(
        start,
        SearchOptions(properties=[goal], asks=parse_inputs(start), bounds=Bounds(states=3_000)),
    )
    assert found.result.violation is None


@pytest.mark.parametrize("protocol", ["detectors/heartbeat", "detectors/ping_ack"])
def test_a_detector_eventually_suspects_crashed_nodes(protocol: str) -> None:
    start = session(protocol, {"n": 2})
    quarry = SearchOptions(
        properties=["completeness"],
        asks=parse_inputs(start),
        crashes=1,
        recoveries=0,
        horizon=Instant(30),
    )
    assert find_violation(start, quarry).result.complete


@pytest.mark.slow
def test_messages_lost_in_a_crash_can_make_a_goal_unreachable() -> None:
    """Synod does not retransmit, so two crashes during a reply suffice, as a replay confirms."""
    start = session("consensus/synod_ofcons")
    quarry = SearchOptions(properties=["returns"], asks=parse_inputs(start), crashes=2)
    found = find_violation(start, quarry)
    assert found.result.violation is not None and found.outside == ()
    for line in found.trace:
        start.execute(line)
    assert start.verdicts()["returns"] == "blocked"


def test_a_failure_detector_is_eventually_accurate_in_a_goal_search() -> None:
    """With Omega, a proposer learns the leader without any input from the workload."""
    start = session("consensus/omega_consensus", {"n": 2})
    quarry = SearchOptions(
        properties=["decided"], asks=parse_inputs(start), bounds=Bounds(states=3_000)
    )
    assert find_violation(start, quarry).result.violation is None


@pytest.mark.slow
def test_rounds_that_repeat_are_searched_once_unless_they_near_a_limit():
    def tossing(**setup):
        run = session("impossibility/ben_or", {"n": 2, "f": 0, **setup})
        return find_violation(run, SearchOptions(["decided"], asks=parse_inputs(run))).result

    endless = tossing()
    assert endless.complete and endless.cycle == 12  # two rounds of four messages and two coins
    assert "blocked" in tossing(rounds=12).violation.why()
