"""Repeats a simulation for several set-ups of a protocol."""

from dataclasses import replace

from playground.catalog.catalog import ProtocolFile
from playground.notation.syntax_trees import split_items
from playground.protocol.typed_values import choices_of, parameters_of
from playground.session.simulate import Plan
from playground.shell import quote
from playground.text.errors import BadInput, describe_unknown


def variations(plan: Plan, vary: str) -> dict[str, Plan]:
    """Return the plans for --vary, by name. Raises BadInput.

    "n=3,5" gives "n=3" and "n=5", a bare name gives one plan per possible value, and "" gives the
    plan itself under the name "".
    """
    if not vary:
        return {"": plan}
    name, equals, given = vary.partition("=")
    name = name.strip()
    if name in plan.setup:
        raise BadInput(f"{name} is given to both --set and --vary; choose one")
    values = split_items(given) if given.strip() else []
    if not equals:
        values = list_values(plan.protocol, name)
    if not values:
        raise BadInput(f"--vary {name} needs values, as in --vary {quote(f'{name}=3,5')}")
    plans = {f"{name}={v}": replace(plan, setup={**plan.setup, name: v}) for v in values}
    if name == "bug" and "none" in values:  # the protocol without any bug
        plans["bug=none"] = plan
    return plans


def list_values(protocol: ProtocolFile, name: str) -> list[str]:
    """Return all values of a set-up parameter, or [] if they can't be enumerated."""
    if name == "bug" and protocol.bugs:
        return ["none", *protocol.bugs]
    if name not in protocol.parameters:
        known = [*protocol.parameters, *(["bug"] if protocol.bugs else [])]
        raise BadInput(describe_unknown(f"setup argument of {protocol.name}", name, known))
    kind = parameters_of(protocol.module.setup)[name]
    if kind is bool:
        return ["false", "true"]
    return [str(value) for value in choices_of(kind)]
