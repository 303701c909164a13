"""Every showpiece is reachable from the initial state, and holds at the end of the path found."""

from typing import Any

import pytest

from playground.catalog.catalog import load, names
from playground.checking.search.outcome import SearchOutcome
from playground.checking.search.report import report_path
from playground.checking.search.request import read, run_request
from playground.core import begin, perform
from playground.protocol import Map
from playground.protocol.showpieces import Showpiece
from playground.session.playback.conditions import read as read_condition
from playground.session.session import Session
from tests.helpers import played
from tests.helpers import session as set_up
from tests.sweeps import slow_unless

FACTS = {
    "available/causal_store concurrent_writes": "p1.store == {x: (A, (1, p1))} and "
    "p2.store == {x: (B, (1, p2))}",
    "available/causal_store held_back": "p3.held != {}",
    "available/crdt apart": "p1.state != p2.state",
    "available/gossip doubled": "p1.round == 2 and p2.knows == true and p3.knows == true",
    "available/rowaa two_sides": "S1.value == A and S2.value == B",
    "available/rowaa stale_read": "regular violated and c1 decided and c2 decided",
    "broadcast/abcast_skeen crossed": "p1.highest == 2 and p2.highest == 2 and p3.highest == 2",
    "broadcast/abcast_sequencer paid_alone": "p1 down and p1 decided",
    "broadcast/best_effort_broadcast partial": "p1 down and p2 decided",
    "broadcast/cbcast diverged": "total_order violated",
    "broadcast/cbcast held_back": "p3.held != {}",
    "broadcast/fbcast answer_first": "causal violated",
    "broadcast/fbcast held_back": "p2.held == {(p1, 2): b}",
    "broadcast/uniform_reliable_broadcast only_the_dead_know": "p2 down and p2 decided",
    "commit/three_phase_commit one_knows": "c down and p1.state == p and p2.state == w",
    "byzantine/bracha_broadcast joined": "p3.echoed == Y and p3.readied == X",
    "commit/two_phase_commit half_told": "c down and p1 decided and p2.state == prepared",
    "commit/two_phase_commit in_doubt": "c down and p1.state == prepared and p3.state == prepared",
    "consensus/leader_consensus secret": "p3 down and p3 decided",
    "consensus/omega_consensus two_leaders": "p1.calling == true and p2.calling == true",
    "consensus/paxos chosen_unknown": "p1 down and chosen reached",
    "consensus/paxos duel": "p1.phase == accept and p2.phase == accept and a1.promised == (1, p2)",
    "consensus/paxos split_votes": "a1.accepted == ((1, p2), B) and a3.accepted == ((1, p1), A)",
    "consensus/synod_ofcons duel": "p1.phase == imposing and p2.phase == imposing",
    "consensus/synod_ofcons split_votes": "p1.estimate == v1 and p2.estimate == v2",
    "coordination/central_mutex locked_out": "s down and c1.phase == waiting",
    "coordination/lamport_mutex tie": "p1.phase == inside and p2.phase == waiting",
    "coordination/logical_clocks false_order": "p1.time == 1 and p2.time == 2",
    "coordination/maekawa_mutex standstill": "p1.votes == {p1} and p2.votes == {p2}",
    "coordination/ricart_agrawala polite": "p1.phase == inside and p2.phase == waiting",
    "detectors/eventually_perfect found_out": "p1 down and completeness reached",
    "detectors/eventually_perfect mistaken": "accuracy violated",
    "detectors/eventually_perfect more_patience": "accuracy violated and p1.timeouts == {p2: 17}",
    "detectors/eventually_perfect two_sides": "p1.suspected == {p3} and p2.suspected == {p3} and "
    "p3.suspected == {p1, p2}",
    "detectors/fixed_timeout found_out": "p1 down and completeness reached",
    "detectors/fixed_timeout mistaken": "accuracy violated",
    "detectors/fixed_timeout taken_back": "accuracy violated and eventual_accuracy reached",
    "detectors/heartbeat found_out": "p1 down and completeness reached",
    "detectors/heartbeat misled": "accuracy violated",
    "detectors/omega deposed": "p1 up and p1.incarnation == 1 and p1.leader == p2",
    "detectors/omega succession": "p1 down and p2.leader == p2 and p3.leader == p2",
    "detectors/omega two_leaders": "p1.leader == p1 and p2.leader == p2",
    "detectors/ping_ack found_out": "p1 down and completeness reached",
    "detectors/ping_ack misled": "accuracy violated",
    "detectors/recovery_notice back_again": "p1.incarnation == 1 and p3.last == {p1: (1, 0)}",
    "detectors/recovery_notice unnoticed": "p1 down and no BackAgain in flight",
    "detectors/scripted mistaken": "p1.suspected == {p2} and accuracy violated",
    "detectors/scripted two_leaders": "p1.leader == p1 and p2.leader == p2",
    "impossibility/atm_bank at_the_drawer": "atm down and bank.unpaid == {1}",
    "impossibility/ben_or still_open": "p1.r == 2 and p2.r == 2 and p3.r == 2",
    "impossibility/first_vote taken_along": "judge down and no Result in flight",
    "groups/group_membership two_leaders": "p1 up and p2.target == (p2, p3)",
    "groups/virtual_synchrony one_has_it": "p2.have != {} and p3.have == {}",
    "impossibility/two_generals alone": "A.decision == attack and B.decision == stay",
    "impossibility/two_generals together": "A.decision == attack and B.decision == attack",
    "leases/fencing fenced": "s.value == B and s.epoch == 2 and Refused in flight",
    "leases/lease_service handed_on": "h2.epoch == 2 and g.holder == h2",
    "leases/lease_service two_owners": "one_owner violated and h1.epoch == 1 and h2.epoch == 2",
    "registers/abd_atomic helping": 'r1.phase == "writing back" and S3.v == -',
    "consensus/ofcons_registers duel": "p1.phase == reading and p2.phase == reading",
    "substrate/routing jam": "Packet in flight",
    "available/bayou both_have_it": "s1.calendar == {10: guest1} and s2.calendar == {10: guest2}",
    "available/dynamo hinted": "n4.hints != {}",
    "registers/shared_registers overlap": "w1.busy == true and r1.busy == true",
    "registers/abd_mwmr helping": "r1.phase == storing and S3.v == -",
    "registers/abd_mwmr same_number": "w1.t == 1 and w2.t == 1",
    "registers/abd_regular inversion": "atomic violated",
    "replication/multi_paxos hole": "p2.imposed == {1: -, 2: B}",
    "replication/multi_paxos two_leaders": "p1.phase == leading and p2.phase == leading",
    "replication/paxos_primary two_primaries": "p1.written == 0 and p2.written == 1",
    "replication/raft two_leaders": "p1.state == leader and p2.state == leader",
    "replication/viewstamped_replication two_primaries": "p1.status == normal and p2.view == 1",
    "timing/lockstep_rounds noticed": "p1 down and p2.missed == {(2, p1)}",
    "synchronous/early_stopping early": "p1.r == 3 and decided reached",
    "synchronous/early_stopping gap": "p1 down and p2.quiet == true and p3.quiet == false",
    "synchronous/flood_set secret": "p1 down and p2.W == {A, B} and p3.W == {B}",
    "synchronous/om outvoted": "l1.decision == ATTACK and l2.decision == ATTACK",
    "synchronous/om too_many": "validity violated and l1.decision == RETREAT",
    "synchronous/om two_faced": "l1.heard == {(c,): ATTACK} and l3.heard == {(c,): RETREAT}",
    "synchronous/sm caught": "l1.V == {ATTACK, RETREAT}",
    "synchronous/sm withheld": "l1.decision == ATTACK and no Order in flight",
}


