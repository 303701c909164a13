"""Fills a slide with a page, in the order in which a screen reader should read it.

Each placeholder states its own place and font size. Otherwise it would take those of the deck into
which the slide is pasted, and cover the figure.

Placeholder 0 is the title, and 1 the body. The last argument of `render_body` anchors the text at
the top ("t"), centre ("ctr") or bottom ("b") of its shape; "l" and "r" align a line.
"""

from collections.abc import Sequence
from itertools import pairwise

from pptx.slide import Slide

from playground.slides.compose import (
    ALARM_SIZE,
    CAPTION_SIZE,
    TITLE_SIZE,
    draw_heading,
    find_title_top,
    measure_alarms,
    pack_choices,
    wrap_alarms,
    wrap_caption,
    wrap_title,
)
from playground.slides.page import Page
from playground.slides.powerpoint.figure import render_figure
from playground.slides.powerpoint.markup import Area, parse, render_insets
from playground.slides.powerpoint.paragraphs import (
    render_body,
    render_line,
    render_paragraphs,
    render_position,
)
from playground.slides.powerpoint.picture import add_picture
from playground.slides.powerpoint.shapes import render_text_box
from playground.slides.powerpoint.table import add_table
from playground.slides.powerpoint.template import (
    HEADING_AREA,
    NARRATION_INSETS,
    TEXT_AREA,
    move,
    set_body,
)
from playground.slides.prose import TextRow, measure_height, space_out, wrap_paragraphs
from playground.slides.slide import HEIGHT, MARGIN, WIDTH, Text
from playground.slides.text_page import PAGE_MARGIN, PAGE_WIDTH, PlacedBlock, place_blocks
from playground.text.blocks import Image, Paragraph, Table
from playground.text.styled_text import Line, line, make_visible, plain_text


def fill_slide(slide: Slide, page: Page, number: int) -> None:
    if page.kind == "figure":
        _fill_heading(slide, page, number)
        _add(slide, render_figure(page))
        _fill_below_figure(slide, page)
    elif page.kind == "text":
        _fill_heading(slide, page, number)
        _fill_blocks(slide, page)
        _add(slide, render_figure(page))
    else:
        _fill_title(slide, page)
    for holder in [*slide.placeholders]:
        if not holder.text_frame.text:  # it would show a prompt
            holder.element.getparent().remove(holder.element)
    # Every shape needs an id that is unique on its slide.
    for shape_id, name in enumerate(slide.element.xpath("//p:cNvPr"), 1):
        name.set("id", str(shape_id))


def _add(slide: Slide, xml: str) -> None:
    slide.shapes.element.extend(parse(xml))


def _fill_placeholder(slide: Slide, index: int, area: Area, body: str) -> None:
    """Place and fill a placeholder, and move it to the end of the reading order so far."""
    holder = slide.placeholders[index]
    move(holder, area)
    set_body(holder, body)
    slide.shapes.element.append(holder.element)


def _fill_heading(slide: Slide, page: Page, number: int) -> None:
    title, corner = (each for each in draw_heading(page, number) if isinstance(each, Text))
    area = HEADING_AREA._replace(width=corner.x - MARGIN - title.size)
    heading = render_line(line(plain_text(title.cells)), title.size, slide)
    _fill_placeholder(slide, 0, area, render_body([heading], render_insets(), "ctr"))
    rest = area._replace(x=area.x + area.width, width=HEADING_AREA.width - area.width)
    text = render_position(page.place, number, corner.size)
    _add(slide, render_text_box("Position", rest, render_body([text], render_insets(), "ctr")))


def _fill_title(slide: Slide, page: Page) -> None:
    """Stack the caption, the title and the summary a little above the middle."""
    caption = wrap_caption(page.place)
    title = wrap_title(page.title)
    rows = [*caption, *title]
    summary = wrap_paragraphs(page.paragraphs, page.size, PAGE_WIDTH)
    gap = page.size if summary else 0
    top = find_title_top(measure_height(rows) + gap + measure_height(summary))
    bottom = top + measure_height(rows)
    area = Area(PAGE_MARGIN, bottom - measure_height(title), PAGE_WIDTH, measure_height(title))
    text = render_line(line(plain_text(_unwrap(title, line(page.title)))), TITLE_SIZE, slide)
    _fill_placeholder(slide, 0, area, render_body([text], render_insets(), "t"))
    if caption:
        area = Area(PAGE_MARGIN, top, PAGE_WIDTH, measure_height(caption))
        cells = _unwrap(caption, line((page.place, "dim")))
        body = render_body([render_line(cells, CAPTION_SIZE, slide, "l")], render_insets(), "b")
        _add(slide, render_text_box("Caption", area, body))
    if summary:
        area = Area(PAGE_MARGIN, bottom + gap, PAGE_WIDTH, measure_height(summary))
        body = _render_text(slide, page.paragraphs, page.size, render_insets())
        _fill_placeholder(slide, 1, area, body)


