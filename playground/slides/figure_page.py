"""Pages with a figure: how much room their text gets, and what is left for the figure.

Most text takes the same room, so that lifelines stay in place from page to page.
"""

from collections.abc import Sequence

from playground.slides.compose import (
    NARRATION_WIDTH,
    TEXT_PADDING,
    measure_alarms,
    wrap_narration,
)
from playground.slides.page import Page, Paragraph
from playground.slides.prose import measure_height, split_paragraph
from playground.slides.shots import Shot
from playground.slides.slide import HEADING_HEIGHT, HEIGHT, MIN_SIZE
from playground.slides.text_page import make_text_pages
from playground.slides.verdicts import describe_alarms, has_failed, keep_news

NARRATION_SIZES = (36, 34, 32, MIN_SIZE)
"""The font sizes of narration. It gets the largest at which it needs only the usual height."""

USUAL_TEXT_HEIGHT = 144
"""Three rows at the largest size."""

MAX_TEXT_HEIGHT = 230
"""Five rows at the smallest size, with the gaps of their paragraphs."""

USUAL_QUESTION_HEIGHT = 200
"""A question, its choices and two rows of narration, at the second size."""

MAX_QUESTION_HEIGHT = 330

BOTTOM_MARGIN = 16
"""Extra room below text that may fill its band, since a screen's lower edge is hard to see."""


def make_figure_page(
    title: str, place: str, shot: Shot, text: Sequence[Paragraph], unmet: Sequence[str] = ()
) -> Page:
    """Draw a figure in the room that the text leaves. `unmet` are the failed expectations."""
    size = _choose_size(text)
    run = keep_news(shot.run) if shot.run else None
    alarms = describe_alarms(run, unmet)
    bottom = HEIGHT - _measure_band(text, size) - measure_alarms(alarms)
    name = f"{title} · {shot.run.title}" if shot.run and shot.run.name else title
    figure = shot.draw(HEADING_HEIGHT, bottom)
    page = Page("figure", name, place, text, size, figure, HEADING_HEIGHT, bottom, alarms)
    return page._replace(is_failure=bool(unmet) or (run is not None and has_failed(run)))


def make_stand_in_page(
    title: str, place: str, shot: Shot, text: Sequence[Paragraph], is_shown: bool
) -> Page:
    """Return a page that closes a long run: its text alone, unless the figure `is_shown`."""
    page = make_figure_page(title, place, shot, text)._replace(replaces_run=True)
    if is_shown:
        return page
    [alone] = make_text_pages(page.title, place, text)  # what fits under a figure fits one page
    return alone._replace(replaces_run=True, spare=page)


def _choose_size(text: Sequence[Paragraph]) -> int:
    usual = USUAL_QUESTION_HEIGHT if _has_question(text) else USUAL_TEXT_HEIGHT
    return next((size for size in NARRATION_SIZES if _measure(text, size) <= usual), MIN_SIZE)


def _measure_band(text: Sequence[Paragraph], size: int) -> int:
    """Return the height of the band behind a page's text, which is at least the usual one."""
    if not text:
        return 0
    height = _measure(text, size)
    if _has_question(text) or height > USUAL_TEXT_HEIGHT:
        height += BOTTOM_MARGIN
    return max(height, USUAL_TEXT_HEIGHT) + 2 * TEXT_PADDING


def _has_question(text: Sequence[Paragraph]) -> bool:
    return any(paragraph.role == "question" for paragraph in text)


def divide_text(
    narration: Sequence[Paragraph], question: Sequence[Paragraph] = ()
) -> list[list[Paragraph]]:
    """Divide text among as few pages as hold it. A question keeps its choices, if that can be.

    It shares its page only with narration that does not force the smallest size on it.
    """
    is_whole = _measure(question, MIN_SIZE) <= MAX_QUESTION_HEIGHT
    divisible = narration if is_whole else [*narration, *question]
    # A page may end only between two groups.
    groups = [[part] for paragraph in divisible for part in _split(paragraph)]
    if question and is_whole:
        groups.append([*question])
    texts: list[list[Paragraph]] = [[]]
    for group in groups:
        if texts[-1] and _is_overloaded([*texts[-1], *group], is_whole):
            texts.append([])
        texts[-1] += group
    return texts


def _is_overloaded(text: Sequence[Paragraph], is_question_whole: bool) -> bool:
    """Check whether a text is too long for one page."""
    if is_question_whole and _has_question(text):
        return _choose_size(text) == MIN_SIZE
    return _measure(text, MIN_SIZE) > MAX_TEXT_HEIGHT


def _split(paragraph: Paragraph) -> list[Paragraph]:
    return split_paragraph(paragraph, MIN_SIZE, NARRATION_WIDTH, MAX_TEXT_HEIGHT)


def _measure(text: Sequence[Paragraph], size: int) -> int:
    return measure_height(wrap_narration(text, size))
