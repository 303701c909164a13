"""Shortens text to a width, if possible without cutting a word or a value in two.

A cut value could be read as another one, so whole words or entries are left out, and an ellipsis
stands for them. A count such as "+3" would read as a value too. Each function tries its forms from
the most to the least informative, and returns the first that fits.

The parts of a value's label, such as "term 2 · commit 5", are joined by `SEPARATOR`. A listing has
the labels of a collection's entries, and is compound if they are the parts of a ballot, a vote or a
vector.

    function       shortens       and keeps         as in
    elide_line     a styled line  its first words   term 2 …
    elide          a label        its first parts   term 2, commit 5 …
    elide_or_clip  a label        at least a stump  candid…
    fit_event      a label        its first value   A
    fit_change     a label        what has changed  … commit 5
    fit_listing    a listing      one of its ends   a:1 b:2 …
    fit_entry      a listing      a given entry     … c:3 …
    fit_compound   a compound     a given part      {…,S2:1,…}
    clip_ballots   any text       all but names     (4,Ali…) A
    strip_ballot   a vote         no parentheses    4,Al… A

A word that is too long loses its end or its middle, and never its beginning.
"""

from __future__ import annotations

import re
from functools import partial
from typing import TYPE_CHECKING

from playground.nouns import SEPARATOR
from playground.text.styled_text import (
    Line,
    clip,
    line_width,
    make_visible,
    plain_text,
    slice_line,
    width,
)

if TYPE_CHECKING:  # the menu shortens text too, and should not wait for the vocabulary
    from playground.protocol.labels import Listing

_WORD = re.compile(r"(?:\([^()\s]*\)|\{[^{}\s]*\}|[^\s,])+")
"""Text up to a space or comma.  A tuple such as the ballot (1,p2) counts as one word."""

_KEY = re.compile(r"^[^\s:=]+[:=]")
"""The key of a map's entry, with its sign."""

_BALLOT = re.compile(r"\((\d+),([^\W\d][\w-]*)\)")
"""A round and a name."""

_CONNECTIVES = ("·", "→", "★")
"""Signs that belong to the word after them, so that a shortened line must not end in one."""


def elide_line(cells: Line, columns: int) -> Line:
    """Fit a line into `columns`, replacing the words that do not fit with an ellipsis."""
    if line_width(cells) <= columns:
        return cells
    if columns < 1:
        return ()
    whole = plain_text(cells)
    if width(whole.rstrip()) <= columns:
        return slice_line(cells, 0, len(whole.rstrip()))
    end = 0  # of the text that is kept
    for word in _WORD.finditer(whole):
        if width(whole[: word.end()]) + len(" …") > columns:
            break
        if word[0] not in _CONNECTIVES:
            end = word.end()
    # A field name without its value says nothing: drop "· commit" rather than show "· commit …".
    head, separator, last_part = whole[:end].rpartition(SEPARATOR)
    is_part_cut = not whole.startswith(SEPARATOR, end)
    if separator and is_part_cut and " " not in last_part:
        end = len(head)
    return (*slice_line(cells, 0, end), (" …" if end else "…", "dim"))


def elide(label: str, columns: int) -> str:
    """Fit a label into `columns`. Keep as many whole parts as fit, with narrower separators if that
    helps. If not even the first part fits, keep its first words.
    """
    if width(label) <= columns:
        return label
    parts = label.split(SEPARATOR)
    for count in range(min(len(parts), columns), 0, -1):
        for separator in (SEPARATOR, ", "):
            kept = separator.join(parts[:count]) + (" …" if count < len(parts) else "")
            if width(kept) <= columns:
                return kept
    return plain_text(elide_line(((label, ""),), columns))


def elide_or_clip(label: str, columns: int, too_few: int = len("…")) -> str:
    """Fit a label into `columns` by whole words, or cut a word if too little would be left.

    `too_few` is the greatest width, with the ellipsis, at which the whole words say too little.
    """
    whole_words = elide(label, columns)
    return whole_words if width(whole_words) > too_few else clip(label, columns)


