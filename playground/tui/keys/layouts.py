"""Maps keys on Cyrillic and Greek keyboards to the Latin keys in the same position."""

from textual import events
from textual.dom import DOMNode

from playground.player.key_labels import key_name

KEYBOARD_LAYOUTS = (
    ("qwertyuiop[]asdfghjkl;'zxcvbnm,.", "йцукенгшщзхъфывапролджэячсмитьбю"),
    ('QWERTYUIOP{}ASDFGHJKL:"ZXCVBNM<>', "ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮ"),
    ("s]'oS}\"O", "іїєўІЇЄЎ"),  # where Ukrainian and Belarusian keyboards differ from Russian ones
    ("wertyuiopasdfghjklzxcvbnm", "ςερτυθιοπασδφγηξκλζχψωβνμ"),
    ("ERTYUIOPASDFGHJKLZXCVBNM", "ΕΡΤΥΘΙΟΠΑΣΔΦΓΗΞΚΛΖΧΨΩΒΝΜ"),
)
LATIN_KEYS = {
    letter: key
    for keys, letters in KEYBOARD_LAYOUTS
    for key, letter in zip(keys, letters, strict=True)
}


def to_latin_key(event: events.Key, where: DOMNode) -> events.Key:
    """Return the Latin key in the same position, unless the user is typing text."""
    if event.key == "ctrl+@":
        return events.Key("ctrl+space", None)  # most terminals send the same for both
    latin = LATIN_KEYS.get(event.character or "")
    if latin is None or where.check_consume_key(event.key, event.character):
        return event
    return events.Key(key_name(latin), latin)
