"""Chooses the figures that show a run at a step of its script.

A figure's height depends on the text below it, so it is chosen first, as a *shot*, and drawn later.
While `asking`, a question is open, and the figure must not give its answer away.

A `run` is a snapshot after one step of the script, and `run.before` the state before that step. Its
`track` is the whole path, which has the diagram, and `run.beat` is the index of the step's page in
it.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import NamedTuple

from playground.catalog.scenario import FigureName
from playground.protocol.pictures import Network, Timeline
from playground.slides import figures
from playground.slides.diagram.summary import Focus, list_messages
from playground.slides.long_runs import find_notable_picture, is_long_run, is_too_long
from playground.slides.run_figure import draw_run
from playground.slides.slide import Painter
from playground.slides.snapshots import Snapshot
from playground.slides.stage import draw_stage

MAX_LIFELINES = 12
"""The most nodes in a diagram. A larger run is shown on the stage."""

MAX_TRACEABLE_ARROWS = 80
"""A step with more arrows also gets a slide of the protocol's picture."""


class Shot(NamedTuple):
    """A figure that still needs its top and bottom, and the run that it shows, if just one."""

    draw: Painter
    run: Snapshot | None = None


def has_diagram(run: Snapshot) -> bool:
    return len(run.track.lifelines) <= MAX_LIFELINES


def shoot(run: Snapshot, names: Sequence[FigureName], asking: bool) -> Iterator[Shot]:
    """Yield the figures with these names, or else those that suit the step."""
    words = run.track.beats[run.beat].words if asking else run.words
    chosen = [name for name in names if name != "none"]
    if not chosen and not asking and (picture := _find_livelock_picture(run, words)):
        yield Shot(picture, run)
        return
    for name in chosen or _choose_figures(run, asking):
        if name == "picture" and run.session.protocol.pictures:
            yield Shot(partial(figures.draw_picture, run, unjudged=asking), run)
        elif name == "stage" or not has_diagram(run):
            yield Shot(partial(draw_stage, run, is_only_figure=not has_diagram(run)), run)
        elif name == "run":
            yield Shot(partial(draw_run, run, words=words), run)
        else:
            yield _shoot_diagram(run, asking, words)


def _choose_figures(run: Snapshot, asking: bool) -> Sequence[FigureName]:
    """Choose the figures of a step that names none: its diagram, unless that cannot explain it."""
    if not run.state.step:
        return ["picture"] if _sets_scene(run) else ["diagram"]
    if not has_diagram(run):
        return ["stage"]
    is_livelock = _is_about_livelock(run)
    if is_livelock and not is_long_run(run):  # a repetition, which only the whole run shows
        return ["run"]
    is_result = _is_long_summary(run)
    if not is_livelock and _count_arrows(run) > MAX_TRACEABLE_ARROWS and _has_picture_changed(run):
        return ["stage" if is_result else "diagram", "picture"]
    if not is_result:
        return ["diagram"]
    # A picture says more than the nodes' cards, and so it may answer a question.
    return ["picture"] if not asking and _has_picture_changed(run) else ["stage"]


def _find_livelock_picture(run: Snapshot, words: frozenset[str]) -> Painter | None:
    """Return a picture of a livelock whose run is too long to draw."""
    is_needed = has_diagram(run) and _is_about_livelock(run) and is_long_run(run)
    return find_notable_picture(run, words) if is_needed else None


def _is_long_summary(run: Snapshot) -> bool:
    """Check whether a step's diagram would be that of a `summary` with too many arrows.

    A step without events would show the diagram of the last one that had some.
    """
    diagram = run.track.diagram
    page = next(each for each in reversed(diagram.pages[: run.beat + 1]) if not each.is_still)
    return page.beat.is_summary and is_too_long(diagram.list_steps(page))


def _sets_scene(run: Snapshot) -> bool:
    """Check whether a picture shows a network or a given state, before anything has happened."""
    is_given = run.state.world.rules.given
    return any(is_given or isinstance(now, Network) for now, _ in figures.list_pictures(run))


def _is_about_livelock(run: Snapshot) -> bool:
    """Check whether a step finds a livelock, or only comments on one."""
    is_still = run.state.step == run.before.step
    livelocks = (row for row in run.verdicts if row.word == "livelock")
    # The `known` verdicts are those that the previous step has shown too.
    return any(is_still or row not in run.known for row in livelocks)


def _has_picture_changed(run: Snapshot) -> bool:
    """A timeline does not count, since it shows no state."""
    pictures = figures.list_pictures(run)
    return any(now != then and not isinstance(now, Timeline) for now, then in pictures)


def _count_arrows(run: Snapshot) -> int:
    diagram = run.track.diagram
    page = diagram.pages[run.beat]
    return 0 if page.is_still else len(list_messages(diagram.list_steps(page)))


def _shoot_diagram(run: Snapshot, asking: bool, words: frozenset[str]) -> Shot:
    diagram = run.track.diagram
    focus = Focus(is_question=asking, violations=run.violating_steps, words=words)
    return Shot(partial(diagram.draw, diagram.pages[run.beat], focus=focus), run)
