"""Locks in recorded histories."""

from collections.abc import Hashable
from typing import Any

from playground.formats.jepsen.entries import HistoryEntry, bare_name
from playground.formats.jepsen.model import HistoryModel
from playground.protocol.consistency.history import Operation
from playground.protocol.consistency.objects import Mutex, OwnedMutex
from playground.text.errors import BadInput, describe_unknown


class MutexModel(HistoryModel):
    name = "mutex"
    calls = ("acquire", "release")

    def start(self, init: Hashable) -> Mutex:
        words = {"locked": True, "true": True, "free": False, "false": False}
        if init is None:
            return Mutex()
        if bare_name(init) not in words:
            raise BadInput(
                describe_unknown("state of a mutex", bare_name(init), ("free", "locked"))
            )
        return Mutex(words[bare_name(init)])

    def argument(self, entry: HistoryEntry) -> Hashable:
        return None

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        return True


class OwnedMutexModel(HistoryModel):
    """A lock whose owner is the `:value` of the call, or else the calling process."""

    name = "owned-mutex"
    calls = ("acquire", "release")

    def start(self, init: Hashable) -> OwnedMutex:
        return OwnedMutex(None if init is None or bare_name(init) == "free" else init)

    def argument(self, entry: HistoryEntry) -> Hashable:
        return entry.process if entry.value is None else entry.value

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        return True
