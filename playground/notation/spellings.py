"""Reads a typed value by the type of its field, however people and cards spell it.

The notation has one spelling for each value, and is always tried first. The others are:

    none  null  nil  ⊥         None, or an empty collection, as are `empty` and `∅`
    LEADER  True  yes          a choice or a Boolean, in any case
    [A, B]   A B   a1, a2      a collection in other brackets, or in none
    x=A y=B   p1:2 p2:1        a map without braces
    (1,p1) A                   a tuple or a record as its parts
    A₁  A_1  no-op₂            an entry of a log, with its term
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from enum import Enum
from fractions import Fraction
from types import NoneType
from typing import Any
from unicodedata import normalize

from playground.notation.quotes import ANY_QUOTED_PATTERN, OPENING_MARKS, straighten_quotes
from playground.notation.syntax_trees import MAX_DEPTH, read
from playground.notation.value_parser import Classes, parse_value
from playground.notation.value_types import is_composite, list_alternatives
from playground.protocol import Event, Map, Pid
from playground.protocol.given import ShortForm
from playground.protocol.typed_values import arguments_of, choices_of, class_of, fields_of
from playground.text.errors import BadInput
from playground.values import quoted

NONE_WORDS = frozenset({"-", "\u2013", "—", "⊥", "none", "(none)", "null", "nil", "nothing"})

EMPTY_WORDS = NONE_WORDS | {"empty", "∅", "{}", "[]", "()"}

_BOOLEANS = {"true": True, "yes": True, "false": False, "no": False}

_OPENING = "([{⟨"
_CLOSING = ")]}⟩"

_ENTRY_PATTERN = r"(.+?)(?:_(\d+)|([₀-₉]+))"
_NO_OP = "no-op"


def read_value(typed: str, kind: Any, known: Classes = Map(), form: ShortForm | None = None) -> Any:
    """Read a value in the notation, its field's short form or another spelling. Raises BadInput."""
    try:
        return parse_value(typed, kind, known)
    except BadInput as error:
        mistake = error
    if form is not None:
        try:
            return read_short_form(form, typed)
        except BadInput as error:
            mistake = error
    for alternative in sorted(list_alternatives(kind), key=lambda each: each is not NoneType):
        with suppress(BadInput):
            for value in _list_meanings(straighten_quotes(typed).strip(), alternative, known):
                return value
    raise mistake


def quote_plain_text(typed: str, kind: Any) -> str:
    """Put quotes around what a form's field takes as text, such as SET 5. Raises BadInput."""
    takes_text = any(each in (Any, str) for each in list_alternatives(kind))
    if takes_text and kind != Pid and typed.strip():
        try:
            read(typed)
        except BadInput as error:
            if not set(typed).isdisjoint([*_OPENING, *_CLOSING, *OPENING_MARKS, *"\"'"]):
                raise BadInput(f"{error}; if it is text, put it in double quotes") from None
            return quoted(typed.strip())
    return typed


def read_short_form(form: ShortForm, typed: str) -> Any:
    """Return the value of a text in a paper's notation, with or without brackets around it. Raises
    BadInput.
    """
    words = " ".join(typed.split())
    try:
        return form.read(words)
    except ValueError as why:
        with suppress(ValueError):
            return form.read(strip_brackets(words))
        raise BadInput(f'{why}; write it as in "{form.example}"') from None


def split_values(typed: str) -> list[str]:
    """Split a list at its commas or, if it has none, at its spaces. Brackets keep a part whole."""
    outline = _hide_nested(typed)
    separator = r",|$" if "," in outline else r"(?<![\s:=])\s+(?![\s:=])|$"
    ends = [found.span() for found in re.finditer(separator, outline)]
    starts = [0, *(end for _, end in ends)]
    parts = (typed[start:end].strip() for start, (end, _) in zip(starts, ends, strict=False))
    return [part for part in parts if part]


def split_pair(typed: str) -> tuple[str, str] | None:
    """Split `key: value` or `key=value`, or return None if the text is neither."""
    found = re.search("[:=]", _hide_nested(typed))
    return (typed[: found.start()].strip(), typed[found.end() :].strip()) if found else None


def strip_brackets(typed: str) -> str:
    """Return a text without the brackets around the whole of it, if it has any."""
    is_enclosed = re.fullmatch(r"\(_*\)|\[_*\]|\{_*\}|⟨_*⟩|<.*>", _hide_nested(typed))
    return typed[1:-1].strip() if is_enclosed else typed


