"""An explanation as JSON, with nothing abridged."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from playground.values import text
from playground.why.faults import Fault
from playground.why.known_bug import Decisive
from playground.why.phrases import describe_fact, describe_faults
from playground.why.races.other_order import Effect
from playground.why.races.race import LateMessage, Race

if TYPE_CHECKING:
    from playground.why.explanation import Explanation


def to_json(found: Explanation) -> dict[str, Any]:
    needed = None if found.needed is None else {fault.position for fault in found.needed}
    requests = found.stalled.last.requests if found.stalled else ()
    return {
        "property": found.failed.name,
        "verdict": found.verdict,
        "step": found.step,
        "message": found.message,
        "bug": found.blame.bug if found.blame else None,
        "facts": [
            {
                "step": fact.step,
                "kind": fact.kind,
                "node": fact.pid,
                "field": fact.name or None,
                "value": None if fact.kind == "down" else text(fact.value),
                "text": describe_fact(fact),
            }
            for fact in found.facts
        ],
        "faults": [_fault_json(fault, needed) for fault in found.faults],
        "known_bug": _bug_json(found.bug) if found.bug else None,
        "lost_state": [
            {
                "step": lost.step,
                "node": lost.pid,
                "fields": {name: text(value) for name, value in lost.fields},
                "together": lost.together,
            }
            for lost in found.lost
        ],
        "waits": [
            {"nodes": w.pids, "message": w.kind, "from": w.senders, "faults": w.steps}
            | {"enough": w.enough, "together_with": w.kinds[1:]}
            for w in found.waits
        ],
        "race": _race_json(found.race) if found.race else None,
        "deadlock": found.deadlock.cycle if found.deadlock else None,
        "cycle": [found.cycle[0].step, found.cycle[-1].step] if found.cycle else None,
        "preemptions": [
            {"step": p.move.step, "node": p.pid, "victim": p.victim} for p in found.preemptions
        ],
        "replies": [{"step": r.step, "messages": [*map(str, r.messages)]} for r in found.replies],
        "ended": found.ended.step if found.ended else None,
        "stuck": found.stuck,
        "missing_inputs": [{"node": a.pid, "input": text(a.input)} for a in found.missing_inputs],
        "unanswered": [{"node": r.pid, "request": text(r.input)} for r in requests if r.pending],
        "stale_answers": [{"step": step, "text": line} for step, line in found.stale.items()],
        "suspects": [{"step": step, "text": line} for step, line in found.suspects.items()],
        "also_failed": found.others,
        "limit": found.limit or None,
    }


def _fault_json(fault: Fault, needed: set[int] | None) -> dict[str, Any]:
    return {
        "step": fault.move.step,
        "kind": fault.kind,
        "needed": None if needed is None else fault.position in needed,
        "text": describe_faults([fault]),
    }


def _bug_json(bug: Decisive) -> dict[str, Any]:
    wrong, right = (bug.rule.wrong, bug.rule.right) if bug.rule else (None, None)
    return {
        "name": bug.bug,
        "steps": bug.steps,
        "needs": bug.needs,
        "wrong": wrong._asdict() if wrong else None,
        "correct": right._asdict() if right else None,
        "error": bug.error or None,
    }


def _race_json(race: Race) -> dict[str, Any]:
    difference = race.difference
    return {
        "late": [*map(_late_json, race.late)],
        "before": race.rival.step,
        "node": difference.pid,
        "would": [*map(_effect_json, difference.gained)],
        "would_not": [*map(_effect_json, difference.spared)],
        "would_in_order": [*map(_effect_json, difference.order)],
        "fields": [
            {"step": difference.step, "field": variable.dotted}
            | {"would_be": text(other), "is": text(actual)}
            for variable, other, actual in difference.fields
        ],
        "other_order": {"after": race.script.first, "commands": race.script.commands},
    }


def _late_json(late: LateMessage) -> dict[str, Any]:
    envelope = late.envelope
    return {
        "message": text(envelope.message),
        "from": envelope.src,
        "to": envelope.dst,
        "sent": late.sent,
        "arrives": late.arrives,
        "lost": late.lost,
    }


def _effect_json(effect: Effect) -> dict[str, Any]:
    if effect.to is None:
        return {"output": text(effect.event)}
    return {"message": text(effect.event), "to": effect.to}
