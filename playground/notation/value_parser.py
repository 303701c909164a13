"""The text form of values: `playground.values.text` prints them, this module parses them.

    -  None      true      12      A  "any text"      (1, p1)      {a1, a2}      {a1: (1, A)}
    Prepare((1, p1))       a message inside a value, or another record

Parsing has two passes: `syntax_trees.read` builds a tree, and `conform` converts it to the expected
type.  So `A` needs no quotes, and `1` can be a number in one field and a name in another. Only
where the type is `Any` does the text decide.
"""

import re
from ast import literal_eval
from collections.abc import Mapping
from contextlib import suppress
from enum import Enum, Flag
from fractions import Fraction
from functools import reduce
from inspect import isabstract
from operator import or_
from types import NoneType
from typing import Any

from playground.notation.syntax_trees import (
    BYTES_PATTERN,
    BareWord,
    BracketedItems,
    QuotedString,
    Tree,
    read,
)
from playground.notation.value_types import TYPE_NAMES, describe_type, has_fields
from playground.protocol import Event, Map, Signed, Tagged
from playground.protocol.typed_values import (
    arguments_of,
    choices_of,
    class_of,
    fields_of,
    list_members,
    strip_marks,
)
from playground.text.errors import BadInput, describe_unknown, nearest_name
from playground.text.numbers import MAX_LENGTH
from playground.values import NO_FROZENDICT

Classes = Mapping[str, type[Any]]
"""The event and record classes, by name, that may appear in a field of type Any."""

_NUMBER_PATTERNS = {
    int: r"-?\d+",
    Fraction: r"-?\d+(\.\d+|/[1-9]\d*)?",
    float: r"-?\d+(\.\d+)?(e[+-]?\d+)?",
}


def parse_value(line: str, kind: Any, known: Classes = Map()) -> Any:
    """Parse a line as a value of a type in the normal form of `typed_values`."""
    return conform(read(line), kind, known)


class TypeMismatch(BadInput):
    """The text is well formed, but is not a value of the expected type."""


def conform(tree: Tree, kind: Any, known: Classes = Map()) -> Any:
    """Convert a syntax tree to a value of type `kind`. Raises TypeMismatch."""
    kind = strip_marks(kind)
    if len(members := list_members(kind)) > 1:
        return _conform_union(tree, members, known)
    if choices := choices_of(kind):
        return _conform_literal(tree, choices)
    if isinstance(tree, BracketedItems):
        return _conform_bracketed(tree, kind, known)
    if isinstance(tree, BareWord) and has_fields(kind):
        return _conform_bare_record(tree, kind, known)
    if isinstance(kind, type) and issubclass(kind, Enum):
        return _conform_enum(tree, kind)
    return _conform_atom(tree, kind)


def _make_mismatch(tree: Tree, kind: Any) -> TypeMismatch:
    return TypeMismatch(f"{tree} is not {describe_type(kind)}")


def _conform_literal(tree: Tree, choices: tuple[Any, ...]) -> Any:
    if isinstance(tree, BareWord | QuotedString):
        for choice in choices:
            if _tree_text(tree) == str(choice):
                return choice
    closest = nearest_name(str(tree), map(str, choices))
    hint = f"did you mean {closest}?" if closest else f"choose {', '.join(map(str, choices))}"
    raise TypeMismatch(f"{tree} is not allowed here; {hint}")


def _conform_bracketed(tree: BracketedItems, kind: Any, known: Classes) -> Any:
    """Convert to a tuple, a set, a map or a record, whichever the brackets and the type allow."""
    cls = class_of(kind)
    args = arguments_of(kind)
    match tree:
        case BracketedItems("(", items, "") if cls is tuple:
            return _conform_tuple(tree, items, args, known)
        case BracketedItems("(", items, "") if hasattr(cls, "_fields"):  # a NamedTuple
            return cls(*_conform_tuple(tree, items, tuple(fields_of(kind).values()), known))
        case BracketedItems("(", items, name) if name:
            return _conform_record(tree, name, items, kind, known)
        case BracketedItems("{", items) if cls is frozenset:
            return frozenset(conform(item, args[0], known) for item in items)
        case BracketedItems("{", items) if cls is Map:
            return _conform_map(tree, items, args, known)
    if kind is Any:
        return _guess_value(tree, known)
    raise _make_mismatch(tree, kind)


