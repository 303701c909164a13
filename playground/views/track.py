"""A run along one branch of a session's history, with the state after each of its steps."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from playground.catalog.scenario import Question
from playground.protocol import Event, Pid
from playground.session.branch import Branch
from playground.session.playback.expectations import flatten
from playground.session.playback.fields import split_field_name
from playground.session.session import Session
from playground.session.state import State
from playground.session.step_record import StepRecord, make_step_record
from playground.session.transitions import CrashInStep, SessionAction, Transition, list_outputs
from playground.text.english import list_words
from playground.views.event_text import event_text
from playground.views.hues import Hues

TakenStep = tuple[SessionAction, Transition]


@dataclass
class Track:
    """One path through a run.

    hues      the colours of the proposed values
    expected  the names of the fields that the script checks
    taken     the action and the result of each step after `start`
    """

    start: State
    hues: Hues
    expected: Collection[str]
    taken: list[TakenStep] = field(default_factory=list)

    @property
    def last(self) -> int:
        return self.start.step + len(self.taken)

    def extend(self, session: Session, last: int, with_goals: bool = True) -> None:
        """Add the steps of the session's current branch up to `last`.

        That is faster if their states need not know which goals are reached.
        """
        first = self.last + 1
        history = session.history
        replay = history.walk if with_goals else history.walk_ignoring_goals
        walk = replay(first, last) if first <= last else ()
        self.taken += [(history.action(n), result) for n, result in walk]

    def get_state(self, step: int) -> State:
        index = step - self.start.step - 1
        return self.taken[index][1].state if index >= 0 else self.start

    def make_record(self, step: int) -> StepRecord:
        return make_step_record(self.get_state(step - 1), *self.taken[step - self.start.step - 1])

    def list_taken(self, after: int, last: int) -> list[TakenStep]:
        """Return the steps that are later than `after`, up to `last`."""
        return self.taken[max(after - self.start.step, 0) : max(last - self.start.step, 0)]

    def list_outputs(self, after: int, last: int) -> list[tuple[Pid, Event]]:
        """Return the outputs of those steps, each with its node."""
        by_step: list[list[tuple[Pid, Event]]] = []
        for action, result in self.list_taken(after, last):
            if isinstance(action, CrashInStep):  # it repeats the step before, and cuts it short
                del by_step[-1:]
            by_step.append([*list_outputs(result.step.node_steps)])
        return [output for outputs in by_step for output in outputs]

    def find_answer(self, question: Question, first: int) -> int | None:
        """Return the first step from `first` on with an output that gives a question's answer away.

        Such an output spells the answer: "Decided A" has every word of "A". If the question names
        nodes, only their outputs count. Otherwise the last step with any output has to spell the
        answer too, or the question is taken to ask for something else.
        """
        answer = list_words(question.answer.lower())
        if not answer:
            return None
        named = list_words(question.question) & self.get_state(self.last).world.nodes.keys()
        steps = range(first, self.last + 1)
        records = [record for record in map(self.make_record, steps) if record.outputs]
        spelling = [record.number for record in records if _spells(record, answer, named)]
        if spelling and (named or spelling[-1] == records[-1].number):
            return spelling[0]
        return None


def find_shared_step(session: Session, branch: Branch, last: int) -> int:
    """Return the latest step up to `last` that the session's present branch shares with another."""
    history = session.history
    shared = min(last, history.step)
    # A step's owner is the branch that first took it, so two branches share a step with one owner.
    while shared and history.branch.owner(shared) is not branch.owner(shared):
        shared -= 1
    return shared


def list_checked(session: Session, tables: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the fields that some tables of expectations check."""
    keys = (key for table in tables for key, _ in flatten(session, table))
    fields = (split_field_name(session, key) for key in keys)
    return [*dict.fromkeys(name for _, name in filter(None, fields))]


def _spells(record: StepRecord, answer: frozenset[str], nodes: Collection[Pid]) -> bool:
    """Check whether an output has all words of an answer. With `nodes`, it must be theirs."""
    outputs = (output for pid, output in record.outputs if pid in nodes or not nodes)
    return any(answer <= list_words(event_text(output).lower()) for output in outputs)
