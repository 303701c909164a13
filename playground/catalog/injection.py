"""Puts a known bug into the nodes of a set-up."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import fields

from playground.protocol import Nodes, Role
from playground.protocol.roles import kinds
from playground.text.errors import BadInput


def inject_bug(name: str, wrong: type[Role], nodes: Nodes) -> Nodes:
    """Replace the base class of `wrong` by `wrong` in every node and layer.

    Raises BadInput if no node changes, because results would then describe the correct protocol.
    """
    base = wrong.__mro__[1]
    changed = [_replace_role(wrong, base, node) for node in nodes]
    if wrong in _role_classes(changed):
        return changed
    roles = _role_classes(nodes)
    if mismatch := describe_foreign_base(wrong, roles):
        raise BadInput(f"the bug {name} would have no effect: {mismatch}")
    if base in roles:
        raise BadInput(f"the bug {name} can't reach {base.__name__}; hold it in a field of its own")
    there = ", ".join(dict.fromkeys(role.__name__ for role in roles))
    raise BadInput(f"the bug {name} needs a {base.__name__}, but this setup has only {there}")


def describe_foreign_base(variant: type, roles: Iterable[type[Role]]) -> str:
    """Explain that a bug or strategy extends a namesake of one of `roles`, or return "".

    This happens when a protocol is copied with its sibling files, which still import the original.
    """
    for role in roles:
        for base in variant.__mro__[1:]:
            if base.__name__ == role.__name__ and not issubclass(variant, role):
                return (
                    f"{variant.__name__} extends the {base.__name__} of {base.__module__}, not the "
                    f"one of {role.__module__}; in {variant.__module__}.py, write "
                    f"'from {role.__module__} import' for 'from {base.__module__} import'"
                )
    return ""


def _role_classes(nodes: Nodes) -> list[type[Role]]:
    return list(dict.fromkeys(type(part) for node in nodes for part in kinds(node)))


def _replace_role(wrong: type[Role], base: type[Role], node: Role) -> Role:
    parts = {f.name: getattr(node, f.name) for f in fields(node) if f.init}
    below = {name: part for name, part in parts.items() if isinstance(part, Role)}
    parts |= {name: _replace_role(wrong, base, part) for name, part in below.items()}
    return (wrong if type(node) is base else type(node))(**parts)
