"""Chooses the figures of a comparison's step: diagrams of some lanes, or the overview of all.

A `Standing` has all lanes at one step. The featured lanes, which the step chooses or names, get
diagrams, two side by side if they fit. Two lanes that a node cannot tell apart (`alike`) are shown
as whole runs. While `asking`, a question is open, and no figure may give its answer away.

A step may choose figures by name (`frame.figures`), and the overview or its own lanes
(`frame.choice`). A standing `is_split` if a lane is partitioned now,
and `has_partition` if one is at any time.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from math import ceil

from playground.catalog.scenario import FigureName
from playground.slides import lane_pair
from playground.slides.frames import Frame, LaneChoice
from playground.slides.lane_overview import MAX_LANES, draw_overview
from playground.slides.long_runs import is_long_run
from playground.slides.shots import Shot, has_diagram, shoot
from playground.slides.snapshots import Snapshot
from playground.teaching.compare.overview.rows import describe_lane
from playground.teaching.compare.overview.standing import Standing
from playground.text.styled_text import Line


def shoot_lanes(frame: Frame, runs: Sequence[Snapshot], asking: bool) -> list[Shot]:
    """Return the figures of the featured lanes, and then the overview if it adds anything."""
    assert frame.standing
    standing = frame.standing.pause() if asking else frame.standing
    shown = frame._replace(runs=[*runs], standing=standing)
    featured = _choose_featured(frame, standing)
    shots = [*_shoot_featured(shown, featured, asking)]
    is_due = not frame.figures and _needs_overview(frame.choice, standing, featured)
    if not shots or frame.choice.is_chosen or is_due:
        shots += _shoot_overview(standing, asking)
    return shots


def shoot_last_lanes(frame: Frame) -> list[Shot]:
    """Return the figures of a conclusion.

    Stores in a partition get the overview of their last partition, where they differ most. Alike
    lanes stay side by side unless they are too long together. So do the lanes of a comparison of
    two if the last step has featured both, and `_shoot_pair` allows it. Any other gets its
    overview.
    """
    assert frame.standing
    standing = frame.standing
    featured = _choose_featured(frame, standing)
    if standing.is_about_cap:
        split = next((each for each in standing.walk_back() if each.is_split), standing)
        return _shoot_settled(split, "" if split is standing else "during the partition")
    names = [name for name in frame.figures if name != "none"]
    is_pair = frame.choice.alike or len(featured) == len(standing.lanes) == 2
    are_whole = frame.choice.alike or "run" in names
    is_too_long = are_whole and is_long_run(*(frame.runs[n] for n in featured))
    if is_pair and not is_too_long and (pair := _shoot_pair(frame, featured, names, asking=False)):
        return [pair]
    return _shoot_settled(standing, caption="")


def _shoot_settled(standing: Standing, caption: str) -> list[Shot]:
    """Return an overview in which nothing is marked as just changed."""
    return [*_shoot_overview(standing.settle(), asking=False, caption=caption)]


def _shoot_featured(frame: Frame, featured: Sequence[int], asking: bool) -> Iterator[Shot]:
    """Yield a figure for each two lanes, or for each one where two do not fit."""
    names = frame.figures
    for first in range(0, len(featured), 2):
        lanes = featured[first : first + 2]
        if pair := _shoot_pair(frame, lanes, names, asking):
            yield pair
        else:
            yield from (shot for n in lanes for shot in shoot(frame.runs[n], names, asking))


def _shoot_pair(
    frame: Frame, lanes: Sequence[int], names: Sequence[FigureName], asking: bool
) -> Shot | None:
    """Return one figure with two lanes side by side, or None if they need a slide each.

    Both lanes must have a diagram. The `names` of the figures that the step chooses then decide:

        no name      if `alike`, the whole runs, or the present step if one is too long;
                     for other lanes, as for "diagram"
        "run"        the whole runs
        "diagram"    the present step, if each lane fits half a slide
        any others   None
    """
    runs = [frame.runs[n] for n in lanes]
    are_diagrams = [*names] in ([], ["diagram"], ["run"]) and all(map(has_diagram, runs))
    if len(runs) != 2 or not are_diagrams:
        return None
    are_alike = bool(frame.choice.alike) and "diagram" not in names
    if "run" in names or (are_alike and not any(map(is_long_run, runs))):
        return _shoot_runs(frame, lanes, asking)
    if not (are_alike or all(map(lane_pair.fits_half, runs))):
        return None
    headings = _write_headings(frame, lanes, asking)
    return Shot(partial(lane_pair.draw_steps, runs, headings, asking))


def _shoot_runs(frame: Frame, pair: Sequence[int], asking: bool) -> Shot:
    """Show two whole runs. A question may be about the node that cannot tell them apart."""
    runs = [frame.runs[n] for n in pair]
    marked = lane_pair.find_blind_nodes(*runs) if frame.choice.alike and not asking else []
    headings = _write_headings(frame, pair, asking)
    return Shot(partial(lane_pair.draw_runs, runs, headings, marked))


def _write_headings(frame: Frame, pair: Sequence[int], asking: bool) -> list[Line]:
    assert frame.standing
    rows = (describe_lane(frame.standing, n, asking) for n in pair)
    return [lane_pair.write_heading(row.number, row.name, row.marks[:1]) for row in rows]


def _choose_featured(frame: Frame, standing: Standing) -> Sequence[int]:
    """Return the lanes that get figures of their own.

    The sides of a partition explain more than a diagram of a lane that the narration just names.
    """
    if frame.figures:
        return frame.featured
    is_asked_for = frame.choice.has_own_lanes or frame.choice.alike
    if frame.choice.is_chosen or (standing.has_partition and not is_asked_for):
        return ()
    return frame.featured


def _needs_overview(choice: LaneChoice, standing: Standing, featured: Sequence[int]) -> bool:
    """Return whether the overview has to follow the diagrams of the `featured` lanes.

    It does for a partition, and for a new failure in another lane. It also does if the step's key
    `lanes` leaves some out, since that key only adds slides.
    """
    others = [n for n in range(len(standing.lanes)) if n not in featured]
    if others and choice.has_own_lanes and not choice.alike:
        return True
    fails = any(len(standing.lanes[n].failures) > len(standing.recall_failures(n)) for n in others)
    return fails or standing.is_split


def _shoot_overview(standing: Standing, asking: bool, caption: str = "") -> Iterator[Shot]:
    """Yield the overview, divided evenly among as few slides as hold its rows."""
    rows = [describe_lane(standing, n, asking) for n in range(len(standing.lanes))]
    rows = [row for row in rows if not row.is_empty] or rows
    slides = ceil(len(rows) / MAX_LANES)
    for n in range(slides):
        own = rows[n * len(rows) // slides : (n + 1) * len(rows) // slides]
        yield Shot(partial(draw_overview, own, caption))
