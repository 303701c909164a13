"""The state of a node as rows: the headline rows of its pane, or every field in full."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields
from typing import Any

from playground.core import World
from playground.protocol import Pid, Role, Signed
from playground.protocol.display import OnDisk, Pane, declared_pane
from playground.protocol.execution import stack
from playground.protocol.labels import (
    INITIAL_BALLOTS,
    MAX_ITEMS,
    SEPARATOR,
    Listing,
    describe,
    label_text,
    listing_of,
)
from playground.protocol.role import variables
from playground.text.delta import format_delta
from playground.text.elision import (
    count_common,
    fit_change,
    fit_compound,
    fit_entry,
    fit_listing,
    format_end,
)
from playground.text.layer_names import name_field, name_variable
from playground.text.signatures import format_compact
from playground.text.styled_text import make_visible, width
from playground.values import Record, names_of, naturally, replace

MIN_VALUE_COLUMNS = 6
SHORT_VALUE_COLUMNS = 8
"""The width below which a long value says too little, and that of a short value."""

COMPOUND_COLUMNS = len("(7,Alice)")
"""The width that a long ballot, vote or vector needs."""

NO_VALUE = "-"
"""How a pane shows None and an empty string. A protocol's own pane may also write it."""


class VariableRow(Record):
    """A named value of a node.

    now      its text
    stable   whether it is on disk
    was      the previous value, if it has just changed
    news     what was added to and removed from a long collection
    listing  the entries of a collection, for fitting it into a pane
    entry    the index in `listing` of the entry that has just changed, and its previous text
    grew     whether that entry is new, and the only change
    removed  an entry that has just gone, if that is the only change
    table    for a collection of records, their field names and then a row for each record
    label    the name in words, if the row is a layer's (see `label_layer_rows`)
    """

    name: str
    now: str
    stable: bool
    was: str | None = None
    news: str = ""
    listing: Listing | None = None
    entry: tuple[int, str] | None = None
    grew: bool = False
    table: tuple[tuple[str, ...], ...] = ()
    label: str = ""
    removed: str = ""

    @property
    def title(self) -> str:
        """The name in words."""
        return self.label or name_field(self.name)

    @property
    def lists_supporters(self) -> bool:
        """Whether the row is named after a value, such as ATTACK, and lists who has sent that."""
        is_value = len(self.name) > 3 and self.name.isalpha() and self.name.isupper()
        return is_value and self.listing is not None and not self.is_empty

    @property
    def whole(self) -> str:
        """The value, with up to `MAX_ITEMS` entries of a collection."""
        return make_visible(self.listing.shortened(MAX_ITEMS)) if self.listing else self.now

    @property
    def least_width(self) -> int:
        """The width that the value needs. A short one, such as a ballot, has to be whole."""
        if self.listing and self.listing.is_compound:
            return min(width(self.now), COMPOUND_COLUMNS)
        return width(self.now) if width(self.now) <= SHORT_VALUE_COLUMNS else MIN_VALUE_COLUMNS

    @property
    def is_empty(self) -> bool:
        return self.now == NO_VALUE or (self.listing is not None and not self.listing.total)


def fit_value(row: VariableRow, columns: int) -> str:
    """Fit a row's value into `columns`. If it has just changed, the part that changed stays."""
    if row.listing is None:
        return fit_change(row.now, row.now if row.was is None else row.was, columns)
    if row.listing.is_compound:
        return fit_compound(row.listing, row.entry[0] if row.entry else None, columns)
    if row.entry is None:
        return fit_listing(row.listing, columns)
    index, was = row.entry
    usual = fit_listing(row.listing, columns)
    entry = row.listing.items[index]
    # The usual form shows entries from one end. It will do if they reach the changed one.
    # For B in A B C D, that takes two entries from the start, or three from the end.
    needed = len(row.listing.items) - index if row.listing.keep_end else index + 1
    if width(format_end(row.listing, needed)) <= columns and make_visible(entry) in usual:
        return usual
    return fit_entry(row.listing, index, columns, was)


def headline_rows(pane: Pane, before: Pane) -> list[VariableRow]:
    """Return the rows of a pane, marking changes since `before`."""
    found = []
    for name, value in pane.rows.items():
        row = _headline_row(name, value)
        old = before.rows.get(name, value)
        if old != value:
            row = _mark_change(row, previous=_headline_row(name, old))
        found.append(row)
    return found


def label_layer_rows(rows: Iterable[VariableRow], node: Role) -> Iterator[VariableRow]:
    """Name a layer's row as its variable is named: "order.promised" is "promised (order)"."""
    for row in rows:
        prefix, _, field = row.name.rpartition(".")
        is_path = prefix.partition(".")[0].isidentifier() and field.isidentifier()  # unlike "v1.2"
        yield replace(row, label=name_variable(node, row.name)) if is_path else row


