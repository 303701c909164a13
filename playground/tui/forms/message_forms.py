"""Forms to forge, edit and replay messages, and to submit a request to a node."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypeVar

from playground.catalog.program_names import is_program
from playground.core import Envelope
from playground.protocol import Event, Input, Message, Pid
from playground.protocol.roles import stack
from playground.session.environment import required_inputs
from playground.session.session import Session
from playground.session.state import InFlightMessage
from playground.text.commands import ReplayCommand
from playground.text.errors import BadInput
from playground.text.notation import link_text, name_text
from playground.tui.forms.form import (
    Form,
    IncompleteForm,
    Values,
    choice_field,
    event_fields,
    format_assignments,
    multi_choice_field,
    split_values,
    text_field,
)
from playground.tui.forms.request_defaults import default_request, with_unused_value
from playground.values import text

E = TypeVar("E", bound=Event)


def event_kinds(session: Session, base: type[E]) -> dict[str, type[E]]:
    return {n: e for n, e in session.protocol.events.items() if issubclass(e, base)}


def forge_form(session: Session, values: Values, like: Envelope | None = None) -> Form:
    """Build the form that forges a message, copying its fields from `like`."""
    pids = session.world.rules.pids
    start: dict[str, str] = {}
    if like is not None:
        start = {"kind": type(like.message).__name__, "src": like.src, "dst": like.dst}
    values = {**start, **values}
    known = dict(sorted(event_kinds(session, Message).items(), key=lambda item: item[1].label))
    if like is not None and is_program(session.protocol.name):  # a type may have several shapes
        known[type(like.message).__name__] = type(like.message)
    kind = choice_field("kind", "kind", list(known), values, steers=True)
    message_kind = known.get(kind.value)
    meant = like is not None and type(like.message) is message_kind
    copied = _find_template(session, message_kind, like)
    own = event_fields(message_kind, session, values, copied) if message_kind else []
    src, dsts = _default_endpoints(session, message_kind, values, meant)
    src_field = choice_field("src", "from", pids, {"src": src})
    to = multi_choice_field("dst", "to", pids, {"dst": ",".join(dsts)})

    def spell(v: Values) -> str:
        link = link_text(v.get("src", ""), *split_values(v.get("dst", "")))
        return f"forge {v.get('kind', '')} {link}{format_assignments(v, own)}"

    return Form("forge a message", (kind, src_field, to, *own), spell)


def receivers_of(session: Session, kind: type[Event] | None) -> list[Pid]:
    """Return the nodes that handle this kind of message, directly or in a layer."""
    nodes = session.world.nodes
    return [
        pid
        for pid in session.world.rules.pids
        if any(kind in part.handlers for _, part in stack(nodes[pid]))
    ]


def _default_endpoints(
    session: Session, kind: type[Event] | None, values: Values, meant: bool
) -> tuple[Pid, list[Pid]]:
    """Return the sender and the receivers to preselect in the forge form.

    The user's choice is kept unless none of its receivers handles this kind of message. It is
    always kept if `meant` is set, which means that the form copies an existing message.
    """
    receivers = receivers_of(session, kind)
    src, dsts = values.get("src", ""), split_values(values.get("dst", ""))
    aimed = meant or not receivers
    if not src or not (aimed or set(receivers) - {src}):
        src = _default_sender(session, receivers)
    others = [pid for pid in receivers if pid != src] or [session.world.rules.pids[-1]]
    return src, dsts if dsts and (aimed or set(dsts) & set(receivers)) else others[-1:]


def _default_sender(session: Session, receivers: Sequence[Pid]) -> Pid:
    """Return a default sender for these receivers, preferring a Byzantine node."""
    pids, corrupt = session.world.rules.pids, session.world.corrupt
    able = [pid for pid in pids if any(other != pid for other in receivers)] or list(pids)
    return next((pid for pid in able if pid in corrupt), able[0])


def _find_template(
    session: Session, kind: type[Event] | None, like: Envelope | None
) -> Event | None:
    """Return a message to copy from: `like`, or else the newest of its kind in flight."""
    if like is not None and type(like.message) is kind:
        return like.message
    for flight in reversed(session.state.in_flight()):
        if type(flight.envelope.message) is kind:
            return flight.envelope.message
    return None


def edit_form(session: Session, values: Values, flight: InFlightMessage) -> Form:
    """Build the form that edits a message in flight. Its command names only the changed fields.

    Raises BadInput if the message has no fields.
    """
    message = flight.envelope.message
    if not message.names():
        raise BadInput(f"{type(message).__name__} has no fields to edit")
    own = event_fields(type(message), session, values, message)

    def spell(v: Values) -> str:
        changed = [f for f in own if v.get(f.key, f.value) != text(getattr(message, f.name))]
        if not changed:
            raise IncompleteForm("change at least one field")
        return f"edit {flight.name}{format_assignments(v, changed)}"

    title = (
        f"edit {flight.name} {type(message).__name__} {flight.envelope.src}>{flight.envelope.dst}"
    )
    return Form(title, tuple(own), spell)


def ask_form(session: Session, values: Values) -> Form:
    """Build the form that submits an input, by default the node's next one in the workload."""
    able = [p for p in session.world.rules.pids if _accepted_inputs(session, p)]
    if not able:
        raise BadInput(f"no node of {session.protocol.name} accepts requests")
    able = [p for p in able if p not in session.world.down]
    if not able:
        raise BadInput("every node that accepts requests is down; recover one first")
    due = next((each.pid for each in required_inputs(session.world)), "")
    pid = choice_field("pid", "node", able, {"pid": due, **values}, steers=True)
    known = _accepted_inputs(session, pid.value)
    usual = default_request(session, pid.value)
    start = {"input": type(usual).__name__} if usual else {}
    kind = choice_field("input", "input", list(known), {**start, **values}, steers=True)
    like = usual if usual is not None and type(usual).__name__ == kind.value else None
    own = event_fields(known[kind.value], session, values, like)
    own = [field if field.key in values else with_unused_value(session, field) for field in own]

    def spell(v: Values) -> str:
        return f"ask {name_text(v.get('pid', ''))} {v.get('input', '')}{format_assignments(v, own)}"

    return Form("submit a request", (pid, kind, *own), spell)


def _accepted_inputs(session: Session, pid: Pid) -> dict[str, type[Event]]:
    handlers = session.world.nodes[pid].handlers
    return {e.__name__: e for e in handlers if issubclass(e, Input)}


def replay_form(session: Session, values: Values) -> Form:
    """Build the form that replays an earlier message, by default that of the last step."""
    sent = session.state.numbers
    if not sent:
        raise BadInput("no message has been sent yet")
    last = session.last()
    id = last.id if last and last.id else f"m{sent}"

    def check(name: str) -> None:
        if name.strip().strip("m'") not in map(str, range(1, sent + 1)):
            raise BadInput(f"the messages so far are m1 to m{sent}")

    field = text_field("id", "message", values.get("id", id), f"m1 to m{sent}", check)
    to = choice_field("to", "to", [SAME_NODE_LABEL, *session.world.rules.pids], values)

    def spell(v: Values) -> str:
        dst = v.get("to", SAME_NODE_LABEL)
        return str(ReplayCommand(v.get("id", "").strip(), "" if dst == SAME_NODE_LABEL else dst))

    return Form("replay a message", (field, to), spell)


SAME_NODE_LABEL = "the same node"
"""The choice that replays a message to its original receiver."""
