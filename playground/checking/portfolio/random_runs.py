"""The fuzzer's part in a search: a short look beyond its bounds, or a time slice of `--auto`."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from math import inf
from typing import NamedTuple

from playground.checking.findings.lemmas import list_promises
from playground.checking.fuzz.campaign import Budget, OutOfTime, fuzz
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.planning import Scope
from playground.checking.fuzz.report import relay_progress
from playground.checking.fuzz.result import FuzzResult
from playground.checking.model_checker.result import Bound, Progress, Violation
from playground.checking.model_checker.timekeeping import limit_fixed_work
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.search.options import GIVEN_INPUTS, SearchOptions
from playground.protocol import Property
from playground.protocol.containment import is_accident
from playground.session.blame import blame
from playground.session.session import Session
from playground.session.state import BrokenProperty
from playground.text.errors import BadInput

LOOK_STEPS = 20_000
"""The steps after a search without bounds: a few seconds' worth. Unlike a number of seconds,
they give the same verdict on every machine.
"""

WORKLOAD_GOAL_SHARE = 0.5
VARIED_GOAL_SHARE = 0.2
"""The further steps for the goals, as shares of those: with the workload alone, and with varied
inputs. The former get more, since a run with other inputs may rightly wait for yet another.
"""

LOOK_NODES = 64
"""The size beyond which those steps are reduced in proportion, because each takes longer."""

AUTO_STEPS = 60_000
"""The steps in `--auto` if there is no time limit, or if the searches leave nothing to explore."""

LEMMA_STEPS = 3_000
"""The steps that look for a broken promise behind the violations of lemmas in a time slice."""


@dataclass(frozen=True)
class RandomRuns:
    """What the fuzzer has done.

    result        None if it has not come to an end
    finding       the violation that counts, if any
    obstacle      why it has not come to an end, as a clause
    is_late       time has ended it without a violation
    has_prefixes  its runs have continued those of a search, so `fuzz` would not repeat them
    """

    result: FuzzResult | None = None
    finding: Finding | None = None
    obstacle: str = ""
    is_interrupted: bool = False
    is_late: bool = False
    has_prefixes: bool = False

    @property
    def cut_by(self) -> Bound | None:
        """What has ended the runs before they had taken all their steps or found a violation."""
        if self.is_interrupted:
            return "interrupt"
        return "seconds" if self.is_late else None

    @property
    def has_checked_goals(self) -> bool:
        return bool(self.result and self.result.effort.liveness_checks)

    def extend(self, later: RandomRuns) -> RandomRuns:
        """Return the outcome of later runs, which check at least as much, with the whole effort."""
        if not (self.result and later.result):
            return replace(later, result=later.result or self.result)
        effort = self.result.effort + later.result.effort
        unexamined = tuple(dict.fromkeys([*self.result.unexamined, *later.result.unexamined]))
        noted = {note.property.name for note in later.result.goal_notes}
        left = tuple(name for name in unexamined if name not in noted)
        outside = self.result.outside or later.result.outside
        result = replace(later.result, effort=effort, unexamined=left, outside=outside)
        return replace(later, result=result)

    def list_broken_lemmas(self) -> list[Violation]:
        """Return the violations of lemmas by a change, in runs that stay inside the model."""
        if self.result is None or self.finding:
            return []
        session = self.result.session
        broken = (
            Violation.of(session.world, session.protocol.property(name), run, "long")
            for name, run in self.result.lemmas.items()
        )
        return [each for each in broken if not each.outside]


class RandomLook(NamedTuple):
    """A fixed amount of random runs after a plain search."""

    scope: Scope
    steps: int


def plan_looks(session: Session, options: SearchOptions) -> list[RandomLook]:
    """Return the runs for the safety properties and then those for the goals, as far as any are
    left to check. Each has steps of its own, so long runs that miss a goal cannot hide a violation.
    """
    is_named = bool(options.properties)
    due = [p for p in options.select_properties(session) if _is_due(session, p, is_named)]
    safety = tuple(p.name for p in due if p.kind != "eventually")
    scope = replace(choose_scope(session, options), reboots=False)
    steps = LOOK_STEPS * LOOK_NODES // max(len(session.nodes), LOOK_NODES)
    looks = [RandomLook(replace(scope, properties=safety), steps)] if safety else []
    if len(safety) < len(due):
        with_goals = replace(scope, properties=tuple(p.name for p in due), only_proven=True)
        looks.append(RandomLook(replace(with_goals, vary=False), int(steps * WORKLOAD_GOAL_SHARE)))
        looks.append(RandomLook(with_goals, int(steps * VARIED_GOAL_SHARE)))
    return looks


def take_looks(
    session: Session,
    looks: Sequence[RandomLook],
    progress: Callable[[Progress], None],
    watch: Stopwatch,
) -> RandomRuns:
    """Make the runs of each look, until one finds a failure or does not come to its end."""
    runs = RandomRuns()
    for look in looks:
        runs = runs.extend(_take_look(session, look, progress, watch))
        if runs.finding or runs.obstacle or runs.cut_by:
            break
    return runs


def _take_look(
    session: Session, look: RandomLook, progress: Callable[[Progress], None], watch: Stopwatch
) -> RandomRuns:
    """An error only qualifies the verdict of the search, because the run may have inputs that the
    protocol does not expect. No input excuses an accident, though.
    """
    seconds = limit_fixed_work(watch.remaining)
    budget = Budget(inf if seconds is None else seconds, look.steps, patience=watch.remaining)
    try:
        runs = _run_fuzzer(session, look.scope, budget, progress)
    except BadInput as error:
        # An accident is a defect such as an endless loop or a random number in a handler.
        if is_accident(error):
            raise
        return RandomRuns(obstacle=error.sentence, is_late=isinstance(error, OutOfTime))
    # A bound on crashes may depend on the state, so a run can break an assumption after all.
    if runs.finding and runs.finding.blame.left:
        return RandomRuns(obstacle="a run has left the model")
    return runs


def fuzz_everything(
    session: Session,
    options: SearchOptions,
    progress: Callable[[Progress], None],
    watch: Stopwatch,
    end: float,
    steps: float,
    restarts: bool | None = None,
) -> RandomRuns | None:
    """Make the runs of `playground fuzz` for `steps`, or until the stopwatch reads `end`. Return
    None if the user has given a bound that they would ignore. Raises BadInput and FailingRun.

    restarts  see `Scope`
    """
    if not options.allows_random_runs:
        return None
    scope = replace(choose_scope(session, options), restarts=restarts)
    return _run_fuzzer(session, scope, Budget(end - watch.elapsed, steps), progress)


def follow_lemmas(
    session: Session,
    options: SearchOptions,
    progress: Callable[[Progress], None],
    watch: Stopwatch,
    violations: Sequence[Violation],
) -> RandomRuns | None:
    """Continue runs in which a change violates a lemma, to look for a broken promise. Return None
    unless that has found one or was interrupted. Raises BadInput and FailingRun.
    """
    promises = tuple(list_promises(session))
    # With rounds, a random run gives its inputs before the first, so it can't have a prefix.
    has_rounds = session.world.rules.model.timing == "rounds"
    if has_rounds or not (violations and promises and options.allows_random_runs):
        return None
    traces = tuple(tuple(each.trace) for each in violations)
    scope = replace(choose_scope(session, options), properties=promises, prefixes=traces)
    budget = Budget(watch.remaining, LEMMA_STEPS)
    runs = _run_fuzzer(session, replace(scope, reboots=False), budget, progress)
    is_bug = runs.finding and runs.finding.blame.bug
    return replace(runs, has_prefixes=True) if is_bug or runs.is_interrupted else None


def choose_scope(session: Session, options: SearchOptions) -> Scope:
    """Return the inputs and properties of the random runs beside a search."""
    return Scope(
        # None stands for the workload, if there have been no inputs so far.
        asks=tuple(options.asks) if options.asks or session.state.asks else None,
        vary=GIVEN_INPUTS not in options.given,
        properties=tuple(options.properties),
        seed=options.seed,
    )


def _is_due(session: Session, p: Property, is_named: bool) -> bool:
    """Check whether a property is promised from here on, in every run inside the model."""
    state = session.state
    if any(each.property == p.name for each in state.broken):
        return False
    # A safety property that the user names is checked even if the model does not promise it.
    # `blame` is asked about an imagined violation: `bug` if all the property's assumptions hold,
    # and `left` has the steps so far that have broken one.
    if_violated = blame(state, p, BrokenProperty(state.step, p.name, ""))
    return if_violated.bug or (is_named and p.kind != "eventually" and not if_violated.left)


def _run_fuzzer(
    session: Session, scope: Scope, budget: Budget, progress: Callable[[Progress], None]
) -> RandomRuns:
    if budget.seconds <= 0:
        return RandomRuns(obstacle="the time was up", is_late=True)
    try:
        result = fuzz(session, scope, budget, relay_progress(progress))
    except KeyboardInterrupt:
        return RandomRuns(obstacle="they were interrupted", is_interrupted=True)
    return RandomRuns(
        result,
        result.violation,
        is_interrupted=result.stopped == "interrupt",
        is_late=result.stopped == "seconds",
    )
