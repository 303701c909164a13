"""Finds what an author wrote in Markdown and will not see drawn, with its place in the file."""

from collections.abc import Iterable, Iterator
from pathlib import Path

import tomli

from playground.catalog.course import CourseFile, CoursePlace
from playground.files.encodings import read_text
from playground.files.images import is_turned, load_image
from playground.files.toml_places import locate_lines
from playground.slides.narration import omit_instructions
from playground.slides.text_page import fits_slide
from playground.text.blocks import Paragraph, Table
from playground.text.errors import BadInput, Place
from playground.text.pages.inline import ImageReference, LineRemark
from playground.text.pages.reader import read_page
from playground.text.styled_text import clip, plain_text

Keys = tuple[str | int, ...]

MAX_QUOTED_LENGTH = 50

NARRATION_KEYS = frozenset({"say", "lesson", "why", "notes", "recap", "about", "question"})

NARRATED_TABLES = frozenset({"step", "ask", "part", "week", "exercise"})
"""The tables that have such keys. Others, such as `setup`, have keys of the user's choice."""


def check_course(file: CourseFile) -> list[BadInput]:
    """Return the warnings for a course's own file, in the order of its lines."""
    warnings = check_narration(file.path)
    warnings += [warning for place in file.places for warning in check_page(place)]
    return sorted(warnings, key=lambda warning: warning.place or ())


def check_page(place: CoursePlace) -> list[BadInput]:
    """Return a warning for each thing on a course's page that its slides do not draw."""
    page = read_page(place.part.text)
    remarks = [*page.findings.warnings, *page.findings.like_links]
    for block in page.blocks:
        if isinstance(block, Paragraph) and _is_omitted_item(block):
            item = clip(plain_text(block.marked_cells), MAX_QUOTED_LENGTH)
            sentence = f'slides and handouts leave out "{item}", as it says what to type or press'
            remarks.append(LineRemark(0, sentence))
        elif isinstance(block, Table) and not fits_slide(block):
            sentence = (
                "this table is too wide for a slide, or one of its rows too high, and is shown as "
                "a list; split it, or shorten its cells"
            )
            remarks.append(LineRemark(block.source_line, sentence))
        elif isinstance(block, ImageReference):
            remarks += _check_image(block, place.file.path.parent)
    return _locate(remarks, place.file.source, place.file.path, ("part", place.number, "text"))


def _is_omitted_item(paragraph: Paragraph) -> bool:
    """A hint that slides leave out is not missed, but an item of a list, such as a task, is."""
    return bool(paragraph.mark) and not omit_instructions([paragraph])


def _check_image(reference: ImageReference, folder: Path) -> Iterator[LineRemark]:
    try:
        if not is_turned(load_image(reference, folder)):
            return
        fault = "is turned by its EXIF data, which TeX and LibreOffice ignore; save it as a PNG"
    except BadInput as bad:
        fault = f"is not drawn: {bad.sentence}"
    yield LineRemark(reference.source_line, f"the image {reference.name} {fault}")


def check_narration(path: Path) -> list[BadInput]:
    """Return a warning for each thing in a valid file's narration that is not drawn."""
    source = read_text(path)
    return [
        warning
        for keys, text in _list_narration(tomli.loads(source), ())
        for warning in _locate(_check_text(text, keys[-1]), source, path, keys)
    ]


def _list_narration(value: object, keys: Keys) -> Iterator[tuple[Keys, str]]:
    """Yield each text of narration in parsed TOML, with the path of keys that leads to it."""
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from _list_narration(item, (*keys, index))
    elif isinstance(value, dict):
        for key, item in value.items():
            if key in NARRATION_KEYS and isinstance(item, str):
                yield (*keys, key), item
            elif key in NARRATED_TABLES:
                yield from _list_narration(item, (*keys, key))


def _check_text(text: str, key: str | int) -> Iterator[LineRemark]:
    page = read_page(text)
    found = [(source_line, "a nested list") for source_line in page.findings.nested_lists]
    for block in page.blocks:
        if isinstance(block, Table):
            found.append((block.source_line, "a table"))
        elif isinstance(block, ImageReference):
            found.append((block.source_line, "an image"))
    for source_line, what in found:
        yield LineRemark(
            source_line, f"{what} is not drawn in `{key}`; put it on a page of a course"
        )
    yield from page.findings.warnings


def _locate(remarks: Iterable[LineRemark], source: str, path: Path, keys: Keys) -> list[BadInput]:
    """Turn remarks on the text under `keys` into warnings with the lines of the file."""
    ordered = sorted(set(remarks))
    lines = locate_lines(source, keys) if ordered else []
    return [
        BadInput(sentence, Place(str(path), lines[min(source_line, len(lines) - 1)]))
        for source_line, sentence in ordered
    ]
