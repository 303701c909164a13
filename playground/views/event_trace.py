"""The event trace: a run as aligned lines, one for each event, each followed by its effects.

        2 p2 ← p1  m1 RequestVote term 1
             term 0 → 1; voted_for - → p1; sends m3 to p1: Vote…
    !   3    m3 from p2 to p1 is lost: Vote term 1 · granted

The columns are a mark for faults and violations, the event's number, and the node that acts.
A message is spelled out where it arrives or is lost. Where it is sent, its id and kind suffice if
that happens within the next few events.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple, assert_never

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Elapse,
    Fire,
    Forge,
    Heal,
    Recover,
    SetClock,
    Tick,
)
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.reasons import list_reasons
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.step_record import StepRecord
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    is_choice,
    is_fault,
)
from playground.session.verbs import INJECTING_VERBS, StepVerb, inflect
from playground.text.delta import change_label
from playground.text.styled_text import (
    Cell,
    Line,
    line,
    line_width,
    make_visible,
    plain_text,
    width,
)
from playground.views.distinct_labels import DistinctLabels
from playground.views.grouping import group_by, group_by_fact
from playground.views.narration import describe_node_action, phrase_action
from playground.views.queue_rows import has_bad_tag

FAULT_MARK = "!"
VIOLATION_MARK = "✗"

MIN_NUMBER_COLUMNS = 3
"""The least width of event numbers, so that lines stay aligned while a short run grows."""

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
    """Formats the steps of a session. A message keeps its label throughout one trace.

    A step's first reason is added to its own row or the next, if that stays within `columns`. At
    the end of a round, the first reason of each node with an output has a row of its own.
    """

    def __init__(self, session: Session, columns: int = 0) -> None:
        self._session = session
        self._columns = columns
        self._labels = DistinctLabels()
        self._node_columns = min(max(map(width, session.world.rules.pids)), MAX_NODE_COLUMNS)
        self._number_columns = MIN_NUMBER_COLUMNS

    @property
    def indent(self) -> int:
        """The column at which the descriptions of events begin."""
        return line_width(self._format_margin(""))

    def format_steps(self, steps: range) -> Iterator[tuple[StepRecord, list[TraceRow]]]:
        """Yield the record and the rows of each of these steps of the current branch."""
        self._number_columns = max(self._number_columns, len(str(self._session.history.step)))
        for before, record, after in self._session.retrace(steps):
            later = range(record.number + 1, min(record.number + LOOKAHEAD + 1, steps.stop))
            upcoming = self._find_upcoming(later) if record.sent else set()
            rows = [*self._format_step(record, before, after, upcoming)]
            if record.pid:
                self._add_reason(rows, record, before)
            yield record, rows

    def _add_reason(self, rows: list[TraceRow], record: StepRecord, before: State) -> None:
        for reason in list_reasons(before, record.action)[:1]:
            for index, (margin, facts) in enumerate(rows[:2]):
                used = line_width(margin) + sum(line_width(fact) + len("; ") for fact in facts)
                if used + width(reason.text) <= self._columns:
                    rows[index] = TraceRow(margin, [*facts, line(reason.text)])
                    return

    def _format_round_reasons(self, record: StepRecord, before: State) -> Iterator[TraceRow]:
        reasons = group_by(lambda each: each.pid, list_reasons(before, record.action))
        deciders = dict.fromkeys(pid for pid, _ in record.outputs if pid in reasons)
        for who, text in group_by_fact((pid, reasons[pid][0].text) for pid in deciders):
            margin = self._format_margin(who)
            if line_width(margin) + width(text) <= self._columns:
                yield TraceRow(margin, [line(text)])

    def _find_upcoming(self, steps: range) -> set[int]:
        """Return the keys of the messages that these steps spell out."""
        actions = map(self._session.history.action, steps)
        # After a crash within a step, the keys of the messages that it has not sent are used again.
        sure = takewhile(lambda action: not isinstance(action, CrashInStep), actions)
        return {action.key for action in sure if isinstance(action, MessageAction)}

    def _format_step(
        self, record: StepRecord, before: State, after: State, upcoming: set[int]
    ) -> Iterator[TraceRow]:
        """Yield a step's own row, and then those of its effects and violations.

        `upcoming` has the keys of the messages that one of the next rows spells out.
        """
        actor, event = self._describe_event(record, before, after)
        facts = [event]
        if record.note:
            facts.append(line((make_visible(record.note), "warn" if _is_mishap(record) else "dim")))
        yield TraceRow(self._format_margin(actor, _choose_mark(record), str(record.number)), facts)
        for who, effects in self._list_effects(record, after, upcoming).items():
            yield TraceRow(self._format_margin("" if who == actor else who), effects)
        if record.verb is StepVerb.TICK and record.outputs:
            yield from self._format_round_reasons(record, before)
        for what in record.outside:
            warning = line((f"{FAULT_MARK} outside the model: {make_visible(what)}", "warn"))
            yield TraceRow(self._format_margin(""), [warning])
        for violation in record.alarms:
            verdict = f"{VIOLATION_MARK} violates {violation.format_account()}"
            alarm = line((make_visible(verdict), "bad"))
            yield TraceRow(self._format_margin(""), [alarm])

    def _format_margin(self, who: str, mark: Cell = (" ", ""), number: str = "") -> Line:
        """Return the columns before a row's facts. The number has the colour of the `mark`."""
        sign, tag = mark
        name = make_visible(who)
        padding = " " * max(self._node_columns - width(name), 0)
        counter = f"{sign}{number:>{self._number_columns}}"
        return line((counter, tag), " ", (name, "name"), f"{padding} ")

    def _describe_event(self, record: StepRecord, before: State, after: State) -> tuple[str, Line]:
        """Return the node that acts, or "" for the network, and what happens."""
        tag = "warn" if is_harmful(record) else ""
        match record.action:
            case MessageAction("deliver", key):
                flight = before.flights[key]
                return flight.envelope.dst, self._describe_delivery(flight, before)
            case MessageAction(_, key) | EditInFlight(key):
                original = before.flights[key]
                words, label = self._describe_interference(record, original, before, after)
                return "", line((f"{words}: ", tag), *label)
            case Forge() | ReplayMessage():
                words, label = self._describe_injection(record, after)
                return "", line((f"{words}: ", tag), *label)
            case Fire(pid, timer) as fire:
                verb = "chooses " if is_choice(fire) else "timer "
                return pid, line(verb, *self._labels.format(timer.bare, after, pid, timer.path))
            case Ask(pid, Oracle(who) as report):
                return pid, line("detector: ", (make_visible(f"{report.label} {who}"), "strong"))
            case Ask(pid, first, then):
                requests = (self._labels.format(each) for each in (first, *then))
                return pid, line("request ", *_join_lines(requests, ", then "))
            case CrashInStep(pid) | Crash(pid) | Recover(pid) | Corrupt(pid):
                return pid, line((make_visible(describe_node_action(record)), tag))
            case Tick():
                return "", line((f"round {after.ticks} begins", "strong"))
            case Cut() | Heal() | Elapse() | SetClock():
                phrase = make_visible(phrase_action(record))
                return "", line((phrase[0].lower() + phrase[1:], tag))
            case _:
                assert_never(record.action)

    def _describe_delivery(self, flight: InFlightMessage, before: State) -> Line:
        src = flight.envelope.src
        padding = " " * max(self._node_columns - width(src), 0)
        return line(
            ("← ", "arrow"),
            (make_visible(src), "name"),
            f"{padding} ",
            (f"{flight.name} ", "dim"),
            *self._label_message(flight, before),
            (f" ({flight.origin})" if flight.origin else "", "warn"),
        )

    def _describe_interference(
        self, record: StepRecord, original: InFlightMessage, before: State, after: State
    ) -> tuple[str, Line]:
        """Say what happens to a message in flight, other than its delivery, and give a label."""
        # The original is labelled first, so that an edit which its label omits is named.
        label = self._label_message(original, before)
        words = f"{original.name} {_describe_link(record)} is {inflect(record.verb).label}"
        if record.verb in INJECTING_VERBS and record.sent:
            words += f" as {record.sent[-1].name}"
        if record.sent or record.verb is StepVerb.EDIT:  # show the duplicate or the edited message
            label = self._label_injected(record, after)
        return words, label

    def _describe_injection(self, record: StepRecord, after: State) -> tuple[str, Line]:
        """Say that a message is forged or replayed, and give its label."""
        name = "a message"
        how = inflect(record.verb).label
        if record.sent:
            name = record.sent[-1].name
            if record.verb is StepVerb.REPLAY:
                how = f"a {record.sent[-1].origin}"
        return f"{name} {_describe_link(record)} is {how}", self._label_injected(record, after)

    def _label_injected(self, record: StepRecord, after: State) -> Line:
        """Label the message that a step has made, even if a partition has swallowed it at once."""
        if record.sent:
            return self._label_message(record.sent[-1], after)
        assert record.event is not None
        return self._labels.format(record.event)

    def _label_message(self, flight: InFlightMessage, state: State) -> Line:
        envelope = flight.envelope
        label = self._labels.format(envelope.message, state, envelope.dst, envelope.path)
        return line(*label, (" (bad tag)" if has_bad_tag(state.world, envelope) else "", "warn"))

    def _list_effects(
        self, record: StepRecord, after: State, upcoming: set[int]
    ) -> dict[str, list[Line]]:
        """Return the changes, sent messages and outputs of a step, by the nodes that share them."""
        effects: dict[str, list[Line]] = defaultdict(list)
        changes = (
            (c.pid, (c.field, change_label(c.old, c.new, brief=True))) for c in record.changes
        )
        for who, (field, change) in group_by_fact(changes):
            effects[who].append(_style_change(make_visible(field), make_visible(change)))
        if record.verb not in INJECTING_VERBS:
            for pid, send in self._list_sends(record.sent, after, upcoming):
                effects[pid].append(send)
        outputs: dict[Pid, list[str]] = defaultdict(list)
        for pid, output in record.outputs:
            outputs[pid].append(plain_text(self._labels.format(output)))
        # Nodes share their outputs only as a whole, because the order matters.
        for who, labels in group_by_fact((pid, tuple(each)) for pid, each in outputs.items()):
            effects[who] += [line("outputs ", (label, "good")) for label in labels]
        return effects

    def _list_sends(
        self, sent: Sequence[InFlightMessage], after: State, upcoming: set[int]
    ) -> Iterator[tuple[Pid, Line]]:
        """Yield one fact for each broadcast. If one of its messages is `upcoming`, a later row has
        the content, and this one only the kind.
        """
        groups = group_by(lambda f: (f.envelope.src, self._label_message(f, after)), sent)
        for (src, whole), flights in groups.items():
            receivers = make_visible(",".join(flight.envelope.dst for flight in flights))
            ids = (_format_ids(flights), "dim")
            kind = type(flights[0].envelope.message).__name__
            label = whole
            if plain_text(whole) != kind and any(flight.key in upcoming for flight in flights):
                _, tag = whole[0]
                label = line((kind, tag), ("…", "dim"))
            yield src, line("sends ", ids, f" to {receivers}: ", *label)


