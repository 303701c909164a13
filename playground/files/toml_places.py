"""Finds the location of a key or item in TOML text, so that an error can point at it.

TOML parsers report locations only for syntax errors. This module locates values that parse but are
invalid, by scanning the text's tables, keys, strings and brackets.

A *key path* leads from the top of the document to a value, as ("step", 2, "do", 0) does to the
first item of `do` in the third [[step]]. The scanner notes the offset of every path that it passes.
It validates nothing, and skips any token that it does not expect.
"""

import re
from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

Path = tuple[str | int, ...]

TOKEN = re.compile(
    r'''(?P<string>"""(?:\\.|[^\\])*?"""|\'\'\'.*?\'\'\'|"(?:\\.|[^"\\\n])*"|'[^'\n]*')'''
    r"|(?P<comment>\#[^\n]*)"
    r"|(?P<mark>[\[\]{}=,.\n])"
    r"""|(?P<word>[^\s\[\]{}=,.\#"']+)"""
    r"|(?P<blank>\s)",
    re.DOTALL,
)

_BREAK_OR_ESCAPE = r"\n|\\\s+|\\."
"""A backslash before white space joins lines of the source."""


def locate(source: str, path: Sequence[str | int]) -> tuple[int, int] | None:
    """Return the line and column (from 1) of a key path such as ("step", 2, "do", 0).

    Fall back to the closest enclosing key, or None if there is none.
    """
    places = _TomlScanner(source).read_document()
    wanted = tuple(path)
    while wanted and wanted not in places:
        wanted = wanted[:-1]
    if not wanted:
        return None
    at = places[wanted]
    return source.count("\n", 0, at) + 1, at - source.rfind("\n", 0, at)


def locate_lines(source: str, path: Sequence[str | int]) -> list[int]:
    """Return the line in the source (from 1) of each line of the string at a key path."""
    scanner = _TomlScanner(source)
    key_offset = scanner.read_document().get(tuple(path), 0)
    value = _find_string_value(scanner.tokens, key_offset)
    string = value.text
    number = source.count("\n", 0, value.offset) + 1
    if string[3:4] == "\n":  # TOML drops a line break after three opening quotes
        string = string.replace("\n", "", 1)
        number += 1
    lines = [number]
    has_escapes = string.startswith('"')
    for piece in re.findall(_BREAK_OR_ESCAPE if has_escapes else "\n", string):
        number += piece.count("\n")
        if piece in ("\n", r"\n"):
            lines.append(number)
    return lines


def _find_string_value(tokens: list[_Token], key_offset: int) -> _Token:
    """Return the first string that is assigned after an offset, or else an empty one there."""
    for before, token in pairwise(tokens):
        if token.offset > key_offset and before.text == "=" and token.kind == "string":
            return token
    return _Token("string", "", key_offset)


class _Token(NamedTuple):
    kind: str  # a group of `TOKEN`
    text: str
    offset: int


class _TomlScanner:
    def __init__(self, source: str) -> None:
        self.tokens = [
            _Token(match.lastgroup or "", match.group(), match.start())
            for match in TOKEN.finditer(source)
            if match.lastgroup not in ("comment", "blank")
        ]
        self._position = 0
        self._offsets: dict[Path, int] = {}
        self._array_lengths: dict[Path, int] = {}  # of the arrays of tables, so far

    def read_document(self) -> dict[Path, int]:
        """Return the offset of every key and item in the text."""
        table: Path = ()
        while self._has_more():
            if self._is_at("\n"):
                self._position += 1
            elif self._is_at("["):
                table = self._read_header()
            else:
                self._read_pair(table)
        return self._offsets

    def _has_more(self) -> bool:
        return self._position < len(self.tokens)

    def _peek(self) -> _Token:
        return self.tokens[self._position]

    def _is_at(self, mark: str) -> bool:
        return self._has_more() and self._peek().text == mark  # only a mark has such a text

    def _read_header(self) -> Path:
        """Read [a.b] or [[a.b]], and return the path of the table that it opens."""
        start = self._peek().offset
        self._position += 1
        is_array = self._is_at("[")
        if is_array:
            self._position += 1
        keys = self._read_keys()
        while self._has_more() and not self._is_at("\n"):
            self._position += 1
        path = (*self._resolve(keys[:-1]), *keys[-1:])
        if is_array:
            index = self._array_lengths.get(path, 0)
            self._array_lengths[path] = index + 1
            self._offsets.setdefault(path, start)
            path = (*path, index)
        self._offsets[path] = start
        return path

    def _resolve(self, keys: list[str]) -> Path:
        """Resolve a dotted name, taking the last item of each array of tables."""
        path: Path = ()
        for key in keys:
            path = (*path, key)
            if path in self._array_lengths:
                path = (*path, self._array_lengths[path] - 1)
        return path

    def _read_keys(self) -> list[str]:
        """Read the parts of a dotted name."""
        keys: list[str] = []
        while self._has_more():
            token = self._peek()
            if token.kind == "word":
                keys.append(token.text)
            elif token.kind == "string":
                keys.append(token.text.strip("\"'"))
            elif token.text != ".":
                break
            self._position += 1
        return keys

    def _read_pair(self, table: Path) -> None:
        start = self._peek().offset
        keys = self._read_keys()
        path: Path = table
        for key in keys:
            path = (*path, key)
            self._offsets.setdefault(path, start)
        if self._is_at("="):
            self._position += 1
            self._read_value(path)
        elif not keys:  # an unexpected token
            self._position += 1

    def _read_value(self, path: Path) -> None:
        if self._is_at("["):
            self._read_group(path, "]")
        elif self._is_at("{"):
            self._read_group(path, "}")
        else:
            while self._has_more() and self._peek().kind in ("word", "string"):
                self._position += 1
            while self._is_at("."):  # a number with a fraction: skip the dot and the digits
                self._position += 2

    def _read_group(self, path: Path, closing: str) -> None:
        """Read an array or an inline table, with its brackets."""
        self._position += 1
        index = 0
        while self._has_more() and not self._is_at(closing):
            if self._is_at(",") or self._is_at("\n"):
                self._position += 1
            elif closing == "}":
                self._read_pair(path)
            else:
                self._read_item((*path, index))
                index += 1
        self._position += 1

    def _read_item(self, path: Path) -> None:
        self._offsets[path] = self._peek().offset
        before = self._position
        self._read_value(path)
        if self._position == before:  # an unexpected token
            self._position += 1
