"""Finds the states in which a one-line change makes a difference.

Runs of the correct protocol are recorded once. A mutant repeats only those of their steps that
call the changed method, which takes a fraction of a second.
"""

import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from math import inf
from random import Random
from types import CodeType
from typing import Any, NamedTuple
from unittest.mock import patch

from benchmarks.candidates import SUBJECTS
from benchmarks.planted import Planted, read_sources
from playground.catalog import catalog, scenario
from playground.checking.fuzz.campaign import Budget, fuzz
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.random_runs.runner import Run, node_of
from playground.core import Action, Ask, CannotStep, Deliver, Fire, Recover, World
from playground.core.step import Step, perform
from playground.protocol.events import Emit
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.mutants import shown

RECORDED_STEPS = 30_000, 8_000
"""The fuzzer's steps with a protocol's first set-up, and with each other one."""

SIZES = {"n", "noop", "spare", "clients", "period"}
"""Scenarios with other options are left out."""

ENOUGH_DIFFERENCES = 12
MAX_REPEATED = 4_000


class Recording(NamedTuple):
    """A run, with the name of its scenario if it has one."""

    setup: Mapping[str, Any]
    actions: Sequence[Action]
    scenario: str = ""


class Point(NamedTuple):
    """A step of a recorded run, which has `length` actions up to and including this one."""

    run: Recording
    length: int
    before: World
    after: Step


def list_safety_properties(session: Session) -> tuple[str, ...]:
    return tuple(p.name for p in session.properties if p.kind != "eventually")


def _record_scenarios(protocol: str) -> Iterator[Recording]:
    """Play each scenario, with its known bug if it has one, for as long as it is in the model."""
    for name, path in sorted(shown(protocol).items()):
        script = scenario.load(path).scenario
        setup = {key: value for key, value in script.setup.items() if key != "bug"}
        if {*setup} <= SIZES:
            session = Session(catalog.load(protocol), script.setup)
            for line in (line for step in script.step for line in step.do):
                with suppress(BadInput):
                    session.execute(line)
            steps = [done for _, done in session.history.walk(1, session.state.step)]
            yield Recording(
                setup, [s.action for s in steps if s.action and not s.state.outside], name
            )


def _record_fuzzing(protocol: str, setup: Mapping[str, Any], steps: int) -> Iterator[Recording]:
    logs: dict[int, list[Action]] = {}
    check = Run.check

    def note_and_check(run: Run) -> None:
        logs[id(run.log)] = run.log
        check(run)

    session = Session(catalog.load(protocol), setup)
    with patch.object(Run, "check", note_and_check):
        fuzz(session, Scope(properties=list_safety_properties(session)), Budget(inf, steps))
    return (Recording(setup, log) for log in logs.values())


@cache
def index_steps(protocol: str) -> dict[str, list[Point]]:
    """Return the distinct steps that call each method: those of scenarios, then the random ones."""
    runs = [*_record_scenarios(protocol)]
    for at, setup in enumerate(SUBJECTS[protocol].setups):
        runs += _record_fuzzing(protocol, setup, RECORDED_STEPS[bool(at)])
    index: dict[str, list[Point]] = defaultdict(list)
    starts: dict[str, tuple[World, dict[Action, Any]]] = {}  # trees, as runs share their prefixes
    seen = set()
    for run in runs:
        if (key := repr(run.setup)) not in starts:
            starts[key] = Session(catalog.load(protocol), run.setup).world, {}
        world, branches = starts[key]
        for length, action in enumerate(run.actions, 1):
            if action not in branches:
                reacts = isinstance(action, Deliver | Fire | Ask | Recover)
                reaction = reacts and (run.scenario, world.nodes.get(node_of(action)), action)
                try:
                    step, called = _trace(world, action, reacts and reaction not in seen)
                except CannotStep:  # it needs a scenario's bug, or one of the fuzzer's twins
                    continue
                seen.add(reaction)
                branches[action] = step.world, {}
                for place in called:
                    index[place].append(Point(run, length, world, step))
            world, branches = branches[action]
    for points in index.values():
        Random(0).shuffle(points)
        points.sort(key=lambda point: not point.run.scenario)
    return index


def _trace(world: World, action: Action, is_new: bool) -> tuple[Step, set[str]]:
    """Take a step, and if it is a new one, name the functions that it calls."""
    called: set[str] = set()
    sys.settrace((lambda frame, *_: called.add(frame.f_code.co_qualname)) if is_new else None)
    try:
        return perform(world, action), called
    finally:
        sys.settrace(None)


def install(bug: Planted) -> bool:
    """Replace a method's code in this process, so that the recorded states run the mutant. Return
    False if the edit is to a field.
    """
    owner, name = bug.place.split(".")
    method = vars(getattr(catalog.load(bug.protocol).module, owner)).get(name)
    if not hasattr(method, "__code__"):
        return False
    module = sys.modules[method.__module__]
    source = bug.edit(read_sources(bug.protocol))[module.__name__.rpartition(".")[2]]
    code = compile(source, str(module.__file__), "exec")
    for part in (owner, name):
        code = next(c for c in code.co_consts if isinstance(c, CodeType) and c.co_name == part)
    method.__code__ = code
    return True


def find_differences(bug: Planted) -> tuple[list[Point], int]:
    """Return steps in which an installed mutant does something new, and how many were repeated.
    Raises CannotStep if a handler raises an exception.
    """
    found: dict[object, Point] = {}
    repeated = 0
    for point in index_steps(bug.protocol)[bug.place][:MAX_REPEATED]:
        repeated += 1
        if _is_new(perform(point.before, point.run.actions[point.length - 1]), point):
            found.setdefault(point.run.scenario or repeated, point)
            if sum(not each.run.scenario for each in found.values()) >= ENOUGH_DIFFERENCES:
                break
    return [*found.values()], repeated


def _is_new(step: Step, point: Point) -> bool:
    """Return whether the correct protocol could not have done the same by losing messages."""
    right = point.after
    if step.world.nodes not in (right.world.nodes, point.before.nodes):
        return True
    is_ignored = step.world.nodes != right.world.nodes
    did, expected = _list_effects(step), _list_effects(right)
    return bool(did) if is_ignored else not did <= expected


def _list_effects(step: Step) -> set[object]:
    outputs = (e for done in step.node_steps for e in done.effects if isinstance(e, Emit))
    return {*step.sent, *outputs}
