"""Registers, stores and transactions in recorded histories.

A successful read of `nil` has returned nil. Knossos takes it for an unknown result, and so passes a
register that has lost its value.

Each class fills in the hooks of `HistoryModel`. `start` returns the object, which becomes `obj`;
`argument` reads an entry's argument; and `result` reads the result of an `:ok` entry, or returns
UNKNOWN for one that constrains nothing. An entry's `f` is the name of its operation.
"""

from collections.abc import Hashable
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
        return entry.value if entry.f == "read" else UNKNOWN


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
        return tuple(UNKNOWN if f in WRITES else value for f, _, value in _parse_transaction(entry))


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
