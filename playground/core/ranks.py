"""Canonical forms of worlds for livelock detection, modulo ballot numbers and time.

Ballots only grow, so duelling proposers never repeat a state. Replacing each ballot number by its
rank among those in use exposes the cycle. This applies to numbers whose type is annotated with
`ranked`; numbers up to 0 mean "none" and are kept. A ballot that gains on the next higher one will
eventually overtake it, so that is not a cycle. For example, the ballots 3 and 4 have the ranks 1
and 2, and so have 5 and 6: a run from the first pair to the second may be a cycle.

Likewise, time only advances, so a node that sends heartbeats never repeats a state unless each time
is replaced by its distance from now on the node's clock. This applies to times annotated with
`moment` or `deadline`, and to the due times of timers. All past deadlines and due times are
equivalent.
"""

from collections.abc import Iterable
from functools import lru_cache, partial
from itertools import pairwise
from typing import Any

from playground.core.marks import TIME_ORIGIN, normalise, survey
from playground.core.network import Bag, Envelope
from playground.core.world import World
from playground.protocol import Instant, Pid, Timer


@lru_cache(maxsize=4096)  # a run is scanned again after each step
def canonical_key(world: World) -> tuple[Any, ...]:
    """Return a key in which ballot numbers are ranks and times are offsets. Of the network it has
    only the set of messages that may arrive next.
    """
    messages = _list_reachable(world)
    numbers = _list_numbers(_list_parts(world, messages))
    ranks = {number: rank for rank, number in enumerate(numbers, start=1)}

    def rename(part: Any, pid: Pid) -> Any:
        return normalise(part, ranks, world.time.local(pid) if world.time else TIME_ORIGIN)

    return (
        tuple(rename(node, pid) for pid, node in world.nodes.items()),
        frozenset((e.src, e.dst, rename(e.message, e.src), e.genuine, e.path) for e in messages),
        frozenset((pid, rename(t, pid), _time_until_due(world, pid, t)) for pid, t in world.timers),
        world.down,
        world.cuts,
        world.crash_points,
        world.programs,
        tuple(clock.rate for clock in world.time.clocks.values()) if world.time else (),
    )


def shift_invariant_key(world: World, period: int) -> tuple[Any, ...]:
    """Return a key for an untimed world that ignores a shift of all ranked numbers by a multiple of
    `period`. Unlike ranks, this preserves the gaps between them: with a period of 3, the numbers 7
    and 9 become 1 and 3, as do 4 and 6, but 8 and 10 become 2 and 4.
    """
    flying = sorted(world.network, key=lambda e: (e.src, e.dst))
    parts = [*world.nodes.values(), *(e.message for e in flying), *(t for _, t in world.timers)]
    numbers = _list_numbers(parts)
    lowest = min(numbers, default=1)
    shift = (lowest - 1) // period * period  # the largest that keeps all numbers positive
    lower = partial(normalise, numbers={number: number - shift for number in numbers})

    return (
        tuple(map(lower, world.nodes.values())),
        tuple((e.src, e.dst, lower(e.message), e.genuine, e.path) for e in flying),
        frozenset((pid, lower(timer)) for pid, timer in world.timers),
        world.down,
        world.crash_points,
        world.programs,
    )


def is_overtaking(before: World, after: World) -> bool:
    """Return whether the gap between two adjacent ballot numbers is smaller in `after` than in
    `before`. Both worlds must contain equally many distinct ballot numbers.
    """
    gaps = zip(_list_gaps(before), _list_gaps(after), strict=True)
    return any(new_gap < old_gap for old_gap, new_gap in gaps)


def _list_gaps(world: World) -> list[int]:
    return [high - low for low, high in pairwise(numbers_in_use(world))]


def _list_reachable(world: World) -> list[Envelope]:
    """Return the distinct messages that may arrive next.

    Thousands may pile up behind a crash or a partition. So a `Bag` is read without `heads`, which
    would sort them, and without `why_unreachable`, which would describe each one's obstacle.
    """
    network = world.network
    heads = network.counts if isinstance(network, Bag) else network.heads()
    down = world.down
    cuts = world.cuts
    return [e for e in heads if e.dst not in down and (e.src, e.dst) not in cuts]


@lru_cache(maxsize=4096)
def numbers_in_use(world: World) -> tuple[int, ...]:
    """Return the distinct ranked numbers in the world, in ascending order."""
    return _list_numbers(_list_parts(world, _list_reachable(world)))


def _list_parts(world: World, envelopes: Iterable[Envelope]) -> list[Any]:
    """Return the nodes and timers of a world, and the messages in these envelopes."""
    messages = (envelope.message for envelope in envelopes)
    return [*world.nodes.values(), *messages, *(timer for _, timer in world.timers)]


def _list_numbers(parts: Iterable[Any]) -> tuple[int, ...]:
    return tuple(sorted({number for part in parts for number in survey(part).numbers}))


def _time_until_due(world: World, pid: Pid, timer: Timer) -> Instant | None:
    """Return the local time until the timer is due, or None in an untimed model."""
    time = world.time
    return max(time.due[pid, timer] - time.local(pid), Instant(0)) if time else None
