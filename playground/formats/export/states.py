"""Exports the states of a run for TLA+ tools, in Apalache's trace format (ITF) or as a module.

A state has one variable per node, plus `down`, `in_flight` and `action`, the command that led to
it. None becomes the string "-", as on the screen. A name that is reserved or not a valid TLA+
identifier is changed: "host-1" becomes `host_1`.

Source  Informal Trace Format, apalache-mc.org, ADR 015; TLC and Sequences of the TLA+ tools.
"""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from fractions import Fraction
from functools import cache
from typing import Any

from playground.formats.export.identifiers import assign_identifiers
from playground.protocol import Map
from playground.protocol.role import variables
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.state import InFlightMessage, State
from playground.text.errors import BadInput
from playground.values import naturally, parts_of, text

_RESERVED_WORDS = re.compile(
    "ACTION|ASSUME|ASSUMPTION|AXIOM|BOOLEAN|BY|CASE|CHOOSE|CONSTANTS?|COROLLARY|DEFINE|DEFS?|DOMAIN|"
    "ELSE|ENABLED|EXCEPT|EXTENDS|FALSE|HAVE|HIDE|IF|IN|INSTANCE|LAMBDA|LEMMA|LET|LOCAL|MODULE|NEW|"
    "OBVIOUS|OMITTED|ONLY|OTHER|PICK|PROOF|PROPOSITION|PROVE|QED|RECURSIVE|STATE|STRING|SUBSET|"
    "SUFFICES|TAKE|TEMPORAL|THEN|THEOREM|TRUE|UNCHANGED|UNION|USE|VARIABLES?|WITH|WITNESS|[SW]F_.*"
)

MAX_EXPORT_SIZE = 500_000_000
"""The limit on the characters taken by messages in flight, summed over all states."""

_EMPTY_SEQUENCE = "<<>>"
"""The empty record or function."""


class TlaRecord(dict[str, Any]):
    """A TLA+ record, as opposed to a function."""


def _with_identifiers(parts: Mapping[str, Any], *taken: str) -> Iterator[tuple[str, Any]]:
    """Yield the items of `parts` under valid TLA+ identifiers that are not `taken`."""
    names = assign_identifiers(parts, lambda name: name in taken or _RESERVED_WORDS.fullmatch(name))
    return ((names[name], value) for name, value in parts.items())


def as_itf(session: Session, title: str) -> str:
    """Return the run so far as an ITF object with one state per line. Raises BadInput."""
    rows = []
    for n, (state, flying) in enumerate(_format_states(session, lambda m: json.dumps(_to_itf(m)))):
        # The messages are already text, so they are spliced in as the object's last field.
        fields = json.dumps({"#meta": {"index": n}, **_to_itf(state)}).removesuffix("}")
        rows.append(f'{fields}, "in_flight": [{flying}]}}')
    about = json.dumps({"format": "ITF", "description": title, "source": session.protocol.name})
    last = _state_fields("", session.state, session.world.rules.pids)
    names = json.dumps([*last, "in_flight"])
    states = ",\n  ".join(rows)
    return f'{{\n "#meta": {about},\n "vars": {names},\n "states": [\n  {states}\n ]\n}}\n'


def as_tla(session: Session, name: str) -> str:
    """Return the run so far as a TLA+ module that defines the sequence `Trace`."""
    states = ",\n  ".join(
        f"[{_format_tla_fields(state)}, in_flight |-> <<{flying}>>]"
        for state, flying in _format_states(session, _to_tla)
    )
    header = f"---- MODULE {name} ----"
    return (
        f"{header}\nEXTENDS Integers, Sequences, TLC\n\n"
        f"Trace == <<\n  {states}\n>>\n{'=' * len(header)}\n"
    )


