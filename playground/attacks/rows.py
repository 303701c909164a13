"""A message under construction, as a syntax tree with one row for each nested part.

A tree, unlike a value, keeps the members of a set in place while they are edited, and can hold text
that is not valid yet.

The rows come from walking the tree together with the field's type. A part is either fixed, like a
record or a pair, and has a row for each of its named parts; or it is a list, and has a numbered row
for each item and a last, empty row that adds one. `owner` is the innermost record around a part,
whose module has the type aliases that name it.

Vote(n=1, voters=(a1, a2)) from p1 to p2 has the tree (Vote, p1, (p2,), 1, (a1, a2)), and its
fields have these rows:

    place   name     tree
    (3,)    n        1
    (4,)    voters   (a1, a2)
    (4, 0)  voter 1  a1
    (4, 1)  voter 2  a2
    (4, 2)  voter    None

`kind` has three meanings here. A draft's is its message class, a row's is its type annotation, and
a tree's is the name before its bracket: "Ballot" in Ballot(1, p1), and "" in a plain tuple.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from types import NoneType
from typing import Any, NamedTuple

from playground.attacks.names import ITEM_NAME, Names, to_singular
from playground.core import Envelope
from playground.notation.syntax_trees import BracketedItems, QuotedString, Tree, read
from playground.notation.value_parser import Classes, conform
from playground.protocol import Map, Message, Pid, Signed, Tagged
from playground.protocol.events import Path
from playground.protocol.labels import describe
from playground.protocol.typed_values import (
    arguments_of,
    class_of,
    fields_of,
    list_members,
    strip_marks,
)
from playground.text.errors import BadInput
from playground.values import Record, replace, text

Place = tuple[int, ...]
"""The indexes that lead from the root of a tree to one of its parts."""

KIND = (0,)
SENDER = (1,)
RECEIVERS = (2,)
FIRST_FIELD = 3
"""Where a draft's tree has the parts of the envelope, and the index at which the fields begin."""

KEY_NAME = "key"
SIGNER_NAME = "signed by"
CONTENT_NAME = "content"
"""The names of a map's key, and of the parts of a signature."""

PartType = tuple[str, Any]
"""The name and the type of a part."""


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


def label_part(tree: Tree | None) -> str:
    """Return a simple part as it is typed, or by the protocol's label for it, as of a digest."""
    string = tree.string if isinstance(tree, QuotedString) else str(tree)
    label = describe(string)
    return str(tree) if label == text(string) else label


def _splice(tree: Tree, place: Place, new: Sequence[Tree]) -> Tree:
    """Return the tree with the part at `place` replaced by `new`, which may be empty."""
    items = items_of(tree)
    at = place[0]
    inner = new if len(place) == 1 else [_splice(items[at], place[1:], new)]
    return replace(tree, items=(*items[:at], *inner, *items[at + 1 :]))


class Pair(NamedTuple):
    """Stands in for the type of a map's entry."""

    key: Any
    value: Any


class DraftRow(NamedTuple):
    """One part of a draft.

    tree    its value; None for the row that adds an item to a list
    item    the place of the innermost list item that it belongs to, or () if there is none that
            can be removed
    within  the name of the enclosing part
    """

    place: Place
    name: str
    kind: Any
    tree: Tree | None
    depth: int = 0
    item: Place = ()
    within: str = ""

    @property
    def is_key(self) -> bool:
        """Whether it is the key of a map's entry, or a field that the protocol calls its key."""
        return self.name == KEY_NAME

    @property
    def is_signer(self) -> bool:
        return self.name == SIGNER_NAME


