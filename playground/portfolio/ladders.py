"""The bounds that `search --auto` may raise in a world, and the values that each goes through."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from playground.core import World
from playground.core.assumptions import tolerated_traitors
from playground.core.crash_bounds import (
    Crashes,
    role_members,
    tolerated_crashes,
    unbounded_nodes,
)
from playground.core.perfect_detector import has_detector
from playground.core.world import in_flight_indices
from playground.model_checker.caveats import do_losses_matter
from playground.model_checker.faults import TIME_HORIZON
from playground.protocol import Instant, Map
from playground.search.options import SearchOptions

COUNTS = (0, 1, 2, 3, 4, 6, 8)
"""The values of a bound on faults that the model allows any number of."""

TIMEOUTS = (*COUNTS, 12, 16, 24, 32)

HORIZONS = (Instant(1), Instant(10), TIME_HORIZON, Instant(100))


class Ladder(NamedTuple):
    """A field of `SearchOptions`, and its values from the cheapest to the most general.

    start  the position of the value that a plain search has
    """

    name: str
    values: Sequence[Any]
    start: int = 0


def list_ladders(world: World, options: SearchOptions, goals: bool) -> list[Ladder]:
    """Return a ladder for each bound that matters in this model and that the user has not given.

    goals  the search looks for dead ends, which a missing input would cause
    """
    every = _list_all_ladders(world, options, goals)
    return [ladder for ladder in every if ladder.name not in options.given and ladder.values]


def _list_all_ladders(world: World, options: SearchOptions, goals: bool) -> Iterator[Ladder]:
    model = world.rules.model
    asks = tuple(options.asks)
    if not goals:
        sizes = [n for n in TIMEOUTS if 0 < n < len(asks)]
        yield Ladder("asks", [*(asks[:n] for n in sizes), asks], len(sizes))
    if model.timing == "timed":
        yield Ladder("horizon", HORIZONS, HORIZONS.index(TIME_HORIZON))
        yield Ladder("drifts", COUNTS if model.drift else ())
    else:
        yield Ladder("timers", TIMEOUTS, 1)
    yield Ladder("crashes", _list_crashes(world))
    if has_detector(world) and not (goals or model.capacity):  # goals get reports in any case
        yield Ladder("reports", (0, None))
    if "lossy" in model.links and do_losses_matter(world, goals):
        yield Ladder("drops", COUNTS)
    countable = model.fifo or model.capacity or in_flight_indices(world.rules.observed)
    if "duplicating" in model.links:  # any number of duplicates takes fewer states than one
        yield Ladder("duplicates", COUNTS if countable else (0, None))
    if (spare := tolerated_traitors(world) - len(world.corrupt)) > 0:
        role = model.among.__name__.lower() if model.among else ""
        by_role = role and role_members(world, role)
        yield Ladder(
            "corrupt", [0, *(Map({role: n}) if by_role else n for n in range(1, spare + 1))]
        )
    if model.byzantine or world.corrupt or options.corrupt:
        yield Ladder("forgeries", COUNTS if countable or goals else (*COUNTS, None))


def _list_crashes(world: World) -> list[Crashes]:
    """Return the bounds on crashes. A crash that counts as Byzantine is left to the traitors."""
    free = unbounded_nodes(world)
    tolerated = tolerated_crashes(world)
    if not (free or tolerated):
        return []
    most = tolerated + len(free) - len(world.down)
    counts = COUNTS if world.rules.model.recovery else range(max(most, 0) + 1)
    if tolerated:
        return [*counts]
    roles = {type(world.nodes[pid]).__name__.lower() for pid in free}
    roles = {role for role in roles if free.issuperset(role_members(world, role))}
    return [n and Map(dict.fromkeys(roles, n)) for n in counts] if roles else []
