"""Finds room for the labels of a diagram, so that none overlaps another.

Labels are placed greedily, in the order given, and a placed one never moves. Each has a list of
spots. A spot is ruled out if the label would leave the figure, or cover an earlier label or a large
mark. Otherwise it has its own cost, plus a penalty for each lifeline, dot and arrow that it covers.
The label takes the cheapest. It may also leave out its last rows, at a high cost for each, and is
dropped if it finds no room even then.
"""

from collections.abc import Collection, Iterator, Sequence
from math import inf
from typing import NamedTuple

from playground.slides.diagram.wording import BASELINE, ROW_HEIGHT, SIZE, measure_label
from playground.slides.geometry import trace_box, trace_line
from playground.slides.prose import measure
from playground.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, line

Point = tuple[float, float]
Segment = tuple[Point, Point]

LIFELINE_COST = 5
DOT_COST = 14
"""What it costs to cover these. The spots of a label differ by up to about 12."""

HEAD_COST = 45
"""Without its head, an arrow has no direction and seems to end at the label."""

CROSSING_COST = 20
"""What it costs to cut an arrow with the text of an event: more than any spot around its dot."""

OTHER_MESSAGE_COST = 24
"""What it costs a message's label to lie on another message, which it then seems to describe. It
outweighs any choice among the label's own spots, and counts twice if the values differ."""

FAINT_SHARE = 0.4
"""The share of that cost if the other message is faint. An event's text crosses those for free."""

FURTHER_SHARE = 0.25
"""The share that counts for all arrows but the worst, as the first does most of the harm. Together
they add at most as much again: arrows that cost 48, 24 and 24 come to 48 + 12."""

TOUCH = 5
"""An arrow that passes a label's border as closely as this seems to carry it."""

LIFELINE_MARGIN = 4
DOT_MARGIN = 6
"""A label this close to a lifeline covers it. A message's label this close to a dot seems to be the
dot's."""

MIN_GAP_X = 3
MIN_GAP_Y = 1
"""The least visible gap between two boxes."""

PADDING_X = 3
PADDING_Y = 2
"""How far a text's backing extends to its sides, and a label's box above and below its rows."""

MARK_MARGIN = 3
"""The room around an event's mark that labels avoid."""

TIE_INDENT = 7
TIE_DEPTH = 18
"""The length of a tie's hook, and its depth in the row, which is that of the shaft of "→"."""

REACH = 1.2
"""No label extends further from its spot's point than this many times its width."""

ROW_COST = 200
"""What it costs to omit a row: more than what the row is likely to cover."""


class Box(NamedTuple):
    left: float
    top: float
    right: float
    bottom: float

    @staticmethod
    def around(x: float, y: float, r: float) -> Box:
        return Box(x - r, y - r, x + r, y + r)

    @property
    def centre(self) -> Point:
        return (self.left + self.right) / 2, (self.top + self.bottom) / 2

    def widen(self, by: float) -> Box:
        return Box(self.left - by, self.top - by, self.right + by, self.bottom + by)

    def overlaps(self, other: Box) -> bool:
        """Check whether two boxes overlap, or lack a visible gap."""
        return (
            self.left < other.right + MIN_GAP_X
            and other.left < self.right + MIN_GAP_X
            and self.top < other.bottom + MIN_GAP_Y
            and other.top < self.bottom + MIN_GAP_Y
        )

    def contains(self, other: Box) -> bool:
        is_within_width = self.left <= other.left and other.right <= self.right
        return is_within_width and self.top <= other.top and other.bottom <= self.bottom

    def is_crossed(self, segment: Segment) -> bool:
        """Check whether a segment, which runs from left to right, passes through the box."""
        (ax, ay), (bx, by) = segment
        if bx < self.left or ax > self.right:
            return False
        # These are the heights at the ends of its part between the box's sides.
        left_y = ay
        right_y = by
        if bx > ax:  # a vertical segment lies between them as a whole
            slope = (by - ay) / (bx - ax)
            left_y = ay + slope * (max(self.left, ax) - ax)
            right_y = ay + slope * (min(self.right, bx) - ax)
        return min(left_y, right_y) < self.bottom and max(left_y, right_y) > self.top


