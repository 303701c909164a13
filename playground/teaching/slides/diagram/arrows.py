"""The arrows of a diagram: where each runs, how it is drawn, and which ones share a label."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from playground.session.state import State
from playground.teaching.slides.diagram.layout import LOSS_GAP, STUB
from playground.teaching.slides.diagram.lifelines import Window
from playground.teaching.slides.diagram.placement import Anchor, Label, Point
from playground.teaching.slides.diagram.record import Message, Step
from playground.teaching.slides.geometry import trace_cross, trace_line
from playground.teaching.slides.slide import Shape
from playground.text.styled_text import line

UNDER_WAY = ("in flight", "held up")

HEAD_LENGTH = 16

LATE_WIDTH = 16
"""The width of the highlight behind a late message."""


class Arrow(NamedTuple):
    """A message as one slide shows it. Its `fate` is "delivered", "lost" or under way."""

    message: Message
    points: list[Point]
    fate: str
    emphasised: bool = False

    def find_head(self) -> tuple[complex, complex]:
        """Return the tip and the base of the head. A delivered one stops at the edge of its dot."""
        start, tip = complex(*self.points[-2]), complex(*self.points[-1])
        unit = (tip - start) / max(abs(tip - start), 1)
        tip -= unit * 8 if self.fate == "delivered" else 0
        return tip, tip if self.fate == "lost" else tip - unit * HEAD_LENGTH


def route(message: Message, window: Window, steps: Sequence[Step], now: State, since: int) -> Arrow:
    """Return a message's arrow in the state `now`.

    One from before the window, or before the step `since`, enters beside its sender's lifeline. One
    that a partition holds up runs along that until it heals.
    """
    src, dst = message.link
    x, y, to = window.to_x(message.source.x), float(window.ys[src]), window.ys[dst]
    sign = 1 if to > y else -1
    if x < window.area.left or message.n < since:
        x, y = window.area.left, y + 12 * sign
    stub = min(x + max(message.stub, STUB) * window.zoom, window.area.right - 12)

    def find_wall(state: State) -> float | None:
        walls = window.list_walls(state.world) if message.link in state.world.cuts else []
        between = (wall - 9 * sign for wall in walls if (wall - y) * (to - wall) > 0)
        return min(between, key=lambda wall: abs(wall - y), default=None)

    if message.end > now.step:
        points = [(x, y), (stub, find_wall(now) or to - sign * 0.3 * window.gap)]
        return Arrow(message, points, "held up" if message.link in now.world.cuts else "in flight")
    if message.target is None:
        wall = find_wall(steps[message.end - steps[0].n].state)
        end = max(window.to_x(message.x), x + 40), wall or to - sign * LOSS_GAP * window.gap
        return Arrow(message, [(x, y), end], "lost")
    points = [(x, y), (window.to_x(message.target.x), to)]
    if (healed := message.healed) and (until := window.to_x(healed.x or 0)) > x:
        wall = find_wall(steps[healed.n - steps[0].n - 1].state)
        points[1:1] = [(min(stub, until), wall), (until, wall)] if wall else []
    return Arrow(message, points, "delivered")


def draw_arrow(arrow: Arrow) -> Iterator[Shape]:
    message, points, fate, emphasised = arrow
    colour, (tip, base) = message.hue or "message", arrow.find_head()
    faded = not emphasised and fate != "in flight"  # that is still part of the present
    dashes, width = "9 8" if fate in UNDER_WAY else "", 3.5 if emphasised else 2
    path = trace_line(*points[:-1], (base.real, base.imag))
    if message.late:
        yield Shape("late", path, "late", width=LATE_WIDTH)
    yield Shape(fate.replace(" ", "-"), path, colour, "", width, dashes, faded)
    if fate == "lost":
        yield Shape("loss", trace_cross(*points[-1], 10), "bad", width=5, faded=faded)
    else:
        barb = (tip - base) * 6j / HEAD_LENGTH
        head = trace_line(*((each.real, each.imag) for each in (tip, base + barb, base - barb)))
        fill = "paper" if fate in UNDER_WAY else colour
        yield Shape("head", head._replace(closed=True), colour, fill, width=2, faded=faded)
    if message.origin in ("forged", "edited"):
        x, y = points[0]
        diamond = trace_line((x - 13, y), (x, y - 13), (x + 13, y), (x, y + 13), closed=True)
        yield Shape("forgery", diamond, "bad", "paper", faded=faded)


def label_arrows(arrows: Iterable[Arrow], near: float, cited: Collection[int]) -> Iterator[Label]:
    """Give one label to equal arrows that start `near` each other, such as a broadcast's."""
    batches: dict[object, list[list[Arrow]]] = defaultdict(list)
    labelled = (a for a in arrows if not (a.message.sketched and a.fate == "delivered"))
    for arrow in sorted(labelled, key=lambda arrow: arrow.points[-2][0]):
        alike = batches[arrow.message.label, arrow.fate, arrow.emphasised, arrow.message.late]
        if not alike or arrow.points[-2][0] - alike[-1][0].points[-2][0] > near:
            alike.append([])
        alike[-1].append(arrow)
    for batch in (batch for alike in batches.values() for batch in alike):
        message, _, fate, emphasised = batch[0]
        rows = [*message.label]
        if fate != "delivered":
            number = f"event {message.end} " if message.end in cited else ""
            rows.append(line((number, "now"), (fate, "bad" if fate == "lost" else "dim")))
        rows[:0] = [line(("late", "now"))] if message.late else []
        segments = [(arrow.points[-2], arrow.points[-1]) for arrow in batch]
        spots = [
            Anchor(abs(t - 0.5) * 6 + 4 * abs(side), ax + (bx - ax) * t, ay + (by - ay) * t, side)
            for (ax, ay), (bx, by) in segments[:6]
            for t in (n / 12 for n in range(2, 12))
            for side in (0, 0.85, -0.85)
        ]
        tampered = message.origin or message.source.mode == "traitor"
        priority = 1 if tampered or message.late else 4
        least = 2 if message.origin or message.late else 1
        label = Label((message, fate), rows, spots, emphasised, priority, least, segments)
        content = len(message.label) + int(message.late)
        yield label._replace(border=message.hue or "message", content=content)
