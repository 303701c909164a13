"""A traitor's options for one receiver: alter, omit or delay a message, or replay another.

Each option is one choice in that receiver's row of the traitor console. It holds the commands that
would perform it, and a sentence on the receiver's reaction, which is found by trying the delivery.
If the traitor has Order A in flight to p2, the options are to leave that message, each lie into
which it can be edited, "nothing" (drop it), "nothing more" (also stay silent to p2) and "later"
(hold it).
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from playground.attacks.equivocation import name_messages, suggest_lies
from playground.attacks.forger import Forger
from playground.attacks.rows import Draft
from playground.attacks.trials import Attack, describe_attack, try_attack
from playground.core import CannotStep, Envelope, Forge, Tick
from playground.notation.commands import CorruptCommand, ReplayCommand, Selector
from playground.notation.value_parser import to_snake_case
from playground.protocol import Message, Pid, Role
from playground.protocol.crypto import seal
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight, advance
from playground.text.styled_text import plain_text
from playground.views.event_text import event_text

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
"""Stands in for the name of a strategy if a traitor follows none."""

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
"""Options by name. In the result of `receiver_options`, the first one changes nothing."""


class SendingState(NamedTuple):
    """The state in which the traitors send: now or, if nothing is in flight, the next round's
    start.

    corruptions  the commands that corrupt them or give them a strategy
    round_start  the command that starts the round, if one must start
    """

    state: State
    corruptions: tuple[str, ...] = ()
    round_start: tuple[str, ...] = ()


def find_sending_state(session: Session, traitors: Sequence[Pid], strategy: str) -> SendingState:
    """Return the state in which these nodes send, corrupting them first if necessary."""
    state = session.state
    corruptions = list[str]()
    for pid in traitors:
        is_available = strategy in strategies(session, pid)
        is_switch = is_available and strategy != current_strategy(session, pid)
        new_strategy = strategy if is_switch else ""
        if new_strategy or pid not in state.world.corrupt:
            command = CorruptCommand(pid, new_strategy)
            corruptions.append(str(command))
            for action in session.resolver.corrupt(state, command):
                state = advance(state, action, session.monitor).state
    if state.world.rules.model.timing == "rounds" and not state.flights:
        with suppress(CannotStep):
            after = advance(state, Tick(), session.monitor).state
            if any(flight.envelope.src in traitors for flight in after.in_flight()):
                return SendingState(after, tuple(corruptions), ("tick",))
    return SendingState(state, tuple(corruptions))


def receiver_options(
    forger: Forger, traitors: Sequence[Pid], dst: Pid, kind: type[Message], like: Envelope | None
) -> Options:
    """Return the traitors' options for one receiver and message kind. `like` selects a message."""
    each = [_traitor_options(forger, src, dst, kind, like) for src in traitors]
    return each[0] if len(each) == 1 else _merge_options(each)


def _traitor_options(
    forger: Forger, src: Pid, dst: Pid, kind: type[Message], like: Envelope | None
) -> Options:
    """Return one traitor's options: to change its message in flight, or else to forge one."""
    on_link = [
        f for f in forger.state.in_flight() if (f.envelope.src, f.envelope.dst) == (src, dst)
    ]
    silence = str(CorruptCommand(src, "silent", to=(dst,)))
    no_more = SendOption((*(f"drop {f.name}" for f in on_link), silence))
    of_kind = [f for f in on_link if type(f.envelope.message) is kind]
    if flight := _most_similar_flight(of_kind, like):
        return _options_for_flight(forger, flight, no_more)
    forged = _options_by_forging(forger, src, dst, kind)
    if dst in forger.state.world.nodes[src]._ignores:  # it is already silent towards this node
        return {NO_MORE_LABEL: SendOption(), **forged}
    return {NOTHING_LABEL: SendOption(), **forged, NO_MORE_LABEL: no_more}


