"""Plays a run again without some faults, as a user would who presses the same keys.

A run records steps, not keys: `enter` is the delivery of a message or the firing of a timer, and
`F` is a number of steps. To repeat those would repeat the very timeout that a fault has caused.
So the key behind each step is inferred, and the replay takes whatever step that key then takes:

    own     no key would have taken the step, so the user chose it. It is repeated if possible
    enter   a single step: the oldest message, or else the step of the live schedule
    live    one of several steps that one command took under the live schedule
    finish  likewise, but they end where `F` does. The replay goes on until it settles

Two things cannot be inferred. After a single step that leaves nothing to do, the user may have gone
on pressing keys in vain. And a script, or a user who picks messages and timers, may pick just what
`enter` would take. So such a run has two interpretations. In the first, that single step is
`finish`. In the second it is not, and all steps up to the last picked one are the user's own.
"""

from collections.abc import Sequence
from itertools import groupby
from typing import Literal

from playground.core import CannotStep, Deliver, Elapse, Fire, NotEnabled, Tick
from playground.core.monitor import Monitor
from playground.notation.commands import Command, MessageCommand
from playground.session.live import LiveSchedule, SettlingSchedule
from playground.session.long_run import Slices
from playground.session.schedule import find_oldest_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import EditInFlight, MessageAction, SessionAction, advance
from playground.values import replace
from playground.why.deviation import combine
from playground.why.faults import Fault, find_implicit_fault
from playground.why.races.ranking import is_timeout
from playground.why.run import RecordedRun, RecordedStep, ReplayedStep, route_of

FINISHING_STEPS = 400
"""How many steps `F` may take in a replay."""

Key = Literal["own", "enter", "live", "finish"]


def list_interpretations(session: Session, run: RecordedRun) -> Slices[list[list[Key]]]:
    """Return the key behind each step, in each interpretation."""
    keys = yield from _infer_keys(session, run)
    live = LiveSchedule(session.properties, session.seed)
    named = {entry.end.step for entry in session.transcript if _names_delivery(entry.command)}
    first = [*keys]
    picked = 0  # the number of steps up to the last picked one
    for index, step in enumerate(run.steps):
        yield 0
        if keys[index] == "enter" and live.next(step.after) is None:
            first[index] = "finish"
        is_scheduling = isinstance(step.result.action, Deliver | Fire | Tick | Elapse)
        if is_scheduling and (keys[index] == "own" or step.number in named):
            picked = index + 1
    second: list[Key] = ["own" if index < picked else key for index, key in enumerate(keys)]
    return [first] if first == second else [first, second]


def has_picked_timeout(run: RecordedRun, keys: Sequence[Key], since: int) -> bool:
    """Check whether the user has fired a timer by hand, from the step `since` on."""
    return any(keys[i] == "own" and is_timeout(run.steps[i]) for i in range(since, len(keys)))


def _names_delivery(command: Command) -> bool:
    """Check for a delivery by kind and link, as in a script. `enter` gives the message's id."""
    return (
        isinstance(command, MessageCommand) and command.verb == "deliver" and not command.which.id
    )


def _infer_keys(session: Session, run: RecordedRun) -> Slices[list[Key]]:
    live = LiveSchedule(session.properties, session.seed)
    ends = {*session.ends(), session.state.step}
    keys: list[Key] = []
    # The last steps of the current command, as far as they are live.
    live_steps: list[RecordedStep] = []
    reached = set()  # a recorded run checks no property, but `F` stops once the goals are reached
    for step, state in session.history.list_states(0):
        yield 0
        if session.reached(state):
            reached.add(step)
    for recorded in run.steps:
        yield 0
        if live.next(recorded.before) == recorded.action:
            keys.append("enter")
            live_steps.append(recorded)
        else:
            keys.append("enter" if recorded.action == _deliver_oldest(recorded.before) else "own")
            live_steps = []
        if recorded.number in ends:
            if len(live_steps) > 1:
                key: Key = "finish" if _is_finish(session, live_steps, reached) else "live"
                keys[-len(live_steps) :] = [key] * len(live_steps)
            live_steps = []
    return keys


