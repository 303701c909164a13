"""Tells a node that waits for absent nodes from one that the running nodes could serve.

An unblocked run brings back the crashed and the cut-off nodes, so a wait names those. That misleads
if enough of their peers are running, and the block comes from an answer that is ignored: the latest
on its route has had no effect. For example, a candidate that discards the votes of the one other
running server only seems to wait for the third.

A retransmission is ignored too, and rightly. So the peers count only if the awaited messages, sent
in their names, would let the node go on. A peer whose answer has been counted does not pass that.
A peer that does not answer is never blamed, since it may have nothing to send.
"""

from collections.abc import Sequence

from playground.core import Envelope
from playground.session.long_run import Slices
from playground.values import naturally, replace
from playground.why.run import route_of
from playground.why.waiting.owed import is_absent
from playground.why.waiting.probe import DeliveryProbe
from playground.why.waiting.standstill import Standstill


def find_ignored(
    probe: DeliveryProbe, standstill: Standstill, awaited: Sequence[Envelope]
) -> Slices[tuple[Envelope, ...]]:
    """Return the answers that a node ignores from peers that could stand in for the absent senders
    of its `awaited` answers, or () if there are no such peers. Raises OutOfSteps.
    """
    world = standstill.state.world
    pid = awaited[0].dst
    are_absent = all(is_absent(envelope.src, pid, world) for envelope in awaited)
    if not (are_absent and probe.has_asked_for(awaited)):
        return ()
    absent = awaited[0].src
    kinds = {route_of(envelope).kind for envelope in awaited}
    ignored = {e.src: e for e in standstill.ignored if e.dst == pid and route_of(e).kind in kinds}
    peers = [
        peer
        for peer in naturally(ignored)
        if type(world.nodes[peer]) is type(world.nodes[absent]) and not is_absent(peer, pid, world)
    ]
    forged = [replace(e, src=peer) for peer in peers for e in awaited if e.src == absent]
    if forged and (yield from probe.goes_on(forged)):
        return tuple(ignored[peer] for peer in peers)
    return ()
