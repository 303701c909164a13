"""Decides whether a member of a user's class is its own, or overrides one of the same name.

A file written before `win` became `become_leader` may have its own `become_leader`, and a later one
its own `win`. Nothing states a file's age, so the class's code decides. Here `win` is a *former*
name and `become_leader` a *new* one, and each is the other's *twin*. A member that a role has
gained has a new name and no twin. The first of three steps that gives a verdict counts:

1. The member alone may show it, by `@override`, a call of `super()`, or parameters that do not fit.
2. The other names in the class show which releases its author knew. One who knew a name means the
   inherited member by it, and one who did not, and calls the member, means a helper. With
   `campaign`, which became `start_election` in the same release as `win` was renamed:

       the class defines and calls   and also calls   so its member is
       win                           campaign         an override
       win                           start_election   its own
       become_leader                 campaign         its own
       become_leader                 start_election   an override

3. Otherwise the member overrides, except in the two cases of `_guess_new_name`. So the class means
   what it did in the last release that accepted it. It gets a warning unless the member can hardly
   be anything but an override.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Mapping
from dataclasses import Field
from functools import cache
from inspect import get_annotations, getattr_static
from typing import Any
from warnings import warn_explicit

from playground.protocol.aliases.history import Name
from playground.protocol.aliases.inspection import (
    Use,
    can_replace,
    find_uses,
    get_code,
    get_function,
    list_defined,
    list_parameters,
)
from playground.protocol.fields import assigned_in

_OWN = True
_OVERRIDE = False
"""The two verdicts on a member. A step that leaves it open gives None."""

_RENAMING_RELEASE = 3
"""The number of the release that renamed methods. It refused to load a class that defines and calls
a method with a new name, so such a class last ran when that method could only be its own.
"""

UNREACHED_NAME = "__unreached_classes__"
"""The global that names the classes of a protocol file that its `setup` does not create. No earlier
release could run them, so they are written for today's roles.
"""


class Reading:
    """What a class means by its members. Each verdict is True for a member of the user's own, False
    for an override, and None if that step leaves it open.

    cls      the class, which is `role` or one of its mixins
    names    the former and new names of the role's included bases
    defined  those of them that any of the user's classes of that role defines
    first    the earliest release that had all these bases
    """

    def __init__(
        self, cls: type, role: type, names: Mapping[str, Name], defined: set[str], first: int
    ) -> None:
        self._cls = cls
        self._names = names
        self._members = list_defined(cls)
        all_members = [*self._members.values(), *vars(role).values()]
        self._used = {use.name for member in all_members for use in find_uses(member)}
        """The names that the code of the class or of the role refers to."""

        self.evident = {name: self._judge_alone(name) for name in self._members if name in names}
        """The verdicts of step 1."""

        self._borrowed = (self._used - defined) & names.keys()
        """The inherited names that the class uses without defining them."""

        # The author knew the inherited members that the class uses, or evidently overrides.
        known = self._borrowed | self._select_by_verdict(_OVERRIDE)
        self._latest_release = self._find_latest_release(known, first)
        # A member that the class never calls would be pointless unless it overrides.
        uncalled = self._select_by_verdict(None) - self._used
        self._known_former = {name for name in known | uncalled if names[name].is_former}
        """The former names that the author knew, which suggest an early release."""

    def _select_by_verdict(self, verdict: bool | None) -> set[str]:
        return {name for name, each in self.evident.items() if each is verdict}

    def _find_latest_release(self, known: set[str], first: int) -> int:
        """Return the latest release that the author has certainly seen."""
        if self._cls.__name__ in getattr(sys.modules.get(self._cls.__module__), UNREACHED_NAME, ()):
            return sys.maxsize
        new_names = [self._names[name] for name in known if not self._names[name].is_former]
        return max([first, *(about.since for about in new_names)])

    def is_own(self, name: str) -> bool:
        """Return whether a member is the user's own, with a warning if that is only a guess."""
        if (verdict := self.evident[name]) is not None:
            return verdict
        is_former = self._names[name].is_former
        verdict = self._judge_former_name(name) if is_former else self._judge_new_name(name)
        if verdict is not None:
            return verdict
        guess = _OVERRIDE if is_former else self._guess_new_name(name)
        if self._needs_warning(name):
            self._warn(name, guess)
        return guess

    # ---- step 1: the member alone

    def _judge_alone(self, name: str) -> bool | None:
        member = self._members[name]
        uses = set(find_uses(member))
        if self._is_marked_as_override(name) or Use(name, is_through_base=True) in uses:
            return _OVERRIDE
        if Use(self._names[name].twin) in uses:  # as an override, it would call itself
            return _OWN
        events = set(getattr(member, "__upon__", ()))  # those that `@upon` declares it to handle
        if events and events.isdisjoint(self._list_inherited_events(name)):
            return _OWN
        return None if can_replace(member, self._get_inherited(name)) else _OWN

    def _is_marked_as_override(self, name: str) -> bool:
        """Check for `@override` on a method, or `Annotated[..., override]` on a field."""
        if getattr(get_function(self._members[name]), "__override__", False):
            return True
        annotation = get_annotations(self._cls).get(name, "")
        return re.search(r"\boverride\b", str(annotation)) is not None

    # ---- step 2: the rest of the class

    def _judge_former_name(self, name: str) -> bool | None:
        """Judge a member such as `win`, which an author of a later release may have made up."""
        if self.evident.get(self._names[name].twin) is _OVERRIDE:  # one override is enough
            return _OWN
        # A handler that step 1 has left open takes the place of the inherited one for its event.
        if self._uses_outdated_name(name) or self._is_handler(name):
            return _OVERRIDE
        if name not in self._used:
            return None
        is_helper = self._has_seen_release_of(name) or not self._has_same_parameters(name)
        return _OWN if is_helper else None

    def _judge_new_name(self, name: str) -> bool | None:
        """Judge a member such as `become_leader`, which an earlier author may have made up."""
        twin = self._names[name].twin
        # An author who calls or overrides the method by its former name means another by this one.
        if twin in self._borrowed or (twin in self.evident and not self.is_own(twin)):
            return _OWN
        if self._has_seen_release_of(name):
            return _OVERRIDE
        if self._is_handler(name):  # events call it, so it has a purpose even if it is not used
            return _OWN if self._uses_outdated_name(name) else _OVERRIDE
        if name not in self._used:
            return None
        is_helper = self._uses_outdated_name(name) or not self._has_same_parameters(name)
        return _OWN if is_helper else None

    def _has_seen_release_of(self, name: str) -> bool:
        """Return whether the author has seen the release that introduced or replaced this name."""
        return self._latest_release >= self._names[name].since

    def _uses_outdated_name(self, name: str) -> bool:
        """Return whether the author knows another former name, which was already outdated in the
        release that introduced or replaced this name. Then the class predates that release.
        """
        release = self._names[name].since
        return any(self._names[other].since <= release for other in self._known_former - {name})

    # ---- step 3: a guess

    def _guess_new_name(self, name: str) -> bool:
        """Guess that a member is the user's own only if it is a field that the class assigns, or a
        method that it calls and that `_RENAMING_RELEASE` refused.
        """
        inherited = self._get_inherited(name)
        if isinstance(inherited, Field):
            # An override with the same storage would be pointless, so such a field is the user's.
            # The keys of a field's metadata say how it is stored, such as "stable".
            metadata = getattr(self._members[name], "metadata", {})
            has_same_storage = metadata.keys() == inherited.metadata.keys()
            return has_same_storage and name in assigned_in(self._members)
        has_renamed_methods = any(about.is_former for about in self._names.values())
        was_refused = has_renamed_methods and self._names[name].since >= _RENAMING_RELEASE
        return was_refused and name in self._used

    def _needs_warning(self, name: str) -> bool:
        if name in self._used:  # it may be a helper of the user's own
            return True
        # A known bug exists to override. And a method hardly has the several parameters of an
        # inherited handler by chance.
        is_known_bug = self._cls.__module__.endswith(("_wrong", "_traitor"))
        repeats_handler = (
            self._has_same_parameters(name)
            and self._list_inherited_events(name)
            and len(list_parameters(self._members[name])) > 1
        )
        return not (is_known_bug or repeats_handler)

    def _warn(self, name: str, is_own: bool) -> None:
        about = self._names[name]
        if about.is_former:
            theirs = f"{about.owner.__name__}.{about.twin}, once called {name}"
        else:
            theirs = f"{about.owner.__name__}.{name}, which earlier versions lacked"
        code = get_code(self._members[name])
        mark = "mark it with @override" if code else "declare it as Annotated[..., override]"
        mark += " (from typing or typing_extensions)"
        if is_own:
            text = f"is taken as your own, and does not override {theirs}. To override it, {mark}"
            text += "; otherwise rename yours"
        else:
            text = f"overrides {theirs}. If it is meant as your own, rename it; otherwise {mark}"
        message = f"{self._cls.__name__}.{name} {text}"
        if code:
            _warn_once(message, code.co_filename, code.co_firstlineno)
        else:
            _warn_once(message, getattr(sys.modules.get(self._cls.__module__), "__file__", ""), 0)

    # ---- the member and the inherited one of its name

    def _is_handler(self, name: str) -> bool:
        return hasattr(self._members[name], "__upon__")

    def _has_same_parameters(self, name: str) -> bool:
        return list_parameters(self._members[name]) == list_parameters(self._get_inherited(name))

    def _get_inherited(self, name: str) -> Any:
        owner: Any = self._names[name].owner
        found = owner.__dataclass_fields__.get(name) or getattr_static(owner, name, None)
        return getattr(found, "member", found)  # an alias stands for its `member`

    def _list_inherited_events(self, name: str) -> set[object]:
        """Return what the inherited method handles, under either of its names."""
        about = self._names[name]
        both_names = (name, about.twin)
        methods = [vars(base).get(each) for base in about.owner.__mro__ for each in both_names]
        return {event for method in methods for event in getattr(method, "__upon__", ())}


@cache
def _warn_once(text: str, file: str, line: int) -> None:
    warn_explicit(text, UserWarning, file, line)
