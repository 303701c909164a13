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

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import lru_cache
from itertools import pairwise
from typing import Annotated, Any, get_args, get_origin

from playground.core.faults import why_unreachable
from playground.core.network import Bag, Envelope
from playground.core.world import World
from playground.protocol import Instant, Pid, Role, Timer, ranked
from playground.protocol.events import deadline, moment
from playground.protocol.typed_values import list_parts, select_member
from playground.values import Map, names_of

TIME_ORIGIN = Instant(0)

Rename = Callable[[Any, Any], Any]
"""A function from a number or time, and its type, to its canonical value."""


@lru_cache(maxsize=4096)  # a run is scanned again after each step
def canonical_key(world: World) -> tuple[Any, ...]:
    """Return a key in which ballot numbers are ranks and times are offsets. Of the network it has
    only the set of messages that may arrive next.
    """
    messages = _list_reachable(world)
    ranks = {number: rank for rank, number in enumerate(numbers_in_use(world), start=1)}

    def rename(part: Any, pid: Pid) -> Any:
        now = world.time.local(pid) if world.time else TIME_ORIGIN
        # Passing only the part's own numbers lets worlds share the cached result.
        return _normalise(now, tuple((n, ranks[n]) for n in _ranked_numbers(part)), part)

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
    lowest = min((n for part in parts for n in _ranked_numbers(part)), default=1)
    shift = (lowest - 1) // period * period  # the largest that keeps all numbers positive

    def lower(part: Any) -> Any:
        return _normalise(TIME_ORIGIN, tuple((n, n - shift) for n in _ranked_numbers(part)), part)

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

    A `Bag` is read without `heads`, which would first sort all that piles up for a crashed node.
    """
    network = world.network
    heads = network.counts if isinstance(network, Bag) else network.heads()
    return [envelope for envelope in heads if why_unreachable(world, envelope) is None]


@lru_cache(maxsize=4096)
def numbers_in_use(world: World) -> tuple[int, ...]:
    """Return the distinct ranked numbers in the world, in ascending order."""
    messages = (envelope.message for envelope in _list_reachable(world))
    parts = [*world.nodes.values(), *messages, *(timer for _, timer in world.timers)]
    return tuple(sorted({n for part in parts for n in _ranked_numbers(part)}))


@lru_cache(maxsize=4096)  # a step changes one node, and leaves most messages as they are
def _ranked_numbers(part: Any) -> frozenset[int]:
    """Return the ranked numbers in a node, message or timer."""
    return frozenset(n for n in _find_numbers(part, type(part)) if n > 0)


@lru_cache(maxsize=4096)
def _normalise(now: Instant, renumbering: tuple[tuple[int, int], ...], part: Any) -> Any:
    """Replace the ranked numbers in a node, message or timer, and its times by offsets from `now`.

    `renumbering` pairs each number with its replacement: its rank, or its shifted value.
    """
    new_numbers = dict(renumbering)

    def rename(value: Any, kind: Any) -> Any:
        if _has_mark(deadline, kind):
            return max(value - now, 0)
        if _has_mark(moment, kind):
            return value - now
        return new_numbers.get(value, value)

    return _rename_value(part, type(part), rename)


def _time_until_due(world: World, pid: Pid, timer: Timer) -> Instant | None:
    """Return the local time until the timer is due, or None in an untimed model."""
    time = world.time
    return max(time.due[pid, timer] - time.local(pid), Instant(0)) if time else None


def _find_numbers(value: Any, kind: Any) -> Iterator[int]:
    """Yield the ranked numbers in a value whose declared type is `kind`."""
    kind = select_member(value, kind)
    if _has_mark(ranked, kind):
        if isinstance(value, int):
            yield value
        return
    for _, part, part_kind in list_parts(value, kind, keys=True):
        yield from _find_numbers(part, part_kind)


def _rename_value(value: Any, kind: Any, rename: Rename) -> Any:
    """Return a hashable stand-in for a value, with its ranked numbers and times renamed."""
    kind = select_member(value, kind)  # of a union, the type that the value has
    is_marked = _has_mark(ranked, kind) if isinstance(value, int) else _is_time(kind)
    if is_marked:
        return rename(value, kind)
    parts = tuple(
        _rename_value(part, part_kind, rename)
        for _, part, part_kind in list_parts(value, kind, keys=True)
    )
    # A collection whose type does not declare its parts lists none, and stays as it is.
    match value:
        case frozenset():
            return frozenset(parts) if parts else value
        case tuple() | Map():
            return parts or value
        case _ if isinstance(value, Role) or names_of(type(value)) is not None:
            return type(value).__name__, parts
    return value


def _has_mark(mark: str, kind: Any) -> bool:
    return get_origin(kind) is Annotated and mark in get_args(kind)[1:]


def _is_time(kind: Any) -> bool:
    return _has_mark(moment, kind) or _has_mark(deadline, kind)
