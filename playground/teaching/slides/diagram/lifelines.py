"""The background of a diagram: its lifelines, and the partitions between them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from playground.core import World
from playground.protocol import Pid
from playground.session.state import State
from playground.teaching.slides.diagram.cuts import find_borders
from playground.teaching.slides.diagram.layout import Layout
from playground.teaching.slides.diagram.placement import Box
from playground.teaching.slides.diagram.positions import BREAK_WIDTH
from playground.teaching.slides.diagram.record import Event, Mode, Step, find_mode
from playground.teaching.slides.diagram.wording import ROW_HEIGHT
from playground.teaching.slides.geometry import trace_box, trace_line, trace_zigzag
from playground.teaching.slides.slide import Shape
from playground.views.view import node_view

MAX_GAP = 300

MARGINS = ((104, 66), (76, 46), (58, 22))
"""The room above the first lifeline and below the last, for fewer and fewer rows of labels."""

ROOMY_GAP = 90
"""Lifelines that would be closer get narrower margins."""


class Window(NamedTuple):
    """A figure's area for its lifelines, their heights, and where its events go."""

    area: Box
    ys: Mapping[Pid, int]
    gap: int
    layout: Layout

    def locate(self, event: Event) -> float:
        return self.layout.events.get(event, self.area.left)

    def list_walls(self, world: World) -> list[float]:
        """Return the heights at which a partition runs between two lifelines."""
        return [self.ys[pid] + self.gap / 2 for pid in find_borders(world, [*self.ys])]


def space_lifelines(lanes: Sequence[Pid], top: int, bottom: int) -> tuple[dict[Pid, int], int]:
    """Return the height of each lifeline, and the gap between them."""
    gaps = max(len(lanes) - 1, 1)
    roomy = (pair for pair in MARGINS if bottom - top - sum(pair) >= ROOMY_GAP * gaps)
    above, below = next(roomy, MARGINS[-1])
    gap = min((bottom - top - above - below) // gaps, MAX_GAP)
    first = (top + above + bottom - below - gap * (len(lanes) - 1)) // 2
    return {pid: first + gap * n for n, pid in enumerate(lanes)}, gap


def draw_lifelines(window: Window, start: State, steps: Sequence[Step]) -> Iterator[Shape]:
    """Draw the lifelines from the state `start` on. What a node is doing ends with the steps."""
    left, _, right, _ = window.area
    now = window.layout.end
    for pid, y in window.ys.items():
        joined = pid in start.world.nodes
        modes = [(left, find_mode(node_view(pid, None, start), start) if joined else "up")]
        events = (step.events[pid] for step in steps if pid in step.events)
        modes += [(window.locate(event), event.mode) for event in events]
        starts = [next(same) for _, same in groupby(modes, key=lambda each: each[1])]
        for (a, mode), (b, _) in pairwise([*starts, (right, starts[-1][1])]):
            yield from _draw_stretch(mode, a, b, min(b, now), y) if b > a else ()


def _draw_stretch(mode: Mode, left: float, right: float, now: float, y: int) -> Iterator[Shape]:
    """Each mode differs in shape as well as in colour. A request is open until it returns."""
    band = trace_line((left, y), (now, y))
    if mode == "leads":
        yield Shape("leader", band, "leader", width=18)
    elif mode == "traitor":
        yield Shape("traitor", band, "traitor", width=20, dashes="7 5")
    elif mode == "waits":
        sides = trace_line((now, y - 9), (left, y - 9), (left, y + 9), (now, y + 9))
        yield Shape("request", sides._replace(closed=right < now), "message", width=2)
    whole = trace_line((left, y), (right, y))
    name, dashes = ("down", "2 10") if mode == "down" else ("lifeline", "")
    yield Shape(name, whole, "wire", dashes=dashes)


def draw_partitions(window: Window, start: State, steps: Sequence[Step]) -> Iterator[Shape]:
    left, _, right, _ = window.area
    xs = {step: x for x, omitted in window.layout.breaks for step in omitted}
    xs |= window.layout.moments
    changes = [(left, start.world)]
    changes += [(xs[step], step.state.world) for step in steps if step.action in ("cut", "heal")]
    for (a, world), (b, _) in pairwise([*changes, (right, changes[-1][1])]):
        for y in window.list_walls(world) if b - a > 18 else ():
            yield Shape("partition", trace_zigzag((a, y), (b, y)), "bad")


def draw_break(window: Window, x: float) -> Iterator[Shape]:
    """Draw a gap through the whole figure, as in the broken axis of a chart."""
    top = window.area.top + ROW_HEIGHT + 6
    bottom = window.area.bottom - 4
    half = BREAK_WIDTH / 4
    yield Shape("break", trace_box(x - half, top, 2 * half, bottom - top, 0), fill="paper")
    for edge in (x - half, x + half):
        yield Shape("break-edge", trace_zigzag((edge, top), (edge, bottom), 40), "wire")
