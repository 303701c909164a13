"""Draws the two ends of a node's lifeline in a diagram.

At the left is its name, with its role below. At the right is its card. Lengths are pixels, and the
`y` of a text is its baseline.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby

from playground.protocol import Pid
from playground.slides.diagram.cards import Card
from playground.slides.diagram.wording import BASELINE, ROW_HEIGHT, SIZE
from playground.slides.geometry import trace_box
from playground.slides.prose import measure, shorten
from playground.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, line, make_visible
from playground.views.node_view import NodeView

NAME_SIZE = 34
MAX_NAME_WIDTH = 230

KEPT_ENDING = 4
"""The last characters of a long name, which stay because they often tell the nodes apart."""

MIN_LARGE_NAME_GAP = 41
"""Between closer lifelines, names have the size of labels."""

NAME_DROP = 11
NAME_DROP_WITH_ROLE = 2
ROLE_DROP = 38
"""How far these baselines are below the lifeline. A name moves up to make room for its role."""

CHANGE_BAR_WIDTH = 7
CHANGE_BAR_INSET = 3

CARD_PADDING = 16
CARD_MARGIN = 2


def list_names(
    views: Sequence[NodeView], roles: Mapping[Pid, str], has_roles: bool
) -> dict[Pid, list[Line]]:
    """Return each node's name, and below it the role, where that differs from the one above."""
    names = {view.pid: [_shorten_name(make_visible(view.pid))] for view in views}
    if has_roles and len({roles[pid] for pid in names}) > 1:
        for role, group in groupby(names, roles.__getitem__):
            first = next(group)
            is_evident = role == first.rstrip("0123456789")  # as that of "client1"
            if not is_evident:
                names[first].append(_shorten_role(role))
    return names


def _shorten_role(role: str) -> Line:
    """Of a long name such as "at most once server", keep the noun."""
    fits = measure(line(role), SIZE) <= MAX_NAME_WIDTH
    return shorten(line((role if fits else role.split()[-1], "dim")), SIZE, MAX_NAME_WIDTH)


def _shorten_name(name: str) -> Line:
    ending = line((name[-KEPT_ENDING:], "title"))
    room = MAX_NAME_WIDTH - measure(ending, NAME_SIZE)
    return *shorten(line((name[:-KEPT_ENDING], "title")), NAME_SIZE, room), *ending


def measure_names(names: Mapping[Pid, Sequence[Line]]) -> float:
    widths = []
    for name, *role in names.values():
        widths.append(measure(name, NAME_SIZE))
        widths += (measure(cells, SIZE) for cells in role)
    return max(widths)


def draw_name(rows: Sequence[Line], x: int, y: int, gap: int) -> Iterator[Text]:
    """Draw a name level with the lifeline at `y`, or a little higher if a role follows."""
    name, *role = rows
    size = NAME_SIZE if gap >= MIN_LARGE_NAME_GAP else SIZE
    yield Text(x, y + (NAME_DROP_WITH_ROLE if role else NAME_DROP), size, name)
    yield from (Text(x, y + ROLE_DROP, SIZE, cells) for cells in role)


def measure_cards(cards: Sequence[Card]) -> int:
    widths = [measure(row.cells, SIZE) for card in cards for row in card.all_rows]
    return round(max(widths)) + 2 * CARD_PADDING if widths else 0


def draw_cards(
    cards: Sequence[Card], ys: Mapping[Pid, int], x: int, top: int, bottom: int
) -> Iterator[Element]:
    """Draw each card at the end of its lifelines, or higher if it would reach beyond `bottom`.

    They are drawn from the bottom up, so that one that has moved up pushes those above it.
    """
    width = measure_cards(cards)
    floor = bottom - CARD_MARGIN
    for card in reversed(cards):
        first = ys[card.pids[0]]
        last = ys[card.pids[-1]]
        text_height = ROW_HEIGHT * len(card.all_rows)
        height = max(text_height, last - first + ROW_HEIGHT)
        centred = (first + last - height) // 2
        y = max(min(centred, floor - height), top + CARD_MARGIN)
        floor = y
        yield Shape("card", trace_box(x, y - 1, width, height + 2), fill="card")
        yield from _draw_rows(card, x, y + (height - text_height) // 2)


def _draw_rows(card: Card, x: int, y: int) -> Iterator[Element]:
    """Draw a card's rows, with a bar beside each that has changed."""
    for row in card.all_rows:
        if row.is_new:
            height = ROW_HEIGHT - 2 * CHANGE_BAR_INSET
            bar = trace_box(x, y + CHANGE_BAR_INSET, CHANGE_BAR_WIDTH, height, radius=0)
            yield Shape("changed", bar, fill="now")
        yield Text(x + CARD_PADDING, y + BASELINE, SIZE, row.cells)
        y += ROW_HEIGHT
