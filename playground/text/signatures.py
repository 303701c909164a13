"""Formats signed messages as papers do: "PREPARE 0.1 A, signed r1".

This form is for display only. In the full notation, a certificate would fill the screen.
"""

import re
from fractions import Fraction
from itertools import takewhile
from typing import Any

from playground.protocol import Map, Message, Record, Signed
from playground.protocol.labels import describe_in_full
from playground.text.styled_text import format_short, make_visible, squeeze
from playground.values import format_time, parts_of, text

_STRING_OR_FRACTION = re.compile(r'("(?:\\.|[^"\\])*")|\b\d+/[1-9]\d*')


def format_abridged(value: object) -> str:
    """Format a value in the notation, with signed messages abbreviated and times rounded."""
    return _round_times(text(_abridge(value)))


def format_compact(value: object) -> str:
    """Format a value like `format_abridged`, without optional spaces."""
    return _round_times(format_unrounded(value))


def format_unrounded(value: object) -> str:
    """Format a value like `format_compact`, but with exact times."""
    # `squeeze` also removes the space before "signed", which is not optional.
    return squeeze(text(_abridge(value))).replace(",signed ", ", signed ")


def format_labelled(value: object) -> str:
    """Format a value for a sentence, compactly and with the labels of its records."""
    return "none" if value is None else make_visible(describe_in_full(value, gap=""))


def _round_times(notation: str) -> str:
    """Write each fraction in the notation as a decimal: "{p1: 77.33}" for "{p1: 232/3}"."""
    return _STRING_OR_FRACTION.sub(lambda m: m[1] or format_time(Fraction(m[0])), notation)


def drop_lone_commas(notation: str) -> str:
    """Write a tuple of one value as "(A)". Only the parser needs the comma in "(A,)"."""
    # A quoted string is matched and put back, so that its commas stay.
    return re.sub(r'("(?:\\.|[^"\\])*")|,(?=\))', lambda found: found[1] or "", notation)


class _Verbatim:
    """A placeholder that prints as the given text."""

    def __init__(self, words: str) -> None:
        self._words = words

    def __repr__(self) -> str:
        return self._words


def _abridge(value: Any) -> Any:
    """Return a copy of a value with a placeholder for each signed record, at any depth."""
    match value:
        case Signed(Record() as body, by) if not isinstance(body, Signed):
            return _Verbatim(f"{_body_text(body)}, signed {by}")
        case tuple() if type(value) is tuple:
            return tuple(_abridge(part) for part in value)
        case frozenset():
            return frozenset(_abridge(part) for part in value)
        case Map():
            return Map((key, _abridge(held)) for key, held in value.items())
        case Message():
            return type(value)(*(_abridge(part) for part in value))
        case _:
            return value


def _body_text(body: Record) -> str:
    """Format a signed body as its label and fields.

    Leading integers are joined, as in 0.1 for view 0 and sequence number 1. Nested signed values
    are omitted, because a digest identifies them. A certificate is shown as its size.
    """
    values = [*(parts_of(body) or {}).values()]
    numbers = [*takewhile(lambda value: type(value) is int, values)]
    words = [".".join(map(str, numbers))] if numbers else []
    for value in values[len(numbers) :]:
        if _is_certificate(value):
            words.append(str(len(value)))
        elif not isinstance(value, Signed):
            words.append(format_short(_abridge(value)))
    return " ".join([getattr(body, "label", type(body).__name__), *words])


def _is_certificate(value: Any) -> bool:
    return isinstance(value, frozenset) and any(isinstance(part, Signed) for part in value)