def _format_states(
    session: Session, write: Callable[[TlaRecord], str]
) -> Iterator[tuple[TlaRecord, str]]:
    """Yield each state with its messages in flight as text. Each message is formatted once."""
    written = cache(lambda flight: write(_message_fields(flight)))
    size = 0
    for action, state in _walk_states(session):
        flying = ", ".join(map(written, state.in_flight()))
        size += len(flying)
        if size > MAX_EXPORT_SIZE:
            raise BadInput(
                f"this trace exceeds {MAX_EXPORT_SIZE // 1_000_000} MB at event {state.step:,}, as "
                "each state lists all messages in flight; export a part with --until, or use "
                "--to json"
            )
        yield _state_fields(action, state, session.world.rules.pids), flying


def _walk_states(session: Session) -> Iterator[tuple[str, State]]:
    """Yield each state with the command that led to it."""
    history = session.history
    state = history.at(0)
    yield "", state
    for n, after in history.walk_ignoring_goals(1, session.state.step):
        yield spell(state, history.action(n)), after.state
        state = after.state


def _state_fields(action: str, state: State, pids: tuple[str, ...]) -> TlaRecord:
    """Return all variables of a state except `in_flight`.

    `pids` are the nodes at the end of the export, and `world.rules.pids` those in this state. One
    that has yet to join gets an empty record, so that all states have the same variables.
    """
    world = state.world
    nodes = {pid: TlaRecord() for pid in pids}
    for pid in world.rules.pids:
        values = {name: value for name, value, _ in variables(world.nodes[pid])}
        nodes[pid] = TlaRecord(_with_identifiers(values))
    named = dict(_with_identifiers(nodes, "action", "down", "in_flight"))
    return TlaRecord({"action": action, **named, "down": frozenset(world.down)})


def _message_fields(flight: InFlightMessage) -> TlaRecord:
    sent = flight.envelope
    return TlaRecord(id=flight.name, src=sent.src, dst=sent.dst, message=sent.message)


def _record_fields(value: Any) -> TlaRecord | None:
    """Convert a message or record to fields that include its `kind`; None for other values."""
    parts = parts_of(value)
    if parts is None:
        return None
    return TlaRecord({"kind": type(value).__name__, **dict(_with_identifiers(parts, "kind"))})


def _to_itf(value: Any) -> Any:
    match value:
        case bool() | str():
            return value
        case int():
            return {"#bigint": str(value)}
        case Fraction(denominator=1):
            return _to_itf(int(value))
        case TlaRecord():
            return {name: _to_itf(v) for name, v in value.items()}
        case tuple():
            return {"#tup": [*map(_to_itf, value)]}
        case frozenset():
            return {"#set": [*map(_to_itf, naturally(value))]}
        case Map():
            return {"#map": [[_to_itf(k), _to_itf(v)] for k, v in value.items()]}
    record = _record_fields(value)
    return text(value) if record is None else _to_itf(record)


def _to_tla(value: Any) -> str:
    match value:
        case bool():
            return str(value).upper()
        case int() | Fraction(denominator=1):
            return str(value)
        case TlaRecord() if not value:
            return _EMPTY_SEQUENCE
        case TlaRecord():
            return f"[{_format_tla_fields(value)}]"
        case tuple():
            return f"<<{', '.join(map(_to_tla, value))}>>"
        case frozenset():
            return f"{{{', '.join(map(_to_tla, naturally(value)))}}}"
        case Map() if value:
            return f"({' @@ '.join(f'{_to_tla(k)} :> {_to_tla(v)}' for k, v in value.items())})"
        case Map():
            return _EMPTY_SEQUENCE
    if (record := _record_fields(value)) is not None:
        return _to_tla(record)
    return _quote(value if isinstance(value, str) else text(value))


def _format_tla_fields(record: TlaRecord) -> str:
    return ", ".join(f"{name} |-> {_to_tla(value)}" for name, value in record.items())


def _quote(words: str) -> str:
    r"""Quote a TLA+ string. These are ASCII and have fewer escapes than JSON, so any other escape
    is written literally, as in "\\u00e9".
    """
    escaped = json.dumps(words)
    # Keep the escapes that TLA+ shares: \" \\ \t \n \f \r. Double the backslash of any other.
    return re.sub(r"\\(.)", lambda e: e[0] if e[1] in r'"\tnfr' else rf"\{e[0]}", escaped)
