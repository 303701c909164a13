"""Pages with a figure: how much room their text gets, and what is left for the figure.

Most text takes the same room, so that lifelines stay in place from page to page.
"""

from __future__ import annotations

from collections.abc import Sequence

from playground.teaching.slides.compose import (
    NARRATION_WIDTH,
    TEXT_PADDING,
    measure_alarms,
    wrap_narration,
)
from playground.teaching.slides.page import Page, Paragraph
from playground.teaching.slides.prose import measure_height, split_paragraph
from playground.teaching.slides.shots import Shot
from playground.teaching.slides.slide import HEADING_HEIGHT, HEIGHT, MIN_SIZE
from playground.teaching.slides.verdicts import describe_alarms

NARRATION_SIZES = (36, 34, 32, MIN_SIZE)
"""The font sizes of narration. It gets the largest at which it needs only the usual height."""

USUAL_TEXT_HEIGHT = 144
"""Three rows at the largest size."""

MAX_TEXT_HEIGHT = 230
"""Five rows at the smallest size, with the gaps of their paragraphs."""

MAX_QUESTION_HEIGHT = 330


def make_figure_page(
    title: str, place: str, shot: Shot, text: Sequence[Paragraph], unmet: Sequence[str] = ()
) -> Page:
    """Draw a figure in the room that the text leaves. `unmet` are the failed expectations."""
    fitting = (size for size in NARRATION_SIZES if _measure(text, size) <= USUAL_TEXT_HEIGHT)
    size = next(fitting, MIN_SIZE)
    alarms = describe_alarms(shot.run, unmet)
    text_height = max(_measure(text, size), USUAL_TEXT_HEIGHT) + 2 * TEXT_PADDING
    bottom = HEIGHT - text_height - measure_alarms(alarms)
    name = f"{title} · {shot.run.name}" if shot.run and shot.run.name else title
    figure = shot.draw(HEADING_HEIGHT, bottom)
    return Page("figure", name, place, text, size, figure, HEADING_HEIGHT, bottom, alarms)


def divide_text(
    narration: Sequence[Paragraph], question: Sequence[Paragraph] = ()
) -> list[list[Paragraph]]:
    """Divide text among as few pages as hold it. A question keeps its choices, if that can be."""
    is_whole = _measure(question, MIN_SIZE) <= MAX_QUESTION_HEIGHT
    loose = narration if is_whole else [*narration, *question]
    groups = [[part] for paragraph in loose for part in _split(paragraph)]
    if question and is_whole:
        groups.append([*question])
    texts: list[list[Paragraph]] = [[]]
    for group in groups:
        if texts[-1] and _measure([*texts[-1], *group], MIN_SIZE) > MAX_TEXT_HEIGHT:
            texts.append([])
        texts[-1] += group
    return texts


def _split(paragraph: Paragraph) -> list[Paragraph]:
    return split_paragraph(paragraph, MIN_SIZE, NARRATION_WIDTH, MAX_TEXT_HEIGHT)


def _measure(text: Sequence[Paragraph], size: int) -> int:
    return measure_height(wrap_narration(text, size))
