"""A traitor's options for one receiver: alter, omit or delay a message, or replay another."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from playground.core import CannotStep, Envelope, Forge, Tick
from playground.protocol import Message, Pid, Role
from playground.protocol.crypto import seal
from playground.session.events import spell
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import EditInFlight, advance
from playground.text.commands import CorruptCommand, ReplayCommand
from playground.text.errors import BadInput
from playground.text.notation import snake
from playground.tui.forms.forgeries import called, forgeries
from playground.views.preview import Preview, arrival
from playground.views.view import event_text

NOTHING, NO_MORE, LATER, NOW = "nothing", "nothing more", "later", "now"
"""The options other than sending a different message."""

AS_THEY_DO = "unchanged"
"""The option that changes nothing, when several traitors have sent different messages."""

BY_HAND = "by hand"

REPLAYED = 2
"""The number of other nodes' recent messages to offer for replay."""


class Option(NamedTuple):
    """One option for a receiver: the commands that perform it, and the receiver's reaction."""

    lines: tuple[str, ...] = ()
    effect: str = ""


Options = dict[str, Option]
"""Options by name. The first one changes nothing."""


class Moment(NamedTuple):
    """The state in which the traitors send: now or, if nothing is in flight, the next round's
    start.

    turned  the commands that corrupt them or give them a strategy
    begun   the command that starts the round
    """

    state: State
    turned: tuple[str, ...] = ()
    begun: tuple[str, ...] = ()


def speaking(session: Session, traitors: Sequence[Pid], strategy: str) -> Moment:
    """Return the state in which these nodes send, corrupting them first if necessary."""
    state, turned = session.state, list[str]()
    for pid in traitors:
        new = strategy in strategies(session, pid) and strategy != followed(session, pid)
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
                return Moment(after, tuple(turned), ("tick",))
    return Moment(state, tuple(turned))


def options(
    session: Session,
    state: State,
    traitors: Sequence[Pid],
    dst: Pid,
    kind: type[Message],
    like: Envelope | None,
) -> Options:
    """Return the traitors' options for one receiver and message kind. `like` selects a message."""
    each = [_options(session, state, src, dst, kind, like) for src in traitors]
    return each[0] if len(each) == 1 else _together(each)


def _options(
    session: Session,
    state: State,
    src: Pid,
    dst: Pid,
    kind: type[Message],
    like: Envelope | None,
) -> Options:
    """Return one traitor's options for one receiver."""
    flights = [f for f in state.in_flight() if (f.envelope.src, f.envelope.dst) == (src, dst)]
    flight = _meant([f for f in flights if type(f.envelope.message) is kind], like)
    original = flight.envelope.message if flight else None
    found = forgeries(session, state, src, dst, kind, original)
    names = called([*([original] if original else []), *(forgery.message for forgery in found)])
    altered: Options = {}
    for forgery in found:
        m = forgery.message
        action = EditInFlight(flight.key, m) if flight else Forge(Envelope(src, dst, m))
        altered[names[m]] = Option((spell(state, action),), _effect(forgery.reaction))
    silent = str(CorruptCommand(src, "silent", to=(dst,)))
    no_more = Option((*(f"drop {f.name}" for f in flights), silent))
    if flight is None or original is None:
        if dst in state.world.nodes[src]._ignores:
            return {NO_MORE: Option(), **altered}
        return {NOTHING: Option(), **altered, NO_MORE: no_more}
    time = {NOW: Option((f"release {flight.name}",))} if flight.held else {}
    time = time or {LATER: Option((f"hold {flight.name}",))}
    drop = Option((f"drop {flight.name}",))
    return {names[original]: Option(), **altered, NOTHING: drop, NO_MORE: no_more, **time}


def replays(
    session: Session, state: State, dst: Pid, kind: type[Message], sent: Sequence[InFlightMessage]
) -> Options:
    """Return the options that replay to `dst` what correct nodes have `sent` to others."""
    return dict(islice(_replays(session, state, dst, kind, sent), REPLAYED))


def _replays(
    session: Session, state: State, dst: Pid, kind: type[Message], sent: Sequence[InFlightMessage]
) -> Iterator[tuple[str, Option]]:
    """Yield replays of signed messages, skipping those already in flight to `dst`."""
    auth, loyal = state.world.rules.model.auth, {*state.world.rules.pids} - state.world.corrupt
    known = {(e.src, e.message) for f in state.in_flight() if (e := f.envelope).dst == dst}
    for flight in reversed(sent):
        src, m = flight.envelope.src, flight.envelope.message
        news = src in loyal - {dst} and (src, m) not in known
        if type(m) is kind and news and seal(m, src, auth):
            known.add((src, m))
            with suppress(BadInput):
                _, reaction = arrival(session, state, Forge(Envelope(src, dst, m)))
                if not reaction.idle:
                    line = str(ReplayCommand(flight.name, dst))
                    yield (
                        f"{src}'s {flight.name}",
                        Option((line,), f"{event_text(m)} {_effect(reaction)}"),
                    )


def _effect(reaction: Preview) -> str:
    """Describe the receiver's reaction: a violation, its reply, or its change of state."""
    if reaction.idle:
        why = next(iter((*reaction.alarms, *reaction.effects)), "never receives it")
        return f"✗ rejects it: {reaction.refused}" if reaction.refused else f"✗ {why}"
    answers = (effect for effect in reaction.effects if effect.startswith("sends "))
    return f"→ {[*reaction.alarms, *answers, *reaction.effects][0]}"


def _meant(flights: Sequence[InFlightMessage], like: Envelope | None) -> InFlightMessage | None:
    """Return the oldest of the messages that are most similar to `like`."""

    def alike(flight: InFlightMessage) -> int:
        original, meant = flight.envelope.message, like.message if like else None
        if type(original) is not type(meant):
            return 0
        return sum(getattr(original, name) == getattr(meant, name) for name in original.names())

    return max(flights, key=alike, default=None)


def _together(options: Sequence[Options]) -> Options:
    """Merge the options of several traitors for one receiver, by name.

    In a merged option, each traitor sends its message unless the receiver would reject it.
    """
    found: Options = {}
    for name, option in (pair for own in options for pair in own.items()):
        if option.lines and not option.effect.startswith("✗"):
            before = found.get(name, Option())
            found[name] = Option(before.lines + option.lines, before.effect or option.effect)
    unchanged = {next(iter(own)) for own in options} - {NOTHING} or {NOTHING}
    as_now = AS_THEY_DO if len(unchanged) > 1 or unchanged & found.keys() else unchanged.pop()
    return {as_now: Option(), **found}


def strategies(session: Session, pid: Pid) -> dict[str, type[Role]]:
    """Return a node's Byzantine strategies by name."""
    return session.protocol.strategies(type(session.world.nodes[pid]))


def followed(session: Session, pid: Pid) -> str:
    """Return the name of the strategy that a node currently follows."""
    name = snake(type(session.world.nodes[pid]).__name__)
    return name if name in strategies(session, pid) else BY_HAND
