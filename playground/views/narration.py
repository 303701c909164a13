"""Describes a step in full sentences, for line-by-line output and screen readers.

No meaning depends on a symbol: what the notation prints as `-` or `{}` is spelled out here.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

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
from playground.protocol import Pid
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
    before = (
        f"was {spell_out(c.was)}, "
        if len(c.was) <= MAX_VALUE_LENGTH or c.now not in _EMPTY_VALUE_WORDS
        else ""
    )
    return f"{before}is now {spell_out(c.now)}"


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
        case MessageAction("drop"):
            return f"Message {step.id} {link} is lost: {what}."
        case MessageAction("hold"):
            return f"Message {step.id} {link} is held: {what}."
        case MessageAction("release"):
            return f"Message {step.id} {link} is released: {what}."
        case MessageAction("duplicate"):
            return f"The message {link} is duplicated as {step.id}: {what}."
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
            return (
                f"{pid} receives the request "
                f"{', then '.join(map(_describe_event, (first, *then)))}."
            )
    return _describe_node_action(step)


def _describe_node_action(step: StepRecord) -> str:
    match step.done:
        case CrashInStep(pid, after):
            return f"{pid} crashes after {format_count(after, 'effect')} of that step."
        case Crash(pid, None):
            return f"{pid} crashes."
        case Crash(pid, int(after)):
            return f"{pid} will crash after {format_count(after, 'effect')} of its next step."
        case Recover(pid, amnesia):
            return f"{pid} recovers{' with an empty disk' if amnesia else ''}."
        case Corrupt(pid):
            command = parse(step.command)
            assert isinstance(command, CorruptCommand)
            follows = f", with the strategy {command.strategy}" if command.strategy else ""
            if command.to:
                follows = f" and stops sending to {', '.join(command.to)}"
            return f"{pid} becomes Byzantine{follows}."
        case Cut(links):
            return f"The network is partitioned: {_describe_partition(links)}."
        case Heal(links):
            healed = "; ".join(f"{src} reaches {dst}" for src, dst in sorted(links or ()))
            return f"The network is healed{': ' * bool(healed)}{healed}."
        case Tick():
            return "The round ends and the next one begins."
        case Elapse(by):
            return f"Time advances by {text(by)}."
        case SetClock(pid):
            return f"The clock of {pid} {join_words(_describe_clock(step.done))}."
    raise TypeError(step.done)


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
    groups: dict[tuple[Pid, ProtocolEvent], list[InFlightMessage]] = {}
    for f in flights:
        groups.setdefault((f.envelope.src, f.envelope.message), []).append(f)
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
