"""Plays a comparison and records, for each narrated step, everything that its slides show.

A step's `Frame` has a snapshot of each lane, and their `Standing`, from which the overview is
drawn. It also says which lanes are featured with diagrams of their own, and which two are `alike`,
because the script argues that a node cannot tell their runs apart.
"""

import re
from collections.abc import Iterator, Sequence

from playground.catalog.comparison import ComparisonStep
from playground.catalog.parts import Until
from playground.catalog.scenario import ScenarioStep
from playground.session.playback.expectations import Expectation
from playground.slides.frames import (
    Frame,
    LaneChoice,
    choose_steps,
    collect_notes,
    describe_commands,
    describe_unmet,
    explain_expected,
    join_paragraphs,
)
from playground.slides.narration_blocks import read_narration
from playground.slides.page import Paragraph
from playground.slides.scripts import follow, list_figures
from playground.slides.snapshots import Recorder, Snapshot
from playground.slides.why_slides import CAP_CONSISTENCY
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.overview.recorder import take_standing
from playground.teaching.compare.overview.standing import Standing
from playground.teaching.compare.summaries import ComparisonRow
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
    steps = lanes.comparison.step
    recorders = follow(lanes)
    shown = choose_steps(steps, lanes.numbering, until)
    recorder = _ComparisonRecorder(lanes, recorders, shown)
    if not shown:
        yield recorder.take_start()
    last = max(shown, default=0)
    unmet: list[str] = []
    for row in lanes.play(until):
        unmet += _describe_unmet(row.expectations)
        if row.number == len(steps):
            unmet += _describe_unmet(lanes.end())
        recorder.choose_fields(steps[row.number - 1].fields)
        if row.number not in shown:
            continue
        yield recorder.take(row, unmet)
        if row.number != last:  # the last frame shares the list, so it also gets later failures
            unmet = []


class _ComparisonRecorder:
    """Takes the frames of the `shown` steps, with one of the `recorders` for each lane."""

    def __init__(self, lanes: SideBySide, recorders: Sequence[Recorder], shown: set[int]) -> None:
        self._lanes = lanes
        self._recorders = dict(zip(lanes.sessions, recorders, strict=True))
        self._hues = recorders[0].hues  # which all share
        self._shown = shown
        self._standing: Standing | None = None
        self._alike: Sequence[int] = ()

    def choose_fields(self, fields: Sequence[str] | None) -> None:
        """Show these fields from now on. None keeps the earlier choice."""
        for recorder in self._recorders.values():
            recorder.choose_fields(fields)

    def take_start(self) -> Frame:
        runs = [recorder.take(ScenarioStep(), {}) for recorder in self._recorders.values()]
        standing = take_standing(self._lanes, self._hues, None, 0)
        return Frame("", 0, [], None, runs, (), standing=standing)

    def take(self, row: ComparisonRow, unmet: Sequence[str]) -> Frame:
        """Return the frame of the step that has just been played."""
        lanes = self._lanes
        step = lanes.comparison.step[row.number - 1]
        is_last = row.number == max(self._shown)
        runs = [
            recorder.take(step, step.expect.get(name, {}), is_last)
            for name, recorder in self._recorders.items()
        ]
        step = lanes.comparison.complete_figure(step)
        featured = _choose_lanes(step, runs)
        self._alike = _find_alike(step, featured, len(runs), self._alike)
        self._standing = take_standing(lanes, self._hues, self._standing, row.number, is_last)
        is_end = is_last and lanes.over
        narration = read_narration(step.say, self._hues)
        return Frame(
            lanes.place,
            row.number,
            [*(narration or describe_commands(step)), *_describe_refusals(lanes, row)],
            step.ask,
            runs,
            featured=self._alike or featured,
            figures=list_figures(step),
            standing=self._standing,
            choice=LaneChoice(step.shows_overview, step.lanes is not None, self._alike),
            unmet=unmet,
            notes=collect_notes(lanes.comparison.step, self._shown, row.number),
            failures=_explain_lanes(lanes, runs, self._standing) if is_end else (),
            said=join_paragraphs(narration),
        )


def _describe_unmet(checked: Sequence[tuple[str, Expectation]]) -> list[str]:
    return [f"{lane}: {text}" for lane, result in checked for text in describe_unmet([result])]


def _describe_refusals(lanes: SideBySide, row: ComparisonRow) -> Iterator[Paragraph]:
    for lane in lanes.lanes:
        for why in row.views[lane.name].refused:
            yield Paragraph(line((f'The lane "{lane.heading}" refused: {why}', "warn")))


def _explain_lanes(
    lanes: SideBySide, runs: Sequence[Snapshot], standing: Standing
) -> list[tuple[Snapshot, Explanation]]:
    """Return the explanation of each lane that has failed, with its snapshot."""
    preferred = CAP_CONSISTENCY if standing.is_about_cap else ""
    failures: list[tuple[Snapshot, Explanation]] = []
    for run, lane in zip(runs, lanes.lanes, strict=True):
        failures += explain_expected(run, lanes.list_expectations(lane), preferred)
    return failures


def _find_alike(
    step: ComparisonStep, featured: Sequence[int], count: int, previous: Sequence[int]
) -> Sequence[int]:
    """Return the two lanes of a step if a node cannot tell them apart, or else ().

    That is so if the step's words call them indistinguishable, or if they were alike in the step
    before.
    """
    is_about_both = count == 2 and step.lanes is None
    pair = [0, 1] if is_about_both else featured
    words = " ".join(f"{step.say} {step.ask.why if step.ask else ''}".split())
    goes_on = {*pair} == {*previous}
    return pair if len(pair) == 2 and (goes_on or _SAMENESS.search(words)) else ()


def _choose_lanes(step: ComparisonStep, runs: Sequence[Snapshot]) -> list[int]:
    """Return the lanes that get figures of their own. The first case that applies decides:

    the step lists `lanes`               those
    it has a figure, and names no lane   all
    it names more than MAX_NAMED_LANES   none
    otherwise                            the named ones in which something has happened
    """
    names = [run.name for run in runs]
    if step.lanes is not None:
        return [names.index(name) for name in dict.fromkeys(step.lanes) if name in names]
    named = _find_named_lanes(step.say, runs)
    if step.figure and not named:
        return [*range(len(runs))]
    if len(named) > MAX_NAMED_LANES:
        return []
    return [n for n in named if runs[n].state is not runs[n].before]


def _find_named_lanes(narration: str, runs: Sequence[Snapshot]) -> list[int]:
    """Return the lanes whose name or title is narrated, with or without its part in brackets."""
    rest = " ".join(narration.split())
    numbers = {name: n for n, run in enumerate(runs) for name in (run.name, run.title)}
    named = set()
    # Longer names are taken out first, so that "Paxos Commit" does not name "Paxos".
    for name in sorted(numbers, key=len, reverse=True):
        short = re.escape(re.sub(r"\s*\(.*", "", name) or name)
        rest, count = re.subn(rf"(?<!\w){short}(?!\w)", "", rest, flags=re.IGNORECASE)
        if count:
            named.add(numbers[name])
    return sorted(named)
