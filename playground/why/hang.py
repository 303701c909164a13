"""Reports on a hang: each node's final state and last event, and the handlers that never ran.

All of this is recorded, not inferred, and blames no node.
"""

import linecache
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import Ask, Tick, World
from playground.core.step import start_nodes
from playground.protocol import Event, Pid, Role
from playground.protocol.accidents.sources import name_place
from playground.protocol.containment import is_user_module
from playground.protocol.events import Emit, dotted
from playground.protocol.execution import stack
from playground.protocol.labels import SEPARATOR
from playground.protocol.role import kinds
from playground.session.long_run import Slices
from playground.session.reasons import find_wait
from playground.session.session import Session
from playground.session.state import State
from playground.text.elision import elide_or_clip
from playground.text.english import join_words
from playground.values import naturally
from playground.views.grouping import group_by
from playground.views.node_view import node_view
from playground.why.handler_calls import HandlerCall, HandlerTracer, cite_calls, find_method
from playground.why.phrases import describe_step
from playground.why.rows import Row, cite, make_heading, make_row
from playground.why.run import RecordedRun, RecordedStep, ReplayedStep

VALUE_COLUMNS = 200
"""The width to which a variable is shortened, since a log grows for as long as a run retries."""


class HangReport(NamedTuple):
    """The report as rows, and the steps from the end of the recorded run to the state it shows."""

    continuation: list[RecordedStep]
    rows: list[Row]


class _NodeEvent(NamedTuple):
    """A step at one node, or else its start, with the handlers that ran there."""

    step: RecordedStep | None
    calls: list[HandlerCall]


def has_users_code(session: Session) -> bool:
    return any(is_user_module(role.__module__) for role in _list_roles(session.world))


def _list_roles(*worlds: World) -> list[type[Role]]:
    nodes = (node for world in worlds for node in world.nodes.values())
    return [*dict.fromkeys(type(part) for node in nodes for part in kinds(node))]


def observe_hang(
    session: Session, run: RecordedRun, continuation: Sequence[ReplayedStep]
) -> Slices[HangReport]:
    """Report on the nodes at the end of a `continuation` of the run."""
    later = [
        RecordedStep(s.result.state.step, s.action, None, s.before, s.result) for s in continuation
    ]
    steps = [*run.steps, *later]
    end = later[-1].after if later else run.last
    tracer = HandlerTracer()
    events = yield from _list_node_events(session, steps, tracer)
    when = f"after event {end.step}" if end.step else "at the start"
    rows = [make_heading(f"The nodes {when}{', in a fair continuation' if later else ''}:")]
    for pid in end.world.rules.pids:
        rows += _describe_state(end, pid)
        rows += _describe_last_events(pid, events[pid])
    # The screen can go to a cited step only if the run has taken it.
    rows = [row._replace(step=None) if (row.step or 0) > run.last.step else row for row in rows]
    rows += _describe_unrun(_list_roles(run.first.world, end.world), tracer, steps)
    return HangReport(later, rows)


def _list_node_events(
    session: Session, steps: list[RecordedStep], tracer: HandlerTracer
) -> Slices[dict[Pid, list[_NodeEvent]]]:
    events = defaultdict[Pid, list[_NodeEvent]](list)
    starts = tracer.trace(start_nodes, session.nodes, session.world.rules.model, ())
    for pid, calls in group_by(lambda call: call.pid, starts).items():
        events[pid].append(_NodeEvent(None, calls))
    for step in steps:
        yield 0  # a pause, in which the screen can respond
        calls_at = group_by(lambda call: call.pid, tracer.trace_step(step))
        pids = {*calls_at, *(step.before.world.down ^ step.after.world.down)}
        if step.delivered:
            pids.add(step.delivered.dst)
        for pid in pids:
            events[pid].append(_NodeEvent(step, calls_at.get(pid, [])))
    return events


