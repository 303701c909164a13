"""Converts values from files and commands to the types of a protocol's `setup` parameters."""

import re
from typing import Any

from playground.notation.value_parser import parse_value
from playground.text.errors import BadInput
from playground.values import quoted, text

MAX_SETUP_NUMBER = 1000
"""The largest allowed integer argument. Larger systems are too slow to run and too big to show."""


def convert_argument(given: Any, kind: Any) -> Any:
    """Convert a TOML value, or text in the notation, to this type.  Raises BadInput."""
    found = parse_value(given if isinstance(given, str) else as_notation(given), kind)
    if isinstance(found, int) and abs(found) > MAX_SETUP_NUMBER:
        raise BadInput(f"{found} is too large; the maximum is {MAX_SETUP_NUMBER}")
    return found


def as_notation(given: Any) -> str:
    """Format a TOML value in the notation: an array becomes a tuple, and a table a map."""
    match given:
        case list():
            comma = "," if len(given) == 1 else ""
            return "(" + ", ".join(map(as_notation, given)) + comma + ")"
        case dict():
            pairs = (f"{_format_key(k)}: {as_notation(v)}" for k, v in given.items())
            return "{" + ", ".join(pairs) + "}"
        case _:
            return text(given)


def _format_key(name: str) -> str:
    """Format a table key. TOML keys are strings, so leave a possible number unquoted."""
    return name if re.fullmatch(r"[\w.-]+", name) else quoted(name)
