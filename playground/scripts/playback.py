"""Playback of a scenario's script: one step after the other, each followed by its expectations."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import takewhile
from typing import Any, NamedTuple
from warnings import warn_explicit

from playground.catalog import catalog
from playground.catalog.scenario import Question, Scenario, ScenarioFile, ScenarioStep
from playground.core import CannotStep
from playground.scripts.expectations import (
    Expectation,
    check,
    compare,
    flat,
    further_violations,
    surprises,
)
from playground.scripts.fields import node_and_field
from playground.scripts.proof import proof
from playground.session.branch import Branch
from playground.session.long_run import Cancelled, LongTask, Parts, carry_out, steps_of
from playground.session.session import Session
from playground.text import commands as c
from playground.text.errors import BadInput, Place
from playground.text.grammar import parse
from playground.values import replace

WATCHED = 500
"""Steps of the session, for one of the script, that are taken twice to see whether they come to the
same."""


class Played(NamedTuple):
    """A step of the script that was carried out: the numbers of the session's steps that it took,
    and its expectations."""

    number: int
    step: ScenarioStep
    taken: range
    expectations: list[Expectation]


class Taken(NamedTuple):
    """The commands of a step of the script, which counts from 0; `first` is the session's step that
    they began with, and `earliest` is less than that if they went back."""

    number: int
    first: int
    earliest: int


class _Mark(NamedTuple):
    """Where a step of the script ended, and after which step of the session it began."""

    branch: Branch
    step: int
    first: int


class Playback:
    """A scenario on its session.  The place in the script follows the session's history: after an
    undo, the steps of the script that were undone come again."""

    def __init__(self, file: ScenarioFile, seed: int | None = None) -> None:
        self.file = file
        self.scenario: Scenario = file.scenario
        self._seed = seed
        self._marks: list[_Mark] = []
        try:
            protocol = catalog.load(self.scenario.protocol, file.path.parent)
        except BadInput as error:
            raise error.at(file.place("protocol")) from None
        try:
            nodes = protocol.setup(self.scenario.setup)
            model = self.scenario.model.over(protocol.model(nodes))
            self.session = Session(protocol, self.scenario.setup, model)
        except BadInput as error:
            raise error.at(self._setup_place(error)) from None
        if self.scenario.start > self.total:
            raise BadInput(f"the script has only {self.total} steps").at(file.place("start"))
        self._commands = [self._parsed(i, step) for i, step in enumerate(self.scenario.step)]
        self._check_names()

    @property
    def total(self) -> int:
        """How many steps the script has."""
        return len(self.scenario.step)

    @property
    def done(self) -> int:
        """How many of them have been carried out on the line where the session is.  One of them may
        have undone some before it."""
        history = self.session.history
        for number in range(len(self._marks), 0, -1):
            branch, step, _ = self._marks[number - 1]
            if step <= history.step and history.branch.owner(step) is branch:
                return number
        return 0

    @property
    def began(self) -> int:
        """The session's step after which what was done last began: the last one before this moment
        with which a step of the script ended, or 0."""
        here = self.session.history.step
        return max((step for step in self._ends if step < here), default=0)

    @property
    def before(self) -> int:
        """The session's step to which going back in the script leads: where the present step of the
        script ended, if more was done since, or else the one before it.  That is this moment, if
        the present step does nothing but tell or ask something."""
        here = self.session.history.step
        *earlier, last = 0, *self._ends
        return last if last < here or not earlier else earlier[-1]

    @property
    def _ends(self) -> list[int]:
        """The session's step with which each step of the script ended that is done."""
        return [mark.step for mark in self._marks[: self.done]]

    @property
    def _undone(self) -> _Mark | None:
        """The next step of the script, if a part of it is done, and the rest was undone."""
        history = self.session.history
        for mark in self._marks[self.done : self.done + 1]:
            if mark.first < history.step and history.branch.owner(mark.step) is mark.branch:
                return mark
        return None

    @property
    def left(self) -> int | None:
        """The session's step after which something else was done than the script says; None if all
        that was done is the script's."""
        end = 0
        for mark in self._marks[: self.done]:
            if mark.first != end:
                return end
            end = mark.step
        return end if end < self.session.history.step and self._undone is None else None

    @property
    def passed(self) -> bool:
        """Was anything done since the present step of the script?"""
        return (0, *self._ends)[-1] < self.session.history.step

    @property
    def told(self) -> list[tuple[range, ScenarioStep]]:
        """The steps of the script that are done, each with the session's steps that it took."""
        done = zip(self._marks[: self.done], self.scenario.step, strict=False)
        return [(range(mark.first + 1, mark.step + 1), step) for mark, step in done]

    def next(self) -> Played:
        """Carry out the next step of the script.  Raises BadInput, with the place in the file; what
        came before the bad line in the step stays done."""
        return self.finish(self.begin())

    def begin(self) -> LongTask[Taken]:
        """The commands of the next step, to be carried out before `finish`.  What was undone of it
        is done again."""
        number = self.done
        if number >= self.total:
            raise BadInput("the script is over")
        undone = self._undone
        commands = [c.GoToCommand(str(undone.step))] if undone else self._commands[number]
        total = sum(map(steps_of, commands))
        return LongTask(f"step {number + 1} of the script", total, self._take(number, commands))

    def _take(self, number: int, commands: Sequence[c.Command]) -> Parts[Taken]:
        """Those before a command that can't be done are done."""

        def refused(i: int, error: BadInput) -> None:
            raise error.at(self.file.place("step", number, "do", i)) from error

        first = earliest = self.session.state.step + 1
        for done in (parts := carry_out(self.session, commands, refused)):
            earliest = min(earliest, self.session.state.step + 1)
            try:
                yield done
            except Cancelled as stop:  # a long run records how far it got
                parts.throw(stop)
        return Taken(number, first, earliest)

    def finish(self, begun: LongTask[Taken]) -> Played:
        """That was the next step of the script, or is when this returns.  Raises BadInput."""
        number, steps = self._complete(begun)
        step = self.scenario.step[number]
        expected = self._compared(number + 1, step.expect, "step", number, "expect")
        return Played(number + 1, step, steps, expected)

    def skip(self) -> None:
        """Carry out the next step, but do not check what it expects.  Raises BadInput."""
        self._complete(self.begin())

    def _complete(self, begun: LongTask[Taken]) -> tuple[int, range]:
        """Returns the index of that step in the script, and the session's steps that it took."""
        taken = begun.finish()
        assert taken is not None, "a step that was stopped is not done"
        number = taken.number
        self._ended(number, self._mark(taken.first - 1))
        self.proof(number + 1)
        steps = range(taken.earliest, self.session.history.step + 1)
        self._warn_of_chance(number, steps)
        return number, steps

    def _warn_of_chance(self, number: int, taken: range) -> None:
        """Warns if the same steps, taken again, come to something else: then undo, saved runs and
        seeds lead astray."""
        history = self.session.history
        if not 0 < len(taken) <= WATCHED:
            return
        with suppress(CannotStep):  # such as a message that was not sent this time
            *_, (_, again) = history.skim(taken[0], taken[-1])
            if again.state.world == history.state.world:
                return
        from playground.search.packed.behaviour import two_faced

        walks = (history.walk(taken[0], taken[-1]) for _ in range(2))
        for (_, one), (_, other) in zip(*walks, strict=True):
            for a, b in zip(one.step.node_steps, other.step.node_steps, strict=False):
                if (a.after, list(a.effects)) != (b.after, list(b.effects)):
                    place = self.file.place("step", number, "do")
                    said = two_faced(a.pid, a.before, a.event)
                    warn_explicit(said, UserWarning, place.file, place.line or 1)
                    return

    def proof(self, number: int) -> int | None:
        """The session's step that shows the answer to what the script asks in its step `number`,
        which is done; None if it names none.  Raises BadInput if there is no such step."""
        asked = self.scenario.step[number - 1].ask
        if asked is None or not asked.proof:
            return None
        step = proof(self.session, asked.proof, self._marks[number - 1].step)
        if step is None:
            place = self.file.place("step", number - 1, "ask", "proof")
            raise BadInput(f"no step up to here did {asked.proof!r}, so it proves nothing", place)
        return step

    @property
    def first(self) -> int:
        """The session's step after which the present step of the script began."""
        return self._marks[self.done - 1].first if self.done else 0

    def mark(self, done: int, first: int) -> None:
        """The first `done` steps of the script, and no more, lead to the present moment; the last
        of them began after the session's step `first`."""
        self._marks = [*self._marks[: max(done - 1, 0)], self._mark(first)][:done]

    def unmark(self) -> None:
        """The present step of the script was not done."""
        del self._marks[self.done - 1 :]

    def _ended(self, number: int, here: _Mark) -> None:
        """So did this step of the script.  If it ended here before, what followed can be redone."""
        later = self._marks[number:]
        if later and later[0][:2] == here[:2]:
            here, *later = later
            self._marks[number:] = [here, *takewhile(lambda mark: mark.step > here.step, later)]
        else:
            self._marks[number:] = [here]

    def _mark(self, first: int) -> _Mark:
        """The present moment, as the end of what began after the step `first`."""
        history = self.session.history
        return _Mark(history.branch.owner(history.step), history.step, first)

    def play(self, until: int | None = None) -> Iterator[Played]:
        """The steps that are left, up to the one with the number `until`."""
        while self.done < min(self.total, self.total if until is None else until):
            yield self.next()

    def end(self) -> list[Expectation]:
        """What the scenario says of its end, compared with the present moment; and that nothing
        breaks without an excuse, unless it says so."""
        return [*self._compared(0, self.scenario.end, "end"), *self.surprises()]

    def surprises(self) -> list[Expectation]:
        """Return the bugs of a scenario that expects no violation."""
        return surprises(self.session, self._tables)

    def warnings(self) -> list[str]:
        """Describe the bugs besides the violations that the scenario expects."""
        return further_violations(self.session, self._tables)

    @property
    def _tables(self) -> list[dict[str, Any]]:
        return [self.scenario.end, *(step.expect for step in self.scenario.step)]

    def _compared(self, step: int, table: dict[str, Any], *keys: str | int) -> list[Expectation]:
        found = []
        for what, expected in flat(self.session, table):
            try:
                found += compare(self.session, step, what, expected)
            except BadInput as error:
                raise error.at(self._place(what, *keys)) from None
        return found

    def _place(self, what: str, *keys: str | int) -> Place:
        """Where an expectation stands, its key in quotes or not."""
        place = self.file.place(*keys, what)
        return (
            place if place != self.file.place(*keys) else self.file.place(*keys, *what.split("."))
        )

    def _parsed(self, number: int, step: ScenarioStep) -> list[c.Command]:
        parsed = []
        for i, line in enumerate(step.do):
            try:
                command = parse(line)
            except BadInput as error:
                raise error.at(self.file.place("step", number, "do", i)) from None
            if (
                isinstance(command, c.RunCommand)
                and command.policy == "random"
                and self._seed is not None
            ):
                command = replace(command, seed=self._seed)
            parsed.append(command)
        return parsed

    def _check_names(self) -> None:
        """Everything that is named must be known, also where a run will not come to it."""
        for number, step in enumerate(self.scenario.step):
            for i, command in enumerate(self._commands[number]):
                try:
                    self.session.resolver.check(command)
                except BadInput as error:
                    raise error.at(self.file.place("step", number, "do", i)) from None
            self._check_expected(step.expect, "step", number, "expect")
            if step.ask and step.ask.answer not in step.ask.choices:
                place = self.file.place("step", number, "ask", "answer")
                raise BadInput(f"the answer {step.ask.answer!r} is not one of the choices", place)
            self._check_proof(number, step.ask)
        self._check_expected(self.scenario.end, "end")

    def _check_proof(self, number: int, asked: Question | None) -> None:
        if asked is not None and asked.proof:
            try:
                self.session.resolver.check(parse(asked.proof))
            except BadInput as error:
                raise error.at(self.file.place("step", number, "ask", "proof")) from None

    @cached_property
    def _liars(self) -> set[str]:
        """The nodes that the script gives a traitor's strategy."""
        commands = (each for step in self._commands for each in step)
        return {e.pid for e in commands if isinstance(e, c.CorruptCommand) and e.strategy}

    def _check_expected(self, table: dict[str, Any], *keys: str | int) -> None:
        """But for what a traitor remembers: its strategy may have fields that its role has not."""
        for what, expected in flat(self.session, table):
            about = node_and_field(self.session, what)
            if about is not None and about[0] in self._liars:
                continue
            try:
                check(self.session, what, expected)
            except BadInput as error:
                raise error.at(self._place(what, *keys)) from None

    def _setup_place(self, error: BadInput) -> Place:
        if error.sentence.startswith("model."):
            return self.file.place(*error.sentence.partition(":")[0].split("."))
        for name in self.scenario.setup:
            if f"{name!r}" in error.sentence or f"argument {name}:" in error.sentence:
                return self.file.place("setup", name)
        return self.file.place("setup")
