"""The built-in Byzantine strategies: silence towards all nodes, or towards some."""

from functools import lru_cache
from typing import Any, cast

from playground.catalog.derived_roles import DerivedRole
from playground.protocol import Pid, Role
from playground.protocol.execution import find_unsilenced_base


@lru_cache
def make_silent(role: Any) -> type[Role]:
    """Return a subclass of `role` that ignores every event."""

    def nothing(self: Role) -> None:
        """Do nothing."""

    own = {"start": nothing, "recover": nothing, "_recipe": (make_silent, (role,))}
    mute = cast("type[Role]", DerivedRole("Silent", (role,), own))
    mute.handlers = {}
    mute.layers = ()  # its layers are silent, too
    return mute


@lru_cache
def make_silent_to(role: Any, pids: frozenset[Pid]) -> type[Role]:
    """Return a subclass of `role` that sends nothing to `pids` and otherwise behaves the same."""
    if role._ignores:  # it is already silent to some nodes, so both sets apply
        plain: Any = find_unsilenced_base(role)
        return make_silent_to(plain, pids | role._ignores)
    own = {"_ignores": pids, "__module__": role.__module__}
    own["_recipe"] = make_silent_to, (role, pids)
    return cast("type[Role]", DerivedRole(role.__name__, (role,), own))
