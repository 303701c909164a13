"""Names a protocol's roles for readers, who need not know from which classes they are built."""

from collections.abc import Collection, Iterable


def name_roles(classes: Iterable[type], roles: Collection[type]) -> list[str]:
    """Return the names of these classes, with each part of a role replaced by that role.

    `roles` are all role classes of the protocol. A part is a base class that is private, or the
    textbook version `BasicX` of a role `X`.
    """
    whole_roles = [role for role in roles if not any(_is_part(role, other) for other in roles)]
    found: list[type] = []
    for each in classes:
        subclasses = [role for role in whole_roles if issubclass(role, each)]
        # A role that only extends another of these needs no mention of its own.
        found += [role for role in subclasses if set(subclasses).isdisjoint(role.__mro__[1:])]
    return [role.__name__ for role in dict.fromkeys(found)]


def _is_part(base: type, role: type) -> bool:
    dotted_name = (*base.__module__.split("."), base.__name__)
    is_private = any(name.startswith("_") for name in dotted_name)
    return base in role.__mro__[1:] and (is_private or base.__name__ == f"Basic{role.__name__}")
