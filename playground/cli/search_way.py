"""playground search --way: whether a condition can follow a script"""

from __future__ import annotations

import sys
from contextlib import redirect_stdout
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from playground.cli import search_shared as shared
from playground.cli.out import print_error, print_json, print_text
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.search.options import SearchOptions
    from playground.search.possibility import Possibility
    from playground.session.session import Session

STATUS = {"possible": 0, "impossible": 1, "unknown": 3}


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
    from playground.search.possibility import find_way
    from playground.session.playback.save import write

    if save is not None and save.suffix.lower() != ".toml":
        raise BadInput("a run to a condition can't be saved as a test; use a .toml file")
    with shared.progress_line(shared.format_progress) as progress, redirect_stdout(sys.stderr):
        _run_commands(session, question.commands)
        found = find_way(session, question.condition, question.options, progress)
        report = found.report()  # replays the run, whose handlers may print
    is_possible = found.answer == "possible"
    saved = not is_possible or shared.try_saving(lambda path: write(found.scenario(), path), save)
    if save is not None and not is_possible:
        print_error(f"warning: --save has no effect: there is no run to write to {save}", 0)
    if as_json:
        print_json(report)
    else:
        _print_answer(found, verbose)
        shared.print_saved(save if is_possible and saved else None)
        shared.print_mask(session, question.target)
    if found.found.result.stopped == "interrupt":
        return 130
    return STATUS[found.answer] if saved else 2


def _run_commands(session: Session, commands: tuple[str, ...]) -> None:
    for line in commands:
        try:
            session.say(line)
        except BadInput as error:
            raise BadInput(f"--do {line!r}: {error.sentence}") from None


def _print_answer(found: Possibility, verbose: bool) -> None:
    from playground.cli.counterexample_text import describe_length, print_trace
    from playground.model_checker.result import HEADINGS
    from playground.search.sentences import describe_effort

    shared.print_sentences([*found.describe(), *describe_effort(found.found)])
    reached = found.found.result.violation
    shared.print_given(found.found.session, is_clean=reached is None)
    if reached and found.run.script:
        print_text()
        heading = HEADINGS[reached.minimal].format("run")
        print_text(f"{heading}, {describe_length(found.run)}:", "bold")
        print_trace(found.run, verbose)