class Anchor(NamedTuple):
    """A spot for a label: a point, and the cost of choosing it.

    The label's centre lies `across` half widths right of the point, and `down` half heights below
    it. So with 1 and -1, its bottom left corner is at the point.
    """

    cost: float
    x: float
    y: float
    across: float = 0
    down: float = 0


class ArrowPiece(NamedTuple):
    """A straight piece of an arrow, with the `content` of its message."""

    segment: Segment
    content: object
    colour: str
    is_faint: bool


class Placeable(NamedTuple):
    """Rows of text, of which the first `least` are needed, and the spots where they may stand.

    Only the label of messages has a `border`, in their colour. It may lie on any arrow with one of
    its `contents`, since it describes that too. Only that of an output has a `foot`: the mark of
    its event, to which a line ties it.
    """

    rows: Sequence[Line]
    spots: Sequence[Anchor]
    least: int = 1
    contents: Collection[object] = ()
    border: str = ""
    foot: Box | None = None

    def abridge(self, count: int) -> Sequence[Line]:
        """Return the first rows, with an ellipsis if there are more."""
        *rows, last = self.rows[:count]
        if count < len(self.rows):
            last = line(*last, (" …", "dim"))
        return [*rows, last]


class Surroundings(NamedTuple):
    """What is already drawn in the `area` for labels.

    A label never covers the `marks`, such as crosses and rings. It covers the others only at a
    cost: events' dots, arrowheads, the lines of arrows, and the lifelines at these heights.
    """

    area: Box
    marks: list[Box]
    dots: list[Box]
    heads: list[Box]
    strokes: list[ArrowPiece]
    lifelines: Sequence[float]


def place_labels(labels: Sequence[Placeable], scene: Surroundings) -> list[tuple[Placeable, Box]]:
    """Return the labels that found room, each with its box."""
    placed = []
    taken = [*scene.marks]
    for label in labels:
        if not label.spots:
            continue
        if box := _find_box(label, _narrow(scene, label), taken):
            placed.append((label, box))
            taken += [box, *_list_tie(label, box)]
    return placed


def _list_tie(label: Placeable, box: Box) -> list[Box]:
    """Return the line between an output's label and its mark, unless these two touch."""
    if label.foot is None:
        return []
    top = min(box.bottom, label.foot.bottom) + MIN_GAP_Y
    bottom = max(box.top, label.foot.top) - MIN_GAP_Y
    x, _ = label.foot.centre
    return [Box(x, top, x, bottom)] if top < bottom else []


def _narrow(scene: Surroundings, label: Placeable) -> Surroundings:
    """Leave out the label's own arrows, and for speed whatever it cannot reach."""
    reach = REACH * measure_label(label.rows)
    left = min(spot.x for spot in label.spots) - reach
    right = max(spot.x for spot in label.spots) + reach

    def is_in_the_way(stroke: ArrowPiece) -> bool:
        (start, _), (end, _) = stroke.segment
        return start < right and end > left and _weigh_stroke(stroke, label) > 0

    margin = DOT_MARGIN if label.border else 0
    return scene._replace(
        dots=[dot.widen(margin) for dot in scene.dots if left < dot.left < right],
        heads=[head for head in scene.heads if left < head.left < right],
        strokes=[*filter(is_in_the_way, scene.strokes)],
    )


def _weigh_stroke(stroke: ArrowPiece, label: Placeable) -> float:
    """Return what it costs a label to lie on an arrow."""
    if not label.border:
        return 0 if stroke.is_faint else CROSSING_COST
    if stroke.content in label.contents:
        return 0
    cost = OTHER_MESSAGE_COST if stroke.colour == label.border else 2 * OTHER_MESSAGE_COST
    return FAINT_SHARE * cost if stroke.is_faint else cost


