"""The usual layout: the cards in a row, and below them a wire for each send.

A wire starts below its sender and has a chip below each receiver, so a row is a broadcast and a
column is an inbox. With less space a send takes fewer rows. If even one row each is too much, the
wires are left out, and each inbox is a stack of chips that name their senders.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

from playground.session.state import InFlightMessage
from playground.text.elision import elide_line
from playground.text.styled_text import Line, dim, line, line_width, width
from playground.views.message_labels import split_label
from playground.views.selection import Target, is_blocked
from playground.views.stage.cards import draw_body, draw_header
from playground.views.stage.chips import ChipMaker, merge_equal, stack_messages
from playground.views.stage.scene import Deck, Scene, Send
from playground.views.stage.surface import Chip, Spot, StageDrawing, Surface
from playground.views.view import group_by

MIN_CARD_COLUMNS, MAX_CARD_COLUMNS = 15, 56

PADDED_COLUMNS = 17
"""The width from which a card has a blank column on either side."""

MAX_GAP = 6
"""The most columns between two cards."""


class CardRow(NamedTuple):
    """The left edge of each card, and the size of all."""

    lefts: list[int]
    columns: int
    rows: int


def arrange_cards(count: int, columns: int, rows: int) -> CardRow | None:
    """Spread cards evenly, or return None if they would be too narrow."""
    room = columns - (2 if columns > 80 else 0)
    each = min((room - count + 1) // count, MAX_CARD_COLUMNS)
    gap = min((room - each * count) // max(count - 1, 1), MAX_GAP)
    left = (columns - each * count - gap * (count - 1)) // 2
    lefts = [left + n * (each + gap) for n in range(count)]
    return CardRow(lefts, each, rows) if each >= MIN_CARD_COLUMNS else None


def count_wire_rows(scene: Scene, decks: Sequence[Deck]) -> tuple[int, int]:
    """Return the rows that show every message in stacks, and those that show them on wires."""
    sends, (_, folded, omitted) = _list_sends(scene, decks), scene.traffic
    home = {view.pid: n for n, deck in enumerate(decks) for view in deck}
    inboxes = group_by(lambda f: home[f.envelope.dst], (f for send in sends for f in send))
    tallest = max((len(merge_equal(inbox)) for inbox in inboxes.values()), default=0)
    extra = 1 + bool(folded or omitted)
    return extra + min(tallest, len(sends)), extra + len(sends)


def _list_sends(scene: Scene, decks: Sequence[Deck]) -> list[Send]:
    """Return the sends. Equal messages from one shared card get a single wire."""
    if len(decks) == len(scene.views):
        return scene.traffic.sends
    home = {view.pid: n for n, deck in enumerate(decks) for view in deck}
    flights = (flight for send in scene.traffic.sends for flight in send)
    alike = group_by(lambda f: (home[f.envelope.src], split_label(f.envelope.message)), flights)
    return [*alike.values()]


class WireLayout:
    def __init__(self, scene: Scene, decks: Sequence[Deck], cards: CardRow, surface: Surface):
        self._scene, self._decks, self._cards, self._surface = scene, decks, cards, surface
        self._drawing = StageDrawing(surface)
        self._maker = ChipMaker(scene)
        self._captions: list[tuple[int, int, Line]] = []  # drawn last, over the selected path
        self._arrowheads: list[tuple[int, int]] = []
        self._top = 1 + cards.rows  # the row of the arrowheads
        middles = [left + cards.columns // 2 for left in cards.lefts]
        self._x = {view.pid: x for x, deck in zip(middles, decks, strict=True) for view in deck}
        self._pitch = middles[1] - middles[0] if middles[1:] else surface.columns
        pairs = pairwise(zip(decks, cards.lefts, strict=True))
        self._walls = [
            (left + cards.columns + right) // 2
            for (a, left), (b, right) in pairs
            if scene.side[a[0].pid] != scene.side[b[0].pid]
        ]

    def draw(self, rows: int) -> StageDrawing:
        """Draw the cards, and the messages down to row `rows`."""
        self._draw_cards(rows)
        path = self._draw_messages(rows) if rows > self._top + 1 else None
        for x in self._walls:
            self._surface.column(x, range(rows), "║", "bad")
        self._label_sides()
        if path is not None:
            self._draw_path(path)
        for label in self._captions:
            self._surface.centre(*label)
        return self._drawing

    # ---- cards

    def _draw_cards(self, rows: int) -> None:
        drawing = self._drawing
        timers: list[list[tuple[int, Target]]] = []
        for deck, left in zip(self._decks, self._cards.lefts, strict=True):
            x = self._x[deck[0].pid]
            self._draw_card(deck, left)
            self._surface.column(x, range(self._top, rows), "│" if deck[0].up else "┊", "faint")
            drawing.doors |= {view.pid: (x, self._top - 1) for view in deck}
            timers += [[] for _ in deck[0].timers[len(timers) :]]
            for row, timer in zip(timers, deck[0].timers, strict=False):
                row.append((x, timer.fire))
        drawing.grid += [[(x, pid) for pid, x in self._x.items()], *timers]

    def _draw_card(self, deck: Deck, left: int) -> None:
        scene, view, (_, columns, rows) = self._scene, deck[0], self._cards
        padded = columns >= PADDED_COLUMNS
        margin = int(padded or scene.look.plain)
        inner = columns - margin - padded
        header = draw_header(scene, deck, inner)
        body = draw_body(scene, view, header.rest, inner, rows - 1)
        meant = scene.traced.envelope.dst if scene.traced else scene.node
        fill = "target" if any(each.pid == meant for each in deck) else "card"
        across = range(left, left + columns)
        self._drawing.spots.append(Spot(across, range(1, self._top), view.pid))

        def put(y: int, cells: Line, frame: str, fill: str) -> None:
            before, rule, after = list(frame if scene.look.plain else "   ")
            blank = (rule * (inner - line_width(cells)), "wire")
            edges = (before if margin else "", "wire"), (after if padded else "", "wire")
            self._surface.put(left, y, line(edges[0], *cells, blank, edges[1]), fill)

        put(1, header.cells, "┌─┐", header.fill)
        for y in range(2, self._top):
            cells, _, timer = body[y - 2] if y - 2 < len(body) else ((), 0, None)
            picked = timer is not None and timer == scene.timer
            put(y, cells, "│ │", "pick" if picked else fill)
            if timer is not None:
                self._drawing.spots.append(Spot(across, range(y, y + 1), timer))

    def _label_sides(self) -> None:
        """Name the walls and the sides above the cards, or list the cuts that have no wall."""
        scene, surface = self._scene, self._surface
        sides = group_by(lambda view: scene.side[view.pid], scene.views)
        for side in sides.values() if self._walls else ():
            left, right = self._x[side[0].pid], self._x[side[-1].pid]
            surface.centre((left + right) // 2, 0, line((scene.name_side(side[0].pid), "bad")))
        for x in self._walls:
            if self._pitch > len("partition cut off") or all(each[1:] for each in sides.values()):
                surface.centre(x, 0, line(("partition", "bad")))
        if note := scene.network_note:
            room = surface.columns - (self._walls[-1] + 6 if self._walls else 2)
            note = elide_line(note, room)
            surface.put(surface.columns - line_width(note) if self._walls else 1, 0, note)

    # ---- messages

    def _draw_messages(self, rows: int) -> int | None:
        """Draw the messages, and return the row along which the selected one's path runs."""
        scene = self._scene
        sends, (_, folded, omitted) = _list_sends(scene, self._decks), scene.traffic
        room = rows - self._top - 1 - bool(folded or omitted)
        if len(sends) <= room:
            path = self._draw_wires(sends, room)
        else:
            path = None
            self._draw_stacks(sends, max(room, 1))
        counts = group_by(lambda item: self._x[item[0]], folded.items())
        self._drawing.grid.append([])
        for x, items in sorted(counts.items()):
            keys = [key for _, keys in items for key in keys]
            chip = self._maker.make_count(keys, f"⊘ {len(keys):,} blocked")
            self._drawing.add_chip(chip._replace(x=x - chip.columns // 2, y=rows - 1))
            self._drawing.grid[-1].append((x, chip.keys[0]))
        if omitted and not counts:
            more = line((f" ↕ {omitted:,} other messages ", "dim"))
            self._surface.centre(self._surface.columns // 2, rows - 1, more)
        return (self._top if path is None else path) if scene.traced else None

    def _draw_wires(self, sends: list[Send], room: int) -> int | None:
        """Draw a wire for each send: 4 rows with tall chips, 3 with a gap, 2 without, or 1."""
        surface, traced = self._surface, self._scene.traced
        long = any(_measure(f) > self._pitch - 1 for send in sends for f in send)
        steps = (4, 3, 2) if long else (3, 2)
        step = next((n for n in steps if len(sends) * n - (n > 2) <= room), 1)
        path = None
        for n, send in enumerate(sends):
            y = self._top + 1 + n * step
            wire = y + (step > 1) + (step == 4)
            src = self._x[send[0].envelope.src]
            inboxes = dict(sorted(group_by(lambda f: self._x[f.envelope.dst], send).items()))
            ends = sorted({src, *inboxes})
            if ends[1:]:
                surface.text(ends[0], wire, "─" * (ends[-1] - ends[0]), "wire")
                for x in ends:
                    joint = "╰" if x == ends[0] else "╯" if x == ends[-1] else "┴"
                    surface.text(x, wire, joint if x == src else "▲", "wire")
                    self._arrowheads += [] if x == src else [(x, wire)]
            selected = traced is not None and any(f.key == traced.key for f in send)
            path = wire if selected else path
            senders = {flight.envelope.src for flight in send}
            name = f"{len(senders)} nodes" if len(senders) > 1 else send[0].envelope.src
            label = line((f" {name} " if step > 1 else f"({name})", "key" if selected else "name"))
            self._captions.append((src, wire - (step > 1), label))
            for x, flights in inboxes.items():
                chip = self._maker.make(flights, self._find_width(x, ends), False, step == 4)
                chip = self._place(chip, x, y, behind=path is None)
                if step == 1 and x != src:  # on the wire itself, a chip needs an arrowhead
                    tip = (chip.x - 1, "▸") if src < x else (chip.x + chip.columns, "◂")
                    self._captions.append((tip[0], y, line((tip[1], "key" if selected else "dim"))))
            stops = ((x, self._scene.pick_stops(each)) for x, each in inboxes.items())
            self._drawing.grid.append([(x, key) for x, keys in stops for key in keys])
        return path

    def _find_width(self, x: int, taken: Sequence[int]) -> int:
        """Return the width of a chip, which may grow into free columns on its side of a wall."""
        left = max((wall for wall in self._walls if wall < x), default=-1)
        right = min((wall for wall in self._walls if wall > x), default=self._surface.columns)
        near = min((abs(other - x) for other in taken if other != x), default=2 * self._pitch)
        return min(
            self._pitch - 1 if near <= self._pitch else self._pitch * 3 // 2, right - left - 1
        )

    def _place(self, chip: Chip, x: int, y: int, behind: bool) -> Chip:
        """Centre a chip on a column. If the selected path runs `behind` it, it is dimmed."""
        left = max((wall + 1 for wall in self._walls if wall < x), default=0)
        right = min((wall for wall in self._walls if wall > x), default=self._surface.columns)
        traced = self._scene.traced
        crossed = traced and x in (self._x[traced.envelope.src], self._x[traced.envelope.dst])
        if behind and crossed:
            chip = chip._replace(lines=tuple(map(dim, chip.lines)))
        start = max(min(x - chip.columns // 2, right - chip.columns), left)
        self._drawing.add_chip(chip._replace(x=start, y=y))
        return self._drawing.chips[-1]

    def _draw_stacks(self, sends: list[Send], room: int) -> None:
        """Draw each inbox as a stack, scrolled to the selection."""
        current = self._scene.current
        flights = (flight for send in sends for flight in send)
        inboxes = sorted(group_by(lambda f: self._x[f.envelope.dst], flights).items())
        grid: list[list[tuple[int, Target]]] = []
        for x, inbox in inboxes:
            stack = stack_messages(inbox, room)
            fit = len(stack) if len(stack) <= room else max(room - 1, 1)
            at = next((n for n, each in enumerate(stack) if current in each), 0)
            first = max(at - fit + 1, 0)
            for y, equal in enumerate(stack[first : first + fit], self._top + 1):
                self._place(self._maker.make(equal, self._pitch - 1, True), x, y, behind=False)
            if more := len(inbox) - sum(map(len, stack[first : first + fit])):
                y = self._top + room if room > 1 else self._top
                self._captions.append((x, y, line((f" +{more:,} more ", "dim"))))
            grid += [[] for _ in stack[len(grid) :]]
            for row, equal in zip(grid, stack, strict=False):
                row += [(x, key) for key in self._scene.pick_stops(equal)]
        self._drawing.grid += grid

    def _draw_path(self, y: int) -> None:
        """Draw the selected message's way: down from its sender, across, and up to its receiver."""
        surface, flight = self._surface, self._scene.traced
        assert flight is not None
        src, dst = self._x[flight.envelope.src], self._x[flight.envelope.dst]
        blocked = flight.held or is_blocked(self._scene.state, flight)
        left, right = sorted((src, dst))
        surface.text(left, y, "━" * (right - left), "focus")
        surface.column(src, range(self._top, y), "┃", "focus")
        surface.column(dst, range(self._top, y), *(("╎", "wire") if blocked else ("┃", "focus")))
        if left < right:
            surface.text(left, y, "┗", "focus")
            surface.text(right, y, "┛", "focus")
        for x, row in self._arrowheads:  # of the messages that the path passes
            if (x, row) != (dst, y):
                surface.text(x, row, "▲", "wire")
        for x in self._walls:
            surface.text(x, y, "║", "bad")
        surface.text(dst, self._top, *(("⊘", "bad") if blocked else ("▲", "focus")))


def _measure(flight: InFlightMessage) -> int:
    """Return the width of a chip with the whole label on one line."""
    name, parts = split_label(flight.envelope.message)
    return width(name) + sum(width(part) + 3 for part in parts) if parts else 0
