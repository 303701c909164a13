"""playground play: scripted playback without a screen"""

from __future__ import annotations

import os
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

from playground.catalog import comparisons, courses, protocol_index, resolver, scenarios
from playground.catalog.parts import Until
from playground.cli import names
from playground.cli.compare import comparison_json, open_comparison, print_comparison
from playground.cli.folders import expand_folders
from playground.cli.interrupts import PartialResult, report_exception, report_interrupt
from playground.cli.options import JSON, Seed, UntilOption, Verbose, argument, option
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_FAILED,
    EXIT_OK,
    MAX_ERROR_LENGTH,
    print_error,
    print_json,
    print_warning,
)
from playground.shell import quote
from playground.text.errors import BadInput, shorten

if TYPE_CHECKING:
    from playground.session.playback.expectations import Expectation
    from playground.session.playback.playback import Playback


Scenarios = Annotated[
    list[str],
    argument(
        "SCENARIO...",
        "Scenarios or comparisons: names, files (.toml) or folders.",
        names.complete_script,
    ),
]
Speed = Annotated[
    float | None,
    option("--speed X", "Events per second; for a comparison, steps of its script.", min=0.01),
]


def command(
    scenario: Scenarios,
    as_json: JSON = False,
    speed: Speed = None,
    until: UntilOption = None,
    seed: Seed = None,
    verbose: Verbose = False,
) -> int:
    """Play scenarios or comparisons as text and check their expectations.

    Exits with 0 if all expectations are met, with 1 if any is not, and with 2 on bad input.
    """
    scripts = expand_folders(scenario)
    _check_seed(scripts, seed)
    if len(scenario) == 1 and scripts == scenario:  # a folder's report has one form at any size
        if as_json:
            return _print_one_as_json(scenario[0], until, seed)
        status, _ = _print_script(scenario[0], speed, until, seed, verbose)
        return status
    _check_names(scripts)
    if as_json:
        return _print_several_as_json(scripts, until, seed)
    return _print_several(scripts, speed, until, seed, verbose)


def _check_seed(names: list[str], seed: int | None) -> None:
    if seed is None:
        return
    for name in filter(comparisons.exists, names):
        raise BadInput(f"--seed applies only to scenarios, and {name} is a comparison; omit --seed")


def _check_names(names: list[str]) -> None:
    """Refuse a mistyped name before anything is played. A file is judged in its turn."""
    for name in names:
        if not (scenarios.exists(name) or comparisons.exists(name) or os.path.lexists(name)):
            open_playback(name)  # says what it is instead


def _print_script(
    name: str, speed: float | None, until: Until | None, seed: int | None, verbose: bool
) -> tuple[int, list[Expectation]]:
    """Print a scenario or a comparison. Return the exit status and the checked expectations."""
    from playground.cli.play_text import PlaybackPrinter

    if not comparisons.exists(name):
        printer = PlaybackPrinter(open_playback(name, seed), speed, verbose)
        return printer.play(until), printer.compared
    lanes = open_comparison(name)
    status = print_comparison(lanes, speed, until, verbose)
    of_steps = [expectation for row in lanes.rows for _, expectation in row.expectations]
    return status, of_steps + [expectation for _, expectation in lanes.conclude()]


def _print_several(
    names: list[str], speed: float | None, until: Until | None, seed: int | None, verbose: bool
) -> int:
    """Play each scenario, even after a file that is bad input, and end with a summary."""
    from playground.cli.narrate import count_expectations
    from playground.cli.play_text import print_summary

    failed: list[str] = []
    unplayable: list[str] = []
    for name in names:
        try:
            status, compared = _print_script(name, speed, until, seed, verbose)
            if status != EXIT_OK:
                sentence, _ = count_expectations(compared)
                failed.append(f"{name}: {sentence}")
        except BadInput as bad:
            sys.stdout.flush()
            print_error(str(bad))
            why = shorten(str(bad), MAX_ERROR_LENGTH)
            names_file = bad.place and bad.place.file == name
            unplayable.append(why if names_file else f"{name}: {why}")
        print()
    print_summary(len(names), failed, unplayable)
    if unplayable:
        return EXIT_BAD_INPUT
    return EXIT_FAILED if failed else EXIT_OK


