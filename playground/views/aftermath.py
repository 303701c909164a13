"""What the rows of the history leave unsaid about some events, as lines to print below them.

The rows show arrivals and faults. These lines add the particulars of the faults, the changes to the
nodes' cards, the messages in flight and the violations.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import Ask, Crash, World
from playground.core.network import Link
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.state import InFlightMessage, State
from playground.session.step_record import StepRecord
from playground.session.transitions import CrashInStep
from playground.session.verbs import StepVerb
from playground.text.english import format_count
from playground.text.styled_text import Cell, Line, line, make_visible
from playground.values import naturally
from playground.views.event_text import event_text
from playground.views.event_trace import FAULT_MARK, VIOLATION_MARK
from playground.views.grouping import group_by, list_nodes_by_fact
from playground.views.message_labels import Labels, Payload
from playground.views.narration import describe_node_action
from playground.views.node_rows import fit_value
from playground.views.node_view import NodeView, node_view
from playground.views.partitions import node_list
from playground.views.queue_rows import has_bad_tag
from playground.views.stage.scene import MAX_MESSAGES
from playground.views.step_log import DiagramStep

MAX_VALUE_COLUMNS = 60
"""The width beyond which a value, such as a log, is shortened to the part that has changed."""

MAX_EARLIER_SENDS = 5
"""The most facts on messages that were in flight before. More would bury the new ones."""

REPEATS = {"copy": "duplicate", "replay": "replay"}
"""The nouns for messages that repeat another, by how they were made."""


class Facts(NamedTuple):
    """A heading, and short phrases between which the line may be broken."""

    heading: Line
    phrases: Sequence[Line]


# ---- the events


def list_notes(steps: Sequence[DiagramStep]) -> Iterator[Facts]:
    """Yield the particulars that no row has room for. Events with the same note share a line."""
    notes = [(step.record.number, note) for step in steps for note in _list_particulars(step)]
    for (text, tag), alike in group_by(lambda each: each[1], notes).items():
        numbers = ", ".join(str(number) for number, _ in alike)
        mark = f"{FAULT_MARK} " if tag == "warn" else ""
        noun = "events" if len(alike) > 1 else "event"
        yield Facts((), [line((f"{mark}{noun} {numbers}: {make_visible(text)}", tag))])


def _list_particulars(step: DiagramStep) -> Iterator[Cell]:
    record = step.record
    if note := _describe_note(record):
        yield note, "warn" if record.mishap or isinstance(record.action, CrashInStep) else ""
    if _has_particular_fault(record):
        yield f"{record.pid} {describe_node_action(record)}", "warn"
    if record.verb is StepVerb.DELIVER and step.flight and step.flight.made in REPEATS:
        yield f"{record.pid} receives a {REPEATS[step.flight.made]}", "warn"
    action = record.action
    if isinstance(action, Ask) and action.then and not isinstance(record.event, Oracle):
        yield f"{record.pid} will go on with {', then '.join(map(event_text, action.then))}", ""
    for assumption in record.outside:
        yield f"outside the model: {assumption}", "warn"


def _has_particular_fault(record: StepRecord) -> bool:
    """Check for a crash within an event, or a traitor with a strategy or chosen receivers."""
    if record.corruption:
        return bool(record.corruption.to or record.corruption.strategy)
    is_announced = isinstance(record.action, Crash) and record.action.after is not None
    return is_announced or isinstance(record.action, CrashInStep)


def _describe_note(record: StepRecord) -> str:
    """Return an event's note, unless its row has that already."""
    is_in_caption = record.verb in (StepVerb.TICK, StepVerb.ADVANCE)
    if is_in_caption or record.mishap == "ignored":
        return ""
    if record.mishap == "lost" and record.pid:
        return f"of {record.pid}'s messages, {record.note}"
    return record.plain_note


def list_violations(steps: Sequence[DiagramStep]) -> Iterator[Facts]:
    for step in steps:
        for alarm in step.record.alarms:
            text = f"{VIOLATION_MARK} event {step.record.number} violates {alarm.format_account()}"
            yield Facts((), [line((make_visible(text), "bad"))])


