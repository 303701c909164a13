"""Maelstrom's workloads, by name."""

from __future__ import annotations

from playground.maelstrom.workloads.base import Workload
from playground.maelstrom.workloads.counters import G_COUNTER, PN_COUNTER
from playground.maelstrom.workloads.echo import ECHO
from playground.maelstrom.workloads.kafka import KAFKA
from playground.maelstrom.workloads.lin_kv import LIN_KV
from playground.maelstrom.workloads.sets import BROADCAST, G_SET
from playground.maelstrom.workloads.transactions import LEVELS, make_workload
from playground.maelstrom.workloads.unique_ids import UNIQUE_IDS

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
        make_workload(TXN, "strict-serializable"),  # Maelstrom's default
        *(make_workload(f"{TXN}/{level}", level) for level in LEVELS),
    )
}
