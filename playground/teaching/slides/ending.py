"""The last pages of a lesson: the protocol's picture, and the whole run with the conclusion."""

from __future__ import annotations

from collections.abc import Sequence

from playground.teaching.slides.diagram.summary import list_words
from playground.teaching.slides.figure_page import divide_text, make_figure_page
from playground.teaching.slides.figures import (
    choose_picture,
    count_values,
    list_pictures,
    marks_failure,
)
from playground.teaching.slides.frames import Frame
from playground.teaching.slides.lane_shots import shoot_last_lanes
from playground.teaching.slides.narration_blocks import read_narration
from playground.teaching.slides.page import Page, Paragraph
from playground.teaching.slides.shots import Shot, shoot
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.text_page import make_text_pages

TELLING_VALUES = range(3, 33)
"""How many values a picture needs to say something without narration, and not be a wall of text."""


def make_ending(title: str, frames: Sequence[Frame], conclusion: str) -> list[Page]:
    """Return the pages after a script's last step."""
    last = frames[-1]
    run = last.runs[0]
    text = read_narration(conclusion, run.track.hues)
    if last.is_comparison:
        shots = shoot_last_lanes(last) if text else []
        return [page for shot in shots for page in _conclude(title, shot, text)]
    if not run.state.step:
        return make_text_pages(title, "conclusion", text) if text else []
    settled = run._replace(before=run.state, known=run.verdicts, words=list_words(conclusion))
    pages = _show_picture(title, settled) if _is_picture_telling(settled, frames) else []
    [whole] = shoot(settled, ["run"], asking=False)
    return [*pages, *_conclude(title, whole, text)]


def _conclude(title: str, shot: Shot, text: Sequence[Paragraph]) -> list[Page]:
    place = "conclusion" if text else "whole run"
    return [make_figure_page(title, place, shot, part) for part in divide_text(text)]


def _is_picture_telling(run: Snapshot, frames: Sequence[Frame]) -> bool:
    """Check whether the run has changed the protocol's picture since a slide last showed it.

    While messages are on their way, the state is not final, and its gaps would puzzle. So would
    a violation under a picture that does not show it.
    """
    if not run.session.protocol.pictures or _has_pending_messages(run):
        return False
    _, final, _ = choose_picture(run)
    if run.violation and not marks_failure(final):
        return False
    shown = [frame.runs[0].state for frame in frames if "picture" in frame.figures]
    earlier = list_pictures(run._replace(state=shown[-1] if shown else run.track.start))
    is_new = all(final != drawing for drawing, _ in earlier)
    return is_new and count_values(final) in TELLING_VALUES


def _has_pending_messages(run: Snapshot) -> bool:
    flights = run.state.flights.values()
    return any(flight.envelope.dst not in run.state.world.down for flight in flights)


def _show_picture(title: str, run: Snapshot) -> list[Page]:
    """Show the protocol's picture, if all of it fits."""
    [shot] = shoot(run, ["picture"], asking=False)
    page = make_figure_page(title, "final state", shot, ())
    return [] if page.figure.remarks else [page]
