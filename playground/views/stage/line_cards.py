"""The entries of one-line cards, arranged as a table in which peers share their columns.

A column is as wide as its widest entry needs, and is at the same place on every peer's card, so the
cards can be read downwards. Columns get room in the order of their rank (see `peers`), but stand in
their usual order. Each first gets its usual width, or as much of that as fits; one that would get
less than its least width is left out and counted. What remains then widens them towards whole.
A card of two lines deals its columns out to them in turn, so a field never changes its line.

Peers have the same fields (see `cards`). Extra entries, such as timers and results, are no fields.
A plain status and a bug's name have columns of their own, so equal nodes show them alike.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain, zip_longest
from typing import NamedTuple

from playground.text.styled_text import Line, line, line_width, width
from playground.views.node_rows import VariableRow
from playground.views.node_view import NodeView
from playground.views.stage.cards import CardEntry, HeaderRest, draw_status, draw_value, list_extras
from playground.views.stage.peers import CHOSEN, OTHER, draw_hidden_mark, list_fields, rank_fields
from playground.views.stage.scene import Scene

GAP = 2
"""The columns between two entries."""

MARK_COLUMNS = 3
"""The columns at the end of a card for the mark that counts the entries that are left out."""

VALUE_COLUMNS = 18
"""The width that a long value gets before less important entries have theirs."""

CHOSEN_VALUE_COLUMNS = 24
"""That width for a field that a lesson's step has chosen."""

UNLIMITED_COLUMNS = 1000
"""A width at which entries are drawn whole, to measure them."""

MIN_EXTRA_COLUMNS = 12
"""The width below which a timer or a result says too little."""


class Column(NamedTuple):
    """The rank of an entry, and the least, the usual and the whole width that the peers need."""

    rank: int
    least: int
    usual: int
    whole: int


class EntryPlace(NamedTuple):
    x: int
    y: int
    columns: int


class LineCard(NamedTuple):
    """The entries that a card shows, and those that it leaves out."""

    shown: list[tuple[EntryPlace, CardEntry]]
    hidden_fields: list[VariableRow]
    hidden_extras: list[CardEntry]

    def draw_mark(self, view: NodeView) -> Line:
        return draw_hidden_mark(view, self.hidden_fields, len(self.hidden_extras))


class PeerTable:
    """A column for each field of some peers, then columns for their other entries by rank."""

    def __init__(
        self, scene: Scene, peers: Sequence[NodeView], rests: Mapping[str, HeaderRest]
    ) -> None:
        """`rests` has, for each node, the part of its status that its header has no room for."""
        self._scene = scene
        self._rests = rests
        groups = zip(*(self._group_extras(peer, UNLIMITED_COLUMNS) for peer in peers), strict=True)
        extras = [column for group in groups for column in zip_longest(*group)]
        self._extras = {peer.pid: [each[n] for each in extras] for n, peer in enumerate(peers)}
        """Each peer's entry in each column after the fields, or None."""
        fields = map(_measure_field, list_fields(peers), rank_fields(peers[0], scene.look))
        self._columns = (*fields, *map(_measure_extras, extras))

    @property
    def whole_width(self) -> int:
        """The width of a single line that shows everything."""
        return sum(column.whole + GAP for column in self._columns) - GAP

    @property
    def chosen_width(self) -> int:
        """The width of a single line with the first field and those that a step has chosen."""
        chosen = {index for index, column in enumerate(self._columns) if column.rank == CHOSEN}
        widths = (self._columns[index].usual + GAP for index in chosen | {0})
        return sum(widths) - GAP + MARK_COLUMNS if chosen else 0

    def draw(self, view: NodeView, columns: int, rows: int) -> LineCard:
        """Arrange the entries of one of the peers in `rows` lines."""
        table = self._columns if rows == 1 else tuple(self._favour_fields(view, rows))
        places = _place_columns(table, columns, rows)
        card = LineCard([], [], [])
        for index, row in enumerate(view.rows):
            if place := places.get(index):
                cells = self._scene.hues.paint(_draw_field(row, view.up, place.columns))
                card.shown.append((place, CardEntry(cells, self._columns[index].rank)))
            else:
                card.hidden_fields.append(row)
        for index, entry in enumerate(self._extras[view.pid]):
            if entry is None:
                continue
            if place := places.get(len(view.rows) + index):
                card.shown.append((place, self.fit_extra(view, entry, place.columns)))
            else:
                card.hidden_extras.append(entry)
        return card

    def _favour_fields(self, view: NodeView, rows: int) -> Iterator[Column]:
        """Yield the columns for a card of several lines, which has an extra below its header.

        The fields come first, and a long value is shortened rather than a field hidden.
        """
        for index, row in enumerate(view.rows):
            column = self._columns[index]
            least = min(column.least, width(f"{row.title} abc…"))
            is_last_in_line = index + rows >= len(view.rows)
            yield column._replace(least=least, usual=column.usual if is_last_in_line else least)
        yield from (each._replace(rank=OTHER) for each in self._columns[len(view.rows) :])

    def fit_extra(self, view: NodeView, entry: CardEntry, columns: int) -> CardEntry:
        """Return an entry that is no field, drawn again if it is wider than `columns`."""
        if line_width(entry.cells) <= columns:
            return entry
        whole = [each for each in self._extras[view.pid] if each is not None]
        return [*chain(*self._group_extras(view, columns))][whole.index(entry)]

    def _group_extras(self, view: NodeView, columns: int) -> list[list[CardEntry]]:
        """Return three groups of a node's extras: the others by rank, a plain status, its bug."""
        rest = self._rests[view.pid]
        status = [*draw_status(view, HeaderRest(status=rest.status), columns)]
        bug = [*draw_status(view, HeaderRest(bug=rest.bug), columns)]
        plain = [entry for entry in status if entry.rank == OTHER]
        important = [entry for entry in status if entry.rank != OTHER]
        others = [*important, *list_extras(self._scene, view, columns)]
        return [sorted(others, key=lambda entry: entry.rank), plain, bug]