def _is_finish(session: Session, steps: list[RecordedStep], reached: set[int]) -> bool:
    """Check whether `F` takes these steps. `reached` has the steps at which all goals hold."""
    settling = SettlingSchedule(session.properties, lambda now: now.step in reached, session.seed)
    return all(settling.next(step.before) for step in steps) and not settling.next(steps[-1].after)


def _deliver_oldest(state: State) -> MessageAction | None:
    key = find_oldest_deliverable(state)
    return None if key is None else MessageAction("deliver", key)


class KeyReplay:
    """One replay of a run, which lacks the `undone` ones of its `faults`."""

    def __init__(
        self,
        session: Session,
        run: RecordedRun,
        monitor: Monitor,
        faults: Sequence[Fault],
        undone: Sequence[Fault],
    ) -> None:
        self._session = session
        self._recorded = run.steps
        self._monitor = monitor
        self._undone = undone
        undo = combine(fault.undo for fault in undone)
        self._step_functions = undo.step_functions
        self._omitted = undo.omitted | ({f.step_index for f in undone} - undo.step_functions.keys())
        self._kept = {fault.step_index for fault in faults} - self._omitted
        start = undone[0].step.before
        self.state = replace(start, goals=session.history.at(start.step).goals)
        self.steps: list[ReplayedStep] = []

    def play(self, keys: Sequence[Key]) -> Slices[bool]:
        """Play from the first undone fault to the user's last own step.

        Return False if that is not the same run without those faults: one of them was no step of
        the user's, another fault is impossible, a step turns into a fault, or the code raises.
        """
        if any(keys[fault.step_index] != "own" for fault in self._undone):
            return False
        first = self._undone[0].step_index
        last = max(index for index, key in enumerate(keys) if key == "own")
        try:
            for key, group in groupby(range(first, last + 1), keys.__getitem__):
                if key != "own":
                    yield from self._press(key, [*group])
                    continue
                for index in group:
                    yield 0
                    if index not in self._omitted and not self._repeat(index):
                        return False
        except CannotStep:
            return False
        return True

    def _press(self, key: Key, indices: list[int]) -> Slices[None]:
        """Take the steps of a key, in place of these steps."""
        session = self._session
        live = LiveSchedule(session.properties, session.seed)
        if key == "finish":
            live = SettlingSchedule(session.properties, session.reached, session.seed)
            indices = indices[:1] * FINISHING_STEPS
        for index in indices:
            yield 0
            oldest = _deliver_oldest(self.state) if key == "enter" else None
            step = self._try(index, oldest or live.next(self.state))
            if step is None:
                return
            self._take(step)

    def _repeat(self, index: int) -> bool:
        """Repeat a step of the user's, or skip it. Return whether the replay can go on."""
        action = _adapt(self._recorded[index], self.state)
        if any(_overtakes(action, self.state, fault) for fault in self._undone):
            return False
        step = self._try(index, action)
        if step is None:
            return index not in self._kept
        self._take(step)
        return index in self._kept or not find_implicit_fault(step)

    def _try(self, index: int, action: SessionAction | None) -> ReplayedStep | None:
        if action is None:
            return None
        try:
            result = self._step_functions.get(index, advance)(self.state, action, self._monitor)
        except NotEnabled:
            return None
        return ReplayedStep(index, self.state, action, result)

    def _take(self, step: ReplayedStep) -> None:
        self.steps.append(step)
        self.state = step.result.state


def _adapt(step: RecordedStep, state: State) -> SessionAction | None:
    """Return a step's action for this state. Of the messages of its kind and link, it takes an
    equal one, or else the oldest.
    """
    if not isinstance(step.action, MessageAction | EditInFlight):
        return step.action
    meant = step.before.flights[step.action.key].envelope
    alike = [each for each in state.in_flight() if route_of(each.envelope) == route_of(meant)]
    found = min(alike, key=lambda each: each.envelope.message != meant.message, default=None)
    return replace(step.action, key=found.key) if found else None


def _overtakes(action: SessionAction | None, state: State, fault: Fault) -> bool:
    """Check whether a message that was sent after an undone drop arrives ahead of the restored one,
    which would then be as good as lost.
    """
    lost = fault.step.flight
    if not (fault.kind == "drop" and lost and isinstance(action, MessageAction)):
        return False
    is_newer = action.key >= fault.step.before.keys
    return action.verb == "deliver" and is_newer and lost.key in state.flights
