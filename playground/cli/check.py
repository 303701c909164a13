"""playground check, playground schema"""

from __future__ import annotations

from typing import Annotated, Any, NamedTuple

from playground.catalog import comparisons, course, courses, scenario, scenarios
from playground.catalog.masks import Mask
from playground.catalog.resolver import AmbiguousName, describe_candidates, find_exact_kind
from playground.cli import names
from playground.cli.compare import open_comparison
from playground.cli.interrupts import PartialResult
from playground.cli.options import JSON, argument
from playground.cli.out import print_error, print_json, print_text
from playground.cli.play import open_playback
from playground.cli.resolving import resolve_name
from playground.consent import NotAllowed
from playground.text.english import format_count
from playground.text.errors import BadInput
from playground.text.grammar import parse

Files = Annotated[
    list[str], argument("FILE...", "Names or files (.toml).", names.complete_scenario)
]


def command(file: Files, as_json: JSON = False) -> int:
    """Validate the structure, names and notation of scenarios, comparisons and courses.

    No expectation is checked, and a script is played only to look for a card's row that `fields`
    names. If a challenge asks whether its goal is possible, a search checks the answer. Exits with
    0 if all files are valid, and with 2 otherwise.
    """
    results: list[_Checked] = []
    try:
        for name in file:
            results.append(_check(name))
            if not as_json:
                _print_result(results[-1])
    except KeyboardInterrupt:
        sentence = f"Interrupted after {len(results)} of {format_count(len(file), 'file')}."
        raise PartialResult(sentence, _report(results)) from None
    if as_json:
        print_json(_report(results))
    return 2 if any(result.error for result in results) else 0


class _Checked(NamedTuple):
    """The result for one file. Its names are not checked if that would start a program."""

    file: str
    error: BadInput | None = None
    names_checked: bool = True
    mask: Mask = Mask()


def _check(name: str) -> _Checked:
    names_checked = True
    mask = Mask()
    try:
        if not find_exact_kind(name):  # a protocol is refused, and not replaced by its lesson
            name = resolve_name(name, ("scenario", "comparison", "course"))
        try:
            mask = _validate(name)
        except NotAllowed:
            names_checked = False
            _validate_syntax(name)
    except AmbiguousName as bad:
        return _Checked(name, BadInput(f"{describe_candidates(name, bad.candidates)}; choose one"))
    except BadInput as bad:
        return _Checked(name, bad, names_checked)
    return _Checked(name, None, names_checked, mask)


def _print_result(result: _Checked) -> None:
    if result.error:
        print_error(str(result.error), 2)
    elif result.names_checked:
        print_text(f"{result.file}: fine")
    else:
        why = "its names are not checked, as check never starts a program"
        print_text(f"{result.file}: fine in form; {why}")


def _report(results: list[_Checked]) -> dict[str, Any]:
    rows = [
        {
            "file": file,
            "verdict": "fail" if error else "pass",
            "why": error.sentence if error else "",
            "place": error.place._asdict() if error and error.place else None,
            "names_checked": names_checked,
            **mask.report(),
        }
        for file, error, names_checked, mask in results
    ]
    return {"verdict": "fail" if any(r.error for r in results) else "pass", "results": rows}


def _validate(name: str) -> Mask:
    """Return what a scenario's set-up masks. Raises BadInput, with the location."""
    if courses.exists(name):
        course.load(courses.find(name))
        return Mask()
    from playground.teaching.slides.frames import check_figures

    if comparisons.exists(name):
        check_figures(open_comparison(name))
        return Mask()
    playback = open_playback(name)
    if playback.scenario.challenge is not None:
        _validate_challenge(playback.file)
    check_figures(playback)
    return playback.session.mask


def _validate_challenge(file: scenario.ScenarioFile) -> None:
    from playground.teaching.grading.challenge import Task
    from playground.teaching.grading.jobs import check_answer

    task = Task(file)
    if task.challenge.asks_if_possible and (why := check_answer(task).why):
        raise BadInput(why, file.place("challenge", "impossible"))


def _validate_syntax(name: str) -> None:
    """Check what can be checked of a file without starting the program that it names."""
    if scenarios.exists(name) and not comparisons.exists(name):
        file = scenario.load(scenarios.find(name))
        for number, step in enumerate(file.scenario.step):
            for index, line in enumerate(step.do):
                try:
                    parse(line)
                except BadInput as bad:
                    raise bad.at(file.place("step", number, "do", index)) from None


def schema() -> None:
    """Print the JSON schema of scenario files, for editors."""
    print_json(scenario.schema())
