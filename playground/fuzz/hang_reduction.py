"""Shrinks a run into a dead end that further requests would end, and confirms it by replay.

Such a run has a *hang*: it misses a goal once its faults have stopped and it has settled. The hang
has the run up to both points, as `faulty` and `settled`. Whether it is a bug takes a search to
decide, so verdicts are cached, and each counts against the budget for shrinking.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import chain

from playground.core import Action
from playground.fuzz.finding import DEAD_END, PROOF_COST, SHRINK_STEPS, Finding, add_complaint
from playground.fuzz.runs.convergence import Hang
from playground.fuzz.runs.fuzzer import Fuzzer
from playground.fuzz.runs.hangs import find_acquittal, has_other_inputs, judge_hang
from playground.fuzz.runs.shrinker import Shrinker
from playground.model_checker.errors import SearchError, Stopped
from playground.model_checker.walks.tally import Failure
from playground.protocol import Property
from playground.search.counterexample import replay_actions
from playground.session.session import Session
from playground.session.verdicts import Blame


class HangReduction:
    """Shrinks a hang that is a bug. Every run that it keeps has been judged to be one."""

    def __init__(self, session: Session, fuzzer: Fuzzer, failure: Failure) -> None:
        self._session = session
        self._fuzzer = fuzzer
        self._failure = failure
        self._judged: dict[tuple[Action, ...], bool] = {}
        fuzzer.runner.steps = 0
        fuzzer.runner.poll = lambda: None
        shrinker = Shrinker(fuzzer, failure)
        shrinker.find_failing_prefix(failure.actions)
        # The replay must hang again, and `judge_hang` must find no reason why that is no bug.
        if shrinker.hang is None or judge_hang(fuzzer.plan, shrinker.hang):
            raise SearchError("a failing run cannot be repeated; a property is not deterministic")
        self._goal = shrinker.hang.goal
        self._best = shrinker.hang.settled

    def shrink(self, poll: Callable[[], None]) -> Iterator[int]:
        """Yield the length of the run, at first and whenever it has become simpler. Raises Stopped
        after SHRINK_STEPS, and whatever `poll` raises.

        The steps before the faults stop are shrunk first. Then those in which the run settles are
        added, and kept as far as the dead end needs them.
        """
        runner = self._fuzzer.runner

        def poll_within_budget() -> None:
            poll()
            if runner.steps > SHRINK_STEPS:
                raise Stopped

        runner.poll = poll_within_budget
        yield len(self._best)
        for hang in shrink_hang(self._fuzzer, self._failure, self._ends_dead):
            self._best = hang.settled
            yield len(self._best)
        whole = self._failure._replace(actions=self._best)
        for hang in shrink_hang(self._fuzzer, whole, self._is_dead_at_once):
            self._best = hang.faulty
            yield len(self._best)

    def _ends_dead(self, hang: Hang) -> bool:
        """Check that the run keeps to the workload, and is in a dead end once it has settled."""
        return not has_other_inputs(self._fuzzer.plan, hang) and self._is_bug(hang.settled)

    def _is_dead_at_once(self, hang: Hang) -> bool:
        """Check that it is in a dead end even before the steps in which it settles."""
        return self._ends_dead(hang) and self._is_bug(hang.faulty)

    def _is_bug(self, trace: tuple[Action, ...]) -> bool:
        if trace not in self._judged:
            self._fuzzer.runner.steps += PROOF_COST
            self._judged[trace] = find_acquittal(self._fuzzer.plan, self._goal, trace) is None
        return self._judged[trace]

    def confirm(self, minimal: bool) -> Finding:
        """Replay the simplest run so far. `minimal` says whether shrinking ran to its end."""
        self._fuzzer.runner.poll = lambda: None
        return _build_finding(self._session, self._goal, self._best, minimal)


def shrink_hang(fuzzer: Fuzzer, failure: Failure, accept: Callable[[Hang], bool]) -> Iterator[Hang]:
    """Yield the hang of a run, if it has one that is accepted, and then ever simpler ones."""
    shrinker = Shrinker(fuzzer, failure, accept_hang=accept)
    failing = shrinker.find_failing_prefix(failure.actions)
    if failing is None:
        return
    for _ in chain([failing], shrinker.shrink(failing)):
        assert shrinker.hang is not None
        yield shrinker.hang


def _build_finding(
    session: Session, goal: Property, trace: tuple[Action, ...], minimal: bool
) -> Finding:
    session = session.fork()
    first = session.state.step
    replay_actions(session, trace)
    breaches = [o.breach for o in session.state.outside if o.breach.assumption in goal.needs]
    return Finding(
        kind="dead_end",
        property=goal,
        why=add_complaint(goal, session.world, DEAD_END),
        blame=Blame.of(True, breaches, session.world.rules.given),
        first=first,
        minimal=minimal,
        session=session,
        actions=trace,
    )
