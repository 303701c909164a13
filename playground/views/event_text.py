"""A message, timer, input or output as text: its label, its command syntax and its paper name."""

from playground.core import Envelope
from playground.notation.node_names import link_text
from playground.notation.value_parser import to_snake_case
from playground.protocol import Event as ProtocolEvent
from playground.protocol.labels import SEPARATOR, describe
from playground.text.signatures import format_unrounded
from playground.text.styled_text import format_short, make_visible

REFUSAL_WORDS = ("refused", "refuse", "rejected", "reject", "denied", "deny", "nack", "abort", "no")
"""The last words of message names that denote a negative reply."""

REFUSALS = (*REFUSAL_WORDS, "not ok", "not success", "not granted", "not accepted")
"""The parts of a label that say no. Without one, "Appended" or "Vote" would read as a yes."""


def event_text(event: ProtocolEvent) -> str:
    """Return the name and label of an event: "Vote term 7 · granted"."""
    return make_visible(describe(event))


def split_label(event: ProtocolEvent) -> tuple[str, tuple[str, ...]]:
    """Split "Vote term 7 · granted" into its name and its two parts."""
    name, _, rest = event_text(event).partition(" ")
    return name, tuple(rest.split(SEPARATOR)) if rest else ()


def format_positional(event: ProtocolEvent) -> str:
    """Return an event's name and field values for machine-readable output: "Vote 7 true"."""
    return " ".join([type(event).__name__, *map(format_unrounded, event)])


def spell_event(event: ProtocolEvent) -> str:
    """Return an event in command syntax, with field names: "Accept n=(1,p1) value=A"."""
    return " ".join([type(event).__name__, *_spell_fields(event)])


def spell_envelope(envelope: Envelope) -> str:
    """Return a message and its link in command syntax: "Accept p1>a2 n=(1,p1) value=A"."""
    message = envelope.message
    link = link_text(envelope.src, envelope.dst)
    return " ".join([type(message).__name__, link, *_spell_fields(message)])


def _spell_fields(event: ProtocolEvent) -> list[str]:
    return [f"{name}={format_short(getattr(event, name))}" for name in event.names()]


def is_refusal(event: ProtocolEvent) -> bool:
    """Return whether an event is a negative reply, such as VoteNo or PrepareNack.

    Messages declare nothing of the kind, so the last word of the class's name decides, or a label
    as in "Vote term 2 · denied". That affects only how a run is shown, and no verdict.
    """
    has_false_flag = any(value is False for value in event)  # else the word may be mere data
    if has_false_flag and {"denied", "refused", "rejected"}.intersection(split_label(event)[1]):
        return True
    return to_snake_case(type(event).__name__).rpartition("_")[2] in REFUSAL_WORDS


def paper_label(event: ProtocolEvent | type[ProtocolEvent]) -> str:
    """Return an event's name in the paper, or "" if that only repeats its class name.

    Prepare gives "1a". Labels such as PREPARE, LEASE_REQ (for LeaseReq) and SORDER (for Order) give
    "".
    """
    kind = event if isinstance(event, type) else type(event)
    same = kind.__name__.lower() in kind.label.lower().replace("_", "").replace("-", "")
    return "" if same or kind.label == kind.__name__ else kind.label
