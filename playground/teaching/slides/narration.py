"""Narration as slides show it: without the hints about keys, which only work on the screen."""

from __future__ import annotations

import re

from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, plain_text, slice_line

_KEY = re.compile(r".|:why|space|enter|tab|esc(ape)?|(ctrl|shift)\+\w+", re.IGNORECASE)

# These match text in which each character of a key is "\0", and that of any other code is "X".
_HINT = re.compile(r"\b(?:press(?:ing)?|hit|type) (?:\0+|Enter\b|Space\b)(?!-)", re.IGNORECASE)
_SENTENCE = re.compile(r".+?(?:(?<!\b\w\.\w)(?<!\bFig)[.?!]['\")]*\s+(?![a-z\d])|$)")
_LAST_CLAUSE = re.compile(r"[,;] (?:and|so|then)(?: then)? $")


def parse_narration(text: str) -> list[Line]:
    """Return the paragraphs of Markdown, without those that only tell the user to press a key."""
    pairs = ((cells, drop_instructions(cells)) for cells in parse_paragraphs(text))
    return [rest for cells, rest in pairs if rest == cells or plain_text(rest).strip()]


def drop_instructions(cells: Line) -> Line:
    """Remove each sentence that names a key to press, or only its last clause if that does."""
    masked = "".join(
        words if tag != "code" else ("\0" if _KEY.fullmatch(words) else "X") * len(words)
        for words, tag in cells
    )
    if not _HINT.search(masked):
        return cells
    kept: Line = ()
    for sentence in _SENTENCE.finditer(masked):
        start, end = sentence.span()
        if not (hint := _HINT.search(sentence[0])):
            kept += slice_line(cells, start, end)
        elif clause := _LAST_CLAUSE.search(sentence[0], 0, hint.start()):
            kept += line(*slice_line(cells, start, start + clause.start()), ". ")
    return kept
