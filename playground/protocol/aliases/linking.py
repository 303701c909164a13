"""Gives an override both names of a renamed method, and keeps a user's own member apart from the
inherited one of the same name.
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
from playground.protocol.aliases.reading import Reading, list_defined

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
    for name in taken:
        _separate_field(role, name, names[name].owner)
    yield
    for base in role.__mro__:
        own = {name for name, is_own in _IS_OWN.get(base, {}).items() if is_own}
        for name in own & taken.keys():
            if not (names[name].is_former or isinstance(vars(base).get(name), _Homonym)):
                setattr(base, name, _Homonym(base, name, _get_own(base, name), names[name].owner))
        for name in (names.keys() & vars(base)) - own:
            _link_twin(base, name, names, taken)


def _find_taken(role: type, names: dict[str, Name], first: int) -> dict[str, type]:
    """Return the names that the user's classes have taken for members of their own, each with the
    class that did so first. In its subclasses, the name means the user's member too.
    """

    def is_users(base: type, name: str) -> bool:
        owner = names[name].owner
        return base not in owner.__mro__ and not is_beside(base.__module__, owner)

    taken: dict[str, type] = {}
    inherited = set[str]()
    bodies = {base: {*list_defined(base), *_IS_OWN.get(base, ())} for base in role.__mro__[::-1]}
    bodies = {b: {n for n in body if n in names and is_users(b, n)} for b, body in bodies.items()}
    for base, body in bodies.items():
        is_own = _IS_OWN.setdefault(base, {})
        if unread := sorted(body - is_own.keys()):
            reading = Reading(base, role, names, set[str]().union(*bodies.values()), first)
            for name in unread:  # what a user's base defines, the author has seen
                decide = reading.signs.get if name in inherited else reading.is_own
                is_own[name] = name in taken or bool(decide(name))
        inherited |= body
        taken = {name: base for name in sorted(body) if is_own[name]} | taken
    for name, base in taken.items():  # a mixin after the included role is hidden by its member
        nearest = next((each for each in role.__mro__ if name in vars(each)), base)
        if name not in _IS_OWN[nearest] and name in vars(base) and name not in vars(role):
            setattr(role, name, getattr(vars(base)[name], "__wrapped__", vars(base)[name]))
            _IS_OWN[role][name] = True
    return taken


def _separate_field(role: Any, name: str, owner: Any) -> None:
    """Prepare a class that has taken `name` for `dataclass`."""
    annotations = role.__annotations__
    if name in annotations and name not in vars(role):  # else a method would be its default
        setattr(role, name, field(kw_only=any(f.default is not MISSING for f in fields(owner))))
    inherited = owner.__dataclass_fields__.get(name)
    hidden = _INHERITED + name
    if inherited and not any(hidden in get_annotations(base) for base in role.__mro__):
        annotations[hidden] = inherited.type
        setattr(role, hidden, moved := copy(inherited))
        moved.kw_only = True
        if not any(name in get_annotations(b) for b in role.__mro__ if name in _IS_OWN[b]):
            annotations[name] = ClassVar  # the user's member is no field
        role.__setattr__ = _set_field


def _set_field(node: Any, name: str, value: Any) -> None:
    """Assign a field, or the inherited one of this name if an included protocol assigns it."""
    caller = sys._getframe(1).f_globals.get("__name__", "")
    if caller.startswith("protocols.") and _INHERITED + name in node.__dataclass_fields__:
        name = _INHERITED + name
    setters = (vars(base).get("__setattr__", _set_field) for base in type(node).__mro__)
    next(each for each in setters if each is not _set_field)(node, name, value)


def _get_own(base: Any, name: str) -> Any:
    """Return a descriptor for a user's method, field or constant."""
    if name in get_annotations(base) and name in getattr(base, "names", tuple)():
        return property(lambda node: object.__getattribute__(node, "__dict__")[name])
    member = vars(base).get(name)
    return member if member is None or hasattr(member, "__get__") else staticmethod(member)


def _link_twin(base: type, name: str, names: dict[str, Name], taken: dict[str, type]) -> None:
    """Give a class's rule the other name too, unless the user has taken that."""
    rule = vars(base)[name]
    owner, twin, _, is_former = names[name]
    if not twin or not hasattr(rule, "__get__") or isinstance(rule, _Alias | _Homonym):
        return
    is_taken = twin in taken and issubclass(base, taken[twin])
    if twin not in vars(base) and (is_former or not is_taken):
        setattr(base, twin, _Homonym(base, twin, None, owner) if is_taken else _Alias(rule))
    if isinstance(homonym := vars(base).get(twin), _Homonym):
        homonym.rule = rule


def is_own_member(cls: type, name: str) -> bool:
    """Return whether a member of a user's class has an inherited name, but overrides nothing."""
    return _IS_OWN.get(cls, {}).get(name, False)


def find_handler_name(role: type, base: type, name: str) -> str:
    """Return the name under which a role has the handler `name` of one of its classes. That is
    another one if a user's own member has taken the name.
    """
    is_own = [_IS_OWN.get(each, {}).get(name, False) for each in role.__mro__]
    if not any(is_own) or is_own[role.__mro__.index(base)]:
        return name
    current = history.find_current_name(role, name)
    setattr(base, _INHERITED + current, _Rule(current))
    return _INHERITED + current


class _Alias:
    """A method under another name. It is no function, so no page or handler table lists it."""

    def __init__(self, member: Any) -> None:
        self.member = member

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self.member.__get__(instance, owner)


class _Rule(_Alias):
    """The method that the included protocols mean by the name in `member`."""

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return _look_up((owner or type(instance)).__mro__, self.member, True, instance, owner)


class _Homonym:
    """Two members under one name: the included protocols get theirs, and other callers the user's
    own. If this class lacks the one that is wanted, the next class supplies it.
    """

    def __init__(self, cls: type, name: str, own: Any, owner: Any) -> None:
        self._cls = cls
        self._name = name
        self._owner = owner
        self.member = self.__wrapped__ = own
        self.__upon__ = getattr(own, "__upon__", ())
        is_field = name in owner.__dataclass_fields__
        self.rule: Any = property(lambda n: getattr(n, _INHERITED + name)) if is_field else None

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        frame = sys._getframe(1)
        # A search intercepts attributes, to learn which fields a property reads.
        if frame.f_code is getattr(type(instance).__getattribute__, "__code__", None):
            frame = sys._getframe(2)
        wants_rule = is_beside(frame.f_globals.get("__name__", ""), self._owner)
        classes = (owner or type(instance)).__mro__
        rest = classes[classes.index(self._cls) :]
        return _look_up(rest, self._name, wants_rule, instance, owner)

    def __set__(self, instance: object, value: object) -> None:
        """Exists only to take precedence over a node's fields, which `Role` assigns directly."""
        vars(instance)[self._name] = value


def _look_up(classes: Iterable[type], name: str, wants_rule: bool, node: Any, role: Any) -> Any:
    for base in classes:
        member = vars(base).get(name)
        if isinstance(member, _Homonym):
            member = member.rule if wants_rule else member.member
        if member is not None:
            return member.__get__(node, role)
    raise AttributeError(name)
