"""The text form of values: `playground.values.text` prints them, this module parses them.

    -  None      true      12      A  "any text"      (1, p1)      {a1, a2}      {a1: (1, A)}
    Prepare((1, p1))       a message inside a value, or another record

Parsing has two stages: `read` builds a syntax tree, and `conform` converts it to the expected
type.  So `A` needs no quotes, and `1` can be a number in one field and a name in another.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from enum import Enum, Flag
from fractions import Fraction
from functools import reduce
from operator import or_
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, NewType, TypeVar, Union, get_args, get_origin
from typing import get_type_hints as _get_type_hints

from playground.protocol import Event, Layers, Map, Signed, Tagged
from playground.protocol import Record as AnyRecord
from playground.protocol.typed_values import fields_of as fields_of
from playground.text.errors import BadInput, describe_unknown, nearest_name
from playground.text.numbers import MAX_LENGTH
from playground.text.quotes import ANY_QUOTED_PATTERN, OPENING_MARKS, straighten_quotes
from playground.text.quotes import QUOTED_PATTERN as QUOTED_PATTERN
from playground.values import Record, names_of, quoted


class BareWord(Record):
    """An unquoted word."""

    word: str

    def __str__(self) -> str:
        return self.word


class QuotedString(Record):
    string: str

    def __str__(self) -> str:
        return quoted(self.string)


class BracketedItems(Record):
    """A tuple (a, b), a set or map {a, b}, or a record Kind(a, b). A map entry has bracket ":"."""

    bracket: Literal["(", "{", ":"]
    items: tuple[Tree, ...]
    kind: str = ""

    def __str__(self) -> str:
        if self.bracket == ":":
            return f"{self.items[0]}: {self.items[1]}"
        inner = ", ".join(map(str, self.items))
        if self.bracket == "{":
            return "{" + inner + "}"
        lone = len(self.items) == 1 and not self.kind
        return f"{self.kind}({inner},)" if lone else f"{self.kind}({inner})"


Tree = BareWord | QuotedString | BracketedItems

_TOKEN = re.compile(
    rf"""\s*(?:(?P<quoted>{QUOTED_PATTERN})|(?P<single>'[^']*')"""
    r"""|(?P<mark>[(){},:])|(?P<word>[^\s(){},:"=|>]+))"""
)


_BARE_NAME = r"""[^\s,>|{}()="'*][^\s,>|{}()="*]*"""
NAME_PATTERN = rf"(?:{_BARE_NAME}|{QUOTED_PATTERN})"
"""A node name in a command. It is quoted if it contains a space or a reserved character."""


ANY_NODE = "\0"
"""The wildcard for nodes, typed as *. It differs from "*", which is a valid node name."""


def name_text(pid: str) -> str:
    """Format a node name, or the wildcard, as it is typed in a command."""
    if pid == ANY_NODE:
        return "*"
    bare = re.fullmatch(rf"({_BARE_NAME})?", pid) and OPENING_MARKS.isdisjoint(pid)
    return pid if bare else quoted(pid)


def link_text(src: str, *dsts: str) -> str:
    return links_text((src,), dsts)


def links_text(srcs: Iterable[str], dsts: Iterable[str]) -> str:
    """Format the links from each of `srcs` to each of `dsts`, as in "r1,r2>c1"."""
    # A final hyphen would be read as part of the arrow.
    senders = (quoted(src) if src.endswith("-") else name_text(src) for src in srcs)
    return f"{','.join(senders)}>{','.join(map(name_text, dsts))}"


def groups_text(*groups: Iterable[str]) -> str:
    """Format the sides of a partition, as in "{p1,a1} | {a2,a3}"."""
    return " | ".join("{" + ",".join(map(name_text, group)) + "}" for group in groups)


def parse_name(typed: str) -> str:
    """Parse a typed node name. This is the inverse of `name_text`."""
    if typed == "*":
        return ANY_NODE
    return _parse_string(typed) if typed.startswith('"') else typed


def _parse_string(typed: str) -> str:
    try:
        return str(json.loads(typed, strict=False))
    except ValueError:
        raise BadInput(f"{typed} is not a valid string") from None


MAX_DEPTH = 50
"""The maximum nesting depth of a value, well below Python's recursion limit."""


