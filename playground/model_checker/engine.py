"""The entry point of exhaustive search, which selects and configures an engine."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from dataclasses import replace

from playground.core import World
from playground.model_checker.errors import Asymmetric, SearchError, Unlike, Unsupported
from playground.model_checker.exhaustive.breadth_first import Search
from playground.model_checker.faults import Faults
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.packed.networks import Overflow, Widths
from playground.model_checker.packed.space import Space
from playground.model_checker.proof.prover import Prover
from playground.model_checker.result import Bounds, Progress, Result
from playground.model_checker.start import narrowed, validate_bounds
from playground.model_checker.symmetry.canonical import Symmetry, members, obstacle
from playground.model_checker.symmetry.detection import AUTO, Detected, detected
from playground.protocol import Pid, Property


def run(
    start: World,
    properties: Iterable[Property] = (),
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(),
    *,
    exact: bool = False,
    copies: bool = False,
    symmetry: str = "",
    fast: bool = False,
    prove: bool = False,
    progress: Callable[[Progress], None] = lambda _: None,
) -> Result:
    """Explore all worlds reachable from `start` until a property is violated or a bound is hit.

    exact     make every core action a separate step, including those irrelevant to safety
    copies    links duplicate: any message that was sent may arrive any number of times
    symmetry  a role whose nodes are interchangeable, so that worlds equal up to renaming count as
              one; "auto" detects such nodes
    fast      use numpy arrays if the model allows: several times as fast, with a tiny probability
              of missing a world, which the result reports
    prove     in a large state space, also try to prove that no property can be violated

    `start` must record the observations that the properties read. Raises SearchError, or Mismatch
    if the search disagrees with `core.step`.
    """
    properties = tuple(properties)
    start = narrowed(start, properties)
    validate_bounds(start, faults, bounds, copies)
    behaviour = Behaviour(start)
    pairs = any(p.kind == "between" for p in properties)
    # An overflow restarts the search.  Spare bits cost an integer little, but an array whole words.
    widths = Widths() if fast else Widths().wider("body").wider("ghost")
    clock = time.monotonic()
    engine, unfit = (_on_arrays() if fast else Search), ""
    prover = Prover(properties)
    unlike, interchanged = set[tuple[Pid, Pid]](), ""
    while True:
        try:
            space = Space(behaviour, faults, exact, copies, widths, pairs=pairs)
            names = None
            if symmetry:
                names, interchanged = _symmetry(space, symmetry, unlike)
            search = engine(space, properties, bounds, progress, clock, names)
            search.prover = prover if prove and not exact and bounds.depth is None else None
            return replace(prover.completed(search.run()), unfit=unfit, symmetry=interchanged)
        except Overflow as overflow:
            widths = widths.wider(str(overflow))
        except Unsupported as misfit:
            engine, unfit = Search, str(misfit)
        except Asymmetric as name:
            symmetry, interchanged = "", f"none, as the property {name} distinguishes the nodes"
        except Unlike as found:
            if symmetry != AUTO:
                raise
            unlike.add(found.pair)
            behaviour = Behaviour(start)  # drop states caused by the false symmetry
            if bounds.seconds is not None and time.monotonic() - clock > bounds.seconds / 2:
                symmetry, interchanged = "", "none was found in half of the time"


def _symmetry(space: Space, role: str, unlike: set[tuple[Pid, Pid]]) -> tuple[Symmetry | None, str]:
    """Return the symmetry to use, if any, and its description for the report."""
    if role == AUTO and obstacle(space):
        return None, f"none, as {obstacle(space)}"
    group = detected(space, unlike) if role == AUTO else members(space.start, role)
    if not group:
        return None, "none, as no two nodes behave alike"
    kind = Detected if role == AUTO else Symmetry
    return kind(space, group), f"{', '.join(group)} are interchangeable"


def _on_arrays() -> type[Search]:
    try:
        from playground.model_checker.exhaustive.fast import FastSearch
    except ImportError as error:
        message = "a fast search needs numpy: pip install 'protocol-playground[fast]'"
        raise SearchError(message) from error
    return FastSearch
