"""Bounded links. A node does not handle an event that would make it send on a full link."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from playground.core.errors import NotEnabled
from playground.core.network import Envelope
from playground.core.world import World


class LinkFull(NotEnabled):
    """A step would send on a full link."""


def require_capacity(world: World, sent: Iterable[Envelope]) -> None:
    """Raise LinkFull if any of these envelopes would exceed its link's capacity."""
    if overfull := describe_overflow(world.network, sent, world.rules.model.capacity or 0):
        raise LinkFull(overfull)


def describe_overflow(there: Iterable[Envelope], sent: Iterable[Envelope], capacity: int) -> str:
    """Describe the first envelope that does not fit, or return "". The capacity applies to each
    message type separately.
    """
    sent = list(sent)
    held = Counter(map(_queue_of, there)) if sent else Counter()
    for envelope in sent:
        held[_queue_of(envelope)] += 1
        if held[_queue_of(envelope)] > capacity:
            kind = type(envelope.message).__name__
            return f"{envelope.src} cannot send {kind}: {envelope.src}>{envelope.dst} is full"
    return ""


def _queue_of(envelope: Envelope) -> tuple[str, str, type]:
    return envelope.src, envelope.dst, type(envelope.message)
