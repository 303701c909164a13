"""Renders Markdown narration as styled lines: paragraphs, headings, lists, links and fenced code.

Narration appears on the first screen. Importing a Markdown library for this small subset would make
start-up a third slower.
"""

from __future__ import annotations

import re
from itertools import pairwise
from urllib.parse import quote

from playground.text.blocks import (
    BULLET,
    Paragraph,
    embolden,
    group_by_link,
    make_link_tag,
    split_tag,
)
from playground.text.styled_text import Cell, Line, line, make_visible, merge_cells, style_prose

WEB_LINK = re.compile(
    r"""
    (?<![\w\])!\\])  # not an index, as in log[1](x), nor an image
    \[ (?P<text> [^\[\]]+ ) \]
    \( (?P<target> (?:https?://|mailto:) (?: [^\s()`] | \([^\s()`]*\) )+ ) \)
    """,
    re.VERBOSE | re.ASCII,
)
"""The one form of link that narration has. Its address may contain pairs of parentheses."""

_HEADING = re.compile(r"#{1,6}\s+(.*?)\s*#*")
_ITEM = re.compile(r"([-*+]|\d{1,3}[.)])\s+(.*)")
_FENCE = ("```", "~~~")


def parse_paragraphs(text: str) -> list[Line]:
    """Return a line for each paragraph, heading, list item and row of fenced code."""
    return [spell_out_links(paragraph.marked_cells) for paragraph in read_paragraphs(text)]


def parse_line(text: str) -> Line:
    """Return narration as one line, for a place that has no room for paragraphs."""
    return spell_out_links(_style(text))


def spell_out_links(cells: Line) -> Line:
    """Put each link's address after its text, for a place in which it cannot be followed."""
    spelled: list[Cell] = []
    for target, group in group_by_link(cells):
        for text, tag in group:
            style, _ = split_tag(tag)
            spelled.append((text, style))
        if target:
            spelled.append((f" ({target})", "dim"))
    return tuple(spelled)


def read_paragraphs(text: str) -> list[Paragraph]:
    """Return the paragraphs, headings, list items and rows of fenced code."""
    paragraphs: list[Paragraph] = []
    in_code = False
    pending: list[str] = []  # the rows of the paragraph that has not ended yet
    for row, next_row in pairwise([*text.splitlines(), ""]):
        bare = row.strip()
        if bare.startswith(_FENCE):
            in_code = not in_code
        elif in_code:
            paragraphs.append(Paragraph(line((make_visible(row), "code")), form="code"))
        elif heading := _HEADING.fullmatch(bare):
            paragraphs.append(Paragraph(embolden(_style(heading[1])), form="heading"))
        elif bare:
            pending.append(bare)
            has_hard_break = row.endswith(("  ", "\\"))
            is_item = _ITEM.match(pending[0]) is not None
            if has_hard_break or _ends_paragraph(next_row.strip(), after_item=is_item):
                paragraphs.append(_join_rows(pending))
                pending = []
    return paragraphs


def _style(text: str) -> Line:
    """Style emphasis, code and links."""
    cells = style_prose(text)
    if "](" not in text:
        return cells
    # With a cell for each character, a link's offsets are indexes. Code is masked: it has no links.
    tagged = [(char, tag) for words, tag in cells for char in words]
    masked = "".join("`" if tag == "code" else char for char, tag in tagged)
    styled: list[Cell] = []
    at = 0
    for link in WEB_LINK.finditer(masked):
        target = quote(link["target"], safe="%/:?#=&+,;@!~()*'$")
        label = tagged[link.start("text") : link.end("text")]
        styled += tagged[at : link.start()]
        styled += [(char, make_link_tag(style, target)) for char, style in label]
        at = link.end()
    return tuple(merge_cells(styled + tagged[at:]))


def _join_rows(rows: list[str]) -> Paragraph:
    """Join the source rows of a paragraph or list item."""
    if rows[0].startswith("> "):  # quoted
        rows = [row.removeprefix("> ") for row in rows]
    joined = " ".join(rows).removesuffix("\\")
    item = _ITEM.fullmatch(joined)
    if item is None:
        return Paragraph(_style(joined))
    mark, words = item.groups()
    if mark[0].isdigit():
        return Paragraph(_style(words), mark=mark, number=int(mark[:-1]))
    return Paragraph(_style(words), mark=BULLET)


def _ends_paragraph(row: str, after_item: bool) -> bool:
    """Check whether this row ends the preceding paragraph.

    A numbered row does so only after a list item or if it is number 1, because a sentence may wrap
    just before a number.
    """
    if item := _ITEM.fullmatch(row):
        mark = item.group(1)
        return after_item or not mark[0].isdigit() or mark[:-1] == "1"
    return not row or row.startswith(_FENCE) or _HEADING.fullmatch(row) is not None
