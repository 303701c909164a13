"""Maelstrom's workloads, by name."""

from __future__ import annotations

from playground.programs.workloads.base import Workload
from playground.programs.workloads.counters import G_COUNTER, PN_COUNTER
from playground.programs.workloads.echo import ECHO
from playground.programs.workloads.kafka import KAFKA
from playground.programs.workloads.lin_kv import LIN_KV
from playground.programs.workloads.sets import BROADCAST, G_SET
from playground.programs.workloads.transactions import LEVELS, transactions
from playground.programs.workloads.unique_ids import UNIQUE_IDS

TXN = "txn-rw-register"

WORKLOADS: dict[str, Workload] = {
    workload.name: workload
    for workload in (
        ECHO,
        UNIQUE_IDS,
        BROADCAST,
        G_SET,
        G_COUNTER,
        PN_COUNTER,
        LIN_KV,
        KAFKA,
        transactions(TXN, "strict-serializable"),  # Maelstrom's default
        *(transactions(f"{TXN}/{level}", level) for level in LEVELS),
    )
}
