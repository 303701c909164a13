"""A message under construction, as a syntax tree with one row for each nested part.

A tree, unlike a value, keeps the members of a set in place while they are edited, and can hold text
that is not valid yet.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from types import NoneType, UnionType
from typing import Annotated, Any, NamedTuple, NewType, Union, get_args, get_origin

from playground.core import Envelope
from playground.protocol import Map, Message, Pid, Signed, Tagged
from playground.protocol.events import Path
from playground.search.attacks.names import Names, to_singular
from playground.text.errors import BadInput
from playground.text.notation import BracketedItems, Classes, Tree, conform, fields_of, read
from playground.values import Record, replace, text

Place = tuple[int, ...]
"""The indexes that lead from the root of a tree to one of its parts."""

KIND = (0,)
SENDER = (1,)
RECEIVERS = (2,)
FIRST_FIELD = 3


class Draft(Record):
    """A forgery under construction.

    tree        the tuple (kind, sender, receivers, fields...)
    next_round  whether the next synchronous round starts before it is sent
    """

    kind: type[Message]
    tree: Tree
    layer: Path = ()
    next_round: bool = False

    @classmethod
    def of(cls, e: Envelope) -> Draft:
        parts = type(e.message).__name__, e.src, (e.dst,), *e.message
        return cls(type(e.message), read(text(parts)), e.path)

    @property
    def fields(self) -> dict[str, Tree]:
        return dict(zip(self.kind.names(), items_of(self.tree)[FIRST_FIELD:], strict=True))

    def get(self, place: Place) -> Tree | None:
        tree = self.tree
        for index in place:
            if index >= len(items_of(tree)):
                return None
            tree = items_of(tree)[index]
        return tree

    def put(self, place: Place, *new: Tree) -> Draft:
        """Replace a part with any number of others. The place after a list's last item appends."""
        return replace(self, tree=_splice(self.tree, place, new))


def items_of(tree: Tree | None) -> tuple[Tree, ...]:
    return tree.items if isinstance(tree, BracketedItems) else ()


def _splice(tree: Tree, place: Place, new: Sequence[Tree]) -> Tree:
    items = items_of(tree)
    at = place[0]
    inner = new if len(place) == 1 else [_splice(items[at], place[1:], new)]
    return replace(tree, items=(*items[:at], *inner, *items[at + 1 :]))


class Pair(NamedTuple):
    """Stands in for the type of a map's entry."""

    key: Any
    value: Any


class Row(NamedTuple):
    """One part of a draft.

    tree    its value; None for the row that adds an item to a list
    item    the place of the innermost list item that it belongs to, or ()
    within  the name of the enclosing part
    """

    place: Place
    name: str
    kind: Any
    tree: Tree | None
    depth: int = 0
    item: Place = ()
    within: str = ""


