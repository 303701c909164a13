"""Shortens a picture's docstring to a caption of one row."""

from __future__ import annotations

import re

from playground.protocol.pictures import Picture
from playground.teaching.slides.prose import measure, shorten
from playground.teaching.slides.slide import MIN_SIZE, TEXT_WIDTH
from playground.text.english import capitalise
from playground.text.styled_text import Line, line

CLAUSE_END = re.compile(r"(?<=[.:;]) ")

SYMBOL = re.compile(r"(?<!\S)[^\w\s](?![^\s.,])")
"""A character that stands alone, as those that a legend explains."""


def make_caption(picture: Picture, shown: str) -> Line:
    """Return the docstring's first clause, and those that explain a symbol in the text `shown`.

    If they are too long, the picture's name replaces the first.
    """
    first, *rest = CLAUSE_END.split(" ".join(picture.doc.split()))
    legend = [clause for clause in rest if any(sign in shown for sign in SYMBOL.findall(clause))]
    name = capitalise(picture.name.replace("_", " "))
    for clauses in ([first or name, *legend], [name, *legend], [first or name], [name]):
        cells = line(("  ·  ".join(clause.rstrip(".:;") for clause in clauses), "dim"))
        if measure(cells, MIN_SIZE) <= TEXT_WIDTH:
            break
    return shorten(cells, MIN_SIZE, TEXT_WIDTH)
