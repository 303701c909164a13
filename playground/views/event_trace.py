"""The event trace: a run as aligned lines, one for each event, each followed by its effects.

        2 p2 ← p1  m1 RequestVote term 1
             term 0 → 1; voted_for - → p1; sends m3 to p1: Vote…
    !   3    m3 from p2 to p1 is lost: Vote term 1 · granted

The columns are a mark for faults and violations, the event's number, and the node that acts.
A message is spelled out where it arrives or is lost. Where it is sent, its id and kind suffice if
that happens within the next few events.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from playground.core import Ask, Corrupt, Crash, Fire, Forge, Recover, SetClock, Tick
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.events import StepRecord, step_record
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    is_choice,
    is_fault,
)
from playground.session.verbs import INJECTING_VERBS, inflect
from playground.text.delta import change_label
from playground.text.property_names import quote_title
from playground.text.styled_text import Line, line, make_visible, plain_text, width
from playground.views.distinct_labels import DistinctLabels
from playground.views.narration import describe_action, describe_node_action
from playground.views.view import group_by, group_by_fact, has_bad_tag

FAULT_MARK = "!"
VIOLATION_MARK = "✗"

MAX_NODE_COLUMNS = 8
"""The widest that the column of nodes gets. A longer name shifts the rest of its own line."""

MAX_LISTED_IDS = 3
"""The most message ids that are listed; more are shown as a range if they are consecutive."""

LOOKAHEAD = 12
"""The most events between a send that omits a message's fields and the line that has them."""


class TraceRow(NamedTuple):
    """A row of the trace: its first columns, and facts between which the row may be broken."""

    margin: Line
    facts: Sequence[Line]


