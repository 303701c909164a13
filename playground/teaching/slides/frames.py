"""Plays a script and records, for each narrated step, everything that its slides show."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from playground.catalog.comparison import ComparisonStep
from playground.catalog.parts import Numbering, Until
from playground.catalog.scenario import Question, ScenarioStep
from playground.session.events import StepRecord
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.state import State
from playground.teaching.compare.lane_table import draw_lane_table, name_lane
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.grading.challenge import Task
from playground.teaching.slides.slide import GRID_FONTS
from playground.text.errors import BadInput
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line
from playground.values import replace
from playground.views.diagram import DiagramStep, StepLog
from playground.views.hues import Hues
from playground.views.pictures import Drawings, drawings
from playground.views.stage.captions import describe_step
from playground.views.view import NodeView, NodeViews, PropertyRow, event_text, property_rows

MAX_EVENTS = 32
"""The most events of a step that are kept; no slide has more rows."""

MAX_UNNARRATED_STEPS = 300
"""The most steps of a script without any narration, each of which gets a slide."""


class Snapshot(NamedTuple):
    """A run after a step of the script, with the changes since the previous slide marked.

    name     the heading of its lane, in a comparison
    events   the last of the `taken` events since the previous slide
    outside  the assumptions that the run has violated
    asked    if the step has a question, the run as it is shown until that is answered
    """

    name: Line
    state: State
    views: list[NodeView]
    hues: Hues
    picture_title: str
    pictures: Drawings
    events: list[DiagramStep]
    taken: int
    verdicts: list[PropertyRow]
    outside: list[str]
    asked: Snapshot | None = None


class Frame(NamedTuple):
    """A narrated step.

    place  its position in the script, such as "3 of 8"
    runs   one for a scenario, and one for each lane of a comparison
    table  the verdicts of a comparison: a heading, and a row for each lane
    unmet  the expectations that failed since the previous frame
    """

    place: str
    narration: list[Line]
    question: Question | None
    runs: list[Snapshot]
    table: list[Line]
    unmet: list[str]


class _Recorder:
    """Takes the snapshots of one session."""

    def __init__(self, session: Session, hues: Hues, name: Line = ()) -> None:
        self._session, self._hues, self._name = session, hues, name
        self._log, self._views = StepLog(session), NodeViews()
        self._before, self._branch = session.state, session.history.branch
        hues.complete(session.protocol)

    def take(self, question: Question | None = None) -> Snapshot:
        session, before = self._session, self._before
        state, branch = session.state, session.history.branch
        shared = min(before.step, state.step)
        while shared and branch.owner(shared) is not self._branch.owner(shared):
            shared -= 1  # the script went back, and took another path from there
        taken = range(shared + 1, state.step + 1)
        self._before, self._branch = state, branch
        run = self._describe(before, state, taken)._replace(
            verdicts=property_rows(session, session.verdicts()), outside=session.outside()
        )
        return run._replace(asked=self._withhold(question, before, taken)) if question else run

    def _describe(self, before: State, state: State, taken: range) -> Snapshot:
        """Return a snapshot without verdicts."""
        pictures = self._session.protocol.pictures
        return Snapshot(
            self._name,
            state,
            self._views.of(before, state),
            self._hues,
            " · ".join(picture.name.replace("_", " ") for picture in pictures),
            drawings(self._session, before, state),
            [self._log.row(n) for n in taken[-MAX_EVENTS:]],
            len(taken),
            verdicts=[],
            outside=[],
        )

    def _withhold(self, question: Question, before: State, taken: range) -> Snapshot:
        """Return the run without what might answer a question.

        Many steps ask for the result of their own commands, so the run is paused before that
        result. Whatever judges the run, such as a picture's note, is left out too.
        """
        telling = (n for n in taken if _may_answer(self._log[n].event, question, n == taken[-1]))
        taken = range(taken.start, next(telling, taken.stop))
        run = self._describe(before, self._session.history.at(taken.stop - 1), taken)
        return run._replace(
            pictures=[(replace(now, note=""), then) for now, then in run.pictures],
            events=[each._replace(event=replace(each.event, outside=())) for each in run.events],
        )


def _may_answer(event: StepRecord, question: Question, last: bool) -> bool:
    """Check for a violation, or an output that ends its step or shares a word with the answer."""
    outputs = " ".join(event_text(output) for _, output in event.told)
    shared = {*re.findall(r"\w+", outputs)} & {*re.findall(r"\w+", question.answer)}
    return bool(event.broken or shared or (outputs and last))


def record_scenario(playback: Playback, until: Until | None) -> Iterator[Frame]:
    """Play a scenario up to step `until`. A challenge stops at its task. Raises BadInput."""
    steps = playback.scenario.step
    hues = Hues(command for step in steps for command in step.do)
    recorder = _Recorder(playback.session, hues)
    shown = _choose_steps(steps, playback.numbering, until)
    rules = _describe_challenge(playback)
    unmet: list[str] = []
    if not shown:
        yield Frame("", rules, None, [recorder.take()], [], [])
    last = max(shown, default=0)
    for number, step, _, expectations in playback.play(until):
        unmet += _describe_unmet(expectations)
        if number == len(steps):
            unmet += _describe_unmet(playback.end())
        if number in shown:
            run = recorder.take(step.ask)
            narration = _narrate(step, hues) or _describe_commands(step, run)
            yield Frame(playback.place, [*narration, *rules], step.ask, [run], [], unmet)
            unmet = unmet if number == last else []  # the last frame also reports on the tail


def record_comparison(lanes: SideBySide, until: Until | None) -> Iterator[Frame]:
    """Play a comparison up to step `until`. Raises BadInput."""
    steps, hues = lanes.comparison.step, Hues(lanes.list_commands())
    recorders = [
        _Recorder(session, hues, name_lane(n, name, ""))
        for n, (name, session) in enumerate(lanes.sessions.items())
    ]

    def take(question: Question | None = None) -> tuple[list[Snapshot], list[Line]]:
        table = draw_lane_table(lanes, -1, GRID_FONTS[-1].columns)
        return [recorder.take(question) for recorder in recorders], table

    shown = _choose_steps(steps, lanes.numbering, until)
    last = max(shown, default=0)
    unmet: list[str] = []
    if not shown:
        yield Frame("", [], None, *take(), [])
    for row in lanes.play(until):
        step = steps[row.number - 1]
        checked = [*row.expectations, *(lanes.end() if row.number == len(steps) else ())]
        unmet += [f"{name}: {text}" for name, e in checked for text in _describe_unmet([e])]
        if row.number in shown:
            narration = _narrate(step, hues) or _describe_commands(step)
            narration += [
                line((f"{name} refused: {why}", "warn"))
                for name, summary in row.views.items()
                for why in summary.refused
            ]
            yield Frame(lanes.place, narration, step.ask, *take(step.ask), unmet)
            unmet = unmet if row.number == last else []


def _choose_steps(
    steps: Sequence[ScenarioStep | ComparisonStep], numbering: Numbering, until: Until | None
) -> set[int]:
    """Return the numbers of the steps that get a slide: those with narration, and the last.

    In a script without narration, such as a saved run, every step gets one.
    """
    steps = steps[: numbering.last if until is None else numbering.count(until)]
    if narrated := {n for n, step in enumerate(steps, 1) if step.say.strip() or step.ask}:
        return narrated | {len(steps)}
    if len(steps) > MAX_UNNARRATED_STEPS:
        raise BadInput(
            f"none of the script's {len(steps):,} steps is narrated; fill in `say` for those that "
            f"need a slide, or export up to {MAX_UNNARRATED_STEPS} with --until"
        )
    return {*range(1, len(steps) + 1)}


def _narrate(step: ScenarioStep | ComparisonStep, hues: Hues) -> list[Line]:
    return [hues.paint(paragraph, prose=True) for paragraph in parse_paragraphs(step.say)]


def _describe_commands(
    step: ScenarioStep | ComparisonStep, run: Snapshot | None = None
) -> list[Line]:
    """Return the text for a step without narration."""
    if step.ask:
        return []
    if run and run.taken == 1:
        return [run.hues.paint(describe_step(run.events[0].event))]
    return [line((" · ".join(step.do), "code"))]


def _describe_challenge(playback: Playback) -> list[Line]:
    if playback.scenario.challenge is None:
        return []
    task = Task(playback.file)
    goal = ("Goal: ", "key"), task.goal, (".  Allowed: ", "key"), task.means
    return [line(*goal, (".  Par: ", "key"), f"{task.challenge.par}.")]


def _describe_unmet(expectations: Iterable[Expectation]) -> list[str]:
    return [
        f"expected {e.subject} = {e.expected}, but got {e.got}" for e in expectations if not e.ok
    ]
