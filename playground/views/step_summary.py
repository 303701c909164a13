"""The effects of a step in one line."""

from collections.abc import Iterator

from playground.core import Crash
from playground.session.step_record import StepRecord
from playground.session.verbs import INJECTING_VERBS
from playground.text.delta import change_label
from playground.views.event_text import event_text
from playground.views.grouping import group_by_fact


def summarize_step(record: StepRecord) -> str:
    """Summarize the effects of a step in one line."""
    effects = [*_list_effects(record)]
    # A failed handler comes first, so that a narrow line shows it.
    parts = [record.note, *effects] if record.discarded else [*effects, record.note]
    if isinstance(record.action, Crash) and record.action.after is not None:
        parts.append(f"{record.pid} will crash during its next event")
    parts += [f"outside the model: {what}" for what in record.outside]
    parts += [f"violates {alarm.format_account()}" for alarm in record.alarms]
    return " · ".join(filter(None, parts))


def _list_effects(record: StepRecord) -> Iterator[str]:
    """Yield a step's message, and then its changes, sent messages and outputs."""
    if record.event is not None and record.src:
        yield f"{event_text(record.event)} {record.src}>{record.dst}"
    changes = ((c.pid, f"{c.field} {change_label(c.old, c.new)}") for c in record.changes)
    yield from (f"{who}.{change}" for who, change in group_by_fact(changes))
    if record.sent and record.verb in INJECTING_VERBS:
        yield f"{' '.join(flight.name for flight in record.sent)} is now in flight"
    elif record.sent:
        yield record.sends
    outputs = ((pid, event_text(output)) for pid, output in record.outputs)
    yield from (f"{who}: {text}" for who, text in group_by_fact(outputs))
