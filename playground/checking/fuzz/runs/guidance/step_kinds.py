"""Abstracts a node's step into its kind: the event, and how each variable changed.

Counting a vote from an older term, or shortening a log, is then a kind of its own. Only the
direction of each change is kept, never a value, so a protocol has a bounded number of kinds.
"""

from collections.abc import Hashable, Mapping
from typing import Any, Literal

from playground.checking.model_checker.packed.body import Body
from playground.core import Action, Deliver, Fire
from playground.protocol import Role
from playground.protocol.execution import stack


def classify_step(before: Body, action: Action, after: Body) -> Hashable:
    """Return a step's kind. A `Body` is the state of the node that takes it.

    The kind consists of the event's type, the node's crash point, and a pair such as ("term",
    "more") for each variable that changed.
    """
    old = _read_variables(before.role)
    # In a crash, every combination of lost variables would count as a discovery.
    new = {} if after.down else _read_variables(after.role)
    changes = [
        (name, _compare(old.get(name), value))
        for name, value in new.items()
        if value != old.get(name)
    ]
    return _classify_event(action, old), before.crash_point, *changes


def _read_variables(node: Role) -> dict[str, Any]:
    """Return the variables of a node and its layers, under the names that messages would use."""
    found: dict[str, Any] = {}
    for path, part in stack(node):
        for name in part.variables():
            # A name that is taken already gets the first part of its layer's path as a prefix.
            found[f"{path[0]}.{name}" if name in found else name] = getattr(part, name)
    return found


def _classify_event(action: Action, variables: Mapping[str, Any]) -> Hashable:
    """Return the type of an event. For a message, add how its fields compare with the receiver's
    variables of the same name, such as a lower term."""
    if isinstance(action, Deliver):
        message = action.envelope.message
        shared = [name for name in message.names() if name in variables]
        return type(message), *[_compare(variables[n], getattr(message, n)) for n in shared]
    return type(action.timer.bare) if isinstance(action, Fire) else type(action)


def _compare(old: Any, new: Any) -> Literal["same", "more", "less", "cleared", "other"]:
    """Return the direction of a change. Sets and maps are ordered by inclusion."""
    if old == new:
        return "same"
    if not old or not new:
        return "more" if new else "cleared"
    if isinstance(old, str):  # the alphabetical order of names and payloads means nothing
        return "other"
    if isinstance(old, dict) and isinstance(new, dict):
        old, new = old.items(), new.items()
    try:
        if old < new:
            return "more"
        return "less" if new < old else "other"
    except TypeError:
        return "other"
