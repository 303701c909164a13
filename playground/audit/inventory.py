"""Collects the objects that nodes and messages hold during the trial runs."""

from __future__ import annotations

from typing import Any, NamedTuple

from msgspec import Struct

from playground.audit.contents import (
    ATOMS,
    FROZEN_CONTAINERS,
    Contents,
    list_parts,
    read_contents,
)
from playground.protocol import Event, Role

MAX_PARTS = 30_000
"""The most parts to look at in all. The trial of a bundled protocol has fewer."""


class Held(NamedTuple):
    """An object, and the field of a role or event in which it was first met.

    contents  what it held then; None for a node or a record, which cannot change
    """

    value: Any
    owner: type
    field: str
    contents: Contents | None


class Inventory:
    """Every object that was met, except atoms and the immutable containers."""

    def __init__(self) -> None:
        self.held: list[Held] = []
        self._met: dict[int, object] = {}  # holding an object keeps its id from being reused
        self._left = MAX_PARTS

    def add(self, root: Role | Event) -> None:
        """Add a node or an event, and those of its parts that are new."""
        todo: list[tuple[Any, type, str]] = [(root, type(root), "")]
        while todo and self._left > 0:
            value, owner, field = todo.pop()
            if id(value) in self._met or callable(value):
                continue
            self._met[id(value)] = value
            kind = type(value)
            if kind not in FROZEN_CONTAINERS:
                contents = None if issubclass(kind, Role | Struct) else read_contents(value)
                self.held.append(Held(value, owner, field, contents))
                self._left -= contents.size if contents else 0
            parts = list_parts(value)
            self._left -= len(parts)
            has_fields = issubclass(kind, Role | Event)
            for name, part in parts:
                if type(part) not in ATOMS and id(part) not in self._met:
                    todo.append((part, kind, name) if has_fields else (part, owner, field))
