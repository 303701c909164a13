"""The spots that a label may take, each with a cost that says how much less natural it is.

The best spot of most labels costs 0. `placement` adds the cost of what a label would cover there,
so the numbers here say how far a label will move to avoid something. They are a matter of taste.

A spot is a point and a shift of the label from it. `across` and `down` are 0 for a label that is
centred on the point, and 1 for one that lies wholly to its right, or below it.
"""

from collections.abc import Iterator, Sequence

from playground.slides.diagram.arrows import Arrow
from playground.slides.diagram.captions import Caption
from playground.slides.diagram.lifelines import Window
from playground.slides.diagram.placement import Anchor, Box, Point
from playground.slides.diagram.positions import TIGHT_GAP
from playground.slides.diagram.wording import ROW_HEIGHT

MAX_LABELLED_ARROWS = 8
"""How many of some equal arrows are tried for their label."""

UNNAMED_COST = 14
UNARRIVED_COST = 8
"""The label of equal messages belongs on one that the words name, and that has arrived."""

ARROW_SHARES = [n / 14 for n in range(2, 13)]
"""The points of an arrow that are tried, as shares of its length. They leave its ends free."""

OFF_MIDDLE_COST = 6
"""For each whole length of an arrow from its middle."""

ARROW_SIDES = (
    (0, 0, 0),  # centred on the point
    *((4, across, 0) for across in (0.85, -0.85)),  # to its right or left
    *((5, 0, down) for down in (0.8, -0.8)),  # below or above it
    *((8, across, down) for across in (0.95, -0.95) for down in (0.9, -0.9)),  # diagonally
)
"""The spots around one point of an arrow, each as (extra cost, `across`, `down`)."""

CROSS_DISTANCE_X = 16
CROSS_DISTANCE_Y = 14
"""From the centre of a lost message's cross to its label."""

FLUSH = 0.95
"""The `across` of a label that begins at its point."""

GLOBAL_SHIFTS = (0, 0.5, -0.5, FLUSH, -FLUSH)
EVENT_SHIFTS = (*GLOBAL_SHIFTS, 1.1, -1.1, 1.3, -1.3)
"""The values of `across` that are tried for the label of a vertical line, and of an event."""

TOP_COST = 2
BOTTOM_COST = 9
"""At the two ends of a vertical line."""

ON_LIFELINE_COST = 9  # an event's label lies on the lifeline, although there is room beside that
WRONG_SIDE_COST = 5  # it lies below its event and belongs above, or the reverse
SHIFT_COST = 4  # for each half of its width that it is shifted sideways

MARK_DISTANCE = 2
EXTRA_SIDE_DISTANCE = 3
"""The pixels between an event's mark and its label, and the further ones if that is beside it."""

FURTHER_OUT = 14
FURTHER_OUT_COST = 3.5
"""A label may stand so many pixels further from its event, to clear an arrowhead."""

OWN_GAP_SHARE = 0.6
"""A label whose middle is further from its lifeline would seem to be the neighbour's."""


def list_spots_along(arrows: Sequence[Arrow], caption: Caption) -> list[Anchor]:
    """Return the spots for the caption of equal messages. The cheapest are in an arrow's middle."""
    spots = []
    best = sorted(arrows, key=lambda arrow: _weigh_arrow(arrow, caption))[:MAX_LABELLED_ARROWS]
    for arrow in best:
        arrow_cost = _weigh_arrow(arrow, caption)
        (ax, ay), (bx, by) = arrow.points[-2:]
        for share in ARROW_SHARES:
            x = ax + (bx - ax) * share
            y = ay + (by - ay) * share
            cost = arrow_cost + abs(share - 0.5) * OFF_MIDDLE_COST
            spots += [Anchor(cost + more, x, y, across, down) for more, across, down in ARROW_SIDES]
    return spots


def _weigh_arrow(arrow: Arrow, caption: Caption) -> float:
    cost = 0 if arrow.outcome == "delivered" else UNARRIVED_COST
    return cost if arrow.message in caption.favoured else cost + UNNAMED_COST


def list_loss_spots(cross: Point) -> list[Anchor]:
    """Return the spots around the cross of a lost message. Its arrow comes from the left."""
    x, y = cross
    return [
        Anchor(0, x + CROSS_DISTANCE_X, y, across=1),
        Anchor(2, x, y + CROSS_DISTANCE_Y, down=1),
        Anchor(2, x, y - CROSS_DISTANCE_Y, down=-1),
        Anchor(3, x - CROSS_DISTANCE_X, y, across=-1),
    ]


def list_global_spots(x: float, area: Box) -> list[Anchor]:
    """Return the spots at the top and the bottom of a vertical line."""
    at_top = [Anchor(TOP_COST + abs(shift), x, area.top, shift, 1) for shift in GLOBAL_SHIFTS]
    at_bottom = [
        Anchor(BOTTOM_COST + abs(shift), x, area.bottom, shift, -1) for shift in GLOBAL_SHIFTS
    ]
    return at_top + at_bottom


def list_cut_spots(x: float, area: Box, is_at_start: bool) -> list[Anchor]:
    """Return the spots for the cuts that hold from `x` on.

    The top left corner is best if they hold from the start, and then the bottom at `x`. The top at
    `x`, which the label of a vertical line prefers, costs more.
    """
    corner = [Anchor(0, area.left, area.top, 1, 1)] if is_at_start else []
    at_bottom = [Anchor(1, x, area.bottom, across, -1) for across in (1, 0, -1)]
    return [*corner, *at_bottom, *list_global_spots(x, area)]


def list_spots_around(
    dot: Point, radius: int, caption: Caption, window: Window, is_rightward: bool
) -> list[Anchor]:
    """Return the spots around an event's mark. A label that `is_rightward` should begin there."""
    x, y = dot
    best_down = -1 if caption.place == "above" else 1
    best_across = best_down  # on the lifeline, left stands in for above, and right for below
    nearest = radius + MARK_DISTANCE
    beside = nearest + EXTRA_SIDE_DISTANCE
    on_lifeline = 0 if window.gap < TIGHT_GAP else ON_LIFELINE_COST
    spots = [
        Anchor(on_lifeline, x + best_across * beside, y, across=best_across),
        Anchor(on_lifeline + 1, x - best_across * beside, y, across=-best_across),
    ]
    best_shift = FLUSH if is_rightward else 0
    for down in (-1, 1):
        side_cost = 0 if down == best_down else WRONG_SIDE_COST
        for distance, distance_cost in _list_distances(nearest, y, down, caption, window):
            for shift in EVENT_SHIFTS:
                cost = side_cost + distance_cost + SHIFT_COST * abs(shift - best_shift)
                spots.append(Anchor(cost, x, y + down * distance, shift, down))
    return spots


def _list_distances(
    nearest: int, y: float, down: int, caption: Caption, window: Window
) -> Iterator[tuple[int, float]]:
    """Yield how far above or below the lifeline at `y` a caption may stand, with the cost."""
    has_neighbour = any((other - y) * down > 0 for other in window.ys.values())
    half_height = len(caption.rows) * ROW_HEIGHT / 2
    for distance, cost in ((nearest, 0), (nearest + FURTHER_OUT, FURTHER_OUT_COST)):
        if not has_neighbour or distance + half_height < OWN_GAP_SHARE * window.gap:
            yield distance, cost
