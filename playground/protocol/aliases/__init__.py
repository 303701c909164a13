"""Keeps the former names of parameters and methods working for existing protocol files.

Released roles have gained members, and some methods were renamed. A user's subclass may have such
a name by coincidence: `history` lists the names, `inspection` examines the class's members,
`reading` decides what one class means, and `ownership` what all classes of a role do. `separation`
and `linking` make the role behave so. Nothing outside this folder needs to know more.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

from playground.protocol.aliases.history import declare
from playground.protocol.aliases.history import find_current_name as find_current_name
from playground.protocol.aliases.inspection import uses_inherited as uses_inherited
from playground.protocol.aliases.linking import find_handler_name as find_handler_name
from playground.protocol.aliases.linking import is_own_member as is_own_member
from playground.protocol.aliases.linking import link_members as link_members
from playground.protocol.aliases.reading import UNREACHED_NAME as UNREACHED_NAME

__all__ = ["former_names"]

C = TypeVar("C", bound=Callable[..., Any])
R = TypeVar("R", bound=type)


def keyword_alias(old: str, new: str) -> Callable[[C], C]:
    """Make a function accept the keyword `old` for its parameter `new`."""

    def decorate(function: C) -> C:
        @wraps(function)
        def call(*args: Any, **keywords: Any) -> Any:
            if old in keywords and new not in keywords:
                keywords[new] = keywords.pop(old)
            return function(*args, **keywords)

        return cast(C, call)

    return decorate


def former_names(*added: str, **renamed: str) -> Callable[[R], R]:
    """Declare `old="new"` names of the methods of a role and of its subclasses.

    Every class that overrides a method under one name gets it under the other one too. So both
    names resolve alike at each place in the hierarchy: for calls, for overrides, and for `super()`.

    `added` names the methods that had no former name. An existing subclass keeps its own method
    that happens to have one of the new names, and that method overrides nothing.
    """

    def decorate(role: R) -> R:
        declare(role, dict.fromkeys(added, "") | {new: old for old, new in renamed.items()})
        # The role, and any subclasses that it has by now, were defined without these names.
        pending: list[type] = [role]
        while pending:
            cls = pending.pop()
            with link_members(cls):  # it is a dataclass already, so the block need not make it one
                pending += cls.__subclasses__()
        return role

    return decorate
