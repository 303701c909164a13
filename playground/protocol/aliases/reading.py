"""Decides whether a member of a user's class is its own, or overrides one of the same name.

A file written before `win` became `become_leader` may have its own `become_leader`, and a later one
its own `win`. Nothing states a file's age, so the class's code decides; in doubt, it is warned.
"""

from __future__ import annotations

import dis
import re
import sys
from collections.abc import Iterator, Mapping
from dataclasses import MISSING, Field
from functools import cache
from inspect import getattr_static, signature, unwrap
from itertools import pairwise
from numbers import Number
from types import CodeType
from typing import Any
from warnings import warn_explicit

from playground.protocol.aliases.history import Name
from playground.protocol.fields import assigned_in

_RENAMING_RELEASE = 3
"""The release that renamed methods. It refused a class that calls its method of a new name."""

UNREACHED_NAME = "__unreached_classes__"
"""The global that names the classes of a protocol file that its `setup` does not create. No earlier
release could run them, so they are written for today's roles.
"""


class Reading:
    """What a class, which is `role` or one of its mixins, means by its members. `defined` holds the
    names in all the user's classes of that role; `first` is the earliest release that it fits.
    """

    def __init__(
        self, cls: type, role: type, names: Mapping[str, Name], defined: set[str], first: int
    ) -> None:
        self._cls = cls
        self._names = names
        self._members = list_defined(cls)
        self._uses = {name: set(list_uses(member)) for name, member in self._members.items()}
        callers = [*self._uses.values(), *map(list_uses, vars(role).values())]
        self._used = {use.removeprefix("super.") for uses in callers for use in uses}
        self.signs = {name: self._find_sign(name) for name in self._members if name in names}
        """Whether each member is the user's own, or None if the member alone does not show it."""

        self._borrowed = (self._used - defined) & names.keys()
        known = self._borrowed | {name for name, own in self.signs.items() if own is False}
        self._age = max([first, *(names[k].since for k in known if not names[k].is_former)])
        if cls.__name__ in getattr(sys.modules.get(cls.__module__), UNREACHED_NAME, ()):
            self._age = sys.maxsize
        uncalled = {name for name, own in self.signs.items() if own is None} - self._used
        self._former = {name for name in known | uncalled if names[name].is_former}

    def _find_sign(self, name: str) -> bool | None:
        member = self._members[name]
        about = self._names[name]
        annotation = vars(self._cls).get("__annotations__", {}).get(name, "")
        marked = getattr(_get_function(member), "__override__", False)
        if marked or re.search(r"\boverride\b", str(annotation)):
            return False
        if f"super.{name}" in self._uses[name]:
            return False
        if about.twin in self._uses[name]:  # as an override, it would call itself
            return True
        events = set(getattr(member, "__upon__", ()))
        if events and events.isdisjoint(self._list_events(name)):
            return True
        return None if _can_replace(member, self._get_inherited(name)) else True

    def is_own(self, name: str) -> bool:
        """Return whether a member is the user's own. In doubt, warn and keep the reading that the
        class had in the last release that accepted it.
        """
        if (sign := self.signs[name]) is not None:
            return sign
        member = self._members[name]
        rule = self._get_inherited(name)
        about = self._names[name]
        is_called = name in self._used
        is_handler = hasattr(member, "__upon__")
        is_alike = _list_parameters(member) == _list_parameters(rule)
        is_newer = self._age >= about.since
        is_older = any(self._names[each].since <= about.since for each in self._former - {name})
        if about.is_former:
            if self.signs.get(about.twin) is False:
                return True
            if is_older or is_handler:
                return False
            if is_called and (is_newer or not is_alike):
                return True
            own = False
        else:
            if about.twin in self._borrowed or (
                about.twin in self.signs and not self.is_own(about.twin)
            ):
                return True
            if is_newer or (is_handler and not is_older):
                return False
            if is_handler or (is_called and (is_older or not is_alike)):
                return True
            has_renamed = any(each.is_former for each in self._names.values())
            own = is_called and has_renamed and about.since >= _RENAMING_RELEASE
            if isinstance(rule, Field):  # to declare it again would be pointless
                is_same = getattr(member, "metadata", {}).keys() == rule.metadata.keys()
                own = is_same and name in assigned_in(self._members)
        # A known bug exists to override, and only a handler takes a message's fields.
        is_variant = self._cls.__module__.endswith(("_wrong", "_traitor"))
        takes_event = is_alike and self._list_events(name) and len(_list_parameters(rule)) > 1
        if is_called or not (is_variant or takes_event):
            self._warn(name, own)
        return own

    def _get_inherited(self, name: str) -> Any:
        owner: Any = self._names[name].owner
        found = owner.__dataclass_fields__.get(name) or getattr_static(owner, name, None)
        return getattr(found, "member", found)  # an alias

    def _list_events(self, name: str) -> set[object]:
        owner, twin, *_ = self._names[name]
        rules = [vars(base).get(each) for base in owner.__mro__ for each in (name, twin)]
        return {heard for rule in rules for heard in getattr(rule, "__upon__", ())}

    def _warn(self, name: str, own: bool) -> None:
        about = self._names[name]
        code = _get_code(self._members[name])
        theirs = f"{about.owner.__name__}.{about.twin if about.is_former else name}"
        theirs += f", once called {name}" if about.is_former else ", which earlier versions lacked"
        mark = "mark it with @override" if code else "declare it as Annotated[..., override]"
        mark += " (from typing or typing_extensions)"
        if own:
            text = f"is taken as your own, and does not override {theirs}. To override it, {mark}"
            text += "; otherwise rename yours"
        else:
            text = f"overrides {theirs}. If it is meant as your own, rename it; otherwise {mark}"
        module = sys.modules.get(self._cls.__module__)
        file = getattr(module, "__file__", "")
        place = (code.co_filename, code.co_firstlineno) if code else (file, 0)
        _warn_once(f"{self._cls.__name__}.{name} {text}", *place)


