"""playground course: scenarios, comparisons and pages of text, in the order of a lecture"""

from typing import Annotated

import typer

from playground.catalog import courses
from playground.cli import names, opening
from playground.cli.options import Verbose, argument
from playground.cli.out import print_table


def command(
    name: Annotated[
        str, argument("[COURSE]", "A name or a file (.toml).", names.complete_course)
    ] = "",
    text: Annotated[
        bool, typer.Option("--text", help="Print as plain text, even on a terminal.")
    ] = False,
    verbose: Verbose = False,
) -> int:
    """Follow a course, or look up a slide in an index. Without a name, list them.

    Without a terminal, the course or index is printed as plain text.
    """
    if not name:
        _list_courses()
        return 0
    if text or verbose or not opening.has_terminal():
        from playground.cli.course_text import print_course

        return print_course(name, verbose)
    return opening.open_screen(str(courses.find(name)))


def _list_courses() -> None:
    from playground.catalog.course import load

    files = {name: load(path) for name, path in courses.files().items()}
    weeks = enumerate(load(courses.find(courses.SEMESTER)).course.week, 1)
    week_of = {name: f"week {number}" for number, week in weeks for name in week.deeper}
    rows = (
        (name, str(file.minutes or "-"), week_of.get(name, ""), file.course.title)
        for name, file in files.items()
    )
    print_table(("course", "minutes", "go deeper in", "title"), rows)
