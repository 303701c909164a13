"""Repaired runs, which supply the messages that the nodes of a blocked run may be waiting for."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import CannotStep, Crash, Cut, Envelope, Heal, Recover, World
from playground.protocol import Pid
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, advance
from playground.values import naturally
from playground.why.continuation import continue_fairly
from playground.why.faults import Fault, undo_others
from playground.why.replay import Replayer
from playground.why.run import Taken, route_of
from playground.why.waiting.standstill import Standstill

MAX_LATE_STEPS = 1_000
"""The length of the run after a late repair."""

MAX_SINGLE_REPAIRS = 4
"""The number of needed faults that are also undone one at a time."""


class Repair(NamedTuple):
    """The steps of a repaired run from its first change on, and its last state.

    faults   the steps of the faults that it undoes or ends
    is_late  whether it begins at the standstill
    """

    steps: list[Taken]
    last: State
    faults: tuple[int, ...] = ()
    is_late: bool = False


def list_repairs(
    replayer: Replayer, standstill: State, faults: list[Fault], needed: list[Fault]
) -> Slices[list[Repair]]:
    """Return repaired runs, those that stay closest to the blocked one first. Raises OutOfSteps.

    A late repair ends the crashes and partitions at the standstill, so its messages carry the
    ballots that the nodes have reached by then. It cannot bring back a lost message or lost state.
    For those, the run is replayed without its faults, and without each needed one.
    """
    repairs = []
    for actions in _list_late_repairs(standstill.world):
        if late := (yield from continue_after(replayer, standstill, actions)):
            ended = (
                f.move.step for f in faults if _lasts(f, standstill) and not _lasts(f, late.last)
            )
            repairs.append(late._replace(faults=tuple(ended)))
    kept_sets: list[list[Fault]] = [[]] if needed else []
    if len(needed) > 1:
        undone = needed[-MAX_SINGLE_REPAIRS:]
        kept_sets += [[other for other in needed if other is not fault] for fault in undone]
    for kept in kept_sets:
        rerun = yield from replayer.replay(undo_others(faults, kept))
        steps = {fault.move.step for fault in needed} - {fault.move.step for fault in kept}
        repairs.append(Repair(rerun.steps, rerun.last, tuple(sorted(steps))))
    return repairs


def _list_late_repairs(world: World) -> list[list[SessionAction]]:
    heal: list[SessionAction] = [Heal()] if world.cuts else []
    recover: list[SessionAction] = [Recover(pid) for pid in naturally(world.down)]
    return [heal + recover, heal, recover] if heal and recover else [heal + recover]


def continue_after(
    replayer: Replayer, state: State, actions: Sequence[SessionAction]
) -> Slices[Repair | None]:
    """Take some actions and continue fairly. Return None if there are none, or one is refused."""
    move = len(replayer.run.moves)
    steps = []
    for action in actions:
        try:
            result = advance(state, action, replayer.monitor)
        except CannotStep:
            return None
        steps.append(Taken(move, state, action, result))
        state = result.state
    if not steps:
        return None
    end = yield from continue_fairly(state, replayer.property, move, replayer.spend, MAX_LATE_STEPS)
    return Repair(steps + end.steps, end.last, is_late=True)


def list_missing(repair: Repair, standstill: Standstill) -> list[Envelope]:
    """Return the messages that arrive in a repaired run only, on routes that have fallen silent."""
    if not repair.steps:
        return []
    shared = repair.steps[0].before.step
    received = [envelope for step, envelope in standstill.received.items() if step > shared]
    extra = _subtract([taken.delivered for taken in repair.steps if taken.delivered], received)
    echoes = {*_list_echoes(repair, standstill)}
    return [e for e in extra if e not in echoes and route_of(e) not in standstill.arriving]


def _subtract(messages: list[Envelope], others: list[Envelope]) -> list[Envelope]:
    """Remove one message for each of `others`: an equal one, or else the first on its route, which
    may differ only in a timestamp. Return the distinct ones that remain.
    """
    equal = Counter(messages) & Counter(others)
    similar = Counter(map(route_of, (Counter(others) - equal).elements()))
    rest = []
    for envelope in messages:
        if equal[envelope]:
            equal[envelope] -= 1
        elif similar[route_of(envelope)]:
            similar[route_of(envelope)] -= 1
        else:
            rest.append(envelope)
    return [*dict.fromkeys(rest)]


def _list_echoes(repair: Repair, standstill: Standstill) -> Iterator[Envelope]:
    """Yield the relays that return to a node a kind of message that it has yet to send."""
    spoken = {(envelope.src, type(envelope.message)) for envelope in standstill.sent}
    sources: dict[Envelope, Pid] = {}
    for taken in repair.steps:
        if envelope := taken.delivered:
            source = sources.get(envelope, envelope.src)
            kind = type(envelope.message)
            sources |= {e: source for e in taken.result.step.sent if type(e.message) is kind}
            if source == envelope.dst and (source, kind) not in spoken:
                yield envelope


def _lasts(fault: Fault, state: State) -> bool:
    """Check whether a fault has crashed a node that is down, or cut a link that is cut."""
    match fault.move.action:
        case Crash(pid):
            return pid in state.world.down
        case Cut(links):
            return bool(links & state.world.cuts)
    return False
