"""The facts of a *hang*, a run that ends without its goal: each node's final state and last event,
and the handlers that never ran. They are recorded, not inferred, and blame no node.
"""

from __future__ import annotations

import linecache
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import Tick
from playground.core.step import start_nodes
from playground.protocol import Event, Pid, Role
from playground.protocol.containment import is_user_module
from playground.protocol.events import Emit
from playground.protocol.labels import SEPARATOR
from playground.session.long_run import Slices
from playground.session.reasons import find_wait
from playground.session.session import Session
from playground.session.state import State
from playground.text.elision import elide_or_clip
from playground.text.english import join_words
from playground.values import naturally
from playground.views.grouping import group_by
from playground.views.node_view import node_view
from playground.why.handler_calls import (
    HandlerCall,
    HandlerTracer,
    cite_calls,
    cite_handler,
    list_roles,
)
from playground.why.phrases import describe_move
from playground.why.rows import Row, cite, make_heading, make_row
from playground.why.run import Move, RecordedRun, ReplayedStep

VALUE_COLUMNS = 200
"""The width to which a variable is shortened, since a log grows for as long as a run retries."""


class HangReport(NamedTuple):
    """The facts as rows, and the moves that lead from the end of the recorded run to them."""

    continuation: list[Move]
    rows: list[Row]
    has_waits: bool


class _Handled(NamedTuple):
    move: Move
    calls: list[HandlerCall]


def has_users_code(session: Session) -> bool:
    return any(is_user_module(role.__module__) for role in list_roles(session.world))


def observe_hang(
    session: Session, run: RecordedRun, steps: Sequence[ReplayedStep]
) -> Slices[HangReport]:
    """Collect the facts at the end of these `steps`, which continue the run."""
    later = [Move(s.result.state.step, s.action, None, s.before, s.result) for s in steps]
    end = later[-1].after if later else run.last
    roles = list_roles(run.first.world, end.world)
    tracer = HandlerTracer(roles)
    tracer.trace(start_nodes, session.nodes, end.world.rules.model, ())
    # The heartbeats of an included layer would hide the last event of the user's own code.
    last: dict[tuple[Pid, bool], _Handled] = {}
    for move in (*run.moves, *later):
        yield 0  # a pause, in which the screen can respond
        grouped = group_by(lambda call: (call.pid, call.is_users), tracer.trace_move(move))
        last |= {key: _Handled(move, calls) for key, calls in grouped.items()}
    when = f"after event {end.step}" if end.step else "at the start"
    rows = [make_heading(f"The nodes {when}{', in a fair continuation' if later else ''}:")]
    for pid in end.world.rules.pids:
        rows += _describe_state(end, pid)
        rows += _describe_last_events(last.get((pid, True)), last.get((pid, False)))
    # The screen can go to a cited step only if the run has taken it.
    rows = [row._replace(step=None) if (row.step or 0) > run.last.step else row for row in rows]
    rows += _describe_unrun(roles, tracer, [*run.moves, *later])
    return HangReport(later, rows, any(find_wait(end.world, pid) for pid in end.world.rules.pids))


def _describe_state(state: State, pid: Pid) -> Iterator[Row]:
    """Show all of the node's own variables, and those of its layers that its pane has."""
    view = node_view(pid, None, state)
    variables = {row.name: row for row in view.fields if "." not in row.name}
    variables |= {row.name: row for row in view.rows if row.label}
    parts = [f"{row.name} {elide_or_clip(row.whole, VALUE_COLUMNS)}" for row in variables.values()]
    title = f"  {pid}: " if view.up else f"  {pid} (down): "
    yield make_row((title, "name"), SEPARATOR.join(parts) or "no variables", indent=len(title))
    if view.has_timers and view.up:
        yield cite(None, ("timers: ", "dim"), ", ".join(map(str, view.timers)) or "none")
    if wait := find_wait(state.world, pid):
        yield cite(None, str(wait))


def _describe_last_events(own: _Handled | None, other: _Handled | None) -> Iterator[Row]:
    """Describe the last event in the user's code, after any later one in other code."""
    label = "last event: "
    if other and (own is None or other.move.step > own.move.step):
        yield _describe_event(label, other)
        label = "last in your code: "
    elif own is None:
        yield cite(None, (label, "dim"), "none")
    if own is None:
        return
    yield _describe_event(label, own)
    call = own.calls[-1]
    is_finished = call.pid not in own.move.after.world.down
    if is_finished and (code := linecache.getline(call.file, call.line).strip()):
        yield cite(None, (f"it ended at line {call.line}: ", "dim"), (code, "code"))


def _describe_event(label: str, handled: _Handled) -> Row:
    move = handled.move
    event = "Tick" if isinstance(move.action, Tick) else describe_move(move)
    return cite(move.step, (label, "dim"), f"{event}, in {cite_calls(handled.calls)}")


def _describe_unrun(roles: list[type[Role]], tracer: HandlerTracer, moves: list[Move]) -> list[Row]:
    occurred = {*_list_event_classes(moves)}
    rows = []
    for role in (each for each in roles if is_user_module(each.__module__)):
        heard = [(event, name) for (_, event), name in role._hears.items()]
        for event, name in dict.fromkeys([*role.handlers.items(), *heard]):
            if (role, name) not in tracer.ran:
                rows.append(cite(None, cite_handler(role, name), _describe_class(event, occurred)))
    return [make_heading("Handlers that never ran:"), *rows] if rows else []


def _describe_class(event: type[Event], occurred: set[type[Event]]) -> str:
    name = event.__name__
    namesakes = (each for each in occurred - {event} if each.__name__ == name)
    modules = join_words(naturally({each.__module__ for each in namesakes}))
    if not modules or event in occurred:
        return f", for {name}"
    return f", for {event.__module__}.{name}; the {name} in this run is the class from {modules}"


def _list_event_classes(moves: list[Move]) -> Iterator[type[Event]]:
    """Yield the class of each event that a node has sent or output."""
    for step in (move.result.step for move in moves):
        yield from (type(envelope.message) for envelope in step.sent)
        for handled in step.node_steps:
            yield from (type(each.output) for each in handled.effects if type(each) is Emit)
