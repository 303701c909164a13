"""Pages of text: a course's own pages, a protocol's rules and a lesson's conclusion."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.slides.page import Page
from playground.slides.prose import (
    PARAGRAPH_SPACING,
    TextRow,
    measure_height,
    measure_indent,
    place_rows,
    split_paragraph,
    wrap_paragraphs,
)
from playground.slides.slide import (
    HEADING_HEIGHT,
    HEIGHT,
    MARGIN,
    MIN_SIZE,
    WIDTH,
    Bitmap,
    Element,
)
from playground.slides.text_table import draw_table, fit_columns, measure_rows, split_table
from playground.text.blocks import Block, Image, Paragraph, Table, convert_to_list

PAGE_MARGIN = 140
PAGE_WIDTH = WIDTH - 2 * PAGE_MARGIN
PAGE_TOP = HEADING_HEIGHT + MARGIN
PAGE_HEIGHT = HEIGHT - PAGE_TOP - MARGIN

PAGE_SIZES = (48, 44, 40, 36)
"""The font sizes of a page of text. It gets the largest at which it fits on one slide."""

MIN_IMAGE_HEIGHT = PAGE_HEIGHT // 2
"""An image shrinks to this height to share a slide with text, and no further."""

MAX_IMAGE_ZOOM = 2
"""An image that is enlarged more looks blurred."""


class PlacedBlock(NamedTuple):
    """A block and its box. A list item's box includes its mark."""

    block: Block
    top: int
    height: int
    left: int
    width: int


def make_text_pages(title: str, place: str, blocks: Sequence[Block]) -> list[Page]:
    """Return one page, or several if the text does not fit at the smallest size."""
    blocks = [*_replace_oversized_tables(blocks)]
    size = _choose_size(blocks)
    texts = _paginate(_set_column_widths(blocks, size), size)
    continued = " · ".join(filter(None, [place, "continued"]))
    return [
        Page("text", title, continued if n else place, text, size) for n, text in enumerate(texts)
    ]


def fits_slide(table: Table, size: int = MIN_SIZE) -> bool:
    """Check that a slide has room for all columns, and for any one row under the heading."""
    fitted = fit_columns(table, size, PAGE_WIDTH)
    if fitted is None:
        return False
    heading, *body = measure_rows(fitted, size)
    return heading + max(body, default=0) <= PAGE_HEIGHT


def _replace_oversized_tables(blocks: Sequence[Block]) -> Iterator[Block]:
    for block in blocks:
        if isinstance(block, Table) and not fits_slide(block):
            yield from convert_to_list(block)
        else:
            yield block


def _choose_size(blocks: Sequence[Block]) -> int:
    """Return the largest font size at which the blocks fit one slide, or else the smallest.

    The choice is among the `PAGE_SIZES` that suit every table. If there is none, it is `MIN_SIZE`.
    """
    tables = [block for block in blocks if isinstance(block, Table)]
    sizes = [size for size in PAGE_SIZES if all(fits_slide(table, size) for table in tables)]
    for size in sizes:
        if _measure_blocks(_set_column_widths(blocks, size), size) <= PAGE_HEIGHT:
            return size
    return min(sizes, default=MIN_SIZE)


def _set_column_widths(blocks: Sequence[Block], size: int) -> list[Block]:
    return [
        (fit_columns(block, size, PAGE_WIDTH) or block) if isinstance(block, Table) else block
        for block in blocks
    ]


def _paginate(blocks: Sequence[Block], size: int) -> list[list[Block]]:
    """Fill one slide after the other. A heading moves to the next with what follows it."""
    texts: list[list[Block]] = [[]]
    for block in blocks:
        used = _measure_blocks(texts[-1], size) + _measure_gap(block, size) if texts[-1] else 0
        for part in _split(block, size, PAGE_HEIGHT - used):
            if texts[-1] and not _fits_height([*texts[-1], part], size):
                heading = [texts[-1].pop()] if _strands_heading(texts[-1], part, size) else []
                texts.append(heading)
            texts[-1].append(part)
    return texts


