"""Renders Markdown narration as styled lines: paragraphs, headings, lists and fenced code.

Narration appears on the first screen. Importing a Markdown library for this small subset would make
start-up a third slower.
"""

from __future__ import annotations

import re
from itertools import pairwise

from playground.text.blocks import BULLET, Paragraph, embolden
from playground.text.styled_text import Line, line, make_visible, style_prose

_HEADING = re.compile(r"#{1,6}\s+(.*?)\s*#*")
_ITEM = re.compile(r"([-*+]|\d{1,3}[.)])\s+(.*)")
_FENCE = ("```", "~~~")


def parse_paragraphs(text: str) -> list[Line]:
    """Return a line for each paragraph, heading, list item and row of fenced code."""
    return [paragraph.marked_cells for paragraph in read_paragraphs(text)]


def read_paragraphs(text: str) -> list[Paragraph]:
    """Return the paragraphs, headings, list items and rows of fenced code."""
    paragraphs: list[Paragraph] = []
    code = False
    part: list[str] = []
    for row, after in pairwise([*text.splitlines(), ""]):
        bare = row.strip()
        if bare.startswith(_FENCE):
            code = not code
        elif code:
            paragraphs.append(Paragraph(line((make_visible(row), "code")), form="code"))
        elif heading := _HEADING.fullmatch(bare):
            paragraphs.append(Paragraph(embolden(style_prose(heading[1])), form="heading"))
        elif bare:
            part.append(bare)
            broken = row.endswith(("  ", "\\"))
            if broken or _ends_paragraph(after.strip(), item=_ITEM.match(part[0]) is not None):
                paragraphs.append(_join_rows(part))
                part = []
    return paragraphs


def _join_rows(rows: list[str]) -> Paragraph:
    """Join the source rows of a paragraph or list item."""
    if rows[0].startswith("> "):  # quoted
        rows = [row.removeprefix("> ") for row in rows]
    joined = " ".join(rows).removesuffix("\\")
    item = _ITEM.fullmatch(joined)
    if item is None:
        return Paragraph(style_prose(joined))
    mark, words = item.groups()
    if mark[0].isdigit():
        return Paragraph(style_prose(words), mark=mark, number=int(mark[:-1]))
    return Paragraph(style_prose(words), mark=BULLET)


def _ends_paragraph(row: str, item: bool) -> bool:
    """Check whether this row ends the preceding paragraph.

    A numbered row does so only after a list item or if it is number 1, because a sentence may wrap
    just before a number.
    """
    begins = _ITEM.fullmatch(row)
    if begins is not None:
        mark = begins.group(1)
        return item or not mark[0].isdigit() or mark[:-1] == "1"
    return not row or row.startswith(_FENCE) or _HEADING.fullmatch(row) is not None
