"""Confirms a missed goal with the live schedule, which is what a user's `run live` would do.

The fuzzer's own check fires timers at random, and may starve a correct protocol. So the run is
continued in a session, and the commands for that are recorded for the counterexample.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from playground.core import Ask
from playground.core.client_programs import required_inputs
from playground.fuzz.runs.convergence import Stall
from playground.model_checker.timekeeping import stop_if_overdue
from playground.protocol import Property
from playground.search.counterexample import spell_action
from playground.session.live import SettlingSchedule
from playground.session.session import Session
from playground.text.property_names import caption

MAX_LIVE_STEPS = 1_000
"""Steps of the live schedule after each round of requests."""

OWED_PER_NODE = 3
"""The rounds of owed inputs, such as unlocks, per node after each round of requests."""


class LiveLine(NamedTuple):
    """A command and the number of steps that it takes. A run of the schedule has a `summary`."""

    command: str
    steps: int = 1
    summary: str = ""


class LiveRun(NamedTuple):
    """A live run that missed its goal. `steps` counts the steps since the goal last held."""

    lines: list[LiveLine]
    steps: int


class LiveContinuation:
    """Continues a session whose faults have stopped, towards a goal. `lines` are its commands.

    If it `is_optional`, it raises Stopped at the deadline.
    """

    def __init__(self, session: Session, goal: Property, is_optional: bool = False) -> None:
        self._session = session
        self._goal = goal
        self._is_optional = is_optional
        self.lines: list[LiveLine] = []
        for flight in session.state.in_flight():
            if flight.held:
                self._execute(f"release {flight.name}")

    def advance(self, requests: Iterable[Ask] = ()) -> bool:
        """Submit requests, and let the run settle, with the inputs that users owe, such as unlocks.
        Return whether it reaches the goal.
        """
        self._submit(requests)
        reached = self._run_schedule()
        for _ in range(OWED_PER_NODE * len(self._session.nodes)):
            if reached or not (owed := required_inputs(self._session.world)):
                break
            self._submit(owed)
            reached = self._run_schedule()
        return reached

    def _execute(self, command: str) -> None:
        self._session.say(command)
        self.lines.append(LiveLine(command))

    def _submit(self, asks: Iterable[Ask]) -> None:
        for ask in asks:
            command = spell_action(self._session, ask)
            if self._session.refusal(command) is None:
                self._execute(command)

    def _run_schedule(self) -> bool:
        steps, reached = _settle(self._session, self._goal, self._is_optional)
        if steps:
            outcome = "holds" if reached else "is not reached"
            goal = caption(self._goal.name, self._goal.label)
            sentence = f"The live schedule runs without faults, and {goal} {outcome}."
            self.lines.append(LiveLine(f"run live {steps}", steps, sentence))
        return reached


def run_live(session: Session, stall: Stall, is_optional: bool = False) -> LiveRun | None:
    """Continue a session whose faults have stopped, and return the run if it misses the goal.

    The session settles once, and again after each of the stall's rounds of new requests. Reaching
    the goal after any round counts. Reaching it before them counts only if there are no rounds,
    since a system may have answered all old requests and yet be unable to serve a new one.
    """
    live = LiveContinuation(session, stall.goal, is_optional)
    since = session.state.step
    reached = live.advance()
    if reached:
        since = session.state.step
    for requests in stall.requests:
        if live.advance(requests):
            return None
        reached = False
    return None if reached else LiveRun(live.lines, session.state.step - since)


def _settle(session: Session, goal: Property, is_optional: bool) -> tuple[int, bool]:
    """Return how many steps the live schedule took, and whether it reached the goal."""
    live = SettlingSchedule(session.properties, lambda s: goal.name in s.goals, session.seed)
    steps = 0
    reached = False
    while steps < MAX_LIVE_STEPS and (action := live.next(session.state)) is not None:
        if is_optional:
            stop_if_overdue()
        session.history.do(action)
        steps += 1
        # Where traffic never ends, the goal may hold only now and then. So it is enough that it
        # holds at any step in the second half.
        if steps > MAX_LIVE_STEPS // 2 and goal.name in session.state.goals:
            reached = True
    return steps, reached or goal.name in session.state.goals
