"""Follows a session while its script plays, and keeps what the figures of each step need."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, NamedTuple

from playground.catalog.comparison import ComparisonStep
from playground.catalog.scenario import Question, ScenarioStep
from playground.core import Envelope
from playground.protocol import Pid
from playground.session.events import StepRecord, step_record
from playground.session.outlook import STUCK
from playground.session.playback.expectations import flatten
from playground.session.playback.fields import split_field_name
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import Status
from playground.teaching.slides.diagram.events import Step
from playground.teaching.slides.diagram.pages import Diagram, order_lanes
from playground.teaching.slides.diagram.record import Move, record_run
from playground.teaching.slides.diagram.summary import Beat, list_words
from playground.views.hues import Hues
from playground.views.view import PropertyRow, event_text, node_view, property_rows

ScriptStep = ScenarioStep | ComparisonStep

MAX_SHARED_STEPS = 100
"""How much of the past a diagram keeps when its script goes back and takes another path."""


@dataclass
class Track:
    """One path through a run. It is laid out when it is first drawn, and must be complete then.

    late  the messages to emphasise as late, each with the step that sends it
    """

    start: State
    hues: Hues
    expected: Collection[str]
    moves: list[Move] = field(default_factory=list)
    beats: list[Beat] = field(default_factory=list)
    late: Collection[tuple[int | None, Envelope]] = ()

    @cached_property
    def steps(self) -> list[Step]:
        steps = record_run(self.start, self.moves)
        for message in (message for step in steps for message in step.sent):
            message.late = (message.n, message.envelope) in self.late
        return steps

    @cached_property
    def lanes(self) -> list[Pid]:
        return order_lanes(self.steps)

    @cached_property
    def diagram(self) -> Diagram:
        return Diagram(self.steps, self.beats, self.hues, self.expected)

    def extend(self, session: Session, last: int) -> None:
        """Add the steps of the session's current branch up to `last`."""
        first = self.start.step + len(self.moves) + 1
        history = session.history
        walk = history.walk(first, last) if first <= last else ()
        self.moves += [(history.action(n), result) for n, result in walk]

    def get_state(self, step: int) -> State:
        index = step - self.start.step - 1
        return self.moves[index][1].state if index >= 0 else self.start

    def make_record(self, step: int) -> StepRecord:
        return step_record(self.get_state(step - 1), *self.moves[step - self.start.step - 1])


class Snapshot(NamedTuple):
    """A run after a step of the script, which is a `beat` of its track, and `before` that step.

    name      that of its lane, in a comparison
    fields    those that the step shows, or else checks
    verdicts  violations, goals that are stuck or just reached, and what the step expects
    known     those of them that the previous step has shown too
    outside   the assumptions that the run has violated
    paused    the run before the output that answers the step's question, if there is one
    words     those of the step, with the explanation of its answer
    title     what slides call its lane
    """

    name: str
    session: Session
    track: Track
    beat: int
    before: State
    state: State
    fields: Sequence[str]
    verdicts: Sequence[PropertyRow] = ()
    known: Sequence[PropertyRow] = ()
    outside: Sequence[str] = ()
    paused: Snapshot | None = None
    words: frozenset[str] = frozenset()
    title: str = ""

    @property
    def violation(self) -> PropertyRow | None:
        """The most important violation: a new one, then a bug, then the protocol's first."""
        violated = (row for row in self.verdicts if row.is_alarm)
        return min(violated, key=lambda row: (row in self.known, not row.blame.bug), default=None)

    @property
    def violating_steps(self) -> set[int]:
        """The violations that the diagram of this step marks."""
        return self.find_violations([self.track.beats[self.beat]])

    def find_violations(self, beats: Sequence[Beat]) -> set[int]:
        """Return the steps of violations. One that is waived counts only if a beat names it."""
        return {
            row.step
            for row in self.verdicts
            if row.is_alarm or (row.waived and any(beat.mentions(row.caption) for beat in beats))
        }

    @property
    def only_event(self) -> StepRecord | None:
        beats = self.track.beats
        last = self.state.step
        first = beats[self.beat - 1].last if self.beat else self.track.start.step
        return self.track.make_record(last) if last == first + 1 else None


