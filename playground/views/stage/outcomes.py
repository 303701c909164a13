"""The outcome of a step in a few words: what its nodes output, or else sent, or else changed."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from playground.protocol import Decision, Event, Pid
from playground.session.events import StepRecord
from playground.text.english import join_words
from playground.text.styled_text import Line, line, make_visible
from playground.values import naturally
from playground.views.event_text import event_text, is_refusal
from playground.views.grouping import group_by, list_nodes_by_fact
from playground.views.partitions import node_list
from playground.views.violation import Violation

OUTPUT_VERBS = frozenset({"Committed", "Decided", "Delivered", "Executed", "Installed", "Voted"})
"""The names of outputs that can follow the name of their node as a verb."""

MAX_CLAUSES = 2
"""The most clauses that a sentence spells out."""

MAX_VARIABLES = 3
"""The most changed variables that are named."""


class Clause(NamedTuple):
    """What some nodes did: "p1,p2" and "decided abort"."""

    nodes: str
    cells: Line


def describe_outcome(step: StepRecord, violation: Violation | None, brief: bool) -> Line:
    """Say "p1 decided A and p2 decided B", or "decided A" of the step's own node; () for nothing.

    If `brief`, sent messages have only their names.
    """
    clauses = _list_outputs(step, violation) or _list_sends(step, brief) or _list_changes(step)
    subject = step.pid
    cells: Line = ()
    for clause in clauses[:MAX_CLAUSES]:
        if cells:
            cells += line(" and ")
        if clause.nodes != subject:
            cells += line((clause.nodes, "name"), " ")
        cells += clause.cells
        subject = clause.nodes
    omitted = len(clauses) - MAX_CLAUSES
    return cells + line((f" (+{omitted} more)", "dim")) if omitted > 0 else cells


def _list_outputs(step: StepRecord, violation: Violation | None) -> list[Clause]:
    """List the outputs: wrong ones first, and then decisions."""
    wrong = [(pid, record.output) for pid, record in violation.results] if violation else []

    def rank(told: tuple[Pid, Event]) -> tuple[bool, bool]:
        _, output = told
        return told not in wrong, not isinstance(output, Decision)

    alike = list_nodes_by_fact(sorted(step.told, key=rank))
    return [Clause(_name_nodes(pids), _describe_output(output)) for output, pids in alike.items()]


def _describe_output(output: Event) -> Line:
    name = type(output).__name__
    text = event_text(output)
    if name in OUTPUT_VERBS and text.startswith(name):
        return line(name.lower(), (text.removeprefix(name), "strong"))
    return line("reported ", (text, "strong"))


def _list_sends(step: StepRecord, brief: bool) -> list[Clause]:
    """List the kinds of message that were sent. The content is named if all of a kind are equal."""
    clauses = []
    envelopes = (flight.envelope for flight in step.sent)
    for kind, group in group_by(lambda each: type(each.message), envelopes).items():
        first = group[0].message
        is_spelt = not brief and all(each.message == first for each in group)
        text = event_text(first) if is_spelt else kind.__name__
        senders = _name_nodes(each.src for each in group)
        receivers = _name_nodes(each.dst for each in group)
        is_reply = receivers == step.src
        refuses = is_reply and is_refusal(first)
        verb = line(("refused", "refusal"), " with ") if refuses else line("sent ")
        to = "" if is_reply else f" to {receivers}"
        clauses.append(Clause(senders, line(*verb, (text, "strong"), to)))
    return clauses


def _list_changes(step: StepRecord) -> list[Clause]:
    """List the changed variables, for all nodes at once that changed the same ones."""
    changes = group_by(lambda change: change.pid, step.changes)

    def name_variables(pid: Pid) -> str:
        names = dict.fromkeys(change.field.rpartition(".")[2] for change in changes[pid])
        if len(names) > MAX_VARIABLES:
            return f"{len(changes[pid])} variables"
        return make_visible(join_words(name.strip("_").replace("_", " ") for name in names))

    alike = group_by(name_variables, changes)
    return [Clause(_name_nodes(pids), line(f"updated {names}")) for names, pids in alike.items()]


def _name_nodes(pids: Iterable[Pid]) -> str:
    return node_list(naturally({*pids}))
