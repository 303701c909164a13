"""The pages that begin a course, a week and a lesson."""

from playground.slides.compose import wrap_caption, wrap_title
from playground.slides.narration_blocks import read_narration
from playground.slides.page import Page, PageKind
from playground.slides.prose import measure_height, wrap_paragraphs
from playground.slides.text_page import PAGE_HEIGHT, PAGE_WIDTH, make_text_pages

SUBTITLE_SIZE = 44


def make_title_pages(kind: PageKind, title: str, caption: str, summary: str = "") -> list[Page]:
    """Return a title page. A `summary` that does not fit on it follows as text."""
    text = read_narration(summary)
    below = wrap_paragraphs(text, SUBTITLE_SIZE, PAGE_WIDTH)
    rows = [*wrap_caption(caption), *wrap_title(title), *below]
    if measure_height(rows) + SUBTITLE_SIZE <= PAGE_HEIGHT:
        return [Page(kind, title, caption, text, SUBTITLE_SIZE)]
    return [Page(kind, title, caption, (), SUBTITLE_SIZE), *make_text_pages(title, "", text)]