def _print_several_as_json(names: list[str], until: Until | None, seed: int | None) -> int:
    """Print one object with a result for each script, even after a file that is bad input."""
    results: list[dict[str, Any]] = []
    for name in names:
        try:
            results.append(script_json(name, until, seed))
        except BadInput as bad:
            print_error(str(bad))
            results.append(_identify(name) | report_exception(bad))
        except KeyboardInterrupt as interrupt:
            results.append(_identify(name) | report_interrupt(interrupt))
            raise PartialResult(str(interrupt), _combine_results(results)) from None
    return _print_report(_combine_results(results))


def _print_one_as_json(name: str, until: Until | None, seed: int | None) -> int:
    try:
        report = script_json(name, until, seed)
    except KeyboardInterrupt as interrupt:
        raise PartialResult(str(interrupt), _identify(name) | report_interrupt(interrupt)) from None
    return _print_report(report)


def _identify(name: str) -> dict[str, Any]:
    """Return the key by which a result names its script."""
    key = "script" if comparisons.exists(name) else "scenario"
    return {key: name}


def _combine_results(results: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the object for several scripts. The verdict `error` comes with the first error."""
    for result in results:
        if result["verdict"] == "error":
            return {"verdict": "error", "error": result["error"], "trace": None, "results": results}
    failed = any(result["verdict"] == "fail" for result in results)
    return {"verdict": "fail" if failed else "pass", "results": results}


def _print_report(report: dict[str, Any]) -> int:
    """Print an object, and return the exit status that agrees with its verdict."""
    print_json(report)
    return {"error": EXIT_BAD_INPUT, "fail": EXIT_FAILED}.get(report["verdict"], EXIT_OK)


def script_json(name: str, until: Until | None = None, seed: int | None = None) -> dict[str, Any]:
    """Return the run of a scenario, or those of a comparison, as one JSON object."""
    if comparisons.exists(name):
        return comparison_json(name, open_comparison(name), until)
    return scenario_json(name, until, seed)


def scenario_json(name: str, until: Until | None = None, seed: int | None = None) -> dict[str, Any]:
    """Return the run of a scenario as one JSON object. Raises BadInput."""
    from playground.formats.export.playback_json import report
    from playground.session.given import report_given

    playback = open_playback(name, seed)
    compared: list[Expectation] = []
    try:
        for played in playback.play(until):
            compared += played.expectations
        compared += (
            playback.end()
            if playback.position == playback.total
            else playback.list_unexpected_bugs()
        )
    except KeyboardInterrupt:
        sentence = f"Interrupted at step {playback.place}."
        raise PartialResult(sentence, report(name, playback, compared)) from None
    session = playback.session
    return report(name, playback, compared) | session.mask.report() | report_given(session.given)


def open_playback(name: str, seed: int | None = None) -> Playback:
    """Load and validate a scenario. Raises BadInput, with the location or the closest name."""
    from playground.catalog.scenario import load
    from playground.session.playback.playback import Playback

    if resolver.is_folder(name):  # `expand_folders` has left it
        raise BadInput(f"the folder {name} has no scenario or comparison directly in it")
    if comparisons.exists(name):
        raise BadInput(f"{name} is a comparison; try playground compare {quote(name)}")
    if courses.exists(name):
        raise BadInput(f"{name} is a course; try playground course {quote(name)}")
    is_python = name.lower().endswith(".py")
    if is_python and not Path(name).is_file():
        raise BadInput(f"there is no file {name}")
    if not scenarios.exists(name) and (is_python or protocol_index.is_known(name)):
        search = f"playground search {quote(name)}"
        hint = f"try {search}, or playground new scenario NAME --of {quote(name)}"
        raise BadInput(f"{name} is a protocol, not a scenario; {hint}")
    playback = Playback(load(scenarios.find(name)), seed)
    print_warning(playback.session.mask.describe("file"), name)
    return playback