def _options_for_flight(forger: Forger, flight: InFlightMessage, no_more: SendOption) -> Options:
    """Return the options for a message in flight: to leave, edit, drop or delay it."""
    envelope = flight.envelope
    lies = suggest_lies(forger, envelope.src, envelope.dst, type(envelope.message), envelope)
    names = name_messages([envelope.message, *lies], FIXED_LABELS)
    options = {names[envelope.message]: SendOption()}
    for lie, attack in lies.items():
        options[names[lie]] = _make_option(forger, EditInFlight(flight.key, lie), attack)
    options[NOTHING_LABEL] = SendOption((f"drop {flight.name}",))
    options[NO_MORE_LABEL] = no_more
    if flight.held:
        options[NOW_LABEL] = SendOption((f"release {flight.name}",))
    else:
        options[LATER_LABEL] = SendOption((f"hold {flight.name}",))
    return options


def _options_by_forging(forger: Forger, src: Pid, dst: Pid, kind: type[Message]) -> Options:
    lies = suggest_lies(forger, src, dst, kind, None)
    names = name_messages([*lies], FIXED_LABELS)
    return {
        names[lie]: _make_option(forger, Forge(Envelope(src, dst, lie)), attack)
        for lie, attack in lies.items()
    }


def _make_option(forger: Forger, action: EditInFlight | Forge, attack: Attack) -> SendOption:
    effect = _describe_effect(forger, attack)
    return SendOption((spell(forger.state, action),), effect, is_futile=not attack.outcome)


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
    envelopes = (flight.envelope for flight in state.in_flight())
    known = {(e.src, e.message) for e in envelopes if e.dst == dst}
    for flight in reversed(sent):
        src = flight.envelope.src
        message = flight.envelope.message
        is_new = src in loyal - {dst} and (src, message) not in known
        # `seal` is empty unless the message is signed, which lets any node forward it.
        if type(message) is kind and is_new and seal(message, src, auth):
            known.add((src, message))
            attack = try_attack(forger, "", Draft.of(Envelope(src, dst, message)))
            if attack.outcome:
                replay = str(ReplayCommand(Selector(id=flight.name), dst))
                effect = f"given {event_text(message)}, {_describe_effect(forger, attack)}"
                yield f"{src}'s {flight.name}", SendOption((replay,), effect)


def _describe_effect(forger: Forger, attack: Attack) -> str:
    """Describe the receiver's reaction without naming it, so that equal reactions look alike."""
    sentence = plain_text(describe_attack(forger, attack, EFFECT_COLUMNS))
    if attack.trial:  # the console writes the receivers' names in front of the sentence
        sentence = sentence.removeprefix(f"{attack.trial.pid} ")
    return sentence if attack.outcome else f"✗ {sentence}"


def _most_similar_flight(
    flights: Sequence[InFlightMessage], like: Envelope | None
) -> InFlightMessage | None:
    """Return the oldest of the messages that are most similar to `like`."""

    def count_equal_fields(flight: InFlightMessage) -> int:
        original = flight.envelope.message
        meant = like.message if like else None
        if type(original) is not type(meant):
            return 0
        return sum(
            1 for name in original.names() if getattr(original, name) == getattr(meant, name)
        )

    return max(flights, key=count_equal_fields, default=None)


def _merge_options(options: Sequence[Options]) -> Options:
    """Merge the options of several traitors for one receiver, by name.

    In a merged option, each traitor sends its message unless the receiver would reject it.
    """
    found: Options = {}
    for own in options:
        for name, option in own.items():
            if option.lines and not option.is_futile:
                before = found.get(name, SendOption())
                effect = before.effect or option.effect
                found[name] = SendOption(before.lines + option.lines, effect)
    return {_name_unchanged(options, found): SendOption(), **found}


def _name_unchanged(options: Sequence[Options], merged: Options) -> str:
    """Return the name of the merged option that changes nothing.

    That is the name of what the traitors send now, which is each one's first option. It is
    "unchanged" if they send different things, or if another merged option has that name.
    """
    sent = {next(iter(own)) for own in options} - {NOTHING_LABEL}
    if len(sent) > 1:
        return UNCHANGED_LABEL
    name = sent.pop() if sent else NOTHING_LABEL
    return UNCHANGED_LABEL if name in merged else name


def strategies(session: Session, pid: Pid) -> dict[str, type[Role]]:
    return session.protocol.strategies(type(session.world.nodes[pid]))


def current_strategy(session: Session, pid: Pid) -> str:
    """Return the name of the strategy that a node follows. A strategy is the class of the node."""
    name = to_snake_case(type(session.world.nodes[pid]).__name__)
    return name if name in strategies(session, pid) else BY_HAND_LABEL
