"""The built-in models for recorded histories, by name."""

from collections.abc import Sequence

from playground.formats.jepsen.container_models import (
    CounterModel,
    QueueModel,
    SetModel,
    UnorderedQueueModel,
)
from playground.formats.jepsen.entries import HistoryEntry
from playground.formats.jepsen.keys import split_keys
from playground.formats.jepsen.lock_models import MutexModel, OwnedMutexModel
from playground.formats.jepsen.model import HistoryModel
from playground.formats.jepsen.register_models import (
    CasRegisterModel,
    KeyValueModel,
    MultiRegisterModel,
    RegisterModel,
)

MODELS: dict[str, type[HistoryModel]] = {
    model.name: model
    for model in (
        RegisterModel,
        CasRegisterModel,
        KeyValueModel,
        MultiRegisterModel,
        MutexModel,
        OwnedMutexModel,
        SetModel,
        CounterModel,
        QueueModel,
        UnorderedQueueModel,
    )
}


def guess_model(found: Sequence[HistoryEntry]) -> str | None:
    """Return the name of the first model that supports all operations in the history, or None.

    A counter and a set have the same operations, so the results of reads decide between them.
    """
    calls = {entry.f for entry in found}
    possible = [name for name, model in MODELS.items() if calls <= set(model.calls)]
    if possible[:1] == ["set"]:
        results = (entry.value for entry in split_keys(list(found)) if entry.f == "read")
        return "counter" if any(isinstance(result, int) for result in results) else "set"
    return possible[0] if possible else None