def fit_event(label: str, columns: int, mark: str = "") -> str:
    """Return "Delivered A · from p1", or else "Delivered A" or "A", or "" if none of them fits.

    `mark` is appended if further parts are left out.
    """
    first, _, rest = label.partition(SEPARATOR)
    value = first.partition(" ")[2]
    ending = mark if rest else ""
    forms = [label, *(each + ending for each in (first, value) if each)]
    return next((form for form in forms if width(form) <= columns), "")


def fit_listing(listing: Listing, columns: int) -> str:
    """Format as many whole entries as fit into `columns`, from the end that the listing keeps."""
    for count in _count_down_entries(listing, columns):
        if width(shown := format_end(listing, count)) <= columns:
            return shown
    # No whole entry fits. Show the first words of one or, failing that, only their number.
    start_of_entry = elide(format_end(listing, 1), columns)
    if start_of_entry.strip("…,({ "):
        return start_of_entry
    counts = (listing.shortened(0), f"…({listing.total})")
    return next((count for count in counts if width(count) <= columns), start_of_entry[-1:])


def format_end(listing: Listing, count: int) -> str:
    """Format `count` entries from the end that a listing keeps: "… B C" or "A B …"."""
    start = max(len(listing.items) - count, 0) if listing.keep_end else 0
    window = [*listing.items[start : start + count]]
    return make_visible(_format_window(listing, window, start)) or "-"


def _count_down_entries(listing: Listing, columns: int) -> range:
    """Return the numbers of entries worth trying, largest first.

    Each entry but the last takes at least two columns, with its separator.
    """
    most_that_fit = max(columns, 0) // 2 + 1
    return range(min(len(listing.items), most_that_fit), 0, -1)


def fit_entry(listing: Listing, index: int, columns: int, was: str = "") -> str:
    """Format the entry at `index` with its neighbours: "… x:A y:B …".

    If even that entry is too long, keep the part of it that differs from `was`.
    """
    if window := _fit_window(listing, index, columns):
        return window
    entry = make_visible(listing.items[index])
    alone = f"{entry} …" if listing.total > 1 else entry
    if width(alone) <= columns:
        return alone
    key = "".join(_KEY.findall(entry))
    if width(key) + len("… x") >= columns:  # it would leave no room for the value
        return fit_change(entry, was, columns)
    return key + fit_change(entry.removeprefix(key), was.removeprefix(key), columns - width(key))


def fit_compound(listing: Listing, changed: int | None, columns: int) -> str:
    """Fit a ballot, a vote or a vector, keeping the part that has `changed`, or else its value."""
    last = len(listing.items) - 1
    usual = last if listing.keep_end else 0
    index = usual if changed is None else changed
    text = clip_ballots(make_visible(_format_window(listing, [*listing.items], 0)), columns)
    if width(text) <= columns:
        return text
    if index == 0 and _BALLOT.fullmatch(listing.items[0]):  # a vote: begin its value too
        return clip(text, columns)
    if window := _fit_window(listing, index, columns):
        return window
    part = make_visible(listing.items[index])
    if _KEY.match(part):
        others = " …" if last and columns >= len("k…:1 …") else ""
        return _clip_word(part, columns - len(others)) + others
    after = " …" if index < last else ""
    return clip(f"… {part}{after}" if index else text, columns)


def clip_ballots(text: str, columns: int) -> str:
    """Clip the names in a text's ballots until it fits, or until only their rounds are left."""
    names = [name for _, name in _BALLOT.findall(text)]
    room = min(max(map(width, names), default=0), columns)
    shown = text
    while width(shown) > columns and room > 1:
        room -= 1
        shown = _BALLOT.sub(partial(_clip_ballot, room), text)
    return shown


