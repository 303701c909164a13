"""Composition of protocols: builds layered nodes and combines their models."""

from __future__ import annotations

import sys
from collections.abc import Callable, Container, Iterator, Mapping
from dataclasses import replace
from inspect import Parameter, signature
from types import ModuleType
from typing import Any, NamedTuple, get_type_hints

from playground.protocol.accidents.calls import supervise
from playground.protocol.model import Model
from playground.protocol.nodes import Layers, Nodes
from playground.protocol.roles import Role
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
    parameters = signature(setup).parameters
    hints = get_type_hints(setup, include_extras=True)
    mine = {name: parameter.default for name, parameter in parameters.items()} | dict(given)
    found = dict(given)
    for name in (name for name in parameters if hints.get(name) is Layers):
        below = find(mine[name])
        known = {n: v for n, v in mine.items() if v is not Parameter.empty and str(v) != below.name}
        shared = {n: v for n, v in known.items() if n in below.parameters}
        found[name] = mine[name] = Layers(below.name, below.nodes(shared))
    return found


def assumed(module: ModuleType, nodes: Nodes) -> Model:
    """Return the combined model of a protocol and the protocols that it uses as layers."""
    model: Model = supervise(module, module.model, nodes)
    carriers = {name: carrier for node in nodes for name, carrier in _transport_pairs(node)}
    layers = _layers_by_field(nodes)
    below = {
        name: _layer_model(module, _sibling_layers(parts, layers)) for name, parts in layers.items()
    }
    for name, theirs in below.items():
        if theirs is None:
            continue
        if name in carriers:
            theirs = theirs.carried(below.get(carriers[name]) or model)
        if theirs.among is None and _is_only_in(nodes, name, model.among):
            theirs = replace(theirs, among=model.among)
        if theirs.crashes >= len(_sibling_layers(layers[name], layers)):  # all may crash: no bound
            theirs = replace(theirs, crashes=model.crashes, among=model.among)
            theirs = replace(theirs, groups=theirs.groups or model.fixed_groups)
        elif model.crashes >= len(nodes):
            model = replace(model, crashes=theirs.crashes, among=theirs.among, groups=theirs.groups)
        model = model.over(theirs)
    return model


def _is_only_in(nodes: Nodes, layer: str, role: type[Any] | None) -> bool:
    """Return whether exactly the nodes of this role have the layer."""
    return role is not None and all((layer in n.names()) == isinstance(n, role) for n in nodes)


def _transport_pairs(node: Role) -> Iterator[tuple[str, str]]:
    """Yield a pair of field names for each layer declared with `over=`: the layer and its
    transport. A `layers()` field is represented by the fields that may hold its template.
    """
    for name, carrier in node._over.items():
        made_of = [n for n in node.names() if n not in node.layers] if name in node._makers else []
        yield from ((each, carrier) for each in made_of or [name])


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
    role = getattr(layer, "_unchanged", type(layer))  # a change keeps the layer's model
    homes = (sys.modules[base.__module__] for base in role.__mro__)
    return next((h for h in homes if callable(getattr(h, "model", None))), None)


def _layer_model(module: ModuleType, layers: Nodes) -> Model | None:
    """Return the model of the protocol that defines `layers`, or None if that protocol is `module`
    itself or has no model.
    """
    home = _defining_module(layers[0])
    return None if home in (module, None) else assumed(home, layers)
