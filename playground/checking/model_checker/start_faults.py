"""Faults within the nodes' `start()`, which is over before a search takes its first step.

Each choice of them gets its own `Start`. A crash comes before one of the node's messages or
outputs, and a traitor withholds all messages of its start. A limit on states counts for each
`Start`. Random runs have no such faults.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import reduce
from itertools import combinations, product

from playground.checking.model_checker.driver import Start
from playground.checking.model_checker.faults import Faults
from playground.core import Action, Drop, StartCrash, World, step
from playground.core.crash_bounds import (
    Crashes,
    binding_groups,
    budget_of,
    crash_budgets,
    has_room,
    total_crashes,
)
from playground.core.step import is_at_start, list_start_crashes, start_nodes
from playground.protocol import Map, Pid


def add_start_faults(world: World, starts: Callable[[], Iterable[Start]]) -> Iterator[Start]:
    """Yield the starts, whose prefixes only corrupt nodes of `world`, and then their variants."""
    yield from starts()
    if not is_at_start(world):
        return
    faults = next(iter(starts())).faults
    budget = faults.crashes if faults.crash_points is None else 0
    yield from _silence_traitors(world, starts())
    for crashes in _choose_crashes(world, budget):
        pids = [crash.pid for crash in crashes]
        left = _deduct_crashes(world, budget, pids)
        cut = [
            _begin(world, (*crashes, *start.prefix), replace(start.faults, crashes=left))
            for start in starts()
            if start.world.corrupt.isdisjoint(pids)
        ]
        yield from cut
        yield from _silence_traitors(world, cut)


def _silence_traitors(world: World, starts: Iterable[Start]) -> Iterator[Start]:
    for start in starts:
        traitors = start.world.corrupt - world.corrupt
        if drops := [Drop(each) for each in start.world.network if each.src in traitors]:
            yield _begin(world, (*start.prefix, *drops), start.faults)


def _begin(world: World, prefix: tuple[Action, ...], faults: Faults) -> Start:
    return Start(reduce(step, prefix, world), faults, prefix, is_variant=True)


def _choose_crashes(world: World, crashes: Crashes) -> Iterator[tuple[StartCrash, ...]]:
    """Yield each choice of at least one crash that the bounds allow, the smallest first."""
    rules = world.rules
    points = list_start_crashes(start_nodes(rules.unstarted, rules.model, ()).node_steps)
    by_node = {pid: [p for p in points if p.pid == pid] for pid in budget_of(world, crashes)}
    candidates = [pid for pid in by_node if by_node[pid]]
    for size in range(1, total_crashes(crashes) + 1):
        for pids in combinations(candidates, size):
            if _may_crash(world, crashes, pids):
                yield from product(*(by_node[pid] for pid in pids))


def _may_crash(world: World, crashes: Crashes, pids: Sequence[Pid]) -> bool:
    groups = binding_groups(world, crashes)
    left = crash_budgets(_deduct_crashes(world, crashes, pids))
    return min(left.values()) >= 0 and all(has_room(groups, {*pids} - {p}, p) for p in pids)


def _deduct_crashes(world: World, crashes: Crashes, pids: Sequence[Pid]) -> Crashes:
    """Return the budget that is left once these nodes have crashed."""
    if isinstance(crashes, int):
        return crashes - len(pids)
    spent = Counter(map(budget_of(world, crashes).get, pids))
    budgets = zip(crashes, crash_budgets(crashes).items(), strict=True)
    return Map((role, most - spent[name]) for role, (name, most) in budgets)
