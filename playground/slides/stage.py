"""Draws the stage on a slide.

Nodes with equal cards share one. If there are still too many cards, those that the step has changed
are preferred, and a last one counts the other nodes. The cards form a grid, and each has rows of
text. Distances and font sizes are pixels. A field's `was` is its earlier value if the step has
changed it, and otherwise None.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from math import ceil
from typing import NamedTuple

from playground.slides.geometry import trace_box
from playground.slides.label_text import EMPTY_VALUES
from playground.slides.prose import LINE_SPACING, measure, shorten
from playground.slides.slide import (
    MIN_SIZE,
    TEXT_WIDTH,
    WIDTH,
    Element,
    Figure,
    Shape,
    Text,
)
from playground.slides.snapshots import Snapshot
from playground.text.english import format_count, join_words
from playground.text.styled_text import Line, line
from playground.values import naturally
from playground.views.node_rows import VariableRow, fit_value
from playground.views.node_view import NodeView, node_view

MAX_COLUMNS = 4

MAX_FIELDS = 3
"""The fields on a card. A script that chooses them may have twice as many."""

MAX_NAMES = 3
"""The nodes that a card's title lists one by one."""

MAX_KINDS = 3
"""The kinds of messages in flight that are named."""

VALUE_COLUMNS = 18
"""The characters of a value that fit beside a short name on the narrowest card."""

SIZES = (40, 34, MIN_SIZE)
"""The font sizes to try. If none fits, the last is used, and long rows are shortened."""

MAX_CARD_WIDTH = 560
SPACING = 20


class StageLine(NamedTuple):
    cells: Line
    is_new: bool = False


class StageCard(NamedTuple):
    title: str
    nodes: int
    rows: Sequence[StageLine]
    fill: str = "card"