@pytest.mark.parametrize(
    "case", [slow_unless(case != "detectors/heartbeat misled", case) for case in FACTS]
)
def test_a_showpiece_is_reached_and_violates_only_the_assumptions_it_declares(case: str) -> None:
    name, title = case.split()
    piece = load(name).showpieces[title]
    session = set_up(name)
    found = shown(session, piece.name)
    assert is_there(session, piece, found)
    for line in found.trace:
        session.execute(line)
    assert {o.breach.assumption for o in session.state.outside} == {*piece.leaves}
    assert read_condition(session, FACTS[case]).holds(session.state)
    session.execute(f"undo {len(found.trace)}")
    assert session.world == set_up(name).world
    assert piece.doc


def test_every_showpiece_has_an_expected_fact() -> None:
    assert {f"{name} {title}" for name in names() for title in load(name).showpieces} == {*FACTS}


def shown(session: Session, name: str) -> SearchOutcome:
    return run_request(session, read(session, f"show {name} time=170"))  # a busy machine is slow


def is_there(session: Session, piece: Showpiece, found: SearchOutcome) -> bool:
    """Check the showpiece with observations that cover the whole run."""
    world = begin(session.nodes, session.world.rules.model, piece.sees)
    for action in found.actions:
        world = perform(world, action).world
    return bool(piece.check(world))


