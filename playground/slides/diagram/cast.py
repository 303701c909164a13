"""The figure before anything has happened: the nodes, in a row for each role.

Empty lifelines would say the same less clearly. No links are drawn, since they are not yet known.
"""

from collections.abc import Iterator, Mapping, Sequence

from playground.protocol import Pid
from playground.slides.diagram.card_rows import CardLine
from playground.slides.diagram.cards import Card
from playground.slides.diagram.wording import ROW_HEIGHT, SIZE
from playground.slides.geometry import trace_box
from playground.slides.prose import measure, shorten
from playground.slides.slide import MARGIN, WIDTH, Element, Figure, Shape, Text
from playground.text.styled_text import Line, line, make_visible
from playground.views.grouping import group_by
from playground.views.node_view import NodeView

MAX_STATE_ROWS = 2

CAST_CARD_HEIGHT = (MAX_STATE_ROWS + 1) * ROW_HEIGHT
"""The height for which the nodes' cards are made. It holds their rows and a margin."""

NAME_SIZE = 48
NAME_GAP = 8
BOX_HEIGHT = 100
MIN_BOX_WIDTH = 170
PADDING = 24

MAX_PITCH = 380
MAX_ROW_PITCH = 290
"""The usual distance from one box's centre to the next in a row, and the most between rows."""

ROLE_WIDTH = 330
ROLE_SIZE = SIZE + 6
ROLE_DROP = ROLE_SIZE // 3
"""How far the baseline of a role's name is below the middle of its row."""


def draw_cast(
    views: Sequence[NodeView], cards: Sequence[Card], top: int, bottom: int
) -> Figure | None:
    """Draw each node as a box with the rows of its card. Return None if they do not fit."""
    rows = {pid: card.rows[:MAX_STATE_ROWS] for card in cards for pid in card.pids}
    roles = group_by(lambda view: view.role, views)
    width, height = _measure_box(views, rows)
    columns = max(map(len, roles.values()))
    pitch = min((WIDTH - 2 * MARGIN - ROLE_WIDTH) / columns, max(MAX_PITCH, width + PADDING))
    row_pitch = min((bottom - top) / len(roles), MAX_ROW_PITCH)
    if width + PADDING > pitch or height + PADDING > row_pitch:
        return None
    left = (WIDTH - ROLE_WIDTH - columns * pitch) / 2
    middle = left + ROLE_WIDTH + columns * pitch / 2
    elements: list[Element] = []
    for n, (role, members) in enumerate(roles.items()):
        y = (top + bottom) / 2 + (n - (len(roles) - 1) / 2) * row_pitch
        name = shorten(line((role, "dim")), ROLE_SIZE, ROLE_WIDTH - PADDING)
        elements.append(Text(round(left), round(y) + ROLE_DROP, ROLE_SIZE, name))
        for column, view in enumerate(members):
            x = middle + (column - (len(members) - 1) / 2) * pitch
            elements += _draw_node(view, rows.get(view.pid, ()), x, y - height / 2, (width, height))
    return Figure(elements)


def _measure_box(
    views: Sequence[NodeView], rows: Mapping[Pid, Sequence[CardLine]]
) -> tuple[float, int]:
    """Return the width and the height that all boxes share."""
    widths = [measure(_style_name(view), NAME_SIZE) for view in views]
    widths += [measure(row.cells, SIZE) for own in rows.values() for row in own]
    most_rows = max(map(len, rows.values()), default=0)
    return max(max(widths) + 2 * PADDING, MIN_BOX_WIDTH), BOX_HEIGHT + ROW_HEIGHT * most_rows


def _style_name(view: NodeView) -> Line:
    return line((make_visible(view.pid), "title"))


def _draw_node(
    view: NodeView, rows: Sequence[CardLine], x: float, top: float, extent: tuple[float, int]
) -> Iterator[Element]:
    """Draw a box that is centred at `x`."""
    width, height = extent
    box = trace_box(x - width / 2, top, width, height, radius=20)
    yield Shape("node", box, "title", "leader" if view.leads else "chip")
    baseline = round(top + (height - ROW_HEIGHT * len(rows)) / 2) + NAME_SIZE // 3
    yield _centre(_style_name(view), NAME_SIZE, x, baseline)
    baseline += NAME_GAP
    for row in rows:
        baseline += ROW_HEIGHT
        yield _centre(row.cells, SIZE, x, baseline)


def _centre(cells: Line, size: int, x: float, baseline: int) -> Text:
    return Text(round(x - measure(cells, size) / 2), baseline, size, cells, centred=True)
