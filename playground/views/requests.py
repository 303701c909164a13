"""The outcome of each client request, one line per request."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache, partial
from itertools import islice
from typing import Any, Literal, NamedTuple

from playground.core import Ask, World, perform
from playground.protocol import Input, Output, Pid
from playground.protocol.history_picture import FETCHES
from playground.protocol.labels import describe
from playground.protocol.replies import expects_reply, payload_field, reply_rule
from playground.protocol.roles import variables
from playground.protocol.services import Call, Returned
from playground.session.requests import ClientRequest, can_be_answered
from playground.session.schedule import why_not_deliverable
from playground.session.state import State
from playground.text.elision import elide, elide_line
from playground.text.notation import to_snake_case
from playground.text.signatures import format_labelled
from playground.text.styled_text import Line, line, make_visible, pad, width
from playground.values import naturally, parts_of
from playground.views.partitions import CUT_OFF_LABEL, node_list, partition_of
from playground.views.trace import last_condition, parse_source, trace_handlers
from playground.views.view import event_text, group_by, is_refusal
from playground.views.violation import find_violation

MAX_SCANNED_MESSAGES = 500
"""The maximum number of messages in flight to scan when checking whether a request was lost."""


class RequestOutcome(NamedTuple):
    sign: Literal["✓", "✗", "–", "·", "?", "…"]
    text: str
    tag: str
    obstructed: bool = False  # a crash or a partition is in its way


def request_outcome(request: ClientRequest, state: State, again_key: str = "") -> RequestOutcome:
    """Describe what became of a request. `again_key` is offered if the protocol runs only once."""
    pid = request.pid
    if request.discarded:
        return RequestOutcome("✗", f"discarded: {pid} cannot handle it", "bad")
    offer = f"; {again_key} starts again" if again_key and _is_over(request, state) else ""
    earlier = f"already {_format_reply(request.decided)}" if request.decided is not None else ""
    if request.ignored is not None:
        why = earlier or _explain_ignored(request.ignored, pid, request.input)
        if why or not expects_reply(request.input):
            return RequestOutcome(
                "–", f"ignored: {why or f'nothing changed at {pid}'}{offer}", "warn"
            )
        if request.reply is None:  # if it asked for the default value, it may still be answered
            return RequestOutcome("–", f"changed nothing at {pid}{offer}", "warn")
    if request.reply is not None:
        return _judge_replies(request, request.reply, state, offer)
    if earlier and pid in state.decisions:
        return RequestOutcome("–", f"too late: {earlier}{offer}", "warn")
    if not expects_reply(request.input):
        return RequestOutcome("·", "no reply expected", "dim")
    if not can_be_answered(request, state.world):
        return RequestOutcome("·", "submitted; this protocol outputs no Decision as a reply", "dim")
    if request.abandoned:
        why = f"{pid} crashed" if request.crashed else f"{pid} started another request"
        return RequestOutcome("?", f"outcome unknown: {why}", "warn")
    field = payload_field(request.input)
    if field and (stuck := _stuck_outcome(getattr(request.input, field), state)):
        return stuck
    if request.crashed and not field:
        return RequestOutcome("?", f"no reply: {pid} crashed", "warn")
    if why := _unreachable_nodes(state).get(pid, ""):
        return RequestOutcome("…", f"pending: {pid} is {why}", "warn", True)
    if not field and (peers := _unreachable_receivers(pid, state)):
        return RequestOutcome("…", f"pending: {pid} cannot reach {node_list(peers)}", "warn", True)
    if earlier:
        return RequestOutcome("…", f"pending: {earlier} elsewhere", "warn")
    idle = not (state.flights or state.world.timers or state.world.rules.model.timing == "rounds")
    return RequestOutcome("…", "pending, and nothing is under way" if idle else "pending", "warn")


def _judge_replies(
    request: ClientRequest, first: Output, state: State, offer: str
) -> RequestOutcome:
    """Describe an answered request. It counts as a success only while no property is violated."""
    rule = reply_rule(first)
    traitors = state.world.corrupt | state.world.rules.traitors
    if rule and rule.final and (split := _describe_split(request, traitors)):
        return RequestOutcome("✗", f"split: {split}", "bad")
    replies = _format_replies(request, traitors)
    violation = find_violation(state)
    if violation and any(request.replies.get(pid) == record for pid, record in violation.results):
        violated = make_visible(violation.caption)
        return RequestOutcome("✗", f"{replies}, which violates {violated}", "bad")
    if is_refused(first):
        return RequestOutcome("✗", replies, "bad")
    whose = " (this or an equal request)" if request.shared else ""
    if state.broken:  # a property reports only its first violation, so this reply may be wrong too
        return RequestOutcome("·", replies + whose + offer, "")
    return RequestOutcome("✓", replies + whose + offer, "good")


def is_refused(reply: Output) -> bool:
    """Return whether a reply says that its request has failed."""
    rule = reply_rule(reply)
    return rule.refusal if rule else is_refusal(reply)


@lru_cache(maxsize=128)
def _describe_split(request: ClientRequest, traitors: frozenset[Pid]) -> str:
    """Say "commit at c,p1 · abort at p2", or "" if all but the traitors have answered alike."""
    loyal = naturally(pid for pid in request.replies if pid not in traitors)
    sides = group_by(lambda pid: request.replies[pid].output, loyal)
    if len(sides) < 2:
        return ""
    return " · ".join(f"{_format_value(each)} at {node_list(pids)}" for each, pids in sides.items())


def _is_over(request: ClientRequest, state: State) -> bool:
    """Return whether a request came after the decision of a protocol that runs only once.

    If no decision is declared final, the node's only one must have answered this kind of request.
    """
    only = state.decisions.get(request.pid)
    if request.decided is not None or request.ignored is None or only is None:
        return request.decided is not None
    return only == state.latest[request.pid] and any(
        (old.pid, type(old.input), old.reply) == (request.pid, type(request.input), only.output)
        for old in state.requests
        if old is not request
    )


def request_lines(
    state: State, columns: int, rows: int, again_key: str = ""
) -> list[tuple[Pid, Line]]:
    """List up to `rows` requests with their nodes, preferring the newest and the unanswered."""
    requests = state.requests
    newest = len(requests) - 1
    ranked = sorted(range(len(requests)), key=lambda i: (i == newest, requests[i].pending, i))
    shown = [requests[index] for index in sorted(ranked[::-1][:rows])]
    names = [elide(f"{request.pid} {event_text(request.input)}", columns // 2) for request in shown]
    widest = max(map(width, names), default=0)
    lines = []
    for request, name in zip(shown, names, strict=True):
        sign, text, tag, _ = request_outcome(request, state, again_key)
        cells = line((f"{sign} ", tag), pad(name, widest + 2), (text, tag))
        lines.append((request.pid, elide_line(cells, columns)))
    return lines


@lru_cache(maxsize=128)
def _explain_ignored(world: World, pid: Pid, asked: Input) -> str:
    """Name the variables of the condition that stopped the handler; "" if none stopped it."""
    _, calls = trace_handlers(partial(perform, world, Ask(pid, asked)))
    if not calls or not last_condition(calls[-1]):
        return ""
    guards = parse_source(calls[-1].code).guards
    tested = [guards[number].source for number in calls[-1].lines if number in guards][-1]
    names = re.findall(r"\bself\.(\w+)", tested)
    facts = [f"{n} = {format_labelled(v)}" for n, v, _ in variables(world.nodes[pid]) if n in names]
    if not facts or len(calls) > 1 or re.search(r"\bself\.[\w.]+\(", tested):
        return f"nothing changed at {pid}"  # the reason may lie in a layer or a method
    return make_visible(f"{pid} has {', '.join(facts)}")


@lru_cache(maxsize=128)
def _format_replies(request: ClientRequest, traitors: frozenset[Pid]) -> str:
    """Format each distinct reply to a request, with the nodes that gave it."""
    asked = request.input
    if isinstance(asked, Call) and asked.f not in FETCHES and request.reply == Returned(None):
        return "completed"
    nodes = group_by(lambda pid: request.replies[pid].output, naturally(request.replies))
    parts = []
    for output, pids in nodes.items():
        is_excused = len(nodes) > 1 and traitors.issuperset(pids)
        parts.append(_format_reply(output, pids) + (" (Byzantine)" if is_excused else ""))
    return " · ".join(parts)


def _format_reply(output: Output, pids: Sequence[Pid] = ()) -> str:
    rule = reply_rule(output)
    if rule and rule.text:
        values = zip(output.names(), output, strict=True)
        labels = {name: "nothing" if v is None else describe(v) for name, v in values}
        text = make_visible(rule.text.format_map(labels))
    else:
        name = type(output).__name__
        text = to_snake_case(name).replace("_", " ") + event_text(output).removeprefix(name)
    return f"{text} at {node_list(pids)}" if pids and rule and rule.anywhere else text


def _format_value(output: Output) -> str:
    """Return an output without its name, unless it has nothing else: "commit"."""
    text = event_text(output)
    return text.removeprefix(type(output).__name__).strip() or text


def _unreachable_nodes(state: State) -> dict[Pid, str]:
    labels = partition_of(state.world).labels
    isolated = {pid: label for pid, label in labels.items() if label == CUT_OFF_LABEL}
    return isolated | dict.fromkeys(state.world.down, "down")


def _unreachable_receivers(pid: Pid, state: State) -> list[Pid]:
    """Return the receivers of a node's messages in flight if all are unreachable, else []."""
    world = state.world
    envelopes = (flight.envelope for flight in islice(state.flights.values(), MAX_SCANNED_MESSAGES))
    receivers = {envelope.dst for envelope in envelopes if envelope.src == pid}
    blocked = all(dst in world.down or (pid, dst) in world.cuts for dst in receivers)
    return naturally(receivers) if blocked else []


