"""Chooses the figures of a comparison's step."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from playground.teaching.slides.frames import Frame
from playground.teaching.slides.lane_overview import MAX_COLUMNS, draw_overview
from playground.teaching.slides.shots import Shot, shoot
from playground.teaching.slides.snapshots import Snapshot


def shoot_lanes(frame: Frame, runs: Sequence[Snapshot], asking: bool) -> list[Shot]:
    """Return the figures of the featured lanes, and then the overview of all."""
    shots = [shot for n in frame.featured for shot in shoot(runs[n], frame.figures, asking)]
    slides = -(-len(runs) // MAX_COLUMNS)
    for n in range(slides):
        lanes = range(n * len(runs) // slides, (n + 1) * len(runs) // slides)
        shots.append(Shot(partial(draw_overview, runs, () if asking else frame.table, lanes)))
    return shots


def shoot_last_lanes(frame: Frame) -> Shot:
    """Return the figure of a comparison's conclusion."""
    return shoot_lanes(frame, frame.runs, asking=False)[-1]
