"""Converts what files and users write to the types of a protocol's `setup` parameters."""

from __future__ import annotations

import re
from typing import Any

from playground.text.errors import BadInput
from playground.text.notation import value
from playground.values import quoted, text

LARGEST = 1000
"""No size may be larger: nobody could look at so many nodes, nor wait for them."""


def setup_argument(given: Any, kind: Any) -> Any:
    """Convert a TOML value, or text in the notation, to this type.  Raises BadInput."""
    found = value(given if isinstance(given, str) else as_notation(given), kind)
    if isinstance(found, int) and abs(found) > LARGEST:
        raise BadInput(f"{found} is too large; the maximum is {LARGEST}")
    return found


def as_notation(given: Any) -> str:
    """A TOML value as notation: an array is a tuple, a table a map."""
    match given:
        case list():
            comma = "," if len(given) == 1 else ""
            return "(" + ", ".join(map(as_notation, given)) + comma + ")"
        case dict():
            return "{" + ", ".join(f"{_key(k)}: {as_notation(v)}" for k, v in given.items()) + "}"
        case _:
            return text(given)


def _key(name: str) -> str:
    """TOML has only texts there, so it may be a number, too."""
    return name if re.fullmatch(r"[\w.-]+", name) else quoted(name)
