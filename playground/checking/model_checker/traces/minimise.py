"""Shrinks a failing trace: first its traitors, forgeries and other faults, then its steps.

Shrinking is greedy. It edits the best trace so far, replays the candidate (`replay`), and keeps the
result if it still fails and has a lower `Complexity`. The edits are repeated until none helps.

The invariant is that the best trace has been replayed and fails, so shrinking may be stopped at any
time. It ends because the cost falls with every trace that is kept.

A replay runs in a `ShrinkAttempt`, which refuses the actions that are impossible or outside the
model. It raises `AttemptEnded` with its actions if it fails like the original, and with None if in
another way. The replay's `Tolerance` says what becomes of a step whose message is gone: "exact"
skips it, "redirect" takes a similar message, and "repair" also adds the steps that fewer faults
call for.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from copy import copy
from dataclasses import dataclass

from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.timekeeping import stop_if_overdue
from playground.checking.model_checker.traces import simplify
from playground.checking.model_checker.traces.replay import (
    Actions,
    AttemptEnded,
    ShrinkAttempt,
    Tolerance,
    replay,
)
from playground.checking.model_checker.traces.simplify import cost_of
from playground.chunks import Chunks
from playground.core import (
    Action,
    Deliver,
    Envelope,
    FaultAction,
    Fire,
    Forge,
    HandlerFailed,
    NotEnabled,
    Tick,
    World,
    perform,
    why_undeliverable,
)
from playground.core.assumptions import find_breaches
from playground.protocol import Choice, Pid, Property
from playground.protocol.model import Assumption

MAX_CORE_STEPS = 100_000
"""The step budget of `shrink_trace`."""

Edits = Callable[[Actions], Iterable[Actions]]


def shrink_run(begin: Callable[[], ShrinkAttempt], run: Actions) -> Iterator[Actions]:
    """Yield ever simpler traces that fail like `run`, in the order of `Complexity`. A trace with
    fewer faults may be longer. `begin` starts an attempt.

    From the last one no step can be removed, not counting the deliveries of a complete round.
    Raises Stopped at the deadline.
    """
    return _Shrinking(begin, run).shrink()


class _Shrinking:
    """The state of one shrinking: the best trace so far, and the candidates already replayed."""

    def __init__(self, begin: Callable[[], ShrinkAttempt], run: Actions) -> None:
        self._begin = begin
        self._best = run
        # The nodes in whose name the original has forged messages.
        self._forged_for = {a.envelope.src for a in run if isinstance(a, Forge)}
        self._tried: set[tuple[int, Tolerance]] = set()

    def shrink(self) -> Iterator[Actions]:
        """Whole groups of faults go first, while the trace still has the steps that a run without
        them needs. Single faults follow once it is short, because each costs a replay.
        """
        before = None
        while before != self._best:
            before = self._best
            yield from self._edit(simplify.remove_fault_groups, self._try_repaired)
            yield from delta_debug(self._best, self._try, _find_optional_steps)
            yield from delta_debug(self._best, self._try_repaired, _find_faults)
            yield from self._edit(simplify.undo_single_faults, self._try_repaired)
            yield from self._edit(simplify.make_crashes_plain, self._try)
            yield from self._edit(simplify.crash_at_start_of_round, self._try)
            yield from self._edit(simplify.merge_waits, self._try)

    def _edit(
        self, edits: Edits, attempt: Callable[[Actions], Actions | None]
    ) -> Iterator[Actions]:
        """Keep the first edit that succeeds and yield the result, until none succeeds."""
        while any(attempt(edited) is not None for edited in edits(self._best)):
            yield self._best

    def _try_repaired(self, actions: Sequence[Action]) -> Actions | None:
        return self._try(actions, ("redirect", "exact", "repair"))

    def _try(
        self, actions: Sequence[Action], tolerances: Iterable[Tolerance] = ("redirect", "exact")
    ) -> Actions | None:
        """Replay a candidate, and keep and return the result if it fails and is simpler."""
        actions = tuple(actions)
        if actions == self._best:
            return None
        for tolerance in tolerances:
            if (key := (hash(actions), tolerance)) in self._tried:
                continue
            self._tried.add(key)
            stop_if_overdue()
            found, exact = replay(self._begin(), actions, tolerance, self._forged_for)
            if exact:  # an exact replay would take the same steps
                self._tried.add((hash(actions), "exact"))
            if found is not None and cost_of(found) < cost_of(self._best):
                self._best = found
                return found
        return None


def _find_faults(run: Actions) -> list[int]:
    return [i for i, action in enumerate(run) if isinstance(action, FaultAction)]


def _find_optional_steps(run: Actions) -> list[int]:
    """Return the positions of all steps but the deliveries that precede the end of a round."""
    last_tick = max((i for i, action in enumerate(run) if isinstance(action, Tick)), default=0)
    return [i for i, action in enumerate(run) if i >= last_tick or not isinstance(action, Deliver)]


def delta_debug(
    run: Actions,
    failing: Callable[[Sequence[Action]], Actions | None],
    removable: Callable[[Actions], Sequence[int]] = lambda run: range(len(run)),
) -> Iterator[Actions]:
    """Yield ever simpler runs by delta debugging, until no single action can be removed.

    `failing` returns the part of a candidate that can be taken and still fails, or None.
    `removable` returns the positions to try. Late actions are removed first, because fewer others
    depend on them.
    """
    places = removable(run)
    chunks = Chunks(places, len(places) // 2)
    for removed in chunks:
        shorter = failing(tuple(a for i, a in enumerate(run) if i not in removed))
        if shorter is not None:
            run = shorter
            yield run
            chunks.keep(removable(run))


def shrink_trace(start: World, actions: Sequence[Action], broken: Property) -> Iterator[Actions]:
    """Yield ever simpler traces that violate the property, as `shrink_run` does, by `core.step`.

    No trace violates an assumption that the original respects, or has more timeouts. Nothing is
    yielded if the original does not violate the property. Raises Stopped after MAX_CORE_STEPS.
    """
    timeouts = sum(1 for action in actions if _is_timeout(action))
    rules = _Rules(broken, list_violated_assumptions(start, actions), timeouts)
    run = _replay_exactly(start, actions, rules)
    if run is not None:
        yield run
        yield from shrink_run(lambda: _CoreAttempt(start, rules), run)


def replay_to_violation(
    start: World,
    actions: Sequence[Action],
    broken: Property,
    allowed: Collection[Assumption] = (),
) -> Actions | None:
    """Replay the actions up to the first violation of the property, and return those taken, or
    None. Actions that are impossible, or violate an assumption not in `allowed`, are skipped.
    """
    return _replay_exactly(start, actions, _Rules(broken, allowed, len(actions)))


def _replay_exactly(start: World, actions: Sequence[Action], rules: _Rules) -> Actions | None:
    if rules.broken.kind == "always" and not rules.broken(start):
        return ()
    return replay(_CoreAttempt(start, rules), actions).failing


@dataclass
class _Rules:
    """What the attempts of one shrinking share. `steps` counts the steps of all of them."""

    broken: Property
    allowed: Collection[Assumption]
    timeouts: int
    steps: int = 0


class _CoreAttempt:
    """An attempt that steps by `core.step`."""

    def __init__(self, start: World, rules: _Rules) -> None:
        self.model = start.rules.model
        self._world = start
        self._rules = rules
        self._timeouts_left = rules.timeouts
        self._log: list[Action] = []

    def take(self, action: Action) -> bool:
        world = self._world
        rules = self._rules
        if isinstance(action, Deliver) and why_undeliverable(world, action.envelope) is not None:
            return False
        if _is_timeout(action) and not self._timeouts_left:
            return False
        try:
            done = perform(world, action)
        except NotEnabled:
            return False
        except HandlerFailed:
            raise AttemptEnded(None) from None
        rules.steps += 1
        if rules.steps > MAX_CORE_STEPS:
            raise Stopped
        if any(b.assumption not in rules.allowed for b in find_breaches(world, action, done)):
            return False
        self._world = done.world
        if _is_timeout(action):
            self._timeouts_left -= 1
        self._log.append(action)
        broken = rules.broken
        holds = broken(world, done.world) if broken.kind == "between" else broken(done.world)
        if not holds:
            raise AttemptEnded(tuple(self._log))
        return True

    def in_flight(self) -> list[Envelope]:
        """Return the messages in flight. A world knows their age only on a FIFO link."""
        return list(self._world.network)

    def timers(self, pid: Pid) -> list[Fire]:
        return [Fire(*timer) for timer in sorted(self._world.timers, key=repr) if timer[0] == pid]

    def fork(self) -> _CoreAttempt:
        other = copy(self)
        other._log = self._log[:]
        return other

    def conclude(self) -> None:
        return None


def _is_timeout(action: Action) -> bool:
    return isinstance(action, Fire) and not isinstance(action.timer.bare, Choice)


def list_violated_assumptions(start: World, actions: Iterable[Action]) -> set[Assumption]:
    world = start
    violated = set[Assumption]()
    for action in actions:
        after = perform(world, action)
        violated |= {breach.assumption for breach in find_breaches(world, action, after)}
        world = after.world
    return violated
