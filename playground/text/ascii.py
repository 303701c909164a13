"""ASCII replacements for signs, for terminals and fonts that lack them. Letters stay."""

import re
import unicodedata
from functools import lru_cache

REPLACEMENTS = {
    "*": "★●◆■⚑•", "!": "☠", "x": "✖✗×", "+": "✓◇", "/": "✂", "@": "◷↻↺", "o": "○◌", "#": "⊘║",
    ">": "→▶▸»", "<": "←◀◂≤«", "^": "↑▲", "v": "↓▼▾", "~": "…", ".": "▱┄", "=": "━═‖▰", "?": "⌕␛␡",
    "-": "·─╌–—\u2212₋", "|": "│┃▎↕", ":": "┊╎┆", '"': "‶“”", "'": "\u2018\u2019\u2032",
}  # fmt: skip
"""For each ASCII character, the signs that it stands for."""

_BOX_DRAWINGS = range(0x2500, 0x2580)
_BLOCK_ELEMENTS = range(0x2580, 0x25A0)

_SIGNS = {sign: char for char, signs in REPLACEMENTS.items() for sign in signs}

_SPELLINGS = str.maketrans(
    {"→": "->", "←": "<-", "…": "...", "·": "|", "≤": "<=", "≥": ">=", "≠": "!=", "✓": "ok"}
)

SUBSCRIPT = re.compile("[₀-₉₋]+")


def spell_in_ascii(text: str) -> str:
    """Replace signs in running text, where a replacement may be longer: "A_7 -> B_8"."""
    return to_ascii(SUBSCRIPT.sub(r"_\g<0>", text).translate(_SPELLINGS))


def spell_on_lifelines(text: str) -> str:
    """Spell a text so that no part of it looks like a lifeline or a timer."""
    return spell_in_ascii(text.replace(" · ", ", ").replace("↺", "(to itself)"))


def draw_in_ascii(text: str) -> str:
    """Like `to_ascii`, but an arrival on a lifeline does not look like an output."""
    return to_ascii(text.replace("●", "O"))


def to_ascii(text: str) -> str:
    """Replace each sign with one character, so that nothing moves."""
    return text if text.isascii() else "".join(map(_replace_sign, text))


@lru_cache(maxsize=1024)
def _replace_sign(char: str) -> str:
    if char in _SIGNS:
        return _SIGNS[char]
    if ord(char) in _BOX_DRAWINGS:  # the straight lines are in the table, so this is a joint
        return "+"
    if ord(char) in _BLOCK_ELEMENTS:
        return "#"
    plain = unicodedata.normalize("NFKC", char)  # subscripts and special spaces
    return plain if len(plain) == 1 and plain.isascii() and not char.isalpha() else char