def _conform_bare_record(tree: BareWord, kind: type, known: Classes) -> Any:
    """Build a record without fields, whose parentheses may be left out.

    If an event is expected, any word is taken for the name of one, so that the error lists them.
    """
    may_be_class_name = issubclass(kind, Event) or tree.word in {*known, kind.__name__}
    if kind in TYPE_NAMES or not may_be_class_name:
        raise _make_mismatch(tree, kind)
    return _conform_record(tree, tree.word, (), kind, known)


def _tree_text(tree: BareWord | QuotedString) -> str:
    return tree.word if isinstance(tree, BareWord) else tree.string


def _conform_union(tree: Tree, kinds: tuple[Any, ...], known: Classes) -> Any:
    """Convert to the first type that matches, trying None first and strings last."""
    mismatches = []
    for kind in sorted(kinds, key=_rank_alternative):
        try:
            return conform(tree, kind, known)
        except TypeMismatch as mismatch:
            mismatches.append(mismatch)
    if len([k for k in kinds if k is not NoneType]) == 1:  # `X | None`: the error of X says more
        raise mismatches[-1]
    raise TypeMismatch(f"{tree} is not {' or '.join(map(describe_type, kinds))}")


def _rank_alternative(kind: Any) -> tuple[bool, bool]:
    """Return a sort key that puts None first, and strings last: they match almost anything."""
    return kind is not NoneType, strip_marks(kind) is str


def _conform_tuple(
    tree: Tree, items: tuple[Tree, ...], kinds: tuple[Any, ...], known: Classes
) -> tuple[Any, ...]:
    if len(kinds) == 2 and kinds[1] is Ellipsis:
        return tuple(conform(i, kinds[0], known) for i in items)
    if len(kinds) != len(items):
        raise TypeMismatch(f"{tree} has {len(items)} parts, not {len(kinds)}")
    return tuple(conform(i, k, known) for i, k in zip(items, kinds, strict=True))


def _conform_map(
    tree: Tree, items: tuple[Tree, ...], kinds: tuple[Any, ...], known: Classes
) -> Map[Any, Any]:
    pairs = []
    for item in items:
        if not (isinstance(item, BracketedItems) and item.bracket == ":"):
            raise TypeMismatch(f"{item} in {tree} is not a pair, as in {{a: 1}}")
        key, held = item.items
        pairs.append((conform(key, kinds[0], known), conform(held, kinds[1], known)))
    return Map(pairs)


def _conform_record(
    tree: Tree, name: str, items: tuple[Tree, ...], kind: Any, known: Classes
) -> Any:
    """Build the event or record called `name`, which must be a subtype of `kind`."""
    record_class = _find_record_class(tree, name, kind, known)
    field_types = {**fields_of(record_class)}
    if arguments_of(kind):  # `Signed[Prepare]` also determines the body of a `Tagged`
        field_types |= fields_of(kind)
    if len(field_types) != len(items):
        raise TypeMismatch(f"{name} takes {', '.join(field_types) or 'nothing'}")
    values = {
        field: conform(item, field_types[field], known)
        for field, item in zip(field_types, items, strict=True)
    }
    try:
        return record_class(**values)
    except (TypeError, ValueError) as error:  # the record validates its own fields
        raise TypeMismatch(f"{tree} is invalid: {error}") from None


