"""Reads TOML files into records. Errors give the location and the closest valid value."""

import re
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import msgspec
import tomli

from playground.files.toml_mistakes import describe_slip
from playground.files.toml_places import TOKEN, locate
from playground.text.errors import BadInput, Place
from playground.text.numbers import MAX_LENGTH

MAX_DEPTH = 60
"""The deepest nesting of tables and arrays, well below Python's recursion limit."""

TOO_DEEP_MESSAGE = "this TOML is nested too deeply"
TOO_LONG_MESSAGE = f"a number may have at most {MAX_LENGTH} digits"
BACKSLASH_REMEDY = "put the text in single quotes, or double the backslash"
FENCE_MESSAGE = (
    "this is not valid TOML: {} is a Markdown code fence; "
    "delete the fences and any text outside them"
)

_FENCE = re.compile(r"```|~~~")
_UNCOMMENTED_FENCE = re.compile(rf"^[^#\n]*?({_FENCE.pattern})", re.MULTILINE)
_TEXT_ASSIGNMENT = re.compile(r"""^[ \t]*[\w."'-]+[ \t]*=[ \t]*["'\[{]""", re.MULTILINE)
"""Matches a key whose value is a string, or may contain one."""

_REPEATABLE_HEADER = re.compile(r"\s*\[+\s*(step|exercise|lane|part|week)\s*\]")
"""Matches the header of a table that a file may repeat, provided that each has two brackets."""

_ESCAPE = re.compile(
    r"(?P<command>\\[befr][a-z]+"
    r"|\\(?:neq|neg|not|notin|nabla|nexists|n[lg]eq|nmid|newline)(?![a-zA-Z])"
    r"|\\(?:to|times|text[a-z]{0,2}|tau|theta|tilde|tfrac|therefore|triangle[a-z]*)(?![a-zA-Z])"
    r"|(?<=[ $({=])\\(?:ne|ni|nu|top)(?![a-zA-Z]))|\\."
)
"""An escape, which may begin a TeX command. A line break or a tab is often intended, so only known
commands count for them, and those that may be a new line's or column's word only after a gap.
"""


def read[S: msgspec.Struct](source: str, path: Path, kind: type[S]) -> S:
    """Parse TOML into a record of type `kind`. Raises BadInput, with a location in `path`."""
    return convert(parse_table(source, path), source, path, kind)


def convert[S: msgspec.Struct](table: dict[str, Any], source: str, path: Path, kind: type[S]) -> S:
    """Convert the table of `source` to a record. Raises BadInput, with a location in `path`."""
    try:
        return msgspec.convert(table, kind)
    except msgspec.ValidationError as error:
        sentence, keys = describe_slip(str(error), table, kind)
        raise BadInput(sentence, Place(str(path), *(locate(source, keys) or (1, 1)))) from None


def parse_table(source: str, path: Path) -> dict[str, Any]:
    """Parse TOML. Raises BadInput, with a location in `path`."""
    try:
        table = tomli.loads(source)
    except tomli.TOMLDecodeError as error:
        raise _syntax_error(error, path) from None
    except RecursionError:
        raise BadInput(TOO_DEEP_MESSAGE, Place(str(path))) from None
    except ValueError:  # Python refuses to read thousands of digits
        raise BadInput(TOO_LONG_MESSAGE, Place(str(path))) from None
    _check_limits(table, Place(str(path)))
    return table


def check_escapes(source: str, path: Path) -> Iterator[BadInput]:
    """Yield a warning for each TeX command of which TOML takes the first letter for an escape."""
    for token in TOKEN.finditer(source):
        if not token[0].startswith('"'):  # only these strings have escapes
            continue
        for escape in _ESCAPE.finditer(source, *token.span()):
            if command := escape["command"]:
                fault = f"the backslash in {command} turns {command[:2]} into a control character"
                line = source.count("\n", 0, escape.start()) + 1
                yield BadInput(f"{fault}; {BACKSLASH_REMEDY}", Place(str(path), line))


def _syntax_error(error: tomli.TOMLDecodeError, path: Path) -> BadInput:
    """Describe a syntax error, or the Markdown fence that was pasted along and causes it."""
    source = error.doc
    offset = _find_fence(source, error.pos)
    if offset is None:
        hint = _name_lookalike(source[error.pos : error.pos + 1])
        header = _REPEATABLE_HEADER.match(source.split("\n")[error.lineno - 1])
        if error.msg.startswith(("Unescaped", "Invalid hex")):  # as in \land and \uparrow
            hint = f"; {BACKSLASH_REMEDY}"
        elif error.msg == "Invalid value" and source[error.pos : error.pos + 1].isalpha():
            hint = "; put text in quotes, and write true and false in lower case"
        elif error.msg.startswith("Cannot") and header:  # declare twice, or overwrite
            hint = f"; begin each {header[1]} with [[{header[1]}]]"
        place = Place(str(path), error.lineno, error.colno)
        return BadInput(f"this is not valid TOML: {_lower_first(error.msg)}{hint}", place)
    line = source.count("\n", 0, offset) + 1
    column = offset - source.rfind("\n", 0, offset)
    fence = source[offset] * 3
    return BadInput(FENCE_MESSAGE.format(fence), Place(str(path), line, column))


def _find_fence(source: str, error_offset: int) -> int | None:
    """Return the offset of a Markdown fence that is certainly not part of a string.

    Narration may contain fences, and after a syntax error nobody knows where its strings end. So a
    fence counts only where the parser stopped, or before the first string, where it follows prose.
    """
    if _FENCE.match(source, error_offset):
        return error_offset
    assignment = _TEXT_ASSIGNMENT.search(source)
    end = assignment.start() if assignment else len(source)
    opening = _UNCOMMENTED_FENCE.search(source, 0, end)
    return opening.start(1) if opening else None


def _check_limits(value: object, where: Place, depth: int = 0) -> None:
    """Raise BadInput if a parsed TOML value is nested too deeply or holds too long an integer.

    The parser does not limit dotted keys or hexadecimal numbers, but Python could not print them.
    """
    if depth > MAX_DEPTH:
        raise BadInput(TOO_DEEP_MESSAGE, where)
    if isinstance(value, dict | list):
        for part in value.values() if isinstance(value, dict) else value:
            _check_limits(part, where, depth + 1)
    elif isinstance(value, int) and abs(value) >= 10**MAX_LENGTH:
        raise BadInput(TOO_LONG_MESSAGE, where)


def _name_lookalike(char: str) -> str:
    """Name a Unicode lookalike that a word processor put in place of a space or a quote."""
    name = "" if char.isascii() or char.isalnum() else unicodedata.name(char, "")
    return f"; found a {name.lower()} (U+{ord(char):04X})" if name else ""


def locate_key(source: str, path: Path, *keys: str | int) -> Place:
    """Return the location of a key path, as in place(..., "step", 2, "do", 0)."""
    return Place(str(path), *(locate(source, keys) or (None, None)))


def _lower_first(sentence: str) -> str:
    return sentence[:1].lower() + sentence[1:]
