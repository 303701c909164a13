"""Links that hold only so many messages: a node takes nothing that would make it send into a full
one."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from playground.core.errors import NotEnabled
from playground.core.network import Envelope
from playground.core.world import World


class Full(NotEnabled):
    """There is no room for what a node would send."""


def require_room(world: World, sent: Iterable[Envelope]) -> None:
    """Raises Full, if one of these does not fit on its link beside what is there."""
    if overfull := first_overfull(world.network, sent, world.rules.model.capacity or 0):
        raise Full(overfull)


def first_overfull(there: Iterable[Envelope], sent: Iterable[Envelope], capacity: int) -> str:
    """What does not fit; "" if there is room for all.  Each kind of message has its own."""
    sent = list(sent)
    held = Counter(map(_lane, there)) if sent else Counter()
    for envelope in sent:
        held[_lane(envelope)] += 1
        if held[_lane(envelope)] > capacity:
            kind = type(envelope.message).__name__
            return f"{envelope.src} has no room for a {kind} on {envelope.src}>{envelope.dst}"
    return ""


def _lane(envelope: Envelope) -> tuple[str, str, type]:
    return envelope.src, envelope.dst, type(envelope.message)
