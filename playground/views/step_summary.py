"""The effects of a step in one line."""

from __future__ import annotations

from collections.abc import Iterator

from playground.core import Crash
from playground.session.events import StepRecord
from playground.session.verbs import INJECTING_VERBS
from playground.text.delta import change_label
from playground.views.event_text import event_text
from playground.views.grouping import group_by_fact


def summarize_step(event: StepRecord) -> str:
    """Summarize the effects of a step in one line."""
    effects = [*_list_effects(event)]
    # A failed handler comes first, so that a narrow line shows it.
    parts = [event.note, *effects] if event.discarded else [*effects, event.note]
    if isinstance(event.done, Crash) and event.done.after is not None:
        parts.append(f"{event.pid} will crash during its next event")
    parts += [f"outside the model: {what}" for what in event.outside]
    parts += [f"violates {alarm.format_account()}" for alarm in event.alarms]
    return " · ".join(filter(None, parts))


def _list_effects(event: StepRecord) -> Iterator[str]:
    """Yield a step's message, and then its changes, sent messages and outputs."""
    if event.what is not None and event.src:
        yield f"{event_text(event.what)} {event.src}>{event.dst}"
    changes = ((c.pid, f"{c.field} {change_label(c.old, c.new)}") for c in event.changes)
    yield from (f"{who}.{change}" for who, change in group_by_fact(changes))
    if event.sent and event.action in INJECTING_VERBS:
        yield f"{' '.join(flight.name for flight in event.sent)} is now in flight"
    elif event.sent:
        yield event.sends
    outputs = ((pid, event_text(output)) for pid, output in event.told)
    yield from (f"{who}: {text}" for who, text in group_by_fact(outputs))
