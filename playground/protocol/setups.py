"""Composition of protocols: builds layered nodes and combines their models.

A protocol may use another as a layer, as consensus uses a failure detector. `with_layers` sets up
the lower protocol's nodes and hands them to the upper setup(), which stores them in fields of its
own nodes. `assumed` goes the other way: it finds the roles in these fields, asks the module of each
for its model, and merges all models with `Model.over`.

A field declared with `layers()` starts empty. Its instances are usually made from a template, a
role that the node holds in an ordinary field, so the template's protocol supplies their model.
"""

import sys
from collections.abc import Callable, Container, Iterator, Mapping
from dataclasses import replace
from inspect import Parameter
from types import ModuleType
from typing import Any, NamedTuple

from playground.protocol.accidents.calls import supervise
from playground.protocol.model import Model
from playground.protocol.nodes import Layers, Nodes
from playground.protocol.role import Role
from playground.protocol.typed_values import parameters_of
from playground.protocol.written_types import read_signature
from playground.values import Map


class Below(NamedTuple):
    """A protocol used as a layer: its name, its setup() parameters, and a factory for its nodes."""

    name: str
    parameters: Container[str]
    nodes: Callable[[Mapping[str, Any]], Nodes]


def with_layers(
    setup: Callable[..., Nodes], given: Mapping[str, Any], find: Callable[[Any], Below]
) -> dict[str, Any]:
    """Return the arguments of setup(), including the layers that it takes from other protocols.

    Each lower protocol gets the arguments that it shares with setup(), except one that would stack
    it on itself. `find` resolves a reference to a protocol, such as its name.
    """
    parameters = read_signature(setup).parameters
    hints = parameters_of(setup)
    values = {name: parameter.default for name, parameter in parameters.items()} | dict(given)
    arguments = dict(given)
    for name in parameters:
        if hints.get(name) is Layers:
            below = find(values[name])
            layers = Layers(below.name, below.nodes(_select_shared(values, below)))
            arguments[name] = layers
            values[name] = layers  # the protocol of a later parameter may share it
    return arguments


def _select_shared(values: Mapping[str, Any], below: Below) -> dict[str, Any]:
    """Return the values that a lower protocol takes too, except one that names that protocol."""
    return {
        name: value
        for name, value in values.items()
        if name in below.parameters and value is not Parameter.empty and str(value) != below.name
    }


def assumed(module: ModuleType, nodes: Nodes) -> Model:
    """Return the combined model of a protocol and the protocols that it uses as layers.

    It makes the assumptions of all of them, apart from those that a transport provides.
    """
    model: Model = supervise(module, module.model, nodes)
    transports = {name: transport for node in nodes for name, transport in _transport_pairs(node)}
    layers = _layers_by_field(nodes)
    siblings = {name: _sibling_layers(parts, layers) for name, parts in layers.items()}
    lower_models = {name: _layer_model(module, parts) for name, parts in siblings.items()}
    for name, lower in lower_models.items():
        if lower is None:
            continue
        if name in transports:
            # A transport without a model of its own belongs to this protocol.
            lower = lower.carried(lower_models.get(transports[name]) or model)
        # A layer that only the counted nodes have counts its faults among the same nodes.
        if lower.among is None and _is_only_in(nodes, name, model.among):
            lower = replace(lower, among=model.among)
        # A model that lets all its nodes crash has no bound. `over` would take the number for one,
        # so such a model first adopts the bound of the other.
        if lower.crashes >= len(siblings[name]):
            groups = lower.groups or model.fixed_groups
            lower = replace(lower, crashes=model.crashes, among=model.among, groups=groups)
        elif model.crashes >= len(nodes):
            model = replace(model, crashes=lower.crashes, among=lower.among, groups=lower.groups)
        model = model.over(lower)
    return model


def _is_only_in(nodes: Nodes, layer: str, role: type[Any] | None) -> bool:
    """Return whether exactly the nodes of this role have the layer."""
    return role is not None and all((layer in n.names()) == isinstance(n, role) for n in nodes)


def _transport_pairs(node: Role) -> Iterator[tuple[str, str]]:
    """Yield a pair of field names for each layer declared with `over=`: the layer and its
    transport. A `layers()` field is represented by the fields that may hold its template.
    """
    other_fields = [name for name in node.names() if name not in node.layers]
    for layer, transport in node._over.items():
        templates = other_fields if layer in node._makers else []
        for name in templates or [layer]:
            yield name, transport


def _layers_by_field(nodes: Nodes) -> dict[str, list[Role]]:
    """Return the roles that the nodes hold in their fields (layers and layer templates), grouped by
    field name. A map of layer instances contributes only its first.
    """
    found: dict[str, list[Role]] = {}
    for node in nodes:
        for name in node.names():
            held = getattr(node, name)
            if isinstance(held, Map):
                held = next(iter(held.values()), None)
            if isinstance(held, Role):
                found.setdefault(name, []).append(held)
    return found


def _sibling_layers(parts: list[Role], layers: Mapping[str, list[Role]]) -> list[Role]:
    """Return all layers that come from the same protocol as `parts`, under any field name."""
    home = _defining_module(parts[0])
    return [
        part for others in layers.values() if _defining_module(others[0]) is home for part in others
    ]


def _defining_module(layer: Role) -> ModuleType | None:
    """Return the module that defines the layer's model."""
    role = getattr(layer, "_unchanged", type(layer))  # the role before a user's change to it
    homes = (sys.modules[base.__module__] for base in role.__mro__)
    return next((home for home in homes if callable(getattr(home, "model", None))), None)


def _layer_model(module: ModuleType, layers: Nodes) -> Model | None:
    """Return the model of the protocol that defines `layers`, or None if that protocol is `module`
    itself or has no model.
    """
    home = _defining_module(layers[0])
    return None if home in (module, None) else assumed(home, layers)
