"""Reads TOML files into records. Errors give the location and the closest valid value."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from typing import Any, TypeVar

import msgspec
import tomli

from playground.text.errors import BadInput, Place, nearest_name, suggest_choice
from playground.text.numbers import MAX_LENGTH
from playground.text.places import TOKEN, locate

S = TypeVar("S", bound=msgspec.Struct)

MAX_DEPTH = 60
"""The deepest nesting of tables and arrays, well below Python's recursion limit."""

TYPO_SIMILARITY = 0.75
"""A key that is this close to a known one is taken for a typo, and not for a misplaced setting."""

TOO_DEEP_MESSAGE = "this TOML is nested too deeply"
TOO_LONG_MESSAGE = f"a number may have at most {MAX_LENGTH} digits"
BACKSLASH_REMEDY = "put the text in single quotes, or double the backslash"
FENCE_MESSAGE = (
    "this is not valid TOML: {} is a Markdown code fence; "
    "delete the fences and any text outside them"
)
UNTIL_HINT = (
    'to run on, add "finish" or "run fifo N" to a step\'s do; to open after step N, write '
    "start = N; to end early, give a step stop = true"
)

_FENCE = re.compile(r"```|~~~")
_UNCOMMENTED_FENCE = re.compile(rf"^[^#\n]*?({_FENCE.pattern})", re.MULTILINE)
_TEXT_ASSIGNMENT = re.compile(r"""^[ \t]*[\w."'-]+[ \t]*=[ \t]*["'\[{]""", re.MULTILINE)
"""Matches a key whose value is a string, or may contain one."""

_ESCAPE = re.compile(
    r"(?P<command>\\[befr][a-z]+"
    r"|\\(?:neq|neg|not|notin|nabla|nexists|n[lg]eq|nmid|newline)(?![a-zA-Z])"
    r"|\\(?:to|times|text[a-z]{0,2}|tau|theta|tilde|tfrac|therefore|triangle[a-z]*)(?![a-zA-Z])"
    r"|(?<=[ $({=])\\(?:ne|ni|nu|top)(?![a-zA-Z]))|\\."
)
"""An escape, which may begin a TeX command. A line break or a tab is often intended, so only known
commands count for them, and those that may be a new line's or column's word only after a gap.
"""


def read(source: str, path: Path, kind: type[S]) -> S:
    """Parse TOML into a record of type `kind`. Raises BadInput, with a location in `path`."""
    try:
        table = tomli.loads(source)
    except tomli.TOMLDecodeError as error:
        raise _syntax_error(error, path) from None
    except RecursionError:
        raise BadInput(TOO_DEEP_MESSAGE, Place(str(path))) from None
    except ValueError:  # Python refuses to read thousands of digits
        raise BadInput(TOO_LONG_MESSAGE, Place(str(path))) from None
    _check_limits(table, Place(str(path)))
    try:
        return msgspec.convert(table, kind)
    except msgspec.ValidationError as error:
        raise _validation_error(str(error), source, path, kind) from None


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
        if error.msg.startswith(("Unescaped", "Invalid hex")):  # as in \land and \uparrow
            hint = f"; {BACKSLASH_REMEDY}"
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


def _validation_error(message: str, source: str, path: Path, kind: type[S]) -> BadInput:
    """Turn a msgspec validation message into a BadInput with a location.

    msgspec has no fields for the problem or its place. Its message has the form "PROBLEM - at
    `$.step[2].do`".
    """
    sentence, _, where = message.partition(" - at `")
    keys = _split_path(where.rstrip("`"))
    if unknown := re.fullmatch(r"Object contains unknown field `(.*)`", sentence):
        name = unknown.group(1)
        sentence = f"unknown key {name!r}; {_advise_on_key(name, kind, keys)}"
        keys = [*keys, name]
    elif missing := re.fullmatch(r"Object missing required field `(.*)`", sentence):
        sentence = f"the key {missing.group(1)!r} is missing"
    elif value := re.fullmatch(r"Invalid enum value '(.*)'", sentence):
        choices = _list_allowed(kind, keys)
        sentence = f"{value[1]!r} is not allowed here; {suggest_choice(value[1], choices)}"
    else:
        name = ".".join(str(k) for k in keys) or "the file"
        remedy = _advise_on_brackets(sentence, kind, keys)
        sentence = f"{name}: {_lower_first(sentence).replace('`', '')}{remedy}"
    return BadInput(sentence, Place(str(path), *(locate(source, keys) or (1, 1))))


def _advise_on_key(name: str, kind: Any, keys: list[str | int]) -> str:
    known = _list_allowed(kind, keys)
    if name == "until" and not {"do", "start"}.isdisjoint(known):
        return UNTIL_HINT
    if "step" in known and name in _list_allowed(kind, [*keys, "step", 0]):
        return "it belongs under [[step]]"
    if "setup" not in known or nearest_name(name, known, TYPO_SIMILARITY):
        return suggest_choice(name, known)
    # Only the protocol knows its settings, so any key may be one.
    place = "under [setup]" if "title" in known else "in setup = { ... }"
    return f"a setting of the protocol belongs {place}; otherwise, {suggest_choice(name, known)}"


def _advise_on_brackets(problem: str, kind: Any, keys: list[str | int]) -> str:
    """Return what to write if a value has too few or too many brackets, after "; ", or else ""."""
    types = re.fullmatch(r"Expected `(array|object)(?: \| null)?`, got `(\w+)`", problem)
    if not (types and keys and isinstance(keys[-1], str)):
        return ""
    key = keys[-1]
    match types.groups():
        case "array", _ if len(keys) == 1 and _list_allowed(kind, [key, 0]):  # of tables
            return f"; write [[{key}]], with two brackets"
        case "object", "array" if len(keys) == 1:
            return f"; write [{key}], with one bracket"
        case "array", "str":
            return f'; write {key} = ["..."], in brackets'
    return ""


def _split_path(where: str) -> list[str | int]:
    """Split a path such as `$.step[2].do` into ["step", 2, "do"]."""
    steps = re.findall(r"\.([^.\[]+)|\[(\d+|\.\.\.)\]", where)
    return [name or int(index) for name, index in steps if index != "..."]


def _list_allowed(kind: Any, keys: list[str | int]) -> list[str]:
    """Return the keys of the table, or the values of the Literal, expected at a key path."""
    from playground.protocol import typed_values as types  # a valid file loads without protocols

    for key in keys:
        if args := types.arguments_of(kind):
            kind = (
                args[0] if types.class_of(kind) is tuple else args[-1]
            )  # an item, or a table's value
        else:
            kind = types.annotations_of(kind)[str(key)]
        # Of several alternatives, a Literal is the one whose values an error can suggest.
        kind = max(types.list_members(kind), key=lambda member: len(types.choices_of(member)))
    return [*map(str, types.choices_of(kind) or getattr(kind, "__struct_fields__", ()))]


def _lower_first(sentence: str) -> str:
    return sentence[:1].lower() + sentence[1:]
