"""The actions that are enabled in a world."""

from collections.abc import Iterator

from playground.core.actions import Action, Ask, Deliver, Elapse, Fire, Tick
from playground.core.capacity import LinkFull
from playground.core.errors import CannotStep, Obstacle
from playground.core.faults import time_of, why_blocked
from playground.core.network import Envelope
from playground.core.step import perform
from playground.core.world import World
from playground.protocol import Choice, Instant, Pid, Timer
from playground.protocol.execution import can_handle


def enabled_actions(world: World) -> Iterator[Action]:
    """Yield the enabled actions other than faults, in a deterministic order."""
    heads = world.network.heads(world.down)
    arriving = [e for e in heads if why_undeliverable(world, e) is None]
    if world.programs:
        yield from next_inputs(world)
    yield from map(Deliver, arriving)
    if world.rules.model.timing == "rounds" and not (arriving or world.choosing):
        yield Tick()
    yield from _enabled_timers(world)
    if world.time and not world.choosing and (duration := time_until_due(world)):
        yield Elapse(duration)


def _enabled_timers(world: World) -> Iterator[Fire]:
    for pid, timer in sorted(world.timers, key=repr):
        fire = Fire(pid, timer)
        if may_fire(world, pid, timer) and why_link_full(world, fire) is None:
            yield fire


def may_fire(world: World, pid: Pid, timer: Timer) -> bool:
    """Return whether a timer can fire now. In a timed model it must be due. While the node has a
    pending nondeterministic choice, only the options of that choice can fire.
    """
    if pid in world.choosing and not isinstance(timer.bare, Choice):
        return False
    return world.time is None or world.time.is_due(pid, timer)


def time_until_due(world: World) -> Instant | None:
    """Return the time until the next timer or message deadline, or None if there is none.

    With bounded delays, anything that is due now blocks time and the result is 0. A message that is
    already late does not block time.
    """
    time = time_of(world)
    delay = world.rules.model.delay
    due = [when for when in map(time.when, time.due) if when is not None]
    if delay is None:
        return min((when - time.now for when in due if when > time.now), default=None)
    due = [max(when, time.now) for when in due]  # an overdue timer still blocks time
    due += [e.at + delay for e in world.network if e.at is not None and e.dst not in world.down]
    return min((when - time.now for when in due if when >= time.now), default=None)


def why_undeliverable(world: World, envelope: Envelope) -> Obstacle | None:
    """Return why `envelope` cannot be delivered now, or None if it can."""
    if why := why_blocked(world, envelope):
        return why
    if world.rules.model.capacity is None:
        return None
    assert isinstance(world, World), "link capacity needs a World, which has the network"
    return why_link_full(world, Deliver(envelope))


def next_inputs(world: World) -> list[Ask]:
    """Return the next input of each idle client, unless a full link blocks it."""
    asks = [
        Ask(pid, program.inputs[0])
        for pid, program in world.programs.items()
        if not (program.busy or pid in world.down or pid in world.choosing)
    ]
    if asks and world.corrupt:  # a traitor's strategy may have replaced the role that took them
        asks = [ask for ask in asks if can_handle(world.nodes[ask.pid], type(ask.input))]
    if world.rules.model.capacity is None:
        return asks
    assert isinstance(world, World), "link capacity needs a World, which has the network"
    return [ask for ask in asks if why_link_full(world, ask) is None]


def why_link_full(world: World, action: Action) -> Obstacle | None:
    """Return why a full link blocks this action, or None. Only a trial shows what a step sends."""
    if world.rules.model.capacity is None:
        return None
    try:
        perform(world, action)
    except LinkFull as full:
        obstacle: Obstacle = full.args[0]
        return obstacle
    except CannotStep:  # taking the step will report that
        return None
    return None
