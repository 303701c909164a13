"""Measures whether searches have exercised a change. If not, "no violation" says nothing about it.

A change's *targets* are its lines, and DIFFERENCE: a step that the original code would have taken
otherwise. Lines alone are not enough. An acceptor that relabels its vote with its promise runs all
its lines with one proposal, but the two ballots are then equal. The difference is no target for a
change whose source is that of the original, nor for one that takes effect as the nodes start.

A known bug is measured too. Its only target is the difference, since most repeat correct lines.

A step is measured by taking it again in a world with only its node, with and without the change.
"""

import ast
import inspect
from textwrap import dedent
from types import CodeType
from typing import Final, Literal

from playground.catalog.changes import Change, find_unchanged, list_applied
from playground.catalog.idle_members import list_members
from playground.checking.model_checker.exhaustive.coverage import CodeLine, LineTracer
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.result import Result
from playground.checking.model_checker.timekeeping import is_overdue
from playground.core import Action, CannotStep, Crash, Deliver, World, perform
from playground.core.step import Step
from playground.protocol import Instant, Map, Role
from playground.protocol.events import Effect
from playground.protocol.reason_lines import omit_reasons
from playground.protocol.role import kinds
from playground.session.session import Session
from playground.values import replace
from playground.why.known_bug import convert_role

DIFFERENCE: Final = "difference"

Target = CodeLine | Literal["difference"]


class ChangeCoverage:
    """What the searches of a session's changes have yet to exercise.

    lines         those of the changes, except the ones that run as the nodes start
    missing       the targets that no completed search has reached
    is_copy       the changes only repeat methods of the original
    has_searched  some search was completed
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self._originals = _map_originals(session)
        # `own` are the classes that hold a change's code, as opposed to the roles that it edits.
        classes = [own for change in session.changes for own in change.own] or [*self._originals]
        files = {inspect.getfile(own) for own in classes}
        names = {name for own in classes for name in vars(own)} - {"__pane__", "__waits__"}

        def is_changed(code: CodeType) -> bool:
            return code.co_filename in files and code.co_name in names

        self._tracer = LineTracer(session.nodes, is_changed)
        has_methods = bool(self._tracer.unrun)
        model = session.world.rules.model
        self._tracer.trace(Session, session.protocol, session.setup, model)
        self._places = self._tracer.unrun
        self.lines = self._tracer.list_all_lines(self._places)
        self.missing: set[Target] = {*self.lines} if session.changes else set()
        self.is_copy = bool(session.changes) and all(map(_is_copy, session.changes))
        acts_at_start = (has_methods and not self.lines) or self._starts_differently()
        if not (self.is_copy or acts_at_start):
            self.missing.add(DIFFERENCE)
        self.has_searched = False
        self._steps: dict[tuple[Body, Action, Instant | None], frozenset[Target]] = {}

    def _starts_differently(self) -> bool:
        session = self._session
        setup = {name: value for name, value in session.setup.items() if name != "bug"}
        restored = [convert_role(node, self._originals) for node in session.nodes]
        return restored != list(session.protocol.setup(setup))

    def record(self, result: Result) -> None:
        """Strike out the targets that a search has reached, if it is complete up to its depth or
        has only taken the random walks that were asked for.
        """
        if result.violation or not (result.cut or result.stopped in (None, "depth", "walks")):
            return
        self.has_searched = True
        last = result.behaviour
        for behaviour in (*last.earlier, last) if last else ():
            self.missing -= self._run_prelude(behaviour)
            for call in behaviour.list_calls():
                if not self.missing or is_overdue():
                    return
                self.missing -= self.measure(behaviour, *call)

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
        if not any(type(part) in self._originals for part in kinds(body.role)):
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
        return lines if self._is_same(original, changed) else lines | {DIFFERENCE}

    def _is_same(self, original: Step | None, changed: Step | None) -> bool:
        if original is None or changed is None:
            return original is changed
        if original.world != self._restore(changed.world):
            return False
        # A known bug may only reorder its effects. A change that does so is exercised by a crash.
        return bool(self._session.changes) or _list_effects(original) == _list_effects(changed)

    def _restore(self, world: World) -> World:
        """Return the world with the original code, and the same fields."""
        nodes = world.nodes.items()
        return replace(world, nodes=Map((p, convert_role(n, self._originals)) for p, n in nodes))


def measure_search(session: Session, result: Result) -> ChangeCoverage:
    """Return how far a single search has exercised the session's changes."""
    exercise = ChangeCoverage(session)
    exercise.record(result)
    return exercise


def _map_originals(session: Session) -> dict[type[Role], type[Role]]:
    """Return the role that each class with a change or the known bug replaces."""
    if session.bug and not session.changes:
        return {session.bug.role: session.bug.role.__mro__[1]}
    roles = {type(part) for node in session.nodes for part in kinds(node)}
    return {role: find_unchanged(role) for role in roles if list_applied(role)}


def _is_copy(change: Change) -> bool:
    """Check whether all members of a change are methods with the same source as the original's."""
    members = [(own, name) for own in change.own for name in list_members(own)]
    for own, name in members:
        source = _read_method(own, name)
        if source is None or source not in (_read_method(base, name) for base in change.bases):
            return False
    return True


def _read_method(role: type, name: str) -> str | None:
    """Return a method's statements without comments, reasons and docstring, or None if it is no
    method or calls `super`, which means something else in a subclass.
    """
    method = getattr(role, name, None)
    if not inspect.isfunction(method) or "super" in method.__code__.co_names:
        return None
    try:
        definition = ast.parse(omit_reasons(dedent(inspect.getsource(method)))).body[0]
    except OSError, SyntaxError:  # it has no file, or a string in it prevents the dedent
        return None
    if not isinstance(definition, ast.FunctionDef):
        return None
    body = definition.body[1:] if ast.get_docstring(definition) else definition.body
    parameters = [each.arg for each in definition.args.args]
    return "\n".join([*parameters, *map(ast.unparse, (*definition.args.defaults, *body))])


def _list_effects(done: Step) -> list[Effect]:
    return [effect for node_step in done.node_steps for effect in node_step.effects]


def _try_step(world: World, action: Action) -> Step | None:
    try:
        return perform(world, action)
    except CannotStep:
        return None
