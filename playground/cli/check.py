"""playground check, playground schema"""

from __future__ import annotations

from typing import Annotated

import typer

from playground.catalog import comparisons, course, courses, scenario, scenarios
from playground.cli import names
from playground.cli.out import print_error, print_json, print_text
from playground.cli.play import open_playback
from playground.consent import NotAllowed
from playground.text.errors import BadInput
from playground.text.grammar import parse

Files = Annotated[
    list[str],
    typer.Argument(
        metavar="FILE...", help="Names or files (.toml).", autocompletion=names.complete_scenario
    ),
]


def command(file: Files) -> int:
    """Validate the structure, names and notation of scenarios, comparisons and courses.

    Nothing is played. Exits with 0 if all files are valid, and with 2 otherwise.
    """
    status = 0
    for name in file:
        try:
            _validate(name)
        except NotAllowed:
            status = max(status, _check_without_program(name))
        except BadInput as bad:
            status = print_error(str(bad), 2)
        else:
            print_text(f"{name}: fine")
    return status


def _validate(name: str) -> None:
    """Raise BadInput, with the location, if the file is invalid."""
    if courses.exists(name):
        course.load(courses.find(name))
        return
    if not comparisons.exists(name):
        file = open_playback(name).file
        if file.scenario.challenge is not None:
            from playground.teaching.grading.challenge import Task

            Task(file)
        return
    from playground.teaching.compare.lanes import SideBySide

    SideBySide(comparisons.find(name))


def _check_without_program(name: str) -> int:
    """Check what can be checked of a file without starting the program that it names."""
    if scenarios.exists(name) and not comparisons.exists(name):
        file = scenario.load(scenarios.find(name))
        for number, step in enumerate(file.scenario.step):
            for index, line in enumerate(step.do):
                try:
                    parse(line)
                except BadInput as bad:
                    return print_error(str(bad.at(file.place("step", number, "do", index))), 2)
    print_text(f"{name}: fine in form; its names are not checked, as check never starts a program")
    return 0


def schema() -> None:
    """Print the JSON schema of scenario files, for editors."""
    from playground.catalog.scenario import schema

    print_json(schema())
