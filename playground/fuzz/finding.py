"""Shrinks a failure, and confirms it by replay in a session, which steps by `core.step` alone.

The fuzzer's runs use a faster engine, so nothing is reported until a session has shown the same
failure. A *stall* is a goal that a run misses although its faults have stopped and its clients have
asked again. It is reported as a dead end if an exhaustive search finds no way to the goal, and
otherwise as a lack of progress. The *live schedule* is the fair order of steps, without faults,
that a session takes on `run live`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property, reduce
from itertools import chain
from typing import Literal

from playground.catalog.program_names import is_program
from playground.core import Action, CannotStep, FaultAction, World, step
from playground.fuzz.liveness import LiveLine, run_live
from playground.fuzz.runs.convergence import Stall
from playground.fuzz.runs.fuzzer import Fuzzer, StallKind
from playground.fuzz.runs.honest_run import find_honest_run
from playground.fuzz.runs.shrinker import Shrinker
from playground.model_checker.errors import CoreMismatch, SearchError, Stopped
from playground.model_checker.faults import Faults
from playground.model_checker.liveness.dead_ends import is_dead_end
from playground.model_checker.liveness.goals import find_dead_end
from playground.model_checker.result import Bounds
from playground.model_checker.timekeeping import is_overdue
from playground.model_checker.traces.causality import reorder
from playground.model_checker.walks.tally import Failure
from playground.protocol import Clash, Property
from playground.search import advice, verdicts
from playground.search.counterexample import narrate_steps, replay_actions
from playground.search.folding import Counterexample, ScriptLine, fold_run
from playground.session.session import Session
from playground.session.verdicts import FAILURES, Blame, blame, is_guaranteed
from playground.text.english import format_count, join_words
from playground.text.property_names import full_titles
from playground.text.verdict import Verdict

SHRINK_STEPS = 300_000
"""The step budget for shrinking a failure."""

SEARCH_STATES = 30_000
"""The limit of the search for a shorter run into a dead end."""

PROOF_COST = 500
"""The steps charged for an attempt to prove a dead end."""

DEAD_END = "the faults have stopped, and no order of messages and timeouts leads to it"


@dataclass(frozen=True)
class Finding:
    """A counterexample.

    kind       a violated safety property, or a stall with or without a proof that it is a dead end
    why        what is wrong, as a clause; `blame` says whether that is a bug
    first      the step of the session after which the run begins
    minimal    shrinking ran to its end
    session    a copy of the fuzzed session, at the end of the run
    ending     the commands after the faults have stopped
    varied     the failure follows inputs beyond the workload
    replayable false for a program that runs in real time, whose replay may differ
    doubt      why a replay has not confirmed it, which can only happen with a program
    timeline   the faults and operations of the timed run that it comes from
    sequel     the commands that confirmed a dead end, if the run is in it without them
    actions    a protocol's run as core actions, up to the end of the faults
    waited     for how many events after the faults a stall has missed its goal
    """

    kind: Literal["safety", "dead_end", "no_progress"]
    property: Property
    why: str
    blame: Blame
    first: int
    minimal: bool
    session: Session
    ending: tuple[ScriptLine, ...] = ()
    varied: bool = False
    replayable: bool = True
    doubt: str = ""
    timeline: tuple[str, ...] = ()
    sequel: tuple[str, ...] = ()
    actions: tuple[Action, ...] = ()
    waited: int = 0

    @cached_property
    def is_shown(self) -> bool:
        """Whether the steps of `session` end in the failure."""
        broken = (each.property for each in self.session.state.broken)
        return self.kind != "safety" or self.property.name in broken

    @cached_property
    def counterexample(self) -> Counterexample:
        """The run, folded and explained."""
        return self.fold(may_pad=True)

    @cached_property
    def trace(self) -> tuple[str, ...]:
        """The commands that reproduce the failure."""
        return self.counterexample.trace

    @cached_property
    def sentences(self) -> tuple[str, ...]:
        """The narration of each line of `trace`."""
        found = self.counterexample
        return tuple(
            line.summary or narrate_steps(found.session, line.steps)[0] for line in found.script
        )

    def fold(self, may_pad: bool) -> Counterexample:
        """Turn the steps into a script. If they do not show the failure, no property is named.

        With `may_pad`, a long run may gain steps that it does not need, if its script gets shorter.
        """
        if not self.is_shown:
            attempt = fold_run(self.session, self.first, None)
            return replace(attempt, script=(*attempt.script, *self.ending), ending=len(self.ending))
        return fold_run(self.session, self.first, self.property, self.ending, may_pad)

    @cached_property
    def verdict(self) -> Verdict:
        """A program's failure is a violation even if no replay confirms it: a real run has had it.
        A stall without a proof may only be slow, unless the session finds the goal stuck too.
        """
        if self.kind == "safety":
            return Verdict("violated", detail=self.why)
        shown = verdicts.DEAD_END
        if self.kind == "no_progress":
            shown = Verdict("unknown", detail=_describe_wait(self.waited))
        with suppress(Stopped):
            shown = verdicts.name_cause(shown, self.property, self.session)
        return verdicts.add_clash(shown, self.property(self.session.world))

    def headline(self, *, name_first: bool = True) -> str:
        return verdicts.format_failure(self.verdict, self.property, name_first=name_first)

    def assessment(self) -> str:
        """Return a sentence on whether the failure is a bug."""
        return self.blame.sentence()

    def hints(self) -> list[str]:
        """Return what an author can do if the protocol was never meant to handle this run."""
        hints = []
        if self.doubt:
            hints.append(self.describe_doubt())
        elif not self.replayable:
            hints.append("The program runs in real time, so a replay may turn out differently.")
        if self.kind != "safety":
            hints += self._name_violations()
        if self.varied:
            hints.append(advice.FURTHER_INPUTS)
        if self.blame.bug and not is_program(self.session.protocol.name):
            hints += advice.advise_on_recovery(self.session.world, self.actions)
            if self.kind != "safety":
                hints += advice.advise_on_waiting(self.session, self.property)
        return hints

    def describe_doubt(self) -> str:
        return f"A replay has not confirmed this. {self.doubt}"

    def _name_violations(self) -> Iterator[str]:
        """Name the safety violations of the run, which may explain a missed goal."""
        titles = full_titles(self.session.properties)
        broken = (titles[b.property] for b in self.session.state.broken if b.step > self.first)
        if violated := list(dict.fromkeys(broken)):
            yield f"The run also violates {join_words(violated)}."


def confirm_stall(session: Session, stall: Stall) -> StallKind | None:
    """Check whether the live schedule also misses the goal, and whether it ends in a dead end.
    Raises Stopped at the deadline, which leaves the run unfinished like any other.
    """
    first = session.state.step
    session = session.fork()
    replay_actions(session, stall.faulty)
    live = run_live(session, stall, is_optional=True)
    # A crash bound may depend on the state, so even these steps without faults can exceed it.
    breached = {each.breach.assumption for each in session.state.outside if each.step > first}
    # `live` is None if the goal was reached. A goal that needs an exceeded bound is not owed.
    if live is None or "crash bound" in breached & stall.goal.needs:
        return None
    return "dead_end" if is_dead_end(session.world, stall.goal) else "no_progress"


class ProtocolReduction:
    """Shrinks a protocol's failure, and then confirms it."""

    def __init__(self, session: Session, fuzzer: Fuzzer, failure: Failure) -> None:
        self._session = session
        self._fuzzer = fuzzer
        self._failure = failure
        self._shrinker = Shrinker(fuzzer, failure)
        fuzzer.runner.steps = 0
        fuzzer.runner.poll = lambda: None
        failing = self._shrinker.find_failing_prefix(failure.actions)
        if failing is None:
            raise SearchError("a failing run cannot be repeated; a property is not deterministic")
        self._best = failing
        self._raised = self._shrinker.raised
        self._stalls = [self._shrinker.stall]  # of ever simpler runs; None unless a goal is missed

    def shrink(self, poll: Callable[[], None]) -> Iterator[int]:
        """Yield the length of the run, at first and whenever it has become simpler. Raises Stopped
        after SHRINK_STEPS, and whatever `poll` raises.
        """
        runner = self._fuzzer.runner
        shrinker = self._shrinker

        def poll_within_budget() -> None:
            poll()
            if runner.steps > SHRINK_STEPS:
                raise Stopped

        runner.poll = poll_within_budget
        yield len(self._best)
        for simpler in shrinker.shrink(self._best):
            self._best = simpler
            self._raised = shrinker.raised
            self._stalls.append(shrinker.stall)
            yield len(simpler)
        if self._failure.kind == "liveness":
            yield from self._shrink_to_dead_end()
        elif self._failure.kind == "safety":
            yield from self._shrink_without_traitors(poll)

    def _shrink_without_traitors(self, poll: Callable[[], None]) -> Iterator[int]:
        """Prefer a run without traitors, if there is one, once it has been shrunk as well."""
        found = find_honest_run(self._fuzzer.plan, self._failure.name, self._best, poll)
        honest = found and self._shrinker.find_failing_prefix(found)
        if honest:
            ever_simpler = [honest, *self._shrinker.shrink(honest)]
            self._best = ever_simpler[-1]
            yield len(self._best)

    def _shrink_to_dead_end(self) -> Iterator[int]:
        """If the live schedule leads into a dead end, its steps are part of the cause. So add them
        to the run, and keep those that the dead end needs.
        """
        stall = self._stalls[-1]
        runner = self._fuzzer.runner
        if stall is None:
            return
        found = _build_stall_finding(self._session, stall, minimal=False)
        if found is None or found.kind != "dead_end" or not found.ending:
            return
        first_live_step = found.ending[0].steps.start
        live = found.session.history.skim(first_live_step, found.session.state.step)
        whole = (*stall.faulty, *(result.action for _, result in live if result.action))

        def is_dead(shorter: Stall) -> bool:
            runner.steps += PROOF_COST
            return is_dead_end(reduce(step, shorter.faulty, runner.start), shorter.goal)

        shrinker = Shrinker(self._fuzzer, self._failure._replace(actions=whole), is_dead)
        # Start from a search's shortest dead end if there is one, and otherwise from `whole`.
        searched = self._search_dead_end(stall)
        failing = shrinker.find_failing_prefix(searched) if searched else None
        if not failing:
            failing = shrinker.find_failing_prefix(whole)
        if failing:
            for simpler in chain([failing], shrinker.shrink(failing)):
                self._stalls.append(shrinker.stall)
                yield len(simpler)

    def _search_dead_end(self, stall: Stall) -> tuple[Action, ...]:
        """Return a shortest dead end of the workload alone, if the stall has needed no fault.
        Shrinking rarely finds it, as it cannot replace the run's other inputs by the workload's.
        """
        plan = self._fuzzer.plan
        has_faults = any(isinstance(action, FaultAction) for action in stall.faulty)
        if has_faults or plan.start.rules.model.timing != "async":
            return ()
        faults = Faults(extra=plan.inputs.workload)
        bounds = Bounds(SEARCH_STATES)
        with suppress(SearchError, CannotStep):
            result = find_dead_end(
                plan.start, stall.goal, faults, bounds, only_owed=True, single=True
            )
            return result.violation.trace if result.violation else ()
        return ()

    def confirm(self, minimal: bool) -> Finding:
        """Confirm the simplest run so far by replay. For an exception in a handler, raise Raised
        with that run. `minimal` says whether shrinking ran to its end.
        """
        runner = self._fuzzer.runner
        inputs = self._fuzzer.plan.inputs
        best = self._best
        runner.poll = lambda: None
        if self._raised is not None:
            raise self._raised
        name = self._failure.name
        if self._failure.kind == "safety":
            with suppress(CannotStep):  # on links with a capacity, another order may be impossible
                best = self._shrinker.find_failing_prefix(reorder(runner.start, best)) or best
            violation = _confirm_violation(self._session, name, best, minimal)
            return replace(violation, varied=inputs.is_exceeded_by(best), actions=best)
        # The live schedule confirmed the first stall; it may get past a shorter one.
        first = self._stalls[0]
        simplest = self._stalls[-1]
        for stall in filter(None, reversed(self._stalls)):
            if is_overdue() and stall is not simplest and stall is not first:
                continue
            shrunk = minimal and stall is simplest
            if found := _build_stall_finding(self._session, stall, shrunk, stall is first):
                varied = inputs.is_exceeded_by(stall.faulty)
                return replace(found, varied=varied, actions=stall.faulty)
        raise CoreMismatch(f"the run that missed {name} cannot be replayed")


