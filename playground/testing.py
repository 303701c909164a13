"""The public API for testing protocols. All names here are stable."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from math import inf
from pathlib import Path
from typing import Any, NamedTuple

from playground.catalog import catalog, program_names
from playground.catalog.catalog import ProtocolFile
from playground.core import CannotStep, Fire, NotEnabled, why_undeliverable
from playground.fuzz import campaign
from playground.fuzz.planning import Scope
from playground.fuzz.result import FuzzResult
from playground.library.search import search
from playground.protocol import Map, Pid
from playground.protocol.execution import can_handle
from playground.search import Bounds, Faults, Result
from playground.search import inputs as search_inputs
from playground.session import simulate as simulation
from playground.session.events import spell
from playground.session.schedule import Odds, enabled_timers
from playground.session.session import Session
from playground.session.simulate import Plan, Policy, Summary
from playground.session.verdicts import Status, bugs
from playground.text.commands import AskCommand, MessageCommand
from playground.text.errors import BadInput
from playground.text.grammar import parse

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

MAX_ADDED_STEPS = 20
"""The most steps that `replay` inserts before one line of a run that it adapts."""

Word = Status
"""The earlier name of the type of a verdict."""


def load(name: str, beside: str | Path = "") -> ProtocolFile:
    """Load a protocol from the catalog or from a file. Raises BadInput.

    `load("ring.py", __file__)` loads ring.py from the test's folder.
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
    protocol.find_mask(setup).warn()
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
    session.mask.warn()
    inputs = search_inputs.parse_inputs(session, asks)
    scope = Scope(asks=inputs, vary=not asks, properties=tuple(properties), seed=seed)
    budget = campaign.Budget(seconds or inf, steps or (inf if seconds else 20_000))
    result = campaign.fuzz(session, scope, budget)
    if result.stopped == "interrupt":  # an interrupted test must not pass
        raise KeyboardInterrupt
    return result


class Replayed(NamedTuple):
    """The result of `replay`.

    refused   why a line was refused, which ends the run unless `adapt` is set; else None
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
    protocol: ProtocolFile,
    lines: Iterable[str],
    setup: Mapping[str, Any] = Map(),
    *,
    adapt: bool = False,
) -> Replayed:
    """Execute lines of the notation, such as "deliver Prepare p1>a1". Raises BadInput if the
    protocol can't be set up.

    adapt  follow the run as far as a changed protocol allows: skip each step that can no longer
           happen, such as the delivery of a message that was not sent, and then `finish`. Any
           other refusal, such as an unknown name or an exception in a handler, raises BadInput
    """
    session = Session(protocol, setup)
    session.mask.warn()
    refused, lines = None, list(lines)
    named = set(re.findall(r"\w+", " ".join(lines)))
    for line in lines:
        try:
            if adapt:
                _add_new_steps(session, line, named)
            session.say(line)
        except BadInput as error:
            refused = refused or f"{line}: {error}"
            if not adapt:
                break
            if not _is_impossible_now(session, line, error):
                advice = "if the protocol has changed on purpose, edit or delete that line"
                raise BadInput(f"can't replay {line!r}: {error}; {advice}") from error
    if adapt and refused:  # the steps that replace the skipped ones may lead to the same failure
        session.say("finish")
    broken = [b.property for b in bugs(session.state, session.properties)]
    return Replayed(refused, session.verdicts(), broken, session.outside(), session.world.nodes)


def _add_new_steps(session: Session, line: str, named: set[str]) -> None:
    """While a line's message is missing, deliver and fire the kinds that the run does not name,
    since the protocol may have gained them. A timer that does not help is taken back.
    """
    if not isinstance(command := parse(line), MessageCommand) or command.which.id:
        return

    def deliver_new() -> bool:
        for _ in range(MAX_ADDED_STEPS):
            flights, world = session.state.in_flight(), session.world
            if any(session.resolver.means(command.which, f.envelope) for f in flights):
                return True
            new = (f for f in flights if type(f.envelope.message).__name__ not in named)
            free = (f for f in new if not (f.held or why_undeliverable(world, f.envelope)))
            if (flight := next(free, None)) is None:
                break
            session.say(f"deliver {flight.name}")
        return False

    if deliver_new():
        return
    start = session.state
    for pid, timer in enabled_timers(start):
        if type(timer.bare).__name__ not in named:
            session.say(spell(start, Fire(pid, timer)))
            if deliver_new():
                return
            session.say(f"undo {session.state.step - start.step}")


def _is_impossible_now(session: Session, line: str, error: BadInput) -> bool:
    """Check whether a refused line is valid for this protocol, and only the state rules it out."""
    try:
        session.resolver.check(command := parse(line))
    except BadInput:
        return False
    if isinstance(command, AskCommand):  # an input is always possible at a node that accepts it
        ask = session.resolver.ask(command)
        if not can_handle(session.world.nodes[ask.pid], type(ask.input)):
            return False
    cause = error.__cause__
    return isinstance(cause, NotEnabled) or not isinstance(cause, CannotStep)