class EventTrace:
    """Formats the steps of a session. A message keeps its label throughout one trace."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._labels = DistinctLabels()
        self._node_columns = min(max(map(width, session.world.rules.pids)), MAX_NODE_COLUMNS)
        self._number_columns = 3

    @property
    def indent(self) -> int:
        """The column at which the descriptions of events begin."""
        return self._number_columns + self._node_columns + 3

    def format_steps(self, steps: range) -> Iterator[tuple[StepRecord, list[TraceRow]]]:
        """Yield the record and the rows of each of these steps of the current branch."""
        if not steps:
            return
        history = self._session.history
        self._number_columns = max(self._number_columns, len(str(history.step)))
        before = history.at(steps[0] - 1)
        for number, result in history.skim(steps[0], steps[-1]):
            step = step_record(before, history.action(number), result)
            later = range(number + 1, min(number + LOOKAHEAD + 1, steps.stop))
            upcoming = self._find_upcoming(later) if step.sent else set()
            yield step, [*self._format_step(step, before, result.state, upcoming)]
            before = result.state

    def _find_upcoming(self, steps: range) -> set[int]:
        """Return the keys of the messages that these steps spell out."""
        actions = map(self._session.history.action, steps)
        # After a crash within a step, the keys of the messages that it has not sent are used again.
        sure = takewhile(lambda action: not isinstance(action, CrashInStep), actions)
        return {action.key for action in sure if isinstance(action, MessageAction)}

    def _format_step(
        self, step: StepRecord, before: State, after: State, upcoming: set[int]
    ) -> Iterator[TraceRow]:
        actor, event = self._describe_event(step, before, after)
        facts = [event]
        if step.note:
            facts.append(line((make_visible(step.note), "warn" if _is_mishap(step) else "dim")))
        yield TraceRow(self._format_margin(actor, _choose_mark(step), str(step.n)), facts)
        for who, effects in self._list_effects(step, after, upcoming).items():
            yield TraceRow(self._format_margin("" if who == actor else who), effects)
        for what in step.outside:
            warning = line((f"{FAULT_MARK} outside the model: {make_visible(what)}", "warn"))
            yield TraceRow(self._format_margin(""), [warning])
        for caption, why in step.alarms:
            verdict = f"{VIOLATION_MARK} violates {quote_title(caption)}: {why}"
            alarm = line((make_visible(verdict), "bad"))
            yield TraceRow(self._format_margin(""), [alarm])

    def _format_margin(self, who: str, mark: str = " ", number: str = "") -> Line:
        tag = {FAULT_MARK: "warn", VIOLATION_MARK: "bad"}.get(mark, "dim" if number else "")
        name = make_visible(who)
        padding = " " * max(self._node_columns - width(name), 0)
        counter = f"{mark}{number:>{self._number_columns}}"
        return line((counter, tag), " ", (name, "name"), f"{padding} ")

    def _describe_event(self, step: StepRecord, before: State, after: State) -> tuple[str, Line]:
        """Return the node that acts, or "" for the network, and what happens."""
        match step.done:
            case MessageAction("deliver", key):
                flight = before.flights[key]
                label = self._label_message(flight, before)
                sender = line(("← ", "arrow"), (make_visible(flight.envelope.src), "name"))
                padding = " " * max(self._node_columns - width(flight.envelope.src), 0)
                origin = (f" ({flight.origin})" if flight.origin else "", "warn")
                cells = line(*sender, f"{padding} ", (f"{flight.name} ", "dim"), *label, origin)
                return flight.envelope.dst, cells
            case MessageAction() | EditInFlight() | Forge() | ReplayMessage():
                return "", self._describe_interference(step, before, after)
            case Fire(pid, timer) as fire:
                verb = "chooses " if is_choice(fire) else "timer "
                return pid, line(verb, *self._labels.format(timer.bare, after, pid, timer.path))
            case Ask(pid, Oracle(who) as report):
                return pid, line("detector: ", (make_visible(f"{report.label} {who}"), "strong"))
            case Ask(pid, first, then):
                requests = (self._labels.format(each) for each in (first, *then))
                return pid, line("request ", *_join_lines(requests, ", then "))
            case Tick():
                return "", line((f"round {after.ticks} begins", "strong"))
        done = step.done
        tag = "warn" if is_harmful(step) else ""
        if isinstance(done, CrashInStep | Crash | Recover | Corrupt):
            return done.pid, line((make_visible(describe_node_action(step)), tag))
        sentence = make_visible(describe_action(step)).removesuffix(".")
        return "", line((sentence[0].lower() + sentence[1:], tag))

    def _describe_interference(self, step: StepRecord, before: State, after: State) -> Line:
        """Describe an action on a message other than its delivery."""
        done = step.done
        link = make_visible(f"from {step.src} to {step.dst}")
        old = before.flights[done.key] if isinstance(done, MessageAction | EditInFlight) else None
        new = step.sent[-1] if step.sent else None
        if old is not None:  # first, so that an edit which its label omits is named
            self._label_message(old, before)
        if old is not None and step.action not in INJECTING_VERBS:
            words = f"{old.name} {link} {inflect(step.action).present}"
        elif old is not None:
            verb = "edited" if isinstance(done, EditInFlight) else "duplicated"
            words = f"{old.name} {link} is {verb}" + (f" as {new.name}" if new else "")
        else:
            origin = f"a {new.origin}" if new else "replayed"
            verb = "forged" if isinstance(done, Forge) else origin
            words = f"{new.name if new else 'a message'} {link} is {verb}"
        if new is not None:
            label = self._label_message(new, after)
        elif old is not None and not isinstance(done, EditInFlight):
            label = self._label_message(old, before)
        else:  # a partition has swallowed it at once
            assert step.what is not None
            label = self._labels.format(step.what)
        return line((f"{words}: ", "warn" if is_harmful(step) else ""), *label)

    def _label_message(self, flight: InFlightMessage, state: State) -> Line:
        envelope = flight.envelope
        label = self._labels.format(envelope.message, state, envelope.dst, envelope.path)
        return line(*label, (" (bad tag)" if has_bad_tag(state.world, envelope) else "", "warn"))

    def _list_effects(
        self, step: StepRecord, after: State, upcoming: set[int]
    ) -> dict[str, list[Line]]:
        """Return the changes, sent messages and outputs of a step, by the nodes that share them."""
        effects: dict[str, list[Line]] = defaultdict(list)
        changes = (
            (c.pid, f"{c.field} {change_label(c.old, c.new, brief=True)}") for c in step.changes
        )
        for who, change in group_by_fact(changes):
            effects[who].append(_style_change(make_visible(change)))
        if step.action not in INJECTING_VERBS:
            for pid, send in self._list_sends(step.sent, after, upcoming):
                effects[pid].append(send)
        outputs: dict[Pid, list[str]] = defaultdict(list)
        for pid, output in step.told:
            outputs[pid].append(plain_text(self._labels.format(output)))
        # Nodes share their outputs only as a whole, because the order matters.
        for who, labels in group_by_fact((pid, "\n".join(each)) for pid, each in outputs.items()):
            effects[who] += [line("outputs ", (label, "good")) for label in labels.split("\n")]
        return effects

    def _list_sends(
        self, sent: Sequence[InFlightMessage], after: State, upcoming: set[int]
    ) -> Iterator[tuple[Pid, Line]]:
        groups = group_by(lambda f: (f.envelope.src, self._label_message(f, after)), sent)
        for (src, whole), flights in groups.items():
            receivers = make_visible(",".join(flight.envelope.dst for flight in flights))
            ids = (_format_ids(flights), "dim")
            kind = type(flights[0].envelope.message).__name__
            label = whole
            if plain_text(whole) != kind and any(flight.key in upcoming for flight in flights):
                label = line((kind, whole[0][1]), ("…", "dim"))
            yield src, line("sends ", ids, f" to {receivers}: ", *label)


def is_harmful(step: StepRecord) -> bool:
    """Check whether a step is marked as a fault. So is a recovery that loses the disk, but not a
    clock that is set right.
    """
    match step.done:
        case Recover(_, amnesia):
            return amnesia
        case SetClock(_, rate, offset):
            return rate not in (None, 1) or bool(offset)
    return is_fault(step.done)


def _is_mishap(step: StepRecord) -> bool:
    """Check whether a step's note reports a crash, a loss or a message that is not handled."""
    return step.mishap not in (None, "ignored")


def _choose_mark(step: StepRecord) -> str:
    if step.alarms:
        return VIOLATION_MARK
    return FAULT_MARK if is_harmful(step) or step.outside or _is_mishap(step) else " "


def _style_change(change: str) -> Line:
    """Highlight the new value in "term 0 → 1", or the difference in "votes +{p1}"."""
    field, _, values = change.partition(" ")
    old, arrow, new = values.rpartition(" → ")
    return line(f"{field} ", (old + arrow, "dim"), (new, "now"))


def _format_ids(flights: Sequence[InFlightMessage]) -> str:
    first, last = flights[0], flights[-1]
    if MAX_LISTED_IDS < len(flights) == last.number - first.number + 1:
        return f"{first.name}…{last.name}"
    return ",".join(flight.name for flight in flights)


def _join_lines(lines: Iterable[Line], gap: str) -> Line:
    return tuple(cell for each in lines for cell in ((gap, ""), *each))[1:]
