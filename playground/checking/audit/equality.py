"""Finds values that are equal although their contents differ.

A search explores only one of two equal states, and a network keeps equal messages as copies of one.
So what `==` ignores is lost, whether by an `__eq__` of the user's, by `compare=False`, or because
an attribute is no field. The values of the trial runs are compared with each other to notice that.
"""

from collections.abc import Hashable, Sequence
from contextlib import suppress
from functools import lru_cache, partial
from typing import Any

from playground.checking.audit.contents import is_own, list_parts, read_contents
from playground.checking.audit.inventory import Held, find_written_eq
from playground.checking.audit.trial import AuditRuns
from playground.checking.audit.variables import locate_member
from playground.protocol import Role
from playground.protocol.containment import bounded
from playground.protocol.remarks import Remark, note_remark
from playground.session.session import Session

MAX_DISTINCT = 40
"""The most unequal values of one group with which each further value is compared."""

MAX_LINES = 100_000
"""The most lines of the user's `__eq__` methods to run."""


def find_conflated(session: Session, trial: AuditRuns) -> list[Remark]:
    """Return a remark for each class of the user's with equal values of different contents."""
    groups: dict[Hashable, list[Any]] = {}
    for held in _list_candidates(trial):
        with suppress(Exception):  # nothing that a user's object does may end a search
            if (key := _choose_group(held)) is not None:
                groups.setdefault(key, []).append(held.value)
    remarks: dict[tuple[str, int], Remark] = {}
    with suppress(Exception):  # an `__eq__` may not end
        bounded(partial(_compare_groups, [*groups.values()], remarks), lines=MAX_LINES)
    for remark in remarks.values():
        note_remark(remark)
    return [*remarks.values()]


def _list_candidates(trial: AuditRuns) -> list[Held]:
    """Return the irregular values. A node with an attribute beside its fields is one, and may equal
    a regular node, so all nodes of its role are added.
    """
    held = trial.inventory.held
    roles = {type(each.value) for each in held if issubclass(type(each.value), Role)}
    nodes = {id(node): node for world in trial.worlds for node in world.nodes.values()}
    return held + [Held(n, type(n), "", None) for n in nodes.values() if type(n) in roles]


def _choose_group(held: Held) -> Hashable:
    """Return a key that is the same for values which a search may compare, or None."""
    kind: Any = type(held.value)
    comparer = _find_comparer(kind)
    if comparer is None:
        return None
    if issubclass(kind, Role):
        return kind, held.value.pid
    if is_own(comparer):
        return comparer
    # Named tuples of two classes may be equal, which matters only if one field holds both.
    return comparer, held.owner, held.field


@lru_cache(maxsize=1024)
def _find_comparer(kind: Any) -> type | None:
    """Return the class whose `__eq__` compares a user's values, unless it goes by identity."""
    comparer: type = next(base for base in kind.__mro__ if "__eq__" in vars(base))
    return comparer if is_own(kind) and comparer is not object else None


def _compare_groups(groups: list[list[Any]], remarks: dict[tuple[str, int], Remark]) -> None:
    for values in groups:
        with suppress(TypeError, AttributeError, ValueError):  # an `__eq__` may expect its own type
            if remark := _compare_values(values):
                remarks.setdefault((remark.file, remark.line), remark)


def _compare_values(values: Sequence[Any]) -> Remark | None:
    distinct: list[Any] = []
    for value in values:
        if value not in distinct:
            if len(distinct) < MAX_DISTINCT:
                distinct.append(value)
            continue
        twin = distinct[distinct.index(value)]
        if type(twin) is not type(value):
            return _report_types(type(twin), type(value))
        # If the parts are equal, any difference within them is found in their own group.
        if list_parts(twin) != list_parts(value):
            path = read_contents(twin).find_difference(read_contents(value))
            if path is not None:
                return _report_part(type(value), path[0] if path else "")
    return None


def _report_types(first: type, second: type) -> Remark:
    problem = f"values of the classes {first.__name__} and {second.__name__} are equal"
    file, line = locate_member(second, "__eq__")
    remedy = "make both Records, without an __eq__"
    return Remark("state", file, line, f"{problem}, so a search may confuse them", remedy)


def _report_part(kind: type, name: str) -> Remark:
    """Describe two equal values of a class that differ in the attribute `name`, or in an item."""
    differ = f"their {name} differs" if name else "their contents differ"
    problem = f"two values of {kind.__name__} are equal although {differ}"
    if method := find_written_eq(kind):
        file = method.co_filename
        line = method.co_firstlineno
        remedy = "remove this __eq__, or let it compare everything"
    else:
        file, line = locate_member(kind, name)
        remedy = f"declare {name or 'each part'} as a field that == compares"
    return Remark("state", file, line, f"{problem}, so a search may confuse them", remedy)
