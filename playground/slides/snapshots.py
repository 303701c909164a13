"""Follows a session while its script plays, and keeps what the figures of each step need.

The session moves on, and a script may even go back with `undo`. So each narrated step is kept as a
`Snapshot`, which points into a `DrawnTrack`: the run along one branch of the history. A track only
grows. When the script goes back, a new track begins, and earlier snapshots keep the old one.

A `Beat` stands for a script step: it has the words of the narration, and the number of the `last`
step of the run that they cover. A property's verdict is a word such as "holds" or "violated".
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, NamedTuple

from playground.catalog.comparison import ComparisonStep
from playground.catalog.scenario import ScenarioStep
from playground.core import Envelope
from playground.protocol import Pid
from playground.session.session import Session
from playground.session.state import State
from playground.session.step_record import StepRecord
from playground.session.verdicts import quick_verdicts, run_to_end
from playground.slides.diagram.events import RunStep
from playground.slides.diagram.pages import Diagram, order_lifelines
from playground.slides.diagram.record import record_run
from playground.slides.diagram.summary import Beat
from playground.text.english import list_words
from playground.text.verdict import STUCK, mentions_stuck
from playground.views.hues import Hues
from playground.views.node_view import node_view
from playground.views.progress import judge_rows
from playground.views.property_rows import PropertyRow, property_rows
from playground.views.track import Track, find_shared_step, list_checked
from playground.why.analysis import settle_blames

ScriptStep = ScenarioStep | ComparisonStep

MAX_SHARED_STEPS = 100
"""How much of the past a diagram keeps when its script goes back and takes another path."""


@dataclass
class DrawnTrack(Track):
    """A track with its diagram. It is laid out when it is first drawn, and must be complete then.

    late  the messages to emphasise as late, each with the step that sends it
    """

    beats: list[Beat] = field(default_factory=list)
    late: Collection[tuple[int | None, Envelope]] = ()

    @cached_property
    def steps(self) -> list[RunStep]:
        steps = record_run(self.start, self.taken)
        for message in (message for step in steps for message in step.sent):
            message.late = (message.n, message.envelope) in self.late
        return steps

    @cached_property
    def lifelines(self) -> list[Pid]:
        return order_lifelines(self.steps)

    @cached_property
    def diagram(self) -> Diagram:
        return Diagram(self.steps, self.beats, self.hues, self.expected)

    def list_steps(self, after: int, last: int) -> list[RunStep]:
        """Return the steps whose numbers are greater than `after`, up to `last`."""
        # `steps[0]` stands for the start, while `taken[0]` is the step after it.
        first_index = max(after - self.start.step, 0) + 1
        return self.steps[first_index : last - self.start.step + 1]


class Snapshot(NamedTuple):
    """A run after a step of the script.

    name      that of its lane, in a comparison; `title` is what slides call the lane
    beat      the index of the step's beat in the track
    before    the state before the step, and `state` that after it
    verdicts  violations, goals that are stuck or just reached, and what the step expects
    known     those of them that the previous step has shown too
    outside   the assumptions that the run has violated
    paused    the run before the output that answers the step's question, if there is one
    words     those of the step's narration and question, and of the explanation of its answer
    """

    name: str
    session: Session
    track: DrawnTrack
    beat: int
    before: State
    state: State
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
        self._track = DrawnTrack(session.history.at(0), hues, list_checked(session, tables))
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
        known_steps = len(earlier.taken)
        # A snapshot of an empty step brings the track up to date with the session.
        track = self.take(ScenarioStep(), {}).track
        state = self.session.state
        # The index of the first new step. If the script has gone back, the whole track is new.
        first = known_steps if track is earlier else 0
        views = [node_view(pid, None, state) for pid in state.world.rules.pids]
        yield from (row.name for view in views for row in view.extra_rows)
        if taken := track.taken[first:]:
            steps = record_run(track.get_state(track.start.step + first), taken)
            views += (event.view for step in steps for event in step.events.values())
        yield from (row.name for view in views for row in view.rows)

    def take(self, step: ScriptStep, expected: Mapping[str, Any], last: bool = False) -> Snapshot:
        """Return the run after a step with these expectations, which may be the `last` shown."""
        session = self.session
        first = self._rewind() + 1
        track = self._track
        track.extend(session, session.state.step)
        narration = f"{step.say} {step.ask.question if step.ask else ''}"
        words = list_words(narration)
        beat = Beat(session.state.step, words, self._fields, step.summary)
        run = Snapshot(
            name=self._name,
            session=session,
            track=track,
            beat=len(track.beats),
            before=self._before,
            state=session.state,
            title=self._title,
        )
        if step.ask and (answered := track.find_answer(step.ask, first)):
            # The step becomes two beats: up to the answer, and from it on.
            paused = run._replace(state=track.get_state(answered - 1))
            run = run._replace(beat=run.beat + 1, before=paused.state, paused=paused)
            track.beats.append(beat._replace(last=answered - 1))
        track.beats.append(beat)
        may_be_stuck = last or mentions_stuck(narration)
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

    def _rewind(self) -> int:
        """Return the last step that the previous snapshot shares with the session's present branch.

        If that is not its last, the script has gone back, and a new track begins with the shared
        past.
        """
        history = self.session.history
        shared = find_shared_step(self.session, self._branch, self._before.step)
        if shared < self._before.step:
            old = self._track
            first = max(shared - MAX_SHARED_STEPS, 0)
            # The new track keeps the beats that end in the shared past. The one in which the paths
            # part is cut short there. `take` then fills in the steps again.
            kept = [beat for beat in old.beats if first <= beat.last < shared]
            interrupted = next(beat for beat in old.beats if beat.last >= shared)
            beats = [*kept, interrupted._replace(last=shared)]
            self._track = replace(old, start=history.at(first), taken=[], beats=beats)
        return shared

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
        run_to_end(settle_blames(session))
        quick = property_rows(session, quick_verdicts(session.state, session.properties))
        for row in judge_rows(session) if seeks_stuck else quick:
            reached_at = session.state.goals.get(row.name, 0)
            is_just_reached = row.word == "reached" and reached_at > self._before.step
            is_expected = not expected.keys().isdisjoint((row.name, row.label, *row.ids))
            is_certain = seeks_stuck or not row.goal  # otherwise an open goal may be stuck
            if row.has_failed or is_just_reached or (is_expected and is_certain):
                yield row
