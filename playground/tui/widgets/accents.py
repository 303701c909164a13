"""Composes the bitmaps of accented letters, such as ä and É, from a letter and a mark.

A bitmap is a tuple of rows, in which "#" is a dot and "." is blank. The two top rows of a short
letter are blank, and so is the last row of a letter without a descender. A mark is one row, which
replaces the first or the last of these.
"""

from __future__ import annotations

from collections.abc import Mapping
from unicodedata import normalize

Picture = tuple[str, ...]

MARKS_ABOVE = {
    "\u0300": "##..",
    "\u0301": "..##",
    "\u0302": ".##.",
    "\u0303": ".##.##",
    "\u0304": "####",
    "\u0306": "#..#",
    "\u0307": "##",
    "\u0308": "##..##",
    "\u030a": ".##.",
    "\u030b": ".##.##",
    "\u030c": "#..#",
}
MARKS_BELOW = {"\u0323": "##", "\u0326": ".##", "\u0327": ".##", "\u0328": ".##"}
"""A row of dots for each combining mark."""

DOTTED_LETTERS = "ij"
"""The letters that lose their dot under an accent."""

LOOKALIKES = str.maketrans(
    "\u2018\u2019\u201a\u201c\u201d\u201e\u00ab\u00bb\u2010\u2011\u2212", '\'\',"""""---'
)
"""Maps typographic quotation marks, hyphens and the minus sign to ASCII."""


def compose_bitmap(char: str, pictures: Mapping[str, Picture]) -> Picture:
    """Compose the bitmap of a character that has none; return () if that is impossible."""
    parts = normalize("NFD", char.translate(LOOKALIKES))  # the letter, then its marks
    letter = parts[0]
    found = pictures.get(letter, ())
    for mark in parts[1:]:
        if mark in MARKS_ABOVE and found:
            if letter in DOTTED_LETTERS:
                found = _remove_dot(found)
            found = _add_mark_above(found, MARKS_ABOVE[mark])
        elif mark in MARKS_BELOW and found:
            width = max(len(found[0]), len(MARKS_BELOW[mark]))
            found = _centre_rows([*found[:-1], MARKS_BELOW[mark]], width)
        else:
            return ()
    return found


def _remove_dot(rows: Picture) -> Picture:
    blank = "." * len(rows[0])
    return (blank, blank, *rows[2:])


def _add_mark_above(rows: Picture, mark: str) -> Picture:
    """Put a mark above a letter. A tall letter's third row is removed to make space."""
    tall = "#" in rows[0] + rows[1]
    letter = (rows[0], rows[1], *rows[3:]) if tall else rows[1:]
    return _centre_rows([mark, *letter], max(len(mark), len(rows[0])))


def _centre_rows(rows: list[str], width: int) -> Picture:
    return tuple(row.center(width, ".") for row in rows)
