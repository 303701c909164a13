"""Puts the signs of labels and values into words. Quoted strings stay as they are."""

from __future__ import annotations

import re

from playground.text.ascii import SUBSCRIPT, to_ascii

_QUOTED = re.compile(r'("(?:\\.|[^"\\])+")')

_SIGN_RULES = (
    (r"(?:^|(?<=\. ))[✓✗★] ", ""),  # the sentence after such a mark says the same
    (r" · ", "; "),
    (r" ?→ ?", " to "),
    (r"✓", "(ok)"),
    (r"✗", "(wrong)"),
    (r"…\((\d+)\)", r"(\1 more)"),
)

_VALUE_RULES = (
    (r" · ", ", "),
    (r'\{\}|\(\)|""', "empty"),
    (r"(?<![^ ,:({])-(?![^ ,:)}])", "nothing"),
    (r",(?=\))", ""),
    (r",(?=\S)", ", "),
    (r"(?<=[\w)]): ?(?=[\w({])", " is "),
    (r"\{", "("),
    (r"\}", ")"),
)


def spell_signs(text: str) -> str:
    """Replace the signs in a sentence: "A₁ → B" becomes "A 1 to B"."""
    return _apply(_SIGN_RULES, SUBSCRIPT.sub(lambda found: f" {to_ascii(found[0])}", text))


def spell_value(value: str) -> str:
    """Replace the signs in a value or a label: "{4:(2,-)}" becomes "(4 is (2, nothing))"."""
    return _apply(_VALUE_RULES, value)


def _apply(rules: tuple[tuple[str, str], ...], text: str) -> str:
    parts = _QUOTED.split(text)  # every second part is quoted
    for pattern, words in rules:
        parts[::2] = [re.sub(pattern, words, part) for part in parts[::2]]
    return "".join(parts)
