"""The blocks of a text, before they are wrapped: paragraphs, tables and images.

The screen, the slides and each exported format lay them out in their own way.
"""

from collections.abc import Iterator, Sequence
from itertools import groupby
from pathlib import Path
from typing import Literal, NamedTuple

from playground.text.styled_text import LINK_PREFIX, Cell, Line, line

BULLET = "·"
"""The bullet of list items. The large font has a glyph for it too."""

LEVEL_COLUMNS = 2
"""The indent of each level of a list in a terminal: a bullet and its space."""

Role = Literal["narration", "question", "choice", "answer"]
Form = Literal["prose", "heading", "code"]
Alignment = Literal["left", "center", "right"]
ImageFormat = Literal["png", "jpeg", "gif"]


class Paragraph(NamedTuple):
    """A paragraph, a heading, a list item or one row of code.

    cells   its text, without an item's mark
    role    an "answer" belongs to the last question before it, and a handout prints it last
    depth   the number of list items that it stands under: 0 for an item of the outermost list,
            and 1 for that item's sub-items and further paragraphs
    mark    `BULLET` or a number such as "3."; only a list item has one
    number  that of a numbered item
    """

    cells: Line
    role: Role = "narration"
    depth: int = 0
    mark: str = ""
    number: int | None = None
    form: Form = "prose"

    @property
    def marked_cells(self) -> Line:
        """The text after its mark, as a terminal shows it."""
        return line(f"{self.mark} ", *self.cells) if self.mark else self.cells


class Table(NamedTuple):
    """Rows of cells, of which the first is the heading. Each has a cell for every column.

    source_line  where it begins in its Markdown, counted from 0
    widths       those of its columns in pixels, once it is on a slide
    """

    rows: Sequence[Sequence[Line]]
    alignments: Sequence[Alignment]
    source_line: int = 0
    widths: Sequence[int] = ()


class Image(NamedTuple):
    """An image file, with its size in pixels. Its `format` is that of its content."""

    path: Path
    description: str
    width: int
    height: int
    format: ImageFormat
    data: bytes


Block = Paragraph | Table | Image


def as_paragraph(text: Paragraph | Line) -> Paragraph:
    return text if isinstance(text, Paragraph) else Paragraph(text)


def make_link_tag(style: str, target: str) -> str:
    """Return the tag of a link's text. The target is percent-encoded, and so has no spaces."""
    return f"{LINK_PREFIX}{style} {target}"


def split_tag(tag: str) -> tuple[str, str]:
    """Return a tag's style, and the target of its link or ""."""
    if not tag.startswith(LINK_PREFIX):
        return tag, ""
    style, _, target = tag.removeprefix(LINK_PREFIX).partition(" ")
    return style, target


def group_by_link(cells: Line) -> Iterator[tuple[str, Iterator[Cell]]]:
    """Yield each run of cells that have the same link, after its target or ""."""

    def find_target(cell: Cell) -> str:
        _, tag = cell
        _, target = split_tag(tag)
        return target

    return groupby(cells, find_target)


def embolden(cells: Line) -> Line:
    """Make the plain text of a line strong, also in links."""
    bold = []
    for text, tag in cells:
        style, target = split_tag(tag)
        style = style or "strong"
        bold.append((text, make_link_tag(style, target) if target else style))
    return tuple(bold)


def convert_to_list(table: Table) -> Iterator[Paragraph]:
    """Yield a table that finds no room as a list: an item for each row, and one under it for each
    further cell.
    """
    heading, *body = table.rows
    if not body:
        yield from (Paragraph(name, mark=BULLET) for name in heading)
    for row in body:
        for column, (name, cell) in enumerate(zip(heading, row, strict=True)):
            label = line(*embolden(name), ": ") if name else ()
            yield Paragraph((*label, *cell), depth=1 if column else 0, mark=BULLET)
