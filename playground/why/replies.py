"""Finds the replicas that took part in the operations of a violating history."""

from __future__ import annotations

from typing import NamedTuple

from playground.core import Ask, Envelope, Fire, Forge
from playground.protocol import Output, Pid
from playground.session.transitions import ReplayMessage
from playground.why.facts import Fact
from playground.why.run import Move, RecordedRun, trace_causes


class Replies(NamedTuple):
    """The messages on which the output at `step` rests, or that its unfinished request has sent."""

    step: int
    messages: list[Envelope]
    finished: bool


def find_replies(run: RecordedRun, facts: list[Fact]) -> list[Replies]:
    """Return the messages of each operation whose request is among the facts."""
    moves = run.moves
    found = []
    causes = trace_causes(moves)
    cited = {(fact.step, fact.pid) for fact in facts}
    outputs = {(fact.step, fact.pid) for fact in facts if isinstance(fact.value, Output)}
    for first, move in enumerate(moves):
        if not (isinstance(ask := move.action, Ask) and (move.step, ask.pid) in cited):
            continue
        ends = (i for i, m in enumerate(moves) if (m.step, ask.pid) in outputs)
        last = next((i for i in ends if _is_answered_in(moves[i], move)), None)
        if last is not None:
            heard = _list_heard(moves[: last + 1], causes, first, ask.pid)
            found.append(Replies(moves[last].step, _list_answers(heard, ask.pid), True))
        elif any(r.pending and r.step == move.after.step for r in run.last.requests):
            heard = _list_heard(moves, causes, first, ask.pid)
            found.append(Replies(move.step, [e for e in heard if e.src == ask.pid], False))
    return [each for each in found if each.messages]


def _is_answered_in(move: Move, asking: Move) -> bool:
    """Check whether a move outputs the answer to the request of another move."""
    requests = (r for r in move.after.requests if r.step == asking.after.step)
    answers = (request.replies.get(request.pid) for request in requests)
    return any(answer and answer.step == move.after.step for answer in answers)


def _list_heard(moves: list[Move], causes: list[int], first: int, pid: Pid) -> list[Envelope]:
    """Return the messages that follow from the request of move `first`, and have an effect."""
    heard: list[Envelope] = []
    for cause, each in zip(causes[first:], moves[first:], strict=False):
        origin = moves[cause].action
        envelope = each.delivered
        involved = {pid, *(e.dst for e in heard if e.src == pid)}
        is_retry = cause > first and isinstance(origin, Fire) and origin.pid in involved
        is_fake = isinstance(origin, Forge | ReplayMessage) and envelope and envelope.dst == pid
        is_part = cause == first or is_retry or is_fake
        if envelope and is_part and each.result.step.has_effect(each.before.world, envelope.dst):
            heard.append(envelope)
    return heard


def _list_answers(heard: list[Envelope], pid: str) -> list[Envelope]:
    """Return what a node has received. If all is from one coordinator, return what that has."""
    answers = [e for e in heard if e.dst == pid]
    senders = {e.src for e in answers}
    asked = {e.dst for e in heard if {e.src} == senders} - {pid}
    return [e for e in heard if {e.dst} == senders and e.src in asked] or answers
