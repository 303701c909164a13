"""Paragraphs, lists, code, tables and images as Pandoc's Markdown."""

import re
from collections.abc import Callable, Iterator, Sequence
from itertools import groupby
from textwrap import indent

from playground.slides.markdown.inline import clean, render_code, render_image, render_line
from playground.slides.markdown.pictures import locate_image
from playground.slides.page import (
    CHOICE_NUMBER_TAG,
    RIGHT_CHOICE_SIGN,
    RIGHT_CHOICE_TAG,
    Block,
    Image,
    Paragraph,
    Table,
)
from playground.text.styled_text import Cell, Line, plain_text

NO_CAPTION = "<!-- -->"
"""After an image, this keeps its alternative text from becoming a caption."""

MAX_LISTS = 3
"""Beamer refuses lists that are nested more deeply."""

MAX_FENCED_COLUMNS = 72
"""A longer row would run off a Beamer frame, because fenced code does not wrap."""

PIXELS_PER_DASH = 30
"""In the rule of a table. The widest is then as long as a line of Markdown usually is."""

_UNSAFE_IN_FENCE = re.compile(r"```|\{\{|:::|\\end|^\s*---")
"""Quarto finds its cells, shortcodes, divs and YAML even in code, and TeX the end of a frame."""

_ALIGNMENT_RULES = {"left": ":{}-", "center": ":{}:", "right": "-{}:"}

# Most decks have answers and alarms. As formulas, their signs would make Quarto's slides load
# MathJax from the web.
_ANSWER_WORD = "Answer:"
_ALARM_SIGN = re.compile(r"^[^\x00-\x7f\w](?= )")


def render_blocks(blocks: Sequence[Block], measure_image: Callable[[Image], int]) -> str:
    """Render blocks. `measure_image` returns an image's width as a percentage.

    A block is indented to the text of the list item that it stands under:

        output       depth  `margins` afterwards
        1. first     0      [3]
           - inner   1      [3, 5]
        2. second    0      [3]
    """
    parts: list[str] = []
    margins: list[int] = []  # the column at which the text of each open list item begins
    for block, rows in _group_code(blocks):
        mark = _choose_mark(block)
        if parts:
            continues_list = mark and margins
            parts.append("\n" if continues_list else "\n\n")
        del margins[_count_open_items(block, mark) :]
        margin = margins[-1] if margins else 0
        if mark:
            margins.append(margin + len(mark))
        parts.append(indent(mark + _render_block(block, rows, measure_image), " " * margin))
    return "".join(parts)


def _count_open_items(block: Block, mark: str) -> int:
    """Return how many list items a block stands under."""
    depth = block.depth if isinstance(block, Paragraph) else 0
    return min(depth, MAX_LISTS - 1) if mark else depth


def _group_code(blocks: Sequence[Block]) -> Iterator[tuple[Block, list[str]]]:
    """Yield each block with its rows of code, which are [] for any other kind of block.

    Neighbouring rows of code at one depth are yielded once: the first block, with all their texts.
    """

    def find_code_depth(block: Block) -> int | None:
        if isinstance(block, Paragraph) and block.form == "code" and not block.mark:
            return block.depth
        return None

    for depth, group in groupby(blocks, find_code_depth):
        if depth is None:
            yield from ((block, []) for block in group)
        else:
            rows = [block for block in group if isinstance(block, Paragraph)]
            yield rows[0], [clean(plain_text(row.cells)).rstrip() for row in rows]


def _choose_mark(block: Block) -> str:
    if not isinstance(block, Paragraph):
        return ""
    if choice_number := "".join(text for text, tag in block.cells if tag == CHOICE_NUMBER_TAG):
        return choice_number  # "(1) " begins a list in Pandoc's Markdown too
    if block.number is not None:
        return f"{block.number}. "
    return "- " if block.mark else ""


def _render_block(block: Block, code: list[str], measure_image: Callable[[Image], int]) -> str:
    match block:
        case Table():
            return _render_table(block)
        case Image():
            percent = measure_image(block)
            return render_image(block.description, locate_image(block), percent) + NO_CAPTION
        case Paragraph() if code:
            return _render_code_block(code)
        case Paragraph():
            return render_line(tuple(_reword_choices(block.cells)))


def _reword_choices(cells: Line) -> Iterator[Cell]:
    """Leave out a choice's number, which has become its mark, and spell out an answer's sign."""
    for text, tag in cells:
        if tag == RIGHT_CHOICE_TAG and text.startswith(RIGHT_CHOICE_SIGN):
            yield _ANSWER_WORD + text.removeprefix(RIGHT_CHOICE_SIGN), tag
        elif tag != CHOICE_NUMBER_TAG:
            yield text, tag


def render_alarm(alarm: Line) -> str:
    """Render a line of failing verdicts. A dot replaces the gaps, which Markdown would close."""
    cells = []
    for text, tag in alarm:
        plain = _ALARM_SIGN.sub("\N{MULTIPLICATION SIGN}", text) if tag else text
        cells.append((" · " if text.isspace() else plain, tag))
    return render_line(tuple(cells))


def _render_code_block(rows: Sequence[str]) -> str:
    """Fence code where that is safe. Otherwise each row is inline code, in a line block."""
    if not any(len(row) > MAX_FENCED_COLUMNS or _UNSAFE_IN_FENCE.search(row) for row in rows):
        return "\n".join(["```", *rows, "```"])
    lines = []
    for row in rows:
        code = row.lstrip()
        lines.append(f"| {row.removesuffix(code)}{render_code(code)}" if code else "|")
    return "\n".join(lines)


def _render_table(table: Table) -> str:
    """Render a pipe table. If it is wide, Pandoc divides the width as the dashes do."""
    rules = []
    for width, alignment in zip(table.widths, table.alignments, strict=True):
        dashes = "-" * (width // PIXELS_PER_DASH)
        rules.append(_ALIGNMENT_RULES[alignment].format(dashes))
    heading, *body = ([*map(render_line, row)] for row in table.rows)
    return "\n".join(f"| {' | '.join(row)} |" for row in [heading, rules, *body])
