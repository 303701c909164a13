"""The places of the nodes' lifelines in the history, and the lines that have no step on them.

A vertical wall separates the sides of a partition, and the horizontal now line stands for the
present.
"""

from collections.abc import Mapping
from functools import lru_cache
from itertools import pairwise
from typing import NamedTuple

from playground.core.network import Link
from playground.nouns import format_count
from playground.protocol import Pid
from playground.text.styled_text import Line, clip, line, line_width, pad, width
from playground.views.node_view import NodeView
from playground.views.stage.line_buffer import RIGHT, LineBuffer
from playground.views.stage.past import RowContent
from playground.views.stage.scene import Scene

MIN_DIGITS = 3
"""The columns that step numbers get from the start, so that they seldom move."""

RIGHT_MARGIN = 10
"""The least columns after the last lifeline, if the lifelines are spread over the whole width."""

MAX_RIGHT_MARGIN = 24
"""The most columns there. Up to this, the last node gets as much room for outputs as the others."""

MIN_SHAFT_COLUMNS = 3
"""The room that an arrow needs between a name and the next lifeline."""

MAX_NAME_COLUMNS = 12
"""The width to which names are cut if the lifelines are spread over the whole width."""


class Lifelines(NamedTuple):
    """The column of each node's lifeline, in a picture that is `columns` wide.

    margin   the columns on the left that hold the step numbers
    names    the most columns that a node's name may take
    walls    the columns of the present partition's walls
    severed  the links that cross them
    crowded  whether the lifelines are too close for each to have its name
    """

    places: tuple[tuple[Pid, int], ...]
    columns: int
    margin: int
    names: int
    walls: tuple[int, ...] = ()
    severed: frozenset[Link] = frozenset()
    crowded: bool = False

    def fit_name(self, pid: Pid, x: int) -> str:
        """Return what fits of a name that is centred on column `x`."""
        columns_per_side = x - self.margin  # with more, its left half would cover the step numbers
        clear_of_margin = 2 * columns_per_side + 1
        return clip(pid, max(min(self.names, clear_of_margin), len("p1")))


def place_lifelines(
    scene: Scene, places: Mapping[Pid, int], walls: list[int], columns: int
) -> Lifelines:
    """Return the lifelines that hang from the cards."""
    margin = _measure_margin(scene)
    name_rooms = [right - left - MIN_SHAFT_COLUMNS for left, right in pairwise(places.values())]
    names = min(name_rooms, default=columns - 2 * margin)
    return Lifelines(
        tuple(places.items()), columns, margin, names, tuple(walls), _find_severed(scene)
    )


def spread_lifelines(scene: Scene, columns: int) -> Lifelines:
    """Spread lifelines over the whole width, for nodes whose cards do not stand in a row."""
    pids = [view.pid for view in scene.views]
    margin = _measure_margin(scene)
    names = min(max(map(width, pids)), MAX_NAME_COLUMNS)
    first = margin + names // 2 + 1  # so that a name centred on it clears the margin
    gaps = max(len(pids) - 1, 1)
    needed = gaps * (names + MIN_SHAFT_COLUMNS)
    available = max(columns - first, 0)
    share = min(available // len(pids), MAX_RIGHT_MARGIN, available - needed)
    room = max(available - max(share, RIGHT_MARGIN), 0)
    places = tuple((pid, first + n * room // gaps) for n, pid in enumerate(pids))
    walls = tuple(
        (left + right + 1) // 2
        for (a, left), (b, right) in pairwise(places)
        if scene.side[a] != scene.side[b]
    )
    crowded = room < needed
    return Lifelines(places, columns, margin, names, walls, _find_severed(scene), crowded)


def _measure_margin(scene: Scene) -> int:
    """Return the columns for a step's number, with a mark before it and a space after it."""
    return max(len(str(scene.state.step)), MIN_DIGITS) + 2


def _find_severed(scene: Scene) -> frozenset[Link]:
    """Return the cut links between the sides of the present partition."""
    cuts = scene.state.world.cuts
    return frozenset((src, dst) for src, dst in cuts if scene.side[src] != scene.side[dst])


def list_walls(lifelines: Lifelines, content: RowContent) -> tuple[int, ...]:
    """Return the present walls if they already stood after a step."""
    were_all_cut = lifelines.severed <= content.cuts
    return lifelines.walls if were_all_cut else ()


def start_row(lifelines: Lifelines, content: RowContent) -> LineBuffer:
    """Return a line with only the lifelines and the walls, as they were after a step."""
    buffer = LineBuffer(lifelines.columns)
    for pid, x in lifelines.places:
        char = "┊" if pid in content.down else "│"
        buffer.draw_line(x, x + 1, char, "refusal" if pid in content.traitors else "faint")
    for x in list_walls(lifelines, content):
        buffer.draw_line(x, x + 1, "║", "bad")
    buffer.reserve(0, lifelines.margin - 1)
    return buffer


@lru_cache(maxsize=512)
def draw_empty_row(lifelines: Lifelines, content: RowContent) -> Line:
    return start_row(lifelines, content).finish()


def draw_names(scene: Scene, lifelines: Lifelines, is_now: bool) -> Line:
    """Draw the nodes' names on their lifelines: the now line, or else a plain header."""
    return _draw_names(lifelines, tuple(map(_choose_name_tag, scene.views)), is_now)


def _choose_name_tag(view: NodeView) -> str:
    if view.corrupt:
        return "bad"
    return "name" if view.up else "dim"


@lru_cache(maxsize=16)
def _draw_names(lifelines: Lifelines, tags: tuple[str, ...], is_now: bool) -> Line:
    buffer = LineBuffer(lifelines.columns)
    if is_now:
        buffer.draw_line(0, lifelines.columns, "─", "wire")
        buffer.write(0, line((" now ", "dim")))
    for x in lifelines.walls:
        buffer.draw_line(x, x + 1, "╫" if is_now else "║", "bad")
    for (pid, x), tag in zip(lifelines.places, tags, strict=True):
        name = lifelines.fit_name(pid, x)
        start = x - width(name) // 2
        if buffer.measure_space(start, RIGHT).columns:  # in a crowd, another name may be there
            cells = line(" ", (name, tag), " ")
            buffer.write(start - 1, cells)
            buffer.reserve(0, start - 1 + line_width(cells))
    return buffer.finish()


def draw_gap(lifelines: Lifelines, steps: int) -> Line:
    """Draw the line that stands for the newest steps while earlier ones are in view."""
    text = f"{'↓':>{lifelines.margin - 1}} {format_count(steps, 'later event')}"
    return line((pad(text, lifelines.columns), "dim"))