def _unwrap(rows: Sequence[TextRow], whole: Line) -> Line:
    """Return a wrapped text as one line, without what its rows had no room for."""
    shown = space_out((row.cells for row in rows), 1)
    is_complete = _list_letters(shown) == _list_letters(whole)
    return whole if is_complete else shown


def _list_letters(cells: Line) -> str:
    """Return a text without its spaces, which wrapping may have changed."""
    return make_visible(plain_text(cells)).replace(" ", "")


def _fill_below_figure(slide: Slide, page: Page) -> None:
    height = measure_alarms(page.alarms)
    if page.alarms:
        alarms = (_unwrap(wrap_alarms([alarm]), alarm) for alarm in page.alarms)
        lines = [render_line(alarm, ALARM_SIZE, slide, "l") for alarm in alarms]
        body = render_body(lines, render_insets(left=MARGIN, right=MARGIN // 2), "ctr")
        area = Area(0, page.bottom, WIDTH, height)
        _add(slide, render_text_box("Verdicts", area, body, page.alarm_fill))
    top = page.bottom + height
    paragraphs = [*pack_choices(page.paragraphs, page.size)]
    body = _render_text(slide, paragraphs, page.size, NARRATION_INSETS)
    _fill_placeholder(slide, 1, Area(0, top, WIDTH, HEIGHT - top), body)


def _render_text(slide: Slide, paragraphs: Sequence[Paragraph], size: int, insets: str) -> str:
    gaps = [wrap_paragraphs([each], size)[0].gap if n else 0 for n, each in enumerate(paragraphs)]
    spaced = zip(paragraphs, gaps, strict=True)
    return render_body(render_paragraphs(spaced, size, slide), insets, "t")


def _fill_blocks(slide: Slide, page: Page) -> None:
    """The first paragraphs go into the placeholder, and later groups into text boxes."""
    is_first = True
    for placed in _group_blocks(page):
        if not isinstance(placed[0].block, Paragraph):
            _add_object(slide, placed[0], page.size)
            continue
        top = placed[0].top
        area = TEXT_AREA._replace(y=top, height=placed[-1].top + placed[-1].height - top)
        body = _render_placed_text(slide, placed, page.size)
        if is_first:
            _fill_placeholder(slide, 1, area, body)
        else:
            _add(slide, render_text_box("Text", area, body))
        is_first = False


def _group_blocks(page: Page) -> list[list[PlacedBlock]]:
    """Return the blocks of each shape.

    A list that starts again needs a new one: within a shape, LibreOffice would count on.
    """
    groups: list[list[PlacedBlock]] = []
    last_number = -1
    follows_text = False
    for placed in place_blocks(page):
        block = placed.block
        is_text = isinstance(block, Paragraph)
        restarts = False
        if isinstance(block, Paragraph) and block.number is not None and not block.depth:
            restarts = block.number <= last_number
            last_number = block.number
        if restarts or not (is_text and follows_text):
            groups.append([])
        groups[-1].append(placed)
        follows_text = is_text
    return groups


def _render_placed_text(slide: Slide, placed: Sequence[PlacedBlock], size: int) -> str:
    paragraphs = [each.block for each in placed if isinstance(each.block, Paragraph)]
    gaps = [0, *(below.top - above.top - above.height for above, below in pairwise(placed))]
    spaced = zip(paragraphs, gaps, strict=True)
    return render_body(render_paragraphs(spaced, size, slide), render_insets(), "t")


def _add_object(slide: Slide, placed: PlacedBlock, size: int) -> None:
    area = Area(placed.left, placed.top, placed.width, placed.height)
    match placed.block:
        case Table() as table:
            add_table(slide, table, size, area)
        case Image() as image:
            add_picture(slide, image, area)
