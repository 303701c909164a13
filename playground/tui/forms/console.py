"""The traitor console: a form with one row per receiver, to choose what that node is sent."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from playground.attacks.equivocation import name_messages
from playground.attacks.forger import Forger
from playground.core import Envelope
from playground.notation.value_types import types_in
from playground.protocol import Message, Pid, Role, Signed
from playground.protocol.typed_values import arguments_of, class_of, has_type
from playground.session.session import Session
from playground.session.step_record import StepRecord
from playground.session.verbs import StepVerb
from playground.text.docstrings import read_docstring
from playground.text.signatures import format_labelled
from playground.text.styled_text import Line, line
from playground.tui.forms.form import (
    Form,
    FormField,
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
    SendingState,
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
"""The names of messages or signed values for each node."""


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
    """Build the console. Of a traitor's several messages, it shows the one closest to `like`.

    Each field depends on those before it: the traitors, their strategy, the kind of message, and
    then a row of options for each receiver. The rows are shown first.
    """
    src = _make_traitors_field(session, values)
    traitors = tuple(split_values(src.value))
    strategy = _make_strategy_field(session, traitors, values)
    sending = find_sending_state(session, traitors, strategy.value)
    forger = Forger(session, state=sending.state)
    kinds = _message_kinds(forger, traitors, like)
    kind = choice_field("kind", "message", list(kinds), values, steers=True)

    options: dict[Pid, Options] = {}
    delivered = Texts()
    signed = Texts()
    if traitors and (message_type := kinds.get(kind.value)):
        options, delivered = _collect_options(forger, traitors, message_type, like)
        signed = _reusable_signatures(session, traitors, message_type)

    # A row's key names all that its options depend on, so that no choice outlives its options.
    context = f"{src.value} {strategy.value} {kind.value}"
    rows = [
        replace(choice_field(f"to {dst}: {context}", dst, list(own), values), dial=True)
        for dst, own in options.items()
    ]

    def spell(filled: Values) -> str:
        return _spell_choices(sending, (_find_chosen(options, row, filled) for row in rows))

    fields = (*rows, strategy, kind, src) if len(kinds) > 1 else (*rows, strategy, src)
    title = f"traitor {src.value} sends" if len(traitors) < 2 else "the traitors send"
    return Console(title, fields, spell, traitors, options, delivered, signed)


def _make_traitors_field(session: Session, values: Values) -> FormField:
    world = session.world
    start = values.get("src") or ",".join(p for p in world.rules.pids if p in world.corrupt)
    return multi_choice_field("src", "traitors", world.rules.pids, {"src": start}, steers=True)


def _make_strategy_field(session: Session, traitors: Sequence[Pid], values: Values) -> FormField:
    """Offer the traitors' strategies. The first is the one that they all follow now, if any."""
    known = [name for pid in traitors for name in strategies(session, pid)]
    current = {current_strategy(session, pid) for pid in traitors}
    first = current.pop() if len(current) == 1 else BY_HAND_LABEL
    choices = [*dict.fromkeys([first, *known])]
    return choice_field("strategy", "strategy", choices, values, steers=True)


def _find_chosen(options: dict[Pid, Options], row: FormField, values: Values) -> SendOption:
    """Return the option that is chosen in a receiver's row. Any other row changes nothing."""
    return options.get(row.name, {}).get(values.get(row.key, ""), SendOption())


def _spell_choices(sending: SendingState, chosen: Iterable[SendOption]) -> str:
    """Return the commands for these options. A round starts only if one of them needs it."""
    commands = [command for option in chosen for command in option.lines]
    if commands:
        return "\n".join([*sending.corruptions, *sending.round_start, *commands])
    if sending.corruptions:
        return "\n".join(sending.corruptions)
    raise IncompleteForm("choose a different message for at least one receiver")


def _collect_options(
    forger: Forger, traitors: Sequence[Pid], kind: type[Message], like: Envelope | None
) -> tuple[dict[Pid, Options], Texts]:
    """Return the traitors' options for each receiver, and the messages already delivered.

    If a receiver has no message in flight from the traitors, its last delivered message is shown as
    its first option ("sent ...") instead of among the delivered messages.
    """
    step = forger.session.state.step
    past = [*forger.session.past(range(max(1, step - LOOKBACK_STEPS + 1), step + 1))]
    sent = [flight for record in past for flight in record.sent]
    found = dict[Pid, Options]()
    delivered = _delivered_messages(past, traitors, kind)
    for dst in _list_receivers(forger, traitors, kind):
        own = receiver_options(forger, traitors, dst, kind, like)
        sends_nothing = own.get(NOTHING_LABEL) == SendOption()  # "nothing" needs no command
        if sends_nothing and dst in delivered:
            last = delivered.pop(dst)[-1]
            del own[NOTHING_LABEL]
            own = {f"sent {last}": SendOption(), **own}
        found[dst] = own | replay_options(forger, dst, kind, sent)
    return found, delivered


