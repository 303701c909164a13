"""Chooses the figures that show a run at a step of its script."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from playground.catalog.scenario import FigureName
from playground.protocol.pictures import Network, Timeline
from playground.teaching.slides import figures
from playground.teaching.slides.diagram.summary import Focus, list_messages
from playground.teaching.slides.diagram.traffic import MAX_TRACEABLE_ARROWS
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
    words = run.track.beats[run.beat].words if asking else run.words
    chosen = [name for name in names if name != "none"]
    for name in chosen or _choose_figures(run):
        if name == "picture" and run.session.protocol.pictures:
            yield Shot(partial(figures.draw_picture, run, unjudged=asking), run)
        elif name == "stage" or not has_diagram(run):
            yield Shot(partial(draw_stage, run, is_only_figure=not has_diagram(run)), run)
        elif name == "run":
            yield Shot(partial(draw_run, run, words=words), run)
        else:
            yield _shoot_diagram(run, asking, words)


def _choose_figures(run: Snapshot) -> Sequence[FigureName]:
    """Choose the diagram of the step, unless that cannot explain it.

    A network or a given state needs the protocol's picture before anything has happened. So does
    an exchange that was too dense for its arrows to be traced. A livelock is a repetition, which
    only the whole run shows.
    """
    if not run.state.step:
        is_given = run.state.world.rules.given
        telling = (is_given or isinstance(now, Network) for now, _ in figures.list_pictures(run))
        return ["picture"] if any(telling) else ["diagram"]
    is_still = run.state.step == run.before.step
    if any(row.word == "livelock" and (is_still or row not in run.known) for row in run.verdicts):
        return ["run"]
    if has_diagram(run) and _count_arrows(run) > MAX_TRACEABLE_ARROWS:
        pictures = figures.list_pictures(run)
        if any(now != then and not isinstance(now, Timeline) for now, then in pictures):
            return ["diagram", "picture"]
    return ["diagram"]


def _count_arrows(run: Snapshot) -> int:
    diagram = run.track.diagram
    page = diagram.pages[run.beat]
    return 0 if page.is_still else len(list_messages(diagram.list_steps(page)))


def _shoot_diagram(run: Snapshot, asking: bool, words: frozenset[str]) -> Shot:
    diagram = run.track.diagram
    focus = Focus(is_question=asking, violations=run.violating_steps, words=words)
    return Shot(partial(diagram.draw, diagram.pages[run.beat], focus=focus), run)