def _strands_heading(full: Sequence[Block], following: Block, size: int) -> bool:
    """Check whether a full slide ends with a heading that can move to the next."""
    last = full[-1]
    is_heading = isinstance(last, Paragraph) and last.form == "heading"
    return is_heading and len(full) > 1 and _fits_height([last, following], size)


def _split(block: Block, size: int, free: int) -> Sequence[Block]:
    """Return a block in parts that fit a slide. A long table begins in the `free` height."""
    match block:
        case Paragraph():
            return split_paragraph(block, size, PAGE_WIDTH, PAGE_HEIGHT)
        case Table() if not _fits_height([block], size):
            return split_table(block, size, free, PAGE_HEIGHT)
    return [block]


def place_blocks(page: Page) -> Iterator[PlacedBlock]:
    """Say where a page's blocks stand. Without a figure, they are a little above the middle."""
    heights = [_measure_block(block, page.size) for block in page.text]
    spare = PAGE_HEIGHT - _measure_blocks(page.text, page.size)
    images = [(n, block) for n, block in enumerate(page.text) if isinstance(block, Image)]
    # Each image grows by its share of the spare height, and leaves the rest to those after it.
    for done, (n, image) in enumerate(images):
        share = spare // (len(images) - done)
        growth = min(_measure_full_height(image) - heights[n], share)
        heights[n] += growth
        spare -= growth
    y = PAGE_TOP if page.figure.elements else PAGE_TOP + spare // 3
    for n, (block, height) in enumerate(zip(page.text, heights, strict=True)):
        y += _measure_gap(block, page.size) if n else 0
        yield PlacedBlock(block, y, height, *_place_across(block, page.size, height))
        y += height


def _place_across(block: Block, size: int, height: int) -> tuple[int, int]:
    """Return a block's left edge and its width."""
    match block:
        case Paragraph():
            indent = measure_indent(block, size)
            return PAGE_MARGIN + indent, PAGE_WIDTH - indent
        case Table():
            return PAGE_MARGIN, sum(block.widths)
        case Image():
            width = min(max(height * block.width // block.height, 1), PAGE_WIDTH)
            return (WIDTH - width) // 2, width


def draw_blocks(page: Page) -> Iterator[Element]:
    for block, top, height, left, width in place_blocks(page):
        match block:
            case Paragraph():
                yield from place_rows(_wrap(block, page.size), PAGE_MARGIN, top)
            case Table():
                yield from draw_table(block, page.size, left, top)
            case Image():
                yield Bitmap(left, top, width, height, block)


def _wrap(paragraph: Paragraph, size: int) -> list[TextRow]:
    return wrap_paragraphs([paragraph], size, PAGE_WIDTH)


def _fits_height(blocks: Sequence[Block], size: int) -> bool:
    return _measure_blocks(blocks, size) <= PAGE_HEIGHT


def _measure_blocks(blocks: Sequence[Block], size: int) -> int:
    gaps = sum(_measure_gap(block, size) for block in blocks[1:])
    return gaps + sum(_measure_block(block, size) for block in blocks)


def _measure_block(block: Block, size: int) -> int:
    """Return the least height of a block."""
    match block:
        case Paragraph():
            return measure_height(_wrap(block, size))
        case Table():
            return sum(measure_rows(block, size))
        case Image():
            return min(_measure_full_height(block), MIN_IMAGE_HEIGHT)


def _measure_full_height(image: Image) -> int:
    zoom = min(PAGE_WIDTH / image.width, PAGE_HEIGHT / image.height, MAX_IMAGE_ZOOM)
    return max(int(image.height * zoom), 1)


def _measure_gap(block: Block, size: int) -> int:
    """Return the space above a block: twice that of narration, once within a list's item, and none
    above a row of code.
    """
    gap = round(size * PARAGRAPH_SPACING)
    if not isinstance(block, Paragraph):
        return 2 * gap
    if block.form == "code":
        return 0
    return gap if block.depth else 2 * gap
