"""playground compare: one script of faults, played on several protocols side by side"""

from __future__ import annotations

from dataclasses import asdict
from typing import TYPE_CHECKING, Annotated, Any

from playground.catalog import entries, protocol_index, resolver
from playground.catalog.parts import Until
from playground.catalog.spelling import has_phrase
from playground.cli import names
from playground.cli.interrupts import PartialResult
from playground.cli.options import JSON, UntilOption, Verbose, argument, option
from playground.cli.out import EXIT_FAILED, EXIT_OK, print_json, print_warning
from playground.shell import quote
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.teaching.compare.lanes import SideBySide
    from playground.teaching.compare.partition_status import ClientStatus
    from playground.teaching.compare.summaries import ComparisonRow

Lanes = Annotated[
    list[str] | None,
    argument(
        "[COMPARISON] [A B...]",
        "A comparison, optionally with the columns to show. With --script: the protocols.",
        names.complete_lane,
    ),
]
Script = Annotated[
    str,
    option(
        "--script FILE",
        "Play this script instead: a scenario, or a text file with lines of the notation.",
    ),
]
Speed = Annotated[
    float | None, option("--speed X", "Playback speed in steps of the script per second.", min=0.01)
]


def command(
    lane: Lanes = None,
    script: Script = "",
    as_json: JSON = False,
    speed: Speed = None,
    until: UntilOption = None,
    verbose: Verbose = False,
) -> int:
    """Play one script on several protocols, and report at each step where they differ.

    Exits with 0 if all expectations are met, with 1 if any is not, and with 2 on bad input.
    """
    lane = lane or []
    if not script:
        script, *lane = _require_script(lane)
    side_by_side = open_comparison(script, lane)
    if not as_json:
        return print_comparison(side_by_side, speed, until, verbose)
    found = comparison_json(script, side_by_side, until)
    print_json(found)
    return EXIT_FAILED if found["verdict"] == "fail" else EXIT_OK


def open_comparison(script: str, lanes: list[str] | None = None) -> SideBySide:
    from playground.catalog.comparisons import find
    from playground.teaching.compare.lanes import SideBySide

    side_by_side = SideBySide(find(script), lanes)
    for name, session in side_by_side.sessions.items():
        print_warning(session.mask.describe("file"), f'lane "{name}"')
    return side_by_side


def _require_script(words: list[str]) -> list[str]:
    """Check that the first argument names a comparison, and return the arguments."""
    if not words:
        raise BadInput("missing comparison name; try playground compare cap_tour")
    if protocol_index.is_known(words[0]):
        advice = "playground list compare shows the included comparisons"
        if found := _find_comparison(words):
            advice = f"try playground compare {quote(found.short_name)} ({found.title})"
        raise BadInput(f"comparing protocols needs a script (--script FILE); {advice}")
    return words


def _find_comparison(protocols: list[str]) -> entries.Entry | None:
    """Return an included comparison of these protocols or their variants, such as Multi-Paxos."""
    listed = entries.list_installed()
    named = resolver.match_whole_name(" vs ".join(protocols), listed)
    for entry in (each for each in (*named, *listed) if each.kind == "comparison"):
        subjects = " ".join([entry.title, *entry.parts])
        if all(has_phrase(subjects, name) for name in protocols):
            return entry
    return None


def print_comparison(
    side_by_side: SideBySide,
    speed: float | None = None,
    until: Until | None = None,
    verbose: bool = False,
) -> int:
    """Print a comparison as text and return the exit status."""
    from playground.cli.compare_text import ComparisonPrinter

    return ComparisonPrinter(side_by_side, speed, verbose).play(until)


def comparison_json(
    script: str, side_by_side: SideBySide, until: Until | None = None
) -> dict[str, Any]:
    """Return the runs, or their first `until` steps, as one JSON object."""
    steps: list[dict[str, Any]] = []
    try:
        for row in side_by_side.play(until):
            step = _row_json(row) | {"step": side_by_side.numbering.number(row.number)}
            if steps and steps[-1]["step"] == step["step"]:  # a further part of that step
                _add_earlier_part(step, steps.pop())
            steps.append(step)
        ended = side_by_side.conclude()
    except KeyboardInterrupt:
        sentence = f"Interrupted at step {side_by_side.place}."
        raise PartialResult(sentence, _report(script, side_by_side, steps, [])) from None
    end = [{"lane": name, **_expectation_json(e)} for name, e in ended]
    return _report(script, side_by_side, steps, end)


def _add_earlier_part(step: dict[str, Any], earlier: dict[str, Any]) -> None:
    """Keep what happened in an earlier part of a step. All else describes the state at its end."""
    step["expectations"][:0] = earlier["expectations"]
    for name, lane in step["lanes"].items():
        lane["refused"][:0] = earlier["lanes"][name]["refused"]


def _report(
    script: str, side_by_side: SideBySide, steps: list[dict[str, Any]], end: list[dict[str, Any]]
) -> dict[str, Any]:
    compared = [e for step in steps for e in step["expectations"]] + end
    passed = all(e["ok"] for e in compared)
    return {
        "script": script,
        "verdict": "pass" if passed else "fail",
        "lanes": {name: _lane_json(side_by_side, name) for name in side_by_side.sessions},
        "steps": steps,
        "expectations": compared,
        "warnings": side_by_side.warnings(),
    }


def _status_json(status: ClientStatus) -> dict[str, Any]:
    fields = asdict(status)
    fields["answer"] = fields.pop("notation")
    return fields


def _row_json(row: ComparisonRow) -> dict[str, Any]:
    return {
        "step": row.number,
        "differs": row.differs,
        "lanes": {
            name: {
                "goals": dict(view.goals),
                "told": dict(view.outputs),
                "waiting": list(view.partition_status.waiting),
                "served": [_status_json(status) for status in view.partition_status.totals],
                "agreed": view.partition_status.agreed,
                "clients": [_status_json(status) for status in view.partition_status.clients],
                "broken": list(view.broken),
                "refused": list(view.refused),
            }
            for name, view in row.views.items()
        },
        "expectations": [{"lane": name, **_expectation_json(e)} for name, e in row.expectations],
    }


def _lane_json(side_by_side: SideBySide, name: str) -> dict[str, Any]:
    from playground.session.state import cost

    session = side_by_side.sessions[name]
    return {
        "protocol": session.protocol.name,
        "properties": session.verdicts(),
        "outside": session.outside(),
        "cost": cost(session.state),
        **session.mask.report(),
    }


def _expectation_json(e: Any) -> dict[str, Any]:
    return {"step": e.step, "what": e.what, "expected": e.expected, "got": e.got, "ok": e.ok}
