"""Keeps a user's subclass working after its base role has renamed a method or gained a member.

Suppose that `Server` is an *included* role, one that comes with the playground, and that its method
`win` is now called `become_leader`. The two names are *twins*. `reading` decides which of these two
cases a user's member is, and this module rewires the class to match:

    class Eager(Server):
        def win(self): ...  # an override, under the former name

    class Polite(Server):
        def become_leader(self, why): ...  # the user's *own* member, which overrides nothing

`Eager` gets an `_Alias` named `become_leader`, so that a call by either name finds the override.

`Polite` has *taken* the name. Its member is wrapped in a `_Homonym`, which looks at the caller:
included code gets the inherited member, and any other code the user's. If the inherited member is
a field or a handler, the dataclass or the table of handlers needs a separate name for it, which is
`_inherited_NAME`.

In all functions, `names` holds the inherited names that the user may never have seen, and `taken`
maps those that are taken to the class that took them.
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
"""The verdicts of `reading`, by class and name: True for an own member, False for an override."""


@contextmanager
def link_members(role: type) -> Iterator[None]:
    """Link the members of a class and of its bases, which may be mixins.

    The `with` block must make the class a dataclass. Fields are separated before that, so that it
    sees both. Descriptors are installed after it, so that it does not mistake them for defaults.
    """
    first_release, names = history.read_history(role)
    taken = _find_taken(role, names, first_release) if names and not is_included(role) else {}
    _expose_mixin_members(role, taken)
    for name in taken:
        _separate_field(role, name, names[name].owner)
    yield
    for base in role.__mro__:
        own_names = {name for name, is_own in _IS_OWN.get(base, {}).items() if is_own}
        for name in own_names & taken.keys():
            _wrap_own_member(base, name, names[name])
        for name in (names.keys() & vars(base)) - own_names:
            _link_twin(base, name, names, taken)


# ---- which names are taken


def _find_taken(role: type, names: dict[str, Name], first_release: int) -> dict[str, type]:
    """Return the names that the user's classes have taken for members of their own, each with the
    class that did so first. In its subclasses, the name means the user's member too.

    The classes are read from the bases down, each only once: `_IS_OWN` keeps the verdicts.
    """
    by_class = {base: _list_doubtful(base, names) for base in reversed(role.__mro__)}
    defined = set[str]().union(*by_class.values())
    taken: dict[str, type] = {}
    in_earlier_classes = set[str]()
    for base, doubtful in by_class.items():
        is_own = _IS_OWN.setdefault(base, {})
        if unread := sorted(doubtful - is_own.keys()):
            reading = Reading(base, role, names, defined, first_release)
            for name in unread:
                if name in taken:
                    is_own[name] = True
                elif name in in_earlier_classes:  # the author has seen it, so its age is no clue
                    is_own[name] = reading.evident.get(name) is True
                else:
                    is_own[name] = reading.is_own(name)
        in_earlier_classes |= doubtful
        taken_here = {name: base for name in sorted(doubtful) if is_own[name]}
        taken = taken_here | taken  # an earlier class prevails
    return taken


def _list_doubtful(cls: type, names: dict[str, Name]) -> set[str]:
    """Return those of the names that a class defines, if its author may never have seen them."""
    defined = {*list_defined(cls), *_IS_OWN.get(cls, ())}
    return {name for name in defined & names.keys() if _is_users_class(cls, names[name].owner)}


def _is_users_class(cls: type, owner: type) -> bool:
    """Return whether a class is neither `owner` or its base, nor written along with it."""
    return cls not in owner.__mro__ and not is_beside(cls.__module__, owner)


# ---- before the class becomes a dataclass


def _expose_mixin_members(role: type, taken: dict[str, type]) -> None:
    """Copy to the role those own members of a mixin that an included base hides.

    In `class Mine(Server, Mixin)`, Python would find a member that `Server` has gained before the
    mixin's member of the same name.
    """
    for name, mixin in taken.items():
        nearest = next((base for base in role.__mro__ if name in vars(base)), mixin)
        is_hidden = name not in _IS_OWN[nearest]
        if is_hidden and name in vars(mixin) and name not in vars(role):
            member = vars(mixin)[name]  # another role may have wrapped it in a homonym
            setattr(role, name, getattr(member, "__wrapped__", member))
            _IS_OWN[role][name] = True


def _separate_field(role: Any, name: str, owner: Any) -> None:
    """Prepare a class that has taken `name` from the role `owner`, so that `dataclass` keeps the
    user's member and the inherited one apart.
    """
    annotations = role.__annotations__
    if name in annotations and name not in vars(role):
        # The user's field has no default, so `dataclass` would take the inherited member for one.
        follows_default = any(each.default is not MISSING for each in fields(owner))
        setattr(role, name, field(kw_only=follows_default))
    _move_inherited_field(role, name, owner)


def _move_inherited_field(role: Any, name: str, owner: Any) -> None:
    """Declare the owner's field `name` again as `_inherited_NAME`, so that a node stores both."""
    annotations = role.__annotations__
    inherited = owner.__dataclass_fields__.get(name)
    new_name = _INHERITED + name
    if not inherited or any(new_name in get_annotations(base) for base in role.__mro__):
        return  # the inherited member is no field, or a base has moved it already
    moved = copy(inherited)
    moved.kw_only = True  # it takes no position among the constructor's arguments
    annotations[new_name] = inherited.type
    setattr(role, new_name, moved)
    users_classes = (base for base in role.__mro__ if name in _IS_OWN[base])
    if not any(name in get_annotations(base) for base in users_classes):
        annotations[name] = ClassVar  # the user's member is no field, so the name is none any more
    role.__setattr__ = _set_field


