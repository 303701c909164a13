"""Tells an event in two sentences: what happens, and what its node does then.

A stated reason takes the place of the node's changes. A message has all its fields where it
arrives or is tampered with, and only its label where it is sent.
"""

from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise

from playground.protocol import Pid
from playground.session.reasons import Reason, list_reasons
from playground.session.schedule import why_not_deliverable
from playground.session.state import InFlightMessage, State
from playground.session.step_record import StepRecord, VariableChange
from playground.session.verbs import INJECTING_VERBS, StepVerb
from playground.text.english import format_count, join_words
from playground.text.signatures import format_abridged
from playground.views.event_text import event_text
from playground.views.grouping import group_by, list_nodes_by_fact
from playground.views.narration import (
    MAX_LISTED_IDS,
    describe_action,
    describe_breaches,
    describe_event,
    describe_notes,
)
from playground.views.spoken.signs import spell_signs, spell_value

MAX_CHANGES = 3
"""The most fields of a node whose new values one event tells."""

MAX_VALUE_LENGTH = 40
"""The length above which a field's new value is left out."""


def tell_event(record: StepRecord, before: State, has_reasons: bool = True) -> str:
    reasons = list_reasons(before, record.action) if has_reasons else []
    notes = describe_notes(record) if record.note or not reasons else []
    if record.pid:
        effect = _list_effects(record, record.pid, reasons)
        subject = "It" if record.verb is StepVerb.DELIVER and not record.note else record.pid
        effects = [f"{subject} {effect}."] if effect else []
    else:
        effects = [*_tell_round(record, reasons)]
    sentences = [describe_action(record), *notes, *effects, *describe_breaches(record)]
    return spell_signs(" ".join(sentences))


def _tell_round(record: StepRecord, reasons: Sequence[Reason]) -> Iterator[str]:
    """Tell an event of several nodes, with one sentence for those that do the same."""
    pids = dict.fromkeys([*(each.pid for each in reasons), *(pid for pid, _ in record.outputs)])
    effects = ((pid, _list_effects(record, pid, reasons)) for pid in pids)
    for effect, nodes in list_nodes_by_fact(effects).items():
        yield f"{'Each of ' if len(nodes) > 1 else ''}{join_words(nodes)} {effect}."
    if record.verb not in INJECTING_VERBS:
        for kind, flights in group_by(lambda f: type(f.envelope.message), record.sent).items():
            senders = [*dict.fromkeys(f.envelope.src for f in flights)]
            sends = "sends" if len(senders) == 1 else "send"
            count = format_count(len(flights), f"{kind.__name__} message")
            yield f"{join_words(senders)} {sends} {count}: {_name_all(flights)}."


def _list_effects(record: StepRecord, pid: Pid, reasons: Sequence[Reason]) -> str:
    """Say what a node does in an event, without naming it."""
    stated = [each.text for each in reasons if each.pid == pid]
    facts: list[str] = []
    changes = [each for each in record.changes if each.pid == record.pid]  # none of a round
    if record.verb is StepVerb.CRASH and changes:
        facts.append(f"loses what it held in {join_words(each.field for each in changes)}")
    elif not (stated or record.mishap == "crashed" or record.verb is StepVerb.CORRUPT):
        facts += _tell_changes(changes)
    if outputs := [spell_value(event_text(each)) for at, each in record.outputs if at == pid]:
        facts.append(f"outputs {join_words(outputs)}")
    if record.pid and record.sent:
        facts.append(f"sends {'; and '.join(_tell_sends(record.sent, has_labels=not stated))}")
    if len(facts) > 1:  # they may have lists of their own, so the last comma matters
        facts = [f"{', '.join(facts[:-1])}, and {facts[-1]}"]
    return "; it ".join([*stated, *facts])


def _tell_changes(changes: Sequence[VariableChange]) -> Iterator[str]:
    phrases = [*map(_phrase_change, changes[:MAX_CHANGES])]
    if rest := changes[MAX_CHANGES:]:
        phrases.append(("changes", rest[0].field if len(rest) == 1 else f"{len(rest)} more fields"))
    for verb, alike in group_by(lambda phrase: phrase[0], phrases).items():
        yield f"{verb} {join_words(what for _, what in alike)}"


def _phrase_change(change: VariableChange) -> tuple[str, str]:
    """Return a verb and its object."""
    if not change.difference and len(value := format_abridged(change.new)) <= MAX_VALUE_LENGTH:
        return "sets", f"{change.field} to {spell_value(value)}"
    if not change.removed and 0 < len(change.added) <= MAX_VALUE_LENGTH:
        return "adds", f"{spell_value(change.added)} to {change.field}"
    return "changes", change.field


def _tell_sends(sent: Sequence[InFlightMessage], has_labels: bool) -> Iterator[str]:
    for kind, flights in group_by(lambda f: type(f.envelope.message), sent).items():
        message = flights[0].envelope.message
        is_uniform = all(f.envelope.message == message for f in flights)
        what = spell_value(event_text(message)) if has_labels and is_uniform else kind.__name__
        receivers = join_words(dict.fromkeys(f.envelope.dst for f in flights))
        yield f"{_name_all(flights)} to {receivers}: {what}"


def tell_flights(state: State, flights: Sequence[InFlightMessage]) -> Iterator[str]:
    """Yield a sentence for each message in flight, or for the copies of one broadcast."""

    def find_shared(flight: InFlightMessage) -> tuple[object, ...]:
        e = flight.envelope
        return e.src, e.message, flight.origin, str(why_not_deliverable(state, flight) or "")

    for (src, _, origin, obstacle), group in groupby(flights, find_shared):
        alike = [*group]
        made = f" ({origin})" if origin else ""
        link = f"from {src} to {join_words(f.envelope.dst for f in alike)}"
        waits = f" Not deliverable now: {obstacle}." if obstacle else ""
        what = describe_event(alike[0].envelope.message)
        yield spell_signs(f"{_name_all(alike)}{made} {link}: {what}.{waits}")


def count_flights(state: State) -> str:
    count = len(state.flights)
    return f"{format_count(count, 'message')} in flight." if count else "No message in flight."


def _name_all(flights: Sequence[InFlightMessage]) -> str:
    is_range = all(b.number == a.number + 1 for a, b in pairwise(flights))
    if is_range and len(flights) > MAX_LISTED_IDS:
        return f"{flights[0].name} through {flights[-1].name}"
    return join_words(flight.name for flight in flights)
