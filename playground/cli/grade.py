"""playground grade: are these solutions of challenges, and how good are they?"""

from __future__ import annotations

from pathlib import Path, PureWindowsPath
from typing import TYPE_CHECKING, Annotated, Literal, NamedTuple

import typer

from playground.catalog import scenarios
from playground.cli import names
from playground.cli.listing import JSON
from playground.cli.out import emit, table
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.session_search.grading import Task

Files = Annotated[
    list[str],
    typer.Argument(
        metavar="FILE...",
        help="Saved solutions (.toml). Given a challenge, search for its par instead.",
        autocompletion=names.file,
    ),
]
Of = Annotated[
    str,
    typer.Option(
        "--challenge",
        metavar="NAME",
        help="Judge by this challenge instead of the one named in each file.",
        autocompletion=names.challenge,
    ),
]


class Graded(NamedTuple):
    """A file and what is to be said of it; `why` is "" if all is well."""

    file: str
    challenge: str
    solved: bool
    moves: int | None
    par: int | None
    why: str
    kind: Literal["solution", "challenge", "unreadable"] = "solution"

    @property
    def verdict(self) -> str:
        """A challenge that is handed in as it was handed out must not look like a solution."""
        if self.kind == "unreadable":
            return self.kind
        if self.kind == "challenge":
            return "par proven" if self.solved else "par not proven"
        return "solved" if self.solved else "not solved"


def command(file: Files, challenge: Of = "", as_json: JSON = False) -> int:
    """Replay saved solutions of challenges, and judge them.

    Exits with 0 if all are solved, with 1 if some are not, and with 2 on bad input.
    """
    if challenge:
        _task(scenarios.find(challenge))  # a mistake here is not that of any file
    judge = _graded if len(file) == 1 else _one_of_many
    found = [judge(name, challenge) for name in file]
    solved = all(each.solved for each in found)
    if as_json:
        results = [each._asdict() for each in found]
        emit({"verdict": "pass" if solved else "fail", "results": results})
    else:
        rows = [
            (g.file, g.challenge, g.verdict, _number(g.moves), _number(g.par), g.why) for g in found
        ]
        table(("file", "challenge", "verdict", "moves", "par", ""), rows)
    return 2 if any(each.kind == "unreadable" for each in found) else int(not solved)


def _number(number: int | None) -> str:
    return "-" if number is None else str(number)


def _one_of_many(name: str, challenge: str) -> Graded:
    """One damaged file must not cost a teacher the table of the whole class."""
    try:
        return _graded(name, challenge)
    except BadInput as error:
        return Graded(name, "", False, None, None, str(error), "unreadable")


def _task(path: Path) -> Task:
    from playground.catalog.scenario import load
    from playground.session_search.grading import Task

    return Task(load(path))


def _named_in(solution: Path, solves: str) -> Path:
    """The file of a challenge.  A solution from another machine names it by its path there, so it
    is also looked for in the present folder and beside the solution."""
    name = PureWindowsPath(solves).name  # which splits at either kind of slash
    places = (solution.parent / solves, Path(name), solution.parent / name)
    found = (path for path in places if path.suffix and path.is_file())
    return next(found, None) or scenarios.find(solves)


def _graded(name: str, challenge: str) -> Graded:
    """Raises BadInput for what is neither a solution nor a challenge."""
    from playground.catalog.scenario import load

    file = load(scenarios.find(name))
    if file.scenario.challenge is not None and not challenge:
        return _proven(name, _task(file.path))
    if not (challenge or file.solves):
        raise BadInput(f"{name} does not name a challenge; give one with --challenge")
    path = scenarios.find(challenge) if challenge else _named_in(file.path, file.solves)
    grade = _task(path).grade([line for step in file.scenario.step for line in step.do])
    moves = None if grade.wrong else grade.moves
    return Graded(name, path.stem, not grade.wrong, moves, grade.par, grade.wrong)


def _proven(name: str, task: Task) -> Graded:
    """A challenge is solved by its search, by its own rules and in as many moves as it says."""
    grade, par = task.prove(), task.challenge.par
    if grade is None:
        moves, why = None, "the search finds no solution"
    else:
        moves = grade.moves
        why = grade.wrong or ("" if moves == par else f"a shortest solution takes {moves} moves")
    return Graded(name, task.file.path.stem, not why, moves, par, why, "challenge")
