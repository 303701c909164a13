"""Formats a playback and its outcome as one JSON object."""

from collections.abc import Iterable
from typing import Any

from playground.notation.json_values import json_fields, to_json
from playground.protocol.role import variables
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.state import cost
from playground.session.step_record import StepRecord
from playground.session.waiting import list_unanswered
from playground.views.picture_export import as_json

EXPECTATION_KEYS = ("step", "what", "expected", "got", "ok")
"""The fields of an expectation that the JSON has. The others only serve its wording."""


def report(name: str, playback: Playback, expectations: Iterable[Expectation]) -> dict[str, Any]:
    """Return the output of `playground play --json` for the playback so far."""
    session = playback.session
    compared = [{key: getattr(each, key) for key in EXPECTATION_KEYS} for each in expectations]
    return {
        "scenario": name,
        "protocol": session.protocol.name,
        "verdict": "pass" if all(e["ok"] for e in compared) else "fail",
        "events": [event_json(record) for record in session.past()],
        "properties": session.verdicts(),
        "outside": session.outside(),
        "unanswered": [each.to_json() for each in list_unanswered(session.state)],
        "cost": cost(session.state),
        "state": state_json(session),
        "expectations": compared,
        "pictures": as_json(session),
        "warnings": playback.warnings(),
    }


def event_json(record: StepRecord) -> dict[str, Any]:
    """Convert a step to JSON. `src` is null for a local event or a fault of a node."""
    return {
        "n": record.number,
        "action": record.verb,
        "id": record.id,
        "kind": record.kind,
        "src": record.src,
        "dst": record.dst or record.pid,
        "fields": json_fields(record.event) if record.event else {},
        **({"discarded": record.detail} if record.discarded else {}),
    }


def state_json(session: Session) -> dict[str, Any]:
    """Return the variables of every node, in set-up order."""
    nodes = ((pid, session.world.nodes[pid]) for pid in session.world.rules.pids)
    return {pid: {name: to_json(v) for name, v, _ in variables(node)} for pid, node in nodes}
