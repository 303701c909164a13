"""The last pages of a lesson: the whole run with the conclusion."""

from __future__ import annotations

from collections.abc import Sequence

from playground.teaching.slides.figure_page import divide_text, make_figure_page
from playground.teaching.slides.frames import Frame
from playground.teaching.slides.lane_shots import shoot_last_lanes
from playground.teaching.slides.narration_blocks import read_narration
from playground.teaching.slides.page import Page, Paragraph
from playground.teaching.slides.shots import Shot, shoot
from playground.teaching.slides.text_page import make_text_pages
from playground.text.english import list_words


def make_ending(title: str, last: Frame, conclusion: str) -> list[Page]:
    """Return the pages after a script's last step."""
    run = last.runs[0]
    text = read_narration(conclusion, run.track.hues)
    if last.is_comparison:
        shots = shoot_last_lanes(last) if text else []
        return [page for shot in shots for page in _conclude(title, shot, text)]
    if not run.state.step:
        return make_text_pages(title, "conclusion", text) if text else []
    # Nothing is marked as new, and the conclusion's words decide what stands out.
    settled = run._replace(before=run.state, known=run.verdicts, words=list_words(conclusion))
    [whole] = shoot(settled, ["run"], asking=False)
    return _conclude(title, whole, text)


def _conclude(title: str, shot: Shot, text: Sequence[Paragraph]) -> list[Page]:
    place = "conclusion" if text else "whole run"
    return [make_figure_page(title, place, shot, part) for part in divide_text(text)]
