"""Says what a known bug is, and what it makes a node do at the decisive event.

That is the `step` at which the correct code avoids the failure (see `known_bug`). Its two results,
`wrong` with the bug and `right` without it, are compared.
"""

import re
from collections.abc import Iterator

from playground.protocol import Event, Pid
from playground.protocol.events import Emit, Send
from playground.session.transitions import Transition
from playground.views.node_view import node_view
from playground.why.known_bug import Decisive
from playground.why.phrases import name_nodes
from playground.why.run import RecordedStep
from playground.why.summary.events import describe_event, find_subject, name_apart, name_in_full
from playground.why.summary.point import Point, make_point

SENTENCE_BREAK = re.compile(r"(?<=[\w)\"]{2}\.) (?=[A-Z])")
"""The space between two sentences. An initial, as in "M. Fischer", ends none."""

Difference = tuple[Pid, str]
"""A node, and what it does differently."""

Effects = dict[tuple[Pid, Event], set[Pid]]
"""What each node sends or outputs, with the receivers. An output has none."""


def describe_bug(bug: Decisive, doc: str, step: RecordedStep | None) -> Point:
    """Quote the first two sentences of the bug's docstring, or else the first."""
    sentences = SENTENCE_BREAK.split(" ".join(doc.replace("`", "").split()))
    # The quotation follows a colon, so an ordinary first word loses its capital. A name such as S1
    # keeps it.
    if re.match(r"(A|[A-Z][a-z]+)\b", sentences[0]):
        sentences[0] = sentences[0][0].lower() + sentences[0][1:]
    clauses = [" ".join(sentences[:2]), sentences[0]] if doc else []
    heading = "The change" if bug.is_change else "The bug"
    return make_point(heading, clauses, [step.number] if step else [])


def describe_decision(bug: Decisive, step: RecordedStep) -> Point:
    """Say what the decisive event does with the bug, and not with the correct code."""
    event = describe_event(step)
    code = "original" if bug.is_change else "correct"
    differences = _list_differences(*bug.results, code) if bug.results else ()
    subject = find_subject(step)
    clauses = [
        f"{event} and {predicate}" if pid == subject else f"{event}; {pid} {predicate}"
        for pid, predicate in differences
    ]
    clauses.append(f"{event}, where the {code} code acts differently")
    return make_point("The decisive event", clauses, [step.number])


def _list_differences(wrong: Transition, right: Transition, code: str) -> Iterator[Difference]:
    """Yield differences, the most visible first: what is done, left undone, and stored.

    `code` is the adjective for the code without the bug.
    """
    with_bug = _list_effects(wrong)
    without_bug = _list_effects(right)
    extra = _subtract(with_bug, without_bug)
    missing = _subtract(without_bug, with_bug)
    for (pid, event), receivers in extra.items():
        verb = "sends" if receivers else "outputs"
        replaced = _find_same_kind(missing, pid, event)
        # It replaces another message or output, unless the correct code has it too, for other
        # receivers.
        if replaced is not None and (pid, event) not in without_bug:
            what = name_apart(event, [replaced])
            instead = name_apart(replaced, [event])
            if what != instead:  # their labels may hide the difference
                yield pid, f"{verb} {what} instead of {instead}"
        else:
            what = _name_effect(event, receivers, without_bug)
            yield pid, f"{verb} {what}, unlike the {code} code"
    for (pid, event), receivers in missing.items():
        if _find_same_kind(extra, pid, event) is None:
            verb = "send" if receivers else "output"
            yield pid, f"fails to {verb} {_name_effect(event, receivers, with_bug)}"
    yield from _list_changed_rows(wrong, right)


def _find_same_kind(effects: Effects, pid: Pid, event: Event) -> Event | None:
    """Return the node's first effect of the same class as `event`."""
    return next(
        (other for node, other in effects if node == pid and type(other) is type(event)), None
    )


def _name_effect(event: Event, receivers: set[Pid], others: Effects) -> str:
    """Name an output in full, and a message by what tells it from the `others`."""
    if receivers:
        return f"{name_apart(event, [other for _, other in others])} to {name_nodes(receivers)}"
    return name_in_full(event)


def _list_changed_rows(wrong: Transition, right: Transition) -> Iterator[Difference]:
    """Yield the differences in the nodes' state, by the rows of the cards that a diagram shows."""
    for pid, node in wrong.state.world.nodes.items():
        if node == right.state.world.nodes.get(pid):
            continue
        for row in node_view(pid, right.state, wrong.state).rows:
            if row.was is not None and row.was != row.now:
                now = _spell_out(row.now)
                was = _spell_out(row.was)
                yield pid, f"then has “{row.name}: {now}” instead of “{was}”"


def _spell_out(cell: str) -> str:
    """Typeset a card's cell for a sentence, where a lone dash would read as punctuation."""
    return "none" if cell == "-" else cell


def _list_effects(result: Transition) -> Effects:
    """Return the outputs of a step, and then its messages to other nodes."""
    outputs: Effects = {}
    messages: Effects = {}
    for handled in result.step.node_steps:
        for effect in handled.effects:
            if isinstance(effect, Emit):
                outputs[handled.pid, effect.output] = set()
            elif isinstance(effect, Send) and effect.to != handled.pid:
                messages.setdefault((handled.pid, effect.message), set()).add(effect.to)
    return outputs | messages


def _subtract(effects: Effects, others: Effects) -> Effects:
    """Return the effects that `others` lack, each with the receivers that they lack."""
    return {
        key: receivers - others.get(key, set())
        for key, receivers in effects.items()
        if key not in others or receivers - others[key]
    }
