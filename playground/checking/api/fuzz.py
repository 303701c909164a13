"""The fuzzer as a library function, for the tests of a user's protocol."""

from collections.abc import Mapping
from math import inf
from numbers import Real
from typing import Any

from playground.checking.api.arguments import (
    Inputs,
    Properties,
    check_setup,
    read_inputs,
    read_properties,
)
from playground.checking.api.protocols import ProtocolLike, extend_protocol, read_protocol_to_check
from playground.checking.fuzz import campaign
from playground.checking.fuzz.check import check_by_fuzzing
from playground.checking.fuzz.planning import Scope
from playground.checking.fuzz.result import FuzzResult
from playground.checking.inputs import parse_inputs
from playground.protocol import Map
from playground.session.session import Session
from playground.text.errors import BadInput

DEFAULT_STEPS = 20_000


def fuzz(
    protocol: ProtocolLike,
    steps: int | None = None,
    *,
    seconds: float | None = None,
    setup: Mapping[str, Any] = Map(),
    asks: Inputs = (),
    properties: Properties = (),
    seed: int = 0,
) -> FuzzResult:
    """Look for bugs as `playground fuzz` does, in this process.  `check()` on the result fails with
    the counterexample.  Raises BadInput, also if a handler raises an exception.

    protocol    a name, a path, a module, or the result of `load`
    steps       the budget, which gives the same result on every machine; 20,000 without `seconds`
    asks        exactly these inputs, such as "p1 Propose value=A" or ("p1", Propose("A")), instead
                of the varied workload
    properties  names, ids or objects; by default all that the model promises
    """
    if not (_is_limit(steps) and _is_limit(seconds)):
        raise BadInput("steps and seconds must be positive numbers")
    check_setup(setup)
    loaded = read_protocol_to_check(protocol)
    selected = read_properties(properties, loaded)
    session = Session(extend_protocol(loaded, selected), setup)
    session.mask.warn()
    inputs = tuple(read_inputs(asks, session.protocol, session.world))
    names = tuple(p.name for p in selected)
    scope = Scope(
        asks=inputs or parse_inputs(session), vary=not inputs, properties=names, seed=seed
    )
    if steps is None and seconds is None:
        steps = DEFAULT_STEPS
    budget = campaign.Budget(seconds or inf, steps or inf)
    with campaign.keep_time(session, seconds):
        result = check_by_fuzzing(session, scope, budget)
    if result.stopped == "interrupt":  # an interrupted test must not pass
        raise KeyboardInterrupt
    return result


def _is_limit(given: object) -> bool:
    return given is None or (isinstance(given, Real) and float(given) > 0)
