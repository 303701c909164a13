"""Shrinks a run that misses a goal, and confirms it by replay.

A hang fails only if it is judged to be a bug. A stall, in which further requests do not help
either, fails if the live schedule ends or repeats itself without the goal, even without a proof.

Shrinking has two passes. The first shrinks the steps before the faults stop. If the run settles in
a dead end, the second adds the steps in which it does, and keeps those that the dead end needs.
Every dead end is judged with the repairs, since a shorter run may merely wait for one of them.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import NamedTuple
from weakref import WeakKeyDictionary

from playground import values
from playground.checking.findings.counterexample import list_actions, replay_actions
from playground.checking.findings.ending import MAX_LIVE_STEPS, Ending, repair_in_vain
from playground.checking.findings.folding import ScriptLine
from playground.checking.findings.missing_inputs import blame_missing_input
from playground.checking.fuzz.finding import Finding, limit_shrinking
from playground.checking.fuzz.runs.convergence import Hang, MissedGoal, converge
from playground.checking.fuzz.runs.enough_inputs import has_further_inputs
from playground.checking.fuzz.runs.fuzzer import Fuzzer, StallKind
from playground.checking.fuzz.runs.hangs import find_acquittal
from playground.checking.fuzz.runs.shrinker import shrink_miss
from playground.checking.model_checker.errors import CoreMismatch, SearchError, Stopped
from playground.checking.model_checker.liveness.dead_ends import is_dead_end
from playground.checking.model_checker.liveness.judge import judge_run
from playground.checking.model_checker.random_runs.runner import Run
from playground.checking.model_checker.random_runs.tally import Failure
from playground.checking.model_checker.timekeeping import stop_if_overdue
from playground.core import Action
from playground.protocol import Clash, Property
from playground.session.session import Session
from playground.session.verdicts import Blame, is_guaranteed
from playground.text.english import format_count

Actions = tuple[Action, ...]

PROOF_COST = 500
"""The steps of the budget for shrinking that an attempt to prove a dead end is charged."""

DEAD_END = "the faults have stopped, and no order of messages and timeouts leads to it"


class HangReduction:
    """Shrinks a missed goal. It keeps either the simplest run into a dead end, or stalls."""

    def __init__(self, session: Session, fuzzer: Fuzzer, failure: Failure) -> None:
        self._session = session
        self._fuzzer = fuzzer
        self._failure = failure
        self._goal = session.protocol.property(failure.name)
        self._is_bug = cache(self._judge_bug)
        self._is_dead = cache(self._judge_stall)
        fuzzer.runner.steps = 0
        fuzzer.runner.poll = lambda: None
        hang = next(shrink_hang(fuzzer, failure, self._ends_in_bug), None)
        self._dead = hang.settled if hang else None
        self._stalls: list[MissedGoal] = []  # of ever simpler runs
        if hang is None and failure.kind == "liveness":
            first = next(self._shrink_stall(failure.actions, lambda _: True), None)
            self._stalls = [first] if first else []
        if not (hang or self._stalls):
            raise SearchError("a failing run cannot be repeated; a property is not deterministic")

    def shrink(self, poll: Callable[[], None]) -> Iterator[int]:
        """Yield the length of the run whenever it has become simpler. Raises Stopped when the
        budget for shrinking is spent, and whatever `poll` raises.
        """
        limit_shrinking(self._fuzzer.runner, poll)
        for actions in self._shrink_stalls() if self._stalls else self._shrink_bug():
            yield len(actions)

    def _shrink_bug(self) -> Iterator[Actions]:
        for hang in shrink_hang(self._fuzzer, self._failure, self._ends_in_bug):
            self._dead = hang.settled
            yield self._dead

        def is_dead_at_once(hang: Hang) -> bool:
            return self._ends_in_bug(hang) and self._is_bug(hang.faulty)

        whole = self._failure._replace(actions=self._dead or ())
        for hang in shrink_hang(self._fuzzer, whole, is_dead_at_once):
            self._dead = hang.faulty
            yield self._dead

    def _shrink_stalls(self) -> Iterator[Actions]:
        for stall in self._shrink_stall(self._failure.actions, lambda _: True):
            if stall != self._stalls[-1]:
                self._stalls.append(stall)
            yield stall.faulty
        live = _find_live_miss(self._session, self._stalls[-1], is_optional=True)
        if live is None or live.kind != "dead_end":
            return
        steps = range(self._session.state.step + 1, live.session.state.step + 1)
        whole = list_actions(live.session, steps)
        if not self._is_dead(whole, may_recover=False):
            return
        may_recover = self._is_dead(whole, may_recover=True)
        for stall in self._shrink_stall(whole, lambda s: self._is_dead(s.faulty, may_recover)):
            self._dead = stall.faulty
            yield self._dead

    def _shrink_stall(
        self, actions: Actions, accept: Callable[[MissedGoal], bool]
    ) -> Iterator[MissedGoal]:
        def find(run: Run) -> MissedGoal | None:
            stall = converge(run, self._fuzzer.limits).stall
            return stall if stall and stall.goal.name == self._goal.name and accept(stall) else None

        return shrink_miss(self._fuzzer, self._failure._replace(actions=actions), find)

    def _ends_in_bug(self, hang: Hang) -> bool:
        return hang.has_enough_inputs and self._is_bug(hang.settled)

    def _judge_bug(self, trace: Actions) -> bool:
        self._fuzzer.runner.steps += PROOF_COST
        return find_acquittal(self._fuzzer.plan, self._goal, trace) is None

    def _judge_stall(self, trace: Actions, may_recover: bool) -> bool:
        """Check that no repair leads to the goal. A stall fails even if a recovery would."""
        self._fuzzer.runner.steps += PROOF_COST
        plan = self._fuzzer.plan
        end, past = plan.past.follow(plan.start, trace)
        if not may_recover:
            model = replace(end.rules.model, recovery=False)
            end = values.replace(end, rules=values.replace(end.rules, model=model))
        return judge_run(end, (), self._goal, past).outcome in ("dead_end", "turned_down")

    def confirm(self, minimal: bool) -> Finding:
        """Replay the simplest run so far. `minimal` says whether shrinking ran to its end."""
        self._fuzzer.runner.poll = lambda: None
        if self._dead is not None:
            return self._confirm_dead_end(self._dead, minimal)
        # The live schedule has missed the goal after the first stall. It may get past another.
        first, *simpler = self._stalls
        known = _live_misses.get(self._session, {}).get(first)
        if known is None:  # a worker has confirmed it, so the round that is shown is enough
            known = _find_live_miss(self._session, first._replace(requests=first.requests[:1]))
        if known is None:
            raise CoreMismatch(f"the run that missed {self._goal.name} cannot be replayed")
        is_slow = known.waited >= MAX_LIVE_STEPS
        for stall in reversed(simpler):
            is_simplest = stall is simpler[-1]
            with suppress(Stopped):
                if live := _find_live_miss(self._session, stall, is_slow or not is_simplest):
                    return self._confirm_live_run(stall, live, minimal and is_simplest)
        return self._confirm_live_run(first, known, minimal and not simpler)

    def _confirm_dead_end(self, actions: Actions, minimal: bool) -> Finding:
        dead = self._session.fork()
        replay_actions(dead, actions)
        ending = repair_in_vain(dead, self._goal, self._fuzzer.plan.inputs.workload)
        return self._build_finding(actions, ending.session, tuple(ending.lines), minimal)

    def _confirm_live_run(self, stall: MissedGoal, live: _LiveRun, minimal: bool) -> Finding:
        found = self._build_finding(stall.faulty, live.session, live.lines, minimal)
        if live.kind == "dead_end":
            return found
        wait = f"it is still missed {format_count(live.waited, 'event')} after the faults stopped"
        why = _add_complaint(self._goal, live.session, wait)
        blame = found.blame._replace(unproved=True)
        found = replace(found, kind="no_progress", why=why, blame=blame, wait=wait)
        return replace(found, is_out_of_events=live.waited >= MAX_LIVE_STEPS)

    def _build_finding(
        self, actions: Actions, end: Session, ending: tuple[ScriptLine, ...], minimal: bool
    ) -> Finding:
        goal = self._goal
        rules = end.world.rules
        breaches = [o.breach for o in end.state.outside if o.breach.assumption in goal.needs]
        cause = Blame.of(is_guaranteed(rules.model, goal), breaches, rules.given)
        return Finding(
            kind="dead_end",
            property=goal,
            why=_add_complaint(goal, end, DEAD_END),
            blame=blame_missing_input(cause, end, goal),
            first=self._session.state.step,
            minimal=minimal,
            session=end,
            ending=ending,
            varied=has_further_inputs(self._fuzzer.plan, actions),
            actions=actions,
        )


def shrink_hang(fuzzer: Fuzzer, failure: Failure, accept: Callable[[Hang], bool]) -> Iterator[Hang]:
    """Yield the hang of a run, if it has one that is accepted, and then ever simpler ones."""

    def find(run: Run) -> Hang | None:
        hang = converge(run, fuzzer.limits, retry=False).find_hang(failure.name)
        return hang if hang and accept(hang) else None

    return shrink_miss(fuzzer, failure, find)


def confirm_stall(session: Session, stall: MissedGoal) -> StallKind | None:
    """Check whether the live schedule also misses the goal, and whether it ends in a dead end. The
    fuzzer's own check fires timers at random, and may starve a correct protocol.

    Raises Stopped at the deadline, which leaves the run unfinished like any other.
    """
    live = _find_live_miss(session, stall, is_optional=True)
    return live.kind if live else None


class _LiveRun(NamedTuple):
    """A live run that has missed its goal, for the last `waited` steps."""

    session: Session
    lines: tuple[ScriptLine, ...]
    waited: int
    kind: StallKind


_live_misses = WeakKeyDictionary[Session, dict[MissedGoal, _LiveRun]]()
"""The confirmed stalls of each campaign's start. A live run may take seconds, which a campaign that
has reached its deadline must not spend again."""


def _find_live_miss(
    start: Session, stall: MissedGoal, is_optional: bool = False
) -> _LiveRun | None:
    known = _live_misses.setdefault(start, {})
    if stall not in known and (live := _run_live(start, stall, is_optional)):
        known[stall] = live
    return known.get(stall)


def _run_live(start: Session, stall: MissedGoal, is_optional: bool) -> _LiveRun | None:
    """Replay a stall with the live schedule, and return the run if it misses the goal.

    The session settles once, and again after each of the stall's rounds of new requests. Reaching
    the goal after any round counts. Reaching it before them counts only if there are no rounds,
    since a system may have answered all old requests and yet be unable to serve a new one. The run
    that is returned ends with the first round; the others rule out that a request was merely lost.
    """
    if is_optional:
        stop_if_overdue()
    session = start.fork()
    replay_actions(session, stall.faulty)
    ending = Ending(session, stall.goal, is_optional)
    since = session.state.step
    reached = ending.advance()
    if reached:
        since = session.state.step
    if stall.requests:
        reached = ending.advance(stall.requests[0])
    shown = session.fork()
    lines = tuple(ending.lines)
    if reached or any(map(ending.advance, stall.requests[1:])):
        return None
    # A crash bound may depend on the state, so even these steps without faults can exceed it.
    breached = {o.breach.assumption for o in session.state.outside if o.step > start.state.step}
    if "crash bound" in breached & stall.goal.needs:
        return None
    kind: StallKind = "dead_end" if is_dead_end(shown.world, stall.goal) else "no_progress"
    return _LiveRun(shown, lines, shown.state.step - since, kind)


def _add_complaint(goal: Property, end: Session, why: str) -> str:
    """Put the goal's own explanation, if it gives one, before another."""
    verdict = goal(end.world)
    return f"{verdict}; {why}" if isinstance(verdict, Clash) else why
