"""Sizes, options and known bugs that a user chooses with `--set` or in the set-up form."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from playground.shell import quote
from playground.text.english import join_words
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.catalog.protocol_file import ProtocolFile
    from playground.protocol import Nodes

MAX_NODES = 50
"""The largest cluster that settings may ask the screen for; scenario files may have more."""

TRIAL_SIZES = (8, 16, MAX_NODES + 1, 256)
"""The values that are tried in place of larger numbers. They grow slowly at first, because the
number of nodes may grow much faster than a setting, as in a grid or a tree.
"""

SIZE_WORDS = frozenset(
    {"n", "node", "nodes", "num-nodes", "num_nodes", "size", "cluster-size", "cluster_size"}
    | {"servers", "replicas", "processes", "peers", "generals"}
)
"""What users guess that the number of nodes is called."""


def describe_sizes(protocol: ProtocolFile, prefix: str = "") -> str:
    """Name the settings that change the number of nodes, with an example after `prefix`."""
    usual = len(protocol.setup())
    examples = {}
    for name, parameter in protocol.parameters.items():
        if type(parameter.default) is int:
            # Two more keep an odd size odd. An `n` of 0 is one that other settings imply.
            larger = (parameter.default or (usual if name == "n" else 0)) + 2
            with suppress(BadInput):
                if len(protocol.setup({name: larger})) != usual:
                    examples[name] = f"{prefix} {name}={larger}".strip()
    if not examples:
        return f"playground explain {quote(protocol.name)} lists its settings"
    example = examples.get("n") or next(iter(examples.values()))
    return f"its size is set by {join_words(examples)}, as in {example}"


def parse_settings(pairs: list[str], prefix: str = "--set") -> dict[str, Any]:
    """Read `name=value` pairs; errors show an example after `prefix`.  Raises BadInput."""
    found: dict[str, Any] = {}
    example = f"{prefix} acceptors=5"
    for pair in pairs:
        name, equals, value = map(str.strip, pair.partition("="))
        if not equals or not name:
            raise BadInput(f"{pair!r} should be a name and a value, as in {example}")
        if not value:
            raise BadInput(f"{name} has no value; write it as in {example}")
        if name in found:
            raise BadInput(f"{name} is set twice")
        found[name] = _to_toml_value(value)
    return found


def _to_toml_value(typed: str) -> int | bool | str:
    """Convert a typed value to what a scenario file would hold."""
    if re.fullmatch(r"-?\d{1,9}", typed):
        return int(typed)
    return {"true": True, "false": False}.get(typed, typed)


def format_settings(setup: Mapping[str, Any]) -> list[str]:
    """Write each setting as `name=value`."""
    return [f"{k}={str(v).lower() if isinstance(v, bool) else v}" for k, v in setup.items()]


def create_nodes(protocol: ProtocolFile, setup: Mapping[str, Any]) -> Nodes:
    """Create the nodes of a set-up.  Raises BadInput if it is invalid or too large to show."""
    numbers = {name: value for name, value in setup.items() if type(value) is int}
    # Building a huge cluster takes long, and a number may be a size or just a timeout. So smaller
    # values are tried first: if they already give too many nodes, the set-up is refused unbuilt.
    for cap in TRIAL_SIZES:
        if capped := {name: cap for name, value in numbers.items() if value > cap}:
            smaller: Nodes = []
            with suppress(BadInput):
                smaller = protocol.setup({**setup, **capped})
            _check_size(protocol, setup, smaller)
    nodes = protocol.setup(setup)
    _check_size(protocol, setup, nodes)
    return nodes


def _check_size(protocol: ProtocolFile, setup: Mapping[str, Any], nodes: Nodes) -> None:
    """Raise BadInput for too many nodes, unless the protocol has as many by default."""
    if len(nodes) > MAX_NODES and len(nodes) > len(protocol.setup()):
        raise BadInput(
            f"{', '.join(format_settings(setup))} needs more than {MAX_NODES} nodes; "
            "choose a smaller size, or use playground simulate"
        )


def read_setup(command: str) -> dict[str, Any]:
    """Parse the settings in `setup NAME=VALUE ...`. Raises BadInput."""
    try:
        return parse_settings(shlex.split(command)[1:], "setup")
    except ValueError:
        raise BadInput("a quotation mark is not closed") from None
