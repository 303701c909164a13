"""The names by which links refer to the parts of a course.

A position would open another lesson as soon as the course changed. So a part has a name:

    px_duel                 its lesson
    px_happy.a-paxos-round  in an index of slides, its lesson and its slide
    px_duel.2               the second part that would have the same name
    page.summary            a page of text, with its title

A link from an earlier release has a position. scenarios/released_parts.txt says what each opened in
the bundled courses.
"""

import re
from collections import Counter
from functools import cache
from pathlib import Path
from typing import NamedTuple

from playground.catalog import courses, scenarios
from playground.catalog.course import CourseFile, CoursePart, CoursePlace
from playground.files.encodings import read_text
from playground.text.errors import BadInput

RECORD = scenarios.ROOT / "released_parts.txt"

PAGE = "page"
"""What stands in place of the lesson in the name of a page of text."""

LESSON = re.compile(r".*?\.toml(?![^.])|[^.]*", re.IGNORECASE)
"""The start of a name: a path up to its `.toml`, or else everything before the first dot."""


class PartName(NamedTuple):
    """A part's name, and the step at which it opened if that is on record."""

    text: str
    start: int | None = None

    @property
    def lesson(self) -> str:
        found = LESSON.match(self.text)
        return found[0] if found else ""


def list_names(file: CourseFile) -> list[str]:
    """Return the name of each part of a course."""
    seen: Counter[str] = Counter()
    names = []
    for part in file.course.part:
        name = _name_part(part)
        seen[name] += 1
        names.append(name if seen[name] == 1 else f"{name}.{seen[name]}")
    return names


def name_place(place: CoursePlace) -> str:
    return list_names(place.file)[place.number]


def read_reference(file: CourseFile, reference: int | str) -> PartName:
    """Return the name that a link's `part` stands for. Raises BadInput for a number too large."""
    if isinstance(reference, str):
        return PartName(reference)
    released = _read_record().get(file.path.resolve())
    numbered = released or [*map(PartName, list_names(file))]
    if not 1 <= reference <= len(numbered):
        raise BadInput(f"{file.path.stem} has the parts 1 to {len(numbered)}")
    return numbered[reference - 1]


def find_place(file: CourseFile, name: PartName) -> CoursePlace | None:
    """Return the part with this name, or else the first that plays its lesson."""
    names = list_names(file)
    if name.text in names:
        return CoursePlace(file, names.index(name.text))
    lessons = [PartName(each).lesson for each in names]
    if name.lesson != PAGE and name.lesson in lessons:
        return CoursePlace(file, lessons.index(name.lesson))
    return None


def _name_part(part: CoursePart) -> str:
    if not part.play:
        return _join(PAGE, part.slide or part.title)
    path = Path(part.play)
    is_relative_file = scenarios.is_path(part.play) and not path.is_absolute()
    return _join(path.as_posix() if is_relative_file else path.name, part.slide)


def _join(lesson: str, title: str) -> str:
    words = "-".join(re.findall(r"[^\W_]+", title.lower()))
    return f"{lesson}.{words}" if words else lesson


@cache
def _read_record() -> dict[Path, list[PartName]]:
    """Return the parts of each bundled course as they were numbered, by the course's file."""
    record: dict[Path, list[PartName]] = {}
    # A row has a course, a position, the name of the part there, and perhaps its first step.
    rows = re.findall(r"^(\w+) \d+ (\S+) ?(\d*)$", read_text(RECORD), re.MULTILINE)
    for course, name, start in rows:
        parts = record.setdefault(courses.FOLDER / f"{course}.toml", [])
        parts.append(PartName(name, int(start) if start else None))
    return record
