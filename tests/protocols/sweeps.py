"""The cases of a sweep over the included protocols."""

from collections.abc import Callable

from playground.catalog.catalog import load, names
from playground.protocol import Model

PROTOCOLS = {name: load(name) for name in names()}


MODELS = {name: protocol.model(protocol.setup()) for name, protocol in PROTOCOLS.items()}


def protocols_where(condition: Callable[[Model], object]) -> list[str]:
    return [name for name, model in MODELS.items() if condition(model)]
