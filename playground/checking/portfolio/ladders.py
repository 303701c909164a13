"""The bounds that `search --auto` may raise in a world, and the values that each goes through.

The values of one bound are a *ladder*, such as 0, 1, 2, 3, 4, 6 and 8 crashes. A search with a
higher value includes one with a lower value. None stands for any number. A bound that can make no
difference in the model has no ladder, since each multiplies the searches to try.
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from playground.checking.model_checker.caveats import do_losses_matter
from playground.checking.model_checker.faults import TIME_HORIZON
from playground.checking.search.options import SearchOptions
from playground.core import Ask, World
from playground.core.assumptions import tolerated_traitors
from playground.core.crash_bounds import (
    Crashes,
    role_members,
    tolerated_crashes,
    unbounded_nodes,
)
from playground.core.perfect_detector import has_detector
from playground.core.world import in_flight_indices
from playground.protocol import Instant, Map

COUNTS = (0, 1, 2, 3, 4, 6, 8)
"""The values of a bound on faults that the model allows any number of. Most bugs need few."""

TIMEOUTS = (*COUNTS, 12, 16, 24, 32)
"""The values of a bound on timeouts, or on inputs. A correct run may need many of either."""

HORIZONS = (Instant(1), Instant(10), TIME_HORIZON, Instant(100))
"""The values of the limit on time, in a model with clocks. A plain search has TIME_HORIZON."""

FAULT_NOUNS = {
    "crashes": "crashes",
    "drops": "losses",
    "duplicates": "duplicates",
    "drifts": "clock errors",
    "corrupt": "traitors",
    "forgeries": "forgeries",
}
"""The ladders that add faults, with the names of these."""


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
    if not goals:
        yield _make_input_ladder(tuple(options.asks))
    yield from _list_time_ladders(world)
    yield Ladder("crashes", _list_crashes(world))
    # A search for goals gets the detector's reports in any case. With a link capacity, the model
    # checker does not support reports, and would refuse to start.
    if has_detector(world) and not (goals or world.rules.model.capacity):
        yield Ladder("reports", (0, None))
    yield from _list_link_ladders(world, goals)
    yield from _list_byzantine_ladders(world, options, goals)


def _make_input_ladder(asks: tuple[Ask, ...]) -> Ladder:
    """Return ever longer prefixes of the inputs. A plain search has them all."""
    prefixes = [asks[:size] for size in TIMEOUTS if 0 < size < len(asks)]
    return Ladder("asks", [*prefixes, asks], start=len(prefixes))


def _list_time_ladders(world: World) -> Iterator[Ladder]:
    model = world.rules.model
    if model.timing != "timed":
        yield Ladder("timers", TIMEOUTS, start=1)
        return
    yield Ladder("horizon", HORIZONS, start=HORIZONS.index(TIME_HORIZON))
    if model.drift or model.clock_error:
        yield Ladder("drifts", COUNTS)


def _list_link_ladders(world: World, goals: bool) -> Iterator[Ladder]:
    links = world.rules.model.links
    if "lossy" in links and do_losses_matter(world, goals):
        yield Ladder("drops", COUNTS)
    if "duplicating" in links:  # any number of duplicates takes fewer states than one
        yield Ladder("duplicates", COUNTS if _must_count_messages(world) else (0, None))


def _list_byzantine_ladders(world: World, options: SearchOptions, goals: bool) -> Iterator[Ladder]:
    model = world.rules.model
    more_traitors = tolerated_traitors(world) - len(world.corrupt)
    if more_traitors > 0:
        counts = range(1, more_traitors + 1)
        role = model.among.__name__.lower() if model.among else ""
        if role and role_members(world, role):  # the model's bound is on this role
            yield Ladder("corrupt", [0, *(Map({role: count}) for count in counts)])
        else:
            yield Ladder("corrupt", [0, *counts])
    if model.byzantine or world.corrupt or options.corrupt:
        needs_bound = _must_count_messages(world) or goals
        yield Ladder("forgeries", COUNTS if needs_bound else (*COUNTS, None))


def _must_count_messages(world: World) -> bool:
    """Return whether the number of copies in flight matters, so that "any number" is no option."""
    model = world.rules.model
    return bool(model.fifo or model.capacity or in_flight_indices(world.rules.observed))


def _list_crashes(world: World) -> list[Crashes]:
    """Return the bounds on crashes. A crash that counts as Byzantine is left to the traitors.

    Nodes are free if the model lets any number of them be down, as clients are. Without recovery,
    the counts end where no further node may go down. If only free nodes may crash, a bound has a
    count for each role that is wholly free, as in 0, {client: 1}, {client: 2}.
    """
    free = unbounded_nodes(world)
    tolerated = tolerated_crashes(world)
    if not (free or tolerated):
        return []
    most = tolerated + len(free) - len(world.down)
    counts = COUNTS if world.rules.model.recovery else range(max(most, 0) + 1)
    if tolerated:
        return [*counts]
    # Only nodes outside the model's bound may crash. A search names them by their roles.
    roles = {type(world.nodes[pid]).__name__.lower() for pid in free}
    roles = {role for role in roles if free.issuperset(role_members(world, role))}
    if not roles:
        return []
    return [Map(dict.fromkeys(roles, count)) if count else 0 for count in counts]
