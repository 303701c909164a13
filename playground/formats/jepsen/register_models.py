"""Registers, stores and transactions in recorded histories.

As in Knossos, a read of `nil` means "unknown result" if the object cannot hold nil. If the object
starts as nil, or nil is written, it is an ordinary value. In strict mode it always is.

Each class fills in the hooks of `HistoryModel`. `start` returns the object, which becomes `obj`;
`argument` reads an entry's argument; and `result` reads the result of an `:ok` entry, or returns
UNKNOWN for one that constrains nothing. An entry's `f` is the name of its operation.
"""

from __future__ import annotations

from collections.abc import Hashable
from functools import cached_property
from typing import Any, ClassVar, TypeGuard

from playground.formats.jepsen.entries import HistoryEntry, bare_name
from playground.formats.jepsen.model import HistoryModel
from playground.protocol.consistency.history import READS, UNKNOWN, WRITES, Operation
from playground.protocol.consistency.objects import CasRegister, KeyValue, MultiRegister, Register
from playground.text.errors import BadInput, describe_unknown
from playground.values import Map, text


class RegisterModel(HistoryModel):
    name = "register"
    calls: ClassVar[tuple[str, ...]] = ("read", "write")

    def start(self, init: Hashable) -> Register:
        return Register(init)

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        if entry.f == "read" and (entry.value is not None or self._may_hold_nil(op.key)):
            return entry.value
        return UNKNOWN

    def _may_hold_nil(self, key: Hashable) -> bool:
        """Check whether a read of nil is a result, and does not just mean "unknown"."""
        return self.strict or self._nil_written or self.obj.at(key).initial is None

    @cached_property
    def _nil_written(self) -> bool:
        return any(
            e.type == "invoke" and e.f != "read" and self._written_value(e) is None
            for e in self.entries
        )

    def _written_value(self, entry: HistoryEntry) -> Hashable:
        return entry.value


class CasRegisterModel(RegisterModel):
    name = "cas-register"
    calls = ("read", "write", "cas")

    def start(self, init: Hashable) -> Register:
        return CasRegister(init)

    def argument(self, entry: HistoryEntry) -> Hashable:
        if entry.f == "cas" and not _is_pair(entry.value):
            value = "nil" if entry.value is None else text(entry.value)
            raise BadInput(f"cas needs the old and the new value, as in [2 3], not {value}")
        return super().argument(entry)

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        # Only `:ok` entries get here, and such a cas has found the old value.
        return True if entry.f == "cas" else super().result(entry, op)

    def _written_value(self, entry: HistoryEntry) -> Hashable:
        return entry.value[-1] if entry.f == "cas" and _is_pair(entry.value) else entry.value


class KeyValueModel(HistoryModel):
    """A store of strings, with `:get`, `:put` and `:append`. Each entry has a `:key`."""

    name = "kv"
    calls = ("get", "put", "append")
    keyed = False  # values never begin with a key

    def start(self, init: Hashable) -> KeyValue:
        if init is None:
            return KeyValue("")
        return KeyValue(init if isinstance(init, str) else text(init))

    def argument(self, entry: HistoryEntry) -> Hashable:
        if entry.key is None:
            raise BadInput(f'{entry.f} needs a :key, as in {{:f :{entry.f}, :key "x", ...}}')
        if entry.f == "get":
            return None
        if entry.type == "invoke" and entry.value is None:
            raise BadInput(f'{entry.f} needs a :value, as in {{:f :{entry.f}, :value "a", ...}}')
        if entry.f == "append" and entry.value is not None and not isinstance(entry.value, str):
            raise BadInput(f"append needs a string, not {text(entry.value)}")
        return entry.value

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        if entry.f != "get":
            return UNKNOWN
        return "" if entry.value is None else entry.value


class MultiRegisterModel(HistoryModel):
    """Registers under transactions, such as `:txn [[:read :x nil] [:write :y 1]]`.

    The argument lists each part as (operation, key, written value). The result has the value of
    each read, and UNKNOWN for each write.
    """

    name = "multi-register"
    calls = ("txn",)
    keyed = False
    obj: MultiRegister

    def start(self, init: Hashable) -> MultiRegister:
        if not isinstance(init, Map):
            return MultiRegister(default=init)
        # Keys are matched by their bare names, so that `--init` may write :x for "x".
        known = {
            bare_name(key): key for e in self.entries for _, key, _ in _try_parse_transaction(e)
        }
        return MultiRegister(Map((known.get(bare_name(key), key), v) for key, v in init.items()))

    def argument(self, entry: HistoryEntry) -> Hashable:
        if entry.value is None:
            return None
        return tuple(
            (f, key, v if f in WRITES else None) for f, key, v in _parse_transaction(entry)
        )

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        return tuple(
            UNKNOWN if f in WRITES or (value is None and not self._may_hold_nil(key)) else value
            for f, key, value in _parse_transaction(entry)
        )

    def unchecked_reads(self, op: Operation) -> int:
        parts = zip(op.value if isinstance(op.value, tuple) else (), op.result, strict=False)
        return sum(1 for (f, _, _), result in parts if f in READS and result is UNKNOWN)

    def _may_hold_nil(self, key: Hashable) -> bool:
        initial = self.obj.initial.get(key, self.obj.default)
        return self.strict or initial is None or key in self._nil_written

    @cached_property
    def _nil_written(self) -> set[Hashable]:
        return {
            key
            for e in self.entries
            for f, key, value in _try_parse_transaction(e)
            if e.type == "invoke" and f in WRITES and value is None
        }


def _is_pair(value: Hashable) -> TypeGuard[tuple[Hashable, Hashable]]:
    return isinstance(value, tuple) and len(value) == 2


def _parse_transaction(entry: HistoryEntry) -> list[tuple[str, Hashable, Hashable]]:
    """Return the reads and writes of a transaction. Raises BadInput if it is malformed."""
    parts = []
    for part in entry.value if isinstance(entry.value, tuple) else (entry.value,):
        if not isinstance(part, tuple) or len(part) != 3:
            raise BadInput(
                "txn needs a list of reads and writes, as in [[:read :x nil] [:write :y 1]], "
                f"not {text(entry.value)}"
            )
        f = bare_name(part[0])
        if f not in READS | WRITES:
            raise BadInput(
                describe_unknown("part of a transaction", f, ("read", "write", "r", "w"))
            )
        parts.append((f, part[1], part[2]))
    return parts


def _try_parse_transaction(entry: HistoryEntry) -> list[tuple[str, Hashable, Hashable]]:
    """Return a transaction's parts, or [] if it is malformed; that error is reported later."""
    try:
        return _parse_transaction(entry)
    except BadInput:
        return []