class Reader:
    """Parses syntax trees from a line, left to right. Raises BadInput."""

    def __init__(self, line: str, at: int = 0) -> None:
        self.line = line
        self.at = at
        self._depth = 0

    def read_tree(self) -> Tree:
        match self._next_token():
            case "quoted", string:
                return QuotedString(_parse_string(string))
            case "single", string:
                return QuotedString(string[1:-1])
            case "mark", "(":
                return BracketedItems("(", self._read_items(")"))
            case "mark", "{":
                return BracketedItems("{", self._read_items("}"))
            case "word", word:
                if self.line[self.at : self.at + 1] == "(":
                    self._next_token()
                    return BracketedItems("(", self._read_items(")"), word)
                return BareWord(word)
            case _, found:
                raise BadInput(f"a value is missing before {found!r} in {self.line!r}")

    def _read_items(self, closing: str) -> tuple[Tree, ...]:
        items: list[Tree] = []
        self._depth += 1
        if self._depth > MAX_DEPTH:
            raise BadInput(f"a value is nested more than {MAX_DEPTH} levels deep")
        while self._peek() != ("mark", closing):
            item = self.read_tree()
            if closing == "}" and self._peek() == ("mark", ":"):
                self._next_token()
                item = BracketedItems(":", (item, self.read_tree()))
            items.append(item)
            if self._peek() == ("mark", ","):
                self._next_token()
            elif self._peek() != ("mark", closing):
                raise BadInput(f"{closing!r} is missing in {self.line!r}")
        self._next_token()
        self._depth -= 1
        return tuple(items)

    def _peek(self) -> tuple[str, str]:
        at = self.at
        token = self._next_token()
        self.at = at
        return token

    def _next_token(self) -> tuple[str, str]:
        match = _TOKEN.match(self.line, self.at)
        if match is None:
            if not self.line[self.at :].strip():
                raise BadInput(f"{self.line!r} ends too early")
            raise BadInput(f"can't read {self.line[self.at :].strip()!r}")
        self.at = match.end()
        kind = match.lastgroup or ""
        return kind, match.group(kind)

    def rest(self) -> str:
        return self.line[self.at :].strip()


def read(line: str) -> Tree:
    """Parse a line that consists of exactly one value."""
    reader = Reader(straighten_quotes(line))
    tree = reader.read_tree()
    if reader.rest():
        raise BadInput(f"unexpected {reader.rest()!r} after {tree}")
    return tree


def split_at_word(line: str, word: str) -> list[str]:
    """Split a line at `word`, except inside quotes."""
    line = straighten_quotes(line)
    joined = re.finditer(rf"{ANY_QUOTED_PATTERN}|(?P<word>\s+{word}\s+)", line)
    ends = [0, *(at for match in joined if match["word"] for at in match.span()), len(line)]
    return [line[a:b] for a, b in zip(ends[::2], ends[1::2], strict=True)]


def split_items(line: str) -> list[str]:
    """Split a line of comma-separated values, and return each in the notation."""
    try:
        tree = read(f"({line})")
    except BadInput:
        raise BadInput(f"{line!r} should be comma-separated values, as in 3,5") from None
    assert isinstance(tree, BracketedItems)
    return [str(item) for item in tree.items]


Classes = Mapping[str, type[Any]]
"""The event and record classes, by name, that may appear in a field of type Any."""


def parse_value(line: str, kind: Any, known: Classes = Map()) -> Any:
    """Parse a line as a value of the type annotation `kind`."""
    return conform(read(line), kind, known)


class TypeMismatch(BadInput):
    """The text is well formed, but is not a value of the expected type."""