# ---- the nodes


def list_changes(before: State, now: State) -> Iterator[Facts]:
    """Yield what has changed on the cards since `before`. Nodes that agree share a line."""
    changes = ((pid, tuple(_compare_cards(pid, before, now))) for pid in now.world.rules.pids)
    for phrases, pids in list_nodes_by_fact(changes).items():
        if phrases:
            yield Facts(line((node_list(pids), "name"), (" changed: ", "dim")), phrases)


def _compare_cards(pid: Pid, before: State, now: State) -> Iterator[Line]:
    new = node_view(pid, before, now)
    has_joined = pid not in before.world.nodes
    old = NodeView(pid, new.role, True, ()) if has_joined else node_view(pid, None, before)
    if new.up != old.up:
        yield line(("up", "good") if new.up else ("down", "bad"))
    if new.status and new.status != old.status:
        yield line(new.status)
    known = {row.name for row in old.rows}
    for row in new.rows:
        has_appeared = row.name not in known and not row.is_empty
        if has_appeared or row.was not in (None, row.whole):
            title = f"{row.title} from" if row.lists_supporters else row.title
            yield line((f"{title} ", "dim"), fit_value(row, MAX_VALUE_COLUMNS))
    kept = {row.name for row in new.rows}
    for row in old.rows:
        if row.name not in kept and not row.is_empty:
            yield line((f"no {row.title}", "dim"))


# ---- the network


def list_traffic(state: State, since: int) -> Iterator[Facts]:
    """Yield the messages in flight. Of many, only those sent after event `since` are listed."""
    flights = sorted(state.flights.values(), key=lambda flight: flight.order)
    listed = flights[-MAX_MESSAGES:]
    earlier = [flight for flight in listed if flight.step <= since]
    if len(_describe_sends(state.world, earlier)) > MAX_EARLIER_SENDS:
        listed = [flight for flight in listed if flight.step > since]
    phrases = _describe_sends(state.world, listed)
    if unlisted := len(flights) - len(listed):
        phrases.append(line((format_count(unlisted, "earlier message"), "dim")))
    if phrases:
        yield Facts(line(("in flight: ", "dim")), phrases)


def _describe_sends(world: World, flights: Sequence[InFlightMessage]) -> list[Line]:
    """Return "p1,p2 → a1,a2 Prepare 1" for the senders that have the same label and receivers."""
    labels = Labels(Payload.of(flight.envelope, world) for flight in flights)
    sends = []
    for label, alike in group_by(lambda each: _label_flight(world, labels, each), flights).items():
        links = Counter((flight.envelope.src, flight.envelope.dst) for flight in alike)
        for count, equally_used in group_by(links.__getitem__, links).items():
            times = f" ({count} times)" if count > 1 else ""
            sends += [line(f"{to} ", *label, (times, "dim")) for to in _name_routes(equally_used)]
    return sends


def _name_routes(links: Sequence[Link]) -> Iterator[str]:
    by_sender = group_by(lambda link: link[0], naturally(links))
    receivers = ((src, node_list(dst for _, dst in own)) for src, own in by_sender.items())
    for to, senders in list_nodes_by_fact(receivers).items():
        yield f"{node_list(senders)} → {to}"


def _label_flight(world: World, labels: Labels, flight: InFlightMessage) -> Line:
    envelope = flight.envelope
    label = labels[Payload.of(envelope, world)]
    remarks = [
        REPEATS.get(flight.made, flight.made),
        "held" if flight.held else "",
        "bad tag" if has_bad_tag(world, envelope) else "",
        "link cut" if (envelope.src, envelope.dst) in world.cuts else "",
        f"{envelope.dst} is down" if envelope.dst in world.down else "",
    ]
    remark = ", ".join(filter(None, remarks))
    return line(f"{label.name} {label.whole}".rstrip(), (f" ({remark})" if remark else "", "warn"))
