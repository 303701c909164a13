"""Finds the steps at which the correct code would have avoided a known bug's failure.

A known bug is a subclass of a role. To correct one step, the nodes become instances of that role,
take the step, and become faulty again, so that all other steps run the bug as before.

Only a step whose result differs with the correct code can matter. The search first corrects each
of those alone, and then a minimal set of them together. If that fails too, it looks for a step from
which on the correct code avoids the failure. A step is reported as *decisive* only if such a replay
avoids the failure without raising.

The start counts as a step too, since a bug may set up its nodes differently. So does the fair
continuation of a blocked run, as a whole.
"""

from collections.abc import Iterator, Mapping
from typing import Any, Literal, NamedTuple

from playground.catalog.catalog import Bug
from playground.catalog.changes import find_unchanged, list_applied
from playground.core import CannotStep
from playground.core.monitor import Monitor
from playground.protocol import Map, Nodes, Role
from playground.protocol.execution import with_fields, with_strategy
from playground.protocol.role import kinds
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition, advance
from playground.values import replace
from playground.why.deviation import Deviation, combine
from playground.why.replay import Replayer
from playground.why.rules import Rule, find_rule
from playground.why.run import START, UNWATCHED, RecordedRun, ReplayedStep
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


class _Converter:
    """Converts states between a bug and the roles that it replaces.

    originals  for each class with faulty code, the role whose rules it overrides
    """

    def __init__(self, bug: Bug, nodes: Nodes) -> None:
        self.originals: dict[type, type[Role]] = {bug.role: bug.role.__mro__[1]}
        self._right: Mapping[type, type[Role]] = self.originals  # from faulty to correct classes
        if bug.changes:  # the user's own subclasses, of which a node may combine several
            roles = {type(part) for node in nodes for part in kinds(node)}
            self._right = {role: find_unchanged(role) for role in roles if list_applied(role)}
            self.originals = {own: each.bases[0] for each in bug.changes for own in each.own}
        self._wrong = {right: wrong for wrong, right in self._right.items()}

    def correct(self, state: State) -> State:
        return _convert(state, self._right)

    def make_faulty(self, state: State) -> State:
        return _convert(state, self._wrong)

    def step_correctly(self, state: State, action: SessionAction, monitor: Monitor) -> Transition:
        """Take one step with the correct code, and then return to the faulty code."""
        result = advance(self.correct(state), action, monitor)
        return replace(result, state=self.make_faulty(result.state))

    def switch(self, state: State, action: SessionAction, monitor: Monitor) -> Transition:
        """Take a step with the correct code, and keep that code."""
        return advance(self.correct(state), action, monitor)

    def compare(self, taken: ReplayedStep) -> tuple[Transition, Transition] | None:
        """Return a step's results with the bug and with the correct code, if they differ.

        Return None if they are equal, or if the correct code raises.
        """
        try:
            corrected = self.step_correctly(taken.before, taken.action, UNWATCHED)
        except CannotStep:
            return None
        same = corrected.state.world == taken.result.state.world
        return None if same else (taken.result, corrected)


class _Correction(NamedTuple):
    """A place where the correct code acts differently, with the deviation that runs it there.

    step_index  the index of a step, START, or the length of the run for its continuation
    step        the first step there that differs; None for the start
    """

    step_index: int
    deviation: Deviation
    step: ReplayedStep | None


def find_decisive(session: Session, replayer: Replayer) -> Slices[Decisive | None]:
    """Return where the session's known bug matters, or None if it has none."""
    bug = session.bug
    run = replayer.run
    if bug is None:
        return None
    converter = _Converter(bug, session.nodes)
    setup = {name: value for name, value in session.setup.items() if name != "bug"}
    correct_start = Session(session.protocol, setup, session.world.rules.model).state
    corrections = yield from _list_corrections(replayer, converter, correct_start)

    def suffices(kept: list[int]) -> Slices[bool]:
        return replayer.is_remedy(combine(corrections[i].deviation for i in kept))

    # `remedies` index `corrections`. Each avoids the failure alone, or only all `together` do.
    remedies, together = yield from find_remedies(len(corrections), suffices)
    found = Decisive(bug.name, (), "all" if together else "any", is_change=bool(bug.changes))
    # `indices` are the steps to report, and `shown` is the step whose two results are compared.
    if remedies:
        indices = [corrections[i].step_index for i in remedies]
        shown = corrections[remedies[0]].step
    else:
        all_correct = yield from replayer.replay(Deviation(first=correct_start))
        if all_correct.fails or all_correct.error:
            return found._replace(error=all_correct.error)
        switch = yield from _find_last_switch(replayer, converter)
        found = found._replace(needs="later")
        indices = [switch]
        shown = None if switch == START else _as_replayed(run, switch)
    rule = find_rule(converter.originals, lambda: _run_again(session, replayer, shown))
    return found._replace(
        steps=tuple(_number_step(run, index, rule) for index in indices),
        rule=rule,
        results=converter.compare(shown) if shown else None,
    )


