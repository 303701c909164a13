"""Replaces the screen's signs with ASCII, for terminals and fonts that lack them."""

from rich.segment import Segment
from textual.color import Color
from textual.filter import LineFilter

from playground.text.ascii import to_ascii


class AsciiFilter(LineFilter):
    """Replaces each sign with one character, so that nothing moves. Users' letters stay."""

    def apply(self, segments: list[Segment], background: Color) -> list[Segment]:
        return [Segment(to_ascii(text), style, control) for text, style, control in segments]
