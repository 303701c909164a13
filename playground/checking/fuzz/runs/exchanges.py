"""Plays out an exchange of messages within a quorum, and may interrupt it halfway.

A *hop* delivers all fresh messages at once, and their replies make up the next hop. In Paxos, for
example, the hops are Prepare, Promise, Accept and Accepted. Stopping after a whole number of hops
aims at the states between two phases of a protocol, such as "promised but not accepted". The last
hop reaches one node at most, so that a node may know what no other does.

An exchange leaves no message fresh. What it has not delivered stays in flight, for later phases.
"""

from collections.abc import Sequence

from playground.checking.fuzz.runs.policy import Policy
from playground.checking.fuzz.runs.strategies import BURST_STEPS, Strategy
from playground.core import Envelope
from playground.protocol import Pid

MAX_HOPS = 10
"""The number of message delays after which an exchange counts as finished."""

INTERRUPTED_HOPS = (0, 0, 0, 1, 2, 2, 3, 4)
BYZANTINE_INTERRUPTED_HOPS = (0, 1, 2, 2, 3, 3, 5)
"""The whole hops of an exchange that is interrupted. Byzantine protocols have more phases."""

FORGERY_BURSTS = 3
"""The chances that traitors get to forge before each hop. Other strategies give them one before
each delivery, and a hop has several deliveries."""

HAS_RACES = (False, False, True)
"""Whether a run delivers only the fastest kind of message on each link, which slows progress."""


def run_exchange(strategy: Strategy, interrupt_rate: float, hops: Sequence[int] = ()) -> bool:
    """Deliver within `strategy.side`, hop by hop, and return whether that was not interrupted.

    That side has the nodes that the current partition leaves connected.

    hops  the numbers of whole hops after which it may be interrupted, if not the usual ones
    """
    adversary = strategy.adversary
    random = strategy.random
    if not hops:
        hops = BYZANTINE_INTERRUPTED_HOPS if adversary.limits.byzantine else INTERRUPTED_HOPS
    last_hop = random.choice(hops) if random.random() < interrupt_rate else MAX_HOPS
    for hop in range(last_hop + 1):
        if strategy.note:  # a callback that is to see the state before each hop
            strategy.note(adversary)
        for _ in range(FORGERY_BURSTS):
            strategy.send_forgeries()
        receivers = strategy.side if hop < last_hop else _pick_last_receivers(strategy, hop)
        arriving = [envelope for envelope in adversary.fresh if envelope.dst in receivers]
        adversary.fresh = []
        if not arriving:
            break
        # The setting is drawn on first use, and then stays the same for the run.
        if adversary.policy.get("race", HAS_RACES):
            arriving = _keep_fastest(arriving, adversary.policy)
        random.shuffle(arriving)
        for envelope in arriving[:BURST_STEPS]:
            strategy.deliver(envelope)
    adversary.fresh = []
    return last_hop == MAX_HOPS


def _pick_last_receivers(strategy: Strategy, hop: int) -> list[Pid]:
    """Return one node, or with probability 1 / (hop + 2) none."""
    if strategy.random.randrange(hop + 2) == 0:
        return []
    return strategy.random.sample(strategy.side, 1)


def _keep_fastest(arriving: list[Envelope], policy: Policy) -> list[Envelope]:
    """Return the messages of the fastest kind on each link."""
    slowest_first = sorted(arriving, key=policy.get_speed)
    fastest = {(e.src, e.dst): type(e.message) for e in slowest_first}  # later ones overwrite
    return [e for e in slowest_first if type(e.message) is fastest[e.src, e.dst]]
