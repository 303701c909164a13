"""Chooses the figures of a comparison's step: diagrams of some lanes, or the overview of all."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from playground.teaching.slides.frames import Frame
from playground.teaching.slides.lane_overview import MAX_LANES, draw_overview
from playground.teaching.slides.lane_rows import describe_lane
from playground.teaching.slides.lane_standing import Standing
from playground.teaching.slides.shots import Shot, shoot
from playground.teaching.slides.snapshots import Snapshot


def shoot_lanes(frame: Frame, runs: Sequence[Snapshot], asking: bool) -> list[Shot]:
    """Return the figures of the featured lanes, and then the overview if it adds anything."""
    assert frame.standing
    lanes = [lane._replace(run=run) for lane, run in zip(frame.standing.lanes, runs, strict=True)]
    standing = frame.standing._replace(lanes=lanes)
    featured = _choose_featured(frame, standing)
    shots = [shot for n in featured for shot in shoot(runs[n], frame.figures, asking)]
    if not shots or standing.is_chosen or (not frame.figures and _has_news(standing, featured)):
        shots += _shoot_overview(standing, asking)
    return shots


def shoot_last_lanes(frame: Frame) -> list[Shot]:
    """Return the figures of a conclusion. Stores differ most in their last partition."""
    assert frame.standing
    standing = frame.standing
    caption = ""
    if standing.is_about_cap:
        split = (each for each in standing.walk_back() if any(n.is_split for n in each.lanes))
        standing = next(split, standing)
        caption = "" if standing is frame.standing else "during the partition"
    settled = [
        lane._replace(run=lane.run._replace(before=lane.run.state)) for lane in standing.lanes
    ]
    return [*_shoot_overview(standing._replace(lanes=settled), False, caption)]


def _choose_featured(frame: Frame, standing: Standing) -> Sequence[int]:
    """Return the lanes that get figures of their own.

    The sides of a partition explain more than a diagram of a lane that the narration just names.
    """
    if frame.figures:
        return frame.featured
    if standing.is_chosen or (standing.has_partition and not standing.has_own_lanes):
        return ()
    return frame.featured


def _has_news(standing: Standing, featured: Sequence[int]) -> bool:
    """Return whether there is a partition to show, or a new failure in a lane without a figure."""
    others = [n for n in range(len(standing.lanes)) if n not in featured]
    fails = any(standing.lanes[n].failures != standing.recall_failures(n) for n in others)
    return fails or any(lane.is_split for lane in standing.lanes)


def _shoot_overview(standing: Standing, asking: bool, caption: str = "") -> Iterator[Shot]:
    rows = [describe_lane(standing, n, asking) for n in range(len(standing.lanes))]
    rows = [row for row in rows if not row.is_empty] or rows
    slides = -(-len(rows) // MAX_LANES)
    for n in range(slides):
        own = rows[n * len(rows) // slides : (n + 1) * len(rows) // slides]
        yield Shot(partial(draw_overview, own, caption))
