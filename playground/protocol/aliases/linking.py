"""Keeps a user's subclass working after its base role has renamed a method or gained a member.

Suppose that `Server` is an *included* role, one that comes with the playground, and that its method
`win` is now called `become_leader`. The two names are *twins*. `ownership` finds which of these two
cases a user's member is, and this module rewires the class to match:

    class Eager(Server):
        def win(self): ...  # an override, under the former name

    class Polite(Server):
        def become_leader(self, why): ...  # the user's *own* member, which overrides nothing

`Eager` gets an `_Alias` named `become_leader`, so that a call by either name finds the override.

`Polite` has *taken* the name. Its member is wrapped in a `_Homonym`, which looks at the caller:
included code gets the inherited member, and any other code the user's. If the inherited member is
a field or a handler, the dataclass or the table of handlers needs a separate name for it, which is
`_inherited_NAME` (see `separation`).

In all functions, `names` holds the inherited names that the user may never have seen, and `taken`
maps those that are taken to the class that took them.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from inspect import get_annotations
from typing import Any
from weakref import WeakKeyDictionary

from playground.protocol.aliases import history, ownership, separation
from playground.protocol.aliases.history import Name, is_beside, is_included
from playground.protocol.aliases.separation import INHERITED_PREFIX

_IS_OWN = WeakKeyDictionary[type, dict[str, bool]]()
"""The verdicts so far, by class and name: True for an own member, False for an override."""


@contextmanager
def link_members(role: type) -> Iterator[None]:
    """Link the members of a class and of its bases, which may be mixins.

    The `with` block must make the class a dataclass. Fields are separated before that, so that it
    sees both. Descriptors are installed after it, so that it does not mistake them for defaults.
    """
    first_release, names = history.read_history(role)
    taken: dict[str, type] = {}
    if names and not is_included(role):
        taken = ownership.find_taken(role, names, first_release, _IS_OWN)
        _separate_members(role, names, taken)
    yield
    for base in role.__mro__:
        own_names = {name for name, is_own in _IS_OWN.get(base, {}).items() if is_own}
        for name in own_names & taken.keys():
            _wrap_own_member(base, name, names[name])
        for name in (names.keys() & vars(base)) - own_names:
            _link_twin(base, name, names, taken)


def _separate_members(role: Any, names: dict[str, Name], taken: dict[str, type]) -> None:
    """Make sure that the dataclass gets both the user's members and the inherited fields."""
    separation.expose_mixin_members(role, taken, _IS_OWN)
    for name in taken:
        owner = names[name].owner
        separation.block_inherited_default(role, name, owner)
        if separation.move_inherited_field(role, name, owner, _IS_OWN):
            role.__setattr__ = _set_field


def _wrap_own_member(base: type, name: str, about: Name) -> None:
    """Replace a user's own member by a homonym, unless that has been done for another role."""
    if about.is_former:  # included code never uses a former name, so it has only the user's meaning
        return
    if not isinstance(vars(base).get(name), _Homonym):
        setattr(base, name, _Homonym(base, name, _make_descriptor(base, name), about.owner))


def _make_descriptor(base: Any, name: str) -> Any:
    """Return a descriptor for a user's method, field or constant; None if the class has none."""
    # `names()` lists the fields of a role. A mixin that is no role lacks it, and has no fields.
    is_field = name in get_annotations(base) and hasattr(base, "names") and name in base.names()
    if is_field:  # `getattr` would come back to the homonym
        return property(lambda node: object.__getattribute__(node, "__dict__")[name])
    return _wrap_constant(vars(base).get(name))


def _wrap_constant(member: Any) -> Any:
    if member is None or hasattr(member, "__get__"):
        return member
    return staticmethod(member)  # a descriptor that returns the constant as it is


def _link_twin(base: type, name: str, names: dict[str, Name], taken: dict[str, type]) -> None:
    """Make a class's version of a renamed method reachable under the other name too.

    method         its twin is                   the twin becomes
    either name    neither defined nor taken     an alias of the method
    win            taken by a base               a homonym that gives included code the method
    win            taken by this class           the same; `_wrap_own_member` has made the homonym
    become_leader  taken                         nothing new, as included code never calls `win`
    either name    another override in `base`    nothing new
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


# ---- for the tables of handlers, and the checks of a protocol file


def is_own_member(cls: type, name: str) -> bool:
    """Return whether a member of a user's class has an inherited name, but overrides nothing."""
    return _IS_OWN.get(cls, {}).get(name, False)