class Recorder:
    """Takes the snapshots of one session. `tables` are its script's expectations."""

    def __init__(
        self,
        session: Session,
        hues: Hues,
        tables: Iterable[Mapping[str, Any]],
        name: str = "",
        title: str = "",
    ) -> None:
        hues.complete(session.protocol)
        self.session = session
        self._name = name
        self._title = title
        self._verdicts: list[PropertyRow] = []
        expected = {name for table in tables for name in self._list_checked(table)}
        self._track = Track(session.history.at(0), hues, expected)
        self._before = self._track.start
        self._branch = session.history.branch
        self._fields: Sequence[str] | None = None
        self.hues = hues

    def choose_fields(self, fields: Sequence[str] | None) -> None:
        """Show these fields from now on. None keeps the earlier choice."""
        self._fields = self._fields if fields is None else [*dict.fromkeys(fields)]

    def collect_fields(self) -> Iterator[str]:
        """Take a snapshot. Yield the nodes' fields, and the rows of their cards since the last."""
        earlier = self._track
        count = len(self._track.moves)
        track = self.take(ScenarioStep(), {}).track
        state = self.session.state
        first = count if track is earlier else 0
        views = [node_view(pid, None, state) for pid in state.world.rules.pids]
        yield from (row.name for view in views for row in view.fields)
        if moves := track.moves[first:]:
            steps = record_run(track.get_state(track.start.step + first), moves)
            views += (event.view for step in steps for event in step.events.values())
        yield from (row.name for view in views for row in view.rows)

    def take(self, step: ScriptStep, expected: Mapping[str, Any], last: bool = False) -> Snapshot:
        session = self.session
        before = self._before
        state = session.state
        first = self._rewind() + 1
        track = self._track
        track.extend(session, state.step)
        words = list_words(f"{step.say} {step.ask.question if step.ask else ''}")
        beat = Beat(state.step, words, self._fields)
        fields = self._fields or self._list_checked(expected)
        run = Snapshot(self._name, session, track, len(track.beats), before, state, fields)
        run = run._replace(title=self._title)
        if step.ask and (answered := self._find_answer(step.ask, first)):
            paused = run._replace(state=track.get_state(answered - 1))
            run = run._replace(beat=run.beat + 1, before=paused.state, paused=paused)
            track.beats.append(beat._replace(last=answered - 1))
        track.beats.append(beat)
        self._before = state
        self._branch = session.history.branch
        earlier = self._verdicts
        suspected = last or not words.isdisjoint((*STUCK, "block", "deadlock"))
        self._verdicts = [*self._judge(expected, before.step, suspected)]
        shown = {(row.name, row.word) for row in earlier}
        known = [row for row in self._verdicts if (row.name, row.word) in shown]
        run = run._replace(words=words | list_words(step.ask.why if step.ask else ""))
        return run._replace(verdicts=self._verdicts, known=known, outside=session.outside())

    def _list_checked(self, table: Mapping[str, Any]) -> list[str]:
        """Return the fields that a table of expectations checks."""
        fields = (split_field_name(self.session, key) for key, _ in flatten(self.session, table))
        return [*dict.fromkeys(name for _, name in filter(None, fields))]

    def _rewind(self) -> int:
        """Return the last step that has stayed. If the script went back, begin a new track."""
        history = self.session.history
        old = self._track
        shared = min(self._before.step, history.step)
        while shared and history.branch.owner(shared) is not self._branch.owner(shared):
            shared -= 1
        if shared < self._before.step:
            first = max(shared - MAX_SHARED_STEPS, 0)
            kept = [beat for beat in old.beats if first <= beat.last < shared]
            cut = next(beat for beat in old.beats if beat.last >= shared)._replace(last=shared)
            self._track = replace(old, start=history.at(first), moves=[], beats=[*kept, cut])
        return shared

    def _find_answer(self, question: Question, first: int) -> int | None:
        """Return the first step whose output spells the answer, if the last output does.

        A question that names only other nodes refers to an output, and does not ask for it.
        """
        records = map(self._track.make_record, range(first, self.session.state.step + 1))
        answer = list_words(question.answer.lower())
        asked = list_words(question.question)
        named = asked & self.session.world.nodes.keys()
        outputs = [(r.n, pid, event_text(output)) for r in records for pid, output in r.told]
        spelling = [
            n
            for n, pid, text in outputs
            if answer and answer <= list_words(text.lower()) and (pid in named or not named)
        ]
        return spelling[0] if spelling and (named or spelling[-1] == outputs[-1][0]) else None

    def _judge(
        self, expected: Mapping[str, Any], since: int, suspected: bool
    ) -> Iterator[PropertyRow]:
        """Finding a stuck goal takes a long continuation, so only seek one where it is likely."""
        session = self.session
        words: Mapping[str, Status] = dict.fromkeys((p.name for p in session.properties), "holds")
        words = {**words, **dict.fromkeys(session.state.goals, "reached")}
        words = {**words, **{broken.property: "violated" for broken in session.state.broken}}
        hints = *expected.values(), *(row.word for row in self._verdicts)
        if judged := suspected or any(word in hints for word in STUCK):
            words = session.verdicts()
        for row in property_rows(session, words):
            named = not expected.keys().isdisjoint((row.name, row.label, *row.ids))
            new = session.state.goals.get(row.name, 0) > since and row.word == "reached"
            if new or row.word in ("violated", *STUCK) or (named and (judged or not row.goal)):
                yield row
