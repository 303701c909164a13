"""Chooses the stage's layout for a screen, measures it and draws it.

The layout and the places of the cards depend only on the screen and the nodes. A change in the
number of messages therefore never moves a card.
"""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

from playground.views.stage.inboxes import InboxLayout
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.surface import StageDrawing, Surface
from playground.views.stage.wires import CardRow, WireLayout, arrange_cards, count_wire_rows

MIN_CARD_ROWS = 4
"""The height to which cards shrink to show more messages."""

ROOMY_ROWS = 26
"""The limit from which the wires get the larger of their two usual heights."""

WIRE_ROWS, ROOMY_WIRE_ROWS = 5, 10
"""The usual height of the wires, which keeps the panes below them in place."""


class Needs(NamedTuple):
    """The rows in which the stage shows every message, every wire, and its usual height."""

    least: int
    wired: int
    usual: int


class StageLayout:
    def __init__(self, scene: Scene, columns: int, limit: int, card_rows: int) -> None:
        """`limit` is the most rows that the screen can spare; a whole card has `card_rows`."""
        self._scene, self._columns, self._limit = scene, columns, limit
        if scene.look.detailed:
            rows = min(card_rows, limit - 1)
        else:
            rows = min(card_rows, max(limit * 3 // 8, min(limit - 3, 3)))
        self._decks: list[Deck] = scene.make_decks(shared=False)
        self._cards: CardRow | None = arrange_cards(len(self._decks), columns, max(rows, 1))
        self._fixed = len(scene.partition.sides)  # the top row, and the walls between lines
        if self._cards is None and len(self._decks) > limit - self._fixed:
            self._decks = scene.make_decks(shared=True)
            self._cards = arrange_cards(len(self._decks), columns, max(rows, 1))
        room = 0 if scene.look.detailed else limit * 3 // 4
        self._step = max(min(room // len(scene.views), 2), 1)

    @cached_property
    def needs(self) -> Needs:
        if self._cards is None:
            rows = self._fixed + len(self._scene.views) * self._step
            if rows > self._limit:  # the nodes share cards or scroll, whatever the height
                rows = max(self._limit * 2 // 3, min(self._limit, ROOMY_ROWS // 2))
            return Needs(rows, rows, rows)
        top = 1 + self._cards.rows
        if self._scene.look.detailed:
            return Needs(top, top, top)
        least, wired = count_wire_rows(self._scene, self._decks)
        usual = ROOMY_WIRE_ROWS if self._limit >= ROOMY_ROWS else WIRE_ROWS
        return Needs(top + max(least, 2), top + max(wired, 2), top + usual)

    def draw(self, rows: int) -> StageDrawing:
        """Draw the stage. With fewer rows than it needs, the cards give up some of theirs."""
        surface = Surface(self._columns, rows, self._scene.look.plain)
        if self._cards is None:
            step = self._step if self.needs.least <= rows else 1
            return InboxLayout(self._scene, self._decks, step, surface).draw(rows)
        tall = self._cards.rows
        shortened = min(max(tall + rows - self.needs.least, MIN_CARD_ROWS), tall, rows - 1)
        cards = self._cards._replace(rows=max(shortened, 1))
        return WireLayout(self._scene, self._decks, cards, surface).draw(rows)
