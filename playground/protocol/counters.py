"""Properties of the counters with which a node tells a late reply from a current one.

A counter that repeats after a crash does harm only if a reply with that number is still in flight
and arrives at the wrong moment, which few runs reach. These properties fail at the crash or the
restart. They check how a role works, so they apply only to nodes that keep its design.
"""

from collections.abc import Iterator
from dataclasses import replace

from playground.protocol.properties import Clash, Property, System, Verdict, between
from playground.protocol.role import Role
from playground.protocol.steps import keeps_design

_SCOPE = "It checks only the nodes that keep the role's design."


def require_incarnations(*roles: type[Role], field: str = "incarnation") -> Property:
    """Return the property that each restart of a node of these roles raises `field`, which never
    falls.
    """

    @between(label=f"New {field}s")
    def restarts_counted(before: System, after: System) -> Verdict:
        restarted = _list_running(after, roles) - _list_running(before, roles)
        for pid, old, new in _read_counters(before, after, roles, field):
            if new == old and pid in restarted:
                return Clash(f"{pid} restarts without a new {field}")
            if new < old:
                return Clash(f"{pid} forgets its {field}")
        return True

    return replace(restarts_counted, doc=f"Each restart raises the {field}.\n\n{_SCOPE}")


def require_numbering(role: type[Role], field: str) -> Property:
    """Return the property that this field, which numbers a node's requests, never falls."""

    @between(label="New request numbers")
    def numbers_kept(before: System, after: System) -> Verdict:
        for pid, old, new in _read_counters(before, after, (role,), field):
            if new < old:
                return Clash(f"{pid} forgets the number of its last request")
        return True

    doc = f"The number of a node's last request survives a crash.\n\n{_SCOPE}"
    return replace(numbers_kept, doc=doc)


def _list_running(system: System, roles: tuple[type[Role], ...]) -> set[str]:
    return {node.pid for role in roles for node in system.up(role)}


def _read_counters(
    before: System, after: System, roles: tuple[type[Role], ...], field: str
) -> Iterator[tuple[str, int, int]]:
    """Yield each node that keeps a role's design, with the field before and after a step."""
    for role in roles:
        for old, new in zip(before.all(role), after.all(role), strict=True):
            if keeps_design(new, role):
                yield new.pid, getattr(old, field), getattr(new, field)
