"""Exports a run as a log with vector clocks, from which ShiViz draws the happened-before relation.

Each step of a node takes two lines: the node's name and clock, then the event.

Source  Beschastnikh et al., Debugging distributed systems (2016); the input page of ShiViz.
"""

import json
from collections.abc import Iterator

from playground.protocol import Pid
from playground.session.causality import VectorClocks, involved_nodes
from playground.session.session import Session
from playground.session.step_record import StepRecord
from playground.session.verbs import StepVerb
from playground.text.styled_text import make_visible
from playground.values import replace
from playground.views.event_text import format_positional
from playground.views.step_log import StepLog

LOG_HEADER = r"(?<host>.*?) (?<clock>{.*})\n(?<event>.*)" + "\n\n"
"""The header: ShiViz's regular expression for events, and an empty delimiter between runs."""


def as_shiviz(session: Session) -> str:
    """Return the log of the steps so far, omitting those that no node took."""
    return LOG_HEADER + "".join(_log_entries(session))


def _log_entries(session: Session) -> Iterator[str]:
    pids = session.world.rules.pids
    log = StepLog(session)
    vectors = VectorClocks(pids)
    for n in range(1, session.state.step + 1):
        record = log[n].record
        cause = log[n].cause
        vectors.add(record, cause)
        for pid in involved_nodes(record, pids):
            vector = zip(pids, vectors.of(n, pid), strict=True)
            clock = {make_visible(node): count for node, count in vector if count}
            description = make_visible(_describe(record, pid))
            yield f"{make_visible(pid)} {json.dumps(clock)}\n{description}\n"


def _describe(record: StepRecord, pid: Pid) -> str:
    """Describe the delivered message or the command, and its effects at this node."""
    if record.verb is StepVerb.DELIVER and record.event:
        parts = [f"{record.id} {format_positional(record.event)}"]
    else:
        parts = [record.command]
    if record.note:
        parts.append(record.note)
    if sent := tuple(flight for flight in record.sent if flight.envelope.src == pid):
        parts.append(replace(record, sent=sent).sends)
    outputs = (output for node, output in record.outputs if node == pid)
    parts += [f"outputs {format_positional(output)}" for output in outputs]
    return " · ".join(parts)
