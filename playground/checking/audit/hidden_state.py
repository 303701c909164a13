"""Finds state outside the fields of nodes, by comparing all that a protocol's code can reach.

A search takes two worlds with equal fields for the same, and tries a handler only once on each
state of a node. Anything else that a handler changes is shared by all nodes and all branches of the
search, and survives a crash. So the verdict holds only if no step depends on it.
"""

import sys
from collections.abc import Iterator
from contextlib import suppress
from io import IOBase
from pathlib import Path
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from playground.checking.audit.cached_results import find_stale_properties, has_stale_result
from playground.checking.audit.contents import (
    CACHED_FUNCTION,
    MAX_PARTS,
    Contents,
    is_frozen,
    is_own,
    read_contents,
)
from playground.checking.audit.trial import AuditRuns
from playground.checking.audit.variables import (
    Namespace,
    list_reached,
    locate_member,
    make_scope,
)
from playground.protocol import Role
from playground.protocol.accidents.sources import find_definition, read_files
from playground.protocol.execution import stack
from playground.protocol.function_parts import list_names_used
from playground.protocol.remarks import Remark, note_remark
from playground.session.session import Session

MAX_TOTAL_PARTS = 30_000
"""The parts that a snapshot reads before it looks only at the surface of further variables."""

SURFACE_PARTS = 20

_SHARED = "all nodes and runs share it, and no crash resets it"
_REMEDY = "if a step depends on it, keep it in a field of a role"


class Reading(NamedTuple):
    """What a variable held, as far as `limit` parts show it."""

    scope: Namespace
    name: str
    value: Any
    limit: int
    contents: Contents


class MemorySnapshot:
    """The contents of every variable that a protocol can reach.

    readings  by the identity of the variable's scope, and its name
    scopes    the user's modules and classes with the names that they had, by identity
    used      the names that occur in the user's functions
    """

    def __init__(self) -> None:
        self.readings: dict[tuple[int, str], Reading] = {}
        self.scopes: dict[int, tuple[Namespace, list[str]]] = {}
        self.used: set[str] = set()
        self._functions: set[FunctionType] = set()
        self._todo: list[tuple[Namespace, str]] = []
        self._parts = 0

    def add(self, root: object) -> None:
        """Read the variables that a module, class or function leads to."""
        self._follow(root)
        for scope, name in self._todo:  # the list grows during the loop
            with suppress(Exception):  # nothing that a user's object does may end a search
                self._read(scope, name)
        self._todo.clear()

    def _read(self, scope: Namespace, name: str) -> None:
        key = id(scope.variables), name
        if key in self.readings:
            return
        limit = MAX_PARTS if self._parts < MAX_TOTAL_PARTS else SURFACE_PARTS
        value = scope.variables[name]
        contents = read_contents(value, limit)
        self._parts += contents.size
        self.readings[key] = Reading(scope, name, value, limit, contents)
        for code in (type(value), *contents.code):
            self._follow(code)

    def _follow(self, code: Any) -> None:
        if type(code) is FunctionType and code not in self._functions and is_own(code):
            self._functions.add(code)
            names = list_names_used(code.__code__)
            self.used.update(names)
            self._todo += list_reached(code, names)
        elif issubclass(type(code), type | ModuleType) and id(code) not in self.scopes:
            for holder in code.__mro__ if isinstance(code, type) else [code]:
                if id(holder) not in self.scopes and is_own(holder):
                    self.add_scope(holder)

    def add_scope(self, holder: ModuleType | type) -> None:
        scope = make_scope(holder)
        names = scope.list_names()
        self.scopes[id(holder)] = scope, names
        self._todo += [(scope, name) for name in names]

    def add_fields(self, node: Role) -> None:
        """Read the fields of a node, which may hold an object that can change."""
        scope = make_scope(type(node))._replace(variables=vars(node))
        self._todo += [(scope, name) for name in node.names()]
        self.add(type(node))


def take_snapshot(session: Session) -> MemorySnapshot:
    """Read everything that the session's protocol can reach."""
    snapshot = MemorySnapshot()
    module = session.protocol.module
    # Its siblings come first, so that an object that it imports is named where it is defined.
    for holder in (*_list_siblings(module), module):
        snapshot.add_scope(holder)
    for world in (session.first_world, session.world):
        for node in world.nodes.values():
            snapshot.add_fields(node)
    return snapshot


def _list_siblings(protocol: ModuleType) -> list[ModuleType]:
    """Return the modules that a protocol imports from its own folder."""
    own = str(protocol.__file__)
    folder = Path(own).parent
    files = {file for file in read_files(protocol) - {own} if Path(file).parent == folder}
    modules = [each for each in [*sys.modules.values()] if type(each) is ModuleType]
    return [each for each in modules if vars(each).get("__file__") in files] if files else []


