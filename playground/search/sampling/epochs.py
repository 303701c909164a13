"""A strategy for protocols with quorums and leaders.

Their bugs need several leaders in a row, each of which gets some work done with a bare quorum and
leaves some unfinished.  Faults at random rarely let a leader get that far.
"""

from __future__ import annotations

from playground.protocol import Pid
from playground.search.sampling.strategies import BURST, Strategy

HOPS = 10
"""Message delays after which an exchange counts as finished."""


def epoch(strategy: Strategy) -> None:
    """Connect a quorum, provoke a change of leader, and submit requests."""
    adversary, random = strategy.adversary, strategy.random
    adversary.rates = adversary.rates._replace(duplicate=0, crash_point=0)
    side = strategy.side = _quorum(strategy)
    if random.random() < strategy.crashes / 2:
        adversary.crash(side)
    if random.random() < 0.75:
        _elect(strategy)
    for _ in range(random.choice((0, 1, 1, 1, 2))):
        adversary.ask(side, candidates=2 * len(side))
        if not _exchange(strategy, interrupt=0.45):
            break
    if random.random() < 0.3:
        random.choice((adversary.timeout, adversary.deliver_delayed, adversary.deliver_stale))(side)
        _exchange(strategy, interrupt=0.3)


def _quorum(strategy: Strategy) -> list[Pid]:
    """Leave out as many honest servers as the model tolerates."""
    run, random, limits = strategy.run, strategy.random, strategy.adversary.limits
    honest = sorted(limits.counted - run.corrupt)
    tolerated = min(run.model.crashes + limits.byzantine, (len(limits.counted) - 1) // 2)
    count = min(max(tolerated, 1), len(honest) - 1) if honest and random.random() < 0.85 else 0
    isolated = random.sample(honest, count)
    return [pid for pid in run.pids if pid not in isolated]


def _elect(strategy: Strategy) -> None:
    adversary, run, random, side = strategy.adversary, strategy.run, strategy.random, strategy.side
    if adversary.limits.takers:
        adversary.oracle(side)
    if run.model.timing != "async":
        for _ in range(random.choice((1, 3, 8))):
            adversary.timeout(side)
            _exchange(strategy, interrupt=0.1)
        return
    if not adversary.limits.takers:
        if clients := [pid for pid in side if pid not in adversary.limits.counted]:
            adversary.timeout(clients)  # a retransmitted request starts the servers' timers
            _exchange(strategy, interrupt=0.2)
        adversary.suspect(side)
    candidates = sorted({envelope.src for envelope in adversary.fresh})
    mark = len(run.changes)
    finished = _exchange(strategy, interrupt=0.3)
    if finished and all(run.pids[change[0]] in candidates for change in run.changes[mark:]):
        adversary.suspect(candidates)  # rejected, so it tries again with a higher term
        _exchange(strategy, interrupt=0.3)


def _exchange(strategy: Strategy, interrupt: float) -> bool:
    """Deliver within the quorum, hop by hop.  Return False if it was interrupted."""
    adversary, random = strategy.adversary, strategy.random
    last = random.choice((0, 0, 1, 2, 2, 3, 4)) if random.random() < interrupt else HOPS
    for hop in range(last + 1):
        for _ in range(3):
            strategy.lie()
        receivers = (
            strategy.side if hop < last else random.sample(strategy.side, random.randrange(2))
        )
        arriving = [envelope for envelope in adversary.fresh if envelope.dst in receivers]
        adversary.fresh = []
        if not arriving:
            break
        random.shuffle(arriving)
        for envelope in arriving[:BURST]:
            strategy.deliver(envelope)
    adversary.fresh = []
    return last == HOPS
