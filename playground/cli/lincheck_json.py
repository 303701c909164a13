"""Formats the result of a history check as one JSON object."""

from typing import Any

from playground.cli.lincheck_recording import CheckedRecording
from playground.formats.jepsen.edn import Keyword, Symbol
from playground.formats.jepsen.loading import Recording
from playground.protocol.consistency.history import UNKNOWN, Operation
from playground.protocol.consistency.linear import LinearizabilityResult
from playground.values import Map, text


def report(checked: CheckedRecording) -> dict[str, Any]:
    recording = checked.recording
    guarantee = checked.guarantee
    result = checked.result
    if isinstance(result, LinearizabilityResult):
        linear = result
    else:  # the other guarantees have the same keys, most of them empty
        linear = LinearizabilityResult(None, prefix=result.operations)
    verdict = {True: guarantee, False: f"not {guarantee}", None: "unknown"}
    return {
        "file": checked.file,
        "model": recording.model,
        "guessed": recording.guessed,
        "notation": recording.notation,
        "guarantee": guarantee,
        "verdict": verdict[result.holds],
        "operations": len(recording.operations),
        "processes": len({op.process for op in recording.operations}),
        "keys": recording.count_keys(),
        **recording.count_outcomes(),
        "skipped": list(recording.skipped),
        "unchecked_reads": 0,  # for scripts of earlier releases
        "ordered_by": recording.order,
        "seconds": round(checked.seconds, 6),
        "configurations": linear.tried,
        "clash": result.format_argument() or None,
        "possible": [edn_to_json(state) for state in linear.possible],
        "shortest": linear.shortest if linear.holds is False else None,
        "prefix": [operation_json(op, recording) for op in linear.prefix] or None,
        "hints": checked.hints,
        "order": [operation_json(op, recording) for op in linear.order] if linear.holds else None,
    }


def operation_json(op: Operation, recording: Recording) -> dict[str, Any]:
    """Convert an operation to JSON. `invoked` and `responded` are line numbers in the file."""
    answered = None if op.responded is None else recording.lines[op.responded]
    return {
        "process": edn_to_json(op.process),
        "f": op.f,
        "key": edn_to_json(op.key),
        "value": edn_to_json(op.value),
        "result": None if op.result is UNKNOWN else edn_to_json(op.result),
        "outcome": op.outcome,
        "invoked": recording.lines[op.invoked],
        "responded": answered,
    }


def edn_to_json(value: Any) -> Any:
    """Convert an EDN value to JSON. Keywords become their names, and unknown types their text."""
    match value:
        case None | bool() | int() | float() | str():
            return value
        case Keyword(name):
            return name
        case Symbol("true") | Symbol("false"):
            return value.name == "true"
        case tuple():
            return [edn_to_json(part) for part in value]
        case frozenset():
            return [edn_to_json(part) for part in sorted(value, key=text)]
        case Map():
            return {
                k if isinstance(k, str) else text(edn_to_json(k)): edn_to_json(v)
                for k, v in value.items()
            }
    return text(value)
