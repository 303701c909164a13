"""The public API for testing protocols. All names here are stable."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from math import inf
from pathlib import Path
from typing import Any, NamedTuple

from playground.catalog import catalog, program_names
from playground.catalog.catalog import ProtocolFile
from playground.fuzz import campaign
from playground.fuzz.planning import Scope
from playground.fuzz.result import FuzzResult
from playground.protocol import Map, Pid
from playground.search import Bounds, Faults, Result
from playground.search import inputs as search_inputs
from playground.search.library import search
from playground.session import simulate as simulation
from playground.session.schedule import Odds
from playground.session.session import Session
from playground.session.simulate import Plan, Policy, Summary
from playground.session.verdicts import Status, bugs
from playground.text.errors import BadInput

__all__ = [
    "BadInput",
    "Bounds",
    "Faults",
    "FuzzResult",
    "ProtocolFile",
    "Replayed",
    "Result",
    "Summary",
    "fuzz",
    "load",
    "replay",
    "search",
    "simulate",
]  # fmt: skip

Word = Status
"""The earlier name of the type of a verdict."""


def load(name: str, beside: str | Path = "") -> ProtocolFile:
    """Load a protocol from the catalog or from a file. Raises BadInput.

    `load("ring.py", __file__)` loads ring.py from the test's folder. Pass the result's `module` to
    `search`.
    """
    program_names.allow(name, Path(beside).parent)
    return catalog.load(name, Path(beside).parent)


def simulate(
    protocol: ProtocolFile,
    runs: int = 1,
    *,
    setup: Mapping[str, Any] = Map(),
    asks: Sequence[str] = (),
    schedule: Policy = "fifo",
    loss: float = 0,
    duplicate: float = 0,
    crash: int = 0,
    seed: int = 0,
) -> Summary:
    """Simulate runs as `playground simulate` does, each continued fairly to its end. Raises
    BadInput.

    setup     arguments of the protocol's setup(); `bug` selects a known bug
    asks      inputs such as "p1 Propose value=A"; by default the protocol's workload
    schedule  "fifo", "live", "random" or "rounds"
    loss      the probability that a message is lost; `duplicate` likewise
    crash     the maximum number of crashes per run
    seed      the seed of the first run; later runs count up from it
    """
    plan = Plan(protocol, setup, asks, schedule, Odds(loss, duplicate, crash))
    return simulation.simulate(plan, runs, seed)


def fuzz(
    protocol: ProtocolFile,
    steps: int | None = None,
    *,
    seconds: float | None = None,
    setup: Mapping[str, Any] = Map(),
    asks: Sequence[str] = (),
    properties: Sequence[str] = (),
    seed: int = 0,
) -> FuzzResult:
    """Look for bugs as `playground fuzz` does, in this process.  `check()` on the result fails with
    the counterexample.  Raises BadInput, also if a handler raises an exception.

    steps       the budget, which gives the same result on every machine; 20,000 without `seconds`
    asks        exactly these inputs, such as "p1 Propose value=A", instead of the varied workload
    properties  names; by default all that the model promises
    """
    if not isinstance(protocol, ProtocolFile):
        raise BadInput("fuzz takes a protocol as load() returns it, not its module or its name")
    if any(limit is not None and not limit > 0 for limit in (steps, seconds)):
        raise BadInput("steps and seconds must be positive")
    session = Session(protocol, setup)
    scope = Scope(search_inputs.parse_inputs(session, asks), not asks, tuple(properties), seed)
    budget = campaign.Budget(seconds or inf, steps or (inf if seconds else 20_000))
    result = campaign.fuzz(session, scope, budget)
    if result.stopped == "interrupt":  # an interrupted test must not pass
        raise KeyboardInterrupt
    return result


class Replayed(NamedTuple):
    """The result of `replay`.

    refused   why a line was refused, which ended the run; None if all were executed
    verdicts  for each property "holds", "violated", "reached", "blocked", "livelock" or "open"
    bugs      the properties that were violated although all their assumptions held
    outside   the assumptions of the model that the run violated
    nodes     the final nodes, by name
    """

    refused: str | None
    verdicts: dict[str, Status]
    bugs: list[str]
    outside: list[str]
    nodes: Mapping[Pid, Any]


def replay(
    protocol: ProtocolFile, lines: Iterable[str], setup: Mapping[str, Any] = Map()
) -> Replayed:
    """Execute lines of the notation, such as "deliver Prepare p1>a1". Raises BadInput if the
    protocol can't be set up.
    """
    session = Session(protocol, setup)
    refused = None
    for line in lines:
        try:
            session.say(line)
        except BadInput as error:
            refused = f"{line}: {error}"
            break
    broken = [b.property for b in bugs(session.state, session.properties)]
    return Replayed(refused, session.verdicts(), broken, session.outside(), session.world.nodes)
