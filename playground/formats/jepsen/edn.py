r"""A strict parser for EDN, Clojure's data notation, that records source positions.

    nil 1 -2.5 0x1f 1/2 "text" \a :keyword symbol [vector] (list) {:key value} #{set} #tag value
    ; comment            #_ discarded form            commas are whitespace

Values are immutable: vectors and lists are tuples, maps are `Map`, sets are frozensets. `true` and
`false` are symbols, because true equals 1 in Python but not in EDN.

The maintained library, edn-format 0.8, reports no positions, allows duplicate map keys, confuses
true with 1, rejects unknown tags and takes three times as long.

Source  The EDN specification (github.com/edn-format/edn), plus what Clojure prints beyond it:
        ratios, hexadecimal numbers, records such as #jepsen.history.Op{...}, and namespaced maps
        such as #:a{:b 1}.
"""

import json
import re
from collections.abc import Hashable
from dataclasses import dataclass
from decimal import Decimal
from fractions import Fraction
from typing import NamedTuple

from playground.formats.jepsen.places import SourceText
from playground.text.errors import BadInput
from playground.text.numbers import MAX_LENGTH
from playground.values import Map, text

MAX_DEPTH = 200
"""The maximum nesting depth. Hashing deeper forms would overflow Python's stack."""

MAX_QUOTED_LENGTH = 40
"""The most characters of a token that an error message quotes."""


@dataclass(frozen=True, slots=True, repr=False)
class Keyword:
    name: str

    def __repr__(self) -> str:
        return f":{self.name}"

    def __lt__(self, other: object) -> bool:
        return self.name < other.name if isinstance(other, Keyword) else NotImplemented


@dataclass(frozen=True, slots=True, repr=False)
class Symbol:
    name: str

    def __repr__(self) -> str:
        return self.name


@dataclass(frozen=True, slots=True, repr=False)
class TaggedValue:
    """A tagged element, `#tag value`. The caller interprets the tag."""

    tag: str
    value: Hashable

    def __repr__(self) -> str:
        return f"#{self.tag} {text(self.value)}"


class Element(NamedTuple):
    """A parsed value with its offset, and its elements if it is a vector or a list."""

    value: Hashable
    at: int
    parts: tuple[Element, ...] | None = None


def read(source: SourceText, begin: int = 0) -> list[Element]:
    """Parse all forms from an offset on. Raises BadInput with the position."""
    return _Reader(source).read(begin, len(source.text))[0]


def read_first_form(source: SourceText, begin: int, end: int) -> tuple[Hashable, int]:
    """Parse the first form in a range, and return its value (or None) and its end offset. The
    remaining text is ignored. Raises BadInput with the position.
    """
    found, at = _Reader(source).read(begin, end, only_first=True)
    return (found[0].value if found else None), at


_TOKEN = re.compile(
    r"""
    [\s,]* (?:
      (?P<open>    \#\{ | [\[({] )
    | (?P<close>   [\])}] )
    | (?P<text>    "[^"\\]*(?:\\.[^"\\]*)*" )
    | (?P<skip>    \#_ )
    | (?P<special> \#\#-?\w+ )
    | (?P<tag>     \#:?[^\W\d_][^\s,()\[\]{}";\\]* )
    | (?P<char>    \\(?:[^\s\w] | \w+) )
    | (?P<word>    [^\s,()\[\]{}";\\\#]+[^\s,()\[\]{}";\\]* )
    | (?P<blank>   ;[^\n]* | \Z )
    )""",
    re.VERBOSE | re.DOTALL,
)
_INTEGER = re.compile(r"([+-]?(?:0|[1-9]\d*))N?")
_HEXADECIMAL = re.compile(r"([+-]?0[xX][0-9a-fA-F]+)N?")
_DECIMAL = re.compile(r"([+-]?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][+-]?\d+)?)(M?)")
_RATIO = re.compile(r"([+-]?(?:0|[1-9]\d*))/([1-9]\d*)")
_NUMBER = re.compile(r"[+-]?\d")
_NAME = re.compile(r"(?!\d)[\w.*+!\-?$%&=<>|/:#']+")
_ESCAPES = {"t": "\t", "r": "\r", "n": "\n", "b": "\b", "f": "\f", '"': '"', "\\": "\\"}
_ESCAPE = re.compile(r"\\(u[0-9a-fA-F]{4}|.)", re.DOTALL)
_CHARACTERS = {
    "newline": "\n",
    "return": "\r",
    "space": " ",
    "tab": "\t",
    "backspace": "\b",
    "formfeed": "\f",
}
_CLOSING_BRACKETS = {"[": "]", "(": ")", "{": "}", "#{": "}"}
_COLLECTION_NAMES = {"[": "vector", "(": "list", "{": "map", "#{": "set"}


