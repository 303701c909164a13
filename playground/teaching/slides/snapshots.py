"""Follows a session while its script plays, and keeps what the figures of each step need.

The session moves on, and a script may even go back with `undo`. So each narrated step is kept as a
`Snapshot`, which points into a `Track`: the run along one branch of the history. A track only
grows. When the script goes back, a new track begins, and earlier snapshots keep the old one.

One step of the script may take many steps of the run. A `Beat` stands for the former: it has the
words of the narration, and the number of the `last` step of the run that they cover. A property's
verdict is a word such as "holds" or "violated", and a goal is *stuck* if it is "blocked" or in a
"livelock".
"""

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
from playground.session.playback.expectations import flatten
from playground.session.playback.fields import split_field_name
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import quick_verdicts
from playground.teaching.slides.diagram.events import Step
from playground.teaching.slides.diagram.pages import Diagram, order_lanes
from playground.teaching.slides.diagram.record import Move, record_run
from playground.teaching.slides.diagram.summary import Beat, list_words
from playground.text.verdict import STUCK
from playground.views.event_text import event_text
from playground.views.hues import Hues
from playground.views.node_view import node_view
from playground.views.progress import judge_rows
from playground.views.property_rows import PropertyRow, property_rows

ScriptStep = ScenarioStep | ComparisonStep

MAX_SHARED_STEPS = 100
"""How much of the past a diagram keeps when its script goes back and takes another path."""

STUCK_WORDS = (*STUCK, "block", "deadlock")
"""Narration with one of these is probably about a goal that is stuck."""


