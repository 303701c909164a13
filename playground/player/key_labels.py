"""The names that Textual and config files give to keys, and the labels that are printed."""

import re
import unicodedata

KEY_LABELS = {
    "escape": "esc",
    "left": "←",
    "right": "→",
    "up": "↑",
    "down": "↓",
    "pageup": "pgup",
    "pagedown": "pgdn",
}
"""The printed labels of keys that are not characters."""

SHORT_NAMES = {
    "solidus": "slash",
    "reverse_solidus": "backslash",
    "commercial_at": "at",
    "hyphen_minus": "minus",
    "plus_sign": "plus",
    "low_line": "underscore",
}
"""Names that differ from Unicode's. This is Textual's table, which is slow to import."""


def key_name(character: str) -> str:
    """Return Textual's key name for a character."""
    if character.isalnum():
        return character
    name = re.sub("[- ]", "_", unicodedata.name(character, "").lower())
    return SHORT_NAMES.get(name, name)


CHARACTERS = {key_name(chr(n)): chr(n) for n in range(33, 256) if chr(n).isprintable()}
"""The printable Latin-1 characters, by key name."""


def format_key(key: str) -> str:
    """Return a key's printed label: "^r" for "ctrl+r", "?" for "question_mark"."""
    if key.startswith("ctrl+"):
        return f"^{format_key(key.removeprefix('ctrl+'))}"
    return KEY_LABELS.get(key) or CHARACTERS.get(key, key)
