"""The lessons for new users, and the record of the lessons that the user has finished."""

from __future__ import annotations

from contextlib import suppress
from functools import cache
from pathlib import Path

from playground.catalog import course, courses, plugins, scenarios
from playground.folders import data_folder

FIRST_LESSONS = (
    "commit/tutorial",
    "consensus/px_duel",
    "compare/cap_tour",
    "synchronous/om1_n4_commander",
)
"""The tutorial and the three scenarios that show best what the playground does."""

COMPLETED_FILE = "completed.txt"


@cache
def read_semester() -> course.CourseFile:
    return course.parse(courses.find(courses.SEMESTER))


def lesson_name(script: Path) -> str:
    """Return the name of an installed script in the menu, such as "commit/tutorial"."""
    return "/".join(script.with_suffix("").parts[-2:])


def record_name(script: Path) -> str:
    """Return a script's line in the record. A user's file must not pass for a bundled namesake."""
    path = script.resolve()
    installed = scenarios.ROOT in path.parents or script in plugins.find_scripts().values()
    return lesson_name(script) if installed else str(path)


def read_completed() -> list[str]:
    """Return the finished lessons and solved challenges, the latest last."""
    with suppress(OSError):
        return (data_folder() / COMPLETED_FILE).read_text("utf-8", "replace").splitlines()
    return []


def record_completed(script: Path) -> None:
    """Mark a lesson as done. If the folder is read-only, it only loses its mark in the menu."""
    with suppress(OSError, UnicodeError):
        if (name := record_name(script)) not in (names := read_completed()):
            data_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
            (data_folder() / COMPLETED_FILE).write_text("\n".join([*names, name, ""]), "utf-8")


def find_unfinished(week: int = 0) -> course.CoursePlace | None:
    """Return the semester's next unfinished part, in one week or after the latest finished one.

    The first lessons lie in late weeks, so finishing them does not skip the weeks before.
    """
    done, places = read_completed(), read_semester().places
    numbers = {place.part.play: place.number for place in places}
    reached = [numbers[name] for name in done if name in numbers and name not in FIRST_LESSONS]
    start = reached[-1] if reached else 0
    order = read_semester().list_week(week) if week else [*places[start:], *places[:start]]
    return next((place for place in order if place.part.play not in done), None)


def find_start(name: str, week: int = 0) -> course.CoursePlace:
    """Load a course, and return the part at which its contents open. Raises BadInput."""
    file = course.load(courses.find(name))
    if file.path.resolve() != read_semester().path:
        return course.CoursePlace(file)
    return find_unfinished(week) or file.list_week(week or 1)[0]