def draw_stage(run: Snapshot, top: int, bottom: int, is_only_figure: bool = True) -> Figure:
    """Draw the nodes' state after a step, with a bar beside what has changed.

    If a lesson also has diagrams, the messages appear only where the narration speaks of them.
    """
    cards = _make_cards(run)
    flights = _describe_flights(run) if is_only_figure or _speaks_of_flights(run) else ()
    flights_height = 2 * MIN_SIZE if flights else 0
    height = bottom - top - flights_height - SPACING
    max_grid_rows = max(height // (_measure_card_height(cards, MIN_SIZE) + SPACING), 1)
    max_cards = MAX_COLUMNS * max_grid_rows
    remarks = []
    if len(cards) > max_cards:
        cards, hidden = _keep_notable(cards, max_cards - 1)
        cards.append(StageCard(f"… {hidden} more nodes", hidden, (), "paper"))
        remarks.append(f"without {format_count(hidden, 'node')}")
    elements = [*_draw_cards(cards, top, height)]
    if flights:
        x = round(WIDTH - measure(flights, MIN_SIZE)) // 2
        elements.append(Text(x, bottom - MIN_SIZE, MIN_SIZE, flights, centred=True))
    return Figure(elements, remarks)


def _make_cards(run: Snapshot) -> list[StageCard]:
    pids = run.state.world.rules.pids
    groups: dict[tuple[str, tuple[StageLine, ...], str], list[str]] = {}
    for pid in pids:
        view = node_view(pid, run.before, run.state)
        look = view.role, tuple(_list_rows(view, run)), _choose_fill(view)
        groups.setdefault(look, []).append(pid)
    return [
        StageCard(_name_nodes(own, pids), len(own), rows, fill)
        for (_, rows, fill), own in groups.items()
    ]


def _choose_fill(view: NodeView) -> str:
    if view.corrupt or not view.up:
        return "alarm"
    return "leader" if view.leads else "card"


def _list_rows(view: NodeView, run: Snapshot) -> Iterator[StageLine]:
    paint = run.track.hues.paint
    flags = ["✗ down" if not view.up else "", "☠ traitor" if view.corrupt else "", view.cut]
    if any(flags):
        yield StageLine(line((" · ".join(filter(None, flags)), "bad")))
    yield StageLine(paint(line((view.status or view.role, "dim"))), view.status_changed)
    if view.decision:
        yield StageLine(paint(line((f"→ {view.since or view.decision}", view.outcome_tag))))
    for row in _choose_fields(view, run.track.beats[run.beat].fields):
        value = "(none)" if row.now in EMPTY_VALUES else fit_value(row, VALUE_COLUMNS)
        yield StageLine(paint(line((f"{row.name}: ", "dim"), value)), row.was is not None)


def _choose_fields(view: NodeView, chosen: Sequence[str] | None) -> list[VariableRow]:
    """Return the fields that the script has chosen, or else the changed and then the filled."""
    if chosen is not None:
        rows = {row.name: row for row in (*view.extra_rows, *view.rows)}
        named = (rows[name] for name in chosen if name in rows)
        return [*filter(_is_notable, named)][: 2 * MAX_FIELDS]
    notable = [*filter(_is_notable, view.rows)]
    best = sorted(notable, key=lambda row: row.was is None)[:MAX_FIELDS]
    return [row for row in notable if row in best]


def _is_notable(row: VariableRow) -> bool:
    """An empty field is news only if the step has emptied it."""
    return row.was is not None or row.now not in EMPTY_VALUES


def _keep_notable(cards: Sequence[StageCard], most: int) -> tuple[list[StageCard], int]:
    """Return `most` cards in their order, and the number of nodes on the others.

    Changed cards are kept first, then those of leaders and faulty nodes, then those of many nodes.
    """

    def rank(card: StageCard) -> tuple[bool, bool, int]:
        return any(row.is_new for row in card.rows), card.fill != "card", card.nodes

    best = sorted(cards, key=rank, reverse=True)
    hidden = sum(card.nodes for card in best[most:])
    return [card for card in cards if card in best[:most]], hidden


def _name_nodes(pids: Sequence[str], cluster: Sequence[str]) -> str:
    if len(pids) <= MAX_NAMES:
        return ", ".join(pids)
    are_consecutive = cluster.index(pids[-1]) - cluster.index(pids[0]) == len(pids) - 1
    if are_consecutive:
        return f"{pids[0]} to {pids[-1]}"
    return f"{pids[0]} and {len(pids) - 1} others"


def _speaks_of_flights(run: Snapshot) -> bool:
    kinds = {type(flight.envelope.message).__name__ for flight in run.state.in_flight()}
    return not run.track.beats[run.beat].words.isdisjoint({"flight", *kinds})


def _describe_flights(run: Snapshot) -> Line:
    """Count the messages in flight by kind, and name a sole sender or receiver."""
    envelopes = [flight.envelope for flight in run.state.in_flight()]
    counts = Counter(type(envelope.message) for envelope in envelopes)
    parts = []
    for kind, count in counts.most_common(MAX_KINDS):
        own = [envelope for envelope in envelopes if type(envelope.message) is kind]
        ends = {"from": naturally({e.src for e in own}), "to": naturally({e.dst for e in own})}
        sole = [f"{word} {pids[0]}" for word, pids in ends.items() if len(pids) == 1]
        counted = f"{count} × {kind.__name__}" if count > 1 else kind.__name__
        parts.append(" ".join([counted, *sole]))
    if len(counts) > MAX_KINDS:
        parts.append("others")
    cells = line(("in flight: ", "dim"), join_words(parts))
    return shorten(cells, MIN_SIZE, TEXT_WIDTH) if parts else ()


def _measure_card_height(cards: Sequence[StageCard], size: int) -> int:
    """Return the height that all cards get at this font size: that of the one with most rows."""
    rows = 1 + max(len(card.rows) for card in cards)  # with the title
    return round(rows * size * LINE_SPACING) + SPACING


def _draw_cards(cards: Sequence[StageCard], top: int, height: int) -> Iterator[Element]:
    """Draw the cards as a centred grid, in the largest text that fits."""
    grid_rows = ceil(len(cards) / MAX_COLUMNS)
    columns = ceil(len(cards) / grid_rows)  # five cards are 3 + 2, rather than 4 + 1
    # Here and below, n cards take n * (extent + SPACING) - SPACING: none follows the last.
    width = min((TEXT_WIDTH + SPACING) // columns - SPACING, MAX_CARD_WIDTH)
    widest = max(measure(row.cells, 1) for card in cards for row in card.rows)  # at font size 1
    # The loop leaves `size` at the first that fits, or else the smallest. `pitch` goes with it, and
    # is the distance from the top of one row of cards to that of the next.
    for size in SIZES:
        pitch = _measure_card_height(cards, size) + SPACING
        if grid_rows * pitch <= height and widest * size <= width - 2 * SPACING:
            break
    left = (WIDTH - columns * (width + SPACING) + SPACING) // 2
    grid_top = top + (height - grid_rows * pitch + SPACING) // 2
    for n, card in enumerate(cards):
        grid_row, column = divmod(n, columns)
        x = left + column * (width + SPACING)
        y = grid_top + grid_row * pitch
        yield Shape("card", trace_box(x, y, width, pitch - SPACING, 12), fill=card.fill)
        yield from _draw_rows(card, x, y + SPACING // 2, width, size)


def _draw_rows(card: StageCard, x: int, y: int, width: int, size: int) -> Iterator[Element]:
    for row in (StageLine(line((card.title, "title"))), *card.rows):
        if row.is_new:
            yield Shape("changed", trace_box(x, y + size / 6, 8, size, 0), fill="now")
        yield Text(x + SPACING, y + size, size, shorten(row.cells, size, width - 2 * SPACING))
        y += round(size * LINE_SPACING)
