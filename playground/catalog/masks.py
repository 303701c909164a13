"""Finds the settings that mask a known bug, from the `needs` of its `@breaks`."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from inspect import signature
from typing import TYPE_CHECKING, Any, NamedTuple
from warnings import warn

from playground.catalog.settings import format_settings, parse_settings
from playground.protocol import Layers
from playground.text.errors import BadInput, describe_unknown
from playground.text.property_names import short_titles
from playground.text.shell import quote
from playground.values import text

if TYPE_CHECKING:
    from playground.catalog.catalog import Bug, ProtocolFile


class Mask(NamedTuple):
    """Why the known bug of `setup` can't show, and the settings that it needs. Empty if it can."""

    why: str = ""
    needs: Mapping[str, Any] = {}
    setup: Mapping[str, Any] = {}

    def spell(self, place: str = "shell") -> str:
        """Write the needed settings as they are typed in this place."""
        pairs, whole = format_settings(self.needs), {**self.setup, **self.needs}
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
        return {"masked_bug": {"why": self.why, "needs": self.needs}} if self.why else {}

    def warn(self) -> None:
        if self.why:
            warn(self.describe("python"), stacklevel=3)  # at the caller of the library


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
        given, wanted = read(name), read(name, needed)
        if (given is not None and given < wanted) if ">=" in word else given != wanted:
            unmet |= needed
    cause = " ".join(f"{name}={text(read(name))}" for name in unmet)
    return Mask(cause and f"The bug {bug.name} cannot violate {broken} with {cause}", unmet, setup)
