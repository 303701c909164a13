"""The alternative text of a page's figure, for screen readers."""

from playground.slides.page import Page
from playground.slides.slide import Text
from playground.text.styled_text import clip, plain_text

MAX_LABELS_LENGTH = 240
"""A screen reader speaks the text in one go, and the narration explains the figure anyway."""


def describe_figure(page: Page) -> str:
    """Name the figure's subject, and list its labels, without the faded ones of earlier steps."""
    rows = [e.cells for e in page.figure.elements if isinstance(e, Text) and not e.faded]
    labels = dict.fromkeys(" ".join(plain_text(row).split()) for row in rows)
    listed = clip("; ".join(filter(None, labels)), MAX_LABELS_LENGTH)
    return f"Figure for {page.title}: {listed}" if listed else f"Figure for {page.title}"
