"""Forms to submit a request to a node, and to replay a message."""

from playground.notation.commands import ReplayCommand, Selector
from playground.notation.node_names import name_text
from playground.protocol import Event, Input, Pid
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.tui.forms.form import (
    Form,
    Values,
    choice_field,
    event_fields,
    format_assignments,
    text_field,
)
from playground.tui.forms.request_defaults import (
    default_node,
    default_request,
    list_experiment_requests,
    with_default_value,
)

SAME_NODE_LABEL = "the same node"
"""The choice that replays a message to its original receiver."""


def event_kinds[E: Event](session: Session, base: type[E]) -> dict[str, type[E]]:
    return {n: e for n, e in session.protocol.events.items() if issubclass(e, base)}


def ask_form(session: Session, values: Values) -> Form:
    """Build the form that submits an input, by default the node's next one in the workload."""
    able = [p for p in session.world.rules.pids if _accepted_inputs(session, p)]
    if not able:
        raise BadInput(f"no node of {session.protocol.name} accepts requests")
    able = [p for p in able if p not in session.world.down]
    if not able:
        raise BadInput("every node that accepts requests is down; recover one first")
    node = values.get("pid") or default_node(session, able)
    pid = choice_field("pid", "node", able, {"pid": node, **values}, steers=True)
    inputs = _accepted_inputs(session, pid.value)
    default = default_request(session, pid.value)
    start = {"input": type(default).__name__} if default else {}
    kind = choice_field("input", "input", list(inputs), {**start, **values}, steers=True)

    like = default if default is not None and type(default).__name__ == kind.value else None
    event = inputs[kind.value]
    is_planned = (pid.value, like) in list_experiment_requests(session)
    fields = [
        field
        if is_planned or field.key in values
        else with_default_value(session, pid.value, event, field)
        for field in event_fields(event, session, values, like)
    ]
    defaults = {field.key: field.value for field in fields}

    def spell(v: Values) -> str:
        assignments = format_assignments(event, {**defaults, **v})
        return f"ask {name_text(v.get('pid', ''))} {v.get('input', '')}{assignments}"

    return Form("submit a request", (pid, kind, *fields), spell)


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
        which = Selector(id=v.get("id", "").strip())
        return str(ReplayCommand(which, "" if dst == SAME_NODE_LABEL else dst))

    return Form("replay a message", (field, to), spell)
