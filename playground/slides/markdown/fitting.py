"""Estimates how large a slide's pictures may be, so that nothing overflows in Beamer or reveal.js.

Neither shrinks a picture to the room that the text leaves. Lengths are pixels at 1920x1080, and
were measured in the default themes, with the settings of `slides.py`.
"""

from typing import NamedTuple

from playground.slides.page import Block, Image, Page, Paragraph, Table
from playground.slides.prose import LINE_SPACING, wrap_paragraphs
from playground.slides.slide import HEIGHT, WIDTH
from playground.slides.text_page import PAGE_WIDTH, place_blocks
from playground.slides.text_table import fit_columns, measure_rows
from playground.text.styled_text import line

BODY_WIDTH = 1824
"""Between margins of 4 mm on Beamer's 160 mm."""

TEXT_SIZE = 42
"""Beamer's 10 pt, and the default of reveal.js."""

COMPACT_SIZE = 34
"""The text over a figure, as on the SVG slides, and text that is too long for `TEXT_SIZE`."""

HEADING_SIZE = 60

SPARE_HEIGHT = 70
"""The space around the heading, and under the last block."""

BLOCK_GAP = 0.6
"""The space above a paragraph or a picture, in units of the font size."""

MIN_SCALE = 0.4
"""A picture shrinks no further, even if the slide then overflows, since it could not be read."""


class Fit(NamedTuple):
    """Whether a slide's text must be smaller, and the factor by which its pictures shrink."""

    is_compact: bool
    scale: float


def fit_page(page: Page) -> Fit:
    if not page.figure.elements and _find_scale(page, TEXT_SIZE) == 1:
        return Fit(False, 1)
    return Fit(True, max(_find_scale(page, COMPACT_SIZE), MIN_SCALE))


def measure_share(page: Page, image: Image) -> float:
    """Return the share of the text's width that an image has on its page."""
    placed = next(each for each in place_blocks(page) if each.block is image)
    return placed.width / PAGE_WIDTH


def _find_scale(page: Page, size: int) -> float:
    """Return the share of their height that is left for the pictures: 0 if the text overflows."""
    heading = line((f"{page.title} · {page.place}", ""))
    heading_rows = len(wrap_paragraphs([heading], HEADING_SIZE, BODY_WIDTH))
    free = HEIGHT - SPARE_HEIGHT - heading_rows * HEADING_SIZE * LINE_SPACING
    free -= sum(_measure_text(block, size) for block in [*page.text, *map(Paragraph, page.alarms)])
    images = [block for block in page.text if isinstance(block, Image)]
    # The pictures' height at their full size, as a share of the text's width.
    wanted = sum(measure_share(page, each) * each.height / each.width for each in images)
    if page.figure.elements:
        free -= BLOCK_GAP * size
        wanted += (page.bottom - page.top) / WIDTH
    if free <= 0:
        return 0
    return min(free / (wanted * BODY_WIDTH), 1) if wanted else 1


def _measure_text(block: Block, size: int) -> float:
    """Return the height of a block and of the gap above it. Of an image, only the gap counts."""
    gap = BLOCK_GAP * size
    match block:
        case Paragraph():
            rows = len(wrap_paragraphs([block], size, BODY_WIDTH))
            is_close = block.form == "code" or block.role == "choice" or block.mark
            return rows * size * LINE_SPACING + (gap / 4 if is_close else gap)
        case Table():
            fitted = fit_columns(block, size, BODY_WIDTH)
            return sum(measure_rows(fitted, size)) + 2 * gap if fitted else HEIGHT
    return gap
