"""Prepares a role with taken names (see `ownership`) for `dataclass`, which has one field per name.

If the user has taken the name of an inherited field, a node must store both. With

    class Server(Role):
        votes: int = 0

    class Mine(Server):
        votes: str = ""

`Mine` is changed as if its body had a further line:

        _inherited_votes: int = field(default=0, kw_only=True)

`linking` then leads included code from `votes` to that field. In this file, `owner` is the role
from which a name is inherited, here `Server`.
"""

from __future__ import annotations

from copy import copy
from dataclasses import MISSING, field, fields
from inspect import get_annotations
from typing import Any, ClassVar

from playground.protocol.aliases.ownership import Verdicts

INHERITED_PREFIX = "_inherited_"
"""The prefix under which an inherited field or handler lives on if the user has taken its name."""


def expose_mixin_members(role: type, taken: dict[str, type], verdicts: Verdicts) -> None:
    """Copy to the role those own members of a mixin that an included base hides.

    In `class Mine(Server, Mixin)`, Python would find a member that `Server` has gained before the
    mixin's member of the same name.
    """
    for name, mixin in taken.items():
        nearest = next((base for base in role.__mro__ if name in vars(base)), mixin)
        is_hidden = name not in verdicts[nearest]  # only the user's classes have verdicts
        if is_hidden and name in vars(mixin) and name not in vars(role):
            member = vars(mixin)[name]  # `linking` may have wrapped it for another role
            setattr(role, name, getattr(member, "__wrapped__", member))
            verdicts[role][name] = True


def block_inherited_default(role: Any, name: str, owner: Any) -> None:
    """Keep the user's field without a default, if it is declared so, as in `votes: str`.

    `dataclass` looks a default up as an attribute of the class, and would find the owner's member.
    """
    if name in role.__annotations__ and name not in vars(role):
        # A positional field without a default must not follow one that has a default.
        follows_default = any(each.default is not MISSING for each in fields(owner))
        setattr(role, name, field(kw_only=follows_default))


def move_inherited_field(role: Any, name: str, owner: Any, verdicts: Verdicts) -> bool:
    """Declare the owner's field `name` again as `_inherited_NAME`. Return False if the owner has no
    such field, or if a base of the role has moved it already.
    """
    annotations = role.__annotations__
    inherited = owner.__dataclass_fields__.get(name)
    new_name = INHERITED_PREFIX + name
    if not inherited or any(new_name in get_annotations(base) for base in role.__mro__):
        return False
    moved = copy(inherited)
    moved.kw_only = True  # it takes no position among the constructor's arguments
    annotations[new_name] = inherited.type
    setattr(role, new_name, moved)
    users_classes = (base for base in role.__mro__ if name in verdicts[base])
    if not any(name in get_annotations(base) for base in users_classes):
        # The user's member is no field, but a method, for example. Declaring the name as a class
        # variable makes `dataclass` drop the field that the role would inherit under it.
        annotations[name] = ClassVar
    return True
