"""Finds why a set-up does not show what its user expects, so that a clean result gets a warning.

A setting *masks* a known bug if the bug cannot violate anything with it: a bug that declares
`needs="n>=4"` in its `@breaks` is masked by `n=3`. A change is likewise without effect until the
setting `bug` selects it.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple
from warnings import warn

from playground.catalog.changes import SEPARATOR, Change
from playground.catalog.settings import format_settings, parse_settings
from playground.notation.property_names import short_titles
from playground.protocol import Layers
from playground.protocol.written_types import read_signature
from playground.shell import quote
from playground.text.english import join_words
from playground.text.errors import BadInput, describe_unknown
from playground.values import text

if TYPE_CHECKING:
    from playground.catalog.bugs import Bug
    from playground.catalog.protocol_file import ProtocolFile

_NEEDS = r"(\w+(=\S+|>=[\d.]+)( +|$))*"
"""The pattern of a bug's `needs`, such as "noop=false n>=4"."""


class Mask(NamedTuple):
    """Why the known bug of `setup` can't show, and the settings that it needs. Empty if it can.

    unused  the changes that no node runs, if that is the reason
    """

    why: str = ""
    needs: Mapping[str, Any] = {}
    setup: Mapping[str, Any] = {}
    unused: tuple[str, ...] = ()

    def spell(self, place: str = "shell") -> str:
        """Write the needed settings as they are typed in a shell, a form, the screen's command
        line, a file or Python: `place` is "shell", "form", "screen", "file" or "python".
        """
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
        return f"{self.why}; use {self.spell(place)}." if self.why else ""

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
    return Mask(why, {"bug": SEPARATOR.join(_suggest_changes(unused, bug))}, setup, tuple(unused))


def _suggest_changes(unused: dict[str, Change], selected: Bug | None) -> list[str]:
    """Return the names of the changes to select in place of `selected`.

    Changes of different roles usually belong together, and those of one role are alternatives. So
    the first change of each unchanged role is added. If there is none, an alternative is named.
    """
    selected_changes = selected.changes if selected else ()
    changed_roles = {change.bases for change in selected_changes}  # `bases`: the roles it edits
    # Going backwards leaves the first change of each role in the dictionary.
    first_by_role = {change.bases: name for name, change in reversed(unused.items())}
    added = [name for role, name in reversed(first_by_role.items()) if role not in changed_roles]
    if not added:
        return [next(iter(unused))]
    return [selected.name, *added] if selected and selected_changes else added


def find_mask(protocol: ProtocolFile, bug: Bug, setup: Mapping[str, Any]) -> Mask:
    """Compare a set-up with the `needs` of a bug. Raises BadInput, also if those are invalid."""
    broken = " or ".join(short_titles(map(protocol.property, bug.breaks)).values())
    unmet: dict[str, Any] = {}
    for need in _list_needs(protocol, bug, setup):
        setting = parse_settings([need.replace(">=", "=")])
        [name] = setting
        given = _read_setting(protocol, name, setup)
        wanted = _read_setting(protocol, name, setting)
        is_minimum = ">=" in need
        is_unmet = (given is not None and given < wanted) if is_minimum else given != wanted
        if is_unmet:
            unmet |= setting
    if not unmet:
        return Mask("", unmet, setup)
    cause = " ".join(f"{name}={text(_read_setting(protocol, name, setup))}" for name in unmet)
    return Mask(f"The bug {bug.name} cannot violate {broken} with {cause}", unmet, setup)


def _list_needs(protocol: ProtocolFile, bug: Bug, setup: Mapping[str, Any]) -> list[str]:
    """Return a bug's needs, such as ["noop=false", "n>=4"]. They may be a function of settings."""
    needs: object = bug.needs
    if callable(needs):
        parameters = read_signature(needs).parameters
        needs = needs(**{name: _read_setting(protocol, name, setup) for name in parameters})
    if not isinstance(needs, str) or not re.fullmatch(_NEEDS, needs):
        raise BadInput(f'needs should be settings such as "noop=false n>=4", not {needs!r}')
    return needs.split()


def _read_setting(protocol: ProtocolFile, name: str, setup: Mapping[str, Any]) -> Any:
    """Return the value that `setup()` gets for an argument; for layers, their short name."""
    if name not in protocol.parameters:
        raise BadInput(describe_unknown("setup argument", name, protocol.parameters))
    default = protocol.parameters[name].default
    value = protocol.convert({name: setup[name]})[name] if name in setup else default
    return str(value).split("/")[-1] if isinstance(default, Layers) else value
