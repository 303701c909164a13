"""The reads and writes of a run as a history of Jepsen, which Knossos and `lincheck` can judge.

Where there are several registers, each value is a pair with the key, as in Jepsen's `independent`.
A process whose operation has no known outcome goes on under a new number, as Jepsen has it.

Source  jepsen.io, the histories of its tests.
"""

from __future__ import annotations

import json
from collections.abc import Iterator

from playground.protocol import Pid
from playground.protocol.events import Event, Input
from playground.protocol.registers import Get, Put, Read, Returned, Value, Write, Written
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import quoted, text

KEYED = "; each value stands with its key, as in jepsen.independent; Knossos judges one key alone\n"


def as_jepsen(session: Session) -> str:
    """An entry in each line, in EDN.  Raises BadInput where nobody reads or writes."""
    entries = [*_entries(session)]
    if not entries:
        raise BadInput(
            f"{session.protocol.name} has no reads and writes to export; a register has, such as "
            "registers/abd_atomic"
        )
    rows = "".join(f"{{:index {i}, {entry}}}\n" for i, entry in enumerate(entries))
    keyed = any(isinstance(told, Get | Put) for _, told in _told(session))
    return (KEYED if keyed else "") + rows


def _entries(session: Session) -> Iterator[str]:
    pids = session.world.rules.pids
    number = {pid: i for i, pid in enumerate(pids)}
    asked: dict[Pid, Read | Write] = {}
    for pid, event in _told(session):
        if isinstance(event, Read | Write):
            if pid in asked:
                yield _entry(number[pid], "info", asked[pid], None)
                number[pid] += len(pids)
            asked[pid] = event
            yield _entry(number[pid], "invoke", event, getattr(event, "value", None))
        elif isinstance(event, Returned | Written) and pid in asked:
            yield _entry(number[pid], "ok", asked.pop(pid), event.value)


def _told(session: Session) -> Iterator[tuple[Pid, Event]]:
    """What clients asked and were answered, in order."""
    for event in session.past():
        if event.action == "ask" and event.pid and isinstance(event.what, Input):
            yield event.pid, event.what
        yield from event.told


def _entry(process: int, kind: str, asked: Read | Write, value: Value | None) -> str:
    shown = value if isinstance(value, str) else text(value)
    told = "nil" if value is None else quoted(shown)
    if isinstance(asked, Get | Put):
        key: object = asked.key
        told = f"[{quoted(key) if isinstance(key, str) else json.dumps(key)} {told}]"
    name = "write" if isinstance(asked, Write) else "read"
    return f":process {process}, :type :{kind}, :f :{name}, :value {told}"
