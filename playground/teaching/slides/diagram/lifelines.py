"""The background of a diagram: its lifelines, and the partitions between them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from playground.core import World
from playground.protocol import Pid
from playground.teaching.slides.diagram.placement import Box
from playground.teaching.slides.diagram.record import Mode, Step, find_mode
from playground.teaching.slides.geometry import trace_line, trace_zigzag
from playground.teaching.slides.slide import Shape
from playground.views.partitions import partition_of
from playground.views.view import node_view


class Window(NamedTuple):
    """The part of a diagram that a slide shows: its area, and where lifelines and events go."""

    area: Box
    ys: Mapping[Pid, int]
    gap: int
    origin: float
    zoom: float

    def to_x(self, position: float) -> float:
        return self.origin + position * self.zoom

    def list_walls(self, world: World) -> list[float]:
        """Return the heights at which a partition runs between two lifelines."""
        side = number_sides(world)
        pairs = pairwise(pid for pid in self.ys if pid in side)
        return [self.ys[a] + self.gap / 2 for a, b in pairs if side[a] != side[b]]


def number_sides(world: World) -> dict[Pid, int]:
    """Return each node's side. Cuts that separate the nodes that are up are a partition too."""
    sides = partition_of(world).sides
    if world.cuts and not sides[1:]:
        up = [pid for pid in world.rules.pids if pid not in world.down]
        reached = (*dict.fromkeys(tuple(b for b in up if (a, b) not in world.cuts) for a in up),)
        sides = reached if sum(map(len, reached)) == len(up) else ()
    return {pid: n for n, pids in enumerate(sides) for pid in pids}


def draw_lifelines(window: Window, steps: Sequence[Step], now: float) -> Iterator[Shape]:
    """Draw the lifelines from the first step's state on. What a node is doing ends `now`."""
    left, _, right, _ = window.area
    start = steps[0].state
    for pid, y in window.ys.items():
        joined = pid in start.world.nodes
        modes = [(left, find_mode(node_view(pid, None, start), start) if joined else "up")]
        events = (step.events[pid] for step in steps[1:] if pid in step.events)
        modes += [(min(max(window.to_x(event.x), left), now), event.mode) for event in events]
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


def draw_partitions(window: Window, steps: Sequence[Step]) -> Iterator[Shape]:
    left, _, right, _ = window.area
    changes = [(left, steps[0].state.world)]
    moments = (step for step in steps[1:] if step.action in ("cut", "heal"))
    changes += [(max(window.to_x(step.x or 0), left), step.state.world) for step in moments]
    for (a, world), (b, _) in pairwise([*changes, (right, changes[-1][1])]):
        for y in window.list_walls(world) if b - a > 18 else ():
            yield Shape("partition", trace_zigzag((a, y), (b, y)), "bad")
