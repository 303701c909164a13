"""Challenges: a goal, the allowed faults, and the check whether a run solves them.

The goal is a search command, such as `search agreement crashes=0 forgeries=2`. It defines both the
solution and the fault budget, and running it finds the par. If the challenge asks whether the goal
is possible, the same search decides that (see `decidable`).

The command's verb says what a run must do: `search` violates a property, `reach` attains a liveness
goal, and `way` makes a condition true. No run is graded against `show`.

A move is an event at a node: a delivery, a timeout, a crash or a recovery. Forging or duplicating a
message is not a move, but delivering it is. Searches count the same way.
"""

import dataclasses
import sys
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property
from itertools import islice
from typing import NamedTuple

from playground.catalog.scenario import Challenge, ScenarioFile
from playground.checking.findings.counterexample import replay_actions
from playground.checking.model_checker.result import Result
from playground.checking.search.option_table import BUDGETS
from playground.checking.search.request import (
    Limits,
    default_limits,
    format_limit,
    read,
    run_request,
)
from playground.core import Ask, Envelope, World
from playground.core.assumptions import count_late, may_be_unsent
from playground.core.enabled import next_inputs
from playground.core.step import is_at_start
from playground.notation.commands import Command, RunCommand
from playground.notation.grammar import parse
from playground.session.long_run import run_in_slices
from playground.session.playback.conditions import read as read_condition
from playground.session.playback.playback import Playback
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import CrashInStep
from playground.session.verbs import StepVerb
from playground.teaching.grading.budgets import (
    LIMIT_NOUNS,
    check_budgets,
    find_unfunded_verbs,
    spell_step,
)
from playground.teaching.grading.counting import count_moves, find_report, find_unsent
from playground.teaching.grading.decidable import list_gaps, require_complete, require_decidable
from playground.teaching.grading.goal_text import describe_goal, describe_missing
from playground.teaching.grading.own_inputs import InputRule
from playground.text.errors import BadInput, locate_errors
from playground.text.verdict import STUCK
from playground.values import Map, replace

BUDGETED_ASSUMPTIONS = {
    "reliable links",
    "no duplication",
    "crash bound",
    "crash-stop",
    "byzantine bound",
}
"""The assumptions that a solution may violate, as long as it stays within the fault budget."""

OTHER_START = "it does not start from the challenge's initial state"


class Grade(NamedTuple):
    """The grade of a run. `wrong` says why it is not a solution, or is "". A run may have `reached`
    the goal with faults that are not allowed. An `unfinished` one has only not reached it yet.
    """

    moves: int
    par: int | None
    wrong: str = ""
    reached: bool = False
    unfinished: bool = False

    @property
    def breaks_rule(self) -> bool:
        """Whether the run would not count, even if it went on to reach the goal."""
        return bool(self.wrong) and not self.unfinished


