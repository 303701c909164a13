"""Refuses a change with a member that cannot take effect, such as a misspelt method.

A search would pass, and seem to say that the change is safe.
"""

from __future__ import annotations

import inspect
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from types import CodeType, ModuleType
from typing import Any
from warnings import warn_explicit

from playground.catalog.changes import Change
from playground.protocol import Role
from playground.protocol.aliases import find_current_name, is_own_member, list_uses
from playground.text.errors import BadInput, Place, nearest_name

_GENERATED = frozenset(vars(type("Empty", (Role,), {})))
"""The members that every role's class gets."""


def refuse_idle_members(change: Change, running: Sequence[type[Role]]) -> None:
    """Raise BadInput unless all of a change can take effect in `running`, the roles with it."""
    members = [(owner, name) for owner in change.own for name in list_members(owner)]
    if not members:
        problem = f"{change.name} changes nothing; indent a method or a field below its first line"
        raise BadInput(problem, _locate(change.role))
    for owner, name in members:
        problems = [_describe_idleness(change, owner, name, role) for role in running]
        if all(problems):
            raise BadInput(f"{owner.__name__}.{name} {problems[0]}", _locate(owner, name))


def list_members(owner: type) -> Iterator[str]:
    """Yield the fields, methods and constants that the body of a class defines."""
    yield from inspect.get_annotations(owner)
    for name, member in vars(owner).items():
        is_written = not name.startswith(("__", "_inherited_")) or name == "__pane__"
        is_alias = hasattr(member, "member") and not hasattr(member, "__wrapped__")
        if is_written and not is_alias and name not in _GENERATED:
            yield name


def _describe_idleness(change: Change, owner: type, name: str, role: type[Role]) -> str:
    """Say why a member has no effect in a role, or return ""."""
    member = vars(owner).get(name)
    is_declared = name in inspect.get_annotations(owner)
    if name in role.names() and not is_declared and not hasattr(member, "__get__"):
        kind = inspect.formatannotation(vars(role)["__dataclass_fields__"][name].type)
        return f"has no effect without a type; declare the field as in {name}: {kind} = {member!r}"
    rival = find_rival(owner, name, role)
    if rival and rival is not role and rival not in change.own:  # else its author means to hide it
        fix = f"; make {change.name} a subclass of {rival.__name__}"
        return f"has no effect, because {rival.__name__}.{name} replaces it{fix}"
    inherited = [base for base in role.__mro__ if base not in change.own and base is not role]
    known = {each for base in inherited for each in (*vars(base), *inspect.get_annotations(base))}
    overrides = name in known and not is_own_member(owner, name)
    if overrides or getattr(member, "__upon__", None) or _is_used(owner, name):
        return ""
    if name in known:
        return "is never called, because it does not take the parameters of the inherited method"
    near = nearest_name(name, sorted(each for each in known if not each.startswith("_")))
    fix = f"did you mean {find_current_name(role, near)}?" if near else "rename or remove it"
    return f"overrides nothing in {change.bases[0].__name__} and is never used; {fix}"


def find_rival(owner: type, name: str, role: type[Role]) -> type | None:
    """Return a class that comes before `owner` in the role, and hides this member completely."""
    for earlier in reversed(role.__mro__[: role.__mro__.index(owner)]):
        codes = filter(None, map(_find_code, vars(earlier).values()))
        # A call that names a base class, and not super(), passes the change by.
        uses = (list_uses(code) for code in codes if "super" in list_names(code))
        passes_on = any(f"super.{name}" in each for each in uses)
        is_defined = name in inspect.get_annotations(earlier) or _find_code(vars(earlier).get(name))
        if is_defined and not passes_on:
            return earlier
    return None


def _is_used(owner: Any, name: str) -> bool:
    """Check whether the file of a class or function uses this name, outside that member itself."""
    defined = [*vars(inspect.getmodule(owner) or owner).values()]
    members = [m for each in defined if isinstance(each, type) for m in vars(each).values()]
    checks = [getattr(each, "check", None) for each in defined]
    codes = {_find_code(each) for each in (*defined, *members, *checks, *vars(owner).values())}
    codes -= {_find_code(vars(owner).get(name))}
    file = inspect.getfile(owner)
    return any(name in list_names(c) for c in codes if c and c.co_filename == file)


def list_names(code: CodeType) -> set[object]:
    """Return the names and constants in a function, and in those that it contains."""
    inner = [each for each in code.co_consts if isinstance(each, CodeType)]
    return {*code.co_names, *code.co_consts}.union(*map(list_names, inner))


def _find_code(member: Any) -> CodeType | None:
    for wrapper in ("__wrapped__", "fget", "__func__", "func"):
        member = getattr(member, wrapper, member)
    return getattr(member, "__code__", None)


def _locate(owner: type, name: str = "") -> Place | None:
    if code := _find_code(vars(owner).get(name)):
        return Place(code.co_filename, code.co_firstlineno)
    with suppress(OSError, TypeError):
        return Place(inspect.getfile(owner), inspect.getsourcelines(owner)[1])
    return None


def warn_of_redefined_functions(module: ModuleType, roles: Iterable[type[Role]]) -> None:
    """Warn of a function that replaces one which imported roles call, but only in its own file."""
    if inspect.getmodule(module.setup) is module:
        return
    shown = vars(module).setdefault("__warningregistry__", {})
    own = [f for f in vars(module).values() if inspect.isfunction(f)]
    own = [f for f in own if f.__module__ == module.__name__ and not _is_used(f, f.__name__)]
    methods = [m for role in roles for m in vars(role).values() if inspect.isfunction(m)]
    for function in own:
        name = function.__name__
        code = function.__code__
        callers = [m for m in methods if name in m.__code__.co_names and name in m.__globals__]
        if caller := next((m for m in callers if m.__globals__[name] is not function), None):
            problem = f"the imported roles still call the original {name}"
            fix = f"override the methods that use it, such as {caller.__qualname__}"
            place = code.co_filename, code.co_firstlineno
            warn_explicit(f"{problem}; {fix}", UserWarning, *place, registry=shown)
