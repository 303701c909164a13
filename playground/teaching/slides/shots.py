"""Chooses the figures that show a run at a step of its script."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from playground.catalog.scenario import FigureName
from playground.protocol.pictures import Network, Timeline
from playground.teaching.slides import figures
from playground.teaching.slides.diagram.drawing import Diagram, Focus
from playground.teaching.slides.run_figure import draw_run
from playground.teaching.slides.slide import Figure
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.stage import draw_stage

MAX_LIFELINES = 12
"""The most nodes in a diagram. A larger run is shown on the stage."""


class Shot(NamedTuple):
    """A figure that still needs its top and bottom, and the run that it shows, if just one."""

    draw: Callable[[int, int], Figure]
    run: Snapshot | None = None


def has_diagram(run: Snapshot) -> bool:
    return len(run.track.lanes) <= MAX_LIFELINES


def shoot(run: Snapshot, names: Sequence[FigureName], asking: bool) -> Iterator[Shot]:
    """Yield the figures with these names, or else those that suit the step."""
    for name in names or _choose_figures(run):
        if name == "picture" and run.session.protocol.pictures:
            yield Shot(partial(figures.draw_picture, run, unjudged=asking), run)
        elif name == "stage" or not has_diagram(run):
            yield Shot(partial(draw_stage, run), run)
        elif name == "run":
            yield Shot(partial(draw_run, run), run)
        else:
            yield from _shoot_diagram(run, run.track.diagram, asking)


def _choose_figures(run: Snapshot) -> Sequence[FigureName]:
    """Choose the diagram of the step, unless that cannot explain it.

    A network or a given state needs the protocol's picture before anything has happened. So does
    an exchange that was too dense for any arrow to be drawn. A livelock is a repetition, which
    only the whole run shows.
    """
    if not run.state.step:
        is_given = run.state.world.rules.given
        telling = (is_given or isinstance(now, Network) for now, _ in figures.list_pictures(run))
        return ["picture"] if any(telling) else ["diagram"]
    if any(row.word == "livelock" and row not in run.known for row in run.verdicts):
        return ["run"]
    pages = run.track.diagram.pages[run.beat] if has_diagram(run) else []
    if pages and pages[-1].remarks and not any(page.arrows for page in pages):
        pictures = figures.list_pictures(run)
        if any(now != then and not isinstance(now, Timeline) for now, then in pictures):
            return ["diagram", "picture"]
    return ["diagram"]


def _shoot_diagram(run: Snapshot, diagram: Diagram, asking: bool) -> Iterator[Shot]:
    """Yield the pages of a step. Only the last has the verdicts that hold at the step's end."""
    pages = diagram.pages[run.beat]
    for page in pages:
        is_last = page is pages[-1]
        reached = diagram.steps[page.steps.stop - 1].n
        violated = [row for row in run.verdicts if row.word == "violated" and row.step <= reached]
        shown = run if is_last else run._replace(verdicts=violated, outside=())
        judged = max((row.step for row in shown.verdicts), default=0)
        focus = Focus(in_flight=asking and is_last, judged=judged)
        yield Shot(partial(diagram.draw, page, focus=focus), shown)