def strip_ballot(text: str, columns: int) -> str:
    """Fit "(1,p1) A" as "1,p1 A" or "1,… A", or return "" if it is no ballot or still too long."""
    if not _BALLOT.match(text):
        return ""
    bare = clip_ballots(text, columns + len("()")).removeprefix("(").replace(")", "", 1)
    return bare if width(bare) <= columns else ""


def _clip_ballot(name_columns: int, ballot: re.Match[str]) -> str:
    return f"({ballot[1]},{clip(ballot[2], name_columns)})"


def _fit_window(listing: Listing, index: int, columns: int) -> str:
    """Format the entry at `index` with the neighbours that fit, or return "" if it does not.

    Earlier neighbours are shown first, and later ones only once the window reaches the start.
    """
    items = [make_visible(item) for item in listing.items]
    for count in _count_down_entries(listing, columns):
        start = max(index - count + 1, 0)
        shown = _format_window(listing, items[start : start + count], start)
        if width(shown) <= columns:
            return shown
    return ""


def _format_window(listing: Listing, window: list[str], start: int) -> str:
    """Format the entries from `listing.items[start]` on, between marks for all others."""
    # `items` may lack some entries: the first ones if it keeps the end, and otherwise the last.
    unlisted = listing.total - len(listing.items)
    before = start + unlisted if listing.keep_end else start
    after = listing.total - before - len(window)
    head = ["…"] if before else []
    tail = ["…"] if after else []
    inner = listing.separator.join([*head, *window, *tail])
    return f"{listing.brackets[:1]}{inner}{listing.brackets[1:]}"


def count_common(one: str, other: str) -> int:
    """Return the length of the common prefix."""
    differing = (i for i, (a, b) in enumerate(zip(one, other, strict=False)) if a != b)
    return next(differing, min(len(one), len(other)))


def fit_change(now: str, was: str, columns: int) -> str:
    """Fit a label into `columns`, dropping its first words if they would hide what has changed.

    If only the last word of "term 2 · commit 5" is new, "… commit 5" says more than "term 2 …".
    """
    shown = elide(now, columns)
    if not shown.endswith("…"):
        return shown
    if width(with_short_names := clip_ballots(now, columns)) <= columns:
        return with_short_names
    words = [word for word in _WORD.finditer(now) if word[0] != "·"]
    unchanged = count_common(now, was)
    changed = next((word for word in words if word.end() > unchanged), None)
    if changed is None:
        return shown
    # The changed word may also occur earlier, so the old label must look different too.
    shows_change = changed[0] in shown and shown != elide(was, columns)
    if shows_change:
        return shown
    # Drop ever more words from the start, until the changed one fits.
    later_starts = [word.start() for word in words[1:] if word.start() <= changed.start()]
    for start in later_starts:
        up_to_change = f"… {now[start : changed.end()]}"
        if width(up_to_change) <= columns:
            longer = f"… {elide(now[start:], columns - len('… '))}"
            return longer if longer.startswith(up_to_change) else up_to_change
    if changed is not words[-1] and width(changed[0]) < columns:
        return f"{changed[0]}…"
    shown = _clip_word(changed[0], columns)
    if shown.endswith("…") and was.startswith(shown[:-1], changed.start()):  # it looks unchanged
        return clip_middle(changed[0], unchanged - changed.start(), columns)
    return shown


def clip_middle(word: str, at: int, columns: int) -> str:
    """Keep the beginning of a long word, and what follows from index `at` on: "trans…2"."""
    if at < 1 or columns < len("x…x…"):
        return clip(word, columns)
    end = clip(word[at:], columns - len("x…"))
    return clip(f"{word[:at]}…", columns - width(end)) + end


def _clip_word(word: str, columns: int) -> str:
    """Cut the end of a word that is too long. In "key:value", the key gives way first."""
    key = "".join(_KEY.findall(word))[:-1]
    value = word.removeprefix(key)
    if key and width(f"k…{value}") <= columns:
        return clip(key, columns - width(value)) + value
    return clip(clip_ballots(word, columns), columns)
