"""What became of a message that was duplicated, forged, edited, replayed or reordered.

The sentence is about its arrival. The copies of a message are alike, so for a duplicate that is
the arrival of the second copy, whichever of the two comes second.
"""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from playground.core import Envelope
from playground.protocol import Event, Message, Output, Pid
from playground.session.long_run import Slices
from playground.session.state import InFlightMessage
from playground.values import replace
from playground.why.faults import Fault
from playground.why.replay import OutOfSteps, Replayer
from playground.why.run import Move, ReplayedStep
from playground.why.survival.evidence import Evidence
from playground.why.survival.findings import (
    AnswersIgnored,
    AnyFinding,
    Contradicted,
    Discarded,
    Fate,
    InFlight,
    NodeReaction,
    Rejected,
    SameOutputs,
    Vanished,
)
from playground.why.survival.ledger import list_outputs, list_until, read_envelope


def follow_duplicate(evidence: Evidence, fault: Fault, place: int) -> Fate:
    """Follow the copy that a fault adds. `place` is 1 for the first duplicate of its message."""
    original = fault.move.flight
    assert original is not None
    arrivals = evidence.ledger.copies[original.number]
    if place < len(arrivals):
        return follow_arrival(evidence, fault, arrivals[place], evidence.moves[arrivals[0]])
    return _follow_absent(evidence, fault, original)


def follow_injection(evidence: Evidence, fault: Fault) -> Fate:
    """Follow the message that a forgery, an edit or a replay has put in flight."""
    made = next(evidence.ledger.list_sent(fault.position))
    if arrivals := evidence.ledger.copies[made.number]:
        return follow_arrival(evidence, fault, arrivals[0])
    return _follow_absent(evidence, fault, made)


def _follow_absent(evidence: Evidence, fault: Fault, flight: InFlightMessage) -> Fate:
    """Follow a message, or an extra copy of it, that has not arrived."""
    if flight.number not in evidence.numbers_in_flight:
        removal = evidence.ledger.removals.get(flight.number)
        return Fate(fault, "never arrived", (Vanished(removal.step if removal else None, removal),))
    is_down = flight.envelope.dst in evidence.world.down
    return Fate(fault, "too early", (InFlight(None, flight.envelope, is_down),))


def follow_arrival(evidence: Evidence, fault: Fault, index: int, first: Move | None = None) -> Fate:
    """Say what a delivery did. `first` is the arrival of an earlier copy of its message."""
    move = evidence.moves[index]
    envelope = read_envelope(move)
    step = move.result.step
    if step.rejected:
        return Fate(fault, "rejected", (Rejected(move.step, move),))
    if step.discarded:
        return Fate(fault, "rejected", (Discarded(move.step, move),))
    reaction = evidence.read_reaction(move, envelope.dst)
    if first and step.sent:
        is_repeat = _list_contents(step.sent) == _list_contents(first.result.step.sent)
        reaction = replace(reaction, is_repeat=is_repeat)
    if _has_changed(reaction):
        return Fate(fault, "took effect", (reaction,))
    if step.sent:
        return Fate(fault, "answered", (reaction, *_follow_answers(evidence, index)))
    return Fate(fault, "ignored", (reaction,))


def _list_contents(envelopes: tuple[Envelope, ...]) -> list[tuple[Pid, Message]]:
    return [(each.dst, each.message) for each in envelopes]


def _has_changed(reaction: NodeReaction) -> bool:
    """Check whether a step may have done more than send and set timers, as a program always may."""
    has_crashed = reaction.pid in reaction.move.after.world.down
    return reaction.is_changed is not False or bool(reaction.outputs) or has_crashed


def _follow_answers(evidence: Evidence, index: int) -> tuple[AnyFinding, ...]:
    """Return the first change that the messages of a move made, or else that all were ignored."""
    ledger = evidence.ledger
    sent = len(evidence.moves[index].result.step.sent)
    firsts = [i for flight in ledger.list_sent(index) for i in ledger.copies[flight.number][:1]]
    arrivals = tuple(evidence.moves[i] for i in firsts)
    reactions = [evidence.read_reaction(each, read_envelope(each).dst) for each in arrivals]
    if changed := next((each for each in reactions if each.is_changed or each.outputs), None):
        return (changed,)
    is_quiet = not any(_has_changed(each) or each.move.result.step.sent for each in reactions)
    if is_quiet and len(arrivals) == sent:
        return (AnswersIgnored(arrivals[-1].step, arrivals),)
    return ()


def check_absorption(evidence: Evidence, replayer: Replayer, fate: Fate) -> Slices[Fate]:
    """Replay the run without a fault that took effect, and add it if the outputs are the same."""
    fault = fate.fault
    reaction = fate.findings[0]
    assert isinstance(reaction, NodeReaction)
    moves = evidence.moves[fault.position :]
    traitors = evidence.world.corrupt
    example = _choose_output(moves, reaction, traitors)
    if example is None:
        return fate
    try:
        rerun = yield from replayer.replay(fault.undo)
    except OutOfSteps:
        return fate
    if rerun.error or _sort_outputs(moves, traitors) != _sort_outputs(rerun.steps, traitors):
        return fate
    dissent = () if fault.kind == "duplicate" else _find_dissent(evidence, reaction, example)
    return Fate(fault, "absorbed", (reaction, *dissent, example))


def _choose_output(
    moves: list[Move], reaction: NodeReaction, traitors: frozenset[Pid]
) -> SameOutputs | None:
    """Return a loyal node's first output from a reaction on, preferably that of the same node."""
    later = (move for move in moves if move.step >= reaction.move.step)
    loyal = (
        SameOutputs(move.step, pid, output, bool(traitors))
        for move in later
        for pid, output in list_outputs(move)
        if pid not in traitors
    )
    return min(loyal, key=lambda each: each.pid != reaction.pid, default=None)


def _sort_outputs(
    steps: list[Move] | list[ReplayedStep], traitors: frozenset[Pid]
) -> dict[Pid, list[Output]]:
    by_node: dict[Pid, list[Output]] = defaultdict(list)
    for step in steps:
        for pid, output in list_outputs(step):
            if pid not in traitors:
                by_node[pid].append(output)
    return by_node


def _find_dissent(
    evidence: Evidence, reaction: NodeReaction, output: SameOutputs
) -> tuple[Contradicted, ...]:
    """Return the nodes that sent a forgery's receiver the value of its output, if the forgery has
    another value in the same field of the same kind of message.
    """
    forged = read_envelope(reaction.move)
    assert output.step is not None
    earlier = list_until(evidence.ledger.inboxes[reaction.pid], output.step - 1)
    arrivals = [evidence.moves[index] for index in earlier if output.pid == reaction.pid]
    alike = (e for e in arrivals if type(read_envelope(e).message) is type(forged.message))
    others = [each for each in alike if read_envelope(each).src != forged.src]
    for name, lie in _read_fields(forged.message).items():
        for value in _read_fields(output.output).values():
            if value != lie and len(senders := _list_senders(others, name, value)) > 1:
                return (Contradicted(senders[-1].step, senders, value),)
    return ()


def _read_fields(event: Event) -> dict[str, Any]:
    return {name: getattr(event, name) for name in event.names()}


def _list_senders(arrivals: list[Move], name: str, value: Any) -> tuple[Move, ...]:
    """Return each sender's first arrival whose message has this value in this field."""
    firsts: dict[Pid, Move] = {}
    for arrival in arrivals:
        envelope = read_envelope(arrival)
        if (name, value) in _read_fields(envelope.message).items():
            firsts.setdefault(envelope.src, arrival)
    return tuple(firsts.values())
