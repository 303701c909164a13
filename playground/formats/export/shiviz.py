"""Exports a run as a log with vector clocks, from which ShiViz draws the happened-before relation.

Each step of a node takes two lines: the node's name and clock, then the event.

Source  Beschastnikh et al., Debugging distributed systems (2016); the input page of ShiViz.
"""

from __future__ import annotations

import json
from collections.abc import Iterator

from playground.protocol import Pid
from playground.session.causality import VectorClocks, involved_nodes
from playground.session.events import StepRecord
from playground.session.session import Session
from playground.session.verbs import StepVerb
from playground.text.styled_text import make_visible
from playground.values import replace
from playground.views.step_log import StepLog
from playground.views.view import format_positional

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
        event = log[n].event
        cause = log[n].cause
        vectors.add(event, cause)
        for pid in involved_nodes(event, pids):
            clock = {make_visible(p): n for p, n in zip(pids, vectors.of(n, pid), strict=True) if n}
            description = make_visible(_describe(event, pid))
            yield f"{make_visible(pid)} {json.dumps(clock)}\n{description}\n"


def _describe(event: StepRecord, pid: Pid) -> str:
    """Describe the delivered message or the command, and its effects at this node."""
    came = event.what if event.action is StepVerb.DELIVER else None
    outputs = [output for source, output in event.told if source == pid]
    own = replace(event, sent=tuple(f for f in event.sent if f.envelope.src == pid))
    parts = [f"{event.id} {format_positional(came)}" if came else event.command]
    parts += [event.note] if event.note else []
    parts += [own.sends] if own.sent else []
    return " · ".join([*parts, *(f"outputs {format_positional(output)}" for output in outputs)])
