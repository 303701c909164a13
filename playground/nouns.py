"""Counts and articles of nouns. The core and `--help` both need them, so this imports nothing."""


def format_count(number: int, one: str, many: str = "", zero: str = "0") -> str:
    """Format a number with its noun, as in "2 messages". `many` is an irregular plural."""
    return f"1 {one}" if number == 1 else f"{number or zero} {many or one + 's'}"


def add_article(noun: str) -> str:
    return f"{'an' if noun[:1] in 'aeiou' else 'a'} {noun}"
