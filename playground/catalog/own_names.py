"""The setting `names`, which gives the nodes the names that an author's source has for them.

A protocol creates its nodes under its own names, such as p1 and a1, and they are renamed before the
run begins. Only declared types tell a name from a value: a string is replaced where its type is
`Pid`, so a node may be called A beside the value A. The requests of a workload are written for the
protocol's names, and are renamed in the same way. Any other code runs as it is, so a node that it
refers to by name has to keep that name.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields
from types import FunctionType
from typing import TYPE_CHECKING, Any, cast

from playground.catalog.modules import import_sibling, list_classes
from playground.catalog.role_code import find_mentions, list_methods, list_strings
from playground.notation.quotes import straighten_quotes
from playground.notation.spellings import EMPTY_WORDS, split_values, strip_brackets
from playground.notation.value_types import types_in
from playground.nouns import format_count
from playground.protocol import Ask, Map, Nodes, Pid, Role
from playground.protocol.execution import reset_fields, with_fields
from playground.protocol.fields import GIVEN
from playground.protocol.role import kinds
from playground.protocol.showpieces import Showpiece
from playground.protocol.typed_values import (
    arguments_of,
    choices_of,
    fields_of,
    list_parts,
    select_member,
    strip_type,
)
from playground.text.english import join_words
from playground.text.errors import BadInput
from playground.values import fixed, parts_of, replace

if TYPE_CHECKING:
    from playground.catalog.protocol_file import ProtocolFile

Names = Mapping[Pid, Pid]
"""The new name of each node, by its former name."""

_NAME = re.compile(r"\w+(-\w+)*")
_RESERVED = EMPTY_WORDS | {"true", "false", "and", "or", "not", "in", "then"}
_EXAMPLE = 'names = "S1 S2 S3"'


def read_names(typed: Any) -> list[Pid]:
    """Return the names in a list, or in a text that separates them. Raises BadInput."""
    if isinstance(typed, list | tuple):
        words = [str(each) for each in typed]
    elif type(typed) in (str, int):
        listed = split_values(strip_brackets(straighten_quotes(str(typed)).strip()))
        words = [re.sub(r"""^(["'])(.*)\1$""", r"\2", word) for word in listed]
    else:
        raise _refuse(f"list them in the order of the nodes, as in {_EXAMPLE}")
    for word in words:
        if not _NAME.fullmatch(word):
            raise _refuse(f"commands can't read {word!r}; use letters, digits, _ and inner hyphens")
        if word.lower() in _RESERVED:
            raise _refuse(f"{word!r} is a word of the notation; choose another name")
        if words.count(word) > 1:
            raise _refuse(f"two nodes are called {word}")
    return words


def pair_names(protocol: ProtocolFile, nodes: Nodes, typed: Any) -> Map[Pid, Pid]:
    """Return the new name of each node. Raises BadInput."""
    for node in nodes:
        if reason := getattr(node, "_why_named", ""):
            raise _refuse(f"these nodes can't be renamed, because {reason}")
    old = [node.pid for node in nodes]
    new = read_names(typed)
    if len(new) != len(old):
        counts = f"{len(new)} given, but this set-up has {format_count(len(old), 'node')}"
        raise _refuse(f"{counts}; name {', '.join(old)} in this order, or change its size")
    names = Map(zip(old, new, strict=True))
    _refuse_mentions({pid for pid in old if names[pid] != pid}, nodes, _list_code(protocol))
    return names


def _list_code(protocol: ProtocolFile) -> Iterator[Any]:
    """Yield the functions and strategies that will see the nodes under their new names."""
    yield from (vars(protocol.module).get(name) for name in ("model", "forgeries"))
    yield from (each.check for each in protocol.properties)
    yield from (each.check for each in protocol.showpieces.values())
    yield from (each.read for each in protocol.measures.values())
    yield from (each.draw for each in protocol.pictures)
    yield from list_classes(import_sibling(protocol.module, "_traitor"), Role)


