"""The lessons for new users, and the record of the lessons that the user has finished."""

from __future__ import annotations

from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from playground.catalog import course, courses, plugins
from playground.catalog.part_names import PartName, find_place
from playground.catalog.stored_names import name_script, recognize_script
from playground.folders import data_folder
from playground.lazy import lazy_import
from playground.session.journal.line_file import append_line, read_lines
from playground.text.styled_text import Cell

if TYPE_CHECKING:
    from playground.teaching.lecture import place as lecture_place
else:
    lecture_place = lazy_import("playground.teaching.lecture.place")

FIRST_LESSONS = (
    "commit/tutorial",
    "consensus/px_duel",
    "compare/cap_tour",
    "synchronous/om1_n4_commander",
)
"""The tutorial and the three scenarios that show best what the playground does."""

COMPLETED_FILE = "completed.txt"

CLAIMED_FILE = "claimed.txt"
"""The challenges with a claim of "impossible" that only grading checks."""

DONE_MARK: Cell = ("✓ ", "good")
CLAIMED_MARK: Cell = ("? ", "now")


@cache
def read_semester() -> course.CourseFile:
    return course.parse(courses.find(courses.SEMESTER))


def lesson_name(script: Path) -> str:
    """Return the name of an installed script in the menu, such as "commit/tutorial"."""
    return "/".join(script.with_suffix("").parts[-2:])


def read_completed(file: str = COMPLETED_FILE) -> list[str]:
    """Return the finished lessons and solved challenges, or the claimed ones; the latest last."""
    # A stored line may name another package's lesson after its folder instead of its family, or
    # give an included lesson's path in another installation. Both become the lesson's name.
    renamed = {lesson_name(path): name for name, path in plugins.find_scripts().items()}
    lines = read_lines(data_folder() / file)
    return [*dict.fromkeys(renamed.get(line) or recognize_script(line) for line in lines)]


def record_name(script: Path) -> str:
    """Return a script's line in the record: a name such as "commit/tutorial" if it is installed,
    and else its full path. With `lesson_name`, a user's own commit/tutorial.toml would pass for the
    bundled one.
    """
    return recognize_script(name_script(script))


def record_completed(script: Path, file: str = COMPLETED_FILE) -> None:
    """Mark a lesson as done or claimed. If that can't be written, only it lacks its mark."""
    name = record_name(script)
    if "\n" not in name and name not in read_completed(file):
        with suppress(OSError):
            append_line(data_folder() / file, name)


def read_marks() -> dict[str, Cell]:
    """Return the mark of each script that has one. A claim's must not tell whether it is right."""
    claimed = dict.fromkeys(read_completed(CLAIMED_FILE), CLAIMED_MARK)
    return claimed | dict.fromkeys(read_completed(), DONE_MARK)


def find_unfinished(week: int = 0) -> course.CoursePlace | None:
    """Return the first unfinished part of a week of the semester. Weeks are counted from 1.

    With week 0, search the whole semester, from the latest finished part on and around its end.
    Finishing one of `FIRST_LESSONS` does not move that start, as some of them lie in late weeks.
    """
    done = read_completed()
    places = read_semester().places
    numbers = {place.part.play: place.number for place in places}
    reached = [numbers[name] for name in done if name in numbers and name not in FIRST_LESSONS]
    start = reached[-1] if reached else 0
    order = read_semester().list_week(week) if week else [*places[start:], *places[:start]]
    return next((place for place in order if place.part.play not in done), None)


def find_start(name: str, week: int = 0) -> course.CoursePlace:
    """Load a course, and return the part at which its contents open. Raises BadInput."""
    file = course.load(courses.find(name))
    if not week and (presented := find_presented(file)):
        return presented
    if file.path.resolve() != read_semester().path:
        return course.CoursePlace(file)
    return find_unfinished(week) or file.list_week(week or 1)[0]


def find_presented(file: course.CourseFile) -> course.CoursePlace | None:
    """Return the part at which the last lecture has stopped, if it was of this course. One that
    has reached the last part, as a rehearsal does, is over.
    """
    here = lecture_place.read_last()
    if here is None or not here.presented or Path(here.course) != file.path.resolve():
        return None
    part = find_place(file, PartName(here.part))
    return part if part and part.following else None
