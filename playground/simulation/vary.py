"""The same simulation of several set-ups of a protocol."""

from __future__ import annotations

from dataclasses import replace
from typing import Literal, get_args, get_origin, get_type_hints

from playground.catalog.catalog import ProtocolFile
from playground.simulation.simulate import Plan
from playground.text.errors import BadInput, unknown
from playground.text.notation import items


def variations(plan: Plan, vary: str) -> dict[str, Plan]:
    """For "n=3,5" the plans "n=3" and "n=5"; for the name alone one for each thing that it can be.
    For "" the plan itself, without a name.  Raises BadInput."""
    if not vary:
        return {"": plan}
    name, equals, given = vary.partition("=")
    name = name.strip()
    if name in plan.setup:
        raise BadInput(f"{name} is set, and so it can't vary")
    values = items(given) if given.strip() else ([] if equals else _all(plan.protocol, name))
    if not values:
        raise BadInput(f"--vary {name} needs values, as in --vary {name}=3,5")
    none = {"none"} if name == "bug" else set()
    return {
        f"{name}={value}": plan
        if value in none
        else replace(plan, setup={**plan.setup, name: value})
        for value in values
    }


def _all(protocol: ProtocolFile, name: str) -> list[str]:
    """What this parameter of the setup can be, if that is a few things."""
    if name == "bug" and protocol.bugs:
        return ["none", *protocol.bugs]
    if name not in protocol.parameters:
        known = [*protocol.parameters, *(["bug"] if protocol.bugs else [])]
        raise BadInput(unknown(f"setup argument of {protocol.name}", name, known))
    kind = get_type_hints(protocol.module.setup)[name]
    if kind is bool:
        return ["false", "true"]
    return [str(value) for value in get_args(kind)] if get_origin(kind) is Literal else []
