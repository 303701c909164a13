"""Fits the rows that `card_rows` offers onto the cards at the ends of the lifelines.

Cards are read by comparing them, so an optional topic goes from all cards at once, the least needed
first, until they have few enough words. A row that is a fault, mentioned or chosen stays, unless
its card is too low for it. Neighbours with equal cards share one.

A row's `topic` is what it is about, such as one field, and its `need` why it is there. A smaller
`Need` is a stronger one, and any above `Need.ASKED` is optional.

From the strongest, the needs are FAULT (the node is down or a traitor), NEWS (mentioned or chosen,
and changed), ASKED (mentioned or chosen), CHANGED, CONTEXT, and PEER (only for comparison).
"""

from collections.abc import Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from playground.protocol import Pid
from playground.slides.diagram.card_rows import MAX_ROW_WIDTH, CardLine, Need
from playground.slides.diagram.wording import ROW_HEIGHT, SIZE
from playground.slides.prose import shorten
from playground.text.styled_text import line, plain_text
from playground.views.node_rows import VariableRow
from playground.views.partitions import node_list

MAX_ROWS = 5

WORD_LIMIT = 11
"""Rows that the narration does not need are left out, until the cards have this many words."""

MIN_SAVED_WORDS = 4
"""A shared card needs a row for its nodes' names, which is worth it only if it saves so many."""

CARD_SPACING = 8

RowsByNode = Mapping[Pid, Sequence[CardLine]]


class CardContents(NamedTuple):
    """The status and the values of the fields on a card, which no caption needs to repeat."""

    status: str | None
    values: Mapping[str, str]

    def has(self, field: VariableRow) -> bool:
        """Check for a field's value. A list that has grown since still shows its first entries."""
        shown = self.values.get(field.name)
        return shown is not None and f"{shown} ".startswith(f"{field.now} ")


NO_CARD = CardContents(None, {})


class Card(NamedTuple):
    pids: Sequence[Pid]
    rows: Sequence[CardLine]

    @property
    def all_rows(self) -> list[CardLine]:
        """Its rows, below the names of its nodes if they are several."""
        if len(self.pids) == 1:
            return [*self.rows]
        names = shorten(line((node_list(self.pids), "title")), SIZE, MAX_ROW_WIDTH)
        return [CardLine("names", names, Need.FAULT), *self.rows]

    @property
    def contents(self) -> CardContents:
        status = next((row.status for row in self.rows if row.status is not None), None)
        values = {row.field.name: row.field.now for row in self.rows if row.field}
        return CardContents(status, values)


def fit_cards(offered: RowsByNode, gap: int, is_all_or_none: bool) -> list[Card]:
    """Return the cards of lifelines that are `gap` apart.

    With `is_all_or_none`, there are no cards if they would have to be shortened.
    """
    rows = _drop_unmatched(offered)
    cards = _group(rows, gap)
    if is_all_or_none and _count_words(cards) > WORD_LIMIT:
        return []
    for topic in _list_optional(rows):
        if _count_words(cards) <= WORD_LIMIT:
            break
        rows = {pid: _drop_topic(own, topic) for pid, own in rows.items()}
        cards = _group(rows, gap)
    return cards


def _drop_unmatched(rows: RowsByNode) -> RowsByNode:
    """Drop each row that is there only for comparison, if no node needs its topic otherwise."""
    topics = {row.topic for own in rows.values() for row in own if row.need != Need.PEER}
    return {pid: [row for row in own if row.topic in topics] for pid, own in rows.items()}


def _drop_topic(rows: Sequence[CardLine], topic: str) -> list[CardLine]:
    return [row for row in rows if row.topic != topic or row.need <= Need.ASKED]


def _group(rows: RowsByNode, gap: int) -> list[Card]:
    """Give neighbours with equal rows one card, where that is worth a row for their names."""
    cards = []
    for _, group in groupby(rows, lambda pid: [(row.cells, row.is_new) for row in rows[pid]]):
        pids = [*group]
        shared = rows[pids[0]]
        saved_words = (len(pids) - 1) * sum(map(_count_row_words, shared))
        if saved_words >= MIN_SAVED_WORDS:
            height = gap * len(pids) - ROW_HEIGHT  # below the names
            cards.append(Card(pids, _keep_needed(shared, height)))
        elif shared:
            cards += [Card([pid], _keep_needed(rows[pid], gap)) for pid in pids]
    return cards


def _list_optional(rows: RowsByNode) -> list[str]:
    """Return the topics that may go, the least needed first.

    The most needed one is not among them, so that the cards keep some state. That is unnecessary if
    they have a row of `Need.NEWS` other than a status.
    """
    every = [row for own in rows.values() for row in own]
    optional = sorted((row for row in every if row.need > Need.ASKED), key=_order_by_need)
    topics = [*dict.fromkeys(row.topic for row in optional)]
    has_news = any(row.need == Need.NEWS and row.status is None for row in every)
    return [*reversed(topics if has_news else topics[1:])]


def _order_by_need(row: CardLine) -> tuple[Need, int]:
    return row.need, -row.rank


def _count_row_words(row: CardLine) -> int:
    return len(plain_text(row.cells).split())


def _count_words(cards: Sequence[Card]) -> int:
    return sum(_count_row_words(row) for card in cards for row in card.all_rows)


def _keep_needed(rows: Sequence[CardLine], height: int) -> list[CardLine]:
    """Return the rows that are needed most and fit into a height, in their order."""
    fitting = (height - CARD_SPACING) // ROW_HEIGHT
    most = min(max(fitting, 1), MAX_ROWS)
    kept = sorted(rows, key=_order_by_need)[:most]
    return [row for row in rows if row in kept]
