"""The cards side by side, with their lifelines, and walls between a partition's sides.

All cards have the same size and spacing, and the row is centred. The scene orders the nodes by
their side of a partition, so one wall between two neighbours separates two sides. Row 0 names the
sides, the cards begin in row 1, and a lifeline hangs from the middle of each.

Nodes share a card only if there are too many to draw (see `scene`). It shows the first of them.
"""

from collections.abc import Sequence
from functools import lru_cache
from itertools import pairwise
from typing import NamedTuple

from playground.text.elision import elide_line
from playground.text.styled_text import Line, line, line_width
from playground.views.grouping import group_by
from playground.views.selection import Target
from playground.views.stage.cards import CardEntry, draw_body, draw_header
from playground.views.stage.peers import OTHER
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.surface import Spot, StageDrawing

MIN_CARD_COLUMNS = 15
MAX_CARD_COLUMNS = 56
"""A narrower card has too little room for a name and a value. A wider one is mostly empty."""

NARROW_SCREEN_COLUMNS = 80
"""Up to this width, the cards also take the first and the last column."""

LEFT_PADDED_COLUMNS = 17
RIGHT_PADDED_COLUMNS = len(" accepted (1,p1) A ")
"""The widths from which a card has a blank column on that side."""

MAX_GAP = 6
"""The most columns between two cards."""


class CardPlaces(NamedTuple):
    """The left edge of each card, and the size of all."""

    lefts: list[int]
    columns: int
    rows: int


def arrange_cards(count: int, columns: int, rows: int) -> CardPlaces | None:
    """Spread `count` cards evenly over `columns`, or return None if they would be too narrow.

    The room goes first to the cards' width, then to the gaps, and the rest to the margins:

        cards  columns  width  gap  left edges
        3      80       26     1    0, 27, 54
        3      200      56     6    10, 72, 134
    """
    room = columns - 2 if columns > NARROW_SCREEN_COLUMNS else columns
    gaps = count - 1
    width = min((room - gaps) // count, MAX_CARD_COLUMNS)  # a gap is at least one column
    gap = min((room - width * count) // max(gaps, 1), MAX_GAP)
    margin = (columns - width * count - gap * gaps) // 2
    lefts = [margin + n * (width + gap) for n in range(count)]
    return CardPlaces(lefts, width, rows) if width >= MIN_CARD_COLUMNS else None


@lru_cache(maxsize=512)  # a step changes few rows
def _fill_row(left: str, cells: Line, filler: str, columns: int, right: str) -> Line:
    filling = filler * (columns - line_width(cells))
    return line((left, "wire"), *cells, (filling, "wire"), (right, "wire"))


class CardRow:
    """Places and draws the cards.

    x      the column of each node's lifeline
    pitch  the distance between two lifelines
    top    the first row below the cards
    walls  the column of each wall, midway between two cards on different sides
    """

    def __init__(
        self, scene: Scene, decks: Sequence[Deck], places: CardPlaces, drawing: StageDrawing
    ) -> None:
        self._scene = scene
        self.decks = decks
        self._places = places
        self._drawing = drawing
        self._surface = drawing.surface
        # Without colours, only its left edge sets a card off from its neighbour.
        self._left_margin = 1 if places.columns >= LEFT_PADDED_COLUMNS or scene.look.plain else 0
        self._right_margin = 1 if places.columns >= RIGHT_PADDED_COLUMNS else 0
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
        timers: list[list[tuple[int, Target]]] = []  # row n has the nth timer of each card
        for deck, left in zip(self.decks, self._places.lefts, strict=True):
            first = deck[0]
            x = self.x[deck[0].pid]
            self._draw_card(deck, left)
            tag = "refusal" if first.corrupt else "faint"
            self._surface.column(x, range(self.top, rows), "│" if first.up else "┊", tag)
            # A node's port is where its messages leave and arrive.
            drawing.ports |= {view.pid: (x, self.top - 1) for view in deck}
            # Add rows until there is one for each timer of this card.
            timers += [[] for _ in first.timers[len(timers) :]]
            for row, timer in zip(timers, first.timers, strict=False):
                row.append((x, timer.fire))
        # The arrow keys move through these rows: the nodes, and then their timers.
        drawing.grid += [[(x, pid) for pid, x in self.x.items()], *timers]
        for x in self.walls:
            self._surface.column(x, range(rows), "║", "bad")
        self._label_sides()

    def _draw_card(self, deck: Deck, left: int) -> None:
        scene = self._scene
        view = deck[0]
        inner = self._places.columns - self._left_margin - self._right_margin
        header = draw_header(scene, deck, inner)
        body = draw_body(scene, view, header.rest, inner, self._places.rows - 1)
        body += [CardEntry((), OTHER)] * (self._places.rows - 1 - len(body))
        fill = scene.choose_fill(deck)
        across = range(left, left + self._places.columns)
        self._drawing.spots.append(Spot(across, range(1, self.top), view.pid))
        self._surface.put(left, 1, self._frame(header.cells, inner, "┌─┐"), header.fill)
        for y, (cells, _, timer) in zip(range(2, self.top), body, strict=False):
            is_picked = timer is not None and timer == scene.timer
            self._surface.put(
                left, y, self._frame(cells, inner, "│ │"), "pick" if is_picked else fill
            )
            if timer is not None:
                self._drawing.spots.append(Spot(across, range(y, y + 1), timer))

    def _frame(self, cells: Line, inner: int, contents: str) -> Line:
        """Fill a card's row. Without colours, `contents` has its two edges around a filler."""
        left, filler, right = list(contents if self._scene.look.plain else "   ")
        return _fill_row(left * self._left_margin, cells, filler, inner, right * self._right_margin)

    def _label_sides(self) -> None:
        """Name the walls and the sides above the cards, or list the cuts that have no wall."""
        scene = self._scene
        surface = self._surface

        if not self.walls:
            if note := scene.network_note:
                surface.put(1, 0, elide_line(note, surface.columns - 2))
            return
        sides = group_by(lambda view: scene.side[view.pid], scene.views)
        for side in sides.values():
            left, right = self.x[side[0].pid], self.x[side[-1].pid]
            surface.centre((left + right) // 2, 0, line((scene.name_side(side[0].pid), "bad")))
        # A lone node's side is named above its lifeline, half a pitch from the wall. Both labels
        # are centred, so they stay apart if a whole pitch is longer than the two together.
        has_lone_node = any(len(side) == 1 for side in sides.values())
        if self.pitch > len("partition cut off") or not has_lone_node:
            for x in self.walls:
                surface.centre(x, 0, line(("partition", "bad")))
        if note := scene.network_note:
            after_last_label = self.walls[-1] + len("partition") // 2 + 2
            note = elide_line(note, surface.columns - after_last_label)
            surface.put(surface.columns - line_width(note), 0, note)
