"""Puts the signs of labels and values into words. Quoted strings stay as they are."""

import re

from playground.text.ascii import SUBSCRIPT, to_ascii

_QUOTED = re.compile(r'("(?:\\.|[^"\\])*")')

_RULES = (
    (r"(?:^|(?<=\. ))[✓✗★] ", ""),  # the sentence after such a mark says the same
    (r" · ", ", "),
    (r" ?→ ?", " to "),
    (r"←", "left arrow"),
    (r"└─", "branches off"),
    (r"✓", "(ok)"),
    (r"✗", "(wrong)"),
    (r"☠", "(traitor)"),
    (r"…\((\d+)\)", r"(\1 more)"),
    (r"\{\}|(?<!\w)\(\)", "empty"),
    (r"(?:(?<=[,:({])|(?<=[,:] ))-(?=[,:)}])", "nothing"),
    (r",(?=\))", ""),
)

_EMPTY_VALUES = {"-": "nothing", '""': "empty"}


def spell_signs(text: str) -> str:
    """Replace the signs in a sentence: "A₁ → {4:(2,-)}" becomes "A 1 to (4 is (2,nothing))"."""
    parts = _QUOTED.split(text)
    depth = 0  # of braces, within which a colon follows a key

    def spell_mark(found: re.Match[str]) -> str:
        nonlocal depth
        if found[0] in "{}":
            depth += 1 if found[0] == "{" else -1
            return "(" if found[0] == "{" else ")"
        return " is " if depth > 0 else found[0]

    for index in range(0, len(parts), 2):  # the others are quoted
        part = SUBSCRIPT.sub(lambda found: f" {to_ascii(found[0])}", parts[index])
        for pattern, words in _RULES:
            part = re.sub(pattern, words, part)
        parts[index] = re.sub(r"[{}]|: ?", spell_mark, part)
    return "".join(parts)


def spell_value(value: str) -> str:
    """Replace the signs in a whole value or label."""
    return _EMPTY_VALUES.get(value) or spell_signs(value)