def _set_field(node: Any, name: str, value: Any) -> None:
    """Assign a field, or the inherited one of this name if an included protocol assigns it. This is
    the `__setattr__` of a role with a moved field.
    """
    caller = sys._getframe(1).f_globals.get("__name__", "")
    if caller.startswith("protocols.") and _INHERITED + name in node.__dataclass_fields__:
        name = _INHERITED + name
    # Several classes may have this setter, so the first other one along the bases does the work.
    setters = (vars(base).get("__setattr__", _set_field) for base in type(node).__mro__)
    ordinary_setter = next(each for each in setters if each is not _set_field)
    ordinary_setter(node, name, value)


# ---- after the class has become a dataclass


def _wrap_own_member(base: type, name: str, about: Name) -> None:
    """Replace a user's own member by a homonym, unless that has been done for another role."""
    if about.is_former:  # included code never uses a former name, so it has only the user's meaning
        return
    if not isinstance(vars(base).get(name), _Homonym):
        setattr(base, name, _Homonym(base, name, _make_descriptor(base, name), about.owner))


def _make_descriptor(base: Any, name: str) -> Any:
    """Return a descriptor for a user's method, field or constant; None if the class has none."""
    # A mixin that is no role has no `names`, and no fields.
    is_field = name in get_annotations(base) and hasattr(base, "names") and name in base.names()
    if is_field:  # `getattr` would come back to the homonym
        return property(lambda node: object.__getattribute__(node, "__dict__")[name])
    member = vars(base).get(name)
    if member is None or hasattr(member, "__get__"):
        return member
    return staticmethod(member)  # a descriptor that returns the constant as it is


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
            setattr(base, twin, _Homonym(base, twin, own=None, owner=about.owner))
    if isinstance(homonym := vars(base).get(twin), _Homonym):
        homonym.inherited = method


# ---- queries


def is_own_member(cls: type, name: str) -> bool:
    """Return whether a member of a user's class has an inherited name, but overrides nothing."""
    return _IS_OWN.get(cls, {}).get(name, False)


def find_handler_name(role: type, base: type, name: str) -> str:
    """Return the name under which a role has the handler `name` of one of its classes. That is
    `_inherited_NAME`, which is installed here, if a user's own member has taken the name.
    """
    is_taken = any(is_own_member(each, name) for each in role.__mro__)
    if not is_taken or is_own_member(base, name):
        return name
    current = history.find_current_name(role, name)
    setattr(base, _INHERITED + current, _Inherited(current))
    return _INHERITED + current


# ---- the descriptors


class _Alias:
    """A method under another name. It is no function, so no page or handler table lists it."""

    def __init__(self, member: Any) -> None:
        self.member = member

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self.member.__get__(instance, owner)


class _Inherited(_Alias):
    """The attribute `_inherited_NAME` of a handler. Here `member` is the name, and each access
    finds the method that included code means by it, which may be an override.
    """

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        classes = (owner or type(instance)).__mro__
        return _look_up(classes, self.member, wants_inherited=True).__get__(instance, owner)


class _Homonym:
    """Two members under one name: the included protocols get theirs, and other callers the user's
    own. If this class lacks the one that is wanted, the next class supplies it.

    cls        the class that holds this descriptor under `name`
    owner      the included role from which the name is inherited
    member     the descriptor of the user's `own` member in this class, or None
    inherited  the descriptor of the inherited member in this class, or None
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
        """Assign the user's field. Without this method, Python would read that field straight from
        the node's `__dict__`, and never call `__get__`.
        """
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
