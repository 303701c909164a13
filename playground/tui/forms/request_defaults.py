"""The default values of the request form."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import chain, count
from string import ascii_lowercase, ascii_uppercase

from playground.core.client_programs import required_inputs
from playground.protocol import Ask, Event, Input, Pid
from playground.protocol.detector import Oracle
from playground.protocol.replies import payload_field, reply_rule
from playground.session.demo import demo_of
from playground.session.session import Session
from playground.tui.forms.form import FormField
from playground.values import text
from playground.views.hues import PAYLOAD_FIELDS
from playground.views.partitions import CUT_OFF_LABEL, partition_of
from playground.views.view import node_view


def default_node(session: Session, able: Sequence[Pid]) -> Pid:
    """Return the node that the request form proposes, among those `able` to take a request.

    In order of preference: one that is waiting for an input, that of the demo's next request, the
    leader for a command to be replicated, or the first that is not cut off.
    """
    due = (ask.pid for ask in required_inputs(session.world))
    planned = (ask[0] for ask in _unused_demo_requests(session))
    labels = partition_of(session.world).labels
    connected = [pid for pid in able if labels.get(pid) != CUT_OFF_LABEL]
    leaders = (pid for pid in connected if _leads_replication(session, pid))
    return next(pid for pid in chain(due, planned, leaders, connected, able) if pid in able)


def _leads_replication(session: Session, pid: Pid) -> bool:
    if not node_view(pid, None, session.state).leads:
        return False
    request = default_request(session, pid)
    return request is not None and bool(payload_field(request))


def _unused_demo_requests(session: Session) -> list[Ask]:
    used = {(request.pid, request.input) for request in session.state.requests}
    return [] if session.setup else [a for a in demo_of(session).requests if a[:2] not in used]


def default_request(session: Session, pid: Pid) -> Input | None:
    """Return the default input for a node in the request form, or None.

    In order of preference: an input that the node is waiting for, the next in its client program,
    its next in the demo, its first in the workload, or another node's from the workload.
    """
    world = session.world
    program = world.programs.get(pid)
    workload = sorted(session.protocol.workload(session.nodes), key=lambda ask: ask[0] != pid)
    candidates = chain(
        (ask.input for ask in required_inputs(world) if ask.pid == pid),
        program.inputs if program else (),
        (first for to, first, *_ in _unused_demo_requests(session) if to == pid),
        (first for _, first, *_ in workload if not isinstance(first, Oracle)),
    )
    return next((each for each in candidates if type(each) in world.nodes[pid].handlers), None)


def with_unused_value(session: Session, kind: type[Event], field: FormField) -> FormField:
    """Return the field with a default value, such as B after A, that no recent request has used."""
    requests = session.state.requests
    is_letter = not field.choices and re.fullmatch("[A-Za-z]", field.value)
    if field.name not in PAYLOAD_FIELDS or not is_letter or _is_single_decision(session, kind):
        return field
    used = {text(value) for request in requests for value in request.input}
    letters = ascii_lowercase if field.value.islower() else ascii_uppercase
    numbered = (f"{letters[0]}{n}" for n in count(session.state.asks + 1))
    forgotten = session.state.asks > len(requests)  # any letter may have been used
    candidates = numbered if forgotten else chain([field.value], letters, numbered)
    return replace(field, value=next(value for value in candidates if value not in used))


def _is_single_decision(session: Session, kind: type[Event]) -> bool:
    """Check whether such requests are decided only once, so that a repeated one is a retry."""
    rules = map(reply_rule, session.protocol.events.values())
    return any(rule and rule.final and issubclass(kind, rule.requests) for rule in rules)
