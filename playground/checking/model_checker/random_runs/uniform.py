"""The strategy of `search --walks`: any action within the fault budgets, all equally likely.

Each step lists the actions whose budget is not spent, and draws from them without replacement until
one is enabled and worth taking. Only the drawn ones are tested, since a test may run a handler. A
walk never spends more of a budget than an exhaustive search with the same faults may.
"""

from collections.abc import Iterator
from math import inf
from random import Random

from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.random_runs.runner import Run, node_of
from playground.core import (
    Action,
    Ask,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Elapse,
    Fire,
    Forge,
    Recover,
    Tick,
)
from playground.core.crash_bounds import binding_groups, budget_of, crash_budgets, has_room

Candidate = tuple[Action, str]
"""An action and the budget that pays for it."""

NO_BUDGET = "free"
EXTRA_BUDGET = "extra"
"""The unlimited budgets of ordinary actions, and of `Faults.extra`, each of which occurs once."""

MID_STEP_CRASH_CHANCE = 0.25
"""The chance that a step with several effects is interrupted, while a crash is allowed. A higher
one would spend the few crashes of a walk on its first steps.
"""


class UniformStrategy:
    """Takes the steps of one walk.

    exact   forgeries travel like other messages, and events without effect are steps too
    copies  any number of duplicates
    """

    def __init__(self, run: Run, faults: Faults, random: Random, exact: bool, copies: bool) -> None:
        self._run = run
        self._faults = faults
        self._random = random
        self._exact = exact
        model = run.model
        # Whether something waits for messages or counts them. If not, a lost message is simply one
        # that never arrives.
        self._network_matters = bool(
            exact
            or model.fifo
            or model.capacity
            or model.makes("synchrony")
            or run.runner.observes_network
        )
        self._left: dict[str, float] = {
            NO_BUDGET: inf,
            EXTRA_BUDGET: inf,
            "drops": faults.drops if self._network_matters else 0,
            "duplicates": inf if copies else faults.duplicates,
            "recoveries": faults.recoveries,
            "timers": inf if faults.timers is None else faults.timers,
            "forgeries": inf if faults.forgeries is None else faults.forgeries,
            "drifts": faults.drifts,
            **crash_budgets(faults.crashes),
        }
        self._crash_budget = budget_of(run.runner.start, faults.crashes)
        self._groups = binding_groups(run.runner.start, faults.crashes)
        self._extra: list[Candidate] = [(action, EXTRA_BUDGET) for action in faults.extra]
        self._forgeries: list[Candidate] = [(Forge(e), "forgeries") for e in faults.forgeable]

    def step(self) -> bool:
        """Take a step, or return False if none is possible."""
        candidates = self._list_candidates()
        while candidates:
            candidate = candidates.pop(int(self._random.random() * len(candidates)))
            action, budget = candidate
            if self._run.is_enabled(action) and self._try_taking(action, budget):
                self._left[budget] -= 1
                if budget == EXTRA_BUDGET:
                    self._extra.remove(candidate)
                return True
        return False

    def _list_candidates(self) -> list[Candidate]:
        """List the candidates whose budget is not spent. Some of them may not be enabled."""
        run = self._run
        left = self._left
        candidates: list[Candidate] = [(Deliver(e), NO_BUDGET) for e in run.network]
        candidates += self._extra
        if left["drops"]:
            candidates += [(Drop(e), "drops") for e in run.network]
        if left["duplicates"]:
            candidates += [(Duplicate(e), "duplicates") for e in run.network]
        if left["forgeries"]:
            candidates += self._forgeries
        candidates += self._node_candidates()
        if run.model.timing == "rounds":
            candidates.append((Tick(), NO_BUDGET))
            # A node that crashes in a round may lose what it has sent in that round.
            candidates += [(Drop(e), NO_BUDGET) for e in run.network if e.src in run.down]
        candidates += self._time_candidates()
        return candidates

    def _node_candidates(self) -> Iterator[Candidate]:
        """Yield each node's recovery, or else its timeouts or choices, next input and crash."""
        run = self._run
        left = self._left
        for pid in run.pids:
            if pid in run.down:
                if left["recoveries"]:
                    yield Recover(pid), "recoveries"
                continue
            # The options of a pending choice are fired like timers, but are no timeouts.
            budget = NO_BUDGET if run.agenda(pid).options else "timers"
            for fire in run.timers(pid) if left[budget] else ():
                yield fire, budget
            if ask := run.next_input(pid):
                yield ask, NO_BUDGET
            budget = self._crash_budget.get(pid, "")
            if left.get(budget) and has_room(self._groups, run.down, pid):
                yield Crash(pid), budget

    def _time_candidates(self) -> Iterator[Candidate]:
        """Yield the advances of time, to the next deadline or by the grain, and clock drift."""
        run = self._run
        until = self._faults.until
        if run.now is None:
            return
        due = run.until_due()
        for by in sorted({by for by in (due, self._faults.grain) if by}):
            skips_deadline = run.model.delay is not None and due is not None and by > due
            if not skips_deadline and (until is None or run.now + by <= until):
                yield Elapse(by), NO_BUDGET
        for pid in run.pids if self._left["drifts"] else ():
            for change in run.body(pid).list_clock_changes(run.model, run.now):
                yield change, "drifts"

    def _try_taking(self, action: Action, budget: str) -> bool:
        """Take an action, or return False if it would spend its budget without any effect."""
        run = self._run
        if isinstance(action, Forge):  # for the report on coverage
            run.runner.behaviour.forged.add(action.envelope.message)
        # Unlimited forgeries or duplicates would pile up in flight. And if the network does not
        # matter, making one before it arrives changes nothing.
        arrives_at_once = self._left[budget] == inf or not self._network_matters
        if isinstance(action, Forge | Duplicate) and budget != EXTRA_BUDGET and arrives_at_once:
            return self._try_injecting(action)
        # Skip a timeout that has no effect, but only in a model without clocks (`now` is None).
        if budget == "timers" and run.now is None and not (self._exact or run.has_effect(action)):
            return False
        if isinstance(action, Tick) and not run.has_effect(action):
            return False  # else a finished run would spend all its steps on empty rounds
        self._apply_and_maybe_crash(action)
        return True

    def _try_injecting(self, action: Forge | Duplicate) -> bool:
        """Make a forgery or a duplicate and deliver it in the same step, if that has an effect."""
        run = self._run
        envelope = action.envelope
        if isinstance(action, Forge):
            envelope = run.runner.forgery(envelope, run.corrupt).made
        ready = run.can_reach(envelope) and not run.agenda(envelope.dst).options
        if not (ready and run.has_effect(Deliver(envelope), action)):
            return False
        run.apply(action)
        self._apply_and_maybe_crash(Deliver(envelope))
        return True

    def _apply_and_maybe_crash(self, action: Action) -> None:
        """Apply an action; its node may crash after some of the effects.

        Of three effects, one or two then happen. `Crash(pid, n)` only sets that crash point, so it
        is applied before the action.
        """
        run = self._run
        random = self._random
        if self._faults.crash_points and isinstance(action, Deliver | Fire | Ask | Tick):
            pid = random.choice(run.pids) if isinstance(action, Tick) else node_of(action)
            budget = self._crash_budget.get(pid, "")
            may_crash = self._left.get(budget) and has_room(self._groups, run.down, pid)
            if may_crash and run.is_enabled(Crash(pid)):
                points = min(run.reaction(pid, action).effects, self._faults.crash_points)
                if points > 1 and random.random() < MID_STEP_CRASH_CHANCE:
                    self._left[budget] -= 1
                    run.apply(Crash(pid, random.randrange(1, points)))
        run.apply(action)
