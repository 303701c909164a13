"""Places a page on a slide: a heading, a figure, the failing verdicts and the text.

`verdicts` makes the alarms. `abridge(line, size, n)` wraps to at most n rows.
"""

from collections.abc import Iterator, Sequence
from itertools import groupby

from playground.slides.page import Page, Paragraph
from playground.slides.prose import (
    TextRow,
    abridge,
    measure,
    measure_height,
    place_rows,
    space_out,
    wrap_paragraphs,
)
from playground.slides.slide import (
    HEADING_HEIGHT,
    HEIGHT,
    MARGIN,
    MIN_SIZE,
    TEXT_WIDTH,
    WIDTH,
    Band,
    Element,
    Slide,
    Text,
)
from playground.slides.text_page import PAGE_MARGIN, PAGE_WIDTH, draw_blocks
from playground.text.styled_text import Line, line

HEADING_SIZES = (40, 34, MIN_SIZE)

HEADING_BASELINE = HEADING_HEIGHT - 22
PLACE_BASELINE = HEADING_HEIGHT - 24
"""Those of a slide's title, and of its position in the smaller text at the right."""

RULE_HEIGHT = 10
"""The coloured stripe along the top of each slide."""

TITLE_SIZE = 76
CAPTION_SIZE = 32
ALARM_SIZE = MIN_SIZE

TEXT_PADDING = 14
ALARM_PADDING = 6

NARRATION_WIDTH = TEXT_WIDTH - 40
"""It leaves room for a slightly wider font, which not every viewer can condense."""

MAX_CHOICES_PER_ROW = 8
SPACES_BETWEEN_CHOICES = 6


def compose(page: Page, number: int = 1) -> Slide:
    """Return the slide of the page with this number in its deck."""
    if page.kind == "figure":
        body = [*page.figure.elements, *_draw_below_figure(page)]
    elif page.kind == "text":
        body = [*draw_blocks(page), *page.figure.elements]
    else:
        return Slide(page.title, [*_draw_title(page)])
    name = f"{page.title} ({page.position})" if page.position else page.title
    return Slide(name, [*draw_heading(page, number), *body], page.figure)


def draw_heading(page: Page, number: int) -> Iterator[Element]:
    """Yield a slide's title, and at the right its place and number."""
    right = line((f"{page.place} · {number}" if page.place else str(number), "dim"))
    x = WIDTH - MARGIN - round(measure(right, MIN_SIZE))
    cells = line((" ".join(page.title.split()), "title"))
    room = x - MARGIN - 2 * HEADING_SIZES[0]
    size = next((each for each in HEADING_SIZES if measure(cells, each) <= room), MIN_SIZE)
    yield Band(0, RULE_HEIGHT, "rule")
    for row in abridge(cells, size, 1, room):
        yield Text(MARGIN, HEADING_BASELINE, size, row.cells)
    yield Text(x, PLACE_BASELINE, MIN_SIZE, right)


def wrap_caption(caption: str) -> list[TextRow]:
    """Return the rows of a title page that stand above its title."""
    return abridge(line((caption, "dim")), CAPTION_SIZE, 3, PAGE_WIDTH) if caption else []


def wrap_title(title: str) -> list[TextRow]:
    return abridge(line((" ".join(title.split()), "title")), TITLE_SIZE, 4, PAGE_WIDTH)


def find_title_top(height: int) -> int:
    """Return where the contents of a title page begin, so that they are just above the middle."""
    return (HEIGHT - height) * 9 // 20


def _draw_title(page: Page) -> Iterator[Element]:
    summary = wrap_paragraphs(page.paragraphs, page.size, PAGE_WIDTH)
    if summary:
        summary[0] = summary[0]._replace(gap=page.size)
    rows = [*wrap_caption(page.place), *wrap_title(page.title), *summary]
    yield Band(0, HEIGHT, "narration")
    yield Band(0, RULE_HEIGHT, "rule")
    yield from place_rows(rows, PAGE_MARGIN, find_title_top(measure_height(rows)))


def _draw_below_figure(page: Page) -> Iterator[Element]:
    alarm_height = measure_alarms(page.alarms)
    if page.alarms:
        yield Band(page.bottom, alarm_height, page.alarm_fill)
        yield from place_rows(wrap_alarms(page.alarms), MARGIN, page.bottom + ALARM_PADDING)
    top = page.bottom + alarm_height
    if page.text:
        yield Band(top, HEIGHT - top, "narration")
        rows = wrap_narration(page.paragraphs, page.size)
        yield from place_rows(rows, MARGIN, top + TEXT_PADDING)


def wrap_alarms(alarms: Sequence[Line]) -> list[TextRow]:
    return [row._replace(gap=0) for alarm in alarms for row in abridge(alarm, ALARM_SIZE, 2)]


def measure_alarms(alarms: Sequence[Line]) -> int:
    """Return the height of the band of failing verdicts."""
    return measure_height(wrap_alarms(alarms)) + 2 * ALARM_PADDING if alarms else 0


def wrap_narration(paragraphs: Sequence[Paragraph], size: int) -> list[TextRow]:
    return wrap_paragraphs(pack_choices(paragraphs, size), size, NARRATION_WIDTH)


def pack_choices(paragraphs: Sequence[Paragraph], size: int) -> Iterator[Paragraph]:
    """Yield the paragraphs of the text under a figure. As many choices share a line as fit."""
    for role, group in groupby(paragraphs, lambda each: each.role):
        if role == "choice":
            lines = _share_lines([each.cells for each in group], size)
            yield from (Paragraph(cells, role) for cells in lines)
        else:
            yield from group


def _share_lines(choices: list[Line], size: int) -> list[Line]:
    """Return the choices with as many in each line as fit in all lines."""
    for count in range(min(len(choices), MAX_CHOICES_PER_ROW), 1, -1):
        rows = [
            space_out(choices[n : n + count], SPACES_BETWEEN_CHOICES)
            for n in range(0, len(choices), count)
        ]
        if all(measure(row, size) < NARRATION_WIDTH for row in rows):
            return rows
    return choices
