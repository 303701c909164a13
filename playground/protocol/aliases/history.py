"""The names of a role that some version of it lacked, from `members.toml` and from declarations.

`members.toml` records the release in which each *included* role, one that comes with the
playground, got each member. Releases are numbered from 0 in the order of that file. `former_names`
declares which of these members are renamed methods.
"""

from __future__ import annotations

import sys
from functools import cache
from typing import NamedTuple
from weakref import WeakKeyDictionary

_FORMER_NAMES = WeakKeyDictionary[type, dict[str, str]]()
"""For each role, its new method names with their former ones; "" for a method that was added."""


class Name(NamedTuple):
    """A name that the author of a subclass may never have seen."""

    owner: type  # the role from which a subclass inherits it
    twin: str  # the other name of a renamed method, or ""
    since: int  # the number of the release that introduced this name, or replaced a former one
    is_former: bool = False


_UNRECORDED = sys.maxsize
"""The release of a name that `members.toml` lacks, which counts as later than all others."""


def declare(role: type, formerly: dict[str, str]) -> None:
    """Record a role's new method names, each with its former one or ""."""
    _FORMER_NAMES.setdefault(role, {}).update(formerly)


def list_declared(role: type) -> dict[str, Name]:
    """Return the names that `former_names` declares for a role or its bases."""
    names = {}
    for base in reversed(role.__mro__):
        for new, old in _FORMER_NAMES.get(base, {}).items():
            names[new] = Name(base, old, _UNRECORDED)
            if old:
                names[old] = Name(base, new, _UNRECORDED, is_former=True)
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
    import tomllib  # imported late, since only users' roles need the record
    from importlib.resources import files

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

    For a subclass of a role that came in release 1 and gained `votes` in release 2, that is
    `(1, {"votes": Name(role, twin="", since=2)})`. An included class has only the declared names.
    """
    names = list_declared(role)
    if is_included(role):
        return 0, names
    first = 0
    for owner in _list_recorded_bases(role):
        first_of_owner = min(_find_entry(owner))
        first = max(first, first_of_owner)
        releases = list_members(owner)
        gained = {
            name: Name(owner, twin="", since=release)
            for name, release in releases.items()
            if release > first_of_owner
        }
        names = gained | _date_names(names, releases)  # a declared name prevails: it has the twin
    return first, names


def _list_recorded_bases(role: type) -> list[type]:
    """Return the included bases that have a record, except the bases of others among them."""
    found: list[type] = []
    for base in role.__mro__:
        is_covered = any(base in other.__mro__ for other in found)
        if is_included(base) and not is_covered and _find_entry(base):
            found.append(base)
    return found


def _date_names(names: dict[str, Name], releases: dict[str, int]) -> dict[str, Name]:
    """Give the names their recorded releases. A former name gets that of its replacement."""
    dated = {}
    for name, about in names.items():
        current = about.twin if about.is_former else name
        dated[name] = about._replace(since=releases.get(current, about.since))
    return dated


def list_members(role: type) -> dict[str, int]:
    """Return the recorded members of a role and its bases, each with its first release."""
    entries = sorted(item for base in role.__mro__ for item in _find_entry(base).items())
    # The earliest release comes last, so that it prevails.
    return {name: release for release, names in reversed(entries) for name in names}


def _find_entry(role: type) -> dict[int, list[str]]:
    """Return the members that this class itself gained, by release; {} if it has no record."""
    return load_record().get(f"{role.__module__}.{role.__qualname__}", {})


def is_included(role: type) -> bool:
    return role.__module__.startswith("protocols.")


def is_beside(module: str, role: type) -> bool:
    """Return whether a module is in a role's top-level package, or in that of one of its bases.
    Of the playground, which calls handlers on the user's behalf, only the bases' modules count.
    """
    modules = {base.__module__ for base in role.__mro__}
    packages = {each.partition(".")[0] for each in modules} - {"playground", "builtins"}
    machinery = {"playground.protocol.role", "playground.protocol.execution"}
    return module.partition(".")[0] in packages or module in modules - machinery
