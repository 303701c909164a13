"""Finds room for the labels of a diagram, so that none overlaps another.

Labels are placed greedily, the emphasised ones first. Each takes the cheapest of its spots, loses
its last rows if it must, and is dropped if it still finds no room. A label stays where it was on
the previous slide, unless an emphasised label needs that place, or it can make way for a new arrow.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from typing import NamedTuple

from playground.teaching.slides.diagram.layout import measure_label
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, SIZE
from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.prose import measure
from playground.teaching.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, line

Point = tuple[float, float]
Segment = tuple[Point, Point]

ROW_COST, CROSSING_COST, EVICTION_COST, LIFELINE_COST = 18, 3.5, 9, 5
"""What it costs to omit a row, and to cover another arrow, an earlier label or a lifeline."""


class Box(NamedTuple):
    left: float
    top: float
    right: float
    bottom: float

    @staticmethod
    def around(x: float, y: float, r: float) -> Box:
        return Box(x - r, y - r, x + r, y + r)

    def overlaps(self, other: Box) -> bool:
        return (
            self.left < other.right + 3
            and other.left < self.right + 3
            and self.top < other.bottom + 1
            and other.top < self.bottom + 1
        )

    def is_crossed(self, segment: Segment) -> bool:
        (ax, ay), (bx, by) = segment
        left, right = max(self.left, ax), min(self.right, bx)
        if left > right:
            return False
        ys = [ay + (by - ay) * (x - ax) / (bx - ax) for x in (left, right)] if bx > ax else [ay, by]
        return min(ys) < self.bottom and max(ys) > self.top


class Anchor(NamedTuple):
    """A point, and where a label's centre may lie from it, in halves of its width and height."""

    cost: float
    x: float
    y: float
    across: float = 0
    down: float = 0


class Label(NamedTuple):
    """Rows of text, of which `least` are needed, and the first `content` are not just a remark.

    A label on `arrows` has a border of their colour.
    """

    key: Hashable
    rows: Sequence[Line]
    spots: Sequence[Anchor]
    emphasised: bool
    priority: int
    least: int = 1
    arrows: Sequence[Segment] = ()
    border: str = ""
    content: int = 0

    def abridge(self, count: int) -> Sequence[Line]:
        *rows, last = self.rows[:count]
        return [*rows, line(*last, (" …", "dim")) if count < self.content else last]


class Surroundings(NamedTuple):
    """The area for labels, the marks that they never cover, and what they avoid if they can."""

    area: Box
    marks: list[Box]
    arrows: list[Segment]
    earlier: list[Segment]
    lifelines: Sequence[float]


class Placer:
    """Places the labels of one slide after another."""

    def __init__(self) -> None:
        self._boxes: dict[Hashable, Box] = {}

    def scroll(self, by: float) -> None:
        moved = self._boxes.items()
        self._boxes = {k: b._replace(left=b.left - by, right=b.right - by) for k, b in moved}

    def place(self, labels: Sequence[Label], scene: Surroundings) -> list[tuple[Label, Box]]:
        """Return the labels that found room, each with its box."""
        earlier = {each.key: self._boxes[each.key] for each in labels if each.key in self._boxes}
        placed, taken = [], [*scene.marks]

        def order(label: Label) -> tuple[int, ...]:
            return not label.emphasised, label.key not in earlier, label.priority

        for label in sorted(labels, key=order):
            box = earlier.pop(label.key, None)
            cut = box and box.bottom - box.top < ROW_HEIGHT * len(label.rows)
            if not box or (cut and label.emphasised) or not _is_free(box, scene, taken):
                box = _find_box(label, scene, taken, [*earlier.values()])
            elif is_in_the_way(label, box, scene):
                other = _find_box(label, scene, [*taken, *earlier.values()], [])
                box = other if other and not is_in_the_way(label, other, scene) else box
            if box:
                placed.append((label, box))
                taken.append(box)
        self._boxes = {label.key: box for label, box in placed}
        return placed


def is_in_the_way(label: Label, box: Box, scene: Surroundings) -> bool:
    """Check whether an earlier arrow's label lies on a new arrow, and would seem to be its own."""
    return bool(label.border) and not label.emphasised and any(map(box.is_crossed, scene.arrows))


def _is_free(box: Box, scene: Surroundings, taken: Sequence[Box]) -> bool:
    area = scene.area
    if box.left < area.left or box.right > area.right:
        return False
    return area.top <= box.top and box.bottom <= area.bottom and not any(map(box.overlaps, taken))


def _find_box(
    label: Label, scene: Surroundings, taken: list[Box], earlier: list[Box]
) -> Box | None:
    best, lowest = None, float("inf")
    others = [arrow for arrow in scene.arrows if arrow not in label.arrows]
    faint = [arrow for arrow in scene.earlier if label.border and arrow not in label.arrows]
    for count in range(len(label.rows), label.least - 1, -1):
        w, h = measure_label(label.abridge(count)) / 2, (ROW_HEIGHT * count + 4) / 2
        for spot in sorted(label.spots):
            cost = spot.cost + ROW_COST * (len(label.rows) - count)
            if cost >= lowest:
                break
            x, y = spot.x + spot.across * w, spot.y + spot.down * h
            box = Box(x - w, y - h, x + w, y + h)
            if _is_free(box, scene, taken):
                crossings = sum(map(box.is_crossed, others)) + sum(map(box.is_crossed, faint)) / 3
                cost += crossings * (CROSSING_COST if label.border else 2.5)
                cost += EVICTION_COST * sum(map(box.overlaps, earlier))
                cost += LIFELINE_COST * sum(abs(lane - y) < h + 4 for lane in scene.lifelines)
                if cost < lowest:
                    best, lowest = box, cost
    return best


def draw_label(label: Label, box: Box) -> Iterator[Element]:
    faded, height = not label.emphasised, box.bottom - box.top
    if label.border:
        plate = trace_box(box.left, box.top, box.right - box.left, height)
        yield Shape("label", plate, fill="paper")
        yield Shape("border", plate, label.border, width=1.5, faded=faded)
    for n, row in enumerate(label.abridge(round(height / ROW_HEIGHT))):
        length, top = measure(row, SIZE), round(box.top) + 2 + ROW_HEIGHT * n
        left = round((box.left + box.right - length) / 2)
        if not label.border:
            yield Shape("label", trace_box(left - 3, top, length + 6, ROW_HEIGHT), fill="paper")
        yield Text(left, top + 22, SIZE, row, centred=True, faded=faded)
