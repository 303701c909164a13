"""Finds the replicas that took part in the operations of a violating history."""

from __future__ import annotations

from typing import NamedTuple

from playground.core import Ask, Envelope, Fire, Forge, Replay
from playground.protocol import Output
from playground.why.facts import Fact
from playground.why.run import RecordedRun, trace_causes


class Replies(NamedTuple):
    """The messages on which the output at `step` rests, or that its unfinished request has sent."""

    step: int
    messages: list[Envelope]
    finished: bool


def find_replies(run: RecordedRun, facts: list[Fact]) -> list[Replies]:
    """Return the messages of each operation whose request is among the facts."""
    moves, found = run.moves, []
    causes = trace_causes(moves)
    for first, move in enumerate(moves):
        ask = move.action
        own = [fact for fact in facts if isinstance(ask, Ask) and fact.pid == ask.pid]
        if not (isinstance(ask, Ask) and any(f.step == move.step for f in own)):
            continue
        ends = [f.step for f in own if f.step >= move.step and isinstance(f.value, Output)]
        last = next((i for i, m in enumerate(moves) if m.step in ends[:1]), len(moves) - 1)
        heard: list[Envelope] = []
        for cause, each in zip(causes[first : last + 1], moves[first:], strict=False):
            origin, envelope = moves[cause].action, each.delivered
            involved = {ask.pid, *(e.dst for e in heard if e.src == ask.pid)}
            is_retry = cause > first and isinstance(origin, Fire) and origin.pid in involved
            is_fake = isinstance(origin, Forge | Replay) and envelope and envelope.dst == ask.pid
            is_part = cause == first or is_retry or is_fake
            step, before = each.result.step, each.before.world
            if envelope and is_part and step.has_effect(before, envelope.dst):
                heard.append(envelope)
        if ends:
            found.append(Replies(ends[0], _list_answers(heard, ask.pid), True))
        elif any(r.pending and (r.pid, r.input) == (ask.pid, ask.input) for r in run.last.requests):
            found.append(Replies(move.step, [e for e in heard if e.src == ask.pid], False))
    return [each for each in found if each.messages]


def _list_answers(heard: list[Envelope], pid: str) -> list[Envelope]:
    """Return what a node has received. If all is from one coordinator, return what that has."""
    answers = [e for e in heard if e.dst == pid]
    senders = {e.src for e in answers}
    asked = {e.dst for e in heard if {e.src} == senders} - {pid}
    return [e for e in heard if {e.dst} == senders and e.src in asked] or answers
