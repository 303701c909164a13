"""The entries of a recorded history: who called what, and who was answered what."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass

from playground.recordings.edn import Keyword, Symbol
from playground.values import text

TYPES = ("invoke", "ok", "fail", "info")
EXAMPLE = "{:process 0, :type :invoke, :f :read, :value nil}"


@dataclass(frozen=True, slots=True)
class Entry:
    """A call or its answer.

    at     where it stands in the file
    time   when it happened, and `index` which one it was, as the file says
    error  does it tell of an error?
    """

    process: Hashable
    type: str
    f: str
    value: Hashable
    key: Hashable
    at: int
    time: Hashable = None
    index: Hashable = None
    error: bool = False


def name(value: Hashable) -> str:
    """Keywords, symbols and texts by their names alone; ":ok" in JSON, too."""
    if isinstance(value, (Keyword, Symbol)):
        return value.name
    return value.removeprefix(":") if isinstance(value, str) else text(value)


def clipped(value: Hashable) -> str:
    """A value as a message shows it."""
    words = value if isinstance(value, str) else text(value)
    return words if len(words) <= 60 else f"{words[:60]}..."
