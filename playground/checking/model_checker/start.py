"""Prepares the initial world of a search, and validates its bounds."""

from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.result import Bounds
from playground.core import World
from playground.core.crash_bounds import crash_budgets
from playground.core.perfect_detector import has_detector
from playground.core.world import in_flight_indices
from playground.protocol import Property
from playground.protocol.observations import InFlight, Trace
from playground.values import replace


def narrow_observations(start: World, properties: tuple[Property, ...]) -> World:
    """Return the world with only the observations that these properties read."""
    needed = tuple(dict.fromkeys(o for p in properties for o in p.sees))
    observed = start.rules.observed
    for p in properties:
        if p.kind == "between" and any(isinstance(o, Trace | InFlight) for o in p.sees):
            what = "histories or messages in flight"
            raise SearchError(f"a search cannot check {p.name}, which compares {what}")
    if missing := [p.name for p in properties for o in p.sees if o not in observed]:
        raise SearchError(f"the property {missing[0]} reads an observation that is not recorded")
    return replace(
        start,
        rules=replace(start.rules, observed=needed),
        ghosts=tuple(start.ghosts[observed.index(o)] for o in needed),
    )


def validate_bounds(start: World, faults: Faults, bounds: Bounds, copies: bool) -> None:
    """Raise SearchError for bounds that are negative, or that this model can't be searched with."""
    _refuse_negative_bounds(faults, bounds)
    _validate_forgeries(start, faults)
    if copies:
        _validate_unlimited_duplicates(start)
    model = start.rules.model
    if faults.reports != 0 and not has_detector(start):
        raise SearchError("no node handles Accuse, Clear or Appoint; leave out the reports")
    if faults.reports != 0 and model.capacity:
        raise SearchError("reports do not support links with a capacity; leave them out")
    if faults.drifts and not (model.drift or model.clock_error):
        raise SearchError("no clock may drift in this model; allow it, or leave out the drifts")


def _refuse_negative_bounds(faults: Faults, bounds: Bounds) -> None:
    crashes = crash_budgets(faults.crashes)
    for name, bound in (*vars(bounds).items(), *vars(faults).items(), *crashes.items()):
        if isinstance(bound, int | float) and bound < 0:
            raise SearchError(f"a bound can't be below 0: {name} is {bound}")


def _validate_forgeries(start: World, faults: Faults) -> None:
    if faults.forgeries != 0 and not faults.forgeable:
        raise SearchError("there is nothing to forge: the protocol offers no finite forgeries")
    model = start.rules.model
    network_matters = model.fifo or model.capacity or in_flight_indices(start.rules.observed)
    if faults.forgeries is None and network_matters:
        raise SearchError("messages in flight matter in this model, so forgeries need a bound")


def _validate_unlimited_duplicates(start: World) -> None:
    """Such a search only records whether a message was sent, so nothing may count or order them."""
    if start.rules.model.capacity:
        raise SearchError("links have a limited capacity, so duplicates need a bound")
    if in_flight_indices(start.rules.observed):
        raise SearchError("a property counts messages in flight, so duplicates need a bound")
    if start.rules.model.fifo:
        raise SearchError("links are FIFO, so duplicates need a bound")
