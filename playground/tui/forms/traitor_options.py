"""A traitor's options for one receiver: alter, omit or delay a message, or replay another."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from playground.core import CannotStep, Envelope, Forge, Tick
from playground.protocol import Message, Pid, Role
from playground.protocol.crypto import seal
from playground.search.attacks.equivocation import name_messages, suggest_lies
from playground.search.attacks.forger import Forger
from playground.search.attacks.ready import Attack, describe_attack, find_failed_check, try_attack
from playground.search.attacks.rows import Draft
from playground.session.events import spell
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight, advance
from playground.text.commands import CorruptCommand, ReplayCommand
from playground.text.notation import to_snake_case
from playground.text.styled_text import plain_text
from playground.views.view import event_text

NOTHING_LABEL = "nothing"
NO_MORE_LABEL = "nothing more"
LATER_LABEL = "later"
NOW_LABEL = "now"
"""The options other than sending a different message."""

UNCHANGED_LABEL = "unchanged"
"""The option that changes nothing, when several traitors have sent different messages."""

FIXED_LABELS = (NOTHING_LABEL, NO_MORE_LABEL, LATER_LABEL, NOW_LABEL, UNCHANGED_LABEL)
"""No message may take one of these names, even if it carries that word."""

BY_HAND_LABEL = "by hand"

EFFECT_COLUMNS = 130
"""The most columns of a reaction, which may take two lines."""

MAX_REPLAYS = 2
"""The number of other nodes' recent messages to offer for replay."""


class SendOption(NamedTuple):
    """One option for a receiver: the commands that perform it, and the receiver's reaction.

    It `is_futile` if the receiver would reject or ignore the message.
    """

    lines: tuple[str, ...] = ()
    effect: str = ""
    is_futile: bool = False


Options = dict[str, SendOption]
"""Options by name. The first one changes nothing."""


class SendingState(NamedTuple):
    """The state in which the traitors send: now or, if nothing is in flight, the next round's
    start.

    turned  the commands that corrupt them or give them a strategy
    begun   the command that starts the round
    """

    state: State
    turned: tuple[str, ...] = ()
    begun: tuple[str, ...] = ()


def find_sending_state(session: Session, traitors: Sequence[Pid], strategy: str) -> SendingState:
    """Return the state in which these nodes send, corrupting them first if necessary."""
    state = session.state
    turned = list[str]()
    for pid in traitors:
        new = strategy in strategies(session, pid) and strategy != current_strategy(session, pid)
        follows = strategy if new else ""
        if follows or pid not in state.world.corrupt:
            command = CorruptCommand(pid, follows)
            turned.append(str(command))
            for action in session.resolver.corrupt(state, command):
                state = advance(state, action, session.monitor).state
    if state.world.rules.model.timing == "rounds" and not state.flights:
        with suppress(CannotStep):
            after = advance(state, Tick(), session.monitor).state
            if any(flight.envelope.src in traitors for flight in after.in_flight()):
                return SendingState(after, tuple(turned), ("tick",))
    return SendingState(state, tuple(turned))


def receiver_options(
    forger: Forger, traitors: Sequence[Pid], dst: Pid, kind: type[Message], like: Envelope | None
) -> Options:
    """Return the traitors' options for one receiver and message kind. `like` selects a message."""
    each = [_traitor_options(forger, src, dst, kind, like) for src in traitors]
    return each[0] if len(each) == 1 else _merge_options(each)


