"""The traitor console: a form with one row per receiver, to choose what that node is sent."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, get_args, get_origin

from playground.core import Envelope
from playground.protocol import Message, Pid, Role, Signed
from playground.protocol.typed_values import has_type
from playground.search.attacks.equivocation import name_messages
from playground.search.attacks.forger import Forger
from playground.session.events import StepRecord
from playground.session.session import Session
from playground.session.verbs import StepVerb
from playground.text.notation import types_in
from playground.text.signatures import format_labelled
from playground.text.styled_text import Line, line
from playground.tui.forms.form import (
    Form,
    IncompleteForm,
    Values,
    choice_field,
    multi_choice_field,
    split_values,
)
from playground.tui.forms.message_forms import event_kinds
from playground.tui.forms.traitor_options import (
    BY_HAND_LABEL,
    NOTHING_LABEL,
    Options,
    SendOption,
    current_strategy,
    find_sending_state,
    receiver_options,
    replay_options,
    strategies,
)
from playground.values import naturally

MAX_SHOWN_MESSAGES = 3
"""The number of recent messages or signatures listed per node."""

LOOKBACK_STEPS = 100
"""The number of past steps to scan for sent and delivered messages."""


Texts = dict[Pid, list[str]]


@dataclass(frozen=True)
class Console(Form):
    """The form that controls Byzantine nodes.

    traitors   the nodes that it controls
    options    the options for each receiver
    delivered  the messages of this kind already delivered to receivers that have more in flight
    signed     the values signed by correct nodes that a message of this kind can carry
    """

    traitors: tuple[Pid, ...] = ()
    options: dict[Pid, Options] = field(default_factory=dict)
    delivered: Texts = field(default_factory=dict)
    signed: Texts = field(default_factory=dict)


def build_console(session: Session, values: Values, like: Envelope | None = None) -> Console:
    """Build the console. `like` selects a message if the traitor has sent several."""
    world = session.world
    start = values.get("src") or ",".join(p for p in world.rules.pids if p in world.corrupt)
    src = multi_choice_field("src", "traitors", world.rules.pids, {"src": start}, steers=True)
    traitors = tuple(split_values(src.value))
    known = dict.fromkeys(name for pid in traitors for name in strategies(session, pid))
    now = {current_strategy(session, pid) for pid in traitors}
    as_now = now.pop() if len(now) == 1 else BY_HAND_LABEL
    follows = choice_field(
        "strategy", "strategy", [*dict.fromkeys([as_now, *known])], values, steers=True
    )
    moment = find_sending_state(session, traitors, follows.value)
    forger = Forger(session, state=moment.state)
    sorts = _message_kinds(forger, traitors, like)
    kind = choice_field("kind", "message", list(sorts), values, steers=True)
    found: dict[Pid, Options] = {}
    delivered = Texts()
    signed = Texts()
    if traitors and (sort := sorts.get(kind.value)):
        found, delivered = _collect_options(forger, traitors, sort, like)
        signed = _reusable_signatures(session, traitors, sort)
    about = " ".join((src.value, follows.value, kind.value))  # the choices depend on these
    keys = {dst: f"to {dst}: {about}" for dst in found}
    rows = [
        replace(choice_field(keys[d], d, list(own), values), dial=True) for d, own in found.items()
    ]

    def spell_all(v: Values) -> str:
        chosen = (own.get(v.get(keys[dst], ""), SendOption()) for dst, own in found.items())
        lines = [each for option in chosen for each in option.lines]
        lines = [*moment.turned, *(moment.begun if lines else ()), *lines]
        if not lines:
            raise IncompleteForm("choose a different message for at least one receiver")
        return "\n".join(lines)

    fields = (*rows, follows, *([kind] if len(sorts) > 1 else []), src)
    title = f"traitor {src.value} sends" if len(traitors) < 2 else "the traitors send"
    return Console(title, fields, spell_all, traitors, found, delivered, signed)


def _collect_options(
    forger: Forger, traitors: Sequence[Pid], kind: type[Message], like: Envelope | None
) -> tuple[dict[Pid, Options], Texts]:
    """Return the traitors' options for each receiver, and the messages already delivered.

    If a receiver has no message in flight from the traitors, its last delivered message is shown as
    its first option ("sent ...") instead of among the delivered messages.
    """
    step = forger.session.state.step
    past = [*forger.session.past(range(max(1, step - LOOKBACK_STEPS + 1), step + 1))]
    sent = [flight for event in past for flight in event.sent]
    found = dict[Pid, Options]()
    delivered = _delivered_messages(past, traitors, kind)
    for dst in _list_receivers(forger, traitors, kind):
        own = receiver_options(forger, traitors, dst, kind, like)
        if NOTHING_LABEL in own and own[NOTHING_LABEL] == SendOption() and dst in delivered:
            own = {f"sent {delivered.pop(dst)[-1]}": own.pop(NOTHING_LABEL), **own}
        found[dst] = own | replay_options(forger, dst, kind, sent)
    return found, delivered


def _list_receivers(forger: Forger, traitors: Sequence[Pid], kind: type[Message]) -> list[Pid]:
    """Return the correct nodes that handle this kind, if only in a layer that its arrival makes."""
    flights = (flight.envelope for flight in forger.state.in_flight())
    addressed = {e.dst for e in flights if e.src in traitors and type(e.message) is kind}
    able = addressed.union(forger.receivers_of(kind)).difference(traitors)
    return [pid for pid in forger.world.rules.pids if pid in able]


def console_notes(session: Session, form: Form, values: Values) -> list[Line]:
    """Describe the strategy, each receiver's reaction, past messages and reusable signatures."""
    assert isinstance(form, Console)
    follows = {
        pid: strategies(session, pid).get(values.get("strategy", "")) for pid in form.traitors
    }
    lines = [
        line((f"{pid}  ", "name"), describe_strategy(how)) for pid, how in follows.items() if how
    ]
    alike: dict[str, list[Pid]] = {}
    for row in form.fields:
        chosen = form.options.get(row.name, {}).get(values.get(row.key, ""), SendOption())
        if chosen.effect:
            alike.setdefault(chosen.effect, []).append(row.name)
    lines += [line((f"{', '.join(dsts)}  ", "name"), does) for does, dsts in alike.items()]
    for about, texts in ("sent so far", form.delivered), ("can reuse", form.signed):
        each = (f"{pid}: {', '.join(what[-MAX_SHOWN_MESSAGES:])}" for pid, what in texts.items())
        lines += [line((f"{about}  ", "dim"), "   ".join(each))] if texts else []
    return lines