def conform(tree: Tree, kind: Any, known: Classes = Map()) -> Any:
    """Convert a syntax tree to a value of type `kind`. Raises TypeMismatch."""
    origin = get_origin(kind)
    args = get_args(kind)
    if origin is Annotated:
        return conform(tree, args[0], known)
    if isinstance(kind, NewType):
        return conform(tree, kind.__supertype__, known)
    if origin in (Union, UnionType):
        return _conform_union(tree, args, known)
    if origin is Literal:
        for choice in args:
            if isinstance(tree, BareWord | QuotedString) and _tree_text(tree) == str(choice):
                return choice
        near = nearest_name(str(tree), map(str, args))
        hint = f"did you mean {near}?" if near else f"choose {', '.join(map(str, args))}"
        raise TypeMismatch(f"{tree} is not allowed here; {hint}")
    match tree:
        case BracketedItems("(", items, "") if origin is tuple:
            return _conform_tuple(tree, items, args, known)
        case BracketedItems("{", items) if origin is frozenset or kind is frozenset:
            (member,) = args or (Any,)
            return frozenset(conform(i, member, known) for i in items)
        case BracketedItems("{", items) if origin is Map or kind is Map:
            return _conform_map(tree, items, args or (Any, Any), known)
        case BracketedItems("(", items, "") if hasattr(kind, "_fields"):  # a NamedTuple
            hints = _get_type_hints(kind, include_extras=True)
            parts = tuple(hints.get(name, Any) for name in kind._fields)
            return kind(*_conform_tuple(tree, items, parts, known))
        case BracketedItems("(", items, name) if name:
            return _conform_record(tree, name, items, kind, known)
        case BareWord(word) if has_fields(kind):
            is_named = issubclass(kind, Event) or word in {*known, kind.__name__}
            if kind in _TYPE_NAMES or not is_named:
                raise TypeMismatch(f"{tree} is not {describe_type(kind)}")
            return _conform_record(tree, word, (), kind, known)
        case BareWord() | QuotedString() if isinstance(kind, type) and issubclass(kind, Enum):
            return _conform_enum(tree, kind)
        case BareWord() | QuotedString():
            return _conform_atom(tree, kind)
    if kind is Any:
        return _guess_value(tree, known)
    raise TypeMismatch(f"{tree} is not {describe_type(kind)}")


def _tree_text(tree: BareWord | QuotedString) -> str:
    return tree.word if isinstance(tree, BareWord) else tree.string


def _conform_union(tree: Tree, kinds: tuple[Any, ...], known: Classes) -> Any:
    """Convert to the first type that matches. Strings match almost anything, so they come last."""
    mismatches = []
    for kind in sorted(kinds, key=lambda k: (k is not NoneType, k is str or _is_str(k))):
        try:
            return conform(tree, kind, known)
        except TypeMismatch as mismatch:
            mismatches.append(mismatch)
    if len([k for k in kinds if k is not NoneType]) == 1:
        raise mismatches[-1]
    raise TypeMismatch(f"{tree} is not {' or '.join(map(describe_type, kinds))}")


def _is_str(kind: Any) -> bool:
    return get_origin(kind) is Annotated and get_args(kind)[0] is str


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


def _generic_field_types(kind: Any) -> dict[str, Any]:
    """Return the field types that a generic annotation such as Signed[Prepare] determines."""
    wanted: Any = get_origin(kind)
    if not has_fields(wanted):
        return {}
    types = dict(zip(wanted.__parameters__, get_args(kind), strict=True))
    hints = _get_type_hints(wanted, include_extras=True)
    return {name: types[hint] for name, hint in hints.items() if isinstance(hint, TypeVar)}


def _conform_record(
    tree: Tree, name: str, items: tuple[Tree, ...], kind: Any, known: Classes
) -> Any:
    """Build the event or record called `name`, which must be a subtype of `kind`."""
    wanted: Any = get_origin(kind) or kind
    if wanted is Any or not isinstance(wanted, type):
        wanted = object
    possible = {n: c for n, c in known.items() if issubclass(c, wanted)}
    if has_fields(wanted):
        possible.setdefault(wanted.__name__, wanted)
        if wanted is Signed:  # a MAC is accepted in place of a signature
            possible.setdefault(Tagged.__name__, Tagged)
    elif wanted in _TYPE_NAMES or wanted in (tuple, frozenset, Map):
        raise TypeMismatch(f"{tree} is not {describe_type(kind)}")
    if name not in possible:
        base = "value" if wanted is object else wanted.__name__.lower()
        raise TypeMismatch(describe_unknown(base, name, possible))
    found = possible[name]
    hints = {**fields_of(found), **_generic_field_types(kind)}
    if len(hints) != len(items):
        raise TypeMismatch(f"{name} takes {', '.join(hints) or 'nothing'}")
    values = {n: conform(i, k, known) for i, (n, k) in zip(items, hints.items(), strict=True)}
    try:
        return found(**values)
    except (TypeError, ValueError) as error:  # the record validates its own fields
        raise TypeMismatch(f"{tree} is invalid: {error}") from None


def _conform_enum(tree: BareWord | QuotedString, kind: type[Enum]) -> Enum:
    word = _tree_text(tree)
    for member in kind:
        if word in (member.name, *([member.value] if isinstance(member, str) else [])):
            return member
    if issubclass(kind, Flag):
        names = [] if word == "0" else word.split("|")
        with suppress(KeyError):
            return reduce(or_, (kind[name] for name in names), kind(0))
    raise TypeMismatch(describe_unknown(kind.__name__, word, [member.name for member in kind]))


