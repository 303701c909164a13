"""The arrows of a diagram: where each runs, how it is drawn, and where its label may lie."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Literal, NamedTuple

from playground.session.state import State
from playground.teaching.slides.diagram.lifelines import Window
from playground.teaching.slides.diagram.placement import Anchor, Point, Stroke
from playground.teaching.slides.diagram.positions import LOSS_GAP, STUB
from playground.teaching.slides.diagram.record import Message, Step
from playground.teaching.slides.geometry import trace_cross, trace_line
from playground.teaching.slides.slide import Shape

UNDER_WAY = ("in flight", "held up")

Weight = Literal["faint", "thin", "thick"]

WIDTHS: dict[Weight, float] = {"faint": 2, "thin": 2.2, "thick": 4}

HEAD_LENGTHS: dict[Weight, int] = {"faint": 14, "thin": 14, "thick": 20}

LATE_WIDTH = 16
"""The width of the highlight behind a late message."""

FLIGHT_GAP = 0.3
"""How far before its receiver a message in flight ends, as a share of the gap between lifelines."""

MAX_LABELLED_ARROWS = 8
"""How many of some equal arrows are tried for their label."""

SIDES = (
    (0, 0, 0),
    *((4, across, 0) for across in (0.85, -0.85)),
    *((5, 0, down) for down in (0.8, -0.8)),
    *((8, across, down) for across in (0.95, -0.95) for down in (0.9, -0.9)),
)
"""The cost of a label on an arrow, beside, above or below it, and with a corner on it."""


class Arrow(NamedTuple):
    """A message as one slide shows it. Its `fate` is "delivered", "lost" or under way."""

    message: Message
    points: list[Point]
    fate: str
    weight: Weight = "faint"

    def find_head(self) -> tuple[complex, complex]:
        """Return the tip and the base of the head. A delivered one stops at the edge of its dot."""
        start = complex(*self.points[-2])
        tip = complex(*self.points[-1])
        unit = (tip - start) / max(abs(tip - start), 1)
        tip -= unit * 8 if self.fate == "delivered" else 0
        return tip, tip if self.fate == "lost" else tip - unit * HEAD_LENGTHS[self.weight]

    def list_strokes(self) -> list[Stroke]:
        message = self.message
        is_faint = self.weight == "faint"
        segments = pairwise(self.points)
        return [Stroke(each, message.content, message.colour, is_faint) for each in segments]


def route(message: Message, window: Window, steps: Sequence[Step], now: State) -> Arrow:
    """Return a message's arrow in the state `now`. `steps` are all those of the run.

    One that a partition holds up runs along that until it heals.
    """
    src, dst = message.link
    layout = window.layout
    x = window.locate(message.source)
    y = window.ys[src]
    to = window.ys[dst]
    sign = 1 if to > y else -1

    def find_wall(state: State) -> float | None:
        walls = window.list_walls(state.world) if message.link in state.world.cuts else []
        between = (wall - 9 * sign for wall in walls if (wall - y) * (to - wall) > 0)
        return min(between, key=lambda wall: abs(wall - y), default=None)

    if message.end > now.step:
        tip = min(layout.tips.get(message, x + STUB), window.area.right - 12)
        points = [(x, y), (tip, find_wall(now) or to - sign * FLIGHT_GAP * window.gap)]
        return Arrow(message, points, "held up" if message.link in now.world.cuts else "in flight")
    if message.target is None:
        wall = find_wall(steps[message.end - steps[0].n].state)
        end = layout.tips[message], wall or to - sign * LOSS_GAP * window.gap
        return Arrow(message, [(x, y), end], "lost")
    points = [(x, y), (window.locate(message.target), to)]
    if (healed := message.healed) and (until := layout.moments.get(healed, 0)) > x:
        wall = find_wall(steps[healed.n - steps[0].n - 1].state)
        points[1:1] = [(min(x + STUB * layout.scale, until), wall), (until, wall)] if wall else []
    return Arrow(message, points, "delivered")


def draw_arrow(arrow: Arrow) -> Iterator[Shape]:
    message, points, fate, weight = arrow
    colour = message.colour
    tip, base = arrow.find_head()
    faded = weight == "faint"
    dashes = "9 8" if fate in UNDER_WAY else ""
    path = trace_line(*points[:-1], (base.real, base.imag))
    if message.late:
        yield Shape("late", path, "late", width=LATE_WIDTH)
    yield Shape(fate.replace(" ", "-"), path, colour, "", WIDTHS[weight], dashes, faded)
    if fate == "lost":
        yield Shape("loss", trace_cross(*points[-1], 11), "bad", width=5, faded=faded)
    else:
        barb = (tip - base) * 0.375j
        head = trace_line(*((each.real, each.imag) for each in (tip, base + barb, base - barb)))
        fill = "paper" if fate in UNDER_WAY else colour
        yield Shape("head", head._replace(closed=True), colour, fill, width=2, faded=faded)
    if message.is_tampered:
        x, y = points[0]
        diamond = trace_line((x - 13, y), (x, y - 13), (x + 13, y), (x, y + 13), closed=True)
        yield Shape("forgery", diamond, "bad", "paper", faded=faded)


def list_spots_along(arrows: Sequence[tuple[float, Arrow]]) -> list[Anchor]:
    """Return the spots for the label of some arrows, each of which comes with its own cost.

    The cheapest lie on the middle of one.
    """
    spots = []
    for own_cost, arrow in sorted(arrows, key=lambda pair: pair[0])[:MAX_LABELLED_ARROWS]:
        (ax, ay), (bx, by) = arrow.points[-2:]
        for share in (n / 14 for n in range(2, 13)):
            x = ax + (bx - ax) * share
            y = ay + (by - ay) * share
            cost = own_cost + abs(share - 0.5) * 6
            spots += [Anchor(cost + more, x, y, across, down) for more, across, down in SIDES]
    return spots