def _confirm_violation(
    session: Session, name: str, actions: tuple[Action, ...], minimal: bool
) -> Finding:
    """Replay a run that violates this property. Raises SearchError if the replay does not."""
    session = session.fork()
    steps = replay_actions(session, actions)
    broken = next((b for b in session.state.broken if b.property == name), None)
    if broken is None:
        raise SearchError(
            f"{name} was violated in a run but not in its replay; is it deterministic?"
        )
    violated = session.protocol.property(name)
    cause = blame(session.state, violated, broken)
    return Finding("safety", violated, broken.why, cause, steps.start - 1, minimal, session)


def _build_stall_finding(
    session: Session, stall: Stall, minimal: bool, is_confirmed: bool = False
) -> Finding | None:
    """Replay a stall, or return None if the live schedule reaches its goal. If it `is_confirmed`,
    `confirm_stall` has tried it already.
    """
    session = session.fork()
    steps = replay_actions(session, stall.faulty)
    after_faults = session.fork()
    # `stall.requests` are rounds of new requests. A trial with all of them rules out that one was
    # merely lost. The counterexample then keeps only the first round, since it reads better.
    needs_trial = len(stall.requests) > 1 and not is_confirmed
    if needs_trial and run_live(session.fork(), stall) is None:
        return None
    live = run_live(session, stall._replace(requests=stall.requests[:1]))
    if live is None:
        return None
    goal = stall.goal
    rules = session.world.rules
    breaches = [o.breach for o in session.state.outside if o.breach.assumption in goal.needs]
    is_dead = is_dead_end(session.world, goal)
    ending = live.lines
    sequel = list[LiveLine]()
    was_dead_before = is_dead and is_dead_end(after_faults.world, goal)
    if was_dead_before and after_faults.verdicts()[goal.name] in FAILURES:
        # The faults alone lead into the dead end, so the counterexample can stop with them.
        session = after_faults
        ending = []
        sequel = live.lines
    blamed = Blame.of(is_guaranteed(rules.model, goal), breaches, rules.given)
    return Finding(
        kind="dead_end" if is_dead else "no_progress",
        property=goal,
        why=add_complaint(goal, session.world, DEAD_END if is_dead else _describe_wait(live.steps)),
        blame=blamed._replace(unproved=not is_dead),
        first=steps.start - 1,
        minimal=minimal,
        session=session,
        ending=tuple(number_lines(ending, steps.stop)),
        sequel=tuple(line.command for line in sequel),
        waited=live.steps,
    )


def _describe_wait(events: int) -> str:
    return f"it is still missed {format_count(events, 'event')} after the faults stopped"


def add_complaint(goal: Property, world: World, why: str) -> str:
    """Put the goal's own explanation, if it gives one, before another."""
    verdict = goal(world)
    return f"{verdict}; {why}" if isinstance(verdict, Clash) else why


def number_lines(lines: Iterable[LiveLine], first: int) -> Iterator[ScriptLine]:
    """Yield the lines of a live run that begins at this step, with the steps that each takes."""
    for line in lines:
        yield ScriptLine(line.command, range(first, first + line.steps), line.summary)
        first += line.steps
