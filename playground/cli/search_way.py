"""playground search --way: whether a condition can follow a script"""

from __future__ import annotations

import sys
from contextlib import redirect_stdout
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from playground.catalog import scenarios
from playground.cli import search_shared as shared
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_FAILED,
    EXIT_INTERRUPTED,
    EXIT_OK,
    EXIT_UNDECIDED,
    print_json,
    print_text,
    print_warning,
)
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.search.options import SearchOptions
    from playground.search.possibility import Possibility
    from playground.session.session import Session

STATUS = {"possible": EXIT_OK, "impossible": EXIT_FAILED, "unknown": EXIT_UNDECIDED}


class Question(NamedTuple):
    """Whether `condition` can hold after the script of `target` and these `commands`."""

    target: str
    condition: str
    commands: tuple[str, ...]
    options: SearchOptions


def answer(
    session: Session, question: Question, save: Path | None, verbose: bool, as_json: bool
) -> int:
    """Print the answer and return the exit status. Raises BadInput, and FailingRun."""
    from playground.portfolio.way.answer import find_way
    from playground.search.options import GIVEN_INPUTS
    from playground.session.playback.save import write

    if save is not None and save.suffix.lower() != ".toml":
        raise BadInput("a run to a condition can't be saved as a test; use a .toml file")
    has_state = scenarios.exists(question.target) or session.given or question.commands
    is_bare = not has_state and GIVEN_INPUTS not in question.options.given
    with shared.progress_line(shared.format_progress) as progress, redirect_stdout(sys.stderr):
        _run_commands(session, question.commands)
        way = find_way(session, question.condition, question.options, progress, is_bare=is_bare)
        report = way.report()  # replays the run, whose handlers may print
    is_possible = way.answer == "possible"
    saving_failed = False
    if is_possible:
        saving_failed = not shared.try_saving(lambda path: write(way.scenario(), path), save)
    elif save is not None:
        print_warning(f"--save has no effect: there is no run to write to {save}")
    if as_json:
        print_json(report)
    else:
        _print_answer(way, verbose)
        if is_possible and not saving_failed:
            shared.print_saved(save)
        shared.print_mask(session, question.target)
    if way.stopped == "interrupt":
        return EXIT_INTERRUPTED
    return EXIT_BAD_INPUT if saving_failed else STATUS[way.answer]


def _run_commands(session: Session, commands: tuple[str, ...]) -> None:
    for line in commands:
        try:
            session.say(line)
        except BadInput as error:
            raise BadInput(f"--do {line!r}: {error.sentence}") from None


def _print_answer(way: Possibility, verbose: bool) -> None:
    from playground.cli.counterexample_text import print_trace
    from playground.model_checker.result import HEADINGS
    from playground.search.sentences import describe_effort
    from playground.search.syntax import SHELL

    search = way.found
    shared.print_sentences([*way.describe(SHELL), *describe_effort(search)])
    reached = search.result.violation  # the search takes the condition for a violation
    shared.print_given(search.session, is_clean=reached is None)
    if reached and way.run.script:
        print_text()
        heading = HEADINGS[reached.minimal].format("run")
        print_text(f"{heading}, {way.run.describe_length()}:", "bold")
        print_trace(way.run, verbose)
