"""Counts and articles of nouns, and the separator in labels.

The core needs them, but so do `--help` and the menu, so this imports nothing.
"""

SEPARATOR = " · "
"""The separator between parts of a label. When space is short, the last parts are dropped."""


def format_count(number: int, one: str, many: str = "", zero: str = "0") -> str:
    """Format a number with its noun, as in "2 messages". `many` is an irregular plural."""
    return f"1 {one}" if number == 1 else f"{number or zero} {many or one + 's'}"


def add_article(noun: str) -> str:
    return f"{'an' if noun[:1] in 'aeiou' else 'a'} {noun}"
