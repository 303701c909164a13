"""Converts between Textual's key names, printed key labels and the spellings in config files."""

import re
import unicodedata

from textual.keys import KEY_NAME_REPLACEMENTS, Keys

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

KEY_NAMES = frozenset(key.value for key in Keys if re.fullmatch(r"[a-z0-9]+", key.value))
"""The names of keys that are not characters."""

MODIFIERS = frozenset({"ctrl", "shift", "alt"})


def key_name(character: str) -> str:
    """Return Textual's key name for a character."""
    if character.isalnum():
        return character
    name = re.sub("[- ]", "_", unicodedata.name(character, "").lower())
    return KEY_NAME_REPLACEMENTS.get(name, name)


CHARACTERS = {key_name(chr(n)): chr(n) for n in range(33, 256) if chr(n).isprintable()}
"""The printable Latin-1 characters, by key name."""

_KEY_OF_LABEL = {written: name for name, written in KEY_LABELS.items()}


def format_key(key: str) -> str:
    """Return a key's printed label: "^r" for "ctrl+r", "?" for "question_mark"."""
    if key.startswith("ctrl+"):
        return f"^{format_key(key.removeprefix('ctrl+'))}"
    return KEY_LABELS.get(key) or CHARACTERS.get(key, key)


def needs_kitty_protocol(key: str) -> bool:
    """Check for a key that an ordinary terminal cannot tell from another, such as ctrl+enter."""
    ordinary = r"ctrl\+[a-gj-ln-z]|alt\+.|shift\+tab|.*(left|right|up|down|home|end|f\d+)"
    return "+" in key and not re.fullmatch(ordinary, key)


def parse_key(written: str) -> str | None:
    """Return Textual's name for a key given by name, character or label; None if unknown."""
    if written.startswith("^") and len(written) > 1:
        written = f"ctrl+{written[1:]}"
    *modifiers, base = re.split(r"\+(?=.)", written)  # a final + is the key itself
    if len(base) == 1:
        base = _KEY_OF_LABEL.get(base) or key_name(base)
    else:
        base = _KEY_OF_LABEL.get(base.lower(), base.lower())
        base = base if base in KEY_NAMES or base in CHARACTERS else ""
    if not base or not MODIFIERS.issuperset(modifiers):
        return None
    if modifiers == ["shift"] and len(base) == 1:
        return base.upper()  # which is all that a terminal sends
    key = "+".join((*sorted(modifiers), base.lower() if modifiers else base))
    return "ctrl+space" if key == "ctrl+at" else key  # a terminal can't tell them apart
