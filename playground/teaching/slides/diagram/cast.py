"""The figure before anything has happened: the nodes, in a row for each role.

Empty lifelines would say the same less clearly. No links are drawn, since they are not yet known.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from playground.protocol import Pid
from playground.teaching.slides.diagram.cards import Card, Row
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, SIZE
from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.prose import measure, shorten
from playground.teaching.slides.slide import MARGIN, WIDTH, Element, Figure, Shape, Text
from playground.text.styled_text import Line, line, make_visible
from playground.views.view import NodeView

CAST_CARD_HEIGHT = 3 * ROW_HEIGHT
"""The room for a node's state, which holds two rows."""

NAME_SIZE = 48
BOX_HEIGHT = 100
MIN_BOX_WIDTH = 170
PADDING = 24

MAX_PITCH = 380
MAX_ROW_PITCH = 290

ROLE_WIDTH = 330


def draw_cast(
    views: Sequence[NodeView], cards: Sequence[Card], top: int, bottom: int
) -> Figure | None:
    """Draw each node as a box with the rows of its card. Return None if they do not fit."""
    rows = {pid: card.rows[:2] for card in cards for pid in card.pids}
    roles: dict[str, list[NodeView]] = {}
    for view in views:
        roles.setdefault(view.role, []).append(view)
    widths = [measure(_style_name(view), NAME_SIZE) for view in views]
    widths += [measure(row.cells, SIZE) for own in rows.values() for row in own]
    width = max(max(widths) + 2 * PADDING, MIN_BOX_WIDTH)
    height = BOX_HEIGHT + ROW_HEIGHT * max(map(len, rows.values()), default=0)
    longest = max(map(len, roles.values()))
    pitch = min((WIDTH - 2 * MARGIN - ROLE_WIDTH) / longest, max(MAX_PITCH, width + PADDING))
    row_pitch = min((bottom - top) / len(roles), MAX_ROW_PITCH)
    if width + PADDING > pitch or height + PADDING > row_pitch:
        return None
    left = (WIDTH - ROLE_WIDTH - longest * pitch) / 2
    middle = left + ROLE_WIDTH + longest * pitch / 2
    elements: list[Element] = []
    for n, (role, members) in enumerate(roles.items()):
        y = (top + bottom) / 2 + (n - (len(roles) - 1) / 2) * row_pitch
        name = shorten(line((role, "dim")), SIZE + 6, ROLE_WIDTH - PADDING)
        elements.append(Text(round(left), round(y) + 12, SIZE + 6, name))
        for column, view in enumerate(members):
            x = middle + (column - (len(members) - 1) / 2) * pitch
            elements += _draw_node(view, rows, x, y - height / 2, width, height)
    return Figure(elements)


def _style_name(view: NodeView) -> Line:
    return line((make_visible(view.pid), "title"))


def _draw_node(
    view: NodeView,
    rows: Mapping[Pid, Sequence[Row]],
    x: float,
    top: float,
    width: float,
    height: int,
) -> Iterator[Element]:
    box = trace_box(x - width / 2, top, width, height, 20)
    yield Shape("node", box, "title", "leader" if view.leads else "chip")
    own = rows.get(view.pid, ())
    y = round(top + (height - ROW_HEIGHT * len(own)) / 2) + 16
    name = _style_name(view)
    yield Text(round(x - measure(name, NAME_SIZE) / 2), y, NAME_SIZE, name, centred=True)
    y += 8
    for row in own:
        y += ROW_HEIGHT
        yield Text(round(x - measure(row.cells, SIZE) / 2), y, SIZE, row.cells, centred=True)
