"""One sentence that says what a delivery or a timer would do, in the words of the node's card.

The step is tried and discarded. Its effects become clauses, the most important first: the changes
of state, the sent messages, an output and a crash. To fit a line, the sentence first loses detail
and then whole clauses from its end.

In a `StepRecord`, `told` has the outputs, and `unheard` says that no handler took the message. A
card's row has changed if it has a previous value, `was`, and it `grew` if only an entry was added.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import Ask, CannotStep, Fire, NotEnabled
from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.events import StepRecord, step_record
from playground.session.schedule import why_not_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import MessageAction, advance
from playground.text.elision import elide, elide_line
from playground.text.layer_names import name_variable
from playground.text.property_names import quote_title
from playground.text.styled_text import Line, line, line_width, make_visible
from playground.values import Record, replace
from playground.views.event_text import event_text, is_refusal
from playground.views.grouping import group_by
from playground.views.node_rows import VariableRow, fit_value
from playground.views.node_view import NodeView, node_view
from playground.views.partitions import node_list

VALUE_COLUMNS = 28
"""The most columns that one value takes in a sentence."""


class Detail(NamedTuple):
    """How many changed fields a sentence names, and whether it gives the content of messages."""

    fields: int
    spelt: bool


DETAIL_LEVELS = (Detail(4, True), Detail(2, True), Detail(2, False), Detail(1, False))
"""The forms of a sentence, from long to short."""


class Clause(NamedTuple):
    """A part of a sentence. One that `is_list`, as in "set a and b", needs a comma after it."""

    cells: Line
    is_list: bool = False


class TriedStep(Record):
    """The outcome of a step that is tried and discarded.

    step      its record, or None if it cannot be taken or previewed
    obstacle  why there is no record, as a sentence
    caveat    why the step would be out of order, or ""
    """

    pid: Pid
    before: State
    after: State
    step: StepRecord | None = None
    obstacle: str = ""
    caveat: str = ""


def try_delivery(session: Session, state: State, key: int) -> TriedStep:
    """Try to deliver a message that is in flight in `state`."""
    flight = state.flights[key]
    pid = flight.envelope.dst
    if flight.held:
        obstacle = "It is held, and cannot arrive until released."
        return TriedStep(pid, state, state, obstacle=obstacle)
    if instead := session.protocol.no_preview(state.world, flight.envelope):
        return TriedStep(pid, state, state, obstacle=f"{pid} runs a program: {instead[-1]}.")
    why = str(why_not_deliverable(state, flight) or "")
    return _try_action(session, state, pid, MessageAction("deliver", key), why)


def try_at_node(session: Session, state: State, action: Fire | Ask) -> TriedStep:
    """Try to fire a timer that is set in `state`, or to give a node an input."""
    if session.protocol.hosts_program(state.world, action.pid):
        obstacle = f"{action.pid} runs a program: to see what it does, run the event and undo."
        return TriedStep(action.pid, state, state, obstacle=obstacle)
    return _try_action(session, state, action.pid, action, "")


def _try_action(
    session: Session, state: State, pid: Pid, action: MessageAction | Fire | Ask, why: str
) -> TriedStep:
    try:
        result = advance(state, action, session.monitor)
    except NotEnabled as error:
        waits = f"It cannot arrive: {why or error}. It stays in flight."
        obstacle = f"It cannot fire: {error}." if isinstance(action, Fire) else waits
        return TriedStep(pid, state, state, obstacle=obstacle)
    except CannotStep as error:
        return TriedStep(pid, state, state, obstacle=f"It would fail: {error}")
    return TriedStep(pid, state, result.state, step_record(state, action, result), caveat=why)


def describe_effect(session: Session, state: State, key: int, columns: int) -> Line:
    """Say within `columns` what delivering a message would do, and what it would violate."""
    return describe_trial(try_delivery(session, state, key), columns)


def describe_trial(trial: TriedStep, columns: int) -> Line:
    """Return the most detailed sentence that fits. A violation is the last thing to be cut."""
    if trial.step is None:
        return elide_line(line((make_visible(trial.obstacle), "warn")), columns)
    alarm = _describe_alarm(trial.step, trial.caveat)
    room = columns - line_width(alarm)
    subject = line((trial.pid, "name"), " would ")
    view = node_view(trial.pid, trial.before, trial.after)
    for detail in DETAIL_LEVELS:
        clauses = _list_clauses(trial, trial.step, view, detail)
        sentence = line(*subject, *_join_clauses(clauses), ".")
        if line_width(sentence) <= room:
            return sentence + alarm
    for count in range(len(clauses) - 1, 0, -1):  # half a clause could say something false
        sentence = line(*subject, *_join_clauses(clauses[:count]), (" …", "dim"))
        if line_width(sentence) <= room:
            return sentence + alarm
    if alarm:
        [(text, tag)] = alarm
        return elide_line(line((text.lstrip(), tag)), columns)
    return elide_line(sentence, columns)


def _describe_alarm(step: StepRecord, caveat: str) -> Line:
    if step.alarms:
        caption, _ = step.alarms[0]
        return line((f" ✗ Violates {make_visible(quote_title(caption))}.", "bad"))
    if caveat:
        return line((" It would overtake an earlier message.", "warn"))
    return line((" This breaks an assumption.", "warn")) if step.outside else ()


def _list_clauses(
    trial: TriedStep, step: StepRecord, view: NodeView, detail: Detail
) -> list[Clause]:
    if step.rejected:
        return [Clause(line(("reject it", "refusal"), f": {make_visible(step.detail)}"))]
    if step.discarded:
        return [Clause(line(("discard it", "refusal"), ": its handler fails"))]
    clauses = _describe_changes(trial, view, detail.fields)
    clauses += map(Clause, _describe_sends(step, detail.spelt))
    if step.told:
        _, output = step.told[0]
        clauses.append(Clause(line("report ", (event_text(output), "good"))))
    if trial.pid in trial.after.world.down - trial.before.world.down:
        clauses.append(Clause(line(("crash", "bad"))))
    if clauses:
        return clauses
    if step.changes:  # of variables that the card does not show
        hidden = name_variable(trial.after.world.nodes[trial.pid], step.changes[0].field)
        return [Clause(line(f"update {make_visible(hidden)}"))]
    if step.note and not step.unheard:  # a program's own account of the step
        return [Clause(line("act: ", make_visible(step.note)))]
    return [Clause(line(_describe_timers(trial, step)))]


def _describe_changes(trial: TriedStep, view: NodeView, most: int) -> list[Clause]:
    """Name the changes that the card shows.

    Of the fields, at most `most` are named. Those that grew come first, as in "add p2 to votes",
    and the others share one clause, as in "set term to 2 and leader to p1".
    """
    if not view.up:  # the crash has reset its card
        return []
    clauses = []
    was = node_view(trial.pid, None, trial.before) if view.status_changed else view
    if becomes := _describe_status(was.status, view.status):
        clauses.append(Clause(becomes))
    node = trial.after.world.nodes[trial.pid]
    rows = (row for row in view.rows if row.was is not None)
    changed = [replace(row, name=name_variable(node, row.name)) for row in rows]
    grown = [row for row in changed[:most] if row.grew]
    clauses += map(_describe_addition, grown)
    others = [row for row in changed if row not in grown]
    if others and len(grown) < most:
        clauses.append(_describe_settings(others, most - len(grown)))
    return clauses


def _describe_addition(row: VariableRow) -> Clause:
    assert row.listing and row.entry
    index, _ = row.entry
    entry = elide(make_visible(row.listing.items[index]), VALUE_COLUMNS)
    return Clause(line("add ", (entry, "strong"), f" to {row.name}"))


def _describe_settings(rows: Sequence[VariableRow], most: int) -> Clause:
    settings = [_describe_setting(row) for row in rows[:most]]
    if len(rows) > most:
        settings[-1] += line((" etc.", "dim"))
    cells = line("set ", *_join_clauses([*map(Clause, settings)]))
    return Clause(cells, is_list=len(settings) > 1)


def _describe_status(old: str, new: str) -> Line:
    """Say "become candidate · term 2" for a new role, and "move on to term 2" within a role."""
    was = old.split(SEPARATOR)
    now = new.split(SEPARATOR)
    if not new or was == now:
        return ()
    if was[0] != now[0]:
        return line("become ", (new, "strong"))
    fresh = SEPARATOR.join(part for part in now if part not in was)
    return line("move on to ", (fresh, "strong")) if fresh else ()


def _describe_setting(row: VariableRow) -> Line:
    value = fit_value(row, VALUE_COLUMNS)
    return line(f"{row.name} to ", (value, "strong"))


def _describe_sends(step: StepRecord, spelt: bool) -> Iterator[Line]:
    sent = (flight.envelope for flight in step.sent)
    for kind, envelopes in group_by(lambda each: type(each.message), sent).items():
        first = envelopes[0].message
        alike = all(each.message == first for each in envelopes)
        text = event_text(first) if spelt and alike else kind.__name__
        receivers = node_list(dict.fromkeys(each.dst for each in envelopes))
        verb = line(("refuse", "refusal"), " with ") if is_refusal(first) else line("send ")
        yield line(*verb, (text, "strong"), f" to {receivers}")


def _describe_timers(trial: TriedStep, step: StepRecord) -> str:
    """Describe a step that leaves no trace on the card but, perhaps, in the timers."""
    old, new = trial.before, trial.after
    if isinstance(step.done, Fire):
        is_set_again = (trial.pid, step.done.timer) in new.world.timers
        return "only set the timer again" if is_set_again else "change nothing"
    if old.world.timers != new.world.timers or old.clock.running != new.clock.running:
        return "only update its timers"
    return "ignore it" if step.unheard else "change nothing"


def _join_clauses(clauses: Sequence[Clause]) -> Line:
    """Join one or more clauses as in "a, b and c"."""
    *earlier, last = clauses
    if not earlier:
        return last.cells
    cells = earlier[0].cells
    for clause in earlier[1:]:
        cells += line(", ", *clause.cells)
    conjunction = ", and " if any(clause.is_list for clause in earlier) else " and "
    return cells + line(conjunction, *last.cells)
