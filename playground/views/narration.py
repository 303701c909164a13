"""Describes a step in full sentences, for line-by-line output and screen readers.

No meaning depends on a symbol: what the notation prints as `-` or `{}` is spelled out here.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import assert_never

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
from playground.core.network import Link
from playground.protocol import Event as ProtocolEvent
from playground.protocol.detector import Accuse, Appoint, Clear
from playground.session.events import StepRecord, VariableChange, partition_sides
from playground.session.state import InFlightMessage
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    is_choice,
)
from playground.text.commands import CorruptCommand
from playground.text.english import capitalise, format_count, join_words
from playground.text.grammar import parse
from playground.text.signatures import format_abridged
from playground.values import text
from playground.views.view import group_by

MESSAGE_VERBS = {"drop": "is lost", "hold": "is held", "release": "is released"}


def narrate(step: StepRecord) -> str:
    """Describe a step's action and its effects."""
    sentences = [describe_action(step), *_describe_notes(step)]
    sentences += [f"{c.pid}: {c.field} {_describe_change(c)}." for c in step.changes]
    sentences += _describe_sends(step.sent) if not isinstance(step.done, _INJECTING_ACTIONS) else []
    sentences += [f"{pid} outputs {_describe_event(output)}." for pid, output in step.told]
    sentences += [f"This is outside the model: {what}." for what in step.outside]
    sentences += [f"Property {name} is violated: {why}." for name, why in step.broken]
    return " ".join(sentences)


MAX_VALUE_LENGTH = 80
"""The length above which a cleared variable's old value is omitted."""


def _describe_change(c: VariableChange) -> str:
    if c.news:
        return c.news
    if len(c.was) > MAX_VALUE_LENGTH and c.now in _EMPTY_VALUE_WORDS:
        return f"is now {spell_out(c.now)}"
    return f"was {spell_out(c.was)}, is now {spell_out(c.now)}"


_INJECTING_ACTIONS = (Forge, EditInFlight, ReplayMessage)
"""Actions whose description already names the message that they send."""


def _describe_notes(step: StepRecord) -> Iterable[str]:
    if step.note:
        yield "It is ignored." if step.mishap == "ignored" else f"{capitalise(step.note)}."
    elif step.action == "deliver" and not (step.changes or step.sent or step.told):
        yield "Nothing changes."


def describe_action(step: StepRecord) -> str:
    """Describe the action of a step, without its effects, in one sentence."""
    what = _describe_event(step.what) if step.what else ""
    link = f"from {step.src} to {step.dst}"
    match step.done:
        case MessageAction("deliver"):
            return f"{step.dst} receives {step.id} from {step.src}: {what}."
        case MessageAction("duplicate"):
            return f"The message {link} is duplicated as {step.id}: {what}."
        case MessageAction(verb):
            return f"Message {step.id} {link} {MESSAGE_VERBS[verb]}: {what}."
        case EditInFlight():
            return f"The message {link} is edited and becomes {step.id}: {what}."
        case Forge():
            return f"Message {step.id} {link} is forged: {what}."
        case ReplayMessage():
            return f"An earlier message is replayed as {step.id} {link}: {what}."
        case Fire(pid) as fire:
            return f"{pid} chooses {what}." if is_choice(fire) else f"{pid}'s timer {what} fires."
        case Ask(pid, Accuse(who)):
            return f"You make {pid} suspect {who}."
        case Ask(pid, Clear(who)):
            return f"You make {pid} trust {who}."
        case Ask(pid, Appoint(who)):
            return f"You make {pid} follow {who}."
        case Ask(pid, first, then):
            requests = ", then ".join(map(_describe_event, (first, *then)))
            return f"{pid} receives the request {requests}."
        case CrashInStep() | Crash() | Recover() | Corrupt() as done:
            return f"{done.pid} {describe_node_action(done, step.command)}."
        case Cut(links):
            return f"The network is partitioned: {_describe_partition(links)}."
        case Heal(links):
            healed = "; ".join(f"{src} reaches {dst}" for src, dst in sorted(links or ()))
            return f"The network is healed: {healed}." if healed else "The network is healed."
        case Tick():
            return "The round ends and the next one begins."
        case Elapse(by):
            return f"Time advances by {text(by)}."
        case SetClock(pid):
            return f"The clock of {pid} {join_words(_describe_clock(step.done))}."
    assert_never(step.done)


def describe_node_action(action: CrashInStep | Crash | Recover | Corrupt, command: str) -> str:
    """Say what happens to a node, without naming it. `command` is the action in the notation."""
    match action:
        case CrashInStep(_, after):
            return f"crashes after {format_count(after, 'effect')} of that step"
        case Crash(_, int(after)):
            return f"will crash after {format_count(after, 'effect')} of its next step"
        case Crash():
            return "crashes"
        case Recover(_, amnesia):
            return "recovers with an empty disk" if amnesia else "recovers"
        case Corrupt():
            typed = parse(command)
            assert isinstance(typed, CorruptCommand)
            follows = f", with the strategy {typed.strategy}" if typed.strategy else ""
            if typed.to:
                follows = f" and stops sending to {', '.join(typed.to)}"
            return f"becomes Byzantine{follows}"
    assert_never(action)


def _describe_clock(clock: SetClock) -> Iterable[str]:
    """Yield a phrase for each change to the clock."""
    if clock.rate is not None:
        yield f"runs at a rate of {text(clock.rate)} from now on"
    if clock.offset is not None:
        yield f"is shifted by {text(clock.offset)}"
    if clock.strobe:
        yield "is set to the real time"


def _describe_partition(links: frozenset[Link]) -> str:
    if len(links) == 1:
        [(src, dst)] = links
        return f"{src} no longer reaches {dst}"
    groups = partition_sides(links)
    if len(groups) == 2:
        one, other = groups
        return (
            f"{join_words(one)} {'is' if len(one) == 1 else 'are'} cut off from {join_words(other)}"
        )
    return "; ".join(map(join_words, groups))


def _describe_sends(flights: Sequence[InFlightMessage]) -> Iterable[str]:
    """Yield one sentence per message, however many receivers it has."""
    groups = group_by(lambda f: (f.envelope.src, f.envelope.message), flights)
    for (src, message), group in groups.items():
        receivers = join_words(f.envelope.dst for f in group)
        yield f"{src} sends {_format_ids(group)} to {receivers}: {_describe_event(message)}."


def _format_ids(flights: Sequence[InFlightMessage]) -> str:
    names = [f.name for f in flights]
    return join_words(names) if len(names) < 4 else f"{names[0]} to {names[-1]}"


def _describe_event(event: ProtocolEvent) -> str:
    """Describe an event, as in "Accept with n (1, p1) and value A"."""
    fields = [f"{n} {spell_out(format_abridged(getattr(event, n)))}" for n in event.names()]
    return type(event).__name__ + (f" with {join_words(fields)}" if fields else "")


_EMPTY_VALUE_WORDS = {"-": "nothing", "{}": "empty", "()": "empty", '""': "empty"}


def spell_out(value: str) -> str:
    """Spell out an empty value, and any dash within a value, for screen readers."""
    if '"' not in value:
        value = re.sub(r"(?<=[ ({])-(?=[,)}])", "nothing", value)
    return _EMPTY_VALUE_WORDS.get(value, value)
