"""Renders text as PowerPoint's paragraphs, which it wraps and numbers itself."""

import re
from collections.abc import Iterable, Iterator

from pptx.opc.constants import RELATIONSHIP_TYPE
from pptx.slide import Slide

from playground.slides.powerpoint.markup import (
    MONOSPACE,
    SANS,
    quote,
    render_colour,
    render_fill,
    to_centipoints,
    to_emu,
    to_percentage,
)
from playground.slides.prose import (
    BOLD_TAGS,
    LINE_SPACING,
    MAX_LIST_DEPTH,
    format_mark,
    measure,
    measure_indent,
)
from playground.slides.slide import FADED_TEXT_OPACITY, Text
from playground.slides.svg import COLOURS
from playground.text.blocks import Paragraph, split_tag
from playground.text.styled_text import Line, line, merge_cells, plain_text

SINGLE_SPACING = 1.2
"""The height of a line at a spacing of 100 %, in units of the font size."""

SPACING = f'<a:lnSpc><a:spcPct val="{to_percentage(LINE_SPACING / SINGLE_SPACING)}"/></a:lnSpc>'


NUMBER_FIELD_ID = "{B6F15528-21DE-4FAA-801E-634DDDAF4B2B}"
"""The format requires a GUID for a field, and any will do."""

MAX_LIST_NUMBER = 32767

_INSIDE_ESCAPE = re.compile(r"(?<=_)(?=x[0-9A-Fa-f]{4}_)")
"""Office reads "_x0041_" as "A", unless it is spread over two runs."""


def render_body(paragraphs: Iterable[str], insets: str, anchor: str, wraps: bool = True) -> str:
    """Render a shape's text. It keeps its size, which is the least that a hall can read."""
    wrap = "square" if wraps else "none"
    return (
        f'<p:txBody><a:bodyPr wrap="{wrap}" {insets} anchor="{anchor}"><a:noAutofit/></a:bodyPr>'
        f"<a:lstStyle/>{''.join(paragraphs) or '<a:p/>'}</p:txBody>"
    )


def render_paragraphs(
    paragraphs: Iterable[tuple[Paragraph, int]], size: int, slide: Slide
) -> Iterator[str]:
    """Render paragraphs, each with the gap above it, in the font of the theme."""
    open_lists: dict[int, tuple[int, int]] = {}  # by depth, the first and the latest number
    for paragraph, gap in paragraphs:
        start = _continue_list(paragraph, open_lists)
        hang = measure(line((f"{format_mark(paragraph)}  ", "key")), size) if paragraph.mark else 0
        margin = measure_indent(paragraph, size) + hang
        level = min(paragraph.depth, MAX_LIST_DEPTH)
        yield (
            f'<a:p><a:pPr marL="{to_emu(margin)}" indent="{-to_emu(hang)}" lvl="{level}">'
            f'{SPACING}<a:spcBef><a:spcPts val="{to_centipoints(gap)}"/></a:spcBef>'
            f"{_render_mark(paragraph, start)}</a:pPr>"
            f"{render_runs(_prefix_uncountable_number(paragraph), size, slide)}</a:p>"
        )


def _continue_list(paragraph: Paragraph, open_lists: dict[int, tuple[int, int]]) -> int:
    """Enter a paragraph in `open_lists`, and return the number at which its list starts.

    PowerPoint counts on from that number, until a paragraph that is no deeper has another start. So
    items numbered 3, 4 and 7 have the starts 3, 3 and 7. The start is 0 for a paragraph without a
    number that PowerPoint can show. Each paragraph closes the lists that are deeper than it.
    """
    first, last = open_lists.get(paragraph.depth, (0, 0))
    for depth in [depth for depth in open_lists if depth >= paragraph.depth]:
        del open_lists[depth]
    if paragraph.number is None or not _is_countable(paragraph.number):
        return 0
    if not first or paragraph.number != last + 1:
        first = paragraph.number
    open_lists[paragraph.depth] = first, paragraph.number
    return first


