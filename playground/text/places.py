"""Finds the location of a key or item in TOML text, so that an error can point at it.

TOML parsers report locations only for syntax errors. This module locates values that parse but are
invalid, by scanning the text's tables, keys, strings and brackets.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise

Path = tuple[str | int, ...]

_TOKEN = re.compile(
    r'''(?P<string>"""(?:\\.|[^\\])*?"""|\'\'\'.*?\'\'\'|"(?:\\.|[^"\\\n])*"|'[^'\n]*')'''
    r"""|(?P<comment>\#[^\n]*)|(?P<mark>[\[\]{}=,.\n])|(?P<word>[^\s\[\]{}=,.\#"']+)|(?P<blank>\s)""",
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
    key = scanner.read_document().get(tuple(path), 0)
    strings = (
        (string, at)
        for (_, before, _), (kind, string, at) in pairwise(scanner.tokens)
        if at > key and before == "=" and kind == "string"
    )
    string, at = next(strings, ("", key))
    number = source.count("\n", 0, at) + 1
    if string[3:4] == "\n":  # TOML drops a line break after the opening quotes
        string = string.replace("\n", "", 1)
        number += 1
    lines = [number]
    has_escapes = string.startswith('"')
    for piece in re.findall(_BREAK_OR_ESCAPE if has_escapes else "\n", string):
        number += piece.count("\n")
        if piece in ("\n", r"\n"):
            lines.append(number)
    return lines


class _TomlScanner:
    def __init__(self, source: str) -> None:
        self.tokens = [
            (match.lastgroup or "", match.group(), match.start())
            for match in _TOKEN.finditer(source)
            if match.lastgroup not in ("comment", "blank")
        ]
        self.at = 0
        self.places: dict[Path, int] = {}
        self.counts: dict[Path, int] = {}

    def read_document(self) -> dict[Path, int]:
        """Return the offset of every key and item in the text."""
        table: Path = ()
        while self.at < len(self.tokens):
            if self._is_at("\n"):
                self.at += 1
            elif self._is_at("["):
                table = self._read_header()
            else:
                self._read_pair(table)
        return self.places

    def _is_at(self, mark: str) -> bool:
        return self.at < len(self.tokens) and self.tokens[self.at][:2] == ("mark", mark)

    def _read_header(self) -> Path:
        start = self.tokens[self.at][2]
        self.at += 1
        array = self._is_at("[")
        self.at += array
        keys = self._read_keys()
        while self.at < len(self.tokens) and not self._is_at("\n"):
            self.at += 1
        path = self._resolve(keys[:-1])
        last: Path = (*path, keys[-1]) if keys else path
        if array:
            index = self.counts.get(last, 0)
            self.counts[last] = index + 1
            self.places.setdefault(last, start)
            last = (*last, index)
        self.places[last] = start
        return last

    def _resolve(self, keys: list[str]) -> Path:
        """Resolve a dotted name, taking the last item of each array of tables."""
        path: Path = ()
        for key in keys:
            path = (*path, key)
            if path in self.counts:
                path = (*path, self.counts[path] - 1)
        return path

    def _read_keys(self) -> list[str]:
        keys: list[str] = []
        while self.at < len(self.tokens):
            kind, text, _ = self.tokens[self.at]
            if kind == "word":
                keys.append(text)
            elif kind == "string":
                keys.append(text.strip("\"'"))
            elif text != ".":
                break
            self.at += 1
        return keys

    def _read_pair(self, table: Path) -> None:
        start = self.tokens[self.at][2]
        keys = self._read_keys()
        path: Path = table
        for key in keys:
            path = (*path, key)
            self.places.setdefault(path, start)
        if self._is_at("="):
            self.at += 1
            self._read_value(path)
        else:
            self.at += not keys

    def _read_value(self, path: Path) -> None:
        if self._is_at("["):
            self._read_group(path, "]")
        elif self._is_at("{"):
            self._read_group(path, "}")
        else:
            while self.at < len(self.tokens) and self.tokens[self.at][0] in ("word", "string"):
                self.at += 1
            while self._is_at("."):  # a number with a fraction
                self.at += 2

    def _read_group(self, path: Path, closing: str) -> None:
        self.at += 1
        index = 0
        while self.at < len(self.tokens) and not self._is_at(closing):
            if self._is_at(",") or self._is_at("\n"):
                self.at += 1
            elif closing == "}":
                self._read_pair(path)
            else:
                self.places[(*path, index)] = self.tokens[self.at][2]
                before = self.at
                self._read_value((*path, index))
                self.at += self.at == before
                index += 1
        self.at += 1
