"""Confirms a stall or a hang with the live schedule."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from playground.core import Ask
from playground.core.client_programs import required_inputs
from playground.fuzz.runs.convergence import Stall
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
    command: str
    sentence: str


class LiveRun(NamedTuple):
    """A live run that missed its goal. `steps` counts the steps since the goal last held."""

    lines: list[LiveLine]
    steps: int


class LiveContinuation:
    """Continues a session whose faults have stopped, towards a goal. `lines` are its commands."""

    def __init__(self, session: Session, goal: Property) -> None:
        self._session = session
        self._goal = goal
        self.lines: list[LiveLine] = []
        for flight in session.state.in_flight():
            if flight.held:
                self._say(f"release {flight.name}", "A held message is released.")

    def advance(self, requests: Iterable[Ask] = ()) -> bool:
        """Submit requests, and let the run settle. Return whether it reaches the goal."""
        self._submit(requests, "a new request")
        reached = self._run_schedule()
        for _ in range(OWED_PER_NODE * len(self._session.nodes)):
            if reached or not (owed := required_inputs(self._session.world)):
                break
            self._submit(owed, "the input that its user owes")
            reached = self._run_schedule()
        return reached

    def _say(self, command: str, sentence: str) -> None:
        self._session.say(command)
        self.lines.append(LiveLine(command, sentence))

    def _submit(self, asks: Iterable[Ask], what: str) -> None:
        for ask in asks:
            command = spell_action(self._session, ask)
            if self._session.refusal(command) is None:
                self._say(command, f"{ask.pid} gets {what}.")

    def _run_schedule(self) -> bool:
        steps, reached = _settle(self._session, self._goal)
        if steps:
            outcome = "holds" if reached else "is not reached"
            goal = caption(self._goal.name, self._goal.label)
            sentence = f"The live schedule runs without faults, and {goal} {outcome}."
            self.lines.append(LiveLine(f"run live {steps}", sentence))
        return reached


def run_live(session: Session, stall: Stall) -> LiveRun | None:
    """Continue a session whose faults have stopped.  Return None if it reaches the goal."""
    live = LiveContinuation(session, stall.goal)
    since = session.state.step
    reached = live.advance()
    if reached:
        since = session.state.step
    for requests in stall.requests:
        if live.advance(requests):
            return None
        reached = False
    return None if reached else LiveRun(live.lines, session.state.step - since)


def _settle(session: Session, goal: Property) -> tuple[int, bool]:
    """Return how many steps the live schedule took, and whether it reached the goal."""
    live = SettlingSchedule(session.properties, lambda s: goal.name in s.goals, session.seed)
    steps = 0
    reached = False
    while steps < MAX_LIVE_STEPS and (action := live.next(session.state)) is not None:
        session.history.do(action)
        steps += 1
        # Where traffic never ends, the goal may hold only now and then.
        reached |= steps > MAX_LIVE_STEPS // 2 and goal.name in session.state.goals
    return steps, reached or goal.name in session.state.goals
