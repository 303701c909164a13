"""Texts and tags of the values in pictures, and the rows into which pictures are drawn."""

from typing import Any, NamedTuple

from playground.protocol.display import describe
from playground.protocol.pictures import Cell, Mark
from playground.text.styled_text import Line

NEW_MARKER = "▸"
"""The prefix of a changed cell, as in a node's pane. The cell's colour may already have a meaning.
"""

CROSS = "✗"
"""The sign of a violation. It is added to bad bars, arrows and notes. A table brings its own."""


class FigureRow(NamedTuple):
    """One drawn line of a picture, with the facts that are needed to abridge or enlarge it.

    is_bad       it shows a violation, or a bar, node or arrow with a warning
    is_new       it shows a change
    has_content  it shows more than its name
    is_cut       a text or a column did not fit into its width
    bars         the indices of the `cells` that are a timeline's bars
    name         the name of a table's row or a timeline's lane, such as "to l1"
    content      what a table's row says besides its node's name, such as "down" and a log's entries
    """

    cells: Line
    is_bad: bool = False
    is_new: bool = False
    has_content: bool = False
    is_cut: bool = False
    bars: frozenset[int] = frozenset()
    name: str = ""
    content: tuple[str, ...] = ()


def text_of(cell: Any) -> str:
    value = cell.value if isinstance(cell, Cell) else cell
    return value if isinstance(value, str) else describe(value)


def mark_of(cell: Any) -> Mark:
    return cell.mark if isinstance(cell, Cell) else ""


def tag_of(cell: Any, new: bool) -> str:
    """Return the style tag of a picture's cell. A changed, uncoloured cell is highlighted."""
    mark = mark_of(cell)
    return "now" if new and mark in ("", "dim") and text_of(cell) else mark


def add_symbol(text: str, mark: Mark) -> str:
    """Prefix a bad value with a symbol, so that it stands out without colour."""
    return f"{CROSS} {text}".strip() if mark == "bad" else text
