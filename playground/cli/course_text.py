"""Prints a course as plain text."""

from __future__ import annotations

from playground.catalog import comparisons, courses
from playground.cli.out import say
from playground.text.english import sentence
from playground.text.markdown import paragraphs
from playground.text.styled_text import plain


def print_course(name: str) -> int:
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
        return play.print_playback(play.opened(script))
    from playground.teaching.compare.lanes import SideBySide

    return compare.print_comparison(SideBySide(comparisons.find(script)))


def _paragraphs(text: str) -> None:
    for paragraph in paragraphs(text):
        say(plain(paragraph))
