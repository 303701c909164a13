"""Formats a property's fixed name together with its label from the literature."""

from __future__ import annotations

import re


def distinct_label(name: str, label: str) -> str:
    """Return the label, or "" if it differs from the name only in case and punctuation."""
    return "" if _letters(label) == _letters(name) else label


def labelled(name: str, label: str, verdict: str = "") -> str:
    """Format a property as "same_log (State Machine Safety)" or "same_log is violated (...)".

    The verdict follows the name directly, so that scripts can match it with or without a label.
    """
    phrase = f"{name} {verdict}".rstrip()
    return f"{phrase} ({label})" if distinct_label(name, label) else phrase


def _letters(words: str) -> str:
    return re.sub(r"[\W_]+", "", words).lower()
