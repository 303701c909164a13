"""What is shown of a message in flight, as plain data: its label, flags and obstacle."""

from typing import Literal, NamedTuple

from playground.core import Envelope, World
from playground.protocol import Pid
from playground.protocol.crypto import unproved
from playground.protocol.execution import one_of_many
from playground.session.schedule import why_not_deliverable
from playground.session.state import InFlightMessage, Made, State
from playground.text.layer_names import name_layer
from playground.values import Record
from playground.views.event_text import event_text, is_refusal, paper_label


class Flag(NamedTuple):
    """A remark on a message in flight. `subject` is the layer or the message that it names.

    The stage has no paths and ids, and says only the `kind`, or the `plain` words if there are any.
    """

    kind: Made | Literal["layer", "held", "bad tag"]
    text: str
    subject: str = ""
    plain: str = ""


class QueueRow(Record):
    """A message in flight.

    label  its name in the paper, such as "1a", or ""
    what   its name and content, as in "Vote term 7 · granted"
    flags  "for slots.3" (its layer, if there are many), "held", "copy of m3", "forged", "edited
           from m3", "replay of m3", "bad tag"
    why    why it cannot be delivered now, or ""
    brief  the same for a narrow pane
    """

    id: str
    src: Pid
    dst: Pid
    label: str
    what: str
    flags: tuple[Flag, ...]
    why: str
    refusal: bool = False
    brief: str = ""


def queue_row(state: State, flight: InFlightMessage) -> QueueRow:
    envelope = flight.envelope
    receiver = state.world.nodes[envelope.dst]
    flags = []
    if path := one_of_many(receiver, envelope.path):
        flags.append(Flag("layer", f"for {path}", path, name_layer(receiver, envelope.path)))
    if flight.held:
        flags.append(Flag("held", "held"))
    if flight.made:
        flags.append(Flag(flight.made, flight.origin, flight.source))
    if has_bad_tag(state.world, envelope):
        flags.append(Flag("bad tag", "bad tag", plain="not authentic"))
    why = None if flight.held else why_not_deliverable(state, flight)
    message = envelope.message
    return QueueRow(
        id=flight.name,
        src=envelope.src,
        dst=envelope.dst,
        label=paper_label(message),
        what=event_text(message),
        flags=tuple(flags),
        why=why.summary if why else "",  # a node's pane lists the options of its choice
        refusal=is_refusal(message),
        brief=why.brief if why else "",
    )


def has_bad_tag(world: World, envelope: Envelope) -> bool:
    """Check whether the receiver will fail to authenticate a message or its signed content."""
    auth = world.rules.model.auth
    return not envelope.genuine or unproved(envelope.message, auth, envelope.dst) is not None


def describe_origin(flight: InFlightMessage) -> str:
    """Describe where a message comes from: "copy of m7 · sent at event 4"."""
    sent = f"sent at event {flight.step}" if flight.step else "sent at startup"
    return f"{flight.origin} · {sent}" if flight.origin else sent