class Rows:
    """Splits drafts into rows, according to the types of a protocol."""

    def __init__(self, classes: Classes) -> None:
        self._classes: Classes = Map({"Signed": Signed, "Tagged": Tagged, **classes})
        self._names = Names(classes.values())
        self._values: dict[tuple[Tree, Any], Any] = {}  # converting a signature is slow

    def of_envelope(self, draft: Draft) -> list[Row]:
        """Return the rows of the kind, the sender and the receivers."""
        receivers = [*items_of(draft.get(RECEIVERS)), None]
        rows = [Row(KIND, "message", str, draft.get(KIND))]
        rows.append(Row(SENDER, "from", Pid, draft.get(SENDER)))
        for at, tree in enumerate(receivers):
            place = (*RECEIVERS, at)
            item = place if tree and len(receivers) > 2 else ()
            rows.append(Row(place, "to" if tree else "receiver", Pid, tree, not tree, item))
        return rows

    def of_fields(self, draft: Draft) -> list[Row]:
        """Return the rows of the message's fields, each followed by the rows of its parts."""
        rows: list[Row] = []
        for at, (name, tree) in enumerate(draft.fields.items(), FIRST_FIELD):
            label = self._names.of_field(draft.kind, name)
            kind = fields_of(draft.kind)[name]
            row = Row((at,), label, kind, tree)
            rows += [row, *self._split(row, draft.kind)]
        return rows

    def convert(self, tree: Tree, kind: Any) -> Any:
        """Return the value of a part. Raises BadInput."""
        if (tree, kind) not in self._values:
            whole: Any = Map
            if isinstance(kind, Pair):
                tree, kind = BracketedItems("{", (tree,)), whole[kind]
            self._values[tree, kind] = conform(tree, kind, self._classes)
        return self._values[tree, kind]

    def _split(self, row: Row, owner: type[Any]) -> Iterator[Row]:
        if not isinstance(row.tree, BracketedItems):
            return
        owner = self._classes.get(row.tree.kind, owner)
        kind = self._narrow(row.kind, row.tree)
        items = row.tree.items
        parts = self._fixed_parts(kind, row.tree, owner)
        is_list = parts is None
        if parts is None:
            noun, member = self._list_member(kind, row, owner)
            parts = [(f"{noun} {n}", member) for n in range(1, len(items) + 1)] + [(noun, member)]
        for at, (name, part) in enumerate(parts if is_list or len(parts) == len(items) else ()):
            place = (*row.place, at)
            tree = items[at] if at < len(items) else None
            item = place if is_list and tree else row.item
            inner = Row(place, name, part, tree, row.depth + 1, item, row.name)
            if issubclass(owner, Signed) and at == 0 and _is_record(tree) and part is not Any:
                inner = inner._replace(name=row.name, depth=row.depth)  # "request" says it all
                if _is_union(part):
                    yield inner._replace(name=name, depth=row.depth + 1)
            else:
                yield inner
            yield from self._split(inner, owner)

    def _narrow(self, kind: Any, tree: Tree) -> Any:
        """Return the plain type that a part has, of those that its annotation allows."""
        if get_origin(kind) is Annotated:
            return self._narrow(get_args(kind)[0], tree)
        if isinstance(kind, NewType):
            return self._narrow(kind.__supertype__, tree)
        arms = [arm for arm in get_args(kind) if arm is not NoneType] if _is_union(kind) else []
        for arm in arms:
            with suppress(BadInput):
                if arm != arms[-1]:
                    self.convert(tree, arm)
                return self._narrow(arm, tree)
        return kind

    def _fixed_parts(
        self, kind: Any, tree: BracketedItems, owner: type[Any]
    ) -> list[tuple[str, Any]] | None:
        """Return the names and types of the parts of a record or a pair; None for a list."""
        args = get_args(kind)
        if tree.kind and issubclass(owner, Signed):
            parts = [("content", args[0] if args else Any), ("signed by", Pid)]
            return [*parts, ("readers", frozenset[Pid])][: len(tree.items)]
        if tree.kind:
            fields = fields_of(owner).items() if tree.kind in self._classes else ()
            return [(self._names.of_field(owner, name), part) for name, part in fields]
        if tree.bracket == ":":
            key, value = kind if isinstance(kind, Pair) else (Any, Any)
            return [("node" if key == Pid else "key", key), ("value", value)]
        if names := getattr(kind, "_fields", None):
            return [(name, kind.__annotations__.get(name, Any)) for name in names]
        if get_origin(kind) is not tuple or Ellipsis in args:
            return None
        names = self._names.of_parts(kind, owner)
        return [
            (f"{name} {at + 1}" if names.count(name) > 1 else name, part)
            for at, (name, part) in enumerate(zip(names, args, strict=True))
        ]

    def _list_member(self, kind: Any, row: Row, owner: type[Any]) -> tuple[str, Any]:
        """Return the name and the type of a list's items."""
        args = get_args(kind)
        noun = to_singular(row.name)
        pairs = any(isinstance(i, BracketedItems) and i.bracket == ":" for i in items_of(row.tree))
        if pairs or Map in (kind, get_origin(kind)):
            return "entry", Pair(*args or (Any, Any))
        if noun == "item" and args and args[0] is not Any:
            signed = get_origin(args[0]) is Signed
            noun = self._names.of_parts(args[0] if signed else kind, owner)[0]
        return noun, args[0] if args else Any


def _is_union(kind: Any) -> bool:
    return get_origin(kind) in (Union, UnionType)


def _is_record(tree: Tree | None) -> bool:
    return isinstance(tree, BracketedItems) and tree.kind not in ("", "Signed", "Tagged")
