"""The public API for testing protocols. All names here are stable."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from playground.catalog.catalog import ProtocolFile
from playground.catalog.program_names import restore_setup
from playground.core import CannotStep, Fire, NotEnabled, why_undeliverable
from playground.fuzz.result import FuzzResult
from playground.library.arguments import Inputs, check_setup, read_lines, spell_inputs
from playground.library.fuzz import fuzz
from playground.library.protocols import ProtocolLike, load, read_protocol
from playground.library.search import search
from playground.protocol import Map, Pid
from playground.protocol.execution import can_handle
from playground.search import Bounds, Faults, Result
from playground.session import simulate as simulation
from playground.session.schedule import Odds, enabled_timers
from playground.session.session import Session
from playground.session.simulate import Plan, Policy, Summary
from playground.session.spelling import spell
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


def simulate(
    protocol: ProtocolLike,
    runs: int = 1,
    *,
    setup: Mapping[str, Any] = Map(),
    asks: Inputs = (),
    schedule: Policy = "fifo",
    loss: float = 0,
    duplicate: float = 0,
    crash: int = 0,
    seed: int = 0,
) -> Summary:
    """Simulate runs as `playground simulate` does, each continued fairly to its end. Raises
    BadInput.

    setup     arguments of the protocol's setup(); `bug` selects a known bug
    asks      inputs such as "p1 Propose value=A" or ("p1", Propose("A")); by default the workload
    schedule  "fifo", "live", "random" or "rounds"
    loss      the probability that a message is lost; `duplicate` likewise
    crash     the maximum number of crashes per run
    seed      the seed of the first run; later runs count up from it
    """
    check_setup(setup)
    loaded = read_protocol(protocol)
    plan = Plan(loaded, setup, spell_inputs(asks), schedule, Odds(loss, duplicate, crash))
    loaded.find_mask(setup).warn()
    return simulation.simulate(plan, runs, seed)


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
    protocol: ProtocolLike,
    lines: str | Iterable[str],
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
    check_setup(setup)
    loaded = read_protocol(protocol)
    session = Session(loaded, restore_setup(loaded.name, setup))
    session.mask.warn()
    refused = None
    lines = read_lines(lines)
    named = set(re.findall(r"\w+", " ".join(lines)))  # includes the kinds of message and timer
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
    """Try to bring about the message that a line needs, if it is not in flight.

    The protocol may have gained a phase since the run was saved. So this delivers the kinds of
    message, and fires the kinds of timer, that are not among the words `named` in the run. A timer
    that does not help is taken back.
    """
    if not isinstance(command := parse(line), MessageCommand) or command.which.id:
        return
    if _deliver_until_sent(session, command, named):
        return
    start = session.state
    for pid, timer in enabled_timers(start):
        if type(timer.bare).__name__ not in named:
            session.say(spell(start, Fire(pid, timer)))
            if _deliver_until_sent(session, command, named):
                return
            session.say(f"undo {session.state.step - start.step}")


def _deliver_until_sent(session: Session, command: MessageCommand, named: set[str]) -> bool:
    """Deliver messages of kinds that are not `named` until the command's message is in flight.
    Return whether it is.
    """
    for _ in range(MAX_ADDED_STEPS):
        flights = session.state.in_flight()
        if any(session.resolver.means(command.which, flight.envelope) for flight in flights):
            return True
        new = (each for each in flights if type(each.envelope.message).__name__ not in named)
        not_held = (each for each in new if not each.held)
        world = session.world
        deliverable = (each for each in not_held if not why_undeliverable(world, each.envelope))
        ready = next(deliverable, None)
        if ready is None:
            break
        session.say(f"deliver {ready.name}")
    return False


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
    has_code_failed = isinstance(cause, CannotStep) and not isinstance(cause, NotEnabled)
    return not has_code_failed