def find_handler_name(role: type, base: type, name: str) -> str:
    """Return the name under which a role has the handler `name` of its class `base`.

    If a user's own member has taken the name, that is `_inherited_NAME`, and this function also
    adds that attribute to `base`.
    """
    is_taken = any(is_own_member(each, name) for each in role.__mro__)
    if not is_taken or is_own_member(base, name):
        return name
    current = history.find_current_name(role, name)
    setattr(base, INHERITED_PREFIX + current, _Inherited(current))
    return INHERITED_PREFIX + current


# ---- the descriptors


class _Alias:
    """A method under another name. It is no function, so no page or handler table lists it."""

    def __init__(self, member: Any) -> None:
        self.member = member

    def __get__(self, instance: object, cls: type | None = None) -> Any:
        return self.member.__get__(instance, cls)


class _Inherited(_Alias):
    """The attribute `_inherited_NAME` of a handler. Here `member` is the name, and each access
    finds the method that included code means by it, which may be an override.
    """

    def __get__(self, instance: object, cls: type | None = None) -> Any:
        classes = (cls or type(instance)).__mro__
        return _look_up(classes, self.member, wants_inherited=True).__get__(instance, cls)


class _Homonym:
    """Two members under one name: the included protocols get theirs, and other callers the user's
    own. If this class lacks the one that is wanted, the next class supplies it.

    holder     the class that has this descriptor under `name`
    owner      the included role from which the name is inherited
    member     the descriptor of the user's `own` member in this class, or None
    inherited  the descriptor of the inherited member in this class, or None
    """

    def __init__(self, holder: type, name: str, own: Any, owner: Any) -> None:
        self._holder = holder
        self._name = name
        self._owner = owner
        self.member = own
        # To code that inspects the class, it looks like the user's member. `__upon__` holds the
        # events that a handler is declared for.
        self.__wrapped__ = own
        self.__upon__ = getattr(own, "__upon__", ())
        self.inherited: Any = None
        if name in owner.__dataclass_fields__:
            self.inherited = property(lambda node: getattr(node, INHERITED_PREFIX + name))

    def __get__(self, instance: object, cls: type | None = None) -> Any:
        caller = sys._getframe(1)
        # A search replaces `__getattribute__`, to learn which fields a property reads. The code
        # that wants the member is then one frame further out.
        if caller.f_code is getattr(type(instance).__getattribute__, "__code__", None):
            caller = sys._getframe(2)
        wants_inherited = is_beside(caller.f_globals.get("__name__", ""), self._owner)
        classes = (cls or type(instance)).__mro__
        from_here = classes[classes.index(self._holder) :]
        return _look_up(from_here, self._name, wants_inherited).__get__(instance, cls)

    def __set__(self, instance: object, value: object) -> None:
        """Assign the user's field. Without this method, Python would read that field straight from
        the node's `__dict__`, and never call `__get__`.
        """
        vars(instance)[self._name] = value


def _set_field(node: Any, name: str, value: Any) -> None:
    """Assign a field, or the inherited one of this name if an included protocol assigns it. This is
    the `__setattr__` of a role with a moved field.
    """
    # One setter serves all fields, so it has no owner with which to call `is_beside`, as a homonym
    # does. It tests for the package instead: only included roles have a record of gained fields.
    caller = sys._getframe(1).f_globals.get("__name__", "")
    if caller.startswith("protocols.") and INHERITED_PREFIX + name in node.__dataclass_fields__:
        name = INHERITED_PREFIX + name
    # Several classes may have this setter, so the first other one along the bases does the work.
    setters = (vars(base).get("__setattr__", _set_field) for base in type(node).__mro__)
    ordinary_setter = next(each for each in setters if each is not _set_field)
    ordinary_setter(node, name, value)


def _look_up(classes: Iterable[type], name: str, wants_inherited: bool) -> Any:
    """Return the first member of this name in the classes, taking one side of each homonym."""
    for base in classes:
        member = vars(base).get(name)
        if isinstance(member, _Homonym):
            member = member.inherited if wants_inherited else member.member
        if member is not None:
            return _wrap_constant(member)
    raise AttributeError(name)
