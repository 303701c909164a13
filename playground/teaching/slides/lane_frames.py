"""Plays a comparison and records, for each narrated step, everything that its slides show."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from playground.catalog.comparison import ComparisonStep
from playground.catalog.parts import Until
from playground.catalog.scenario import ScenarioStep
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.slides.frames import (
    Frame,
    choose_steps,
    collect_notes,
    describe_commands,
    describe_unmet,
    explain_expected,
    follow,
    list_figures,
    narrate,
)
from playground.teaching.slides.lane_overview import tabulate_verdicts
from playground.teaching.slides.snapshots import Snapshot
from playground.text.styled_text import line

MAX_NAMED_LANES = 2
"""Narration that names more lanes than this is about the comparison as a whole."""


def record_comparison(lanes: SideBySide, until: Until | None) -> Iterator[Frame]:
    """Play a comparison up to step `until`. Raises BadInput."""
    recorders = dict(zip(lanes.sessions, follow(lanes), strict=True))
    steps, hues = lanes.comparison.step, recorders[lanes.lanes[0].name].hues
    shown = choose_steps(steps, lanes.numbering, until)
    last = max(shown, default=0)
    unmet: list[str] = []
    if not shown:
        runs = [recorder.take(ScenarioStep(), {}) for recorder in recorders.values()]
        yield Frame("", 0, [], None, runs, (), table=tabulate_verdicts(lanes))
    for row in lanes.play(until):
        step = steps[row.number - 1]
        checked = [*row.expectations, *(lanes.end() if row.number == len(steps) else ())]
        unmet += [f"{name}: {text}" for name, e in checked for text in describe_unmet([e])]
        for recorder in recorders.values():
            recorder.choose_fields(step.fields)
        if row.number not in shown:
            continue
        narration = narrate(step, hues) or describe_commands(step)
        narration += [
            line((f"{name} refused: {why}", "warn"))
            for name, summary in row.views.items()
            for why in summary.refused
        ]
        runs = [
            r.take(step, step.expect.get(n, {}), row.number == last) for n, r in recorders.items()
        ]
        failures = [
            failure
            for run, lane in zip(runs, lanes.lanes, strict=True)
            if row.number == last and lanes.over
            for failure in explain_expected(run, lanes.list_expectations(lane))
        ]
        featured, table = _choose_lanes(step, runs), tabulate_verdicts(lanes)
        frame = Frame(
            lanes.place, row.number, narration, step.ask, runs, featured, table=table, unmet=unmet
        )
        notes = collect_notes(steps, shown, row.number)
        yield frame._replace(figures=list_figures(step), notes=notes, failures=failures)
        unmet = unmet if row.number == last else []


def _choose_lanes(step: ComparisonStep, runs: Sequence[Snapshot]) -> list[int]:
    """Return the lanes that a step chooses, or else the active ones that its narration names."""
    names = [run.name for run in runs]
    if step.lanes is not None:
        return [names.index(name) for name in dict.fromkeys(step.lanes) if name in names]
    said = " ".join(step.say.split())
    named: list[int] = []
    for name in sorted(names, key=len, reverse=True):  # "Paxos Commit" does not name "Paxos"
        short = re.escape(re.sub(r"\s*\(.*", "", name) or name)
        said, count = re.subn(rf"(?<!\w){short}(?!\w)", "", said, flags=re.IGNORECASE)
        named = sorted([*named, names.index(name)]) if count else named
    if step.figure and not named:
        return [*range(len(runs))]
    active = [n for n in named if runs[n].state is not runs[n].before]
    return active if len(named) <= MAX_NAMED_LANES else []