def is_harmful(record: StepRecord) -> bool:
    """Check whether a step gets the mark of a fault.

    Faults do, except a clock that is set right. So does a recovery, if it loses the disk.
    """
    match record.action:
        case Recover(_, amnesia):
            return amnesia
        case SetClock(_, rate, offset):
            return rate not in (None, 1) or bool(offset)
    return is_fault(record.action)


def _is_mishap(record: StepRecord) -> bool:
    """Check whether a step's note reports a crash, a loss or a message that is not handled."""
    return record.mishap not in (None, "ignored")


def _choose_mark(record: StepRecord) -> Cell:
    if record.alarms:
        return VIOLATION_MARK, "bad"
    if is_harmful(record) or record.outside or _is_mishap(record):
        return FAULT_MARK, "warn"
    return " ", "dim"


def _describe_link(record: StepRecord) -> str:
    return make_visible(f"from {record.src} to {record.dst}")


def _style_change(field: str, change: str) -> Line:
    """Highlight what follows a change's last arrow, as in "0 → 1", or all of "+{p1}".

    A change may nest others, as in "p1:put (tries 1 → 2)". The arrow decides only the colours.
    """
    old, arrow, new = change.rpartition(" → ")
    return line(f"{field} ", (old + arrow, "dim"), (new, "now"))


def _format_ids(flights: Sequence[InFlightMessage]) -> str:
    first = flights[0]
    last = flights[-1]
    are_consecutive = len(flights) == last.number - first.number + 1
    if are_consecutive and len(flights) > MAX_LISTED_IDS:
        return f"{first.name}…{last.name}"
    return ",".join(flight.name for flight in flights)


def _join_lines(lines: Iterable[Line], gap: str) -> Line:
    return tuple(cell for each in lines for cell in ((gap, ""), *each))[1:]
