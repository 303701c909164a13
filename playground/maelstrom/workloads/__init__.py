"""Maelstrom's workloads, by name."""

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

MODEL_ALIASES = {
    "PL-1": "read-uncommitted",
    "PL-2": "read-committed",
    "PL-3": "serializable",
    "conflict-serializable": "serializable",
    "PL-SS": "strict-serializable",
    "strong-serializable": "strict-serializable",
}
"""Elle's other names for the consistency models that can be checked."""


def select_workload(name: str, consistency_models: str) -> str:
    """Return the workload that checks all of the comma-separated models.  Raises ValueError."""
    family, _, named = name.partition("/")
    if name not in WORKLOADS:
        raise ValueError(f"unknown workload {name!r}; choose from {', '.join(WORKLOADS)}")
    if family != TXN:
        raise ValueError(f"the workload {name} has no consistency models; only {TXN} has")
    levels: list[str] = list(LEVELS)  # each implies those before it
    typed = map(str.strip, consistency_models.split(","))
    models = [MODEL_ALIASES.get(each, each) for each in typed]
    for model in models:
        if model not in levels:
            choices = ", ".join(levels)
            raise ValueError(f"cannot check the consistency model {model!r}; choose from {choices}")
    strongest = max(models, key=levels.index)
    if named not in ("", strongest):
        raise ValueError(f"the workload {name} contradicts the model {strongest}; name only {TXN}")
    return f"{TXN}/{strongest}"
