"""Nondeterministic choices. A node with a pending choice handles no other event.

The options are stored among the node's timers. Firing one removes the other options of its layer.
"""

from collections.abc import Iterable

from playground.core.errors import NotEnabled, Obstacle
from playground.core.world import World
from playground.protocol import Choice, Pid, Timer
from playground.protocol.events import Path
from playground.protocol.labels import describe
from playground.values import replace

Option = tuple[Pid, Timer]

ONE_CHOICE_MESSAGE = "one choice at a time: call choose() again after the pending choice is made"


def pending_options(world: World) -> list[Option]:
    """Return all pending options in a deterministic order."""
    if not world.choosing:
        return []
    options = [(pid, timer) for pid, timer in world.timers if isinstance(timer.bare, Choice)]
    return sorted(options, key=repr)


def layer_options(path: Path, pid: Pid, timers: Iterable[Option]) -> list[Option]:
    """Return the pending options of one layer of a node."""
    return [
        (owner, timer)
        for owner, timer in timers
        if owner == pid and isinstance(timer.bare, Choice) and timer.path == path
    ]


def describe_pending_choice(world: World, pid: Pid) -> Obstacle | None:
    """Describe the pending choice that blocks this node, or return None."""
    if pid not in world.choosing:
        return None
    what = " or ".join(describe(option.bare) for p, option in pending_options(world) if p == pid)
    return Obstacle("choosing", f"{pid} has to choose first", "choosing", what)


def require_decided(world: World, *pids: Pid) -> None:
    """Raise NotEnabled if any of these nodes has a pending choice."""
    if not world.choosing:
        return
    for pid in pids:
        if why := describe_pending_choice(world, pid):
            raise NotEnabled(str(why))


def resolve_choice(world: World, pid: Pid, option: Timer) -> World:
    """Return the world after a node has picked `option`: all options of that choice are removed.
    The option's handler is not run.
    """
    gone = layer_options(option.path, pid, world.timers)
    time = world.time
    for timer in gone:
        time = time and time.unset(*timer)
    timers = world.timers.difference(gone)
    has_other_choice = any(owner == pid and isinstance(each.bare, Choice) for owner, each in timers)
    choosing = world.choosing if has_other_choice else world.choosing - {pid}
    return replace(world, timers=timers, choosing=choosing, time=time)
