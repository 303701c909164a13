"""Marks a repetition: each attempt has a heading, such as its ballot, and every other is shaded."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.slides.diagram.events import Transfer
from playground.slides.diagram.lifelines import Window
from playground.slides.diagram.placement import Anchor, Box, Placeable
from playground.slides.diagram.spots import BOTTOM_COST
from playground.slides.diagram.wording import PART_WIDTH, SIZE
from playground.slides.geometry import trace_box
from playground.slides.prose import shorten
from playground.slides.slide import Shape
from playground.text.styled_text import line

LEAD = 10
"""How far before its first event an attempt begins, so that the dot lies inside."""

MIN_WIDTH = 60
"""Attempts that begin closer together are concurrent, and no sequence."""

CORNER_RADIUS = 12


class AttemptSpan(NamedTuple):
    """The part of a figure from the message `first` to the beginning of the next attempt."""

    first: Transfer
    left: float
    right: float


def list_attempts(firsts: Sequence[Transfer], window: Window) -> list[AttemptSpan]:
    """Return the attempts that begin with these messages, if one clearly follows the other."""
    area = window.area
    edges = [max(window.locate(first.source) - LEAD, area.left) for first in firsts]
    edges.append(window.layout.end)
    attempts = [AttemptSpan(first, edges[n], edges[n + 1]) for n, first in enumerate(firsts)]
    is_sequence = all(each.right - each.left >= MIN_WIDTH for each in attempts)
    has_gap = any(each.steps for each in window.layout.breaks)  # one at the start has no steps
    return attempts if is_sequence and not has_gap else []


def shade_attempts(attempts: Sequence[AttemptSpan], area: Box) -> Iterator[Shape]:
    for _, left, right in attempts[1::2]:
        band = trace_box(left, area.top, right - left, area.bottom - area.top, CORNER_RADIUS)
        yield Shape("attempt", band, fill="card")


def label_attempts(attempts: Sequence[AttemptSpan], area: Box) -> Iterator[Placeable]:
    for first, left, right in attempts:
        heading = shorten(line((first.parts[0], first.hue or "strong")), SIZE, PART_WIDTH)
        middle = (left + right) / 2
        # The heading prefers the middle of the top edge, then a quarter of its width to either
        # side, and last the bottom edge. An anchor has a cost, a point, and the offset of the
        # label's centre from it, in half widths to the right and half heights down.
        spots = [Anchor(abs(across), middle, area.top, across, 1) for across in (0, 0.5, -0.5)]
        yield Placeable([heading], [*spots, Anchor(BOTTOM_COST, middle, area.bottom, 0, -1)])
