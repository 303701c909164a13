"""Sets off the names of values and nodes in prose, without catching words that are spelt alike.

A lesson may propose the value "commit", or have a node called "a". A slide colours values and
prints such a node in bold, but not in "atomic commit" or "a message". `hues` knows the run's values
and nodes, and `hues.paint` splits a text at each value, to give that the tag of its colour.
"""

import re
from collections.abc import Iterator

from playground.text.styled_text import HUES, Cell, Line, merge_cells
from playground.views.hues import Hues

_WORD = re.compile(r"[A-Za-z][a-z]+")
"""A value that may be an ordinary word, unlike ATTACK, B or v1."""

_QUOTES = ('"', "“", "”", "'")

_NODE_A = re.compile(
    # It begins a sentence, where the article would have a capital.
    r"(?:^|(?<=[.?!] ))a(?= )"
    # No noun follows: "a, b", "a's vote", "a is down".
    r"|(?<![\w'(-])a(?=[,;:?]|\.(?!\w)|'s|$| (?:and|or|is|can|will|must|may|had|did)\b)"
    # A verb in -s follows: "a votes". Singular nouns in -s are listed, or end in -ss, -us or -is.
    r"|(?<![\w'-])a(?= (?!series|means|news|bias|alias)[a-z]*[^\Wsui]s\b)"
)
"""The letter "a" where it cannot be the article."""


def mark_names(cells: Line, hues: Hues) -> Line:
    """Colour the values in narration, and set off the node `a` with its peers.

    A value that may be an ordinary word, as in "atomic commit", gets no colour unless the author
    has set it off: as code, by emphasis or in quotes.
    """
    painted = (part for cell in cells for part in _paint_values(cell, hues))
    return mark_nodes(tuple(merge_cells(painted)), hues)


def _paint_values(cell: Cell, hues: Hues) -> Iterator[Cell]:
    """Split a cell at its values, and colour those that cannot be meant as ordinary words."""
    whole, own_tag = cell
    at = 0
    # A single letter that the author has set off is a value, even if it could be an article.
    is_prose = own_tag not in ("code", "strong") or len(whole) > 1
    for text, tag in hues.paint((cell,), prose=is_prose):
        is_quoted = whole[:at].endswith(_QUOTES) and whole[at + len(text) :].startswith(_QUOTES)
        is_set_off = own_tag == "code" or (own_tag == "strong" and text == whole) or is_quoted
        is_ordinary_word = _WORD.fullmatch(text) and not is_set_off
        yield text, own_tag if is_ordinary_word else tag
        at += len(text)


def mark_nodes(cells: Line, hues: Hues) -> Line:
    """In a run with a node `a`, set all nodes whose names are single letters in bold."""
    if "a" not in hues.nodes:
        return cells
    peers = "".join(pid for pid in hues.nodes if re.fullmatch("[b-z]", pid))
    pattern = _NODE_A.pattern
    if peers:
        # Any other letter is a node if it stands alone, unlike those of "e.g." or "x-axis".
        pattern += rf"|(?<![\w'.-])[{peers}](?![\w-]|\.\w)"
    whole = "".join(text for text, _ in cells)
    node_positions = {match.start() for match in re.finditer(pattern, whole)}
    letters = [(letter, tag) for text, tag in cells for letter in text]
    marked = (
        (letter, "name" if at in node_positions and not tag else tag)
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
