"""What the checks of an explanation's claims share."""

from typing import Any, NamedTuple

from playground.core import World
from playground.core.client_programs import required_inputs
from playground.protocol import Role
from playground.protocol.events import Write, dotted
from playground.protocol.execution import apply_write, stack
from playground.protocol.role import variables
from playground.session.session import Session
from playground.session.transitions import advance
from playground.session.verdicts import look_ahead, run_to_end
from playground.values import replace
from playground.why import Explanation
from tests.why.fresh_run import Run, record

MAX_OWED_INPUTS = 20


class Claim(NamedTuple):
    kind: str
    is_true: bool
    detail: Any = ""


class Checker:
    """An explanation, with its run played again in a fresh session."""

    def __init__(self, session: Session, found: Explanation) -> None:
        self.session, self.found, self.failed = session, found, found.failed
        self.is_goal = found.verdict != "violated"
        self.script = record(session, found.step)
        self.events = {event.step: event for event in self.script.events}
        self.json = found.to_json()

    def judge_at(self, step: int) -> dict[str, str]:
        """Return the verdicts of a fresh session that has taken the steps up to this one."""
        fresh = Run(self.session).session
        for number in range(1, step + 1):
            fresh.history.do(self.session.history.action(number))
        return fresh.verdicts()

    def fails(self, run: Run) -> bool:
        if not self.is_goal:
            return run.find_violation(self.failed) is not None
        return self.failed.name not in self.continue_fairly(run)[-1].goals

    def continue_fairly(self, run: Run) -> list[Any]:
        """Return the states of a fair continuation in which users give the inputs that they owe."""
        state, name = run.session.state, self.failed.name
        worlds = [world for _, world in run.list_worlds()] if self.failed.lasting else [state.world]
        holds = any(map(self.failed, worlds))
        goals = state.goals.set(name, state.step) if holds else type(state.goals)()
        states = {state.step: replace(state, goals=goals)}

        def note(_before: Any, _action: Any, result: Any) -> None:
            states[result.state.step] = result.state

        last = run_to_end(look_ahead(states[state.step], (self.failed,), note)).state
        for _ in range(MAX_OWED_INPUTS):
            if name in last.goals or not (owed := required_inputs(last.world)):
                break
            for ask in owed:
                last = advance(last, ask, run.session.monitor).state
                states[last.step] = last
            last = run_to_end(look_ahead(last, (self.failed,), note)).state
        return [*(each for number, each in states.items() if number < last.step), last]

    def avoids(self, run: Run) -> bool:
        return not self.fails(run) and not run.error


def read_fields(world: World, pid: str) -> dict[str, Any]:
    return {name: value for name, value, _ in variables(world.nodes[pid])}


def assign_fields(node: Role, values: dict[str, Any]) -> Role:
    """Set fields of a node and its layers, by their dotted names."""
    for path, part in [*stack(node)]:
        for name in part.variables():
            if dotted((*path, name)) in values:
                node = apply_write(node, Write({name: values[dotted((*path, name))]}, path))
    return node
