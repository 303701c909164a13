"""Applies the effects of a node's handlers to a world: its messages, timers and choices."""

from typing import Any

from playground.core.capacity import require_capacity
from playground.core.choices import ONE_CHOICE_MESSAGE, layer_options
from playground.core.client_programs import record_answer
from playground.core.clocks import Time
from playground.core.errors import HandlerFailed
from playground.core.faults import is_dropped_by_partition, unknown_node_error
from playground.core.network import Envelope
from playground.core.results import Step
from playground.core.world import World
from playground.protocol import Message, Pid, Role, Signed, Timer
from playground.protocol.channels import said
from playground.protocol.containment import point_at
from playground.protocol.crypto import needed
from playground.protocol.events import CancelTimer, Choose, Send, SetTimer
from playground.protocol.execution import find_handling_layer, part_of
from playground.protocol.model import Auth
from playground.protocol.observations import NodeStep
from playground.values import replace

_Timers = frozenset[tuple[Pid, Timer]]
_TIMER_EFFECTS = (SetTimer, CancelTimer, Choose)


def apply_effects(world: World, pid: Pid, after: Role, node_steps: list[NodeStep]) -> Step:
    """Give the node its state `after` the step, apply the effects in order, and update the
    observations. Disk writes, outputs and events between layers change nothing outside the node.
    """
    network = world.network
    timers = world.timers
    time = world.time
    choosing = world.choosing
    graph = world.rules.model.graph
    sent = []
    lost = []
    now = time.now if time else None
    for node_step in node_steps:
        for effect in node_step.effects:
            if isinstance(effect, Send):
                to = effect.to
                if to == pid:  # a later one of these node steps has handled it
                    continue
                if to not in world.nodes:
                    world = _add_standby(world, after, to, node_step)
                if graph is not None and to not in graph.get(pid, ()):
                    raise _refuse_effect(node_step, ValueError(f"no link {pid}>{to}"))
                envelope = Envelope(pid, to, effect.message, at=now, path=effect.path)
                sent.append(envelope)
                if world.cuts and is_dropped_by_partition(world, envelope):
                    lost.append(envelope)
                else:
                    try:
                        network = network.put(envelope)
                    except TypeError as error:  # the message holds a mutable value
                        raise _refuse_effect(node_step, error) from error
            elif isinstance(effect, _TIMER_EFFECTS):
                timers, time = _apply_to_timers(effect, node_step, timers, time)
                if type(effect) is Choose:
                    choosing |= {pid}
    if world.rules.model.capacity is not None:
        require_capacity(world, sent)
    spoken = world.spoken
    if (auth := world.rules.model.auth) in ("mac", "sig"):
        spoken |= sent_signatures(node_steps, auth)
    world = replace(
        world,
        nodes=world.nodes | {pid: after},
        network=network,
        timers=timers,
        ghosts=observe(world, node_steps),
        spoken=spoken,
        time=time,
        choosing=choosing,
        programs=record_answer(world, pid, node_steps) if world.programs else world.programs,
    )
    return Step(world, tuple(node_steps), tuple(sent), tuple(lost))


def _apply_to_timers(
    effect: SetTimer | CancelTimer | Choose, node_step: NodeStep, timers: _Timers, time: Time | None
) -> tuple[_Timers, Time | None]:
    """Return the timers after an effect and, in a timed model, the time with their due times.

    `time` is None in an untimed model, and `time and ...` keeps it so. The options of a choice are
    stored as timers, and a layer may have only one choice pending.
    """
    pid = node_step.pid
    if isinstance(effect, SetTimer):
        return timers | {(pid, effect.timer)}, time and time.set(pid, effect)
    if isinstance(effect, CancelTimer):
        return timers - {(pid, effect.timer)}, time and time.unset(pid, effect.timer)
    if layer_options(effect.options[0].path, pid, timers):
        raise _refuse_effect(node_step, ValueError(ONE_CHOICE_MESSAGE))
    for option in effect.options:  # each is a timer that is due at once
        time = time and time.set(pid, SetTimer(option))
    return timers | {(pid, option) for option in effect.options}, time


def _refuse_effect(node_step: NodeStep, error: Exception) -> HandlerFailed:
    """Return the failure for an invalid effect, located at the handler, which has returned."""
    node = node_step.after
    event = node_step.event
    if event is not None and (path := find_handling_layer(node, type(event))) is not None:
        part = part_of(node, path)
        point_at(error, getattr(part, part.handlers[type(event)]))
    return HandlerFailed(node.pid, event, error)


def _add_standby(world: World, sender: Role, pid: Pid, node_step: NodeStep) -> World:
    """Add the node that the sender's `__standby__` provides for a receiver that does not exist yet.

    Only the services of a real program join like this, since nobody knows in advance which ones it
    will use. Such a node is passive, so it is not started.
    """
    provide = getattr(sender, "__standby__", None)
    node = None if provide is None else provide(pid)
    if node is None:
        raise _refuse_effect(node_step, ValueError(unknown_node_error(world, pid)))
    rules = replace(world.rules, pids=(*world.rules.pids, pid))
    return replace(world, rules=rules, nodes=world.nodes | {pid: node})


def sent_signatures(node_steps: list[NodeStep], auth: Auth) -> frozenset[Signed]:
    """Return the signatures and MACs that these steps sent, which the adversary can now copy. They
    include those in message fields and those on whole signed messages.
    """
    sends = [
        (node_step.pid, message)
        for node_step in node_steps
        for message in map(said, node_step.effects)
        if message is not None
    ]
    # A broadcast sends one object to all receivers, which is searched only once.
    distinct = {id(message): message for _, message in sends}.values()
    # Without any key, a forger would need every signature and MAC in a message.
    proofs = {proof for message in distinct for proof in needed(message, auth, keys=frozenset())}
    if auth == "sig":
        for pid, message in sends:
            if isinstance(message, Message) and type(message).signed:
                proofs.add(Signed(message, pid))
    return frozenset(proofs)


def observe(world: World, node_steps: list[NodeStep]) -> tuple[Any, ...]:
    """Return the observations after these steps; the identical tuple if none has changed."""
    ghosts = world.ghosts
    for i, observation in enumerate(world.rules.observed):
        facts = ghosts[i]
        for node_step in node_steps:
            facts = observation.grow(facts, node_step)
        if facts is not ghosts[i]:
            ghosts = (*ghosts[:i], facts, *ghosts[i + 1 :])
    return ghosts
