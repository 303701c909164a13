"""A user's property may call a released one, and list only the observations that it had then."""

from dataclasses import replace

import pytest

from playground.catalog.catalog import load
from tests.helpers import with_workload

RELEASED = {
    (): (
        "anonymous_ring.chosen bully.elected leader_by_consensus.elected ring_lcr.elected "
        "ring_lcr.highest_wins rowaa.answered fencing.stored truetime.answered mixture.answered "
        "cristian.synchronized pbft.answered state_machine.answered tendermint.termination "
        "raft.committed "
        "bayou.nothing_forgotten mixture.never_overdrawn ofcons_registers.returned "
        "synod_ofcons.returns atm_bank.debited_once fencing.epochs_in_order abd_atomic.answered "
        "abd_mwmr.answered abd_regular.answered chord.answered rpc.answered "
        "optimistic_concurrency.answered snapshot_isolation.snapshot_reads "
        "snapshot_isolation.answered two_phase_locking.answered weighted_voting.answered "
        "heartbeat.accuracy heartbeat.completeness heartbeat.eventual_accuracy omega.leadership "
        "central_mutex.mutual_exclusion lamport_mutex.mutual_exclusion "
        "megastore.durable kafka.caught_up mongo_reconfig.caught_up "
    ),
    (0,): (
        "fixed_timeout.outputs_faithful lease_service.served omega_consensus.decided "
        "dynamo.nothing_lost bft_vote.answered logical_clocks.times_grow "
        "logical_clocks.vectors_tell virtual_synchrony.same_view two_generals.nontriviality "
        "master_lease.no_gaps multi_paxos.no_gaps primary_backup.no_gaps raft.no_gaps "
        "raft_joint.no_gaps raft_lease.no_gaps reconfiguration.no_gaps "
        "viewstamped_replication.no_gaps rpc.results_correct bg_from_c.validity "
        "bg_from_ic.validity c_from_bg.unanimity c_from_ic.unanimity ic_from_bg.truth "
        "ic_from_c.truth om.validity sm.validity "
    ),
    (1,): ("bft_vote.right "),
}
"""The properties that have gained observations, by the positions in `sees` of the released ones."""

CASES = [(each, kept) for kept, names in RELEASED.items() for each in names.split()]


@pytest.mark.parametrize(("name", "kept"), CASES)
def test_a_property_gives_the_same_verdict_with_its_released_observations(
    name, kept, monkeypatch
) -> None:
    protocol, _, short = name.partition(".")
    whole = load(protocol)
    full = whole.property(short)
    earlier = replace(full, sees=tuple(full.sees[at] for at in kept))
    runs = [with_workload(whole)]
    with monkeypatch.context() as patch:
        patch.setattr(type(whole), "properties", (earlier,))
        runs.append(with_workload(replace(whole)))  # a copy, without the cached properties
    for run in runs:
        run.say("run fifo 60")
    assert len(runs[1].properties) < len(runs[0].properties)
    assert runs[1].verdicts()[short] == runs[0].verdicts()[short] != "violated"
