"""Bounded links. A node does not handle an event that would make it send on a full link."""

from collections import Counter
from collections.abc import Iterable

from playground.core.errors import NotEnabled, Obstacle
from playground.core.network import Envelope
from playground.core.world import World


class LinkFull(NotEnabled):
    """A step would send on a full link. Its argument is the Obstacle."""


def require_capacity(world: World, sent: Iterable[Envelope]) -> None:
    """Raise LinkFull if any of these envelopes would exceed its link's capacity."""
    if overfull := describe_overflow(world.network, sent, world.rules.model.capacity or 0):
        raise LinkFull(overfull)


def describe_overflow(
    in_flight: Iterable[Envelope], sent: Iterable[Envelope], capacity: int
) -> Obstacle | None:
    """Describe the first envelope that does not fit, or return None. The capacity applies to each
    message type separately.
    """
    sent = list(sent)
    if not sent:
        return None
    lengths = Counter(map(_queue_of, in_flight))
    for envelope in sent:
        queue = _queue_of(envelope)
        lengths[queue] += 1
        if lengths[queue] > capacity:
            kind = type(envelope.message).__name__
            link = f"{envelope.src}>{envelope.dst}"
            summary = f"{envelope.src} cannot send {kind}: {link} is full"
            return Obstacle("full", summary, f"{link} full")
    return None


def _queue_of(envelope: Envelope) -> tuple[str, str, type]:
    return envelope.src, envelope.dst, type(envelope.message)
