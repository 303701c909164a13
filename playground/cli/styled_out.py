"""Prints styled lines in the screen's colours, and in ASCII signs where those are needed."""

import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

from playground import config
from playground.cli.out import MIN_TEXT_COLUMNS, colour_text, escape_controls, terminal_width
from playground.text.ascii import spell_in_ascii
from playground.text.errors import BadInput
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, line_width, merge_cells, wrap
from playground.views.hues import Hues

PIPE_COLUMNS = 100
"""The width up to which facts share a line when the output is not a terminal."""


NEEDED_SIGNS = "→←·…✗✓₁"
"""The signs that an encoding must have; otherwise all signs are spelled in ASCII."""


class StyledPrinter:
    """Prints paragraphs and lists of facts. Only a terminal gets line breaks within one of them,
    so that piped text can be searched. `styles` has the tags that are printed in another style.
    """

    def __init__(self, hues: Hues | None = None, styles: Mapping[str, str] | None = None) -> None:
        self.hues = hues or Hues()
        self._styles = styles or {}
        self.in_ascii = _needs_ascii()

    def print_line(self, cells: Line, hang: int = 0) -> None:
        """Print a line. If it is wrapped, the later parts are indented by `hang` columns."""
        cells = self._spell(cells)
        columns = terminal_width()
        parts = wrap(cells, max(columns, hang + MIN_TEXT_COLUMNS), hang) if columns else [cells]
        for part in parts:
            self.print_row(part)

    def print_row(self, cells: Line) -> None:
        """Print a line without wrapping it."""
        styled = ((text, self._styles.get(tag, tag)) for text, tag in self._spell(cells))
        print("".join(colour_text(text, style) for text, style in merge_cells(styled)))

    def print_sentence(self, text: str, style: str = "", indent: int = 0) -> None:
        self.print_line(line(" " * indent, (text, style)), indent + 2)

    def print_prose(self, markdown: str, heading: str = "", style: str = "") -> None:
        """Print Markdown in `style`, with a heading at the start of its first paragraph."""
        head = line((heading, "heading"))
        paragraphs = parse_paragraphs(markdown)
        if heading and not paragraphs:
            self.print_line(head)
        for paragraph in paragraphs:
            painted = self.hues.paint(paragraph, prose=True)
            cells = ((text, style if tag in ("", "strong") else tag) for text, tag in painted)
            self.print_line(line(*head, " " if head and paragraph else "", *cells))
            head = ()

    @property
    def columns(self) -> int:
        """The width at which facts continue on the next line."""
        return terminal_width() or PIPE_COLUMNS

    def print_facts(self, margin: Line, facts: Sequence[Line], hang: int) -> None:
        """Print facts after a margin, as many on a line as fit, and the others below by `hang`."""
        spelled = [self._spell(self.hues.paint(fact)) for fact in facts]
        for cells in _pack_facts(self._spell(margin), spelled, self.columns, hang):
            self.print_line(cells, hang + 2)

    def _spell(self, cells: Line) -> Line:
        safe = tuple((escape_controls(text), tag) for text, tag in cells)
        return tuple((spell_in_ascii(text), tag) for text, tag in safe) if self.in_ascii else safe


def _pack_facts(margin: Line, facts: Sequence[Line], columns: int, hang: int) -> Iterator[Line]:
    """Yield lines of facts, which are short phrases, joined by semicolons where they fit."""
    cells = margin + facts[0]
    for fact in facts[1:]:
        if line_width(cells + fact) + len("; ") <= columns:
            cells = line(*cells, ("; ", "dim"), *fact)
        else:
            yield cells
            cells = line(" " * hang, *fact)
    yield cells


def _needs_ascii() -> bool:
    """Check whether the user has asked for ASCII signs, or the output's encoding lacks others."""
    try:
        NEEDED_SIGNS.encode(sys.stdout.encoding or "utf-8")
    except UnicodeEncodeError:
        return True
    settings = config.Config()
    with suppress(BadInput, OSError):  # a faulty file gets a warning when the command ends
        settings = config.load()
    return settings.wants_ascii
