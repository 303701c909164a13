"""Locks in recorded histories."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any

from playground.formats.jepsen.entries import Entry, name
from playground.formats.jepsen.model import HistoryModel
from playground.protocol.consistency.history import Operation
from playground.protocol.consistency.objects import Mutex, OwnedMutex
from playground.text.errors import BadInput, unknown


class MutexModel(HistoryModel):
    name = "mutex"
    calls = ("acquire", "release")

    def start(self, init: Hashable) -> Mutex:
        words = {"locked": True, "true": True, "free": False, "false": False}
        if init is None:
            return Mutex()
        if name(init) not in words:
            raise BadInput(unknown("state of a mutex", name(init), ("free", "locked")))
        return Mutex(words[name(init)])

    def argument(self, entry: Entry) -> Hashable:
        return None

    def result(self, entry: Entry, op: Operation) -> Any:
        return True


class OwnedMutexModel(HistoryModel):
    """A lock whose owner is the `:value` of the call, or else the calling process."""

    name = "owned-mutex"
    calls = ("acquire", "release")

    def start(self, init: Hashable) -> OwnedMutex:
        return OwnedMutex(None if init is None or name(init) == "free" else init)

    def argument(self, entry: Entry) -> Hashable:
        return entry.process if entry.value is None else entry.value

    def result(self, entry: Entry, op: Operation) -> Any:
        return True
