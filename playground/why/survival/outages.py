"""What became of a fault of a node, a link, a clock or a failure detector.

Such a fault lasts for a while. The sentence says whether the run made progress in the meantime, or
else how the fault ended and what followed.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Callable
from itertools import islice

from playground.core import Ask, Corrupt, Crash, Cut, Recover
from playground.protocol import Pid
from playground.protocol.detector import Accuse, Clear
from playground.why.faults import Fault, find_crash
from playground.why.run import Move
from playground.why.survival.evidence import Evidence
from playground.why.survival.findings import (
    AnyFinding,
    Dormant,
    Ended,
    Fate,
    Lasting,
    OthersAnswered,
)
from playground.why.survival.losses import find_other_answers

MAX_MISSED = 4
"""How many of the messages that wait for a crashed node are examined."""


def follow_crash(evidence: Evidence, fault: Fault) -> Fate:
    assert isinstance(fault.move.action, Crash)
    pid = fault.move.action.pid
    down_at = find_crash(evidence.ledger.run, fault.position, pid)
    if down_at is None:
        return Fate(fault, "unnoticed", (Dormant(None, pid),))
    up_at = _find_repair(evidence, down_at, lambda move: _is_recovery(move, pid))
    if answers := _find_answers_without(evidence, pid, down_at, up_at):
        return Fate(fault, "bypassed", (answers, _read_end(evidence, up_at)))
    return _follow_outage(evidence, fault, down_at, up_at)


def _find_answers_without(
    evidence: Evidence, pid: Pid, since: int, until: int
) -> OthersAnswered | None:
    """Return how others answered a broadcast that waited for a node while it was down."""
    ledger = evidence.ledger
    waiting = (f for f in evidence.moves[until - 1].after.in_flight() if f.envelope.dst == pid)
    missed = (f for f in waiting if f.number in ledger.senders and not f.made)
    for flight in islice(missed, MAX_MISSED):
        answers = find_other_answers(ledger, flight, until)
        is_unheard = all(index > until for index in ledger.copies[flight.number])
        if answers and is_unheard and answers.answers[-1].step > evidence.moves[since].step:
            return answers
    return None


def _is_recovery(move: Move, pid: Pid) -> bool:
    return isinstance(move.action, Recover) and move.action.pid == pid


def follow_partition(evidence: Evidence, fault: Fault) -> Fate:
    assert isinstance(fault.move.action, Cut)
    links = fault.move.action.links
    healed = _find_repair(evidence, fault.position, lambda move: not links & move.after.world.cuts)
    return _follow_outage(evidence, fault, fault.position, healed)


def _find_repair(evidence: Evidence, since: int, is_repair: Callable[[Move], bool]) -> int:
    """Return the first such repair after the move `since`, or the end of the run."""
    repairs = evidence.ledger.repairs
    later = (repairs[place] for place in range(bisect_right(repairs, since), len(repairs)))
    return next((index for index in later if is_repair(evidence.moves[index])), evidence.end)


def _read_end(evidence: Evidence, index: int) -> Ended | Lasting:
    if index == evidence.end:
        return Lasting(None)
    return Ended(evidence.moves[index].step, evidence.moves[index])


def _follow_outage(evidence: Evidence, fault: Fault, since: int, until: int) -> Fate:
    """Follow a crash or a partition that lasts from one move to another, or to the end."""
    end = _read_end(evidence, until)
    if progress := evidence.find_progress(since, until):
        return Fate(fault, "bypassed", (progress, end))
    if until == evidence.end:
        return evidence.conclude(fault, end)
    if progress := evidence.find_progress(until - 1, evidence.end):
        return Fate(fault, "ended", (end, progress))
    return evidence.conclude(fault, end)


def follow_corruption(evidence: Evidence, fault: Fault) -> Fate:
    action = fault.move.action
    assert isinstance(action, Corrupt)
    if type(evidence.world.nodes[action.pid]) is type(fault.move.before.world.nodes[action.pid]):
        return Fate(fault, "unnoticed", (Dormant(None, action.pid),))
    return follow_disturbance(evidence, fault)


def follow_report(evidence: Evidence, fault: Fault) -> Fate:
    """Follow a false suspicion, or another input that the model excludes."""
    action = fault.move.action
    assert isinstance(action, Ask)
    known: list[AnyFinding] = [evidence.read_reaction(fault.move, action.pid)]
    if isinstance(action.input, Accuse):
        retraction = Ask(action.pid, Clear(action.input.who))
        index = _find_repair(evidence, fault.position, lambda move: move.action == retraction)
        if index < evidence.end:
            known.append(_read_end(evidence, index))
    return follow_disturbance(evidence, fault, *known)


def follow_disturbance(evidence: Evidence, fault: Fault, *known: AnyFinding) -> Fate:
    """Add to what is `known` of a fault the progress that has followed it."""
    if progress := evidence.find_progress(fault.position, evidence.end):
        return Fate(fault, "bypassed", (*known, progress))
    return evidence.conclude(fault, *known)