def _is_countable(number: int) -> bool:
    return 1 <= number <= MAX_LIST_NUMBER


def _prefix_uncountable_number(paragraph: Paragraph) -> Line:
    """Return a paragraph's text, with a number that PowerPoint cannot show, as 0, typed in."""
    if paragraph.number is None or _is_countable(paragraph.number):
        return paragraph.cells
    return line((f"{paragraph.mark}  ", "key"), *paragraph.cells)


def _render_mark(paragraph: Paragraph, start: int) -> str:
    colour = f"<a:buClr>{render_colour('key')}</a:buClr>"
    if start:
        style = "arabicParenR" if paragraph.mark.endswith(")") else "arabicPeriod"
        later = f' startAt="{start}"' if start > 1 else ""
        return f'{colour}<a:buFont typeface="+mn-lt"/><a:buAutoNum type="{style}"{later}/>'
    if paragraph.mark and paragraph.number is None:
        return f'{colour}<a:buFont typeface="{SANS}"/><a:buChar char="{format_mark(paragraph)}"/>'
    return "<a:buNone/>"


def render_line(cells: Line, size: int, slide: Slide, align: str = "") -> str:
    """Render a paragraph that is no part of a longer text."""
    style = f'<a:pPr algn="{align}">{SPACING}</a:pPr>' if align else ""
    return f"<a:p>{style}{render_runs(cells, size, slide)}</a:p>"


def render_position(place: str, number: int, size: int) -> str:
    """Render a slide's place and number. That is a field, so it stays true if slides are moved."""
    style = f'<a:rPr sz="{to_centipoints(size)}">{render_fill("dim")}</a:rPr>'
    words = _render_words(f"{place} · ", style) if place else ""
    field = f'<a:fld id="{NUMBER_FIELD_ID}" type="slidenum">{style}<a:t>{number}</a:t></a:fld>'
    return f'<a:p><a:pPr algn="r">{SPACING}</a:pPr>{words}{field}</a:p>'


def render_runs(cells: Line, size: int, slide: Slide) -> str:
    """Render a paragraph's text. What has no tag takes the font and colour of the theme."""
    runs = []
    for words, tag in merge_cells(cells):
        style, target = split_tag(tag)
        look = render_fill(style) if style in COLOURS else ""
        if style == "code":
            look += f'<a:latin typeface="{MONOSPACE}"/>'
        if target:
            link = slide.part.relate_to(target, RELATIONSHIP_TYPE.HYPERLINK, is_external=True)
            look += f'<a:hlinkClick r:id="{link}"/>'
        runs.append(_render_run(words, size, style in BOLD_TAGS, look))
    return "".join(runs) + f'<a:endParaRPr sz="{to_centipoints(size)}"/>'


def render_figure_runs(text: Text) -> str:
    """Render a row of a figure. It keeps its font and colours in any theme, as its box does."""
    runs = []
    for words, tag in merge_cells(text.cells):
        opacity = FADED_TEXT_OPACITY if text.faded else 1
        fill = render_fill(tag if tag in COLOURS else "ink", opacity)
        font = f'<a:latin typeface="{MONOSPACE if tag == "code" else SANS}"/>'
        runs.append(_render_run(words, text.size, tag in BOLD_TAGS, fill + font))
    return "".join(runs)


def render_note(cells: Line) -> str:
    """Render a paragraph of speaker notes as plain text."""
    return f"<a:p>{_render_words(plain_text(cells), '')}</a:p>"


def _render_run(words: str, size: int, is_bold: bool, look: str) -> str:
    weight = ' b="1"' if is_bold else ""
    return _render_words(words, f'<a:rPr sz="{to_centipoints(size)}"{weight}>{look}</a:rPr>')


def _render_words(words: str, style: str) -> str:
    parts = _INSIDE_ESCAPE.split(quote(words))
    return "".join(f"<a:r>{style}<a:t>{part}</a:t></a:r>" for part in parts)
