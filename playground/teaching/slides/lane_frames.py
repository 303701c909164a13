"""Plays a comparison and records, for each narrated step, everything that its slides show."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from playground.catalog.comparison import ComparisonStep
from playground.catalog.parts import Until
from playground.catalog.scenario import ScenarioStep
from playground.teaching.compare.lanes import LaneSummary, SideBySide, summarize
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
from playground.teaching.slides.lane_marks import COST_NOUNS
from playground.teaching.slides.lane_standing import LaneRun, LaneStanding, Standing
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.why_slides import CAP_CONSISTENCY
from playground.text.styled_text import line
from playground.why import Explanation

MAX_NAMED_LANES = 2
"""Narration that names more lanes than this is about the comparison as a whole."""

_SAMENESS = re.compile(
    r"indistinguishab|(?:not|n't|never|unable to) (?:\w+ )?distinguish|\btell\b[^.]*\bapart\b"
    r"|(?:not|n't) tell (?:the difference|which)",
    re.IGNORECASE,
)
"""Words with which a script argues that a node sees the same in two runs."""


def record_comparison(lanes: SideBySide, until: Until | None) -> Iterator[Frame]:
    """Play a comparison up to step `until`. Raises BadInput."""
    recorders = dict(zip(lanes.sessions, follow(lanes), strict=True))
    steps = lanes.comparison.step
    hues = recorders[lanes.lanes[0].name].hues
    shown = choose_steps(steps, lanes.numbering, until)
    last = max(shown, default=0)
    unmet: list[str] = []
    standing: Standing | None = None
    fields: Sequence[str] | None = None
    if not shown:
        runs = [recorder.take(ScenarioStep(), {}) for recorder in recorders.values()]
        summaries = {name: summarize(session) for name, session in lanes.sessions.items()}
        yield Frame("", 0, [], None, runs, (), standing=_take_standing(runs, summaries, None))
    for row in lanes.play(until):
        step = steps[row.number - 1]
        checked = [*row.expectations, *(lanes.end() if row.number == len(steps) else ())]
        unmet += [f"{name}: {text}" for name, e in checked for text in describe_unmet([e])]
        fields = fields if step.fields is None else step.fields
        for recorder in recorders.values():
            recorder.choose_fields(step.fields)
        if row.number not in shown:
            continue
        narration = narrate(step, hues) or describe_commands(step)
        narration += [
            line((f"{lane.heading} refused: {why}", "warn"))
            for lane in lanes.lanes
            for why in row.views[lane.name].refused
        ]
        is_last = row.number == last
        runs = [r.take(step, step.expect.get(name, {}), is_last) for name, r in recorders.items()]
        step = lanes.comparison.complete_figure(step)
        featured = _choose_lanes(step, runs)
        twins = _find_twins(step, featured, len(runs), standing)
        standing = _take_standing(runs, row.views, standing)._replace(
            names_nodes=_names_nodes(step, runs),
            twins=twins,
            fields=fields,
            costs=_list_costs(step),
            is_chosen=step.shows_overview,
            has_own_lanes=step.lanes is not None,
        )
        yield Frame(
            lanes.place,
            row.number,
            narration,
            step.ask,
            runs,
            featured=twins or featured,
            figures=list_figures(step),
            standing=standing,
            unmet=unmet,
            notes=collect_notes(steps, shown, row.number),
            failures=_explain_lanes(lanes, standing) if is_last and lanes.over else (),
        )
        unmet = unmet if is_last else []


def _explain_lanes(lanes: SideBySide, standing: Standing) -> list[tuple[Snapshot, Explanation]]:
    preferred = CAP_CONSISTENCY if standing.is_about_cap else ""
    failures: list[tuple[Snapshot, Explanation]] = []
    for each, lane in zip(standing.lanes, lanes.lanes, strict=True):
        failures += explain_expected(each.run, lanes.list_expectations(lane), preferred)
    return failures


def _take_standing(
    runs: Sequence[Snapshot], summaries: Mapping[str, LaneSummary], previous: Standing | None
) -> Standing:
    lanes = []
    for number, run in enumerate(runs):
        earlier = previous.lanes[number] if previous else None
        if earlier and earlier.run.track is run.track:
            lanes.append(earlier._replace(run=run, summary=summaries[run.name]))
        else:  # the script has begun, or gone back and taken another path
            whole = LaneRun(run.session, run.track)
            lanes.append(LaneStanding(run, whole, summaries[run.name], run.track.start.step))
    if any(lane.has_clients_news for lane in lanes):
        lanes = [lane._replace(since=lane.start.step) for lane in lanes]
    checked = [*dict.fromkeys(name for run in runs for name in run.fields)]
    if previous and not checked and all(run.state is run.before for run in runs):
        checked = [*previous.checked]
    return Standing(lanes, previous, checked=checked)


def _list_costs(step: ComparisonStep) -> list[str]:
    """Return the measures of cost that a step checks. One without narration counts messages."""
    checked = {key for table in step.expect.values() for key in table}
    measures = [measure for measure in COST_NOUNS if measure in checked]
    return measures if measures or step.say.strip() or step.ask else ["total"]


def _names_nodes(step: ComparisonStep, runs: Sequence[Snapshot]) -> bool:
    text = f"{step.say} {step.ask.question} {step.ask.why}" if step.ask else step.say
    words = set(re.findall(r"\w+", text or " ".join(step.do)))
    return any(not words.isdisjoint(run.state.world.rules.pids) for run in runs)


def _find_twins(
    step: ComparisonStep, featured: Sequence[int], count: int, previous: Standing | None
) -> Sequence[int]:
    """Return the two lanes of a step if it calls them indistinguishable, or the last one did."""
    is_about_both = count == 2 and step.lanes is None
    pair = [0, 1] if is_about_both else featured
    words = " ".join(f"{step.say} {step.ask.why if step.ask else ''}".split())
    goes_on = previous is not None and {*pair} == {*previous.twins}
    return pair if len(pair) == 2 and (goes_on or _SAMENESS.search(words)) else ()


def _choose_lanes(step: ComparisonStep, runs: Sequence[Snapshot]) -> list[int]:
    """Return the lanes that a step chooses, or else the active ones that its narration names."""
    names = [run.name for run in runs]
    if step.lanes is not None:
        return [names.index(name) for name in dict.fromkeys(step.lanes) if name in names]
    said = " ".join(step.say.split())
    named: list[int] = []
    numbers = {name: n for n, run in enumerate(runs) for name in (run.name, run.title)}
    for name in sorted(numbers, key=len, reverse=True):  # "Paxos Commit" does not name "Paxos"
        short = re.escape(re.sub(r"\s*\(.*", "", name) or name)
        said, count = re.subn(rf"(?<!\w){short}(?!\w)", "", said, flags=re.IGNORECASE)
        named = sorted({*named, numbers[name]}) if count else named
    if step.figure and not named:
        return [*range(len(runs))]
    active = [n for n in named if runs[n].state is not runs[n].before]
    return active if len(named) <= MAX_NAMED_LANES else []
