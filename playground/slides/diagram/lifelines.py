"""The background of a diagram: its lifelines, and the partitions between them."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from playground.core import World
from playground.protocol import Pid
from playground.session.state import State
from playground.session.verbs import PARTITION_VERBS
from playground.slides.diagram.cuts import find_borders
from playground.slides.diagram.events import Mode, NodeEvent, RunStep, find_mode
from playground.slides.diagram.layout import Layout
from playground.slides.diagram.placement import Box
from playground.slides.diagram.positions import BREAK_WIDTH
from playground.slides.diagram.wording import ROW_HEIGHT
from playground.slides.geometry import TOOTH_LENGTH, trace_box, trace_line, trace_zigzag
from playground.slides.slide import Shape
from playground.views.node_view import node_view

MAX_GAP = 300

MARGINS = ((104, 66), (76, 46), (58, 22))
"""The room above the first lifeline and below the last, for fewer and fewer rows of labels."""

REQUEST_HALF_HEIGHT = 9
"""An open request is a frame around its client's lifeline, which reaches so far to each side."""

BREAK_TOOTH_LENGTH = 40

ROOMY_GAP = 80
"""Lifelines that would be closer get narrower margins, and no roles below their names."""


class Window(NamedTuple):
    """Where a figure's parts go.

    area    the room for its lifelines
    ys      the height of each node's lifeline; `gap` is the distance between them
    layout  the horizontal positions
    """

    area: Box
    ys: Mapping[Pid, int]
    gap: int
    layout: Layout

    def locate(self, event: NodeEvent) -> float:
        return self.layout.events.get(event, self.area.left)

    def list_walls(self, world: World) -> list[float]:
        """Return the heights at which a partition runs between two lifelines."""
        return [self.ys[pid] + self.gap / 2 for pid in find_borders(world, [*self.ys])]


def space_lifelines(lifelines: Sequence[Pid], top: int, bottom: int) -> tuple[dict[Pid, int], int]:
    """Return the height of each lifeline, and the gap between them. They are centred."""
    gaps = max(len(lifelines) - 1, 1)
    roomy = (margins for margins in MARGINS if bottom - top - sum(margins) >= ROOMY_GAP * gaps)
    above, below = next(roomy, MARGINS[-1])
    gap = min((bottom - top - above - below) // gaps, MAX_GAP)
    first = (top + above + bottom - below - gap * (len(lifelines) - 1)) // 2
    return {pid: first + gap * n for n, pid in enumerate(lifelines)}, gap


def draw_lifelines(window: Window, start: State, steps: Sequence[RunStep]) -> Iterator[Shape]:
    """Draw the lifelines from the state `start` on, with a section for each mode of a node."""
    right = window.area.right
    for pid, y in window.ys.items():
        xs, modes = _list_mode_changes(pid, window, start, steps)
        for mode, (begin, end) in zip(modes, pairwise([*xs, right]), strict=True):
            if end > begin:
                yield from _draw_section(mode, begin, end, y, is_over=end < right)


def _list_mode_changes(
    pid: Pid, window: Window, start: State, steps: Sequence[RunStep]
) -> tuple[list[float], list[Mode]]:
    """Return where each section of a lifeline begins, and its mode."""
    has_joined = pid in start.world.nodes
    xs = [window.area.left]
    modes: list[Mode] = [find_mode(node_view(pid, None, start), start) if has_joined else "up"]
    for step in steps:
        event = step.events.get(pid)
        if event and event.mode != modes[-1]:
            xs.append(window.locate(event))
            modes.append(event.mode)
    return xs, modes


def _draw_section(mode: Mode, left: float, right: float, y: int, is_over: bool) -> Iterator[Shape]:
    """Draw a part of a lifeline. Each mode differs in shape as well as in colour.

    The frame of a request stays open at the right until the request `is_over`.
    """
    band = trace_line((left, y), (right, y))
    if mode == "leads":
        yield Shape("leader", band, "leader", width=18)
    elif mode == "traitor":
        yield Shape("traitor", band, "traitor", width=20, dashes="7 5")
    elif mode == "waits":
        top = y - REQUEST_HALF_HEIGHT
        bottom = y + REQUEST_HALF_HEIGHT
        sides = trace_line((right, top), (left, top), (left, bottom), (right, bottom))
        yield Shape("request", sides._replace(closed=is_over), "message", width=2)
    if mode == "down":
        yield Shape("down", band, "wire", dashes="2 10")
    else:
        yield Shape("lifeline", band, "wire")


def draw_partitions(window: Window, start: State, steps: Sequence[RunStep]) -> Iterator[Shape]:
    """Draw a zigzag for each wall, from the step that raises it to the next cut or heal."""
    xs = {step: x for x, omitted in window.layout.breaks for step in omitted}
    xs |= window.layout.global_steps
    changes = [step for step in steps if step.verb in PARTITION_VERBS]
    worlds = [start.world, *(step.state.world for step in changes)]
    edges = [window.area.left, *(xs[step] for step in changes), window.area.right]
    for world, (begin, end) in zip(worlds, pairwise(edges), strict=True):
        if end - begin > TOOTH_LENGTH:
            for y in window.list_walls(world):
                yield Shape("partition", trace_zigzag((begin, y), (end, y)), "bad")


def draw_break(window: Window, x: float) -> Iterator[Shape]:
    """Draw a gap through the whole figure, as in the broken axis of a chart."""
    top = window.area.top + ROW_HEIGHT + 6  # a little below the row of its label
    bottom = window.area.bottom - 4
    half = BREAK_WIDTH / 4
    yield Shape("break", trace_box(x - half, top, 2 * half, bottom - top, 0), fill="paper")
    for edge in (x - half, x + half):
        yield Shape(
            "break-edge", trace_zigzag((edge, top), (edge, bottom), BREAK_TOOTH_LENGTH), "wire"
        )
