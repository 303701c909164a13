"""Tells the names of values and nodes from the English words that are spelt like them."""

from __future__ import annotations

import re
from collections.abc import Iterator

from playground.text.styled_text import HUES, Cell, Line, merge_cells
from playground.views.hues import Hues

_WORD = re.compile(r"[A-Za-z][a-z]+")
"""A value that may be an ordinary word, unlike ATTACK, B or v1."""

_QUOTES = ('"', "“", "”", "'")

_NODE_A = re.compile(
    r"(?:^|(?<=[.?!] ))a(?= )"  # the article would have a capital
    r"|(?<![\w'(-])a(?=[,;:?]|\.(?!\w)|'s|$| (?:and|or|is|can|will|must|may|had|did)\b)"
    r"|(?<![\w'-])a(?= (?!series|means|news|bias|alias)[a-z]*[^\Wsui]s\b)"  # before a verb
)
"""The letter "a" where it cannot be the article."""


def mark_names(cells: Line, hues: Hues) -> Line:
    """Colour the values in narration, and set off the node `a` with its peers.

    A value that may be an ordinary word, as in "atomic commit", counts as one unless the author
    has set it off: as code, by emphasis or in quotes.
    """
    painted = (part for cell in cells for part in _paint_values(cell, hues))
    return mark_nodes(tuple(merge_cells(painted)), hues)


def _paint_values(cell: Cell, hues: Hues) -> Iterator[Cell]:
    whole, own_tag = cell
    at = 0
    # A single letter that the author has set off is a value, even if it could be an article.
    is_prose = own_tag not in ("code", "strong") or len(whole) > 1
    for text, tag in hues.paint((cell,), prose=is_prose):
        is_quoted = whole[:at].endswith(_QUOTES) and whole[at + len(text) :].startswith(_QUOTES)
        is_set_off = own_tag == "code" or (own_tag == "strong" and text == whole) or is_quoted
        yield text, own_tag if _WORD.fullmatch(text) and not is_set_off else tag
        at += len(text)


def mark_nodes(cells: Line, hues: Hues) -> Line:
    """In a run with a node `a`, set all nodes whose names are single letters in bold."""
    if "a" not in hues.nodes:
        return cells
    peers = "".join(pid for pid in hues.nodes if re.fullmatch("[b-z]", pid))
    pattern = _NODE_A.pattern
    if peers:
        pattern += rf"|(?<![\w'.-])[{peers}](?![\w-]|\.\w)"  # alone, unlike those of "e.g."
    whole = "".join(text for text, _ in cells)
    found = {match.start() for match in re.finditer(pattern, whole)}
    letters = [(letter, tag) for text, tag in cells for letter in text]
    marked = (
        (letter, "name" if at in found and not tag else tag)
        for at, (letter, tag) in enumerate(letters)
    )
    return tuple(merge_cells(marked))


def quote_values(cells: Line, hues: Hues) -> Line:
    """Colour the values in a sentence about a run, and quote those that look like words."""
    quoted: list[Cell] = []
    for text, tag in hues.paint(cells, prose=True):
        has_quotes = bool(quoted) and quoted[-1][0].endswith(_QUOTES)
        is_bare_word = tag in HUES and _WORD.fullmatch(text) and not has_quotes
        quoted.append((f"“{text}”" if is_bare_word else text, tag))
    return mark_nodes(tuple(quoted), hues)
