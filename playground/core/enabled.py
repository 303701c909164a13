"""What can happen next in a world."""

from __future__ import annotations

from collections.abc import Iterator

from playground.core.actions import Action, Ask, Deliver, Elapse, Fire, Tick
from playground.core.capacity import Full
from playground.core.errors import CannotStep
from playground.core.faults import barred, time_of
from playground.core.network import Envelope
from playground.core.step import perform
from playground.core.world import World, WorldView
from playground.protocol import Choice, Instant, Pid, Timer


def enabled(world: World) -> Iterator[Action]:
    """What can happen next without anybody meddling, in an order that only contents decide."""
    arriving = [e for e in world.network.heads() if undeliverable(world, e) is None]
    if world.programs:
        yield from next_inputs(world)
    yield from map(Deliver, arriving)
    if world.rules.model.timing == "rounds" and not (arriving or world.choosing):
        yield Tick()
    time = world.time
    firing = (Fire(*t) for t in sorted(world.timers, key=repr) if may_fire(world, *t))
    yield from (fire for fire in firing if no_room(world, fire) is None)
    if time and not world.choosing and (by := until_due(world)):
        yield Elapse(by)


def may_fire(world: WorldView, pid: Pid, timer: Timer) -> bool:
    """Where there is time, when it is due; and only a choice, while the node has one to make."""
    if pid in world.choosing and not isinstance(timer.bare, Choice):
        return False
    return world.time is None or world.time.is_due(pid, timer)


def until_due(world: World) -> Instant | None:
    """How long until the next thing is due: a timer, or a message where delays are bounded.  None
    if nothing ever will be.  Where delays are bounded, what is due can't wait: then it is 0; but
    what is late already may as well come later still."""
    time, delay = time_of(world), world.rules.model.delay
    due = [when for when in map(time.when, time.due) if when is not None]
    if delay is None:
        return min((when - time.now for when in due if when > time.now), default=None)
    due = [max(when, time.now) for when in due]
    due += [e.at + delay for e in world.network if e.at is not None and e.dst not in world.down]
    return min((when - time.now for when in due if when >= time.now), default=None)


def undeliverable(world: WorldView, envelope: Envelope) -> str | None:
    """Why `envelope` can't arrive now, or None if it can."""
    if why := barred(world, envelope):
        return why
    if world.rules.model.capacity is None:
        return None
    assert isinstance(world, World), "only the value of a world has links that fill"
    return no_room(world, Deliver(envelope))


def next_inputs(world: WorldView) -> list[Ask]:
    """What clients that have their answer are asked next, if there is room for what they send."""
    asks = [
        Ask(pid, program.inputs[0])
        for pid, program in world.programs.items()
        if not (program.busy or pid in world.down or pid in world.choosing)
    ]
    if world.rules.model.capacity is None:
        return asks
    assert isinstance(world, World), "only the value of a world has links that fill"
    return [ask for ask in asks if no_room(world, ask) is None]


def no_room(world: World, action: Action) -> str | None:
    """Why this has to wait until there is room, or None if it need not."""
    if world.rules.model.capacity is None:
        return None
    try:
        perform(world, action)
    except Full as full:
        return str(full)
    except CannotStep:
        return None
    return None
