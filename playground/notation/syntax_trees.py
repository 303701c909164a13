"""The first pass of parsing the notation: from text to syntax trees, which have no types yet."""

import re
from typing import Literal

from playground.notation.quotes import (
    ANY_QUOTED_PATTERN,
    QUOTED_PATTERN,
    parse_string,
    straighten_quotes,
)
from playground.text.errors import BadInput
from playground.values import Record, quoted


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

BYTES_PATTERN = rf"b(?:{QUOTED_PATTERN}|'(?:[^'\\]|\\.)*')"
"""Bytes as Python writes them. They are one word, whatever is inside the quotes."""

_TOKEN = re.compile(
    rf"""\s*(?:(?P<quoted>{QUOTED_PATTERN})|(?P<single>'[^']*')"""
    rf"""|(?P<mark>[(){{}},:])|(?P<word>{BYTES_PATTERN}(?![\w'])|[^\s(){{}},:"=|>]+))"""
)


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
                return QuotedString(parse_string(string))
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
        """Consume a token, and return its kind, which is a group of `_TOKEN`, and its text."""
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
    parts = []
    start = 0
    # A quotation is matched as a whole, so the word is not found inside it.
    for match in re.finditer(rf"{ANY_QUOTED_PATTERN}|(?P<word>\s+{word}\s+)", line):
        if match["word"]:
            parts.append(line[start : match.start()])
            start = match.end()
    return [*parts, line[start:]]


def split_items(line: str) -> list[str]:
    """Split a line of comma-separated values, and return each in the notation."""
    try:
        tree = read(f"({line})")
    except BadInput:
        raise BadInput(f"{line!r} should be comma-separated values, as in 3,5") from None
    assert isinstance(tree, BracketedItems)
    return [str(item) for item in tree.items]
