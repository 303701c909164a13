"""The effects of crashes and partitions, and the preconditions of actions."""

from collections.abc import Iterable

from playground.core.choices import describe_pending_choice
from playground.core.client_programs import abandon_input
from playground.core.clocks import Time
from playground.core.errors import HandlerFailed, NotEnabled, Obstacle
from playground.core.network import Envelope
from playground.core.world import World
from playground.protocol import Pid, Role, Timer
from playground.protocol.execution import reset_volatile
from playground.values import replace


def crash_node(world: World, pid: Pid, node: Role) -> World:
    """Mark a node as down, and discard its volatile fields and timers."""
    try:
        crashed = reset_volatile(node)
    except Exception as error:  # `initially` runs protocol code
        raise HandlerFailed(pid, None, error) from error
    return replace(
        world,
        nodes=world.nodes | {pid: crashed},
        timers=frozenset((owner, timer) for owner, timer in world.timers if owner != pid),
        down=world.down | {pid},
        crash_points=world.crash_points.without(pid),
        time=world.time and world.time.forget(pid),
        choosing=world.choosing - {pid},
        programs=abandon_input(world, pid) if world.programs else world.programs,
    )


def without_timer(world: World, pid: Pid, timer: Timer) -> World:
    time = world.time and world.time.unset(pid, timer)
    return replace(world, timers=world.timers - {(pid, timer)}, time=time)


def remove_envelopes(world: World, lost: Iterable[Envelope]) -> World:
    """Return the world without these envelopes."""
    network = world.network
    for envelope in lost:
        network = network.take(envelope)
    return replace(world, network=network)


def time_of(world: World) -> Time:
    """Return the world's time. Raises NotEnabled if the model is not timed."""
    if world.time is None:
        raise NotEnabled(f"this model has no clocks: timing is {world.rules.model.timing}")
    return world.time


def is_dropped_by_partition(world: World, envelope: Envelope) -> bool:
    """Return whether a partition drops this envelope."""
    drops = world.rules.model.partitions == "drop"
    return drops and (envelope.src, envelope.dst) in world.cuts


def require_known(world: World, pid: Pid) -> None:
    if pid not in world.nodes:
        raise unknown_node_error(world, pid)


def unknown_node_error(world: World, pid: Pid) -> NotEnabled:
    """Return the error for an unknown node, with a suggestion."""
    from difflib import get_close_matches  # imported late to keep start-up fast

    if similar := get_close_matches(str(pid), world.nodes, n=1):
        hint = f"did you mean {similar[0]}?"
    else:
        hint = f"the nodes are {', '.join(world.rules.pids)}"
    return NotEnabled(f"there is no node {pid}; {hint}")


def require_up(world: World, pid: Pid) -> None:
    require_known(world, pid)
    if pid in world.down:
        raise NotEnabled(f"{pid} is down")


def why_blocked(world: World, envelope: Envelope) -> Obstacle | None:
    """Return why `envelope` cannot be delivered now, ignoring link capacity, or None."""
    if world.choosing and (why := describe_pending_choice(world, envelope.dst)):
        return why
    return why_unreachable(world, envelope)


def why_unreachable(world: World, envelope: Envelope) -> Obstacle | None:
    """Return the crash or partition that blocks `envelope`, or None."""
    if envelope.dst in world.down:
        return Obstacle("down", f"{envelope.dst} is down", f"{envelope.dst} down")
    if world.cuts and (envelope.src, envelope.dst) in world.cuts:
        return Obstacle("cut", f"the link {envelope.src}>{envelope.dst} is cut", "cut")
    return None
