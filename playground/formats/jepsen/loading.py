"""Loads a history recorded by Jepsen, Knossos or Porcupine as operations for a checker.

`:invoke` is an invocation. `:ok` means that the operation took effect, and `:fail` that it did not.
After `:info`, or with no response at all, it may still take effect. All Jepsen files follow this
convention; Porcupine instead reads `:fail :cas [2 3]` as a completed operation whose comparison
failed.

Source  jepsen.io, knossos.core; the logs and key-value histories that come with Porcupine.
"""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from playground.formats.jepsen.decoding import open_source
from playground.formats.jepsen.entries import HistoryEntry
from playground.formats.jepsen.keys import split_keys
from playground.formats.jepsen.model import HistoryModel
from playground.formats.jepsen.models import MODELS, guess_model
from playground.formats.jepsen.notations import Notation, parse_history
from playground.formats.jepsen.own_model import load_model
from playground.formats.jepsen.places import SourceText
from playground.formats.jepsen.register_models import MultiRegisterModel
from playground.formats.jepsen.timing import Order, find_time_reversal, order_entries
from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.history import (
    Operation,
    Recorder,
    format_process,
    format_value,
)
from playground.protocol.consistency.objects import Sequential
from playground.text.errors import BadInput, describe_unknown


@dataclass(frozen=True)
class Recording:
    """A recorded history with the data needed to check and display it.

    operations  the operations, whose positions count client entries from 0
    lines       the line number of each entry
    model       the model's name; `guessed` if the user did not give it
    obj         the sequential specification with its initial state
    skipped     the lines that contain no operation
    order       the source of the order of entries
    untimely    the first line whose :time contradicts that order, if any
    """

    operations: tuple[Operation, ...]
    lines: tuple[int, ...]
    notation: Notation
    model: str
    guessed: bool
    obj: Sequential[Any]
    skipped: tuple[int, ...]
    order: Order
    untimely: int | None

    def count_keys(self) -> int:
        """Count the keys, or return 0 for a history of one object without a key."""
        if self.model == MultiRegisterModel.name:
            transactions = (op.value for op in self.operations if isinstance(op.value, tuple))
            return len({key for parts in transactions for _, key, _ in parts})
        return len({op.key for op in self.operations} - {None})

    def count_outcomes(self) -> dict[str, int]:
        """Count the operations that have succeeded, have failed, or have an unknown outcome."""
        succeeded = sum(1 for op in self.operations if op.outcome == "ok")
        failed = sum(1 for op in self.operations if op.outcome == "fail")
        unknown = len(self.operations) - succeeded - failed
        return {"succeeded": succeeded, "failed": failed, "unknown": unknown}


def load(
    file: Path | SourceText,
    model: str | None = None,
    init: str | None = None,
    porcupine: bool = False,
) -> Recording:
    """Load a history from a file or its text. Raises BadInput with the line and a suggestion.

    model      a model name, or a Python file
    porcupine  treat a failed `:cas` as a completed operation whose comparison failed
    """
    source = file if isinstance(file, SourceText) else open_source(file)
    notation, found, skipped = parse_history(source)
    model_class, found = _fit_model(found, model, source)
    reader = model_class(found, init)
    # An entry's position is its rank in real time, which may differ from its index in `entries`.
    order, entries, positions = order_entries(found, source, coarse=notation == "log")
    operations = _PairingPass(source, reader, order, porcupine).pair_all(entries, positions)
    line_at = dict(zip(positions, (source.line(entry.at) for entry in entries), strict=True))
    lines = tuple(line_at[i] for i in range(len(entries)))
    reversal = find_time_reversal(entries)
    return Recording(
        operations=operations,
        lines=lines,
        notation=notation,
        model=model_class.name,
        guessed=model is None,
        obj=reader.obj,
        skipped=skipped,
        order=order,
        untimely=source.line(reversal.at) if reversal else None,
    )


def _fit_model(
    found: list[HistoryEntry], wanted: str | None, source: SourceText
) -> tuple[type[HistoryModel], list[HistoryEntry]]:
    """Return the wanted or guessed model, and the entries with its names and keys."""
    if wanted and wanted.lower().endswith(".py"):
        model = load_model(wanted)
        found = _normalise_calls(found, model.calls)
        _check_calls(found, model, source)
    else:
        found = _normalise_calls(found, [call for each in MODELS.values() for call in each.calls])
        model = MODELS[_choose_model(found, wanted, source)]
    return model, split_keys(found) if model.keyed else found


def _normalise_calls(found: list[HistoryEntry], calls: Sequence[str]) -> list[HistoryEntry]:
    """Normalise operation names to the model's spelling, ignoring case and - versus _."""
    right = {_fold_name(call): call for call in calls}
    return [e if e.f in calls else replace(e, f=right.get(_fold_name(e.f), e.f)) for e in found]


