"""The arrows of a diagram: where each runs, and how it is drawn.

Where directions matter, a point is a complex number, so that a product with `1j` turns it by a
right angle.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Literal, NamedTuple

from playground.session.state import State
from playground.slides.diagram.events import RunStep, Transfer
from playground.slides.diagram.lifelines import Window
from playground.slides.diagram.placement import ArrowPiece, Point
from playground.slides.diagram.positions import LOSS_GAP, STUB
from playground.slides.geometry import trace_cross, trace_line
from playground.slides.slide import Shape

ArrowOutcome = Literal["in-flight", "held-up", "delivered", "lost"]
"""What a slide shows of a message. It is also the name of the arrow's shape."""

Weight = Literal["faint", "thin", "thick"]

WIDTHS: dict[Weight, float] = {"faint": 2, "thin": 2.2, "thick": 4}

HEAD_LENGTHS: dict[Weight, int] = {"faint": 14, "thin": 14, "thick": 20}

LATE_WIDTH = 16
"""The width of the highlight behind a late message."""

FLIGHT_GAP = 0.3
"""How far before its receiver a message in flight ends, as a share of the gap between lifelines."""

WALL_DISTANCE = 9
EDGE_DISTANCE = 12
DOT_DISTANCE = 8
"""How far an arrow stays from a partition, from the figure's edge, and from its dot's centre."""

BARB = 0.375
"""Half the width of an arrowhead, as a share of its length."""

CROSS_RADIUS = 11
DIAMOND_RADIUS = 13


class Arrow(NamedTuple):
    """A message as one slide shows it."""

    message: Transfer
    points: list[Point]
    outcome: ArrowOutcome
    weight: Weight = "faint"

    def find_head(self) -> tuple[complex, complex]:
        """Return the tip and the base of the head. A lost message has a cross in its place."""
        start = complex(*self.points[-2])
        tip = complex(*self.points[-1])
        if self.outcome == "lost":
            return tip, tip
        direction = (tip - start) / max(abs(tip - start), 1)
        if self.outcome == "delivered":
            tip -= direction * DOT_DISTANCE
        return tip, tip - direction * HEAD_LENGTHS[self.weight]

    def list_strokes(self) -> list[ArrowPiece]:
        message = self.message
        is_faint = self.weight == "faint"
        segments = pairwise(self.points)
        return [ArrowPiece(each, message.content, message.colour, is_faint) for each in segments]


def route(message: Transfer, window: Window, run: Sequence[RunStep], now: State) -> Arrow:
    """Return a message's arrow in the state `now`.

    `run` has consecutive steps, so step n is `run[n - run[0].n]`. A message is in flight until its
    step `end`; one that ends without a `target` event is lost. `layout.tips` has the x at which an
    arrow ends if it reaches no event.
    """
    src, dst = message.link
    x = window.locate(message.source)
    start = x, window.ys[src]
    if message.end > now.step:
        tip = min(window.layout.tips.get(message, x + STUB), window.area.right - EDGE_DISTANCE)
        end = tip, _find_stop(message, window, now, FLIGHT_GAP)
        is_held_up = message.link in now.world.cuts
        return Arrow(message, [start, end], "held-up" if is_held_up else "in-flight")
    if message.target is None:
        at_loss = run[message.end - run[0].n].state
        end = window.layout.tips[message], _find_stop(message, window, at_loss, LOSS_GAP)
        return Arrow(message, [start, end], "lost")
    end = window.locate(message.target), window.ys[dst]
    return Arrow(message, [start, *_trace_wait(message, window, run), end], "delivered")


def _trace_wait(message: Transfer, window: Window, run: Sequence[RunStep]) -> list[Point]:
    """Return the corners of an arrow that runs along a partition until that heals, if it does."""
    if message.healed is None:
        return []
    sent = window.locate(message.source)
    heal = window.layout.global_steps.get(message.healed, 0)  # its x, or 0 if the figure lacks it
    if heal <= sent:
        return []
    before_heal = run[message.healed.n - run[0].n - 1].state
    wall = _find_wall(message, window, before_heal)
    if wall is None:
        return []
    # The arrow slants to the wall, and then follows it up to the global step of healing.
    return [(min(sent + STUB * window.layout.scale, heal), wall), (heal, wall)]


def _find_stop(message: Transfer, window: Window, state: State, shortfall: float) -> float:
    """Return the height at which an arrow ends: at a wall, or `shortfall` gaps before its goal."""
    wall = _find_wall(message, window, state)
    if wall is not None:
        return wall
    return window.ys[message.envelope.dst] - _find_sign(message, window) * shortfall * window.gap


def _find_wall(message: Transfer, window: Window, state: State) -> float | None:
    """Return the height just before the first partition that holds a message up, if any does."""
    if message.link not in state.world.cuts:
        return None
    src, dst = (window.ys[pid] for pid in message.link)
    crossed = [y for y in window.list_walls(state.world) if min(src, dst) < y < max(src, dst)]
    if not crossed:
        return None
    nearest = min(crossed, key=lambda y: abs(y - src))
    return nearest - WALL_DISTANCE * _find_sign(message, window)


def _find_sign(message: Transfer, window: Window) -> int:
    """Return 1 for an arrow that points down, and -1 for any other."""
    src, dst = message.link
    return 1 if window.ys[dst] > window.ys[src] else -1


def draw_arrow(arrow: Arrow) -> Iterator[Shape]:
    message, points, outcome, weight = arrow
    colour = message.colour
    tip, base = arrow.find_head()
    faded = weight == "faint"
    is_under_way = outcome in ("in-flight", "held-up")
    path = trace_line(*points[:-1], (base.real, base.imag))
    if message.late:
        yield Shape("late", path, "late", width=LATE_WIDTH)
    dashes = "9 8" if is_under_way else ""
    yield Shape(outcome, path, colour, width=WIDTHS[weight], dashes=dashes, faded=faded)
    if outcome == "lost":
        yield Shape("loss", trace_cross(*points[-1], CROSS_RADIUS), "bad", width=5, faded=faded)
    else:
        barb = (tip - base) * (BARB * 1j)
        corners = tip, base + barb, base - barb
        head = trace_line(*((each.real, each.imag) for each in corners), closed=True)
        fill = "paper" if is_under_way else colour
        yield Shape("head", head, colour, fill, width=2, faded=faded)
    if message.is_tampered:
        x, y = points[0]
        r = DIAMOND_RADIUS
        diamond = trace_line((x - r, y), (x, y - r), (x + r, y), (x, y + r), closed=True)
        yield Shape("forgery", diamond, "bad", "paper", faded=faded)
