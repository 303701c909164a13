"""Source text, with conversion from offsets to lines and columns."""

import re
from bisect import bisect_right
from dataclasses import dataclass
from functools import cached_property

from playground.text.errors import BadInput, Place


@dataclass(frozen=True)
class SourceText:
    """The text of a file, with the file's name."""

    text: str
    file: str

    @cached_property
    def _lines(self) -> list[int]:
        """The offset at which each line begins."""
        return [0, *(end.end() for end in re.finditer("\n", self.text))]

    def line(self, at: int) -> int:
        return bisect_right(self._lines, at)

    def place(self, at: int) -> Place:
        line = self.line(at)
        return Place(self.file, line, at - self._lines[line - 1] + 1)

    def error_at(self, sentence: str, at: int) -> BadInput:
        return BadInput(sentence, self.place(at))
