"""Pages of text: a course's own pages, a protocol's rules and a lesson's conclusion."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.teaching.slides.page import Block, Page, Paragraph
from playground.teaching.slides.prose import (
    Row,
    measure_height,
    place_rows,
    split_paragraph,
    wrap_paragraphs,
)
from playground.teaching.slides.slide import HEADING_HEIGHT, HEIGHT, MARGIN, WIDTH, Element

PAGE_MARGIN = 140
PAGE_WIDTH = WIDTH - 2 * PAGE_MARGIN
PAGE_TOP = HEADING_HEIGHT + MARGIN
PAGE_HEIGHT = HEIGHT - PAGE_TOP - MARGIN

PAGE_SIZES = (48, 44, 40, 36)
"""The font sizes of a page of text. It gets the largest at which it fits on one slide."""


class PlacedBlock(NamedTuple):
    block: Block
    top: int
    height: int


def make_text_pages(title: str, place: str, blocks: Sequence[Block]) -> list[Page]:
    """Return one page, or several if the text does not fit at the smallest size."""
    fitting = (size for size in PAGE_SIZES if _measure_blocks(blocks, size) <= PAGE_HEIGHT)
    size = next(fitting, PAGE_SIZES[-1])
    texts: list[list[Block]] = [[]]
    for part in (part for block in blocks for part in _split(block, size)):
        if texts[-1] and _measure_blocks([*texts[-1], part], size) > PAGE_HEIGHT:
            texts.append([])
        texts[-1].append(part)
    continued = " · ".join(filter(None, [place, "continued"]))
    return [
        Page("text", title, continued if n else place, text, size) for n, text in enumerate(texts)
    ]


def place_blocks(page: Page) -> Iterator[PlacedBlock]:
    """Say where a page's blocks stand. Without a figure, they are a little above the middle."""
    spare = PAGE_HEIGHT - _measure_blocks(page.text, page.size)
    y = PAGE_TOP if page.figure.elements else PAGE_TOP + spare // 3
    for n, block in enumerate(page.text):
        rows = _wrap(block, page.size)
        y += rows[0].gap if n else 0
        yield PlacedBlock(block, y, measure_height(rows))
        y += measure_height(rows)


def draw_blocks(page: Page) -> Iterator[Element]:
    for block, top, _ in place_blocks(page):
        yield from place_rows(_wrap(block, page.size), PAGE_MARGIN, top)


def _wrap(block: Block, size: int) -> list[Row]:
    assert isinstance(block, Paragraph)
    rows = wrap_paragraphs([block.cells], size, PAGE_WIDTH)
    return [row._replace(gap=2 * row.gap) for row in rows]


def _split(block: Block, size: int) -> Sequence[Block]:
    assert isinstance(block, Paragraph)
    parts = split_paragraph(block.cells, size, PAGE_WIDTH, PAGE_HEIGHT)
    return [block._replace(cells=cells) for cells in parts]


def _measure_blocks(blocks: Sequence[Block], size: int) -> int:
    return measure_height([row for block in blocks for row in _wrap(block, size)])