@cache
def _warn_once(text: str, file: str, line: int) -> None:
    warn_explicit(text, UserWarning, file, line)


def list_defined(cls: type) -> dict[str, Any]:
    """Return what a class body defines, with MISSING for a field that has no default."""
    members = {name: each for name, each in vars(cls).items() if not hasattr(each, "member")}
    return dict.fromkeys(vars(cls).get("__annotations__", ()), MISSING) | members


def _can_replace(member: Any, rule: Any) -> bool:
    """Return whether a member has the kind, parameters or type of value that an override needs."""
    if isinstance(rule, Field) and not hasattr(member, "__get__"):
        kinds = {_get_kind(member), _get_kind(rule)}
        return len(kinds - {type(MISSING)}) <= 1
    if isinstance(member, property):  # included code assigns its variables, but no constant
        return rule.default is MISSING if isinstance(rule, Field) else isinstance(rule, property)
    if not (_get_code(member) and _get_code(rule)) or isinstance(rule, property):
        return hasattr(member, "__get__") and callable(rule) and not _get_code(member)
    given = _list_parameters(rule) + ([] if isinstance(member, staticmethod) else ["self"])
    try:
        signature(_get_function(member)).bind(*given)
    except TypeError:
        return False
    return True


def _get_kind(value: Any) -> type:
    if isinstance(value, Field):
        factory = value.default_factory
        value = value.default if factory is MISSING else factory()
    return Number if type(value) is not bool and isinstance(value, Number) else type(value)


def _list_parameters(member: Any) -> list[str]:
    """Return the names of a method's required parameters, without `self`."""
    every = signature(_get_function(member)).parameters.values() if _get_code(member) else ()
    return [p.name for p in every if p.default is p.empty and p.name != "self"]


def _get_function(member: Any) -> Any:
    return getattr(member, "fget", None) or getattr(member, "__func__", member)


def _get_code(member: Any) -> CodeType | None:
    return getattr(unwrap(_get_function(member)), "__code__", None)


def list_uses(member: Any) -> Iterator[str]:
    """Yield X for each `self.X` in a method or code, and super.X for `super().X` or `Base.X`."""
    code = member if isinstance(member, CodeType) else _get_code(member)
    if code is None:
        return
    ignored = ("EXTENDED_ARG", "COPY")  # `self.x += 1` copies `self`
    steps = [step for step in dis.get_instructions(code) if step.opname not in ignored]
    for before, step in pairwise(steps):
        if step.opname not in ("LOAD_ATTR", "LOAD_METHOD", "LOAD_SUPER_ATTR"):
            continue
        # Newer versions of Python load two variables in one instruction.
        loaded = before.argval[-1] if before.opname.count("FAST") == 2 else before.argval
        is_super = before.opname == "CALL" and "super" in code.co_names
        is_class = before.opname in ("LOAD_GLOBAL", "LOAD_ATTR") and loaded[0].isupper()
        if is_super or is_class or step.opname == "LOAD_SUPER_ATTR":
            yield f"super.{step.argval}"
        elif loaded == "self":
            yield step.argval
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from list_uses(constant)