def _find_record_class(tree: Tree, name: str, kind: Any, known: Classes) -> type[Any]:
    if name == "frozendict":  # the text of such a value in a workload
        raise TypeMismatch(f"a field {NO_FROZENDICT}")
    base = class_of(kind)
    allowed = {key: each for key, each in known.items() if issubclass(each, base)}
    if has_fields(base):
        allowed.setdefault(base.__name__, base)
        if base is Signed:  # a MAC is accepted in place of a signature
            allowed.setdefault(Tagged.__name__, Tagged)
    elif base in TYPE_NAMES or base in (tuple, frozenset, Map):  # these are no records
        raise _make_mismatch(tree, kind)
    elif not allowed and base is not object:
        raise TypeMismatch(f"a command can't express a {base.__name__}; use a Record or a tuple")
    if name not in allowed:
        noun = "value" if base is object else base.__name__.lower()
        raise TypeMismatch(describe_unknown(noun, name, allowed))
    return allowed[name]


def _conform_enum(tree: BareWord | QuotedString, kind: type[Enum]) -> Enum:
    word = _tree_text(tree)
    for member in kind:
        if word == member.name or (isinstance(member, str) and word == member.value):
            return member
    if issubclass(kind, Flag):  # a combination, as in READ|WRITE, or 0 for none
        names = [] if word == "0" else word.split("|")
        with suppress(KeyError):
            return reduce(or_, (kind[name] for name in names), kind(0))
    raise TypeMismatch(describe_unknown(kind.__name__, word, [member.name for member in kind]))


def _conform_atom(tree: BareWord | QuotedString, kind: Any) -> Any:
    """Convert to a string, a number, bytes, a Boolean or None. Only a string may be in quotes."""
    if kind is Any:
        return _guess_value(tree, Map())
    if kind is str:
        return _tree_text(tree)
    if isinstance(tree, BareWord):
        word = tree.word
        if len(word) > MAX_LENGTH and re.fullmatch(r"-?[\d./]+", word):
            raise BadInput(f"a number may have at most {MAX_LENGTH} digits")
        if kind is NoneType and word in ("-", "None"):
            return None
        if kind is bool and word in ("true", "false"):
            return word == "true"
        if kind in _NUMBER_PATTERNS and re.fullmatch(_NUMBER_PATTERNS[kind], word):
            return kind(word)
        if kind is bytes and re.fullmatch(BYTES_PATTERN, word):
            with suppress(SyntaxError, ValueError):
                return literal_eval(word)
    return _conform_subclass(tree, kind)


def _conform_subclass(tree: BareWord | QuotedString, kind: Any) -> Any:
    """Convert to a protocol's own subclass of str, int or float, or to a value of an abstract class
    such as `numbers.Real`.
    """
    if isabstract(kind) and isinstance(guess := _guess_value(tree, Map()), kind):
        return guess
    for base in (str, int, float):
        if isinstance(kind, type) and issubclass(kind, base) and kind not in (base, bool):
            with suppress(TypeError, ValueError):  # the subclass may validate its value
                return kind(_conform_atom(tree, base))
    raise _make_mismatch(tree, kind)


def _guess_value(tree: Tree, known: Classes) -> Any:
    """Infer the most likely value for a field of type Any."""
    match tree:
        case QuotedString(string):
            return string
        case BareWord(word):
            for kind in (NoneType, bool, int, float, bytes):
                with suppress(TypeMismatch):
                    return _conform_atom(tree, kind)
            return word
        case BracketedItems("(", items, ""):
            return tuple(_guess_value(i, known) for i in items)
        case BracketedItems("(", items, name):
            return _conform_record(tree, name, items, Any, known)
        case BracketedItems("{", items):
            if any(isinstance(i, BracketedItems) and i.bracket == ":" for i in items):
                return _conform_map(tree, items, (Any, Any), known)
            return frozenset(_guess_value(i, known) for i in items)
    raise TypeMismatch(f"{tree} is not a valid value")


def to_snake_case(name: str) -> str:
    """Convert a class name to its form in scenarios: NoLogRound to no_log_round."""
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()