def _mark_change(row: VariableRow, previous: VariableRow) -> VariableRow:
    if row.is_empty and previous.is_empty:
        return row
    listing = row.listing
    if listing and previous.listing:
        row = replace(row, removed=_find_removed(previous.listing, listing))
        listing = listing.changed_since(previous.listing)
    entry = _find_change(previous.listing, listing)
    grew = False
    if entry and listing:
        _, replaced = entry
        was_collection = previous.listing is not None or previous.is_empty  # None counts as empty
        old_size = previous.listing.total if previous.listing else 0
        grew = was_collection and not replaced and listing.total == old_size + 1
    return replace(row, was=previous.now, listing=listing, entry=entry, grew=grew)


def _find_removed(was: Listing, now: Listing) -> str:
    if len(was.items) == was.total == now.total + 1:
        for index, item in enumerate(was.items):
            if was.items[:index] + was.items[index + 1 :] == now.items:
                return item
    return ""


def _find_change(was: Listing | None, now: Listing | None) -> tuple[int, str] | None:
    """Return the index of an entry that is new, and the text of the entry that it replaces.

    From "A B C" to "A B D" it returns (2, "C"). The text is "" if no entry has gone. Of several new
    entries, it takes the one at the end that shortening keeps; of several that have gone, the one
    that shares the longest prefix with it.
    """
    if now is None:
        return None
    old = Counter(was.items if was else ())
    new = []
    for index, item in enumerate(now.items):
        if old[item]:
            old[item] -= 1
        else:
            new.append(index)
    if not new:
        return None
    index = new[-1] if now.keep_end else new[0]
    removed = (item for item, count in old.items() if count)
    similar = max(removed, key=lambda item: count_common(item, now.items[index]), default="")
    return index, make_visible(similar)


def _headline_row(name: str, value: Any) -> VariableRow:
    stable = isinstance(value, OnDisk)
    value = value.value if stable else value
    if value in INITIAL_BALLOTS:
        value = None
    listing = listing_of(value)
    shown = label_text(value or NO_VALUE) if isinstance(value, str) else describe(listing or value)
    return VariableRow(name, make_visible(shown), stable, listing=listing, table=_tabulate(value))


def _tabulate(value: Any) -> tuple[tuple[str, ...], ...]:
    """Tabulate the last entries of a map, tuple or set of records; () for any other value."""
    if not isinstance(value, Mapping | tuple | frozenset) or not value:
        return ()
    entries = naturally(value) if isinstance(value, frozenset) else [*value]
    last = entries[-MAX_ITEMS:]
    records = [value[key] for key in last] if isinstance(value, Mapping) else last
    names = _list_table_columns(records)
    if not names:
        return ()
    head = [name.replace("_", " ") for name in names]
    rows = [[getattr(record, name) for name in names] for record in records]
    if isinstance(value, Mapping):  # its keys are a first column, without a heading
        head.insert(0, "")
        rows = [[key, *row] for key, row in zip(last, rows, strict=True)]
    return tuple(head), *(tuple(make_visible(describe(cell)) for cell in row) for row in rows)


def _list_table_columns(records: Sequence[Any]) -> tuple[str, ...]:
    """Return the fields of records of one class, or () if a table would not suit them.

    It does not if the class has a single field, or its own way of being shown.
    """
    kind = type(records[0])
    names = names_of(kind) or ()
    if len(names) < 2 or hasattr(kind, "__label__") or kind is Signed:
        return ()
    return names if all(type(record) is kind for record in records) else ()


def status_of(pane: Pane, role: str) -> str:
    """Return a pane's status. A leader's starts in capitals, to stand out without colour."""
    if not pane.leads:
        return make_visible(pane.status)
    first, separator, rest = (pane.status or role).partition(SEPARATOR)
    return make_visible(f"{first.upper()}{separator}{rest}")


def pane_error(world: World, pid: Pid) -> str:
    """Return the error that a role's custom pane raises, or "" if there is none."""
    for _, role in stack(world.nodes[pid]):
        try:
            declared_pane(role, world.time.local(pid) if world.time else None)
        except Exception as error:  # noqa: BLE001 - the author's code may raise anything
            return make_visible(
                f"{type(role).__name__}.__pane__ raised {type(error).__name__}: {error}"
            )
    return ""


def field_rows(node: Role, before: Role | None = None) -> list[VariableRow]:
    """Return a row for every variable of a node and its layers, in class order."""
    old = {} if before is None or before is node else {n: v for n, v, _ in variables(before)}
    found = []
    for name, now, on_disk in variables(node):
        was = old.get(name, now)
        row = VariableRow(name, format_compact(now), on_disk)
        if was != now:
            row = replace(row, was=format_compact(was), news=format_delta(was, now))
        found.append(row)
    return found


def constant_rows(node: Role) -> list[VariableRow]:
    """Return a row for every constant field except the node's name and the hidden ones."""
    others = {"pid", *node.variables(), *node.layers, *node.__hidden__}
    names = [f.name for f in fields(node) if f.name not in others]
    return [VariableRow(name, format_compact(getattr(node, name)), False) for name in names]


def spell_none(value: str) -> str:
    """Return a value for an audience, to whom the sign for None would mean nothing."""
    return "(none)" if value == describe(None) else value
