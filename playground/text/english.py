"""Lists and numbers in English sentences."""

from __future__ import annotations

from collections.abc import Iterable


def join_words(words: Iterable[str]) -> str:
    """Join words as in "a, b and c"."""
    *most, last = words
    return f"{', '.join(most)} and {last}" if most else last


def format_count(number: int, what: str) -> str:
    """Format a number with its noun, as in "1 message" or "2 messages"."""
    return f"{number} {what}{'' if number == 1 else 's'}"


def add_full_stop(title: str) -> str:
    """Add a full stop, unless the title already ends in punctuation."""
    return title if title.endswith((".", "?", "!")) else f"{title}."


def capitalise(sentence: str) -> str:
    """Capitalise the first letter and leave the rest unchanged."""
    return sentence[:1].upper() + sentence[1:]
