"""A complete search has shown its properties every state that `core.step` reaches in the bounds.

Any such state could be the one that violates a property.  The reference runs use no search code.
"""

from dataclasses import replace
from functools import partial
from random import Random

import pytest

from playground.core import (
    Crash,
    Drop,
    Duplicate,
    Elapse,
    Fire,
    Forge,
    NotEnabled,
    Recover,
    SetClock,
    enabled_actions,
    step,
)
from playground.core.assumptions import may_be_unsent
from playground.protocol import Choice, Property
from playground.protocol.observations import InFlight, Trace
from playground.search import Bounds, search
from tests.checking.model_checker.generated import Actor, Cell, generate
from tests.checking.model_checker.plain import _spans


def candidates(world, left, copies, random):
    """Yield actions, each with the budget that it spends."""
    for action in enabled_actions(world):
        if not isinstance(action, Elapse):
            timeout = isinstance(action, Fire) and not isinstance(action.timer.bare, Choice)
            yield action, "timers" if timeout else ""
    yield from ((Elapse(by), "") for by in _spans(world, left))
    yield from ((ask, "extra") for ask in left.extra)
    yield from ((Forge(e), "forgeries") for e in left.forgeable)
    if messages := [e for e in world.network if not world.rules.accesses(e)]:
        e = random.choice(messages)
        yield Drop(e), "" if may_be_unsent(world, e) else "drops"
        yield Duplicate(e), "" if copies else "duplicates"
    pid = random.choice(world.rules.pids)
    if pid not in world.rules.memory and pid not in world.crash_points:
        yield Crash(pid, random.choice([None, *range(6)])), "crashes"
    yield Recover(pid), "recoveries"
    yield SetClock(pid, 1 + random.choice([-1, 1]) * world.rules.model.drift), "drifts"


def reference_run(world, left, copies, random):
    trace = ()
    for _ in range(14):
        options = candidates(world, left, copies, random)
        if not (allowed := [(a, name) for a, name in options if getattr(left, name, 1) != 0]):
            return
        action, name = random.choice(allowed)
        try:
            world, trace = step(world, action), (*trace, action)
        except NotEnabled:
            continue
        if budget := getattr(left, name, None):
            left = replace(left, **{name: () if name == "extra" else budget - 1})
        yield world, trace


def observe(system, observation):
    if isinstance(observation, Trace):
        return system.told(observation)
    read = system.in_flight if isinstance(observation, InFlight) else system.seen
    return sorted(map(repr, read(observation)))


def whole(system, sees):
    """Reads `fuel` only in some states, so that its read set grows during the search."""
    nodes = [(n.pid, n.value, n.disk and (n.fuel,)) for n in system.all(Actor)]
    return repr((nodes, [n.pid for n in system.up(Actor)], [observe(system, o) for o in sees]))


def cells(system, sees):
    return repr([(cell.pid, cell.value) for cell in system.all(Cell)])


def missed(seed):
    """Return the runs to states that the search never checked; None if it is not complete."""
    start, faults, copies = generate(seed)
    sees, shown, random = start.rules.observed, set(), Random(seed)
    properties = [
        Property(view.__name__, "always", lambda s, v=view: not shown.add(v(s, sees)), sees=sees)
        for view in (whole, cells)
    ]
    how = random.choice([{}, {}, {}, {"exact": True}])
    if not search(start, properties, faults, Bounds(states=3_000), copies=copies, **how).complete:
        return None
    reached = (pair for _ in range(40) for pair in reference_run(start, faults, copies, random))
    return [trace for w, trace in reached if not {whole(w, sees), cells(w, sees)} <= shown]


@pytest.mark.parametrize(
    "seeds", [range(31), pytest.param(range(31, 400), marks=pytest.mark.slow)], ids=["few", "many"]
)
def test_a_complete_search_misses_no_state_that_the_core_reaches(seeds):
    complete = {seed: runs for seed in seeds if (runs := missed(seed)) is not None}
    assert {seed: min(runs, key=len) for seed, runs in complete.items() if runs} == {}
    assert len(complete) > 0.7 * len(seeds)


def sparse(system, sees):
    """Reads the layers only in some states."""
    first, *rest = system.all(Actor)
    nodes = first.value, first.disk and cells(system, ()), [n.disk for n in rest]
    return repr((nodes, [observe(system, o) for o in sees], sees and len(system.up(Actor))))


def missed_steps(seed):
    """Return the runs whose last step the search never checked; None if it is not complete."""
    start, faults, copies = generate(seed)
    shown, random, runs = set(), Random(seed), []
    sets = tuple(o for o in start.rules.observed if not isinstance(o, Trace | InFlight))
    view = partial(sparse, sees=sets)
    steps = Property("steps", "between", lambda a, b: not shown.add((view(a), view(b))), sees=sets)
    if not search(start, [steps], faults, Bounds(states=3_000), copies=copies).complete:
        return None
    for _ in range(40):
        before = view(start)
        for world, trace in reference_run(start, faults, copies, random):
            after = view(world)
            if before != after and (before, after) not in shown:
                runs.append(trace)
            before = after
    return runs


@pytest.mark.parametrize(
    "seeds", [range(10), pytest.param(range(10, 150), marks=pytest.mark.slow)], ids=["few", "many"]
)
def test_a_complete_search_misses_no_step_that_the_core_takes(seeds):
    complete = {seed: runs for seed in seeds if (runs := missed_steps(seed)) is not None}
    assert {seed: min(runs, key=len) for seed, runs in complete.items() if runs} == {}
    assert len(complete) > 0.7 * len(seeds)