def _describe_state(state: State, pid: Pid) -> Iterator[Row]:
    """Show all variables of the node and of the user's layers, and others if its pane has them."""
    view = node_view(pid, None, state)
    layers = stack(state.world.nodes[pid])
    own = {"", *(dotted(path) for path, part in layers if is_user_module(type(part).__module__))}
    variables = {row.name: row for row in view.fields if row.name.rpartition(".")[0] in own}
    variables |= {row.name: row for row in view.rows if row.label and row.name not in variables}
    parts = [f"{row.name} {elide_or_clip(row.whole, VALUE_COLUMNS)}" for row in variables.values()]
    title = f"  {pid}: " if view.up else f"  {pid} (down): "
    yield make_row((title, "name"), SEPARATOR.join(parts) or "no variables", indent=len(title))
    if view.has_timers and view.up:
        yield cite(None, ("timers: ", "dim"), ", ".join(map(str, view.timers)) or "none")
    if wait := find_wait(state.world, pid):
        yield cite(None, str(wait))


def _describe_last_events(pid: Pid, events: list[_NodeEvent]) -> Iterator[Row]:
    """Describe the last event, and the last one that has run the user's code."""
    if not events:
        yield cite(None, ("last event: ", "dim"), "none")
        return
    yield from _describe_event("last event: ", pid, events[-1])
    earlier = next((each for each in reversed(events) if _is_informative(pid, each)), events[-1])
    if earlier is not events[-1]:
        yield from _describe_event("earlier: ", pid, earlier)


def _is_informative(pid: Pid, event: _NodeEvent) -> bool:
    """Pass over an included layer's heartbeats, and a request that a search repeats in vain."""
    step = event.step
    is_request = step and isinstance(step.action, Ask)
    if step and is_request and not step.result.step.has_effect(step.before.world, pid):
        return False
    return any(call.is_users for call in event.calls)


def _describe_event(label: str, pid: Pid, event: _NodeEvent) -> Iterator[Row]:
    step, calls = event
    if step is None:
        text = f"{pid} starts"
    else:
        text = "Tick" if isinstance(step.action, Tick) else describe_step(step)
    is_cut_short = bool(calls and step and pid in step.after.world.down)
    if calls:
        text += f", in {cite_calls(calls)}{'; it crashes midway' if is_cut_short else ''}"
    elif step and step.delivered:
        text += "; no handler runs"
    yield cite(step.number if step else 0, (label, "dim"), text)
    lines = [call.last_line for call in calls if call.last_line]
    if lines and not is_cut_short:
        code, number = lines[-1]
        place = f"it ended in {code.co_name} ({name_place(code.co_filename, number)}): "
        source = linecache.getline(code.co_filename, number).strip()
        yield cite(None, (place, "dim"), (source, "code"))


def _describe_unrun(
    roles: list[type[Role]], tracer: HandlerTracer, steps: list[RecordedStep]
) -> list[Row]:
    occurred = {*_list_event_classes(steps)}
    rows = []
    for role in roles:
        from_layers = [(event, name) for (_, event), name in role._hears.items()]
        for event, name in (*role.handlers.items(), *from_layers):
            method = find_method(role, name)
            if method.is_users and not tracer.has_run(method):
                rows.append(cite(None, str(method), _describe_class(event, occurred)))
    return [make_heading("Handlers that never ran:"), *dict.fromkeys(rows)] if rows else []


def _describe_class(event: type[Event], occurred: set[type[Event]]) -> str:
    name = event.__name__
    namesakes = (each for each in occurred - {event} if each.__name__ == name)
    modules = join_words(naturally({each.__module__ for each in namesakes}))
    if not modules or event in occurred:
        return f", for {name}"
    return f", for {event.__module__}.{name}; the {name} in this run is the class from {modules}"


def _list_event_classes(steps: list[RecordedStep]) -> Iterator[type[Event]]:
    """Yield the class of each event that a node has sent or output."""
    for step in (recorded.result.step for recorded in steps):
        yield from (type(envelope.message) for envelope in step.sent)
        for handled in step.node_steps:
            yield from (type(each.output) for each in handled.effects if type(each) is Emit)
