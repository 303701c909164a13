"""What `why` says about a blocked goal is carried out in fresh sessions, on seeded random runs."""

from contextlib import suppress
from random import Random

import pytest

from playground.catalog.catalog import load, names
from playground.core import CannotStep, Cut
from playground.session.schedule import Odds, RandomSchedule
from playground.why import explain
from tests.helpers import with_workload
from tests.sweeps import sweep
from tests.why.wait_claims import (
    assert_claims_are_true,
)

SEEDS = range(4)

NEVER_STUCK = """
    active_replication_ca bayou causal_store crdt gossip reliable_broadcast
    uniform_reliable_broadcast bft_vote hotstuff pbft three_phase_commit universal_construction
    bully logical_clocks eventually_perfect fixed_timeout ping_ack two_generals abd_atomic
    register_channel shared_registers azure_stream links reliable_transport topology bg_from_c
    bg_from_ic c_from_bg c_from_ic early_stopping flood_set ic_from_bg ic_from_c om sm cristian
    lockstep_rounds
"""
"""The protocols in which none of these runs blocks a goal, so that there is no claim to check."""

WAITING = ("consensus/paxos", "replication/raft", "commit/two_phase_commit")
"""Some protocols in which an explanation must name a node that waits."""


def run_randomly(name, seed):
    """Return a short run with a partition, crashes, recoveries and losses, by the seed."""
    session, random = with_workload(load(name)), Random(f"{name} {seed}")
    odds = Odds(loss=0.15 * (seed % 2), crashes=1 + seed % 3, recover=0.3 * (seed % 4 // 2))
    with suppress(CannotStep):  # a protocol need not survive faults outside its model
        session.run(RandomSchedule(seed), random.randrange(8))
        pids = [pid for pid in session.world.rules.pids if pid not in session.world.rules.memory]
        if seed % 4 == 0 and len(pids) > 1:
            side = random.sample(pids, random.randrange(1, len(pids)))
            links = {(a, b) for a in pids for b in pids if (a in side) != (b in side)}
            session.history.do(Cut(frozenset(links)))
        elif seed % 4 == 1:
            session.execute(f"crash {random.choice(pids)}")
        session.run(RandomSchedule(seed, odds), random.randrange(5, 30))
    return session


@pytest.mark.parametrize("name", sweep(names(), also="anonymous_ring paxos_primary"))
def test_each_claim_about_waiting_holds_in_a_fresh_session(name):
    checked = []
    for seed in SEEDS:
        session = run_randomly(name, seed)
        verdicts = {} if session.state.broken else session.verdicts()
        for goal in (goal for goal, word in verdicts.items() if word in ("blocked", "livelock")):
            found = explain(session, goal)
            assert_claims_are_true(session, found)
            checked.append(found)
    if name.rpartition("/")[2] in NEVER_STUCK.split():
        assert not checked, "a run blocks a goal now; remove the protocol from NEVER_STUCK"
    else:
        assert checked, (
            f"no run blocks a goal of {name}, so no claim was checked; give it a goal that faults "
            "can block. Only if it survives them all, list it in NEVER_STUCK"
        )
    if name in WAITING:
        assert any(found.waits for found in checked)
