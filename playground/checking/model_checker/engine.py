"""The entry point of exhaustive search, which restarts it when an assumption fails.

A search is fast because it guesses: that node states and counters fit into few bits, and that some
nodes are interchangeable. Each guess is tested during the search. If one proves false, the visited
worlds are discarded, and the search begins again with a wider field or with less symmetry.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace

from playground.checking.model_checker.errors import AsymmetricNodes, AsymmetricProperty
from playground.checking.model_checker.exhaustive.breadth_first import Search
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.detector_space import DetectorSpace
from playground.checking.model_checker.packed.networks import Overflow, Widths
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof.prover import Prover
from playground.checking.model_checker.result import Bounds, Progress, Result
from playground.checking.model_checker.start import narrow_observations, validate_bounds
from playground.checking.model_checker.symmetry.canonical import (
    Symmetry,
    symmetric_nodes,
    why_inapplicable,
)
from playground.checking.model_checker.symmetry.detection import (
    AUTO_SYMMETRY,
    DetectedSymmetry,
    detect_group,
)
from playground.checking.model_checker.timekeeping import read_clock
from playground.core import World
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
    prove: bool = False,
    proof_work: int | None = None,
    progress: Callable[[Progress], None] = lambda _: None,
) -> Result:
    """Explore all worlds reachable from `start` until a property is violated or a bound is hit.

    exact     make every core action a separate step, including those irrelevant to safety
    copies    links duplicate: any message that was sent may arrive any number of times
    symmetry  a role whose nodes are interchangeable, so that worlds equal up to renaming count as
              one; "auto" detects such nodes
    prove     in a large state space, also try to prove that no property can be violated, with at
              most `proof_work` units of work

    `start` must record the observations that the properties read. Raises SearchError, or
    CoreMismatch if the search disagrees with `core.step`.
    """
    properties = tuple(properties)
    start = narrow_observations(start, properties)
    validate_bounds(start, faults, bounds, copies)
    behaviour = Behaviour(start)
    # These properties compare a pair of worlds, before and after a step.
    pairs = tuple(p for p in properties if p.kind == "between")
    # An overflow restarts the search, and spare bits cost little.
    widths = Widths().widen("body").widen("ghost")
    clock = read_clock()
    prover = Prover(properties, proof_work)
    unlike_pairs = set[tuple[Pid, Pid]]()  # nodes that have proved not to be interchangeable
    symmetry_report = ""
    while True:
        try:
            space = DetectorSpace(behaviour, faults, exact, copies, widths, pairs=pairs)
            reduction = None
            if symmetry:
                reduction, symmetry_report = _choose_symmetry(space, symmetry, unlike_pairs)
            search = Search(space, properties, bounds, progress, clock, reduction)
            search.prover = prover if prove and not exact and bounds.depth is None else None
            result = prover.complete_result(search.run())
            return replace(result, symmetry=symmetry_report, is_symmetric=reduction is not None)
        except Overflow as overflow:
            widths = widths.widen(overflow.field)
        except AsymmetricProperty as asymmetric:
            symmetry = ""
            symmetry_report = f"none, as the property {asymmetric.name} distinguishes the nodes"
        except AsymmetricNodes as found:
            if symmetry != AUTO_SYMMETRY:
                raise
            unlike_pairs.add(found.pair)
            behaviour = Behaviour(start)  # drop states caused by the false symmetry
            if bounds.seconds is not None and read_clock() - clock > bounds.seconds / 2:
                symmetry = ""
                symmetry_report = "none was found in half of the time"


def _choose_symmetry(
    space: Space, role: str, unlike_pairs: set[tuple[Pid, Pid]]
) -> tuple[Symmetry | None, str]:
    """Return the symmetry to use, if any, and its description for the report."""
    if role != AUTO_SYMMETRY:
        group = symmetric_nodes(space.start, role)
    elif obstacle := why_inapplicable(space):
        return None, f"none, as {obstacle}"
    else:
        group = detect_group(space, unlike_pairs)
    if not group:
        return None, "none, as no two nodes behave alike"
    kind = DetectedSymmetry if role == AUTO_SYMMETRY else Symmetry
    return kind(space, group), f"{', '.join(group)} are interchangeable"
