"""Runs the handlers of one node for one event, without applying their effects to a world."""

from collections.abc import Callable, Iterable
from typing import Any

from playground.core.errors import HandlerFailed, NotEnabled
from playground.core.layers import LayerCall, call_for, run_call
from playground.core.network import Envelope
from playground.protocol import Event, Instant, Message, Pid, Role
from playground.protocol.containment import Overrun
from playground.protocol.events import Effect, Path, RestartTimer, Send
from playground.protocol.observations import NodeStep, Observation

RunCall = Callable[[Role, LayerCall, Instant | None], tuple[Role, list[Effect]]]

MAX_LOCAL_STEPS = 1_000
"""The maximum number of messages that a node may send to itself in one step. Beyond it, the node is
assumed to be in an infinite loop.
"""


def is_ignored(node: Role, envelope: Envelope, observed: Iterable[Observation[Any]]) -> bool:
    """Return whether delivering the envelope would have no effect: the node's state stays the same,
    it sends and outputs nothing, and no observation records it. Applies to nodes without a clock.
    """
    message = envelope.message
    call = call_for(node, message, envelope.src, path=envelope.path)
    if call is None:
        return True
    try:
        done = _call_handler(node, message, call, None, run_call)
    except HandlerFailed:
        return False
    if done.effects or vars(done.after) != vars(node):
        return False
    # An observation may record the mere arrival, so see whether an empty one gains anything by it.
    arrival = NodeStep(node.pid, message, node, node, ())
    return not any(o.grow(o.none, arrival) for o in observed)


def delivery_steps(node: Role, envelope: Envelope) -> list[NodeStep]:
    """Run the handlers for a message at a node without a clock, and apply none of the effects."""
    call = call_for(node, envelope.message, envelope.src, path=envelope.path)
    return [] if call is None else run_handlers(node, envelope.message, call, None)


def run_handlers(
    before: Role,
    event: Event | None,
    call: LayerCall,
    clock: Instant | None,
    run: RunCall = run_call,
) -> list[NodeStep]:
    """Run a call, then those for the node's messages to itself. `run` may wrap `run_call`."""
    pid = before.pid
    last = _call_handler(before, event, call, clock, run)
    if not last.effects:
        return [last]
    node_steps = [last]
    local = _self_messages(pid, last.effects)
    for path, message in local:  # the list grows during the loop
        if len(node_steps) > MAX_LOCAL_STEPS:
            raise HandlerFailed(pid, event, RecursionError("it sends messages to itself forever"))
        next_call = call_for(last.after, message, pid, path=path)
        if next_call is None:
            continue
        last = _call_handler(last.after, message, next_call, clock, run)
        node_steps.append(last)
        local += _self_messages(pid, last.effects)
    return node_steps


def _call_handler(
    before: Role, event: Event | None, call: LayerCall, clock: Instant | None, run: RunCall
) -> NodeStep:
    try:
        after, effects = run(before, call, clock)
    except Overrun, NotEnabled:
        raise
    except (Exception, SystemExit) as error:
        raise HandlerFailed(before.pid, event, error) from error
    if silent_to := before._ignores:  # a traitor's strategy omits the messages to these nodes
        effects = [e for e in effects if not (type(e) is Send and e.to in silent_to)]
    if RestartTimer not in map(type, effects):
        return NodeStep(before.pid, event, before, after, effects)
    # A restart changes nothing in a world and is no crash point, so it is kept apart.
    restarted = tuple(e.timer for e in effects if type(e) is RestartTimer)
    effects = [e for e in effects if type(e) is not RestartTimer]
    return NodeStep(before.pid, event, before, after, effects, restarted)


def _self_messages(pid: Pid, effects: Iterable[Effect]) -> list[tuple[Path, Message]]:
    return [(e.path, e.message) for e in effects if type(e) is Send and e.to == pid]
