"""Gives an override both names of a renamed method, and keeps a user's own member apart from the
inherited one of the same name.

A name is *taken* if a user's class has a member of that name which overrides nothing, as `reading`
decides. The invariant is that included code still reaches the inherited member, and the user's code
its own. Three descriptors keep it:

_Alias       An override of `win` is also `become_leader`, so a call by either name finds it.
_Homonym     A taken name stands for both members, and the caller's module decides which is meant.
_Inherited   The table of handlers reaches a handler whose name is taken as `_inherited_NAME`.

An inherited field whose name is taken moves to `_inherited_NAME` too, so that a node stores both.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from copy import copy
from dataclasses import MISSING, field, fields
from inspect import get_annotations
from typing import Any, ClassVar
from weakref import WeakKeyDictionary

from playground.protocol.aliases import history
from playground.protocol.aliases.history import Name, is_beside, is_included
from playground.protocol.aliases.inspection import list_defined
from playground.protocol.aliases.reading import Reading

_INHERITED = "_inherited_"
"""The prefix under which an inherited field or handler lives on if the user has taken its name."""

_IS_OWN = WeakKeyDictionary[type, dict[str, bool]]()
"""For each class of a user, whether its members of inherited names are its own."""


@contextmanager
def link_members(role: type) -> Iterator[None]:
    """Link the members of a class and of its bases, which may be mixins. The block must make the
    class a dataclass: fields are separated before that, and descriptors installed after it.
    """
    first, names = history.read_history(role)
    taken = _find_taken(role, names, first) if names and not is_included(role) else {}
    _expose_mixin_members(role, taken)
    for name in taken:
        _separate_field(role, name, names[name].owner)
    yield
    for base in role.__mro__:
        own = {name for name, is_own in _IS_OWN.get(base, {}).items() if is_own}
        for name in own & taken.keys():
            # Included code never uses a former name, so such a name has only the user's meaning.
            if not (names[name].is_former or isinstance(vars(base).get(name), _Homonym)):
                setattr(base, name, _Homonym(base, name, _get_own(base, name), names[name].owner))
        for name in (names.keys() & vars(base)) - own:
            _link_twin(base, name, names, taken)


def _find_taken(role: type, names: dict[str, Name], first: int) -> dict[str, type]:
    """Return the names that the user's classes have taken for members of their own, each with the
    class that did so first. In its subclasses, the name means the user's member too.

    Each class is read only once, and `_IS_OWN` keeps the verdicts.
    """
    by_class = {base: _list_doubtful(base, names) for base in reversed(role.__mro__)}
    defined = set[str]().union(*by_class.values())
    taken: dict[str, type] = {}
    in_earlier_classes = set[str]()
    for base, doubtful in by_class.items():
        is_own = _IS_OWN.setdefault(base, {})
        if unread := sorted(doubtful - is_own.keys()):
            reading = Reading(base, role, names, defined, first)
            for name in unread:
                if name in taken:
                    is_own[name] = True
                elif name in in_earlier_classes:  # the author has seen it, so its age is no clue
                    is_own[name] = reading.evident.get(name) is True
                else:
                    is_own[name] = reading.is_own(name)
        in_earlier_classes |= doubtful
        taken = {name: base for name in sorted(doubtful) if is_own[name]} | taken
    return taken


def _list_doubtful(cls: type, names: dict[str, Name]) -> set[str]:
    """Return those of the names that a class defines, if its author may never have seen them."""
    defined = {*list_defined(cls), *_IS_OWN.get(cls, ())}
    return {name for name in defined & names.keys() if _is_users_class(cls, names[name].owner)}


def _is_users_class(cls: type, owner: type) -> bool:
    return cls not in owner.__mro__ and not is_beside(cls.__module__, owner)


def _expose_mixin_members(role: type, taken: dict[str, type]) -> None:
    """Copy a mixin's own members to the role, where an included base comes first and hides them."""
    for name, mixin in taken.items():
        nearest = next((base for base in role.__mro__ if name in vars(base)), mixin)
        is_hidden = name not in _IS_OWN[nearest]
        if is_hidden and name in vars(mixin) and name not in vars(role):
            member = vars(mixin)[name]  # another role may have wrapped it in a homonym
            setattr(role, name, getattr(member, "__wrapped__", member))
            _IS_OWN[role][name] = True


def _separate_field(role: Any, name: str, owner: Any) -> None:
    """Prepare a class that has taken `name` for `dataclass`."""
    annotations = role.__annotations__
    if name in annotations and name not in vars(role):  # else a method would be its default
        follows_default = any(each.default is not MISSING for each in fields(owner))
        setattr(role, name, field(kw_only=follows_default))
    inherited = owner.__dataclass_fields__.get(name)
    new_name = _INHERITED + name
    if not inherited or any(new_name in get_annotations(base) for base in role.__mro__):
        return  # the inherited member is no field, or a base has moved it already
    moved = copy(inherited)
    moved.kw_only = True
    annotations[new_name] = inherited.type
    setattr(role, new_name, moved)
    users_classes = (base for base in role.__mro__ if name in _IS_OWN[base])
    if not any(name in get_annotations(base) for base in users_classes):
        annotations[name] = ClassVar  # the user's member is no field
    role.__setattr__ = _set_field


