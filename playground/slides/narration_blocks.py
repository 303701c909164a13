"""Narration as the paragraphs of a page, in which lists, headings and code keep their form."""

from playground.slides.names import mark_names
from playground.slides.narration import omit_instructions
from playground.text.blocks import Paragraph
from playground.text.markdown import read_paragraphs
from playground.views.hues import Hues


def read_narration(text: str, hues: Hues | None = None) -> list[Paragraph]:
    """Return the paragraphs that a slide shows, with the values of a run in their colours."""
    paragraphs = omit_instructions(read_paragraphs(text))
    if hues is None:
        return paragraphs
    return [each._replace(cells=mark_names(each.cells, hues)) for each in paragraphs]
