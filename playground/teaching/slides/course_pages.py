"""The pages of a course's part that is text, and no script."""

from __future__ import annotations

from playground.catalog.course import CoursePlace
from playground.teaching.slides.narration_blocks import read_narration
from playground.teaching.slides.page import Page
from playground.teaching.slides.text_page import make_text_pages


def make_course_pages(place: CoursePlace, caption: str) -> list[Page]:
    blocks = read_narration(place.part.text)
    return make_text_pages(place.title, caption, blocks)