def _hide_nested(typed: str) -> str:
    """Replace all that is in quotes or inside brackets by as many underscores."""
    unquoted = re.sub(ANY_QUOTED_PATTERN, lambda found: "_" * len(found[0]), typed)
    outline = []
    depth = 0
    for char in unquoted:
        if char in _CLOSING:
            depth -= 1
        outline.append("_" if depth > 0 else char)
        if char in _OPENING:
            depth += 1
        if depth > MAX_DEPTH:
            raise BadInput(f"a value is nested more than {MAX_DEPTH} levels deep")
    return "".join(outline)


def _list_meanings(typed: str, kind: Any, known: Classes) -> Iterator[Any]:
    """Yield the values of a type, which is no union, that a text may mean; the likeliest first."""
    cls = class_of(kind)
    if kind is NoneType:
        if typed.lower() in NONE_WORDS:
            yield None
    elif cls in (frozenset, Map) or Ellipsis in arguments_of(kind):
        yield from _list_collections(typed, kind, known)
    elif cls is tuple or is_composite(kind):
        yield from _list_composites(typed, kind, known)
    elif kind in (int, float, Fraction):
        yield parse_value(typed.strip("\"'").removeprefix("+"), kind)
    else:
        choices = _name_choices(kind)
        found = {choices[name] for name in choices if _fold(name) == _fold(typed)}
        if len(found) == 1:  # choices that differ only in case must be spelt exactly
            yield from found


def _name_choices(kind: Any) -> dict[str, Any]:
    if choices := choices_of(kind):
        return {str(choice): choice for choice in choices}
    if isinstance(kind, type) and issubclass(kind, Enum):
        names = {member.name: member for member in kind}
        return names | {f"{kind.__name__}.{name}": member for name, member in names.items()}
    return _BOOLEANS if kind is bool else {}


def _fold(word: str) -> str:
    return re.sub(r"[-_ ]", "_", word.strip("\"'").lower())


def _list_collections(typed: str, kind: Any, known: Classes) -> Iterator[Any]:
    collect = class_of(kind)
    args = arguments_of(kind)
    if typed.lower() in EMPTY_WORDS:
        yield collect()
    has_no_order = typed.startswith("{") and collect is tuple
    if not typed or has_no_order or typed.isdecimal():  # a number may well be meant as a size
        return
    splits = [split_values(strip_brackets(typed))]
    if collect is frozenset and typed.startswith("("):  # as a card shows a set of one tuple
        splits.append([typed])
    for parts in splits:
        with suppress(BadInput):
            if collect is Map:
                yield Map(_read_pair(part, args[0], args[1], known) for part in parts)
            else:
                yield collect(_read_member(part, args[0], known) for part in parts)


def _read_pair(typed: str, key_kind: Any, kind: Any, known: Classes) -> tuple[Any, Any]:
    pair = split_pair(typed)
    if pair is None:
        raise BadInput(f"{typed} is not a pair")
    return _read_member(pair[0], key_kind, known), _read_member(pair[1], kind, known)


def _read_member(typed: str, kind: Any, known: Classes) -> Any:
    value = read_value(typed, kind, known)
    if value == typed and re.search(r"[\[\]⟨⟩<]", typed):  # the notation takes these for letters
        raise BadInput(f"{typed} has a stray bracket")
    return value


def _list_composites(typed: str, kind: Any, known: Classes) -> Iterator[Any]:
    """Yield the tuples or records whose parts a text gives."""
    cls = class_of(kind)
    kinds = arguments_of(kind) if cls is tuple else [*fields_of(kind).values()]
    if len(kinds) < 2 or issubclass(cls, Event) or typed.startswith("{"):
        return
    for parts in (split_values(strip_brackets(typed)), *_split_entry(typed, kinds)):
        with suppress(BadInput, TypeError, ValueError):  # a record may validate its fields
            values = [_read_member(*each, known) for each in zip(parts, kinds, strict=True)]
            yield tuple(values) if cls is tuple else cls(*values)


def _split_entry(typed: str, kinds: Sequence[Any]) -> Iterator[list[str]]:
    """Yield the two parts of a log entry such as A₁, in the order of their types."""
    if found := re.fullmatch(_ENTRY_PATTERN, typed):
        command = "-" if found[1] == _NO_OP else found[1]
        term = found[2] or normalize("NFKC", found[3])
        yield [term, command] if list_alternatives(kinds[0]) == [int] else [command, term]
