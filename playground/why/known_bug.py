"""Finds the steps at which the correct code would have avoided a known bug's failure.

A known bug is a subclass of a role. To correct one step, the nodes become instances of that role,
take the step, and become faulty again, so that all other steps run the bug as before.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Literal, NamedTuple

from playground.catalog.catalog import Bug
from playground.catalog.changes import find_unchanged, list_applied
from playground.core import CannotStep
from playground.core.monitor import Monitor
from playground.protocol import Map, Nodes, Role
from playground.protocol.execution import with_fields, with_strategy
from playground.protocol.roles import kinds
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition, advance
from playground.values import replace
from playground.why.replay import Change, Replayer, combine
from playground.why.rules import Rule, find_rule
from playground.why.run import START, UNWATCHED, RecordedRun, Taken
from playground.why.subsets import find_remedies

Classes = Mapping[Any, Any]
"""For each role class to convert, the one that replaces it."""


class Decisive(NamedTuple):
    """Where the correct code matters.

    steps     the steps at which it avoids the failure. Step 0 is the start; a step after the last
              one stands for the continuation. Empty if the correct code fails too, or raises.
    needs     whether "any" one of these steps must be corrected, "all" of them, or the one step
              and all "later" ones
    rule      the code that differs at the first of them
    results   that step with the bug and with the correct code
    error     what the correct code raises in this schedule, if there are no steps
    is_change  the code is the user's own change, which need not be wrong
    """

    bug: str
    steps: tuple[int, ...]
    needs: Literal["any", "all", "later"] = "any"
    rule: Rule | None = None
    results: tuple[Transition, Transition] | None = None
    error: str = ""
    is_change: bool = False


class _Twins:
    """Converts states between a bug and the roles that it replaces.

    originals  for each class with faulty code, the role whose rules it overrides
    """

    def __init__(self, bug: Bug, nodes: Nodes) -> None:
        self.originals: dict[type, type[Role]] = {bug.role: bug.role.__mro__[1]}
        self._right: Mapping[type, type[Role]] = self.originals
        if bug.changes:
            roles = {type(part) for node in nodes for part in kinds(node)}
            self._right = {role: find_unchanged(role) for role in roles if list_applied(role)}
            self.originals = {own: each.bases[0] for each in bug.changes for own in each.own}
        self._wrong = {right: wrong for wrong, right in self._right.items()}

    def correct(self, state: State) -> State:
        return _convert(state, self._right)

    def spoil(self, state: State) -> State:
        return _convert(state, self._wrong)

    def step_correctly(self, state: State, action: SessionAction, monitor: Monitor) -> Transition:
        result = advance(self.correct(state), action, monitor)
        return replace(result, state=self.spoil(result.state))

    def switch(self, state: State, action: SessionAction, monitor: Monitor) -> Transition:
        """Take a step with the correct code, and keep that code."""
        return advance(self.correct(state), action, monitor)

    def compare(self, taken: Taken) -> tuple[Transition, Transition] | None:
        """Return both results of a step if they differ. Correct code that raises has none."""
        try:
            corrected = self.step_correctly(taken.before, taken.action, UNWATCHED)
        except CannotStep:
            return None
        same = corrected.state.world == taken.result.state.world
        return None if same else (taken.result, corrected)


def find_decisive(session: Session, replayer: Replayer) -> Slices[Decisive | None]:
    """Return where the session's known bug matters, or None if it has none."""
    bug = session.bug
    run = replayer.run
    if bug is None:
        return None
    twins = _Twins(bug, session.nodes)
    end = len(run.moves)
    setup = {name: value for name, value in session.setup.items() if name != "bug"}
    correct_start = Session(session.protocol, setup, session.world.rules.model).state
    steps = {i: Taken(i, move.before, move.action, move.result) for i, move in enumerate(run.moves)}
    changes: dict[int, Change] = {}
    if (first := twins.spoil(correct_start)).world != run.first.world:
        changes[START] = Change(first=first)
    for index, taken in steps.items():
        yield replayer.spend()
        if twins.compare(taken):
            changes[index] = Change(steppers={index: twins.step_correctly})
    if replayer.blocked:
        continuation = (yield from replayer.replay(Change())).steps
        if later := next(filter(twins.compare, continuation), None):
            steps[end] = later
            changes[end] = Change(at_end=twins.correct)
    options = list(changes)

    def suffices(kept: list[int]) -> Slices[bool]:
        return replayer.is_remedy(combine(changes[options[i]] for i in kept))

    remedies, together = yield from find_remedies(len(options), suffices)
    indices = [options[i] for i in remedies]
    found = Decisive(bug.name, (), "all" if together else "any", is_change=bool(bug.changes))
    if not indices:
        correct = yield from replayer.replay(Change(first=correct_start))
        if correct.fails or correct.error:
            return found._replace(error=correct.error)
        indices = [(yield from _find_last_switch(replayer, twins))]
        found = found._replace(needs="later")
    shown = steps.get(indices[0])
    rule = find_rule(twins.originals, lambda: _run_again(session, replayer, shown))
    return found._replace(
        steps=tuple(_number_step(run, index, rule) for index in indices),
        rule=rule,
        results=twins.compare(shown) if shown else None,
    )


def _find_last_switch(replayer: Replayer, twins: _Twins) -> Slices[int]:
    """Return a move from which on the correct code avoids the failure, but not from the next one.

    This finds bugs that change how state is represented or checked, which no single step undoes.
    """
    low, high = START, len(replayer.run.moves)
    while high - low > 1:
        middle = (low + high) // 2
        avoids = yield from replayer.is_remedy(Change(steppers={middle: twins.switch}))
        low, high = (middle, high) if avoids else (low, middle)
    return low


def _number_step(run: RecordedRun, index: int, rule: Rule | None) -> int:
    """Return the step of a move. If a field is lost in the middle of it, that is the crash."""
    if index in (START, len(run.moves)):
        return 0 if index == START else run.last.step + 1
    move = run.moves[index]
    interrupted = index and run.moves[index - 1].step > move.step
    return run.moves[index - 1].step if interrupted and rule and rule.is_field else move.step


def _run_again(session: Session, replayer: Replayer, taken: Taken | None) -> None:
    """Run the faulty code of a step, or else that of the start."""
    if taken:
        advance(taken.before, taken.action, replayer.monitor)
    else:
        Session(session.protocol, session.setup, session.world.rules.model)


def _convert(state: State, classes: Classes) -> State:
    nodes = Map((pid, _convert_role(node, classes)) for pid, node in state.world.nodes.items())
    return replace(state, world=replace(state.world, nodes=nodes))


def _convert_role(node: Role, classes: Classes) -> Role:
    """Change the class of a node, its layers and the templates of its future layers."""
    if parts := dict(_convert_parts(node, classes)):
        node = with_fields(node, parts)
    return with_strategy(node, classes[type(node)]) if type(node) in classes else node


def _convert_parts(node: Role, classes: Classes) -> Iterator[tuple[str, Any]]:
    for name, held in vars(node).items():
        if isinstance(held, Role):
            yield name, _convert_role(held, classes)
        elif isinstance(held, Map) and isinstance(next(iter(held.values()), None), Role):
            yield name, Map((key, _convert_role(part, classes)) for key, part in held.items())
