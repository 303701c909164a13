"""Finds the inherited names that a user's classes have *taken* for members of their own.

`reading` judges one class. A role may have several classes by the user, which must agree, so they
are judged from the bases down. Suppose that `Server` has gained `become_leader`:

    class First(Server):
        def become_leader(self, why): ...  # the parameters do not fit, so it takes the name

    class Second(First):
        def become_leader(self, why): ...  # overrides the member of `First`, so it is own too

In all functions, `names` holds the inherited names that the user may never have seen.
"""

from __future__ import annotations

from collections.abc import MutableMapping, Set

from playground.protocol.aliases.history import Name, is_beside
from playground.protocol.aliases.inspection import list_defined
from playground.protocol.aliases.reading import Reading

Verdicts = MutableMapping[type, dict[str, bool]]
"""By class and name: True for a member of the user's own, and False for an override."""


def find_taken(
    role: type, names: dict[str, Name], first_release: int, verdicts: Verdicts
) -> dict[str, type]:
    """Return the taken names, each with the class that took it first.

    This also gives every class of the role an entry in `verdicts`, if only an empty one. A verdict
    that is already there stands, so a class means the same in all its subclasses.
    """
    doubtful = {base: _list_doubtful(base, names, verdicts) for base in reversed(role.__mro__)}
    all_doubtful = set[str]().union(*doubtful.values())
    taken: dict[str, type] = {}
    defined_earlier = set[str]()
    for base, doubtful_here in doubtful.items():
        is_own = verdicts.setdefault(base, {})
        if unjudged := sorted(doubtful_here - is_own.keys()):
            reading = Reading(base, role, names, all_doubtful, first_release)
            for name in unjudged:
                is_own[name] = _judge_member(name, reading, taken.keys(), defined_earlier)
        defined_earlier |= doubtful_here
        taken_here = {name: base for name in sorted(doubtful_here) if is_own[name]}
        taken = taken_here | taken  # an earlier class prevails
    return taken


def _judge_member(name: str, reading: Reading, taken: Set[str], defined_earlier: Set[str]) -> bool:
    """Return whether a member is the user's own, given the names of the user's earlier classes."""
    if name in taken:  # as in `Second` above
        return True
    if name in defined_earlier:
        # An earlier class overrides the inherited member, so the author has seen the name. This
        # is an override too, unless the member alone shows otherwise, as by its parameters.
        # `evident` is None where it shows nothing.
        return reading.evident.get(name) is True
    return reading.is_own(name)  # the first class with this name, as `First` above


def _list_doubtful(cls: type, names: dict[str, Name], verdicts: Verdicts) -> set[str]:
    """Return those of the names that a class defines, if its author may never have seen them."""
    # `list_defined` leaves out a member that `linking` has wrapped for an earlier role, but that
    # member still has its verdict.
    defined = {*list_defined(cls), *verdicts.get(cls, ())}
    return {name for name in defined & names.keys() if _is_users_class(cls, names[name].owner)}


def _is_users_class(cls: type, owner: type) -> bool:
    """Return whether a class is neither `owner` or its base, nor written along with it."""
    return cls not in owner.__mro__ and not is_beside(cls.__module__, owner)
