"""Narration as the paragraphs of a page, in which lists, headings and code keep their form."""

from __future__ import annotations

from collections.abc import Iterator

from playground.teaching.slides.narration import drop_instructions
from playground.text.blocks import Paragraph
from playground.text.markdown import read_paragraphs
from playground.text.styled_text import plain_text
from playground.views.hues import Hues


def read_narration(text: str, hues: Hues | None = None) -> list[Paragraph]:
    """Return the paragraphs that a slide shows, with the values of a run in their colours."""
    paragraphs = [shown for each in read_paragraphs(text) for shown in trim_paragraph(each)]
    if hues is None:
        return paragraphs
    return [each._replace(cells=hues.paint(each.cells, prose=True)) for each in paragraphs]


def trim_paragraph(paragraph: Paragraph) -> Iterator[Paragraph]:
    """Yield a paragraph without its instructions to press a key, unless it has nothing else."""
    rest = drop_instructions(paragraph.cells)
    if rest == paragraph.cells or plain_text(rest).strip():
        yield paragraph._replace(cells=rest)
