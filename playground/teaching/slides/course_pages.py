"""The pages of a course's part that is text, and no script."""

from __future__ import annotations

from collections.abc import Iterator

from playground.catalog.course import CoursePlace
from playground.teaching.slides.narration_blocks import trim_paragraph
from playground.teaching.slides.page import Page
from playground.teaching.slides.text_page import make_text_pages
from playground.text.blocks import Block, Paragraph, Table
from playground.text.errors import BadInput
from playground.text.pages.images import load_image
from playground.text.pages.inline import ImageReference
from playground.text.pages.reader import read_page


def make_course_pages(place: CoursePlace, caption: str) -> list[Page]:
    return make_text_pages(place.title, caption, [*_list_blocks(place)])


def _list_blocks(place: CoursePlace) -> Iterator[Block]:
    for block in read_page(place.part.text).blocks:
        match block:
            case Paragraph():
                yield from trim_paragraph(block)
            case Table():
                yield block
            case ImageReference():
                try:
                    yield load_image(block, place.file.path.parent)
                except BadInput:  # `undrawn.check_page` says why
                    yield Paragraph(block.stand_in)