# ---- initial actions and message loss


def test_the_number_of_traitors_follows_the_setup() -> None:
    three = set_up("synchronous/om", {"n": 3})
    assert shown(three, "too_many").trace[:2] == (
        "corrupt l2 turncoat",
        "ask c Command value=ATTACK",
    )


@pytest.mark.parametrize(
    ("protocol", "first", "name"),
    [
        pytest.param(
            "detectors/eventually_perfect",
            "cut {p1,p2} | {p3}",
            "two_sides",
            marks=pytest.mark.slow,
        ),
        ("leases/lease_service", "clock h1 rate=0.5", "two_owners"),
        ("synchronous/sm", "corrupt c two_faced", "caught"),
    ],
)
def test_an_initial_action_that_was_already_taken_is_not_repeated(
    protocol: str, first: str, name: str
) -> None:
    assert shown(set_up(protocol), name).trace[0] == first
    assert first not in shown(played(protocol, first), name).trace


def test_in_rounds_an_input_without_effect_is_not_repeated() -> None:
    asked = "ask c Command value=ATTACK"
    assert asked in shown(set_up("synchronous/om"), "outvoted").trace
    assert asked not in shown(played("synchronous/om", asked), "outvoted").trace


@pytest.mark.parametrize(
    ("protocol", "setup", "name"),
    [
        ("detectors/scripted", {"n": 1}, "two_leaders"),
        ("synchronous/early_stopping", {"f": 1}, "early"),
        ("synchronous/flood_set", {"f": 0}, "secret"),
    ],
)
def test_an_unreachable_showpiece_is_reported_in_one_sentence(
    protocol: str, setup: dict[str, Any], name: str
) -> None:
    session = set_up(protocol, Map(setup))
    said = report_path(session, read(session, f"show {name}"), shown(session, name))
    assert said.head == f"Impossible within bounds: {name}."
    assert not said.lines and session.state.step == 0


def test_a_showpiece_uses_the_crashes_that_the_model_still_allows() -> None:
    session = set_up("synchronous/flood_set", {"n": 4, "f": 2})
    whole = shown(session, "secret").trace
    assert sum(line.startswith("crash") for line in whole) == 2
    for line in whole[: whole.index(next(x for x in whole if x.startswith("crash"))) + 1]:
        session.execute(line)
    assert sum(line.startswith("crash") for line in shown(session, "secret").trace) == 1


def test_the_answer_describes_the_showpiece_and_the_violated_assumption() -> None:
    session = set_up("detectors/ping_ack")
    said = report_path(session, read(session, "show misled"), shown(session, "misled"))
    assert said.head == (
        "Possible in 13 events: A heartbeat is lost, although the model assumes reliable links, "
        "causing a false suspicion."
    )
    assert said.grounds[0].text == "The run is outside the model: drop on a reliable link."


# ---- waypoints


def test_a_waypoint_is_reached_first() -> None:
    session = set_up("leases/fencing")
    found = shown(session, "fenced")
    assert len(found.trace) == 13 and found.result.states < 100  # after that moment
    said = report_path(session, read(session, "show fenced"), found)
    assert any("may not be the shortest" in ground.text for ground in said.grounds)
    for line in found.trace[:-1]:
        session.execute(line)
    assert shown(session, "fenced").trace == found.trace[-1:]


def test_a_showpiece_that_already_holds_needs_no_waypoint() -> None:
    session = set_up("registers/abd_regular")
    for line in shown(session, "inversion").trace:
        session.execute(line)
    found = shown(session, "inversion")
    said = report_path(session, read(session, "show inversion"), found)
    assert (found.trace, said.head) == ((), "Possible: inversion; this already holds.")


@pytest.mark.slow
def test_a_waypoint_that_is_not_found_quickly_is_skipped() -> None:
    alone = set_up("leases/fencing", {"clients": 1})
    found = shown(alone, "fenced")
    assert is_there(alone, alone.protocol.showpieces["fenced"], found)
