"""Measures whether searches have exercised a change. If not, "no violation" says nothing about it.

A *change* is a user's variant of a protocol, which overrides some of its methods or fields. Its
*targets* are its lines, and DIFFERENCE: a step that the original code would have taken otherwise.
Lines alone are not enough. An acceptor that relabels its vote with its promise runs all its lines
with one proposal, but the two ballots are then equal. A change may also equal the original, so the
difference is a target only once some run has shown one, or if the change has nothing but fields.

A step is measured by taking it again in a world with only its node, with and without the change.
"""

from __future__ import annotations

import inspect
from itertools import takewhile
from types import CodeType
from typing import Final, Literal

from playground.catalog.changes import find_unchanged, list_applied, runs_change
from playground.core import Action, CannotStep, Crash, Deliver, World, perform
from playground.model_checker.exhaustive.coverage import Line, LineTracer
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.packed.body import Body
from playground.model_checker.result import Result
from playground.model_checker.timekeeping import is_overdue
from playground.protocol import Instant, Map
from playground.protocol.roles import kinds
from playground.session.session import Session
from playground.values import replace
from playground.why.known_bug import convert_role

DIFFERENCE: Final = "difference"

Target = Line | Literal["difference"]


class Exercise:
    """What the searches of a session's changes have yet to exercise.

    lines         those of the changes, except the ones that run as the nodes start
    missing       the targets that no completed search has reached
    has_searched  some search was completed
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        roles = {type(part) for node in session.nodes for part in kinds(node)}
        self._originals = {role: find_unchanged(role) for role in roles if list_applied(role)}
        # `own` are the classes that hold a change's code, as opposed to the roles that it edits.
        classes = [own for change in session.changes for own in change.own]
        files = {inspect.getfile(own) for own in classes}
        names = {name for own in classes for name in vars(own)} - {"__pane__"}

        def is_changed(code: CodeType) -> bool:
            return code.co_filename in files and code.co_name in names

        self._tracer = LineTracer(session.nodes, is_changed)
        has_methods = bool(self._tracer.unrun)
        model = session.world.rules.model
        self._tracer.trace(Session, session.protocol, session.setup, model)
        self._places = self._tracer.unrun
        self.lines = self._tracer.list_all_lines(self._places)
        self.missing: set[Target] = {*self.lines}
        if not (has_methods or self._starts_differently()):
            self.missing.add(DIFFERENCE)
        self.has_searched = False
        self._reached: set[Target] = set()
        self._steps: dict[tuple[Body, Action, Instant | None], frozenset[Target]] = {}

    def _starts_differently(self) -> bool:
        session = self._session
        setup = {name: value for name, value in session.setup.items() if name != "bug"}
        restored = [convert_role(node, self._originals) for node in session.nodes]
        return restored != list(session.protocol.setup(setup))

    def expect_difference(self) -> None:
        """Note that some run differs from the original's, so a completed search must have one."""
        if DIFFERENCE not in self._reached:
            self.missing.add(DIFFERENCE)

    def has_reached_difference(self, result: Result) -> bool:
        """Return whether a search has a step that differs from the original's."""
        last = result.behaviour
        searched = (*last.earlier, last) if last else ()
        steps = ((each, call) for each in searched for call in each.list_calls())
        in_time = takewhile(lambda _: not is_overdue(), steps)
        return any(DIFFERENCE in self.measure(each, *call) for each, call in in_time)

    def record(self, result: Result) -> None:
        """Strike out the targets that a search has reached, if it is complete up to its depth or
        has only taken the random walks that were asked for.
        """
        if result.violation or result.stopped not in (None, "depth", "walks"):
            return
        self.has_searched = True
        last = result.behaviour
        for behaviour in (*last.earlier, last) if last else ():
            self._strike(self._run_prelude(behaviour))
            for call in behaviour.list_calls():
                if not self.missing or is_overdue():
                    return
                self._strike(self.measure(behaviour, *call))

    def _strike(self, targets: frozenset[Target]) -> None:
        self._reached |= targets
        self.missing -= targets

    def _run_prelude(self, behaviour: Behaviour) -> frozenset[Target]:
        self._tracer.reset()
        self._tracer.trace(behaviour.repeat_prelude)
        return self._list_traced()

    def _list_traced(self) -> frozenset[Target]:
        return frozenset(self._tracer.list_all_lines(self._places - self._tracer.unrun))

    def measure(
        self, behaviour: Behaviour, i: int, body: Body, action: Action, now: Instant | None
    ) -> frozenset[Target]:
        """Return the targets that node `i` reaches if it takes an action in this state."""
        if not runs_change([body.role]):
            return frozenset()
        key = body, action, now
        if key not in self._steps:
            network = type(behaviour.start.network)()
            if isinstance(action, Deliver):
                network = network.put(action.envelope)
            world = behaviour.isolate_node(i, body, network, now)
            self._steps[key] = self._measure_step(world, action)
        return self._steps[key]

    def _measure_step(self, world: World, action: Action) -> frozenset[Target]:
        self._tracer.reset()
        changed = self._tracer.trace(_try_step, world, action)
        lines = self._list_traced()
        # Without a changed method, only a field can matter, as when a crash resets it.
        may_differ = lines or not self.lines or isinstance(action, Crash)
        if not may_differ:
            return lines
        original = _try_step(self._restore(world), action)
        is_same = original == (changed and self._restore(changed))
        return lines if is_same else lines | {DIFFERENCE}

    def _restore(self, world: World) -> World:
        """Return the world with the original code, and the same fields."""
        nodes = world.nodes.items()
        return replace(world, nodes=Map((p, convert_role(n, self._originals)) for p, n in nodes))


def _try_step(world: World, action: Action) -> World | None:
    try:
        return perform(world, action).world
    except CannotStep:
        return None