class Task:
    """A loaded challenge. Raises BadInput if it is invalid.

    is_graded  False if it is only stated, as on a slide, for which its goal may also be `show`
    """

    def __init__(self, file: ScenarioFile, *, is_graded: bool = True) -> None:
        if file.scenario.challenge is None:
            raise BadInput(f"{file.path.name} is not a challenge: it has no [challenge] table")
        self.file = file
        self.challenge: Challenge = file.scenario.challenge
        begun = _open_session(file)
        self._begun = begun
        """A session after the challenge's own script."""
        self.start = begun.state
        """The state from which a solution starts. The steps up to it are not graded."""
        self._property = begun.protocol.property
        with locate_errors(file.place, "challenge", "goal"):
            self.request = read(begun, self.challenge.goal, stored=True)
            if self.request.verb == "fuzz":
                raise BadInput("fuzz is not a goal; use search, reach or way")
            if self.request.verb == "show" and is_graded:
                raise BadInput("a run can't be graded against show; state the situation with way")
            if self.request.verb == "way":
                read_condition(begun, self.request.what).refuse_texts()
        # The budgets by option name, such as "crashes". None means unlimited.
        self.limits = default_limits(begun, self.request) | self.request.given
        if begun.world.time is not None and "timers" not in self.limits:
            self.limits |= {"timers": None}  # as in the search; an early one is outside the model
        self.input_rules: list[InputRule] = []
        for at, entry in enumerate(self.challenge.inputs):
            with locate_errors(file.place, "challenge", "inputs", at):
                self.input_rules.append(InputRule(begun, entry))
        self._check_question()

    def _check_question(self) -> None:
        """Raise BadInput for a mistake in the keys that ask whether the goal is possible."""
        file = self.file
        if file.scenario.impossible:
            sentence = "this is a solution's claim; a challenge has impossible under [challenge]"
            raise BadInput(sentence, file.place("impossible"))
        if self.challenge.feedback and not self.challenge.stated_answer:
            sentence = "feedback needs the answer; write impossible = true or false, or remove it"
            raise BadInput(sentence, file.place("challenge", "feedback"))
        if self.challenge.asks_if_possible:
            with locate_errors(file.place, "challenge", "goal"):
                require_decidable(self._begun, self.challenge, self.request, self.limits)

    @property
    def goal(self) -> str:
        """The goal in words, such as "violate Agreement"."""
        return describe_goal(self._begun, self.request)

    def find_missing(self, session: Session) -> str:
        """Say which part of the goal does not hold in a session that has not reached it."""
        return describe_missing(session, self.request)

    @property
    def means(self) -> str:
        """The allowed moves, faults and inputs, with their limits, in words."""
        model = self.start.world.rules.model
        moves = ["FIFO deliveries" if "fifo" in model.links else "deliveries"]
        if model.timing == "rounds":
            moves.append("ticks")
        moves += map(self._describe_limit, self.list_budgets())
        means = f"{', '.join(moves)}; {self._describe_inputs()}"
        return f"{means}; no old messages" if self.forbids_old_messages else means

    @property
    def forbids_old_messages(self) -> bool:
        """Whether the answer assumes that no old message is still in flight.

        That matters if the scenario sets its nodes' fields directly (`rules.given`), since such a
        state has a past that the run does not contain.
        """
        return self.challenge.asks_if_possible and self.start.world.rules.given

    def list_budgets(self) -> list[str]:
        """Return the names of the limits that allow something."""
        names = (option.screen_name for option in BUDGETS)
        nonzero = [name for name in names if self.limits.get(name, 0) != 0]  # None is unlimited
        can_recover = self.limits["crashes"] or self.start.world.down
        return [name for name in nonzero if can_recover or name != "recoveries"]

    def _describe_limit(self, name: str) -> str:
        limit = self.limits[name]
        if name == "timers" and limit is None and self.start.world.time is not None:
            return "due timers"
        return f"{LIMIT_NOUNS.get(name, name)} {format_limit(limit)}"

    def find_forbidden(self, world: World, selected: Envelope | None) -> frozenset[StepVerb]:
        """Return the commands that no solution may use in this world, on the selected message."""
        verbs = find_unfunded_verbs(self.limits) | {StepVerb.CUT}
        if not (self.input_rules or self.start.world.programs):
            verbs.add(StepVerb.ASK)
        if world.corrupt:  # a traitor may change its strategy
            verbs.discard(StepVerb.CORRUPT)
        if selected is not None and (
            selected.src in world.corrupt or may_be_unsent(world, selected)
        ):  # the loss is part of its sender's fault
            verbs.discard(StepVerb.DROP)
        if count_late(world):  # the round's messages must arrive first
            verbs.add(StepVerb.TICK)
        return frozenset(verbs)

    def suggest_input(self, session: Session) -> Ask | None:
        """Return an allowed input, if possible one that the run has not had."""
        given = {(request.pid, request.input) for request in session.state.requests}
        allowed = [ask for rule in self.input_rules for ask in islice(rule.examples(), 1)]
        return min(allowed, key=lambda ask: (ask.pid, ask.input) in given, default=None)

    def _describe_inputs(self) -> str:
        waiting = [
            f"{pid} {' then '.join(type(each).__name__ for each in program.inputs)}"
            for pid, program in self.start.world.programs.items()
        ]
        allowed = [*(f"{each} (in turn)" for each in waiting), *map(str, self.input_rules)]
        return f"inputs {', '.join(allowed)}" if allowed else "no inputs"

    def grade(self, lines: Sequence[str], max_steps: int = sys.maxsize) -> Grade:
        """Replay lines from the initial state until they reach the goal; the rest is ignored.

        Raises BadInput if they take more than `max_steps` steps after the challenge's own.
        """
        session = _open_session(self.file, script=False)
        step_limit = self.start.step + max_steps
        try:
            for line in lines:
                if (
                    self._execute_until_goal(session, line, step_limit)
                    or session.state.step > step_limit
                ):
                    break
        except BadInput as error:
            return Grade(0, self.challenge.par, f"it can't be replayed: {error.sentence}")
        if session.state.step > step_limit:
            raise BadInput(f"over the limit of {max_steps:,} events (--steps)")
        return self.grade_session(session)

    def list_own_lines(self, lines: Sequence[str]) -> list[str]:
        """Return a run's commands after those of the challenge's script. Raises BadInput."""
        session = _open_session(self.file, script=False)
        for line in lines:
            session.execute(line)
        first = self.start.step
        if session.state.step <= first:
            return []
        if session.history.at(first).world != self.start.world:
            raise BadInput(OTHER_START)
        return script_lines(session, range(first + 1, session.state.step + 1))

    def _execute_until_goal(self, session: Session, line: str, step_limit: int) -> bool:
        """Execute a line, and return whether it has reached the goal. If so, leave the session at
        the step that did.

        A `run` stops one step after `step_limit`, so the caller sees that it took too many.
        """
        checked = session.state.step  # the goal has been looked for up to this step
        for _ in _execute_in_slices(session, parse(line), most_steps=step_limit + 1 - checked):
            # A solution begins with the challenge's own script, in which the goal does not count.
            since = max(checked, self.start.step)
            if session.state.step > since:  # false within the challenge's script, and after an undo
                reached = self._scan_states(session, since)
                if reached is not None:
                    session.history.go(max(reached, self.start.step))
                    return True
            checked = session.state.step
        # Being stuck can't be seen in a single state, so it is checked only at the end of the line.
        return self.start.step < checked <= step_limit and self._is_stuck(session)

    def grade_session(self, session: Session) -> Grade:
        """Grade the run that led to a session's current state."""
        first = self.start.step
        par = self.challenge.par
        if session.state.step < first or session.history.at(first).world != self.start.world:
            return Grade(0, par, OTHER_START)
        reached = self._find_goal_step(session)
        if reached is not None and reached <= first:
            return Grade(0, par, "the goal already holds before the first move", reached=True)
        last = session.state.step if reached is None else reached
        # In rounds, a crashed node's lost messages are part of its crash. If the challenge has a
        # budget of drops, they count as ordinary drops instead.
        # `unsent` maps the step of each such drop to the crashed node.
        unsent = {} if self.limits["drops"] else find_unsent(session, first, last)
        moves = count_moves(session, first, last, unsent_by=unsent.values())
        wrong = next(self._list_objections(session, last, unsent), "")
        if reached is None and not wrong:
            missing = self.find_missing(session)
            return Grade(moves, par, f"the goal is not reached: {missing}", unfinished=True)
        return Grade(moves, par, wrong, reached is not None)

    def prove(self) -> Grade | None:
        """Search for a shortest solution and return its grade, or None if the search finds none.

        If the challenge asks whether there is one, None means that there is none: a search that
        stops at a limit raises BadInput.
        """
        result, grade = self.search(Map())
        if grade is None and self.challenge.asks_if_possible:
            require_complete(result)
        return grade

    def search(self, limits: Limits, proof_work: int | None = None) -> tuple[Result, Grade | None]:
        """Search for a solution, and grade it if there is one. `limits` replace the goal's."""
        session = _open_session(self.file)
        asks = [ask for rule in self.input_rules for ask in rule.examples()]
        request = dataclasses.replace(self.request, given=self.request.given | limits)
        if self.challenge.asks_if_possible and request.verb == "search":
            # Unless it is named, a property that the model does not promise ends no search.
            named = " ".join(sorted(self._goal_properties(session)))
            request = dataclasses.replace(request, what=named)
        found = run_request(session, request, asks, proof_work=proof_work)
        if found.result.violation is None:
            return found.result, None
        replay_actions(session, found.actions)
        return found.result, self.grade_session(session)

    @cached_property
    def is_search_exhaustive(self) -> bool:
        """Whether the search tries every kind of move that a student may make."""
        return not list_gaps(self._begun, self.challenge, self.request, self.limits)

    def proves_par(self, result: Result) -> bool:
        """Check that no student can beat the solution which a search has found."""
        is_breadth_first = result.violation and result.violation.minimal in ("shortest", "short")
        # A student's first crash may interrupt the script's last event, or a node's start. The
        # search never does the first, and tries the second only if it finds no other solution.
        may_interrupt = self.start.step or is_at_start(self.start.world)
        may_crash_earlier = self.limits["crashes"] and may_interrupt
        return bool(self.is_search_exhaustive and is_breadth_first and not may_crash_earlier)

    def _find_goal_step(self, session: Session) -> int | None:
        """Return the step at which the run reached the goal, or None: the first whose state meets
        it, or else the current one if the goal is to get stuck and the run is.
        """
        reached = self._scan_states(session, self.start.step)
        return session.state.step if reached is None and self._is_stuck(session) else reached

    def _scan_states(self, session: Session, since: int) -> int | None:
        """Return the first step whose state meets the challenge's goal, or None.

        For `way` and `reach`, the states from `since` on are tested. The session has recorded the
        step of each violation, so for `search` the result may lie before `since`.

        Dead ends and livelocks can't be seen in a single state; `_is_stuck` checks those.
        """
        states = _walk_states(session, since)
        if self.request.verb == "way":
            holds = read_condition(session, self.request.what).holds
            return next((state.step for state in states if holds(state)), None)
        names = self._goal_properties(session)
        if self.request.verb == "reach":
            return next((state.step for state in states if names <= set(state.goals)), None)
        return min((b.step for b in session.state.broken if b.property in names), default=None)

    def _is_stuck(self, session: Session) -> bool:
        """Check whether a liveness property named in the goal is blocked or livelocked."""
        if self.request.verb != "search":
            return False
        liveness = {p.name for p in session.properties if p.kind == "eventually"}
        names = liveness & self._goal_properties(session)
        return any(session.stored_verdicts()[name] in STUCK for name in names)

    def _goal_properties(self, session: Session) -> set[str]:
        """Return the names of the properties in the goal, or else of all safety properties."""
        named = {self._property(name).name for name in self.request.what.split()}
        return named or {p.name for p in session.properties if p.kind != "eventually"}

    def _list_objections(
        self, session: Session, last: int, unsent: Collection[int]
    ) -> Iterator[str]:
        """Yield the reasons why the run up to step `last` does not count. A grade has the first."""
        if self._exceeds_horizon(session, last):
            yield f"it takes longer than the {self.limits['horizon']} time units that are allowed"
        yield from self._check_inputs(session, last)
        yield from check_budgets(session, self.limits, self.start.step, last, unsent)
        yield from self._check_rules(session, last)

    def _exceeds_horizon(self, session: Session, last: int) -> bool:
        """Check whether the run exceeded the time horizon, in models with clocks."""
        begun = self.start.world.time
        end = session.history.at(last).world.time
        horizon = self.limits.get("horizon")
        if begun is None or end is None or horizon is None:
            return False
        return bool(end.now - begun.now > horizon)

    def _check_inputs(self, session: Session, last: int) -> Iterator[str]:
        """Yield a reason for each input that the challenge neither scripts nor allows."""
        for step in range(self.start.step + 1, last + 1):
            action = session.history.action(step)
            is_input = isinstance(action, Ask) and find_report(action) is None
            if is_input and not self._may_ask(session, step):
                rule = f"this challenge allows {self._describe_inputs()}"
                yield f"additional inputs are not allowed: {spell_step(session, step)}; {rule}"

    def _may_ask(self, session: Session, step: int) -> bool:
        """Check whether a step submits allowed inputs, or the next one of a client's sequence."""
        ask = session.history.action(step)
        if ask in next_inputs(session.history.at(step - 1).world):
            return True
        return isinstance(ask, Ask) and all(
            any(rule.allows(ask.pid, each) for rule in self.input_rules)
            for each in (ask.input, *ask.then)
        )

    def _check_rules(self, session: Session, last: int) -> Iterator[str]:
        """Yield an error for each step that the rules of a challenge forbid.

        A solution may violate only the assumptions for which there are budgets. For example, it may
        not end a round before its messages arrive, and if there are traitors, only they may forge.
        """
        traitors = self.limits["traitors"] or self.start.world.corrupt
        # Without traitors, only an external attacker can forge, so a breach of "auth" is allowed.
        allowed = BUDGETED_ASSUMPTIONS if traitors else BUDGETED_ASSUMPTIONS | {"auth"}
        if self.challenge.asks_if_possible and last > self.start.step:
            first_move = session.history.action(self.start.step + 1)
            # The search that decides the question starts after that event, so it never tries this.
            if isinstance(first_move, CrashInStep):
                yield "its first crash interrupts the challenge's own last event"
        for outside in session.state.outside:
            breach = outside.breach
            if self.start.step < outside.step <= last and breach.assumption not in allowed:
                rule = f"breaks the assumption '{breach.assumption}'"
                yield f"event {outside.step} {rule}, so it is outside the model: {breach.what}"


def _open_session(file: ScenarioFile, script: bool = True) -> Session:
    """Return a new session of the challenge, after its script or before it."""
    playback = Playback(file, again=False)
    for _ in playback.play(None if script else 0):
        pass
    return playback.session


def _walk_states(session: Session, since: int) -> Iterator[State]:
    yield session.history.at(since)
    for _, result in session.history.walk(since + 1, session.state.step):
        yield result.state


def _execute_in_slices(session: Session, command: Command, most_steps: int) -> Iterator[None]:
    """Execute a command, and yield when it is done. A `run` also yields after each of its slices,
    so that it need not go on long after it has reached the goal.
    """
    if isinstance(command, RunCommand):
        for _ in run_in_slices(session, replace(command, steps=min(command.steps, most_steps))):
            yield
    else:
        session.do(command)
    yield
