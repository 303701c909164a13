"""Reads the keys that a config file names, and tells which of them a terminal can send."""

import re

from textual.keys import Keys

from playground.player.key_labels import CHARACTERS, KEY_LABELS, key_name

KEY_NAMES = frozenset(key.value for key in Keys if re.fullmatch(r"[a-z0-9]+", key.value))
"""The names of keys that are not characters."""

MODIFIERS = frozenset({"ctrl", "shift", "alt"})

_KEY_OF_LABEL = {written: name for name, written in KEY_LABELS.items()}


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
