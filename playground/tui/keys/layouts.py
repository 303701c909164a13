"""Maps keys on Cyrillic and Greek keyboards to the Latin keys in the same position."""

from __future__ import annotations

from textual import events
from textual.dom import DOMNode

from playground.tui.keys.keynames import key_name

PLACES = (
    ("qwertyuiop[]asdfghjkl;'zxcvbnm,.", "йцукенгшщзхъфывапролджэячсмитьбю"),
    ('QWERTYUIOP{}ASDFGHJKL:"ZXCVBNM<>', "ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮ"),
    ("s]'oS}\"O", "іїєўІЇЄЎ"),  # where Ukrainian and Belarusian keyboards differ from Russian ones
    ("wertyuiopasdfghjklzxcvbnm", "ςερτυθιοπασδφγηξκλζχψωβνμ"),
    ("ERTYUIOPASDFGHJKLZXCVBNM", "ΕΡΤΥΘΙΟΠΑΣΔΦΓΗΞΚΛΖΧΨΩΒΝΜ"),
)
LATIN = {letter: key for keys, letters in PLACES for key, letter in zip(keys, letters, strict=True)}


def meant(event: events.Key, where: DOMNode) -> events.Key:
    """Return the Latin key in the same position, unless the user is typing text."""
    if event.key == "ctrl+@":
        return events.Key("ctrl+space", None)  # most terminals send the same for both
    latin = LATIN.get(event.character or "")
    if latin is None or where.check_consume_key(event.key, event.character):
        return event
    return events.Key(key_name(latin), latin)
