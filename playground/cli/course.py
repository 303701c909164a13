"""playground course: scenarios, comparisons and pages of text, in the order of a lecture"""

from __future__ import annotations

from typing import Annotated

import typer

from playground.catalog import comparisons, courses
from playground.cli import names, opening
from playground.cli.out import say, table
from playground.text.english import sentence
from playground.text.markdown import paragraphs
from playground.text.styled_text import plain


def command(
    name: Annotated[
        str,
        typer.Argument(
            metavar="[COURSE]", help="A name or a file (.toml).", autocompletion=names.course
        ),
    ] = "",
    text: Annotated[
        bool, typer.Option("--text", help="Print as plain text, even on a terminal.")
    ] = False,
) -> int:
    """Follow a course. Without a name, list the courses.

    Without a terminal, the course is printed as plain text.
    """
    if not name:
        _list()
        return 0
    if text or not opening.terminal():
        return tell(name)
    return opening.open_screen(str(courses.find(name)))


def _list() -> None:
    from playground.catalog.course import load

    files = {name: load(path) for name, path in courses.files().items()}
    rows = ((name, str(file.minutes), file.course.title) for name, file in files.items())
    table(("course", "minutes", "title"), rows)


def tell(name: str) -> int:
    """Print a whole course as plain text and return the exit status. Raises BadInput."""
    from playground.catalog.course import load

    file = load(courses.find(name))
    parts = file.course.part
    title = sentence(file.course.title)
    say(f"{title} A course of {len(parts)} parts, {file.minutes} minutes.", "bold")
    _paragraphs(file.course.lesson)
    status = 0
    for number, part in enumerate(parts):
        say()
        heading = f"Part {number + 1} of {len(parts)}, {part.minutes} minutes"
        say(f"{heading}: {file.title(number)}", "bold")
        say()
        _paragraphs(part.text)
        if script := file.script(number):
            status |= _play(str(script))
    return status


def _play(script: str) -> int:
    from playground.cli import compare, play

    if not comparisons.exists(script):
        return play.tell(play.opened(script))
    from playground.side_by_side.compare import SideBySide

    return compare.tell(SideBySide(comparisons.find(script)))


def _paragraphs(text: str) -> None:
    for paragraph in paragraphs(text):
        say(plain(paragraph))
