"""Finds why a set-up does not show what its user expects: settings that mask a known bug, from the
`needs` of its `@breaks`, or changes that no node runs.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from inspect import signature
from typing import TYPE_CHECKING, Any, NamedTuple
from warnings import warn

from playground.catalog.changes import SEPARATOR
from playground.catalog.settings import format_settings, parse_settings
from playground.protocol import Layers
from playground.text.english import join_words
from playground.text.errors import BadInput, describe_unknown
from playground.text.property_names import short_titles
from playground.text.shell import quote
from playground.values import text

if TYPE_CHECKING:
    from playground.catalog.catalog import Bug, ProtocolFile


class Mask(NamedTuple):
    """Why the known bug of `setup` can't show, and the settings that it needs. Empty if it can.

    unused  the changes that no node runs, if that is the reason
    """

    why: str = ""
    needs: Mapping[str, Any] = {}
    setup: Mapping[str, Any] = {}
    unused: tuple[str, ...] = ()

    def spell(self, place: str = "shell") -> str:
        """Write the needed settings as they are typed in this place."""
        pairs = format_settings(self.needs)
        whole = {**self.setup, **self.needs}
        toml = " and ".join(f"{name} = {json.dumps(value)}" for name, value in self.needs.items())
        return {
            "shell": " ".join(f"--set {quote(pair)}" for pair in pairs),
            "form": " ".join(pairs),
            "screen": shlex.join([":setup", *format_settings(whole)]),
            "file": f"{toml} in the file's setup",
            "python": f"setup={whole!r}",
        }[place]

    def describe(self, place: str = "shell") -> str:
        return self.why and f"{self.why}; use {self.spell(place)}."

    def report(self) -> dict[str, Any]:
        if self.unused:
            return {"unused_changes": {"names": self.unused, "why": self.why, "needs": self.needs}}
        return {"masked_bug": {"why": self.why, "needs": self.needs}} if self.why else {}

    def warn(self) -> None:
        if self.why:
            warn(self.describe("python"), stacklevel=3)  # at the caller of the library


def find_unused(protocol: ProtocolFile, setup: Mapping[str, Any]) -> Mask:
    """Name the changes of a file that a set-up does not select, and a setting that selects one."""
    bug = protocol.find_bug(setup)
    selected = [change.role for change in bug.changes] if bug else []
    unused = {
        name: change
        for name, change in protocol.changes.items()
        if not any(issubclass(role, change.role) for role in selected)
    }
    if not unused:
        return Mask()
    classes = join_words((change.name for change in unused.values()), "or")
    subject = f"only about bug={bug.name}" if bug else "about the unchanged protocol"
    why = f"No node runs {classes}, so results are {subject}"
    # Changes of different roles usually belong together, and those of one role are alternatives.
    running = {change.bases for change in bug.changes} if bug else set()
    by_role = {change.bases: name for name, change in reversed(unused.items())}
    added = [name for bases, name in reversed(by_role.items()) if bases not in running]
    names = [bug.name, *added] if bug and selected and added else added or [*unused][:1]
    return Mask(why, {"bug": SEPARATOR.join(names)}, setup, tuple(unused))


def find_mask(protocol: ProtocolFile, bug: Bug, setup: Mapping[str, Any]) -> Mask:
    """Compare a set-up with the `needs` of a bug. Raises BadInput, also if those are invalid."""

    def read(name: str, source: Mapping[str, Any] = setup) -> Any:
        if name not in protocol.parameters:
            raise BadInput(describe_unknown("setup argument", name, protocol.parameters))
        default = protocol.parameters[name].default
        value = protocol.convert({name: source[name]})[name] if name in source else default
        return str(value).split("/")[-1] if isinstance(default, Layers) else value

    broken = " or ".join(short_titles(map(protocol.property, bug.breaks)).values())
    needs: object = bug.needs
    if callable(needs):
        needs = needs(**{name: read(name) for name in signature(needs).parameters})
    if not isinstance(needs, str) or not re.fullmatch(r"(\w+(=\S+|>=[\d.]+)( +|$))*", needs):
        raise BadInput(f'needs should be settings such as "noop=false n>=4", not {needs!r}')
    unmet: dict[str, Any] = {}
    for word in needs.split():
        [name] = needed = parse_settings([word.replace(">=", "=")])
        given = read(name)
        wanted = read(name, needed)
        if (given is not None and given < wanted) if ">=" in word else given != wanted:
            unmet |= needed
    cause = " ".join(f"{name}={text(read(name))}" for name in unmet)
    return Mask(cause and f"The bug {bug.name} cannot violate {broken} with {cause}", unmet, setup)
