"""Draws the two ends of a lifeline: the node's name, and its card."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby

from playground.protocol import Pid
from playground.teaching.slides.diagram.cards import Card
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, SIZE
from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.prose import measure, shorten
from playground.teaching.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, line, make_visible
from playground.views.view import NodeView

NAME_SIZE = 34
MAX_NAME_WIDTH = 230

CARD_PADDING = 16


def list_names(
    views: Sequence[NodeView], roles: Mapping[Pid, str], has_roles: bool
) -> dict[Pid, list[Line]]:
    """Return each node's name, and below it the role, where that differs from the one above."""
    names = {}
    has_roles = has_roles and len({roles[view.pid] for view in views}) > 1
    for role, group in groupby(views, lambda view: roles[view.pid]):
        for n, view in enumerate(group):
            names[view.pid] = [_shorten_name(make_visible(view.pid))]
            if has_roles and not n and role != view.pid.rstrip("0123456789"):
                names[view.pid].append(_shorten_role(role))
    return names


def _shorten_role(role: str) -> Line:
    """Of a long name such as "at most once server", keep the noun."""
    fits = measure(line(role), SIZE) <= MAX_NAME_WIDTH
    return shorten(line((role if fits else role.split()[-1], "dim")), SIZE, MAX_NAME_WIDTH)


def _shorten_name(name: str) -> Line:
    end = line((name[-4:], "title"))  # which often tells the nodes apart
    room = MAX_NAME_WIDTH - measure(end, NAME_SIZE)
    return *shorten(line((name[:-4], "title")), NAME_SIZE, room), *end


def measure_names(names: Mapping[Pid, Sequence[Line]]) -> float:
    sized = (pair for rows in names.values() for pair in zip(rows, (NAME_SIZE, SIZE), strict=False))
    return max(measure(*pair) for pair in sized)


def draw_name(rows: Sequence[Line], x: int, y: int, gap: int) -> Iterator[Text]:
    name, *role = rows
    yield Text(x, y + (2 if role else 11), NAME_SIZE if gap > 40 else SIZE, name)
    yield from (Text(x, y + 38, SIZE, cells) for cells in role)


def measure_cards(cards: Sequence[Card]) -> int:
    widths = [measure(row.cells, SIZE) for card in cards for row in card.all_rows]
    return round(max(widths)) + 2 * CARD_PADDING if widths else 0


def draw_cards(
    cards: Sequence[Card], ys: Mapping[Pid, int], x: int, top: int, bottom: int
) -> Iterator[Element]:
    """Draw each card at the end of its lifelines, or higher if it would reach beyond `bottom`."""
    width = measure_cards(cards)
    for card in reversed(cards):
        first = ys[card.pids[0]]
        last = ys[card.pids[-1]]
        text_height = ROW_HEIGHT * len(card.all_rows)
        height = max(text_height, last - first + ROW_HEIGHT)
        y = max(min((first + last - height) // 2, bottom - height - 2), top + 2)
        bottom = y + 2
        yield Shape("card", trace_box(x, y - 1, width, height + 2), fill="card")
        y += (height - text_height) // 2
        for row in card.all_rows:
            if row.is_new:
                yield Shape("changed", trace_box(x, y + 3, 7, ROW_HEIGHT - 6, 0), fill="now")
            yield Text(x + CARD_PADDING, y + SIZE - 3, SIZE, row.cells)
            y += ROW_HEIGHT
