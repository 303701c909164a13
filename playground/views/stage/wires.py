"""The messages in flight below a row of cards: a wire for each send.

A wire starts at its sender's name and has a chip on each receiver's lifeline, so a row is a
broadcast and a column is an inbox. If there are more sends than rows, the wires are left out, and
each inbox is a stack of chips that name their senders.

    (p1)────▸ Prepare 1 ────▸ Prepare 1

All chips of a wire have the same width: the greatest at which they touch neither each other, nor
the sender's name, nor another node's lifeline, and stay on their side of a partition's wall.

The pitch is the distance between two lifelines. `scene.traffic` has the sends to draw, the keys of
the blocked messages that are only counted (`folded`, by receiver), and the number of all others
(`omitted`).
"""

from collections.abc import Sequence
from functools import cached_property, lru_cache
from itertools import pairwise
from typing import NamedTuple

from playground.session.state import InFlightMessage
from playground.text.styled_text import clip, line, width
from playground.views.grouping import group_by
from playground.views.selection import Target
from playground.views.stage.card_row import CardRow
from playground.views.stage.chips import ChipMaker, scroll_stack, stack_messages
from playground.views.stage.scene import Deck, Scene, Send, index_decks
from playground.views.stage.surface import Chip, StageDrawing


def _list_sends(scene: Scene, decks: Sequence[Deck]) -> list[Send]:
    """Return the sends. Equal messages from one shared card get a single wire."""
    if len(decks) == len(scene.views):
        return scene.traffic.sends
    deck_of = index_decks(decks)
    flights = (flight for send in scene.traffic.sends for flight in send)
    alike = group_by(lambda f: (deck_of[f.envelope.src], f.envelope.message), flights)
    return [*alike.values()]