class Rows:
    """Splits drafts into rows, according to the types of a protocol."""

    def __init__(self, classes: Classes) -> None:
        self._classes: Classes = Map({"Signed": Signed, "Tagged": Tagged, **classes})
        self._names = Names(classes.values())
        self._values: dict[tuple[Tree, Any], Any] = {}  # converting a signature is slow

    def of_envelope(self, draft: Draft) -> list[DraftRow]:
        """Return the rows of the kind, the sender and the receivers, and one to add a receiver."""
        receivers = items_of(draft.get(RECEIVERS))
        rows = [DraftRow(KIND, "message", str, draft.get(KIND))]
        rows.append(DraftRow(SENDER, "from", Pid, draft.get(SENDER)))
        for at, tree in enumerate(receivers):
            place = (*RECEIVERS, at)
            removable = place if len(receivers) > 1 else ()
            rows.append(DraftRow(place, "to", Pid, tree, item=removable))
        rows.append(DraftRow((*RECEIVERS, len(receivers)), "receiver", Pid, None, depth=1))
        return rows

    def of_fields(self, draft: Draft) -> list[DraftRow]:
        """Return the rows of the message's fields, each followed by the rows of its parts."""
        rows: list[DraftRow] = []
        for at, (name, tree) in enumerate(draft.fields.items(), FIRST_FIELD):
            label = self._names.of_field(draft.kind, name)
            kind = fields_of(draft.kind)[name]
            row = DraftRow((at,), label, kind, tree)
            rows += [row, *self._walk_nested_parts(row, draft.kind)]
        return rows

    def convert(self, tree: Tree, kind: Any) -> Any:
        """Return the value of a part. Raises BadInput."""
        if (tree, kind) not in self._values:
            if isinstance(kind, Pair):  # an entry is converted as a map of its own
                generic_map: Any = Map
                tree = BracketedItems("{", (tree,))
                kind = generic_map[kind]
            self._values[tree, kind] = conform(tree, kind, self._classes)
        return self._values[tree, kind]

    def _walk_nested_parts(self, row: DraftRow, owner: type[Any]) -> Iterator[DraftRow]:
        """Yield the rows of all parts nested in a row, depth first.

        A signed record takes one level instead of two. A field `proof: Signed[Vote]` has the rows
        of the vote's fields and "signed by" directly below "proof", and no row "content".
        """
        if not isinstance(row.tree, BracketedItems):
            return
        owner = self._classes.get(row.tree.kind, owner)  # a record owns its parts; a tuple does not
        for at, part in enumerate(self._walk_direct_parts(row, row.tree, owner)):
            is_signed_body = issubclass(owner, Signed) and at == 0
            if is_signed_body and _is_record(part.tree) and part.kind is not Any:
                # Its fields appear right below the signature. It needs a row of its own only if
                # there is a choice between kinds of record.
                if _is_union(part.kind):
                    yield part
                yield from self._walk_nested_parts(
                    part._replace(name=row.name, depth=row.depth), owner
                )
            else:
                yield part
                yield from self._walk_nested_parts(part, owner)

    def _walk_direct_parts(
        self, row: DraftRow, tree: BracketedItems, owner: type[Any]
    ) -> Iterator[DraftRow]:
        """Yield the rows of the direct parts of a row; none if they do not fit its type."""

        def make_row(at: int, name: str, kind: Any, value: Tree | None, item: Place) -> DraftRow:
            return DraftRow((*row.place, at), name, kind, value, row.depth + 1, item, row.name)

        kind = self._narrow(row.kind, tree)
        fixed = self._find_fixed_types(kind, tree, owner)
        if fixed is None:  # a list
            noun, member = self._find_item_type(kind, row, owner)
            for at, value in enumerate(tree.items):
                yield make_row(at, f"{noun} {at + 1}", member, value, item=(*row.place, at))
            yield make_row(len(tree.items), noun, member, None, row.item)
        elif len(fixed) == len(tree.items):
            for at, (name, part_kind) in enumerate(fixed):
                yield make_row(at, name, part_kind, tree.items[at], row.item)

    def _narrow(self, kind: Any, tree: Tree) -> Any:
        """Return the plain type that a part has, of those that its annotation allows.

        Of a union, the first arm other than None to which the tree converts is taken, or else the
        last such arm. So `Ballot | None` gives `Ballot`.
        """
        arms = [arm for arm in list_members(kind) if arm is not NoneType]
        for arm in arms:
            with suppress(BadInput):
                if arm != arms[-1]:  # the last one is taken even if the part does not fit it
                    self.convert(tree, arm)
                return strip_marks(arm)
        return kind

    def _find_fixed_types(
        self, kind: Any, tree: BracketedItems, owner: type[Any]
    ) -> list[PartType] | None:
        """Return the names and types of the parts of a record or a pair; None for a list."""
        if tree.kind:  # a record, such as Ballot(1, p1)
            return self._find_record_types(kind, tree, owner)
        if tree.bracket == ":":  # an entry of a map
            key, value = kind if isinstance(kind, Pair) else (Any, Any)
            return [("node" if key == Pid else KEY_NAME, key), ("value", value)]
        if issubclass(class_of(kind), tuple) and fields_of(kind):  # a named tuple
            return list(fields_of(kind).items())
        args = arguments_of(kind)
        if class_of(kind) is not tuple or Ellipsis in args:  # a set, a map or tuple[X, ...]
            return None
        # A tuple of fixed length. Parts with the same name are numbered by their position.
        names = self._names.of_parts(kind, owner)
        unique = [f"{n} {at + 1}" if names.count(n) > 1 else n for at, n in enumerate(names)]
        return list(zip(unique, args, strict=True))

    def _find_record_types(
        self, kind: Any, tree: BracketedItems, record: type[Any]
    ) -> list[PartType]:
        """Return the names and types of the parts of a record or a signature; [] if unknown."""
        if issubclass(record, Signed):
            args = arguments_of(kind)
            body = args[0] if args else Any
            parts = [(CONTENT_NAME, body), (SIGNER_NAME, Pid), ("readers", frozenset[Pid])]
            return parts[: len(tree.items)]  # only a tag has readers
        if tree.kind not in self._classes:
            return []
        fields = fields_of(record).items()
        return [(self._names.of_field(record, name), part) for name, part in fields]

    def _find_item_type(self, kind: Any, row: DraftRow, owner: type[Any]) -> PartType:
        """Return the name and the type of a list's items, such as ("voter", Pid) for `voters`."""
        args = arguments_of(kind)
        items = items_of(row.tree)
        has_entries = any(isinstance(i, BracketedItems) and i.bracket == ":" for i in items)
        if has_entries or class_of(kind) is Map:
            return "entry", Pair(*args) if args else Pair(Any, Any)
        member = args[0] if args else Any
        noun = to_singular(row.name)
        if noun == ITEM_NAME and member is not Any:  # the type may have a better name
            is_signed = class_of(member) is Signed and arguments_of(member)
            noun = self._names.of_parts(member if is_signed else kind, owner)[0]
        return noun, member


def _is_union(kind: Any) -> bool:
    return len(list_members(kind)) > 1


def _is_record(tree: Tree | None) -> bool:
    """Check whether a tree is a record other than a signature or a MAC."""
    return isinstance(tree, BracketedItems) and tree.kind not in ("", "Signed", "Tagged")