@dataclass(slots=True)
class _Frame:
    """An open bracket, tag or `#_`, with the forms read so far."""

    sign: str
    at: int
    forms: list[Element]

    @property
    def name(self) -> str:
        return _COLLECTION_NAMES.get(self.sign, f"form {self.sign}")


class _Reader:
    """Reads token by token, with a stack of open frames. The bottom one collects the result."""

    def __init__(self, source: SourceText) -> None:
        self.source = source
        self.error_at = source.error_at
        self.frames = [_Frame("", 0, [])]
        self.words: dict[str, Hashable] = {}  # a cache, since a history repeats few words

    def read(self, at: int, end: int, only_first: bool = False) -> tuple[list[Element], int]:
        """Return the forms in a range, and the offset at which they end."""
        found = self.frames[0].forms
        while at < end and not (only_first and found):
            at = self._read_token(at, end)
        if len(self.frames) > 1:
            frame = self.frames[-1]
            raise self.error_at(f"the {frame.name} that begins here is never closed", frame.at)
        return found, at

    def _read_token(self, at: int, end: int) -> int:
        """Consume one token and return its end offset."""
        token = _TOKEN.match(self.source.text, at, end)
        if token is None:
            raise self._token_error(at)
        kind = str(token.lastgroup)
        at = token.start(kind)
        found = token[kind]
        if kind == "word":
            if found not in self.words:
                self.words[found] = self._parse_word(found, at)
            self._add(Element(self.words[found], at))
        elif kind in ("open", "skip", "tag"):
            self._open(found, at)
        elif kind == "close":
            self._close(found, at)
        elif kind != "blank":
            self._add(Element(self._parse_literal(kind, found, at), at))
        return token.end()

    def _open(self, sign: str, at: int) -> None:
        if len(self.frames) > MAX_DEPTH:
            raise self.error_at(f"forms are nested more than {MAX_DEPTH} deep", at)
        self.frames.append(_Frame(sign, at, []))

    def _close(self, sign: str, at: int) -> None:
        frame = self.frames.pop()
        wanted = _CLOSING_BRACKETS.get(frame.sign)
        if wanted is None and self.frames:  # the frame is a tag or `#_`
            raise self.error_at(f"{frame.sign} needs a form after it, not {sign}", frame.at)
        if wanted is None:  # it is the bottom frame
            raise self.error_at(f"this {sign} has no opening bracket", at)
        if sign != wanted:
            opened = f"the {frame.name} of line {self.source.line(frame.at)}"
            raise self.error_at(f"found {sign}, but {opened} ends with {wanted}", at)
        parts = tuple(frame.forms) if frame.sign in ("[", "(") else None
        self._add(Element(self._build_collection(frame), frame.at, parts))

    def _add(self, form: Element) -> None:
        """Add a form to the innermost open frame. Tags and `#_` close after one form."""
        while (frame := self.frames[-1]).sign.startswith("#") and frame.sign != "#{":
            self.frames.pop()
            if frame.sign == "#_":
                return
            form = Element(self._apply_tag(frame, form), frame.at, form.parts)
        frame.forms.append(form)

    def _build_collection(self, frame: _Frame) -> Hashable:
        values = [form.value for form in frame.forms]
        match frame.sign:
            case "#{":
                self._require_distinct(frame.forms, "set")
                return frozenset(values)
            case "{":
                if len(values) % 2:
                    raise self.error_at("this map has a key without a value", frame.forms[-1].at)
                self._require_distinct(frame.forms[::2], "map")
                return Map(zip(values[::2], values[1::2], strict=True))
        return tuple(values)

    def _require_distinct(self, forms: list[Element], where: str) -> None:
        seen: set[Hashable] = set()
        for form in forms:
            if form.value in seen:
                raise self.error_at(f"{text(form.value)} occurs twice in this {where}", form.at)
            seen.add(form.value)

    def _apply_tag(self, frame: _Frame, form: Element) -> Hashable:
        """Return a tagged value, or for `#:a{:b 1}` the map `{:a/b 1}`."""
        name = frame.sign[1:]
        value = form.value
        if not name.startswith(":"):
            return TaggedValue(name, value)
        if not isinstance(value, Map):
            raise self.error_at(f"#{name} needs a map after it", frame.at)
        return Map((_add_namespace(name[1:], key), held) for key, held in value.items())

    def _parse_literal(self, kind: str, found: str, at: int) -> Hashable:
        """Parse a token of the kind "text" or "char", or a "special" number such as ##NaN."""
        match kind:
            case "text":
                return self._parse_string(found, at)
            case "char":
                return self._parse_character(found[1:], at)
        if found not in ("##NaN", "##Inf", "##-Inf"):
            raise self.error_at(f"{found} is not a number", at)
        return Symbol(found)

    def _parse_word(self, word: str, at: int) -> Hashable:
        """Parse nil, a number, a keyword or a symbol."""
        if word == "nil":
            return None
        if _NUMBER.match(word):
            return self._parse_number(word, at)
        name = word[1:] if word.startswith(":") else word
        if not _NAME.fullmatch(name) or name.startswith(":"):
            raise self._token_error(at)
        return Keyword(name) if word.startswith(":") else Symbol(word)

    def _parse_number(self, word: str, at: int) -> Hashable:
        try:
            if found := _INTEGER.fullmatch(word):
                return int(found[1])
            if len(word) <= MAX_LENGTH and (found := _HEXADECIMAL.fullmatch(word)):
                return int(found[1], 16)
            if found := _RATIO.fullmatch(word):
                return Fraction(int(found[1]), int(found[2]))
            if found := _DECIMAL.fullmatch(word):
                return Decimal(found[1]) if found[2] else float(found[1])
        except ValueError, ArithmeticError:  # thousands of digits, or a huge exponent
            pass
        raise self.error_at(f"{clip_quotation(word)} is not a number", at)

    def _parse_string(self, quoted: str, at: int) -> str:
        def unescape(escape: re.Match[str]) -> str:
            sign = escape[1]
            if len(sign) == len("u00e9"):
                return chr(int(sign[1:], 16))
            if sign not in _ESCAPES:
                raise self.error_at(
                    f"\\{sign} is not a valid escape in a string", at + escape.start()
                )
            return _ESCAPES[sign]

        plain = quoted[1:-1]
        return _ESCAPE.sub(unescape, quoted)[1:-1] if "\\" in plain else plain

    def _parse_character(self, name: str, at: int) -> str:
        if name in _CHARACTERS:
            return _CHARACTERS[name]
        if len(name) == 1:
            return name
        if re.fullmatch(r"u[0-9a-fA-F]{4}", name):
            return chr(int(name[1:], 16))
        raise self.error_at(f"\\{clip_quotation(name)} is not a valid character", at)

    def _token_error(self, at: int) -> BadInput:
        while self.source.text[at].isspace() or self.source.text[at] == ",":
            at += 1
        if self.source.text[at] == '"':
            return self.error_at("the string that begins here is never closed", at)
        word = re.compile(r"[^\s,()\[\]{}\";]*").match(self.source.text, at)
        found = word.group() if word and word.group() else self.source.text[at]
        return self.error_at(f"{json.dumps(clip_quotation(found))} is not valid EDN", at)


def _add_namespace(space: str, key: Hashable) -> Hashable:
    if isinstance(key, Keyword) and "/" not in key.name:
        return Keyword(f"{space}/{key.name}")
    return key


def clip_quotation(words: str, limit: int = MAX_QUOTED_LENGTH) -> str:
    """Shorten input for an error message. A number is cut too, since it may be the mistake."""
    return words if len(words) <= limit else f"{words[:limit]}..."


def format_edn(value: Hashable) -> str:
    """Format a value as EDN. A ratio or an exact decimal is not supported, and gets its `repr`."""
    match value:
        case None:
            return "nil"
        case bool():
            return "true" if value else "false"
        case str():
            return json.dumps(value, ensure_ascii=False)
        case tuple():
            return f"[{' '.join(map(format_edn, value))}]"
        case frozenset():
            return f"#{{{' '.join(sorted(map(format_edn, value)))}}}"
        case Map():
            return f"{{{', '.join(f'{format_edn(k)} {format_edn(v)}' for k, v in value.items())}}}"
        case TaggedValue(tag, inner):
            return f"#{tag} {format_edn(inner)}"
    return repr(value)
