"""Lists the messages in flight in one lane of a comparison, for unscripted parts of a lecture."""

from __future__ import annotations

from collections.abc import Sequence
from heapq import nsmallest

from playground.session.session import Session
from playground.text.styled_text import Line, line, make_visible
from playground.views.partitions import fault_summaries
from playground.views.view import event_text


def traffic_lines(session: Session, refused: Sequence[str], rows: int) -> list[Line]:
    """Return the lane's faults, its last step or refusal, and its oldest messages in flight."""
    flights = session.state.flights
    faults, _ = fault_summaries(session.world)
    lines = [line((make_visible(faults), "warn"))] if faults else []
    if refused:
        lines.append(line((make_visible(f"refused: {refused[0]}"), "bad")))
    elif last := session.last():
        kind = f" {type(last.envelope.message).__name__}" if last.id and last.envelope else ""
        lines.append(line((make_visible(last.command + kind), "now")))
    lines.append(line((f"{len(flights)} in flight", "dim")))
    for key in nsmallest(rows, flights):
        flight, sent = flights[key], flights[key].envelope
        link = make_visible(f" {sent.src}>{sent.dst} ")
        lines.append(
            line(flight.name, (link, "name"), (make_visible(event_text(sent.message)), "kind"))
        )
    return lines[:rows]
