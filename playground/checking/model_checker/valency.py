"""Valence: the decisions that are still reachable from a world."""

from typing import Any, NamedTuple

from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.random_runs.walk import walk
from playground.checking.model_checker.result import Bounds
from playground.core import World
from playground.protocol import Pid, Property, System
from playground.protocol.observations import Observation, decisions

WALK_COUNT = 300
"""The number of random walks to try first if there are traitors."""


class Valence(NamedTuple):
    """Up to two values that a correct node can still decide. With two, the world is bivalent. With
    fewer, it is univalent or cannot decide, provided that the search was complete.
    """

    values: tuple[Any, ...]
    complete: bool


def find_valence(
    world: World,
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(states=20_000),
) -> Valence:
    """Search for a path to one decision, then for a path to a different one. Only decisions that
    the world observes count. Raises the same errors as `run`.
    """
    observations = decisions(world.rules.observed)
    values: list[Any] = []
    while len(values) < 2:
        # A violation of this property is a run to a decision that is not known yet.
        nothing_new = _no_other_decision(observations, tuple(values), world.corrupt)
        result = None
        if world.corrupt:  # forgeries have too many orders for an exhaustive search
            result = walk(world, [nothing_new], faults, bounds, walks=WALK_COUNT)
        if result is None or result.violation is None:
            result = run(world, [nothing_new], faults, bounds)
        if result.violation is None:
            return Valence(tuple(values), result.complete)
        values += sorted(
            _decided_values(result.violation.world, observations, world.corrupt) - set(values),
            key=repr,
        )
    return Valence(tuple(sorted(values[:2], key=repr)), True)


def _no_other_decision(
    decisions: list[Observation[Any]], values: tuple[Any, ...], traitors: frozenset[Pid]
) -> Property:
    def check(system: System) -> bool:
        return _decided_values(system, decisions, traitors).issubset(values)

    return Property("no other decision", "always", check, sees=tuple(decisions))


def _decided_values(
    system: System, decisions: list[Observation[Any]], traitors: frozenset[Pid]
) -> set[Any]:
    """Return the values that correct nodes have decided: the first field of each Decision."""
    facts = (fact for o in decisions for fact in system.seen(o))
    return {next(iter(decision)) for pid, decision in facts if pid not in traitors}
