"""Finds settings with which a program starts, if it fails to with the usual ones.

Nodes normally run in virtual time, and the envelopes that they read have the key "id", as
Maelstrom's do. If they fail to start, two fallbacks are tried, in this order:

1. Real time, if the program has waited in a way that virtual time does not cover.
2. Envelopes without "id", since a strict decoder may accept only the keys in Maelstrom's manual.
"""

from collections.abc import Callable, Mapping
from typing import cast

from playground.core import CannotStep
from playground.core.step import start_nodes
from playground.maelstrom.errors import SlowStart
from playground.maelstrom.node import Node
from playground.maelstrom.reactions import Program
from playground.protocol import Nodes


def create_startable(create: Callable[[Mapping[str, bool]], Nodes]) -> Nodes:
    """Create a program's nodes with settings that let them start. `create` builds the nodes, given
    the arguments of `setup` to override.

    If no fallback helps, the nodes are returned anyway, and the session that starts them reports
    the error. That needs no new processes, because the program remembers its reactions.
    """
    nodes = create({})
    first = cast(Node, nodes[0])
    program = first.program
    error = _find_start_error(nodes)
    if error and program.uncovered_wait and not first.real_time:
        nodes = create({"real_time": True})
        error = _find_start_error(nodes)
    if error and _may_have_rejected_ids(program, error):
        program.sends_ids = False
        error = _find_start_error(nodes)
        if error:  # the key was not the cause
            program.sends_ids = True
    if error is None:
        program.has_started = True
    return nodes


def _may_have_rejected_ids(program: Program, error: CannotStep) -> bool:
    """Return whether the key "id" may explain this error. It does not if the program has never got
    as far as an input, has started before, or was merely slow.
    """
    has_had_input = program.counts["inputs"] > 0
    return has_had_input and not program.has_started and not isinstance(error, SlowStart)


def _find_start_error(nodes: Nodes) -> CannotStep | None:
    try:
        start_nodes(nodes, cast(Node, nodes[0]).model, ())
    except CannotStep as error:
        return error
    return None