def _refuse_mentions(renamed: set[Pid], nodes: Nodes, code: Iterable[Any]) -> None:
    """Raise BadInput if the roles of the nodes, or other code, refer to a renamed node."""
    roles = dict.fromkeys(type(part) for node in nodes for part in kinds(node))
    declared = types_in(*(kind for role in roles for kind in fields_of(role).values()))
    # A declared state is no name: three-phase commit has a node c, and "c" for committed.
    states = {choice for kind in declared for choice in choices_of(kind)}
    for owner in (*roles, *code):
        if mentioned := sorted((renamed - states).intersection(_list_mentioned(owner))):
            why = f"the code of {owner.__name__} refers to {join_words(mentioned)}"
            raise _refuse(f"{why}; keep {'that name' if len(mentioned) == 1 else 'those names'}")


def _list_mentioned(owner: Any) -> Iterator[str]:
    """Yield the strings in a function, or in the methods and defaults of a role."""
    if isinstance(owner, FunctionType):
        yield from find_mentions(owner).strings
    elif isinstance(owner, type) and issubclass(owner, Role):
        for method in list_methods(owner):
            yield from find_mentions(method).strings
        # A crash restores a default, unless the node has its own copy, as with `from_setup`.
        yield from list_strings([f.default for f in fields(owner) if f.name not in owner._given])


def rename_setup(nodes: Nodes, names: Names) -> Nodes:
    """Return the nodes under their new names. Raises BadInput if a field keeps a former name."""
    renamed = [_rename_role(node, names) for node in nodes]
    gone = names.keys() - names.values()
    for node in renamed:
        for field in node.names():
            if kept := sorted(gone.intersection(list_strings(getattr(node, field)))):
                holder = f"{type(node).__name__}.{field}"
                raise _refuse(f"{holder} holds {kept[0]}; declare the names of nodes in it as Pid")
    return renamed


def _rename_role(role: Role, names: Names) -> Role:
    declared = fields_of(type(role))

    def rename_fields(values: Mapping[str, Any]) -> dict[str, Any]:
        return {
            name: fixed(rename(held, declared[name], names))
            for name, held in values.items()
            if name in declared
        }

    values = rename_fields(vars(role))
    if GIVEN in vars(role):
        values[GIVEN] = Map(rename_fields(vars(role)[GIVEN]))
    renamed = with_fields(role, values)
    # `initially` may depend on the order of the names, and a crash would compute it again.
    reset_fields(renamed, [field.name for field in fields(role) if "first" in field.metadata])
    return renamed


def rename(value: Any, kind: Any, names: Names) -> Any:
    """Return a value with new names in the parts that its type declares as nodes."""
    if isinstance(value, str):
        return names.get(value, value) if select_member(value, kind) == Pid else value
    if isinstance(value, Role):
        return _rename_role(value, names)
    arguments = arguments_of(strip_type(value, kind)) or (Any,)
    match value:
        case Map():
            keys = (rename(key, arguments[0], names) for key in value)
            held = (rename(each, arguments[-1], names) for each in value.values())
            return Map(zip(keys, held, strict=True))
        case frozenset():
            return fixed(frozenset(rename(each, arguments[0], names) for each in value))
        case tuple():
            declared = [each for _, _, each in list_parts(value, kind)] or [Any] * len(value)
            items = (rename(*each, names) for each in zip(value, declared, strict=True))
            return getattr(value, "_make", tuple)(items)  # a named tuple keeps its class
    if (parts := parts_of(value)) is None:
        return value
    renamed = {name: rename(part, each, names) for name, part, each in list_parts(value, kind)}
    return value if renamed == parts else type(value)(**renamed)


def rename_ask(ask: Ask, names: Names) -> Ask:
    pid, *inputs = ask
    return cast("Ask", (names.get(pid, pid), *rename(tuple(inputs), Any, names)))


def rename_showpiece(piece: Showpiece, names: Names) -> Showpiece:
    """Rename a showpiece's inputs, and the words of its opening commands that are no values."""
    first = (re.sub(r"(?<![\w=])\w+", lambda m: names.get(m[0], m[0]), c) for c in piece.first)
    asks = (rename_ask(ask, names) for ask in piece.asks)
    return replace(piece, asks=tuple(asks), first=tuple(first))


def _refuse(problem: str) -> BadInput:
    return BadInput(f"names: {problem}", keys=("setup", "names"))
