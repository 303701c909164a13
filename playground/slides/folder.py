"""Writes slides into a folder: SVG files, one page that shows them all, and any speaker notes."""

import re
from collections.abc import Iterator, Sequence
from html import escape
from importlib.resources import files
from pathlib import Path
from string import Template

from playground.slides.compose import compose
from playground.slides.page import Page
from playground.slides.signed_files import find_users, write_signed
from playground.slides.svg import render
from playground.text.styled_text import make_visible, plain_text

INDEX_NAME = "index.html"
NOTES_NAME = "speaker-notes.txt"

_SLIDE_NAMES = re.compile(r"slide-\d{3,}\.svg")
_OWN_NAMES = re.compile(rf"{_SLIDE_NAMES.pattern}|{re.escape(NOTES_NAME)}")


def write_slides(pages: Sequence[Page], folder: Path, force: bool = False) -> None:
    """Write the slides, and delete those that remain from an earlier export.

    Raises BadInput, and changes nothing, if that fails or, without `force`, would destroy the
    user's work.
    """
    pictures = [render(compose(page, number)) for number, page in enumerate(pages, 1)]
    digits = max(len(str(len(pages))), 3)
    contents = {f"slide-{n:0{digits}}.svg": svg for n, svg in enumerate(pictures, 1)}
    contents[INDEX_NAME] = _render_index(pages[0].title, pictures)
    if notes := "".join(_render_notes(pages)):
        contents[NOTES_NAME] = notes
    write_signed(folder, contents, _OWN_NAMES, find_users(folder, _SLIDE_NAMES), force)


def _render_index(title: str, pictures: Sequence[str]) -> str:
    template = Template(files(__package__).joinpath(INDEX_NAME).read_text("utf-8"))
    sections = "".join(f"<section>\n{svg}</section>\n" for svg in pictures)
    return template.substitute(title=escape(make_visible(title)), slides=sections)


def _render_notes(pages: Sequence[Page]) -> Iterator[str]:
    for number, page in enumerate(pages, 1):
        if not page.speaker_notes:
            continue
        heading = " · ".join(filter(None, [page.title, page.position]))
        yield f"Slide {number}: {make_visible(heading)}\n"
        yield from (f"  {make_visible(plain_text(note))}\n" for note in page.speaker_notes)
        yield "\n"