class _ChipPlace(NamedTuple):
    """A receiver's column `x`, with the columns from `left` up to `right` between its walls."""

    x: int
    left: int
    right: int

    def centre(self, columns: int) -> int:
        """Return where a chip of this width begins, as nearly centred as the walls allow."""
        return max(min(self.x - columns // 2, self.right - columns), self.left)


@lru_cache(maxsize=512)
def _fit_chips(places: tuple[_ChipPlace, ...], src: int, name_columns: int, pitch: int) -> int:
    """Return the greatest width at which a wire's chips touch neither each other nor its sender.

    The sender's name is centred on column `src`. No chip reaches the next lifeline, `pitch` columns
    away, or it would seem to be for that node. Each width is tried in turn, the greatest first.

    At a pitch of 10, a chip far from all else gets 17 columns, and chips on neighbouring lifelines
    get 9 each. If no greater width fits, the result is 1.
    """
    between_neighbours = 2 * pitch - 3  # with a blank column beside each of their lifelines
    most = min(between_neighbours, *(place.right - place.left for place in places))
    for columns in range(most, 1, -1):
        starts = (place.centre(columns) for place in places)
        spans = [(start, start + columns) for start in starts]
        pairs = zip(places, spans, strict=True)
        reach = max(max(place.x - start, end - place.x) for place, (start, end) in pairs)
        if reach >= pitch:  # a wall or an edge has pushed a chip as far as the next lifeline
            continue
        if all(place.x != src for place in places):  # else the name is behind a chip
            name_start = src - name_columns // 2
            spans.append((name_start - 1, name_start + name_columns + 1))
        are_apart = all(end < start for (_, end), (start, _) in pairwise(sorted(spans)))
        if are_apart:
            return columns
    return 1


class _Wire(NamedTuple):
    """A send with its sender's column and name, the inbox at each column, and the chips' width."""

    send: Send
    src: int
    name: str
    inboxes: dict[int, list[InFlightMessage]]
    columns: int
    value_columns: int


class Wires:
    """Draws the messages, and adds them to the `grid` of targets that the arrow keys visit."""

    def __init__(self, scene: Scene, cards: CardRow, drawing: StageDrawing) -> None:
        self._scene = scene
        self._cards = cards
        self._drawing = drawing
        self._surface = drawing.surface
        self._maker = ChipMaker(scene, on_wires=True)
        self._sends = _list_sends(scene, cards.decks)
        self._counting_rows = 1 if scene.traffic.folded or scene.traffic.omitted else 0

    @cached_property
    def _wires(self) -> list[_Wire]:
        return [self._make_wire(send) for send in self._sends]

    @cached_property
    def _heights(self) -> list[int]:
        """The rows of each wire: two if its chips would otherwise lose what sets them apart."""
        is_incomplete = self._maker.is_incomplete
        return [
            2 if any(is_incomplete(each, wire.columns) for each in wire.inboxes.values()) else 1
            for wire in self._wires
        ]

    @cached_property
    def _inboxes(self) -> list[tuple[int, list[InFlightMessage]]]:
        flights = (flight for send in self._sends for flight in send)
        return sorted(group_by(lambda f: self._cards.x[f.envelope.dst], flights).items())

    def count_rows(self, most: int) -> int:
        """Return the rows that the messages need, but at most `most`."""
        if len(self._sends) >= most:
            return most
        return min(sum(self._heights) + self._counting_rows, most)

    def count_spare_rows(self, rows: int) -> int:
        """Return how many of `rows` the messages can give up without losing any text."""
        room = rows - self._counting_rows
        if len(self._sends) > room > 0 and self._scene.look.narrated:
            return max(room - max(len(stack_messages(each, room)) for _, each in self._inboxes), 0)
        if len(self._sends) >= room:
            return 0
        return max(room - sum(self._choose_heights(room)), 0)

    def _choose_heights(self, rows: int) -> list[int]:
        """Give every wire a second line if all fit into `rows`, and any content is shortened."""
        wires = self._wires
        is_shortened = self._maker.is_shortened
        losses = (is_shortened(flight, wire.columns) for wire in wires for flight in wire.send)
        return [2] * len(wires) if 2 * len(wires) <= rows and any(losses) else self._heights

    def draw(self, rows: range, roomy: bool) -> None:
        """Draw the messages into these rows. If `roomy`, the wires spread over spare ones."""
        room = rows[: len(rows) - self._counting_rows]
        if len(self._sends) <= len(room):
            self._draw_wires(room, roomy)
        else:
            self._draw_stacks(room or rows)
        self._draw_counts(rows[-1])

    def _draw_counts(self, y: int) -> None:
        """Count each card's blocked messages that are not drawn, or else the omitted ones."""
        _, folded, omitted = self._scene.traffic
        # Pairs of a receiver and its keys, by column: receivers that share a card get one count.
        counts = group_by(lambda item: self._cards.x[item[0]], folded.items())
        self._drawing.grid.append([])
        for x, items in sorted(counts.items()):
            keys = [key for _, keys in items for key in keys]
            chip = self._maker.make_count(keys, f"⊘ {len(keys):,} blocked")
            self._drawing.add_chip(chip._replace(x=x - chip.columns // 2, y=y))
            self._drawing.grid[-1].append((x, chip.keys[0]))
        if omitted and not counts:
            more = line((f" ↕ {omitted:,} other messages ", "dim"))
            self._surface.centre(self._surface.columns // 2, y, more)

    def _draw_wires(self, rows: range, roomy: bool) -> None:
        """Draw a wire for each send. The rows beyond one for each wire are spent in this order:

        1. on a second line for the wires that need it (see `_heights`), from the top
        2. if any content is shortened, on a second line for every wire, if all fit
        3. if `roomy`, on a gap between each two wires, if all fit
        """
        wires = self._wires
        heights = self._choose_heights(len(rows))
        spare = len(rows) - len(wires)
        rows_with_gaps = sum(heights) + len(wires) - 1
        gap = 1 if roomy and rows_with_gaps <= len(rows) else 0
        y = rows.start
        for wire, height in zip(wires, heights, strict=True):
            tall = height > 1 and spare > 0
            self._draw_wire(self._match_narrowest(wire, tall), y, tall)
            y += 1 + gap
            if tall:
                y += 1
                spare -= 1

    def _match_narrowest(self, wire: _Wire, tall: bool) -> _Wire:
        """Give a wire's labels the form of the narrowest of their kind, if that loses no value.

        Labels have one form if they have the same room beside their values.
        """
        maker = self._maker
        kind = type(wire.send[0].envelope.message)
        alike = (each for each in self._wires if type(each.send[0].envelope.message) is kind)
        columns = wire.value_columns + min(each.columns - each.value_columns for each in alike)
        if not wire.value_columns or columns == wire.columns:
            return wire
        for inbox in wire.inboxes.values():
            essentials = maker.list_essentials(inbox, wire.columns, tall)
            if "…" in essentials or essentials != maker.list_essentials(inbox, columns, tall):
                return wire
        return wire._replace(columns=columns)

    def _make_wire(self, send: Send) -> _Wire:
        x_of = self._cards.x
        src = x_of[send[0].envelope.src]
        inboxes = dict(sorted(group_by(lambda f: x_of[f.envelope.dst], send).items()))
        senders = {flight.envelope.src for flight in send}
        name = f"{len(senders)} nodes" if len(senders) > 1 else send[0].envelope.src
        name = f"({clip(name, self._cards.pitch - len('()─▸'))})"
        # One width for all chips, so that a broadcast reads the same at each receiver.
        places = tuple(map(self._find_place, inboxes))
        columns = _fit_chips(places, src, width(name), self._cards.pitch)
        return _Wire(send, src, name, inboxes, columns, self._maker.measure_value(send))

    def _draw_wire(self, wire: _Wire, y: int, tall: bool) -> None:
        """Draw a wire and its chips. It is bold up to the selected message's receiver."""
        surface = self._surface
        x_of = self._cards.x
        send, src, name, inboxes, columns, _ = wire
        ends = sorted({src, *inboxes})
        surface.text(ends[0], y, "─" * (ends[-1] - ends[0]), "wire")
        traced = self._scene.traced
        traced_x = x_of[traced.envelope.dst] if traced and traced in send else None
        if traced_x is not None:
            surface.text(min(src, traced_x), y, "━" * abs(traced_x - src), "focus")
        for x in self._cards.walls:
            surface.text(x, y, "║", "bad")
        surface.centre(src, y, line((name, "name" if traced_x is None else "key")))
        for x, flights in inboxes.items():
            chip = self._add_centred_chip(
                self._maker.make(flights, columns, sender=False, tall=tall), x, y
            )
            tag = "key" if x == traced_x else "dim"
            if src < x:
                surface.text(chip.x - 1, y, "▸", tag)
            elif src > x:
                surface.text(chip.x + chip.columns, y, "◂", tag)
        stops = ((x, self._scene.pick_stops(each)) for x, each in inboxes.items())
        self._drawing.grid.append([(x, key) for x, keys in stops for key in keys])

    def _find_place(self, x: int) -> _ChipPlace:
        walls = self._cards.walls
        left = max((wall + 1 for wall in walls if wall < x), default=0)
        right = min((wall for wall in walls if wall > x), default=self._surface.columns)
        return _ChipPlace(x, left, right)

    def _add_centred_chip(self, chip: Chip, x: int, y: int) -> Chip:
        """Centre a chip on a column, as far as the walls allow."""
        start = self._find_place(x).centre(chip.columns)
        self._drawing.add_chip(chip._replace(x=start, y=y))
        return self._drawing.chips[-1]

    def _draw_stacks(self, rows: range) -> None:
        """Draw each inbox as a stack, scrolled to the selection."""
        current = self._scene.current
        maker = ChipMaker(self._scene)
        room = len(rows)
        grid: list[list[tuple[int, Target]]] = []  # row n has the nth chip of each stack
        for x, inbox in self._inboxes:
            stack = stack_messages(inbox, room)
            # If the stack is too tall, its last row is kept for "+3 more".
            chip_count = len(stack) if len(stack) <= room else max(room - 1, 1)
            shown = scroll_stack(stack, current, chip_count)
            for y, equal in zip(rows, shown, strict=False):
                self._add_centred_chip(maker.make(equal, self._cards.pitch - 1, sender=True), x, y)
            if more := len(inbox) - sum(map(len, shown)):
                y = rows[-1] if room > 1 else rows[0] - 1  # above a single row, which has a chip
                self._surface.centre(x, y, line((f" +{more:,} more ", "dim")))
            grid += [[] for _ in stack[len(grid) :]]  # as many rows as the tallest stack so far
            for row, equal in zip(grid, stack, strict=False):
                row += [(x, key) for key in self._scene.pick_stops(equal)]
        self._drawing.grid += grid
