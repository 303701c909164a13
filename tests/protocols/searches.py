"""Exhaustive searches whose results do not depend on the speed of the machine."""

from collections.abc import Iterable
from types import ModuleType
from typing import Any

from playground import search as library
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.result import Bounds, Result
from playground.core import World
from playground.protocol import Property
from playground.search import Faults
from tests.checking.model_checker.plain import explore

REFERENCE_LIMIT = 400
"""The largest state space that `verify` leaves to the slow reference search."""


def search(
    start: World | ModuleType,
    properties: Iterable[Property] | None = None,
    faults: Faults | None = None,
    bounds: Bounds = Bounds(),
    **options: Any,
) -> Result:
    """Call the library's `search` without its default time limit."""
    return library.search(start, properties, faults, bounds, **options)


def verify(start: World, properties: Iterable[Property], faults: Faults, worlds: int) -> set[str]:
    """Assert that there are so many worlds, all safe, and return the goals that some world reaches.

    `worlds` is the count of the reference search, which the model checker must match when its
    reductions are off.
    """
    properties = list(properties)
    if worlds <= REFERENCE_LIMIT:
        report = explore(start, properties, faults, limit=2 * worlds)
        assert report.violation is None, report.violation
        assert report.complete and report.worlds == worlds, f"{report.worlds} worlds, not {worlds}"
        return report.reached
    result = run(start, properties, faults, Bounds(states=2 * worlds), exact=True).check()
    assert result.states == worlds, f"{result.states} worlds, not {worlds}"
    return {p.name for p in properties if p.kind == "eventually"} - set(result.never_reached)
