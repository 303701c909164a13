"""The cards side by side, with their lifelines, and walls between a partition's sides."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

from playground.text.elision import elide_line
from playground.text.styled_text import Line, line, line_width
from playground.views.selection import Target
from playground.views.stage.cards import draw_body, draw_header
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.surface import Spot, StageDrawing
from playground.views.view import group_by

MIN_CARD_COLUMNS = 15
MAX_CARD_COLUMNS = 56

PADDED_COLUMNS = 17
"""The width from which a card has a blank column on either side."""

MAX_GAP = 6
"""The most columns between two cards."""


class CardPlaces(NamedTuple):
    """The left edge of each card, and the size of all."""

    lefts: list[int]
    columns: int
    rows: int


def arrange_cards(count: int, columns: int, rows: int) -> CardPlaces | None:
    """Spread cards evenly, or return None if they would be too narrow."""
    room = columns - (2 if columns > 80 else 0)
    each = min((room - count + 1) // count, MAX_CARD_COLUMNS)
    gap = min((room - each * count) // max(count - 1, 1), MAX_GAP)
    left = (columns - each * count - gap * (count - 1)) // 2
    lefts = [left + n * (each + gap) for n in range(count)]
    return CardPlaces(lefts, each, rows) if each >= MIN_CARD_COLUMNS else None


class CardRow:
    """Places and draws the cards.

    x      the column of each node's lifeline
    pitch  the distance between two lifelines
    top    the first row below the cards
    """

    def __init__(
        self, scene: Scene, decks: Sequence[Deck], places: CardPlaces, drawing: StageDrawing
    ) -> None:
        self._scene = scene
        self.decks = decks
        self._places = places
        self._drawing = drawing
        self._surface = drawing.surface
        self.top = 1 + places.rows
        middles = [left + places.columns // 2 for left in places.lefts]
        self.x = {view.pid: x for x, deck in zip(middles, decks, strict=True) for view in deck}
        self.pitch = middles[1] - middles[0] if middles[1:] else drawing.surface.columns
        pairs = pairwise(zip(decks, places.lefts, strict=True))
        self.walls = [
            (left + places.columns + right) // 2
            for (a, left), (b, right) in pairs
            if scene.side[a[0].pid] != scene.side[b[0].pid]
        ]

    def draw(self, rows: int) -> None:
        """Draw the cards, and the lifelines and the walls down to row `rows`."""
        drawing = self._drawing
        timers: list[list[tuple[int, Target]]] = []
        for deck, left in zip(self.decks, self._places.lefts, strict=True):
            first = deck[0]
            x = self.x[deck[0].pid]
            self._draw_card(deck, left)
            tag = "refusal" if first.corrupt else "faint"
            self._surface.column(x, range(self.top, rows), "│" if first.up else "┊", tag)
            drawing.doors |= {view.pid: (x, self.top - 1) for view in deck}
            timers += [[] for _ in first.timers[len(timers) :]]
            for row, timer in zip(timers, first.timers, strict=False):
                row.append((x, timer.fire))
        drawing.grid += [[(x, pid) for pid, x in self.x.items()], *timers]
        for x in self.walls:
            self._surface.column(x, range(rows), "║", "bad")
        self._label_sides()

    def _draw_card(self, deck: Deck, left: int) -> None:
        scene = self._scene
        view = deck[0]
        _, columns, rows = self._places
        padded = columns >= PADDED_COLUMNS
        margin = int(padded or scene.look.plain)
        inner = columns - margin - padded
        header = draw_header(scene, deck, inner)
        body = draw_body(scene, view, header.rest, inner, rows - 1)
        meant = scene.traced.envelope.dst if scene.traced else scene.node
        fill = "target" if any(each.pid == meant for each in deck) else "card"
        across = range(left, left + columns)
        self._drawing.spots.append(Spot(across, range(1, self.top), view.pid))

        def put(y: int, cells: Line, frame: str, fill: str) -> None:
            before, rule, after = list(frame if scene.look.plain else "   ")
            blank = (rule * (inner - line_width(cells)), "wire")
            edges = (before if margin else "", "wire"), (after if padded else "", "wire")
            self._surface.put(left, y, line(edges[0], *cells, blank, edges[1]), fill)

        put(1, header.cells, "┌─┐", header.fill)
        for y in range(2, self.top):
            cells, _, timer = body[y - 2] if y - 2 < len(body) else ((), 0, None)
            picked = timer is not None and timer == scene.timer
            put(y, cells, "│ │", "pick" if picked else fill)
            if timer is not None:
                self._drawing.spots.append(Spot(across, range(y, y + 1), timer))

    def _label_sides(self) -> None:
        """Name the walls and the sides above the cards, or list the cuts that have no wall."""
        scene = self._scene
        surface = self._surface
        sides = group_by(lambda view: scene.side[view.pid], scene.views)
        for side in sides.values() if self.walls else ():
            left, right = self.x[side[0].pid], self.x[side[-1].pid]
            surface.centre((left + right) // 2, 0, line((scene.name_side(side[0].pid), "bad")))
        for x in self.walls:
            if self.pitch > len("partition cut off") or all(each[1:] for each in sides.values()):
                surface.centre(x, 0, line(("partition", "bad")))
        if note := scene.network_note:
            room = surface.columns - (self.walls[-1] + 6 if self.walls else 2)
            note = elide_line(note, room)
            surface.put(surface.columns - line_width(note) if self.walls else 1, 0, note)