@dataclass
class Track:
    """One path through a run. It is laid out when it is first drawn, and must be complete then.

    hues      the colours of the proposed values
    expected  the names of the fields that the script checks
    moves     the action and the result of each step after `start`
    late      the messages to emphasise as late, each with the step that sends it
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

    def list_steps(self, after: int, last: int) -> list[Step]:
        """Return the steps whose numbers are greater than `after`, up to `last`."""
        # `steps[0]` stands for the start, while `moves[0]` is the step after it.
        first_index = max(after - self.start.step, 0) + 1
        return self.steps[first_index : last - self.start.step + 1]

    def get_state(self, step: int) -> State:
        index = step - self.start.step - 1
        return self.moves[index][1].state if index >= 0 else self.start

    def make_record(self, step: int) -> StepRecord:
        return step_record(self.get_state(step - 1), *self.moves[step - self.start.step - 1])


class Snapshot(NamedTuple):
    """A run after a step of the script.

    name      that of its lane, in a comparison; `title` is what slides call the lane
    beat      the index of the step's beat in the track
    before    the state before the step, and `state` that after it
    fields    the fields that the step shows, or else those that it checks
    verdicts  violations, goals that are stuck or just reached, and what the step expects
    known     those of them that the previous step has shown too
    outside   the assumptions that the run has violated
    paused    the run before the output that answers the step's question, if there is one
    words     those of the step's narration and question, and of the explanation of its answer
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

        def order(row: PropertyRow) -> tuple[bool, bool]:
            is_old = row in self.known
            is_excused = not row.blame.bug
            return is_old, is_excused

        return min(violated, key=order, default=None)

    @property
    def violating_steps(self) -> set[int]:
        """The violations that the diagram of this step marks."""
        return self.find_violations([self.track.beats[self.beat]])

    def find_violations(self, beats: Sequence[Beat]) -> set[int]:
        """Return the steps of violations. One that is no failure counts only if a beat names it."""
        return {
            row.step
            for row in self.verdicts
            if row.is_alarm or (row.waived and any(beat.mentions(row.caption) for beat in beats))
        }

    @property
    def only_event(self) -> StepRecord | None:
        """The record of the beat's step, if it has just one."""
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
        """Yield every name that a script's `fields` could choose now. This takes a snapshot.

        They are the nodes' variables, and the rows that their cards have had since the last
        snapshot.
        """
        earlier = self._track
        known_moves = len(earlier.moves)
        # A snapshot of an empty step brings the track up to date with the session.
        track = self.take(ScenarioStep(), {}).track
        state = self.session.state
        # The index of the first new move. If the script has gone back, the whole track is new.
        first = known_moves if track is earlier else 0
        views = [node_view(pid, None, state) for pid in state.world.rules.pids]
        yield from (row.name for view in views for row in view.fields)
        if moves := track.moves[first:]:
            steps = record_run(track.get_state(track.start.step + first), moves)
            views += (event.view for step in steps for event in step.events.values())
        yield from (row.name for view in views for row in view.rows)

    def take(self, step: ScriptStep, expected: Mapping[str, Any], last: bool = False) -> Snapshot:
        """Return the run after a step with these expectations, which may be the `last` shown."""
        session = self.session
        first = self._rewind() + 1
        track = self._track
        track.extend(session, session.state.step)
        words = list_words(f"{step.say} {step.ask.question if step.ask else ''}")
        beat = Beat(session.state.step, words, self._fields)
        run = Snapshot(
            name=self._name,
            session=session,
            track=track,
            beat=len(track.beats),
            before=self._before,
            state=session.state,
            fields=self._fields or self._list_checked(expected),
            title=self._title,
        )
        if step.ask and (answered := self._find_answer(step.ask, first)):
            # The step becomes two beats: up to the answer, and from it on.
            paused = run._replace(state=track.get_state(answered - 1))
            run = run._replace(beat=run.beat + 1, before=paused.state, paused=paused)
            track.beats.append(beat._replace(last=answered - 1))
        track.beats.append(beat)
        may_be_stuck = last or any(word.lower() in STUCK_WORDS for word in words)
        run = self._add_verdicts(run, expected, may_be_stuck)
        self._before = session.state
        self._branch = session.history.branch
        return run._replace(words=words | list_words(step.ask.why if step.ask else ""))

    def _add_verdicts(
        self, run: Snapshot, expected: Mapping[str, Any], may_be_stuck: bool
    ) -> Snapshot:
        """Return a snapshot with its verdicts, and remember them for the next."""
        shown = {(row.name, row.word) for row in self._verdicts}
        self._verdicts = [*self._list_verdicts(expected, may_be_stuck)]
        known = [row for row in self._verdicts if (row.name, row.word) in shown]
        return run._replace(verdicts=self._verdicts, known=known, outside=self.session.outside())

    def _list_checked(self, table: Mapping[str, Any]) -> list[str]:
        """Return the fields that a table of expectations checks."""
        fields = (split_field_name(self.session, key) for key, _ in flatten(self.session, table))
        return [*dict.fromkeys(name for _, name in filter(None, fields))]

    def _rewind(self) -> int:
        """Return the last step that the previous snapshot shares with the session's present branch.

        If that is not its last, the script has gone back, and a new track begins with the shared
        past.
        """
        history = self.session.history
        shared = min(self._before.step, history.step)
        # A step's owner is the branch that first took it, so two branches share a step with one
        # owner.
        while shared and history.branch.owner(shared) is not self._branch.owner(shared):
            shared -= 1
        if shared < self._before.step:
            old = self._track
            first = max(shared - MAX_SHARED_STEPS, 0)
            # The new track keeps the beats that end in the shared past. The one in which the paths
            # part is cut short there. `take` then fills in the moves again.
            kept = [beat for beat in old.beats if first <= beat.last < shared]
            interrupted = next(beat for beat in old.beats if beat.last >= shared)
            beats = [*kept, interrupted._replace(last=shared)]
            self._track = replace(old, start=history.at(first), moves=[], beats=beats)
        return shared

    def _find_answer(self, question: Question, first: int) -> int | None:
        """Return the first step from `first` on with an output that gives a question's answer away.

        Such an output *spells* the answer: "Decided A" has every word of "A". If the question names
        nodes, only their outputs count. Otherwise the last step with any output has to spell the
        answer too, or the question is taken to ask for something else.
        """
        answer = list_words(question.answer.lower())
        if not answer:
            return None
        named = list_words(question.question) & self.session.world.nodes.keys()
        steps = range(first, self.session.state.step + 1)
        records = [record for record in map(self._track.make_record, steps) if record.told]
        spelling = [record.n for record in records if _spells(record, answer, named)]
        if spelling and (named or spelling[-1] == records[-1].n):
            return spelling[0]
        return None

    def _list_verdicts(
        self, expected: Mapping[str, Any], may_be_stuck: bool
    ) -> Iterator[PropertyRow]:
        """Yield the failures, the goals that the step has reached, and what it expects.

        To find a stuck goal, the run has to be simulated far ahead. So that is done only if the
        caller says that it `may_be_stuck`, the step expects it, or the last snapshot had one.
        """
        session = self.session
        hints = [*expected.values(), *(row.word for row in self._verdicts)]
        seeks_stuck = may_be_stuck or any(word in hints for word in STUCK)
        quick = property_rows(session, quick_verdicts(session.state, session.properties))
        for row in judge_rows(session) if seeks_stuck else quick:
            reached_at = session.state.goals.get(row.name, 0)
            is_just_reached = row.word == "reached" and reached_at > self._before.step
            is_expected = not expected.keys().isdisjoint((row.name, row.label, *row.ids))
            is_certain = seeks_stuck or not row.goal  # otherwise an open goal may be stuck
            if row.has_failed or is_just_reached or (is_expected and is_certain):
                yield row


def _spells(record: StepRecord, answer: frozenset[str], nodes: Collection[Pid]) -> bool:
    """Check whether an output has all words of an answer. With `nodes`, it must be theirs."""
    outputs = (output for pid, output in record.told if pid in nodes or not nodes)
    return any(answer <= list_words(event_text(output).lower()) for output in outputs)
