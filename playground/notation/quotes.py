"""Quotation marks in the notation, including those that word processors put in."""

import json
import re

from playground.text.errors import BadInput
from playground.values import quoted

QUOTED_PATTERN = r'"(?:[^"\\]|\\.)*"'

ANY_QUOTED_PATTERN = rf"{QUOTED_PATTERN}|(?<!\w)'[^']*'"
"""A string in double or single quotes. A mark after a letter is an apostrophe, as in m12'."""

_DOUBLE = "\u201c\u201d\u201e\u00ab\u00bb"  # languages differ in which of these opens a quotation
_SINGLE_OPENING = "\u2018\u201a"
_SINGLE_CLOSING = "\u2019\u2018'"

OPENING_MARKS = frozenset(_DOUBLE + _SINGLE_OPENING)

_QUOTATION = re.compile(
    rf"{ANY_QUOTED_PATTERN}|(?<![^\s=(){{}},:>|])(?:"
    rf'[{_DOUBLE}](?P<double>[^{_DOUBLE}"]*)[{_DOUBLE}"]'
    rf"|[{_SINGLE_OPENING}](?P<single>[^{_SINGLE_OPENING}]*?)[{_SINGLE_CLOSING}](?!\w)"
    rf"|(?P<unclosed>[{_DOUBLE}{_SINGLE_OPENING}]))"
)
"""A string in straight quotes, which stays. Or, where a value can begin, one in typographic double
quotes, one in typographic single quotes, or an opening mark that is never closed.
"""


def straighten_quotes(line: str) -> str:
    """Replace the typographic quotes around values and names by straight ones. Raises BadInput.

    Marks inside a word or inside straight quotes are part of the text.
    """

    def straighten(match: re.Match[str]) -> str:
        if mark := match["unclosed"]:
            raise BadInput(f"the quotation mark {mark} is not closed in {line!r}")
        if match["double"] is not None:
            return f'"{match["double"]}"'
        return match[0] if match["single"] is None else quoted(match["single"])

    return line if line.isascii() else _QUOTATION.sub(straighten, line)


def parse_string(typed: str) -> str:
    """Parse a string in double quotes, which has the escapes of JSON. Raises BadInput."""
    try:
        return str(json.loads(typed, strict=False))
    except ValueError:
        raise BadInput(f"{typed} is not a valid string") from None