def _stuck_outcome(payload: Any, state: State) -> RequestOutcome | None:
    """Report a command that is stuck on unreachable nodes or in flight, or that has been lost."""
    world = state.world
    unreachable = _unreachable_nodes(state)
    holders = []
    for pid in world.rules.pids:
        if any(_contains(value, payload) for _, value, _ in variables(world.nodes[pid])):
            if pid not in unreachable:
                return None
            holders.append(pid)
    if holders:
        why = " or ".join(sorted({unreachable[pid] for pid in holders}))
        return RequestOutcome("…", f"pending: only at {node_list(holders)} ({why})", "warn", True)
    in_timer = any(_contains(timer, payload) for _, timer in world.timers)
    if in_timer or len(state.flights) > MAX_SCANNED_MESSAGES:
        return None
    carriers = [f for f in state.in_flight() if _contains(f.envelope.message, payload)]
    if not carriers:
        return RequestOutcome("✗", "lost: no node or message holds it", "bad")
    reasons = [why_not_deliverable(state, flight) for flight in carriers]
    if not all(reasons):
        return RequestOutcome("…", "pending: only in messages in flight", "warn")
    kind = type(carriers[0].envelope.message).__name__
    return RequestOutcome("…", f"pending: stuck in {kind}, {reasons[0]}", "warn", True)


@lru_cache(maxsize=1024)
def _contains(value: Any, payload: Any) -> bool:
    """The result is cached, because most steps leave a log unchanged."""
    stack = [value]
    while stack:
        part = stack.pop()
        if part == payload:
            return True
        if isinstance(part, Mapping):
            stack += part.items()
        elif isinstance(part, tuple | frozenset):
            stack += part
        elif fields := parts_of(part):
            stack += fields.values()
    return False
