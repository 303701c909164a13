"""Chooses the stage's layout for a screen, measures it and draws it.

The layout and the places of the cards depend only on the screen and the nodes. A change in the
number of messages therefore never moves a card.

With a history, time runs down the cards' lifelines: the past, the now line, and the messages in
flight. The now line starts below the cards and descends as the past grows, until only the usual
rows for messages remain. More sends push it up again. Where the nodes have no lifelines of their
own, because each is one line or several share a card, the past is drawn below them instead.
"""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

from playground.text.styled_text import Line
from playground.views.stage.card_row import CardPlaces, CardRow, arrange_cards
from playground.views.stage.history import draw_row
from playground.views.stage.inboxes import InboxLayout
from playground.views.stage.lifelines import (
    Lifelines,
    draw_empty_row,
    draw_gap,
    draw_names,
    place_lifelines,
    spread_lifelines,
)
from playground.views.stage.past import Row
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.surface import PastLine, StageDrawing, Surface
from playground.views.stage.wires import Wires, count_wire_rows

MIN_CARD_ROWS = 4
"""The height to which cards shrink to show more messages."""

WIRE_ROWS = 5
"""Without a history, the usual height of the wires, which keeps the panes below them in place."""

FLIGHT_ROWS = 4
"""The rows that are kept free below the now line. They hold the sends of most lessons' states."""

MIN_PAST_ROWS = 3
"""The rows of the past that remain however many messages are in flight."""

LIFELINE_ROWS = MIN_PAST_ROWS + 1 + FLIGHT_ROWS
"""The usual minimum below the cards: the past, the now line and the messages in flight."""

MIN_LIFELINE_ROWS = LIFELINE_ROWS - 2
"""The same in a comparison's lane, or while a long question takes rows."""

MIN_CROWD_ROWS = 13
"""The height that nodes keep if there are too many for a line each."""


class Needs(NamedTuple):
    """The rows in which the stage shows every message, every wire, and its usual height."""

    least: int
    wired: int
    usual: int


def count_history_rows(nodes: int, columns: int) -> int:
    """Return the least height at which a stage has room for a history."""
    if arrange_cards(nodes, columns, 1):
        return 1 + MIN_CARD_ROWS + MIN_LIFELINE_ROWS
    # The lines have the top row and perhaps a wall; the history has its names.
    return min(nodes + 2, MIN_CROWD_ROWS) + 1 + MIN_PAST_ROWS