def _list_receivers(forger: Forger, traitors: Sequence[Pid], kind: type[Message]) -> list[Pid]:
    """Return the other nodes that handle this kind, or that a traitor has one in flight to.

    The latter may handle it in a layer that is created only when the message arrives.
    """
    flights = (flight.envelope for flight in forger.state.in_flight())
    addressed = {e.dst for e in flights if e.src in traitors and type(e.message) is kind}
    able = addressed.union(forger.receivers_of(kind)).difference(traitors)
    return [pid for pid in forger.world.rules.pids if pid in able]


def console_notes(session: Session, form: Form, values: Values) -> list[Line]:
    """Describe the strategy, each receiver's reaction, past messages and reusable signatures."""
    assert isinstance(form, Console)
    name = values.get("strategy", "")
    chosen = {pid: strategies(session, pid).get(name) for pid in form.traitors}
    lines = [
        line((f"{pid}  ", "name"), describe_strategy(strategy))
        for pid, strategy in chosen.items()
        if strategy
    ]
    lines += _describe_reactions(form, values)
    if form.delivered:
        lines.append(_list_by_node("sent so far", form.delivered))
    if form.signed:
        lines.append(_list_by_node("can reuse", form.signed))
    return lines


def _describe_reactions(form: Console, values: Values) -> list[Line]:
    """Return a line for each reaction, with all receivers that would have it."""
    receivers: dict[str, list[Pid]] = {}
    for row in form.fields:
        if effect := _find_chosen(form.options, row, values).effect:
            receivers.setdefault(effect, []).append(row.name)
    return [line((f"{', '.join(dsts)}  ", "name"), effect) for effect, dsts in receivers.items()]


def _list_by_node(heading: str, texts: Texts) -> Line:
    nodes = []
    for pid, own in texts.items():
        earlier = "… " if len(own) > MAX_SHOWN_MESSAGES else ""
        nodes.append(f"{pid}: {earlier}{', '.join(own[-MAX_SHOWN_MESSAGES:])}")
    return line((f"{heading}  ", "dim"), "   ".join(nodes))


def describe_strategy(strategy: type[Role]) -> str:
    if strategy.__name__ == "Silent":  # a generated class, which the protocol does not describe
        return "Stops sending messages."
    return " ".join(read_docstring(strategy).split())


def _reusable_signatures(session: Session, traitors: Sequence[Pid], kind: type[Message]) -> Texts:
    """Return what each other node has signed that fits into a message of this kind."""
    signed_types = [each for each in types_in(kind) if class_of(each) is Signed]
    bodies = [body for each in signed_types for body in arguments_of(each) or (Any,)]
    found = Texts()
    for proof in naturally(session.world.spoken):
        if proof.by not in traitors and any(has_type(proof.body, body) for body in bodies):
            found.setdefault(proof.by, []).append(format_labelled(proof.body))
    return found


def _delivered_messages(
    past: Iterable[StepRecord], traitors: Sequence[Pid], kind: type[Message]
) -> Texts:
    """Return the traitors' messages of this kind that each node has received."""
    envelopes = (record.envelope for record in past if record.verb is StepVerb.DELIVER)
    arrived = [e for e in envelopes if e and e.src in traitors and type(e.message) is kind]
    names = name_messages([*dict.fromkeys(e.message for e in arrived)])
    found = Texts()
    for e in arrived:
        found.setdefault(e.dst, []).append(names[e.message])
    return found


def _message_kinds(
    forger: Forger, traitors: Sequence[Pid], like: Envelope | None
) -> dict[str, type[Message]]:
    """Return the message kinds: the selected one, those just sent or forgeable, then the rest."""
    selected = [like] if like else []
    flights = (flight.envelope for flight in reversed(forger.state.in_flight()))
    sent = [type(e.message) for e in (*selected, *flights, *forger.listed) if e.src in traitors]
    kinds: dict[str, type[Message]] = {}
    for kind in (*sent, *event_kinds(forger.session, Message).values()):
        kinds.setdefault(kind.__name__, kind)  # two layers may use the same name
    return kinds
