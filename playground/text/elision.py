"""Shorten text to a width without cutting a word or a value in two."""

from __future__ import annotations

import re

from playground.protocol.labels import SEPARATOR, Listing
from playground.text.styled_text import (
    Line,
    line_width,
    make_visible,
    plain_text,
    slice_line,
    width,
)

_WORD = re.compile(r"(?:\([^()\s]*\)|\{[^{}\s]*\}|[^\s,])+")
"""Text up to a space or comma.  A tuple such as the ballot (1,p2) counts as one word."""


def elide_line(cells: Line, columns: int) -> Line:
    """Fit a line into `columns`, replacing the words that do not fit with an ellipsis."""
    if line_width(cells) <= columns:
        return cells
    if columns < 1:
        return ()
    whole, end = plain_text(cells), 0
    if width(whole.rstrip()) <= columns:
        return slice_line(cells, 0, len(whole.rstrip()))
    for word in _WORD.finditer(whole):
        if width(whole[: word.end()]) + len(" …") > columns:
            break
        if word[0] not in ("·", "→", "★"):
            end = word.end()
    # A field name without its value says nothing: drop "· commit" rather than show "· commit …".
    head, separator, last = whole[:end].rpartition(SEPARATOR)
    if separator and " " not in last and not whole.startswith(SEPARATOR, end):
        end = len(head)
    return (*slice_line(cells, 0, end), (" …" if end else "…", "dim"))


def elide(label: str, columns: int) -> str:
    """Fit a label into `columns`: first with narrower separators, then without its last words."""
    if width(label) <= columns:
        return label
    parts = label.split(SEPARATOR)
    for count in range(min(len(parts), columns), 0, -1):
        for separator in (SEPARATOR, ", "):
            kept = separator.join(parts[:count]) + " …" * (count < len(parts))
            if width(kept) <= columns:
                return kept
    return plain_text(elide_line(((label, ""),), columns))


def fit_listing(listing: Listing, columns: int) -> str:
    """Format as many whole entries as fit into `columns`, and count the rest."""
    for count in range(min(len(listing.items), max(columns, 0) // 2 + 1), 0, -1):
        if width(shown := make_visible(listing.shortened(count))) <= columns:
            return shown
    partial = elide(make_visible(listing.shortened(1)), columns)
    if not re.fullmatch(r"(\+\d+ )?…", partial):
        return partial
    count_only = listing.shortened(0)
    return count_only if width(count_only) <= columns else elide(f"+{listing.total}", columns)