def _measure_field(rows: Sequence[VariableRow], rank: int) -> Column:
    name = width(rows[0].title) + 1
    whole = max(width(row.whole) for row in rows)
    least = max(row.least_width for row in rows)
    usual = CHOSEN_VALUE_COLUMNS if rank == CHOSEN else VALUE_COLUMNS
    return Column(rank, name + min(least, whole), name + min(whole, usual), name + whole)


def _measure_extras(entries: Sequence[CardEntry | None]) -> Column:
    present = [entry for entry in entries if entry is not None]
    whole = max(line_width(entry.cells) for entry in present)
    rank = min(entry.rank for entry in present)
    return Column(rank, min(whole, MIN_EXTRA_COLUMNS), min(whole, VALUE_COLUMNS), whole)


@lru_cache(maxsize=512)
def _draw_field(row: VariableRow, up: bool, columns: int) -> Line:
    changed = row.was is not None and up
    name = f"{row.title}{'▸' if changed else ' '}"
    tag = "label" if up else "dim"
    return line((name, "now" if changed else tag), *draw_value(row, up, columns - width(name)))


@lru_cache(maxsize=64)
def _place_columns(table: tuple[Column, ...], columns: int, rows: int) -> dict[int, EntryPlace]:
    """Return the places of the columns that fit, by index. Any others leave room for a mark."""
    places = _fill_lines(table, [columns] * rows)
    if len(places) == len(table):
        return places
    return _fill_lines(table, [*[columns] * (rows - 1), columns - MARK_COLUMNS])


def _fill_lines(table: Sequence[Column], lines: Sequence[int]) -> dict[int, EntryPlace]:
    """Place the columns that fit on lines of these widths."""
    places = {}
    for y, room in enumerate(lines):
        own = {index: table[index] for index in range(y, len(table), len(lines))}
        x = 0
        for index, size in sorted(_share_line(own, room).items()):
            places[index] = EntryPlace(x, y, size)
            x += size + GAP
    return places


def _share_line(table: Mapping[int, Column], room: int) -> dict[int, int]:
    """Give each column its usual width in the order of rank, and then share out what is left.

    A chosen field leaves the other chosen ones their least widths.
    """
    widths = {}
    reserved = {index: each.least + GAP for index, each in table.items() if each.rank == CHOSEN}
    for index in sorted(table, key=lambda index: table[index].rank):
        _, least, usual, _ = table[index]
        reserved.pop(index, None)
        if least <= room:
            widths[index] = max(min(usual, room - sum(reserved.values())), least)
            room -= widths[index] + GAP
    room += GAP  # the last column needs none
    for index, size in widths.items():
        widths[index] = min(table[index].whole, size + room)
        room -= widths[index] - size
    return widths