def find_changes(
    session: Session, before: MemorySnapshot, trial: AuditRuns | None = None
) -> list[Remark]:
    """Return a remark for each variable that has changed since the snapshot or cannot be compared,
    and for the state outside the fields that the trial has seen.

    The remarks are also noted, because a variable may not change again in a later search.
    """
    found: list[Remark] = []
    finders = [_find_changed_variables(before), _find_new_variables(before)]
    if trial:
        finders += [_find_mutated(trial), _find_stale(trial), _find_handles(trial, before)]
    for finder in finders:
        with suppress(Exception):  # nothing that a user's object does may end a search
            for remark in finder:
                found.append(remark)  # noqa: PERF402 - it keeps those before an exception
    remarks = [*dict.fromkeys(found)]
    for remark in remarks:
        note_remark(remark)
    return remarks


def _find_changed_variables(before: MemorySnapshot) -> Iterator[Remark]:
    reported: set[int] = set()  # an object may have several names, and gets one remark
    for reading in before.readings.values():
        remark = None
        with suppress(Exception):
            remark = None if id(reading.value) in reported else _review(reading, before)
        if remark:
            yield remark
            if not is_frozen(reading.value):
                reported.add(id(reading.value))


def _review(reading: Reading, before: MemorySnapshot) -> Remark | None:
    scope = reading.scope
    name = reading.name
    now = read_contents(scope.variables.get(name), reading.limit)
    path = reading.contents.find_difference(now)
    if path is not None:
        return _report_change(scope, name, path[:1])
    if name not in before.used:
        return None
    if now.opaque:
        problem = f"{scope.prefix}{name} holds {_describe_handle(now.opaque[0])}"
        return _make_remark(scope, name, f"{problem}: {_SHARED}")
    for cached in now.code:
        if type(cached) is CACHED_FUNCTION and has_stale_result(cached):
            problem = f"{scope.prefix}{name} has cached a result that differs from a fresh one"
            return _make_remark(scope, name, f"{problem}: {_SHARED}")
    return None


def _find_new_variables(before: MemorySnapshot) -> Iterator[Remark]:
    for scope, names in before.scopes.values():
        for name in scope.list_names():
            is_import = type(scope.variables.get(name)) is ModuleType
            if name not in names and not is_import:
                yield _report_change(scope, name, ())


def _report_change(scope: Namespace, name: str, path: tuple[str, ...]) -> Remark:
    """Describe a change of a variable, in the part to which the names in `path` lead."""
    if scope.role and name in scope.role.names():
        return _report_field(scope.role, name)
    part = "".join(f"{each} in " for each in path)
    problem = f"{part}{scope.prefix}{name} changed while the protocol ran: {_SHARED}"
    return _make_remark(scope, name, problem)


def _report_field(owner: type, field: str) -> Remark:
    what = f"a value in {owner.__name__}.{field}"
    problem = f"{what} changed in place, and with it every earlier state that holds it"
    remedy = "use an immutable value, such as a Record or a tuple, and assign a new one"
    return Remark("state", *locate_member(owner, field), problem, remedy)


def _make_remark(scope: Namespace, name: str, problem: str) -> Remark:
    line = find_definition(scope.file, scope.prefix + name)
    return Remark("state", scope.file, line, problem, _REMEDY)


def _find_mutated(trial: AuditRuns) -> Iterator[Remark]:
    """Yield a remark for each field with an object that a later step changed in place."""
    reported: set[tuple[type, str]] = set()
    for value, owner, field, contents in trial.inventory.held:
        if contents is None or (owner, field) in reported:
            continue
        if contents.find_difference(read_contents(value)) is not None:
            reported.add((owner, field))
            yield _report_field(owner, field)


def _find_stale(trial: AuditRuns) -> Iterator[Remark]:
    nodes = {id(node): node for world in trial.worlds for node in world.nodes.values()}
    parts = (part for node in nodes.values() for _, part in stack(node))
    for role, name in find_stale_properties(parts):
        problem = f"{role.__name__}.{name} has cached a result that differs from a fresh one"
        effect = "later states keep it, and no crash resets it"
        yield Remark("state", *locate_member(role, name), f"{problem}: {effect}", "use @property")


def _find_handles(trial: AuditRuns, before: MemorySnapshot) -> Iterator[Remark]:
    """Yield a remark for the first use of a handle, unless one in a variable has got a remark."""
    used = (reading for reading in before.readings.values() if reading.name in before.used)
    use = trial.handles.first_use
    if use and not any(reading.contents.opaque for reading in used):
        problem = f"{use.code.co_qualname} uses {_describe_handle(use.handle)}: {_SHARED}"
        yield Remark("state", use.code.co_filename, use.line, problem, _REMEDY)


def _describe_handle(handle: object) -> str:
    kind = type(handle)
    what = "a file" if isinstance(handle, IOBase) else f"a {kind.__module__}.{kind.__name__}"
    return f"{what}, whose contents a search cannot see"