def _set_field(node: Any, name: str, value: Any) -> None:
    """Assign a field, or the inherited one of this name if an included protocol assigns it."""
    caller = sys._getframe(1).f_globals.get("__name__", "")
    if caller.startswith("protocols.") and _INHERITED + name in node.__dataclass_fields__:
        name = _INHERITED + name
    setters = (vars(base).get("__setattr__", _set_field) for base in type(node).__mro__)
    ordinary_setter = next(each for each in setters if each is not _set_field)
    ordinary_setter(node, name, value)


def _get_own(base: Any, name: str) -> Any:
    """Return a descriptor for a user's method, field or constant."""
    # A mixin that is no role has no `names`, and no fields.
    if name in get_annotations(base) and hasattr(base, "names") and name in base.names():
        return property(lambda node: object.__getattribute__(node, "__dict__")[name])
    member = vars(base).get(name)
    return member if member is None or hasattr(member, "__get__") else staticmethod(member)


def _link_twin(base: type, name: str, names: dict[str, Name], taken: dict[str, type]) -> None:
    """Make a class's version of a renamed method reachable under the other name too.

    If the user has taken that name, only included code gets the method by it, through a homonym. A
    former name that is taken needs none, since included code does not use it.
    """
    method = vars(base)[name]
    about = names[name]
    twin = about.twin
    if not twin or not hasattr(method, "__get__") or isinstance(method, _Alias | _Homonym):
        return
    if twin not in vars(base):
        is_taken = twin in taken and issubclass(base, taken[twin])
        if not is_taken:
            setattr(base, twin, _Alias(method))
        elif about.is_former:
            setattr(base, twin, _Homonym(base, twin, None, about.owner))
    if isinstance(homonym := vars(base).get(twin), _Homonym):
        homonym.inherited = method


def is_own_member(cls: type, name: str) -> bool:
    """Return whether a member of a user's class has an inherited name, but overrides nothing."""
    return _IS_OWN.get(cls, {}).get(name, False)


def find_handler_name(role: type, base: type, name: str) -> str:
    """Return the name under which a role has the handler `name` of one of its classes. That is
    another one if a user's own member has taken the name.
    """
    is_taken = any(is_own_member(each, name) for each in role.__mro__)
    if not is_taken or is_own_member(base, name):
        return name
    current = history.find_current_name(role, name)
    setattr(base, _INHERITED + current, _Inherited(current))
    return _INHERITED + current


class _Alias:
    """A method under another name. It is no function, so no page or handler table lists it."""

    def __init__(self, member: Any) -> None:
        self.member = member

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self.member.__get__(instance, owner)


class _Inherited(_Alias):
    """The method that the included protocols mean by the name in `member`."""

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        classes = (owner or type(instance)).__mro__
        return _look_up(classes, self.member, wants_inherited=True).__get__(instance, owner)


class _Homonym:
    """Two members under one name: the included protocols get theirs, and other callers the user's
    own. If this class lacks the one that is wanted, the next class supplies it.
    """

    def __init__(self, cls: type, name: str, own: Any, owner: Any) -> None:
        self._cls = cls
        self._name = name
        self._owner = owner
        self.member = own
        # To code that inspects the class, it looks like the user's member.
        self.__wrapped__ = own
        self.__upon__ = getattr(own, "__upon__", ())
        self.inherited: Any = None
        if name in owner.__dataclass_fields__:
            self.inherited = property(lambda node: getattr(node, _INHERITED + name))

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        caller = sys._getframe(1)
        # A search intercepts attributes, to learn which fields a property reads.
        if caller.f_code is getattr(type(instance).__getattribute__, "__code__", None):
            caller = sys._getframe(2)
        wants_inherited = is_beside(caller.f_globals.get("__name__", ""), self._owner)
        classes = (owner or type(instance)).__mro__
        from_here = classes[classes.index(self._cls) :]
        return _look_up(from_here, self._name, wants_inherited).__get__(instance, owner)

    def __set__(self, instance: object, value: object) -> None:
        """Exists only to take precedence over a node's fields, which `Role` assigns directly."""
        vars(instance)[self._name] = value


def _look_up(classes: Iterable[type], name: str, wants_inherited: bool) -> Any:
    """Return the first member of this name in the classes, taking one side of each homonym."""
    for base in classes:
        member = vars(base).get(name)
        if isinstance(member, _Homonym):
            member = member.inherited if wants_inherited else member.member
        if member is not None:
            return member
    raise AttributeError(name)