def describe_strategy(strategy: type[Role]) -> str:
    if strategy.__name__ == "Silent":
        return "Stops sending messages."
    return " ".join((strategy.__doc__ or "").split())


def _reusable_signatures(session: Session, traitors: Sequence[Pid], kind: type[Message]) -> Texts:
    sorts = [sort for sort in types_in(kind) if Signed in (sort, get_origin(sort))]
    bodies = [part for sort in sorts for part in get_args(sort) or (Any,)]
    found = Texts()
    for proof in naturally(session.world.spoken):
        if proof.by not in traitors and any(has_type(proof.body, body) for body in bodies):
            found.setdefault(proof.by, []).append(format_labelled(proof.body))
    return found


def _delivered_messages(
    past: Iterable[StepRecord], traitors: Sequence[Pid], kind: type[Message]
) -> Texts:
    """Return the traitors' messages of this kind that each node has received."""
    arrived = [e for event in past if event.action is StepVerb.DELIVER and (e := event.envelope)]
    arrived = [e for e in arrived if e.src in traitors and type(e.message) is kind]
    names = name_messages([*dict.fromkeys(e.message for e in arrived)])
    found = Texts()
    for e in arrived:
        found.setdefault(e.dst, []).append(names[e.message])
    return found


def _message_kinds(
    forger: Forger, traitors: Sequence[Pid], like: Envelope | None
) -> dict[str, type[Message]]:
    """Return the message kinds: the selected one, those just sent or forgeable, then the rest."""
    flights = (flight.envelope for flight in reversed(forger.state.in_flight()))
    sent = [e for e in (*filter(None, [like]), *flights, *forger.listed) if e.src in traitors]
    kinds: dict[str, type[Message]] = {}
    for kind in (*(type(e.message) for e in sent), *event_kinds(forger.session, Message).values()):
        kinds.setdefault(kind.__name__, kind)  # two layers may use the same name
    return kinds
