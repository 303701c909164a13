"""Where the label of an output stands. A line ties it to its event, and it never slides sideways.

    ──○───○───●─────────────────────✕ · · · ·        ──●──────────────────✕ · · · ·
              └→ Returned 10                               → Delivered m ─┘

The label begins at its event, and ends before the node's next timeout or crash, since it would
seem to be the result of that. If there is no such room, as when the node crashes in the same event,
the label ends at its event instead, and begins after the previous one. `positions` makes room for
it. A label that finds none is left out: it would mislead in any other place.
"""

from collections.abc import Iterator, Sequence
from math import inf

from playground.session.verbs import StepVerb
from playground.slides.diagram.captions import Caption
from playground.slides.diagram.events import NodeEvent
from playground.slides.diagram.lifelines import Window
from playground.slides.diagram.placement import Anchor, Box, Placeable
from playground.slides.diagram.positions import TIGHT_GAP
from playground.slides.diagram.spots import (
    EXTRA_SIDE_DISTANCE,
    FURTHER_OUT,
    FURTHER_OUT_COST,
    MARK_DISTANCE,
    ON_LIFELINE_COST,
    WRONG_SIDE_COST,
)
from playground.slides.diagram.wording import ROW_HEIGHT

DISTANCES = ((0, 0), (FURTHER_OUT, FURTHER_OUT_COST), (ROW_HEIGHT + 6, 12))
"""How much further from its mark a label may stand, and the cost. The last clears another label."""

DISPLACING_COST = 24
"""For standing above an event whose cause belongs there. That beats cutting two arrows, not one."""

LEFTWARD_COST = 150
"""A label reads best from its event on, so it covers arrows rather than turn to the left."""


def label_output(
    event: NodeEvent, caption: Caption, radius: int, drawn: Sequence[NodeEvent], window: Window
) -> Placeable:
    """Return the label of an event's outputs. `radius` is its mark's, among the `drawn` events."""
    x = window.locate(event)
    y = window.ys[event.pid]
    own = [each for each in drawn if each.pid == event.pid]
    previous = max((window.locate(each) for each in own if each.n < event.n), default=-inf)
    following = min((window.locate(each) for each in own if each.n > event.n), default=inf)
    barriers = (each for each in own if each.n > event.n and each.ends_output_label)
    limit = x if event.mode == "down" else min(map(window.locate, barriers), default=inf)

    sides = []  # each as its `across`, its cost, and the length of lifeline without events there
    if x + caption.width <= limit:
        sides.append((1, 0, following - x))
    if x - caption.width >= previous and event.verb is not StepVerb.RECOVER:  # it was down there
        sides.append((-1, LEFTWARD_COST, x - previous))
    spots = []
    nearest = radius + MARK_DISTANCE
    beside = nearest + EXTRA_SIDE_DISTANCE
    on_lifeline = 0 if window.gap < TIGHT_GAP else ON_LIFELINE_COST
    for across, side_cost, free in sides:
        for cost, distance, down in _list_heights(event, caption, nearest, window):
            spots.append(Anchor(side_cost + cost, x, y + down * distance, across, down))
        if 2 * beside + caption.width <= free:
            spots.append(Anchor(side_cost + on_lifeline, x + across * beside, y, across))
    return Placeable(caption.rows, spots, caption.least, foot=Box.around(x, y, radius))


def _list_heights(
    event: NodeEvent, caption: Caption, nearest: int, window: Window
) -> Iterator[tuple[float, int, int]]:
    """Yield the cost, distance and `down` of each place that is short of the next lifeline."""
    y = window.ys[event.pid]
    has_cause = any(c.place == "above" and event in c.subjects for c in window.layout.captions)
    for down, side_cost in ((1, 0), (-1, DISPLACING_COST if has_cause else WRONG_SIDE_COST)):
        has_neighbour = any((other - y) * down > 0 for other in window.ys.values())
        for further, cost in DISTANCES:
            distance = nearest + further
            if not has_neighbour or distance + len(caption.rows) * ROW_HEIGHT < window.gap:
                yield side_cost + cost, distance, down
