"""Texts and tags of the values in pictures."""

from __future__ import annotations

from typing import Any

from playground.protocol.display import describe
from playground.protocol.pictures import Cell, Mark

NEW_MARKER = "▸"
"""The prefix of a changed cell, as in a node's pane. The cell's colour may already have a meaning.
"""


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
    return f"✗ {text}".strip() if mark == "bad" else text