def _conform_atom(tree: BareWord | QuotedString, kind: Any) -> Any:
    if kind is Any:
        return _guess_value(tree, Map())
    if kind is str:
        return _tree_text(tree)
    if isinstance(tree, BareWord):
        word = tree.word
        if len(word) > MAX_LENGTH and re.fullmatch(r"-?[\d./]+", word):
            raise BadInput(f"a number may have at most {MAX_LENGTH} digits")
        if kind in (NoneType, None) and word in ("-", "None"):
            return None
        if kind is bool and word in ("true", "false"):
            return word == "true"
        if kind is int and re.fullmatch(r"-?\d+", word):
            return int(word)
        if kind is Fraction and re.fullmatch(r"-?\d+(\.\d+|/[1-9]\d*)?", word):
            return Fraction(word)
        if kind is float and re.fullmatch(r"-?\d+(\.\d+)?(e[+-]?\d+)?", word):
            return float(word)
    for base in (str, int, float):
        if isinstance(kind, type) and issubclass(kind, base) and kind not in (base, bool):
            with suppress(TypeError, ValueError):  # the subclass may validate its value
                return kind(_conform_atom(tree, base))
    raise TypeMismatch(f"{tree} is not {describe_type(kind)}")


def _guess_value(tree: Tree, known: Classes) -> Any:
    """Infer the most likely value for a field of type Any."""
    match tree:
        case QuotedString(string):
            return string
        case BareWord(word):
            for kind in (NoneType, bool, int, float):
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


def has_fields(kind: Any) -> bool:
    """Check whether `kind` is an event class, another record class or a frozen dataclass."""
    return isinstance(kind, type) and names_of(kind) is not None


def classes_in(*kinds: Any) -> dict[str, type[Any]]:
    """Return the record classes that may appear in values of these types, at any depth."""
    return {kind.__name__: kind for kind in types_in(*kinds) if has_fields(kind)}


def types_in(*kinds: Any) -> Iterator[Any]:
    """Yield these types and all types nested in them, each once."""
    known = list(kinds)
    for kind in known:  # the list grows during the loop
        yield kind
        inner = [*get_args(kind), *(fields_of(kind).values() if has_fields(kind) else ())]
        known += [part for part in inner if part not in known]


def to_snake_case(name: str) -> str:
    """Convert a class name to its form in scenarios: NoLogRound to no_log_round."""
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()


_TYPE_NAMES = {
    int: "an integer",
    str: "a string",
    bool: "true or false",
    float: "a number",
    Fraction: "a number, such as 10, 0.5 or 1/3",
    Layers: "the name of a protocol",
    Signed: "a signed value, as in Signed(A, p1)",
    AnyRecord: "a record",
}


def describe_type(kind: Any) -> str:
    """Describe a type for users, as in "an integer" or "(an integer, a string)"."""
    origin = get_origin(kind)
    args = get_args(kind)
    if origin is Signed:
        return f"a signed value, as in Signed({describe_type(args[0])}(...), p1)"
    if kind in (NoneType, None):
        return "-"
    if kind in _TYPE_NAMES:
        return _TYPE_NAMES[kind]
    if kind is Any:
        return "any value"
    if origin is Annotated:
        return "a node" if "pid" in args[1:] else describe_type(args[0])
    if origin is Literal:
        return " or ".join(map(str, args))
    if origin in (Union, UnionType):
        return " or ".join(describe_type(a) for a in args)
    if origin is tuple and args[-1:] == (Ellipsis,):
        return f"a tuple (...) whose every entry is {describe_type(args[0])}"
    if origin is tuple:
        return f"({', '.join(map(describe_type, args))})"
    if origin is frozenset:
        return f"a set {{...}} whose every entry is {describe_type(args[0])}"
    if origin is Map:
        return f"a map {{{describe_type(args[0])}: {describe_type(args[1])}}}"
    if isinstance(kind, type) and issubclass(kind, Enum):
        return " or ".join(member.name for member in kind)
    if has_fields(kind) and not issubclass(kind, Event):
        return f"{kind.__name__}({', '.join(fields_of(kind))})"
    return getattr(kind, "__name__", str(kind))
