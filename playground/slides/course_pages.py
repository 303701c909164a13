"""The pages of a course's part that is text, and no script."""

from pathlib import Path

from playground.catalog.course import CoursePlace
from playground.files.images import load_image
from playground.slides.narration import omit_instructions
from playground.slides.page import Page
from playground.slides.text_page import make_text_pages
from playground.text.blocks import Block, Paragraph
from playground.text.errors import BadInput
from playground.text.pages.inline import ImageReference
from playground.text.pages.reader import read_page


def make_course_pages(place: CoursePlace, caption: str) -> list[Page]:
    folder = place.file.path.parent
    blocks = [
        _load(block, folder) if isinstance(block, ImageReference) else block
        for block in read_page(place.part.text).blocks
    ]
    return make_text_pages(place.title, caption, omit_instructions(blocks))


def _load(reference: ImageReference, folder: Path) -> Block:
    try:
        return load_image(reference, folder)
    except BadInput:  # `undrawn.check_page` says why
        return Paragraph(reference.stand_in)
