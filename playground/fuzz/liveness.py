"""Confirms a stall with the live schedule."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from playground.core import Ask
from playground.core.client_programs import required_inputs
from playground.fuzz.runs.convergence import Stall
from playground.protocol import Property
from playground.search.counterexample import spell_action
from playground.session.live import LiveSchedule, SteadyStateDetector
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


def run_live(session: Session, stall: Stall) -> LiveRun | None:
    """Continue a session whose faults have stopped.  Return None if it reaches the goal."""
    lines: list[LiveLine] = []

    def say(command: str, sentence: str) -> None:
        session.say(command)
        lines.append(LiveLine(command, sentence))

    def settle() -> bool:
        steps, reached = _settle(session, stall.goal)
        if steps:
            outcome = "holds" if reached else "is not reached"
            goal = caption(stall.goal.name, stall.goal.label)
            sentence = f"The live schedule runs without faults, and {goal} {outcome}."
            lines.append(LiveLine(f"run live {steps}", sentence))
        return reached

    def submit(asks: Iterable[Ask], what: str) -> None:
        for ask in asks:
            if session.refusal(command := spell_action(session, ask)) is None:
                say(command, f"{ask.pid} gets {what}.")

    for flight in session.state.in_flight():
        if flight.held:
            say(f"release {flight.name}", "A held message is released.")
    since, reached = session.state.step, False
    for number, requests in enumerate(((), *stall.requests)):
        submit(requests, "a new request")
        reached = settle()
        for _ in range(OWED_PER_NODE * len(session.nodes)):
            if reached or not (owed := required_inputs(session.world)):
                break
            submit(owed, "the input that its user owes")
            reached = settle()
        if reached and number:
            return None
        if reached:
            since = session.state.step
    return None if reached else LiveRun(lines, session.state.step - since)


def _settle(session: Session, goal: Property) -> tuple[int, bool]:
    """Return how many steps the live schedule took, and whether it reached the goal."""
    steady = SteadyStateDetector()
    live = LiveSchedule(
        session.properties, session.seed, lambda s: goal.name in s.goals or steady(s)
    )
    steps, reached = 0, False
    while steps < MAX_LIVE_STEPS and (action := live.next(session.state)) is not None:
        session.history.do(action)
        steps += 1
        # Where traffic never ends, the goal may hold only now and then.
        reached |= steps > MAX_LIVE_STEPS // 2 and goal.name in session.state.goals
    return steps, reached or goal.name in session.state.goals