def _fold_name(call: str) -> str:
    return call.casefold().replace("_", "-")


def _choose_model(found: Sequence[HistoryEntry], wanted: str | None, source: SourceText) -> str:
    if wanted is not None and wanted not in MODELS:
        raise BadInput(describe_unknown("model", wanted, MODELS))
    every = dict.fromkeys(call for model in MODELS.values() for call in model.calls)
    for entry in found:
        if entry.f not in every:
            sentence = describe_unknown("operation", entry.f, every)
            raise source.error_at(
                f"{sentence}; for an object of your own see --model FILE.py", entry.at
            )
    if wanted is not None:
        _check_calls(found, MODELS[wanted], source)
        return wanted
    guessed = guess_model(found)
    if guessed is None:
        calls = dict.fromkeys(entry.f for entry in found)
        raise BadInput(f"{source.file}: no model has the operations {' and '.join(calls)} together")
    return guessed


def _check_calls(
    found: Sequence[HistoryEntry], model: type[HistoryModel], source: SourceText
) -> None:
    for entry in found:
        if entry.f not in model.calls:
            hint = describe_unknown(f"operation of a {model.name}", entry.f, model.calls)
            right = guess_model(found)
            raise source.error_at(hint + (f"; try --model {right}" if right else ""), entry.at)


class _PairingPass:
    """A single pass that pairs invocations with responses."""

    def __init__(
        self, source: SourceText, model: HistoryModel, order: Order, porcupine: bool
    ) -> None:
        self.source = source
        self.model = model
        self.order = order
        self.porcupine = porcupine
        self.recorder = Recorder()
        self.pending: dict[Hashable, HistoryEntry] = {}
        """The invocation for which each process awaits a response."""

    def pair_all(
        self, found: Sequence[HistoryEntry], positions: Sequence[int]
    ) -> tuple[Operation, ...]:
        for entry, position in zip(found, positions, strict=True):
            try:
                self._add_entry(entry, position)
            except BadInput as bad:
                raise bad.at(self.source.place(entry.at)) from None
            except BadHistory as bad:
                order = "" if self.order == "lines" else f", in the order of :{self.order}"
                raise self.source.error_at(f"{bad}{order}", entry.at) from None
        return tuple(sorted(self.recorder.history(), key=lambda op: op.invoked))

    def _add_entry(self, entry: HistoryEntry, position: int) -> None:
        who = entry.process
        if entry.type == "invoke":
            if who in self.pending:
                line = self.source.line(self.pending[who].at)
                raise BadHistory(
                    f"{format_process(who)} calls {entry.f}, but its {self.pending[who].f} "
                    f"of line {line} is still pending"
                )
            self.pending[who] = entry
            value = self.model.argument(entry)
            self.recorder.invoke(who, entry.f, value, entry.key, position)
            return
        op = self._find_invocation(entry)
        match entry.type:
            case "ok":
                self._merge_argument(entry, op)
                self.recorder.ok(who, self.model.result(entry, op), position)
            case "fail" if self._is_failed_comparison(entry):
                self.recorder.ok(who, False, position)
            case "fail":
                self.recorder.fail(who, position)
            case _:
                self.recorder.info(who, position)
        del self.pending[who]

    def _find_invocation(self, entry: HistoryEntry) -> Operation:
        """Return the pending operation that this response belongs to."""
        op = self.recorder.pending(entry.process)
        if entry.f != op.f:
            raise self._mismatch_error(entry, entry.f, op.f)
        if entry.key not in (None, op.key):
            answered = format_value(entry.key)
            called = format_value(op.key)
            raise self._mismatch_error(entry, f"key {answered}", f"key {called}")
        return op

    def _merge_argument(self, entry: HistoryEntry, op: Operation) -> None:
        """Raise BadInput if a response's argument differs from its invocation's. If the invocation
        had no argument, record the response's.
        """
        has_value = entry.value is not None
        value = self.model.argument(replace(entry, key=op.key)) if has_value else None
        if value is not None and op.value is None:
            self.recorder.amend(op.process, value)
        elif value not in (None, op.value):
            answered = format_value(value)
            called = format_value(op.value)
            raise self._mismatch_error(entry, f"{op.f} {answered}", f"{op.f} {called}")

    def _mismatch_error(self, entry: HistoryEntry, answered: str, called: str) -> BadHistory:
        line = self.source.line(self.pending[entry.process].at)
        return BadHistory(
            f"{format_process(entry.process)} gets a response to {answered}, "
            f"but its call in line {line} is {called}"
        )

    def _is_failed_comparison(self, entry: HistoryEntry) -> bool:
        """Check whether a `:fail` is Porcupine's form of a `cas` that returned false."""
        has_compared = entry.f == "cas" and isinstance(entry.value, tuple) and not entry.error
        return self.porcupine and has_compared
