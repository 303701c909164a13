"""Bounds on the number of crashes in a run: in total, per role, or per group of the model."""

from __future__ import annotations

from playground.core.errors import GroupsFailed, NotEnabled
from playground.core.world import World
from playground.protocol import Map, Pid
from playground.protocol.model import CrashGroup

Crashes = int | Map[str, int]
"""A total, or a bound per role such as {acceptor: 1, proposer: 1}; other roles do not crash."""


def total_crashes(crashes: Crashes) -> int:
    return crashes if isinstance(crashes, int) else sum(crashes.values())


def role_members(world: World, role: str) -> tuple[Pid, ...]:
    """Return the nodes of a role, whose name is matched case-insensitively."""
    return tuple(
        pid
        for pid in world.rules.pids
        if role.lower() in (c.__name__.lower() for c in type(world.nodes[pid]).__mro__)
    )


def require_members(world: World, role: str) -> tuple[Pid, ...]:
    """Return the nodes of a role. Raises NotEnabled if there are none."""
    if found := role_members(world, role):
        return found
    roles = sorted({type(node).__name__ for node in world.nodes.values()})
    raise NotEnabled(f"no node has the role {role}; choose from {', '.join(roles)}")


def crash_budgets(crashes: Crashes) -> dict[str, int]:
    """Return the number of crashes allowed, by budget name."""
    if isinstance(crashes, int):
        return {"crashes": crashes}
    return {f"crashes of {role}": most for role, most in crashes.items()}


def crashable_nodes(world: World, crashes: Crashes) -> frozenset[Pid]:
    """Return the nodes that may crash."""
    most = crash_budgets(crashes)
    return frozenset(pid for pid, name in budget_of(world, crashes).items() if most[name])


def budget_of(world: World, crashes: Crashes) -> dict[Pid, str]:
    """Return the budget that each node's crash is charged to. Other nodes do not crash."""
    if isinstance(crashes, int):
        return {pid: "crashes" for pid in world.rules.pids if pid not in world.rules.memory}
    found: dict[Pid, str] = {}
    for role in crashes:
        for pid in require_members(world, role):
            found.setdefault(pid, f"crashes of {role}")
    return found


def crash_groups(world: World) -> list[CrashGroup]:
    """Return the model's groups in this world, or [] if it has none. Raises GroupsFailed."""
    groups = world.rules.model.groups
    try:
        return [CrashGroup(frozenset(pids), n) for pids, n in groups(world)] if groups else []
    except Exception as error:  # the function is protocol code
        if world.tampered:  # which need not cope with forged values
            return []
        raise GroupsFailed(error) from error


def is_refined_by_groups(start: World) -> bool:
    """Return whether the model's `crashes` is the bound of its groups, and was not overridden."""
    lowest = min((group.crashes for group in crash_groups(start)), default=None)
    return lowest == start.rules.model.crashes