def _find_box(label: Placeable, scene: Surroundings, taken: Sequence[Box]) -> Box | None:
    """Return the cheapest free box for a label, trying it with fewer and fewer rows."""
    best = None
    lowest = inf
    spots = sorted(label.spots)
    for count in range(len(label.rows), label.least - 1, -1):
        half_width = measure_label(label.abridge(count)) / 2
        half_height = ROW_HEIGHT * count / 2 + PADDING_Y
        for spot in spots:
            cost = spot.cost + ROW_COST * (len(label.rows) - count)
            if cost >= lowest:  # the further spots cost even more
                break
            x = spot.x + spot.across * half_width
            y = spot.y + spot.down * half_height
            box = Box(x - half_width, y - half_height, x + half_width, y + half_height)
            parts = [box, *_list_tie(label, box)]
            if scene.area.contains(box) and not any(a.overlaps(b) for a in parts for b in taken):
                cost += _weigh_covered(box, label, scene, lowest - cost)
                if cost < lowest:
                    best = box
                    lowest = cost
    return best


def _weigh_covered(box: Box, label: Placeable, scene: Surroundings, limit: float) -> float:
    """Return the cost of what a box covers. Once that is over `limit`, it need not be exact."""
    top = box.top - LIFELINE_MARGIN
    bottom = box.bottom + LIFELINE_MARGIN
    cost: float = sum(LIFELINE_COST for y in scene.lifelines if top < y < bottom)
    cost += sum(DOT_COST for dot in scene.dots if box.overlaps(dot))
    cost += sum(HEAD_COST for head in scene.heads if box.overlaps(head))
    if cost >= limit:
        return cost
    outer = box.widen(TOUCH) if label.border else box
    crossed = [_weigh_stroke(s, label) for s in scene.strokes if outer.is_crossed(s.segment)]
    worst = max(crossed, default=0)
    further = min(FURTHER_SHARE * (sum(crossed) - worst), worst)
    return cost + worst + further


def draw_label(label: Placeable, box: Box) -> Iterator[Element]:
    height = box.bottom - box.top
    if label.border:
        plate = trace_box(box.left, box.top, box.right - box.left, height)
        yield Shape("label", plate, label.border, "paper", width=2)
    row_count = round(height / ROW_HEIGHT)  # as many as the box was made for, without its padding
    for n, row in enumerate(label.abridge(row_count)):
        length = measure(row, SIZE)
        top = round(box.top) + PADDING_Y + ROW_HEIGHT * n
        left = round(_find_row_start(label, box, length))
        if not label.border:
            backing = trace_box(left - PADDING_X, top, length + 2 * PADDING_X, ROW_HEIGHT)
            yield Shape("label", backing, fill="paper")
        yield Text(left, top + BASELINE, SIZE, row, centred=label.foot is None)
    if label.foot:
        yield _draw_tie(box, label.foot)


def _find_row_start(label: Placeable, box: Box, length: float) -> float:
    """Return where a row begins. It is centred, except that an output's is flush with its tie."""
    middle, _ = box.centre
    if label.foot is None:
        return middle - length / 2
    return box.left + TIE_INDENT if label.foot.left < middle else box.right - TIE_INDENT - length


def _draw_tie(box: Box, foot: Box) -> Shape:
    """Draw a line from the edge of an event's mark to the first row of its output's label."""
    x, y = foot.centre
    mark = foot.widen(-MARK_MARGIN)
    is_rightward = foot.left < box.centre[0]
    end = box.left + TIE_INDENT if is_rightward else box.right - TIE_INDENT
    if box.top < y < box.bottom:  # the label lies on the lifeline
        outline = trace_line((mark.right if is_rightward else mark.left, y), (end, y))
    else:
        row = box.top + PADDING_Y + TIE_DEPTH
        outline = trace_line((x, mark.bottom if row > y else mark.top), (x, row), (end, row))
    return Shape("tie", outline, "good")
