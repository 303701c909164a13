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
from playground.session.events import StepRecord, VariableChange, cut_groups
from playground.session.state import InFlightMessage
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    is_choice,
)
from playground.text.commands import CorruptCommand
from playground.text.english import capital, listed, quantity
from playground.text.grammar import parse
from playground.text.signatures import abridged
from playground.values import text


def narrate(step: StepRecord) -> str:
    """Describe a step's action and its effects."""
    sentences = [_action(step), *_notes(step)]
    sentences += [f"{c.pid}: {c.field} {_changed(c)}." for c in step.changes]
    sentences += _sent(step.sent) if not isinstance(step.done, _LAUNCHES) else []
    sentences += [f"{pid} outputs {_event(output)}." for pid, output in step.told]
    sentences += [f"This is outside the model: {what}." for what in step.outside]
    sentences += [f"Property {name} is violated: {why}." for name, why in step.broken]
    return " ".join(sentences)


LONG = 80
"""The length above which a cleared variable's old value is omitted."""


def _changed(c: VariableChange) -> str:
    if c.news:
        return c.news
    before = f"was {word(c.was)}, " if len(c.was) <= LONG or c.now not in _WORDS else ""
    return f"{before}is now {word(c.now)}"


_LAUNCHES = (Forge, EditInFlight, ReplayMessage)
"""Actions whose description already names the message that they send."""


def _notes(step: StepRecord) -> Iterable[str]:
    if step.note:
        yield "It is ignored." if step.note == "ignored" else f"{capital(step.note)}."
    elif step.action == "deliver" and not (step.changes or step.sent or step.told):
        yield "Nothing changes."


def _action(step: StepRecord) -> str:
    what = _event(step.what) if step.what else ""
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
            return f"{pid} receives the request {', then '.join(map(_event, (first, *then)))}."
    return _on_nodes(step)


def _on_nodes(step: StepRecord) -> str:
    match step.done:
        case CrashInStep(pid, after):
            return f"{pid} crashes after {quantity(after, 'effect')} of that step."
        case Crash(pid, None):
            return f"{pid} crashes."
        case Crash(pid, int(after)):
            return f"{pid} will crash after {quantity(after, 'effect')} of its next step."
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
            return f"The network is partitioned: {_cut(links)}."
        case Heal(links):
            healed = "; ".join(f"{src} reaches {dst}" for src, dst in sorted(links or ()))
            return f"The network is healed{': ' * bool(healed)}{healed}."
        case Tick():
            return "The round ends and the next one begins."
        case Elapse(by):
            return f"Time advances by {text(by)}."
        case SetClock(pid):
            return f"The clock of {pid} {listed(_set(step.done))}."
    raise TypeError(step.done)


def _set(clock: SetClock) -> Iterable[str]:
    """Yield a phrase for each change to the clock."""
    if clock.rate is not None:
        yield f"runs at a rate of {text(clock.rate)} from now on"
    if clock.offset is not None:
        yield f"is shifted by {text(clock.offset)}"
    if clock.strobe:
        yield "is set to the real time"


def _cut(links: frozenset[Link]) -> str:
    if len(links) == 1:
        [(src, dst)] = links
        return f"{src} no longer reaches {dst}"
    groups = cut_groups(links)
    if len(groups) == 2:
        one, other = groups
        return f"{listed(one)} {'is' if len(one) == 1 else 'are'} cut off from {listed(other)}"
    return "; ".join(map(listed, groups))


def _sent(flights: Sequence[InFlightMessage]) -> Iterable[str]:
    """Yield one sentence per message, however many receivers it has."""
    groups: dict[tuple[Pid, ProtocolEvent], list[InFlightMessage]] = {}
    for f in flights:
        groups.setdefault((f.envelope.src, f.envelope.message), []).append(f)
    for (src, message), group in groups.items():
        receivers = listed(f.envelope.dst for f in group)
        yield f"{src} sends {_ids(group)} to {receivers}: {_event(message)}."


def _ids(flights: Sequence[InFlightMessage]) -> str:
    names = [f.name for f in flights]
    return listed(names) if len(names) < 4 else f"{names[0]} to {names[-1]}"


def _event(event: ProtocolEvent) -> str:
    """Describe an event, as in "Accept with n (1, p1) and value A"."""
    fields = [f"{n} {word(abridged(getattr(event, n)))}" for n in event.names()]
    return type(event).__name__ + (f" with {listed(fields)}" if fields else "")


_WORDS = {"-": "nothing", "{}": "empty", "()": "empty", '""': "empty"}


def word(value: str) -> str:
    """Spell out an empty value, and any dash within a value, for screen readers."""
    if '"' not in value:
        value = re.sub(r"(?<=[ ({])-(?=[,)}])", "nothing", value)
    return _WORDS.get(value, value)
