"""Renames nodes in states, messages and actions."""

from typing import Any, assert_never

from playground.checking.model_checker.errors import unsupported_action
from playground.checking.model_checker.packed.body import Body
from playground.core import (
    Action,
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Edit,
    Elapse,
    Envelope,
    Fire,
    Forge,
    Heal,
    Recover,
    Replay,
    SetClock,
    Tick,
)
from playground.protocol import Pid, Role
from playground.protocol.execution import with_fields
from playground.values import Map, parts_of, replace

Names = dict[Pid, Pid]


def rename_body(body: Body, other: Role, names: Names) -> Body:
    """Return one node's state as the state of `other`, which keeps its own constants."""
    timers = frozenset(rename_value(timer, names) for timer in body.timers)
    due = rename_value(body.due, names)
    return body._replace(role=_rename_role(body.role, other, names), timers=timers, due=due)


def _rename_role(role: Role, other: Role, names: Names) -> Role:
    values = {n: rename_value(getattr(role, n), names) for n in role.variables()}
    layers = {n: _rename_role(getattr(role, n), getattr(other, n), names) for n in role.layers}
    return with_fields(other, values | layers)


def rename_envelope(e: Envelope, names: Names) -> Envelope:
    src, dst = names.get(e.src, e.src), names.get(e.dst, e.dst)
    return replace(e, src=src, dst=dst, message=rename_value(e.message, names))


def rename_value(value: Any, names: Names) -> Any:
    match value:
        case str():
            return names.get(value, value)
        case tuple():  # named ones too
            return tuple.__new__(type(value), [rename_value(v, names) for v in value])
        case frozenset():
            return frozenset(rename_value(v, names) for v in value)
        case Map():
            return Map((rename_value(k, names), rename_value(v, names)) for k, v in value.items())
    if (parts := parts_of(value)) is None:
        return value
    return type(value)(**{name: rename_value(v, names) for name, v in parts.items()})


def rename_action(action: Action, names: Names) -> Action:
    match action:
        case Deliver(e) | Drop(e) | Duplicate(e) | Replay(e) | Forge(e):
            return type(action)(rename_envelope(e, names))
        case Fire(pid, timer):
            return Fire(names.get(pid, pid), rename_value(timer, names))
        case Crash(pid) | Recover(pid) | Corrupt(pid) | SetClock(pid):
            return replace(action, pid=names.get(pid, pid))
        case Ask():  # the inputs are given, so one that names a member must break the symmetry
            return action
        case Tick() | Elapse():
            return action
        case Edit() | Cut() | Heal():
            raise unsupported_action(action)
    assert_never(action)