def _traitor_options(
    forger: Forger, src: Pid, dst: Pid, kind: type[Message], like: Envelope | None
) -> Options:
    state = forger.state
    flights = [f for f in state.in_flight() if (f.envelope.src, f.envelope.dst) == (src, dst)]
    flight = _most_similar_flight([f for f in flights if type(f.envelope.message) is kind], like)
    original = flight.envelope.message if flight else None
    found = suggest_lies(forger, src, dst, kind, flight.envelope if flight else None)
    names = name_messages([*([original] if original else []), *found], FIXED_LABELS)
    altered: Options = {}
    for m, attack in found.items():
        action = EditInFlight(flight.key, m) if flight else Forge(Envelope(src, dst, m))
        effect = _describe_effect(forger, attack)
        altered[names[m]] = SendOption((spell(state, action),), effect, not attack.outcome)
    silent = str(CorruptCommand(src, "silent", to=(dst,)))
    no_more = SendOption((*(f"drop {f.name}" for f in flights), silent))
    if flight is None or original is None:
        if dst in state.world.nodes[src]._ignores:
            return {NO_MORE_LABEL: SendOption(), **altered}
        return {NOTHING_LABEL: SendOption(), **altered, NO_MORE_LABEL: no_more}
    label, verb = (NOW_LABEL, "release") if flight.held else (LATER_LABEL, "hold")
    drop = SendOption((f"drop {flight.name}",))
    time = SendOption((f"{verb} {flight.name}",))
    withheld = {NOTHING_LABEL: drop, NO_MORE_LABEL: no_more, label: time}
    return {names[original]: SendOption(), **altered, **withheld}


def replay_options(
    forger: Forger, dst: Pid, kind: type[Message], sent: Sequence[InFlightMessage]
) -> Options:
    """Return the options that replay to `dst` what correct nodes have `sent` to others."""
    return dict(islice(_find_replays(forger, dst, kind, sent), MAX_REPLAYS))


def _find_replays(
    forger: Forger, dst: Pid, kind: type[Message], sent: Sequence[InFlightMessage]
) -> Iterator[tuple[str, SendOption]]:
    """Yield replays of signed messages, skipping those already in flight to `dst`."""
    state = forger.state
    auth = state.world.rules.model.auth
    loyal = {*state.world.rules.pids} - state.world.corrupt
    known = {(e.src, e.message) for f in state.in_flight() if (e := f.envelope).dst == dst}
    for flight in reversed(sent):
        src = flight.envelope.src
        m = flight.envelope.message
        news = src in loyal - {dst} and (src, m) not in known
        if type(m) is kind and news and seal(m, src, auth):
            known.add((src, m))
            attack = try_attack(forger, "", Draft.of(Envelope(src, dst, m)))
            if attack.outcome:
                replay = str(ReplayCommand(flight.name, dst))
                effect = f"given {event_text(m)}, {_describe_effect(forger, attack)}"
                yield f"{src}'s {flight.name}", SendOption((replay,), effect)


def _describe_effect(forger: Forger, attack: Attack) -> str:
    """Describe the receiver's reaction without naming it, so that equal reactions look alike."""
    if check := find_failed_check(forger, attack):
        return f"✗ would ignore it: {check}"
    sentence = plain_text(describe_attack(forger, attack, EFFECT_COLUMNS))
    sentence = sentence.removeprefix(f"{attack.trial.pid} " if attack.trial else "")
    return sentence if attack.outcome else f"✗ {sentence}"


def _most_similar_flight(
    flights: Sequence[InFlightMessage], like: Envelope | None
) -> InFlightMessage | None:
    """Return the oldest of the messages that are most similar to `like`."""

    def alike(flight: InFlightMessage) -> int:
        original = flight.envelope.message
        meant = like.message if like else None
        if type(original) is not type(meant):
            return 0
        return sum(getattr(original, name) == getattr(meant, name) for name in original.names())

    return max(flights, key=alike, default=None)


def _merge_options(options: Sequence[Options]) -> Options:
    """Merge the options of several traitors for one receiver, by name.

    In a merged option, each traitor sends its message unless the receiver would reject it.
    """
    found: Options = {}
    for name, option in (pair for own in options for pair in own.items()):
        if option.lines and not option.is_futile:
            before = found.get(name, SendOption())
            found[name] = SendOption(before.lines + option.lines, before.effect or option.effect)
    unchanged = {next(iter(own)) for own in options} - {NOTHING_LABEL} or {NOTHING_LABEL}
    as_now = UNCHANGED_LABEL if len(unchanged) > 1 or unchanged & found.keys() else unchanged.pop()
    return {as_now: SendOption(), **found}


def strategies(session: Session, pid: Pid) -> dict[str, type[Role]]:
    return session.protocol.strategies(type(session.world.nodes[pid]))


def current_strategy(session: Session, pid: Pid) -> str:
    name = to_snake_case(type(session.world.nodes[pid]).__name__)
    return name if name in strategies(session, pid) else BY_HAND_LABEL
