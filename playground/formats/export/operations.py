"""Exports the reads and writes of a run as a Jepsen history, for Knossos and `lincheck`.

With several registers, each value is paired with its key, as in Jepsen's `independent`. After an
operation of unknown outcome, a process continues under a new number, as in Jepsen.

Source  jepsen.io, the histories of its tests.
"""

import json
from collections.abc import Iterator

from playground.protocol import Pid
from playground.protocol.events import Event, Input
from playground.protocol.registers import Get, Put, Read, Returned, Value, Write, Written
from playground.session.session import Session
from playground.session.verbs import StepVerb
from playground.text.errors import BadInput
from playground.values import quoted, text

KEYED_NOTE = (
    "; each value includes its key, as in jepsen.independent; Knossos checks a single key\n"
)


def as_jepsen(session: Session) -> str:
    """Return the history as EDN, one entry per line. Raises BadInput if it would be empty."""
    entries = [*_history_entries(session)]
    if not entries:
        raise BadInput(
            f"{session.protocol.name} has no reads and writes to export; use a register, such as "
            "registers/abd_atomic"
        )
    rows = "".join(f"{{:index {i}, {entry}}}\n" for i, entry in enumerate(entries))
    keyed = any(isinstance(event, Get | Put) for _, event in _client_events(session))
    return (KEYED_NOTE if keyed else "") + rows


def _history_entries(session: Session) -> Iterator[str]:
    pids = session.world.rules.pids
    number = {pid: i for i, pid in enumerate(pids)}
    asked: dict[Pid, Read | Write] = {}
    for pid, event in _client_events(session):
        if isinstance(event, Read | Write):
            if pid in asked:  # its last operation got no response, so the outcome is unknown
                yield _format_entry(number[pid], "info", asked[pid], None)
                number[pid] += len(pids)
            asked[pid] = event
            yield _format_entry(number[pid], "invoke", event, getattr(event, "value", None))
        elif isinstance(event, Returned | Written) and pid in asked:
            yield _format_entry(number[pid], "ok", asked.pop(pid), event.value)


def _client_events(session: Session) -> Iterator[tuple[Pid, Event]]:
    """Yield the clients' inputs and outputs in order."""
    for record in session.past():
        if record.verb is StepVerb.ASK and record.pid and isinstance(record.event, Input):
            yield record.pid, record.event
        yield from record.outputs


def _format_entry(process: int, kind: str, asked: Read | Write, value: Value | None) -> str:
    literal = _format_value(value)
    if isinstance(asked, Get | Put):
        key: object = asked.key
        key_literal = quoted(key) if isinstance(key, str) else json.dumps(key)
        literal = f"[{key_literal} {literal}]"
    name = "write" if isinstance(asked, Write) else "read"
    return f":process {process}, :type :{kind}, :f :{name}, :value {literal}"


def _format_value(value: Value | None) -> str:
    """Format a register's value as nil or as a string."""
    if value is None:
        return "nil"
    return quoted(value if isinstance(value, str) else text(value))
