"""Shortens a picture's docstring to a caption of one row."""

import re

from playground.protocol.pictures import Drawing, Picture, Table
from playground.slides.prose import measure, shorten
from playground.slides.slide import MIN_SIZE, TEXT_WIDTH
from playground.text.english import capitalise
from playground.text.styled_text import Line, line
from playground.views.marks import text_of

CLAUSE_END = re.compile(
    r"(?<=[.:;]) "  # the space after a clause
    r"|, (?:or |and )?(?=[^\w\s] )"  # a comma before a symbol
)
"""The end of a clause, or of an entry in a legend such as "✓ committed, ? unknown"."""

SYMBOL = re.compile(r"(?<!\S)[^\w\s](?![^\s.,])")
"""A character that stands alone, as those that a legend explains."""


def make_caption(picture: Picture, drawing: Drawing, shown: str) -> Line:
    """Return the docstring's first clause, and those that explain a symbol in the text `shown`.

    The picture's name replaces the first if they are too long, or if it names a row or a column
    that is left out.
    """
    first, *rest = CLAUSE_END.split(" ".join(picture.doc.split()))
    legend = [clause for clause in rest if any(sign in shown for sign in SYMBOL.findall(clause))]
    name = capitalise(picture.name.replace("_", " "))
    omitted = [heading for heading in _list_headings(drawing) if heading not in shown]
    if not first or any(heading.lower() in first.lower() for heading in omitted):
        first = name
    # The first of these that fits is taken.
    for clauses in ([first, *legend], [name, *legend], [first], [name]):
        cells = line(("  ·  ".join(clause.rstrip(".:;") for clause in clauses), "dim"))
        if measure(cells, MIN_SIZE) <= TEXT_WIDTH:
            break
    return shorten(cells, MIN_SIZE, TEXT_WIDTH)


def _list_headings(drawing: Drawing) -> list[str]:
    """Return the names of a table's rows and columns that are words, unlike numbers or ballots."""
    if not isinstance(drawing, Table):
        return []
    names = [*drawing.head, *(text_of(row[0]) for row in drawing.rows)]
    return [name for name in names if name.replace(" ", "").isalpha()]
