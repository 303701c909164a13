"""Collects the objects that nodes and messages hold during the trial runs."""

from dataclasses import fields
from functools import lru_cache
from types import CodeType
from typing import Any, NamedTuple

from msgspec import Struct

from playground.checking.audit.contents import (
    ATOMS,
    FROZEN_CONTAINERS,
    Contents,
    list_parts,
    read_contents,
)
from playground.protocol import Event, Role
from playground.protocol.fields import GIVEN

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
    """The objects that were met, except those that are immutable and compare all their parts."""

    def __init__(self) -> None:
        self.held: list[Held] = []
        self._met: dict[int, object] = {}  # holding an object keeps its id from being reused
        self._left = MAX_PARTS

    def add(self, root: Role | Event) -> None:
        """Add a node or an event, and those of its parts that are new."""
        met = self._met
        todo: list[tuple[Any, type, str]] = [(root, type(root), "")]
        while todo and self._left > 0:
            value, owner, field = todo.pop()
            if id(value) in met:
                continue
            met[id(value)] = value
            kind: Any = type(value)
            if not _is_regular(kind) or (issubclass(kind, Role) and _has_further_attribute(value)):
                self._hold(value, owner, field)
            parts = list_parts(value)
            self._left -= len(parts)
            has_fields = issubclass(kind, (Role, Event))
            for name, part in parts:
                if type(part) not in ATOMS and id(part) not in met and not callable(part):
                    todo.append((part, kind, name) if has_fields else (part, owner, field))

    def _hold(self, value: object, owner: type, field: str) -> None:
        contents = None if issubclass(type(value), (Role, Struct)) else read_contents(value)
        self.held.append(Held(value, owner, field, contents))
        self._left -= contents.size if contents else 0


@lru_cache(maxsize=1024)
def _is_regular(kind: Any) -> bool:
    """Check whether a class is immutable, with the `==` that the playground has given it."""
    if issubclass(kind, Role):
        return find_written_eq(kind) is None and all(each.compare for each in fields(kind))
    if issubclass(kind, Struct):
        return find_written_eq(kind) is None and not kind.__dictoffset__
    return kind in FROZEN_CONTAINERS


def find_written_eq(kind: type) -> CodeType | None:
    """Return the code of a class's `__eq__`, unless that is built in or a dataclass's."""
    code: CodeType | None = getattr(kind.__eq__, "__code__", None)
    return None if code is None or code.co_filename.startswith("<") else code


def _has_further_attribute(node: Role) -> bool:
    role: Any = type(node)  # mypy confuses the hash of a class with that of its instances
    return not vars(node).keys() <= _list_declared(role)


@lru_cache(maxsize=1024)
def _list_declared(role: Any) -> frozenset[str]:
    return frozenset({*role.names(), GIVEN})
