"""A compact preview of a scenario's first screen, for the menu."""

from functools import cache
from typing import Any

from playground.catalog import catalog, scenario, scenarios
from playground.catalog.entries import Entry
from playground.session.playback.playback import Playback
from playground.session.state import InFlightMessage
from playground.text.english import format_count
from playground.text.errors import BadInput
from playground.text.styled_text import Cell, Line, line, make_visible, pad
from playground.tui.dialogs.long_run_screen import run_briefly
from playground.views.event_text import event_text
from playground.views.node_view import NodeView, node_view

MAX_NODES = 9
MAX_MESSAGES = 6
"""The most nodes and messages to list; the rest are counted."""

EMPTY_VALUES = ("-", "{}", "()", '""')
"""What a card shows for a field without a value, which the preview omits. 0 and false are values.

These are texts and not values, since a protocol's own pane may write any of them.
"""


def setup_of(entry: Entry) -> tuple[catalog.ProtocolFile, dict[str, Any]]:
    """Load the protocol and the set-up of an entry. Raises BadInput."""
    if entry.kind != "scenario":
        return catalog.load(entry.protocol), {}
    file = scenario.load(scenarios.find(entry.name))
    return catalog.load(file.scenario.protocol, file.path.parent), file.scenario.setup


@cache
def first_screen(name: str) -> tuple[Line, ...]:
    """Return the nodes and the messages in flight after the script's first step.

    The result is empty if the scenario cannot be loaded; opening it reports the error.
    """
    try:
        playback = Playback(scenario.load(scenarios.find(name)))
        if playback.total:
            run_briefly(playback.begin())
    except BadInput:
        return ()
    session = playback.session
    state = session.state
    nodes = [_node_line(node_view(pid, None, state)) for pid in session.world.rules.pids]
    flights = [_flight_line(flight) for flight in state.flights.values()]
    lines = [line(("The first screen:", "dim")), *_limit_lines(nodes, MAX_NODES, "node")]
    if flights:
        lines += [line(("in flight:", "dim")), *_limit_lines(flights, MAX_MESSAGES, "message")]
    return tuple(lines)


def _node_line(view: NodeView) -> Line:
    cells = line(_mark_fault(view), (f"{view.pid} ", "name"), (f"{view.full_role} ", "dim"))
    if view.decision:
        cells += line((f"{make_visible(view.outcome)} ", view.outcome_tag))
    for row in view.rows:
        if row.now not in EMPTY_VALUES:
            cells += line((f"{row.title} ", "dim"), f"{make_visible(row.now)} ")
    return cells


def _mark_fault(view: NodeView) -> Cell:
    if not view.up:
        return "✖ ", "bad"
    return ("☠ ", "bad") if view.corrupt else ("  ", "")


def _flight_line(flight: InFlightMessage) -> Line:
    link = f"{flight.envelope.src} → {flight.envelope.dst}"
    return line(f"  {pad(link, 9)} ", event_text(flight.envelope.message))


def _limit_lines(lines: list[Line], most: int, what: str) -> list[Line]:
    more = len(lines) - most
    if more <= 0:
        return lines
    return [*lines[:most], line((f"  … and {format_count(more, f'more {what}')}", "dim"))]
