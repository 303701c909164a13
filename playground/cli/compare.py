"""playground compare: one script of faults, played on several protocols side by side"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import asdict
from itertools import islice
from typing import TYPE_CHECKING, Annotated, Any

import typer

from playground.catalog import protocol_index
from playground.cli import names
from playground.cli.interrupts import PartialResult
from playground.cli.listing import JSON
from playground.cli.narrate import print_question
from playground.cli.out import print_json, print_table, print_text
from playground.text.english import add_full_stop, join_words
from playground.text.errors import BadInput
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import plain_text

if TYPE_CHECKING:
    from playground.catalog.comparison import ComparisonStep
    from playground.teaching.compare.lanes import ComparisonRow, SideBySide
    from playground.teaching.compare.partition_status import PartitionStatus

Lanes = Annotated[
    list[str] | None,
    typer.Argument(
        metavar="[COMPARISON] [A B...]",
        help="A comparison, optionally with the columns to show. With --script: the protocols.",
        autocompletion=names.complete_lane,
    ),
]
Script = Annotated[
    str,
    typer.Option(
        "--script",
        metavar="FILE",
        help="Play this script instead: a scenario, or a text file with lines of the notation.",
    ),
]


def command(lane: Lanes = None, script: Script = "", as_json: JSON = False) -> int:
    """Play one script on several protocols, and report at each step where they differ.

    Exits with 0 if all expectations are met, with 1 if any is not, and with 2 on bad input.
    """
    from playground.catalog.comparisons import find
    from playground.teaching.compare.lanes import SideBySide

    lane = lane or []
    if not script:
        script, *lane = _require_script(lane)
    side_by_side = SideBySide(find(script), lane)
    if not as_json:
        return print_comparison(side_by_side)
    found = comparison_json(script, side_by_side)
    print_json(found)
    return int(found["verdict"] == "fail")


def _require_script(words: list[str]) -> list[str]:
    """Check that the first argument names a comparison, and return the arguments."""
    if not words:
        raise BadInput("missing comparison name; try playground compare cap_tour")
    if protocol_index.is_known(words[0]):
        tried = f"playground compare {' '.join(words)} --script px_happy"
        raise BadInput(f"comparing protocols needs a script; try {tried}")
    return words


def print_comparison(side_by_side: SideBySide) -> int:
    """Print a comparison as plain text and return the exit status."""
    from playground.cli.narrate import describe_expectation

    comparison = side_by_side.comparison
    heading = add_full_stop(comparison.title)
    print_text(f"{heading} Side by side: {', '.join(side_by_side.sessions)}.", "bold")
    if comparison.lesson:
        print_text(comparison.lesson)
    failed, rows = False, []
    for row in side_by_side.play():
        rows.append(row)
        _print_row(row, comparison.step)
        if asked := comparison.step[row.number - 1].ask:
            print_question(asked)
        for name, compared in row.expectations:
            failed |= not compared.ok
            if not compared.ok:
                print_text(f"{name}: {describe_expectation(compared)}", "bad", indent=2, hang=2)
    _print_phases(rows)
    end = side_by_side.end()
    if end:
        print_text()
        print_text("At the end:", "bold")
    for name, compared in end:
        failed |= not compared.ok
        print_text(
            f"{name}: {describe_expectation(compared)}",
            "" if compared.ok else "bad",
            indent=2,
            hang=2,
        )
    for warning in side_by_side.warnings():
        print_text(f"Warning: {warning}.", "warn")
    return int(failed)


def _print_row(row: ComparisonRow, steps: list[ComparisonStep]) -> None:
    print_text()
    narration = [*map(plain_text, parse_paragraphs(row.say))] or [
        f"{'; '.join(steps[row.number - 1].do)}."
    ]
    print_text(f"Step {row.number} of {len(steps)}. {narration[0]}", "bold")
    for paragraph in narration[1:]:
        print_text(paragraph, "bold")
    views = row.views if row.differs else {"All protocols": next(iter(row.views.values()))}
    for name, view in views.items():
        print_text(f"{name}: {view}.", indent=2, hang=2)
        for line in _describe_sides(view.partition_status, named=row.differs):
            print_text(f"{line}.", indent=4, hang=2)


def _describe_sides(partition_status: PartitionStatus, named: bool) -> Iterator[str]:
    """Yield a line for each side of the partition: its availability and its inconsistent clients.

    Nodes are named only if `named` is set, because protocols that behave alike may name their nodes
    differently.
    """
    for status in partition_status.totals:
        wrong = [
            c.who
            for c in partition_status.clients
            if c.side == status.side and c.consistent is False
        ]
        whom = f" ({join_words(wrong)})" if wrong and named else ""
        cut = len(partition_status.sides) > 1
        who = f"side {status.side + 1}" if cut and not named else status.who
        yield f"{who}: {status.verdict}{whom}"


def _print_phases(rows: list[ComparisonRow]) -> None:
    """Print availability and consistency before, during and after each partition, and whether the
    last reads agree.
    """
    from playground.teaching.compare.partition_status import phases

    tables: dict[tuple[str, ...], list[list[str]]] = {}
    for name in rows[0].views if rows else ():
        past = phases(row.views[name].partition_status for row in rows)
        if len(past) > 1:
            cells = [
                f"{_format_yes_no(status.available)}, {_format_yes_no(status.consistent)}"
                for _, status in past
            ]
            agreed = _format_yes_no(rows[-1].views[name].partition_status.agreed)
            tables.setdefault(tuple(n for n, _ in past), []).append([name, *cells, agreed])
    for labels, lanes in tables.items():
        print_text()
        print_table(["Available, consistent?", *labels, "last reads agree?"], lanes)


def _format_yes_no(holds: bool | None) -> str:
    return {True: "yes", False: "no", None: "-"}[holds]


def comparison_json(
    script: str, side_by_side: SideBySide, until: int | None = None
) -> dict[str, Any]:
    """Return the runs, or their first `until` steps, as one JSON object."""
    steps: list[dict[str, Any]] = []
    try:
        steps.extend(map(_row_json, islice(side_by_side.play(), until)))
        ended = side_by_side.end() if side_by_side.done == side_by_side.total else []
    except KeyboardInterrupt:
        sentence = f"Interrupted at step {len(steps)} of {side_by_side.total}."
        raise PartialResult(sentence, _report(script, side_by_side, steps, [])) from None
    end = [{"lane": name, **_expectation_json(e)} for name, e in ended]
    return _report(script, side_by_side, steps, end)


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


def _row_json(row: ComparisonRow) -> dict[str, Any]:
    return {
        "step": row.number,
        "differs": row.differs,
        "lanes": {
            name: {
                "goals": dict(view.goals),
                "told": dict(view.outputs),
                "waiting": list(view.partition_status.waiting),
                "served": [asdict(status) for status in view.partition_status.totals],
                "agreed": view.partition_status.agreed,
                "clients": [asdict(status) for status in view.partition_status.clients],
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
    }


def _expectation_json(e: Any) -> dict[str, Any]:
    return {"step": e.step, "what": e.what, "expected": e.expected, "got": e.got, "ok": e.ok}
