"""The slides of the installed indexes, each with the lesson that demonstrates it."""

from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path

from playground.catalog import comparisons, courses, scenarios
from playground.catalog.course import CoursePlace, parse
from playground.text.errors import BadInput
from playground.values import Record


class IndexedSlide(Record):
    """A slide that leads to an installed lesson.

    `lesson` is a full name, such as "consensus/px_duel" or "compare/cap_tour". `place` is the
    slide's position in its index.
    """

    title: str
    terms: tuple[str, ...]
    lesson: str
    place: CoursePlace


@cache
def find_all() -> tuple[IndexedSlide, ...]:
    """Return the slides of all indexes in deck order. A slide with several lessons appears once
    for each, the main one first. Scripts are not loaded, because the menu asks on a key press.
    """
    found: list[IndexedSlide] = []
    for path in filter(courses.is_index, courses.files().values()):
        with suppress(BadInput):  # the error is reported when the index is opened
            found += _read_slides(path)
    return tuple(found)


def _read_slides(path: Path) -> Iterator[IndexedSlide]:
    file = parse(path)
    lessons = _name_lessons()
    for number, part in enumerate(file.course.part):
        if lesson := lessons.get(part.play) or lessons.get(str(path.parent / part.play)):
            yield IndexedSlide(part.slide, tuple(part.terms), lesson, CoursePlace(file, number))


@cache
def _name_lessons() -> dict[str, str]:
    """Return the full name of each installed lesson by its short name, full name and path."""
    compared = {comparisons.KIND.qualify(name): path for name, path in comparisons.files().items()}
    files = scenarios.files() | scenarios.challenges() | compared
    return {key: name for name, path in files.items() for key in (name, path.stem, str(path))}