def _list_corrections(
    replayer: Replayer, converter: _Converter, correct_start: State
) -> Slices[list[_Correction]]:
    """Compare the bug with the correct code at the start, in each step, and in the continuation."""
    run = replayer.run
    corrections = []
    first = converter.make_faulty(correct_start)
    if first.world != run.first.world:
        corrections.append(_Correction(START, Deviation(first=first), None))
    for index in range(len(run.steps)):
        yield replayer.spend()
        step = _as_replayed(run, index)
        if converter.compare(step):
            deviation = Deviation(step_functions={index: converter.step_correctly})
            corrections.append(_Correction(index, deviation, step))
    if replayer.blocked:
        unchanged = yield from replayer.replay(Deviation())
        if differing := next(filter(converter.compare, unchanged.steps), None):
            corrections.append(
                _Correction(len(run.steps), Deviation(at_end=converter.correct), differing)
            )
    return corrections


def _as_replayed(run: RecordedRun, index: int) -> ReplayedStep:
    step = run.steps[index]
    return ReplayedStep(index, step.before, step.action, step.result)


def _find_last_switch(replayer: Replayer, converter: _Converter) -> Slices[int]:
    """Return a step from which on the correct code avoids the failure, but not from the next one.

    This finds bugs that change how state is represented or checked, which no single step undoes.
    """
    # Binary search: a switch at `low` avoids the failure, and one at `high` comes too late.
    low, high = START, len(replayer.run.steps)
    while high - low > 1:
        middle = (low + high) // 2
        if (yield from replayer.is_remedy(Deviation(step_functions={middle: converter.switch}))):
            low = middle
        else:
            high = middle
    return low


def _number_step(run: RecordedRun, index: int, rule: Rule | None) -> int:
    """Return the step number that the user sees for the start, a step or the continuation.

    If the bug is in the declaration of a field, and a crash interrupts the step, then the field is
    lost in that crash, so the crash is cited.
    """
    if index == START:
        return 0
    if index == len(run.steps):
        return run.last.step + 1
    step = run.steps[index]
    # A crash point comes before the step that it interrupts, but has the higher step number.
    is_interrupted = index > 0 and run.steps[index - 1].number > step.number
    if is_interrupted and rule and rule.is_field:
        return run.steps[index - 1].number
    return step.number


def _run_again(session: Session, replayer: Replayer, taken: ReplayedStep | None) -> None:
    """Run the faulty code of a step, or else of the start, for `find_rule` to see its calls."""
    if taken:
        advance(taken.before, taken.action, replayer.monitor)
    else:
        Session(session.protocol, session.setup, session.world.rules.model)


def _convert(state: State, classes: Classes) -> State:
    """Return the state with each role's class replaced as `classes` says, and its fields kept."""
    nodes = Map((pid, convert_role(node, classes)) for pid, node in state.world.nodes.items())
    return replace(state, world=replace(state.world, nodes=nodes))


def convert_role(node: Role, classes: Classes) -> Role:
    """Change the class of a node, its layers and the templates of its future layers."""
    if parts := dict(_convert_parts(node, classes)):
        node = with_fields(node, parts)
    return with_strategy(node, classes[type(node)]) if type(node) in classes else node


def _convert_parts(node: Role, classes: Classes) -> Iterator[tuple[str, Any]]:
    """Yield each field that holds a role or a map of roles, with its converted value."""
    for name, held in vars(node).items():
        if isinstance(held, Role):
            yield name, convert_role(held, classes)
        elif isinstance(held, Map) and isinstance(next(iter(held.values()), None), Role):
            yield name, Map((key, convert_role(part, classes)) for key, part in held.items())
