"""The characters of a timeline: look-alikes of `-`, `|`, quotes and spaces, and their widths."""

import unicodedata
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from playground.text.errors import BadInput, Place

_LOOK_ALIKES = {
    "-": "\u2212\u2043\u23af\u2500\u2501\u2504\u2505\u2508\u2509\u254c\u254d\u2550",
    "|": "\u00a6\u01c0\u2223\u23d0\u2758\u2502\u2503\u2551"
    "\u251c\u2524\u2523\u252b\u253c\u22a2\u22a3",
    '"': "\u201c\u201d\u201e\u00ab\u00bb",
    "'": "\u2018\u2019\u201a",
    "<": "\u2190\u27f5\u25c4\u25c0",
    ">": "\u2192\u21d2\u27f6\u27f9\u21a6\u25ba\u25b6",
    ".": "\u2026",
}
_PLAIN = {mark: plain for plain, marks in _LOOK_ALIKES.items() for mark in marks}


class CharacterWidths(NamedTuple):
    """The columns between tab stops, and the columns of a wide character such as 字."""

    tab: int = 8
    wide: int = 2


@dataclass(frozen=True)
class SourceLine:
    """A line of the file, without invisible characters."""

    file: str
    number: int
    typed: str

    @cached_property
    def text(self) -> str:
        """The line with each look-alike replaced by its plain character, at the same offset."""
        return "".join(map(_simplify, self.typed))

    def place(self, at: int) -> Place:
        return Place(self.file, self.number, at + 1)

    def error_at(self, sentence: str, at: int) -> BadInput:
        return BadInput(sentence, self.place(at))

    def measure_columns(self, widths: CharacterWidths) -> list[int]:
        """Return the column, from 1, in which each character is displayed."""
        columns = []
        used = 0
        for char in self.typed:
            columns.append(used + 1)
            if char == "\t":
                used += widths.tab - used % widths.tab
            elif is_wide(char):
                used += widths.wide
            elif unicodedata.category(char) != "Mn":  # a combining mark takes no column
                used += 1
        return columns


def make_line(file: str, number: int, typed: str) -> SourceLine:
    visible = (char for char in typed if unicodedata.category(char) != "Cf")
    return SourceLine(file, number, unicodedata.normalize("NFC", "".join(visible)))


def is_wide(char: str) -> bool:
    return unicodedata.east_asian_width(char) in "WF"


def _simplify(char: str) -> str:
    if char.isspace():
        return " "
    if unicodedata.category(char) == "Pd":
        return "-"
    if "\uff01" <= char <= "\uff5e":  # the full-width forms of ASCII
        return unicodedata.normalize("NFKC", char)
    return _PLAIN.get(char, char)
