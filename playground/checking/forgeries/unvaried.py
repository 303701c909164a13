"""Finds the fields to which forgeries gave no value beyond those of honest messages.

A clean verdict says little about such a field. It is found by comparing values, so the cause does
not matter: a type for which no new value is known, the cap on candidates, or a search that stopped.

Messages of one kind are taken apart side by side, into a column for each field. A column without a
new value is named. One that has a new value is split in turn, since a pair may be new although its
first member never is, and a forged None says nothing about the bytes of `bytes | None`.
"""

import ast
import sys
from collections.abc import Collection, Iterable, Iterator
from enum import Flag
from types import NoneType
from typing import Any, NamedTuple, Never

from playground.checking.forgeries.candidates import list_all_values
from playground.checking.forgeries.forging import list_honest_messages
from playground.checking.forgeries.message_parts import UntypedPart, split_value
from playground.checking.forgeries.writable import reread_forgery
from playground.checking.model_checker.unvaried import UnvariedField
from playground.core import Envelope
from playground.notation.value_types import has_fields
from playground.protocol import Message, Pid, Signed
from playground.protocol.accidents.sources import parse_file
from playground.protocol.containment import is_user_module
from playground.protocol.typed_values import (
    choices_of,
    class_of,
    has_mark,
    has_type,
    list_members,
    select_member,
)
from playground.session.session import Session
from playground.text.errors import BadInput


class FieldValues(NamedTuple):
    """The values at one place in the honest and in the forged messages of one kind."""

    kind: Any
    honest: dict[Any, None]
    forged: dict[Any, None]

    @property
    def is_signed(self) -> bool:
        return any(isinstance(value, Signed) for value in self.honest)

    @property
    def has_new_value(self) -> bool:
        return not self.forged.keys() <= self.honest.keys()

    def split_by_class(self) -> dict[type[Any], FieldValues]:
        """Return a column for each member of a union that honest values have."""
        if len(list_members(self.kind)) == 1:
            return {}
        members = dict.fromkeys(select_member(value, self.kind) for value in self.honest)
        return {class_of(each): self._select(each) for each in members if each is not Never}

    def _select(self, member: Any) -> FieldValues:
        honest = dict.fromkeys(value for value in self.honest if has_type(value, member))
        forged = dict.fromkeys(value for value in self.forged if has_type(value, member))
        return FieldValues(member, honest, forged)

    def split(self) -> dict[str, FieldValues]:
        """Return the columns of the parts that honest values have, by the steps to them."""
        parts: dict[str, FieldValues] = {}
        for value in self.honest:
            for part in split_value(value, self.kind):
                column = parts.setdefault(part.step, FieldValues(part.kind, {}, {}))
                column.honest[part.value] = None
        for value in self.forged:
            for part in split_value(value, self.kind):
                if part.step in parts:
                    parts[part.step].forged[part.value] = None
        return parts


def find_unvaried(
    session: Session, forged: Collection[Message], has_traitors: bool
) -> tuple[UnvariedField, ...]:
    """Return the fields, or their parts, that have no new value in any of these forgeries.

    Kinds of message that were not forged at all are left out, unless the notation can't write them.
    So is whatever a signature protects.
    """
    model = session.world.rules.model
    pids = session.world.rules.pids
    try:
        honest = list_honest_messages(session, model)
    except BadInput:  # a search with its own inputs and forgeries needs no valid workload
        return ()
    messages: dict[type[Message], FieldValues] = {}
    for e in honest:
        kind = type(e.message)
        messages.setdefault(kind, FieldValues(kind, {}, {})).honest[e.message] = None
    for message in forged:
        if type(message) in messages:
            messages[type(message)].forged[message] = None
    writable = _find_writable_kinds(session, honest)
    found: list[UnvariedField] = []
    for kind, column in messages.items():
        can_only_be_replayed = kind.signed and model.auth == "sig" and not has_traitors
        if (column.forged or kind not in writable) and not can_only_be_replayed:
            fields = _list_in_message(kind, column, pids)
            found += (field._replace(writable=kind in writable) for field in fields)
    return tuple(dict.fromkeys(found))


def _find_writable_kinds(session: Session, honest: Iterable[Envelope]) -> set[type[Message]]:
    """Return the kinds of which a command can forge at least one of these messages."""
    kinds: set[type[Message]] = set()
    for e in honest:
        if type(e.message) not in kinds and reread_forgery(session.resolver, e):
            kinds.add(type(e.message))
    return kinds


def _list_in_message(
    kind: type[Message], messages: FieldValues, pids: Collection[Pid]
) -> Iterator[UnvariedField]:
    for step, column in messages.split().items():
        for name in _name_unvaried(f"{kind.__name__}{step}", column, pids):
            yield UnvariedField(name, *_locate_field(kind, step.removeprefix(".")))


def _name_unvaried(name: str, column: FieldValues, pids: Collection[Pid]) -> Iterator[str]:
    """Yield the name of a column without a new value, or else those of such parts of it."""
    if column.has_new_value and not column.is_signed:
        for step, part in column.split().items():
            yield from _name_unvaried(name + step, part, pids)
        for cls, alike in column.split_by_class().items():
            if not (alike.has_new_value or alike.split()) and _has_other_values(alike, pids):
                yield f"{name} as {cls.__name__}"
    elif _has_other_values(column, pids):
        yield name


def _has_other_values(column: FieldValues, pids: Collection[Pid]) -> bool:
    """Check whether a column could hold a value that no honest message has. Other combinations of
    the same parts do not count, and neither do signed values.
    """
    if column.is_signed:
        return False
    if parts := column.split():
        return any(_has_other_values(part, pids) for part in parts.values())
    if isinstance(column.kind, UntypedPart):
        kinds = _guess_kinds(column.honest, pids)
    else:
        kinds = list_members(column.kind)
    return not all(_is_exhausted(kind, column.honest, pids) for kind in kinds)


def _guess_kinds(values: Collection[Any], pids: Collection[Pid]) -> Iterable[Any]:
    """Return the types of an untyped part's values. None alone says nothing about them."""
    kinds = {Pid if value in pids else type(value) for value in values}
    return kinds - {NoneType} or [Any]


def _is_exhausted(kind: Any, values: Collection[Any], pids: Collection[Pid]) -> bool:
    """Check whether `values` include all that a forger could make of this type."""
    cls = class_of(kind)
    if issubclass(cls, Signed):
        return True
    if issubclass(cls, Flag):  # its members can be combined
        return False
    if has_fields(cls):  # any observed record with fields has been split
        return cls in map(type, values)
    possible = pids if has_mark(kind, "pid") else choices_of(kind) or list_all_values(cls)
    return bool(possible) and all(value in values for value in possible)


def _locate_field(kind: type[Message], name: str) -> tuple[str | None, int | None]:
    """Return the file and the line that declare a field, if the user has written them."""
    for owner in kind.__mro__:
        file = getattr(sys.modules.get(owner.__module__), "__file__", None)
        is_users = is_user_module(owner.__module__)
        if file and is_users and (line := _find_declaration(file, owner.__name__, name)):
            return file, line
    return None, None


def _find_declaration(file: str, owner: str, name: str) -> int | None:
    classes = (each for each in ast.walk(parse_file(file)) if isinstance(each, ast.ClassDef))
    for statement in (line for each in classes if each.name == owner for line in each.body):
        match statement:
            case ast.AnnAssign(ast.Name(declared)) if declared == name:
                return statement.lineno
    return None
