"""Puts a known bug, or a file's own changes, into the nodes of a set-up."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import fields

from playground.catalog.changes import Change, change_role
from playground.catalog.idle_members import refuse_idle_members
from playground.protocol import Map, Nodes, Role
from playground.protocol.role import kinds
from playground.text.english import join_words
from playground.text.errors import BadInput


def inject_bug(name: str, wrong: type[Role], nodes: Nodes) -> Nodes:
    """Replace the base class of `wrong` by `wrong` in every node and layer.

    Raises BadInput if no node changes, because results would then describe the correct protocol.
    """
    base = wrong.__mro__[1]
    changed = [_replace_roles(node, lambda role: wrong if role is base else role) for node in nodes]
    if wrong in _role_classes(changed):
        return changed
    roles = _role_classes(nodes)
    if mismatch := describe_foreign_base(wrong, roles):
        raise BadInput(f"the bug {name} would have no effect: {mismatch}")
    if base in roles:
        raise BadInput(f"the bug {name} can't reach {base.__name__}; hold it in a field of its own")
    present = _join_role_names(nodes)
    raise BadInput(f"the bug {name} needs a {base.__name__}, but this setup has only {present}")


def inject_changes(changes: Sequence[Change], nodes: Nodes) -> Nodes:
    """Apply the changes to every node and layer that they fit.

    Raises BadInput if a part of one has no effect, because results would then not describe it.
    """
    changed = [_replace_roles(node, lambda role: change_role(role, changes)) for node in nodes]
    for change in changes:
        running = [role for role in _role_classes(changed) if issubclass(role, change.role)]
        if not running:
            needed = join_words(base.__name__ for base in change.bases)
            present = _join_role_names(nodes)
            raise BadInput(f"{change.name} changes {needed}, but this setup has only {present}")
        refuse_idle_members(change, running)
    return changed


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


def _join_role_names(nodes: Nodes) -> str:
    return ", ".join(dict.fromkeys(role.__name__ for role in _role_classes(nodes)))


def _replace_roles(node: Role, choose: Callable[[type[Role]], type[Role]]) -> Role:
    """Build a node and its layers again, each with the class that `choose` returns for its own."""
    parts = {f.name: getattr(node, f.name) for f in fields(node) if f.init}
    for name, held in parts.items():
        if isinstance(held, Role):
            parts[name] = _replace_roles(held, choose)
        elif isinstance(held, Map) and any(isinstance(each, Role) for each in held.values()):
            parts[name] = Map((key, _replace_roles(each, choose)) for key, each in held.items())
    return choose(type(node))(**parts)
