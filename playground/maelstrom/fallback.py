"""Starts a program in another way if the usual one does not suit it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import cast

from playground.core import CannotStep
from playground.core.step import start_nodes
from playground.maelstrom.errors import SlowStart
from playground.maelstrom.node import Node
from playground.protocol import Nodes


def create_startable(create: Callable[[Mapping[str, bool]], Nodes]) -> Nodes:
    """Return nodes that start, if there are any. `create` takes further arguments of `setup`.

    Reactions are remembered, so a session repeats this start, or its error, without processes.
    """
    nodes = create({})
    first = cast(Node, nodes[0])
    program = first.program
    error = _try_starting(nodes)
    if error and program.unseen and not first.real_time:
        error = _try_starting(nodes := create({"real_time": True}))
    if error and program.counts["inputs"] and not (program.opened or isinstance(error, SlowStart)):
        program.sends_ids = False  # its decoder may accept only the keys in Maelstrom's manual
        error = _try_starting(nodes)
        program.sends_ids = error is not None
    program.opened |= error is None
    return nodes


def _try_starting(nodes: Nodes) -> CannotStep | None:
    try:
        start_nodes(nodes, cast(Node, nodes[0]).model, ())
    except CannotStep as error:
        return error
    return None
