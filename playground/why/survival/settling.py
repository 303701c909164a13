"""Lets a run, and its replay without some faults, go on under the live schedule until they settle.

A replay repeats the run's moves only up to the last one that the live schedule would not have
chosen, such as a request or another fault. From there on it chooses its own. Until then, it repeats
a timeout that the live schedule chose only if that timer is the next to expire in the replay too.
So it lacks an election that only the fault has brought about, but has one that the user has begun.

A side *ends* if nothing more can happen, or the nodes no longer change. Clocks never stand still.
So a side with clocks ends once its goals hold, no request is open, and the timers that were running
at the end of the recorded run have had their turn. The other side is taken to the same time.

A side that does not end is cut off. It counts as settled only if it has long had no output, since
the outputs could otherwise differ merely by when they were cut off.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import dropwhile
from typing import NamedTuple

from playground.core import Ask, Crash, Cut, Elapse, Fire, Heal
from playground.core.errors import NotEnabled
from playground.core.monitor import Monitor
from playground.protocol import Instant
from playground.session.live import LiveSchedule, SettlingSchedule, choose_idle_action
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition, advance, is_choice
from playground.session.verdicts import run_schedule
from playground.why.change import ReplayChange, combine
from playground.why.faults import Fault, find_next_scheduled
from playground.why.replay import OutOfSteps, Replayer
from playground.why.run import Move, RecordedRun, ReplayedStep
from playground.why.survival.ledger import list_outputs
from playground.why.unanswered import never_reached

SETTLING_STEPS = 400
"""How much longer than the recorded run a side may take to end."""

QUIET_STEPS = 200
"""How many of its last steps must be without an output, if a side is cut off."""

Step = Move | ReplayedStep


class Side(NamedTuple):
    """The run or a replay, from its first step on. Unless it `has_ended`, it was cut off.

    until   if it has clocks, the time up to which it has been followed
    forced  for a replay, the event of the first timeout that it has only at the user's wish
    is_hurried  for a replay, whether it delivers messages ahead of a move that the user made first
    """

    steps: list[Step]
    last: State
    has_ended: bool = False
    until: Instant = Instant(0)
    forced: int | None = None
    is_hurried: bool = False

    @property
    def is_paused(self) -> bool:
        """Whether it has ended at a certain time, although timers are running."""
        return self.has_ended and self.last.world.time is not None and bool(self.last.world.timers)

    @property
    def is_settled(self) -> bool:
        return self.has_ended or not any(map(list_outputs, self.steps[-QUIET_STEPS:]))


class Settler:
    """Settles a run and its replays. After `prepare`, `ahead` is the run with its continuation."""

    def __init__(self, session: Session, run: RecordedRun) -> None:
        self._session = session
        self._run = run
        self._monitor = Monitor(session.properties, session.world.rules.observed)
        self._goals = [p for p in session.properties if p.kind == "eventually"]
        self._chosen: set[int] = set()  # the moves that the live schedule would not have made
        self.ahead = Side([*run.moves], session.state)

    def prepare(self) -> Slices[None]:
        schedule = LiveSchedule(self._session.properties, self._session.seed)
        for index, move in enumerate(self._run.moves):
            yield 0
            if schedule.next(move.before) != move.action:
                self._chosen.add(index)
        time = self._session.world.time
        deadlines = filter(None, map(time.when, time.due)) if time else ()
        self.ahead = yield from self._settle(self.ahead, max(deadlines, default=Instant(0)))

    def settle_without(self, faults: Sequence[Fault]) -> Slices[tuple[Side, Side] | None]:
        """Return the run and its replay without these faults, or None unless both settle."""
        ours = self.ahead
        replayed = (yield from self._replay(faults)) if ours.is_settled else None
        if replayed is None:
            return None
        theirs = yield from self._settle(replayed, ours.until)
        if ours.has_ended and theirs.until > ours.until:
            ours = yield from self._settle(ours, theirs.until)
        return (ours, theirs) if ours.is_settled and theirs.is_settled else None

    def _replay(self, faults: Sequence[Fault]) -> Slices[Side | None]:
        """Repeat the run without these faults, as far as the user has chosen its moves."""
        undo = combine(fault.undo for fault in faults)
        first = faults[0].position
        last = max([first, *self._list_kept(undo)])
        # What the faults held up must arrive before the timeouts that are repeated. If none are,
        # it waits for its turn, as it would have in a live run.
        owed = tuple(each._replace(early=True) for each in undo.owed if last > first)
        script = self._run._replace(moves=self._run.moves[: last + 1])
        replayer = Replayer(script, never_reached, blocked=False, watched=self._goals)
        timeouts = {i for i in range(first, last) if _is_free_timeout(script.moves[i])}
        steppers = {**undo.steppers, **dict.fromkeys(timeouts - self._chosen, _fire_if_next)}
        change = replace(undo, owed=owed, steppers=steppers, is_punctual=True)
        try:
            rerun = yield from replayer.replay(change)
        except OutOfSteps:
            return None
        if rerun.error:
            return None
        repeated = (each.move for each in rerun.steps if each.repeats in self._chosen)
        forced = (script.moves[i].step for i in repeated if _is_free_timeout(script.moves[i]))
        is_hurried = _is_hurried(rerun.steps, find_next_scheduled(script, first))
        steps: list[Step] = [*script.moves[:first], *rerun.steps]
        return Side(steps, rerun.last, forced=next(forced, None), is_hurried=is_hurried)

    def _list_kept(self, undo: ReplayChange) -> Iterator[int]:
        """Yield the user's moves that still have a point after this change."""
        cuts = self._run.first.world.cuts  # those of the replay
        for index, move in enumerate(self._run.moves):
            heals_nothing = isinstance(move.action, Heal) and not cuts
            if index in self._chosen and index not in undo.omitted and not heals_nothing:
                yield index
                cuts |= move.action.links if isinstance(move.action, Cut) else frozenset()
            cuts &= move.after.world.cuts

    def _settle(self, side: Side, until: Instant) -> Slices[Side]:
        """Continue a side. If it has clocks, it goes on at least `until` this time."""
        steps = [*side.steps]

        probe = LiveSchedule(self._session.properties, self._session.seed)

        def is_done(state: State) -> bool:
            world = state.world
            if world.time is None or any(goal.name not in state.goals for goal in self._goals):
                return False
            if any(each.pending and each.pid not in world.down for each in state.requests):
                return False
            action = probe.next(state)
            return isinstance(action, Elapse) and world.time.now + action.by > until

        def record(before: State, action: SessionAction, result: Transition) -> None:
            steps.append(ReplayedStep(len(self._run.moves), before, action, result))

        live = SettlingSchedule(self._session.properties, is_done, self._session.seed)
        most = max(0, len(self._run.moves) - len(steps)) + SETTLING_STEPS
        yield from (0 for _ in run_schedule(live, side.last, self._monitor, most, record))
        last = steps[-1].result.state if len(steps) > len(side.steps) else side.last
        now = last.world.time.now if last.world.time else until
        has_ended = live.next(last) is None
        return side._replace(steps=steps, last=last, has_ended=has_ended, until=max(now, until))


def _is_hurried(steps: Sequence[ReplayedStep], scheduled: int) -> bool:
    """Check for an extra delivery that overtakes one of the user's moves before `scheduled`."""
    overtaken = dropwhile(lambda each: each.repeats is not None, steps)
    return any(isinstance(s.action, Ask | Crash | Cut) for s in overtaken if s.move < scheduled)


def _is_free_timeout(move: Move) -> bool:
    """Check whether a move fires a timer that no clock or round has made due."""
    is_timeout = isinstance(move.action, Fire) and not is_choice(move.action)
    return is_timeout and move.before.world.rules.model.timing == "async"


def _fire_if_next(state: State, action: SessionAction, monitor: Monitor) -> Transition:
    if action != choose_idle_action(state):
        raise NotEnabled("another timer expires first")
    return advance(state, action, monitor)
