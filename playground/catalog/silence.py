"""The built-in Byzantine strategies: silence towards all nodes, or towards some."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import Any

from playground.protocol import Pid, Role
from playground.protocol.execution import find_unsilenced_base


@lru_cache
def make_silent(role: Any) -> type[Role]:
    """Return a subclass of `role` that ignores every event."""

    def nothing(self: Role) -> None:
        """Do nothing."""

    own = {"start": nothing, "recover": nothing, "__reduce__": _make_reducer(make_silent, role)}
    mute: type[Role] = type("Silent", (role,), own)
    mute.handlers = {}
    mute.layers = ()  # its layers are silent, too
    return mute


@lru_cache
def make_silent_to(role: Any, pids: frozenset[Pid]) -> type[Role]:
    """Return a subclass of `role` that sends nothing to `pids` and otherwise behaves the same."""
    if role._ignores:  # it is already silent to some nodes, so both sets apply
        plain: Any = find_unsilenced_base(role)
        return make_silent_to(plain, pids | role._ignores)
    own = {"_ignores": pids, "__reduce__": _make_reducer(make_silent_to, role, pids)}
    return type(role.__name__, (role,), own | {"__module__": role.__module__})


def _make_reducer(
    strategy: Callable[..., type[Role]], *given: Any
) -> Callable[[Role], tuple[Any, ...]]:
    """Return a `__reduce__` method for a generated class, which pickle can't find by name."""
    return lambda node: (_unpickle_node, (strategy, given, vars(node)))


def _unpickle_node(
    strategy: Callable[..., type[Role]], given: tuple[Any, ...], fields: dict[str, Any]
) -> Role:
    node: Role = object.__new__(strategy(*given))
    node.__setstate__(fields)  # keeps their order, on which the hash depends
    return node
