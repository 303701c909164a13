"""The names of a role that some version of it lacked, from `members.toml` and from declarations."""

from __future__ import annotations

import sys
import tomllib
from functools import cache
from importlib.resources import files
from typing import NamedTuple
from weakref import WeakKeyDictionary

_FORMER_NAMES = WeakKeyDictionary[type, dict[str, str]]()
"""For each role, its new method names with their former ones; "" for a method that was added."""


class Name(NamedTuple):
    """A name that the author of a subclass may never have seen."""

    owner: type
    twin: str  # the other name of a renamed method
    since: int  # the number of the release that introduced this name, or replaced a former one
    is_former: bool = False


def declare(role: type, formerly: dict[str, str]) -> None:
    _FORMER_NAMES.setdefault(role, {}).update(formerly)


def list_declared(role: type) -> dict[str, Name]:
    """Return the names that `former_names` declares for a role or its bases."""
    names = {}
    for base in reversed(role.__mro__):
        for new, old in _FORMER_NAMES.get(base, {}).items():
            names[new] = Name(base, old, sys.maxsize)
            if old:
                names[old] = Name(base, new, sys.maxsize, is_former=True)
    return names


def find_current_name(role: type, name: str) -> str:
    """Return the name that a method of this role has today."""
    found = list_declared(role).get(name)
    return found.twin if found and found.is_former else name


@cache
def load_record() -> dict[str, dict[int, list[str]]]:
    """Return the members of each included role by the number of the release that introduced them.
    The first number is that of the role's first release.
    """
    record = tomllib.loads(files(__package__).joinpath("members.toml").read_text("utf-8"))
    releases = record.pop("releases")
    return {
        f"{module}.{role}": {releases.index(at): names.split() for at, names in gained.items()}
        for module, roles in record.items()
        for role, gained in roles.items()
    }


def read_history(role: type) -> tuple[int, dict[str, Name]]:
    """Return the first release that had all included bases of a user's class, and the names that
    they gained after it or declare.
    """
    names = list_declared(role)
    first = 0
    seen = set[type]()
    for owner in () if is_included(role) else role.__mro__:
        if is_included(owner) and owner not in seen and (own := _find_entry(owner)):
            seen.update(owner.__mro__)
            first, since = max(first, min(own)), list_members(owner)
            for name, each in names.items():
                current = each.twin if each.is_former else name
                names[name] = each._replace(since=since.get(current, each.since))
            names = {n: Name(owner, "", at) for n, at in since.items() if at > min(own)} | names
    return first, names


def list_members(role: type) -> dict[str, int]:
    """Return the recorded members of a role and its bases, each with its first release."""
    entries = sorted(item for base in role.__mro__ for item in _find_entry(base).items())
    return {name: release for release, names in reversed(entries) for name in names}


def _find_entry(role: type) -> dict[int, list[str]]:
    return load_record().get(f"{role.__module__}.{role.__qualname__}", {})


def is_included(role: type) -> bool:
    return role.__module__.startswith("protocols.")


def is_beside(module: str, role: type) -> bool:
    """Return whether a module is in a role's top-level package, or in that of one of its bases.
    Of the playground, which calls handlers on the user's behalf, only the bases' modules count.
    """
    modules = {base.__module__ for base in role.__mro__}
    packages = {each.partition(".")[0] for each in modules} - {"playground", "builtins"}
    machinery = {"playground.protocol.roles", "playground.protocol.execution"}
    return module.partition(".")[0] in packages or module in modules - machinery