class StageLayout:
    def __init__(self, scene: Scene, columns: int, limit: int, card_rows: int) -> None:
        """`limit` is the most rows that the screen can spare; a whole card has `card_rows`."""
        self._scene = scene
        self._columns = columns
        self._has_history = scene.look.history and not scene.look.detailed
        if scene.look.detailed:
            rows = min(card_rows, limit - 1)
        elif self._has_history:
            rows = min(card_rows, limit // 2, max(limit - 1 - MIN_LIFELINE_ROWS, MIN_CARD_ROWS))
        else:
            rows = min(card_rows, max(limit * 3 // 8, min(limit - 3, 3)))
        self._decks: list[Deck] = scene.make_decks(shared=False)
        self._cards: CardPlaces | None = arrange_cards(len(self._decks), columns, max(rows, 1))
        self._has_lifelines = self._cards is not None
        self._limit = limit - 1 - MIN_PAST_ROWS if self._has_history else limit
        self._fixed = len(scene.partition.sides)  # the top row, and the walls between lines
        if self._cards is None and len(self._decks) > self._limit - self._fixed:
            self._decks = scene.make_decks(shared=True)
            self._cards = arrange_cards(len(self._decks), columns, max(rows, 1))
        room = 0 if scene.look.detailed or self._has_history else limit * 3 // 4
        self._step = max(min(room // len(scene.views), 2), 1)

    @cached_property
    def needs(self) -> Needs:
        """With a history, the needs do not depend on the messages, which push the now line up."""
        if self._has_history and self._cards and self._has_lifelines:
            top = 1 + self._cards.rows
            return Needs(top + MIN_LIFELINE_ROWS, top + LIFELINE_ROWS, top + LIFELINE_ROWS)
        if self._has_history:
            rows = self._count_crowd_rows() + 1 + MIN_PAST_ROWS
        elif self._cards is None:
            rows = self._count_crowd_rows()
        elif self._scene.look.detailed:
            rows = 1 + self._cards.rows
        else:
            top = 1 + self._cards.rows
            least, wired = count_wire_rows(self._scene, self._decks)
            return Needs(top + 1 + max(least, 1), top + 1 + max(wired, 1), top + WIRE_ROWS)
        return Needs(rows, rows, rows)

    def _count_crowd_rows(self) -> int:
        rows = self._fixed + len(self._scene.views) * self._step
        if rows > self._limit:  # the nodes share cards or scroll, whatever the height
            return max(self._limit * 2 // 3, min(self._limit, MIN_CROWD_ROWS))
        return rows

    def draw(self, rows: int) -> StageDrawing:
        surface = Surface(self._columns, rows, self._scene.look.plain)
        if self._has_history and self._cards and self._has_lifelines:
            if rows > 1 + self._cards.rows + 1 + MIN_PAST_ROWS:
                return self._draw_one_picture(self._cards, surface)
        elif self._has_history and rows > self._count_crowd_rows() + 1:
            return self._draw_past_below(surface)
        return self._draw_present(self._scene, surface, rows)

    def _draw_present(self, scene: Scene, surface: Surface, rows: int) -> StageDrawing:
        """Draw the nodes and the messages. If rows are short, the cards give up some of theirs."""
        if self._cards is None:
            step = self._step if self.needs.least <= rows else 1
            return InboxLayout(scene, self._decks, step, surface).draw(rows)
        tall = self._cards.rows
        least = 0 if scene.look.detailed else 1 + max(count_wire_rows(scene, self._decks)[0], 1)
        shortened = min(max(rows - 1 - least, MIN_CARD_ROWS), tall, rows - 1)
        drawing = StageDrawing(surface)
        cards = CardRow(scene, self._decks, self._cards._replace(rows=max(shortened, 1)), drawing)
        cards.draw(rows)
        if below := range(cards.top + 1, rows):
            Wires(scene, cards, drawing).draw(below, roomy=True)
        return drawing

    def _draw_one_picture(self, places: CardPlaces, surface: Surface) -> StageDrawing:
        drawing = StageDrawing(surface)
        cards = CardRow(self._scene, self._decks, places, drawing)
        cards.draw(surface.rows)
        room = surface.rows - cards.top - 1
        # The labels depend on the past in view, and the rows of the messages on their labels.
        past = self._scene.list_past(max(room - FLIGHT_ROWS, MIN_PAST_ROWS))
        scene = self._scene.with_past(past)
        wires = Wires(scene, cards, drawing)
        most = max(room - max(wires.count_rows(room), FLIGHT_ROWS), MIN_PAST_ROWS)
        lifelines = place_lifelines(scene, cards.x, cards.walls, self._columns)
        now = _draw_past(scene, past, lifelines, drawing, range(cards.top, cards.top + most))
        surface.put(0, now, draw_names(scene, lifelines, is_now=True))
        wires.draw(range(now + 1, surface.rows), roomy=False)
        return drawing

    def _draw_past_below(self, surface: Surface) -> StageDrawing:
        top = self._count_crowd_rows()
        rows = range(top + 1, surface.rows)
        past = self._scene.list_past(len(rows))
        scene = self._scene.with_past(past)
        drawing = self._draw_present(scene, surface, top)
        lifelines = spread_lifelines(scene, self._columns)
        surface.put(0, top, draw_names(scene, lifelines, is_now=False))
        _draw_past(scene, past, lifelines, drawing, rows)
        return drawing


def _draw_past(
    scene: Scene, past: list[Row], lifelines: Lifelines, drawing: StageDrawing, rows: range
) -> int:
    """Draw the newest lines of the past that fit into `rows`, and return the row after them."""
    later = scene.state.step - past[-1].stroke.steps[-1] if past else 0
    room = len(rows) - 1 if later else len(rows)
    lines: list[tuple[Row, Line]] = []
    for row in past[::-1]:
        own = draw_row(row, lifelines, scene.labels)
        if lines and len(lines) + len(own) > room:  # no row is shown in part
            rows = rows[room - len(lines) :]
            break
        lines[:0] = [(row, cells) for cells in own[:room]]
    for y, (row, cells) in zip(rows, lines, strict=False):
        drawing.surface.put(0, y, scene.hues.paint(cells))
        drawing.past.append(PastLine(y, row.stroke.steps, draw_empty_row(lifelines, row.stroke)))
    drawing.lifelines = dict(lifelines.places)
    end = rows.start + len(lines)
    if later:
        drawing.surface.put(0, end, draw_gap(lifelines, later))
        return end + 1
    return end
