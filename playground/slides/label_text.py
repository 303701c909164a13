"""Reads the labels, values and statuses that a protocol shows, to tell how much they say.

A protocol's author words these freely, with `label_as` and `__pane__`, so they exist only as text.
A label is the name of its event and then parts, as in "Vote term 7 · granted". What is read here
only decides what a slide has room for, and never what it claims about a run.

There are four tests for saying little, two of a variable's value and two of a label's part:

    EMPTY_VALUES       a value with nothing in it: "", "-", "{}", "()"
    is_blank           a row that is empty, or reads "none" or "0/3"
    has_no_value       a part such as "vote none", "vote -" or "term 0"
    has_initial_value  a part such as "term 0" or "ballot (0,none)"
"""

import re
from collections.abc import Iterable

from playground.protocol.labels import describe
from playground.views.node_rows import VariableRow

NO_VALUE = describe(None)
EMPTY_VALUES = ("", NO_VALUE, "{}", "()")


_ZERO_TALLY = re.compile(r"0/\d+")


def find_part_name(part: str) -> str:
    """Return "term" for "term 2", and "" for a part that is no name with a short value."""
    words = part.split()
    return words[0] if len(words) == 2 and words[0].isalpha() else ""


def has_no_value(part: str) -> bool:
    """Check whether a part's value is missing or zero, as in "vote none"."""
    return part.endswith((f" {NO_VALUE}", " 0", " none"))


def has_initial_value(part: str) -> bool:
    """Check whether a part ends with a zero or a ballot of no node: "term 0", "(0,none)"."""
    return part.endswith((" 0", ",none)"))


def is_zero_tally(row: VariableRow) -> bool:
    """Check whether a row counts no votes yet, as "0/3" does."""
    return bool(_ZERO_TALLY.fullmatch(row.now))


def is_blank(row: VariableRow) -> bool:
    """Check whether a row is empty, or says as little: no value or no votes."""
    return row.is_empty or row.now in ("none", "{}", "()") or is_zero_tally(row)


def repeats(row: VariableRow, texts: Iterable[str]) -> bool:
    """Check whether some texts have every word of a row's value."""
    words = {*re.findall(r"\w+", row.now.lower())}
    return bool(words) and words <= {*re.findall(r"\w+", " ".join(texts).lower())}
