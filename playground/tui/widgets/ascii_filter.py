"""Replaces the screen's signs with ASCII, for terminals and fonts that lack them."""

from __future__ import annotations

import unicodedata
from functools import lru_cache

from rich.segment import Segment
from textual.color import Color
from textual.filter import LineFilter

REPLACEMENTS = {
    "*": "★●◆■⚑•", "!": "☠", "x": "✖✗×", "+": "✓◇", "/": "✂", "@": "◷↻↺", "o": "○◌", "#": "⊘║",
    ">": "→▶▸", "<": "←◀◂≤", "^": "↑▲", "v": "↓▼", "~": "…", ".": "▱┄", "=": "━═‖▰", "?": "⌕␛␡",
    "-": "·─╌–—\u2212₋", "|": "│┃▎↕", ":": "┊╎┆", '"': "‶“”", "'": "\u2018\u2019\u2032",
}  # fmt: skip
"""For each ASCII character, the signs that it stands for."""

_SIGNS = {sign: char for char, signs in REPLACEMENTS.items() for sign in signs}


class AsciiFilter(LineFilter):
    """Replaces each sign with one character, so that nothing moves. Users' letters stay."""

    def apply(self, segments: list[Segment], background: Color) -> list[Segment]:
        return [Segment(to_ascii(text), style, control) for text, style, control in segments]


def to_ascii(text: str) -> str:
    return text if text.isascii() else "".join(map(_replace_sign, text))


@lru_cache(maxsize=1024)
def _replace_sign(char: str) -> str:
    if char in _SIGNS:
        return _SIGNS[char]
    if "\u2500" <= char <= "\u259f":  # the remaining box drawings are joints; then come blocks
        return "+" if char < "\u2580" else "#"
    plain = unicodedata.normalize("NFKC", char)  # subscripts and special spaces
    return plain if len(plain) == 1 and plain.isascii() and not char.isalpha() else char
