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

_KEY = re.compile(r"^[^\s:=]+[:=]")
"""The key of a map's entry, with its sign."""


def elide_line(cells: Line, columns: int) -> Line:
    """Fit a line into `columns`, replacing the words that do not fit with an ellipsis."""
    if line_width(cells) <= columns:
        return cells
    if columns < 1:
        return ()
    whole = plain_text(cells)
    end = 0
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
            kept = separator.join(parts[:count]) + (" …" if count < len(parts) else "")
            if width(kept) <= columns:
                return kept
    return plain_text(elide_line(((label, ""),), columns))


def fit_listing(listing: Listing, columns: int) -> str:
    """Format as many whole entries as fit into `columns`, and count the rest."""
    if listing.brackets == "()" and listing.total == 2:  # "(0,+1)" would read as another ballot
        return elide(make_visible(listing.shortened(2)), columns)
    for count in range(min(len(listing.items), max(columns, 0) // 2 + 1), 0, -1):
        if width(shown := make_visible(listing.shortened(count))) <= columns:
            return shown
    partial = elide(make_visible(listing.shortened(1)), columns)
    if not re.fullmatch(r"(\+\d+ )?…", partial):
        return partial
    count_only = listing.shortened(0)
    return count_only if width(count_only) <= columns else elide(f"+{listing.total}", columns)


def fit_entry(listing: Listing, index: int, columns: int, was: str = "") -> str:
    """Format the entries around the one at `index`, and count those on each side: "+3 y:B +2".

    If even that entry is too long, keep the part of it that differs from `was`.
    """
    items = [make_visible(item) for item in listing.items]
    hidden = listing.total - len(items)
    earlier, later = (hidden, 0) if listing.keep_end else (0, hidden)
    for count in range(min(len(items), max(columns, 0) // 2 + 1), 0, -1):
        start = max(index - count + 1, 0)
        before, after = earlier + start, later + len(items) - start - count
        head, tail = ([f"+{number}"] if number else [] for number in (before, after))
        inner = listing.separator.join([*head, *items[start : start + count], *tail])
        if width(shown := f"{listing.brackets[:1]}{inner}{listing.brackets[1:]}") <= columns:
            return shown
    others = " …" if listing.total > 1 else ""
    if width(items[index] + others) <= columns:
        return items[index] + others
    key = "".join(_KEY.findall(items[index]))
    key = key if width(key) < columns - len("… x") else ""
    value = items[index].removeprefix(key)
    old = was.removeprefix(key)
    return key + fit_change(value, old, columns - width(key))


def count_common(one: str, other: str) -> int:
    """Return the length of the common prefix."""
    differing = (i for i, (a, b) in enumerate(zip(one, other, strict=False)) if a != b)
    return next(differing, min(len(one), len(other)))


def fit_change(now: str, was: str, columns: int) -> str:
    """Fit a label into `columns`, dropping its first words if they would hide what has changed."""
    shown = elide(now, columns)
    common = count_common(now, was)
    starts = [word.start() for word in _WORD.finditer(now) if word[0] != "·"]
    changed = next((w for w in _WORD.finditer(now) if w.end() > common and w[0] != "·"), None)
    if shown == now or changed is None or columns < 1:
        return shown
    if changed[0] in shown and shown != elide(was, columns):
        return shown
    for start in starts[1:]:
        if start <= changed.start() and width(rest := f"… {now[start : changed.end()]}") <= columns:
            more = f"… {elide(now[start:], columns - 2)}"
            return more if more.startswith(rest) else rest
    word = changed[0]
    if width(word) <= columns:
        return word
    # The end of "key:value" is the part that changes. It is cut between two tokens, if possible.
    tails = [word[token.start() :] for token in re.finditer(r"\w+", word)]
    tails += [word[start:] for start in range(len(word) + 1)]
    word = next(tail for tail in tails if width(tail) < columns)
    return f"…{word}"
