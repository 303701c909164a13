"""A strategy for protocols with quorums and leaders.

Their bugs need several leaders in a row, each of which completes some work with a bare quorum and
leaves some unfinished. Random faults rarely let a leader get that far.
"""

from __future__ import annotations

from collections.abc import Sequence

from playground.core import Ask, Deliver, Fire
from playground.fuzz.runs.strategies import BURST_STEPS, Strategy
from playground.model_checker.walks.runner import Run, node_of
from playground.protocol import Pid

MAX_HOPS = 10
"""The number of message delays after which an exchange counts as finished."""


def run_epoch(strategy: Strategy) -> None:
    """Connect a quorum, provoke a change of leader, and submit requests."""
    adversary, random = strategy.adversary, strategy.random
    adversary.rates = adversary.rates._replace(duplicate=0, crash_point=0)
    previous = _recent_nodes(strategy.run)
    side = strategy.side = _pick_quorum(strategy)
    if random.random() < strategy.crashes / 2:
        adversary.crash(previous or side)
    if random.random() < 0.8:
        _elect(strategy, [pid for pid in side if pid not in previous])
    for _ in range(random.choice((0, 0, 1, 1, 1, 2))):
        adversary.ask(side, candidates=2 * len(side))
        if not _exchange(strategy, interrupt=strategy.unfinished):
            break
    if random.random() < 0.3:
        random.choice(
            (adversary.trigger_timeout, adversary.deliver_delayed, adversary.deliver_stale)
        )(side)
        _exchange(strategy, interrupt=0.3)


def _pick_quorum(strategy: Strategy) -> list[Pid]:
    """Leave out as many honest servers as the model tolerates."""
    run, random, limits = strategy.run, strategy.random, strategy.adversary.limits
    honest = sorted(limits.counted - run.corrupt)
    tolerated = min(run.model.crashes + limits.byzantine, (len(limits.counted) - 1) // 2)
    count = min(max(tolerated, 1), len(honest) - 1) if honest and random.random() < 0.85 else 0
    isolated = random.sample(honest, count)
    latest = next(iter(_recent_nodes(run)), None)  # it may hold state that no other node has
    if isolated and latest and latest in honest and random.random() < 0.5:
        isolated[0] = latest
    return [pid for pid in run.pids if pid not in isolated]


def _recent_nodes(run: Run) -> list[Pid]:
    """Return the nodes that took the last few steps, the latest first."""
    recent = reversed(run.log[-len(run.pids) - 1 :])
    return [node_of(action) for action in recent if isinstance(action, Deliver | Fire | Ask)]


def _elect(strategy: Strategy, returning: list[Pid]) -> None:
    """Prefer a candidate that was isolated until now, as its state is out of date."""
    adversary, run, random, side = strategy.adversary, strategy.run, strategy.random, strategy.side
    limits = adversary.limits
    candidates = returning if returning and random.random() < 0.6 else side
    if run.model.timing != "async":
        if limits.takers:
            adversary.report_oracle(side)
        for _ in range(random.choice((1, 3, 8))):
            adversary.trigger_timeout(side)
            _exchange(strategy, interrupt=0.1)
        return
    if limits.byzantine:  # no replica starts a view change alone, or without a pending request
        candidates, clients = side, [pid for pid in side if pid not in limits.counted]
        if random.random() < 0.5:
            adversary.ask(clients)
            adversary.fresh.clear()
        adversary.trigger_timeout(clients)
        _exchange(strategy, interrupt=0.5, hops=(1,))
    if limits.takers:
        adversary.report_oracle(side)
    else:
        adversary.suspect(candidates if any(map(run.timers, candidates)) else side)
    candidates = sorted({envelope.src for envelope in adversary.fresh})
    for _ in range(3):
        mark = len(run.changes)
        finished = _exchange(strategy, interrupt=strategy.hold)
        changed = {run.pids[change[0]] for change in run.changes[mark:]}
        if not (finished and candidates and changed.issubset(candidates)):
            return
        adversary.suspect(candidates)  # it was rejected, and tries again with a higher term


def _exchange(strategy: Strategy, interrupt: float, hops: Sequence[int] = ()) -> bool:
    """Deliver within the quorum, hop by hop.  Return False if it was interrupted."""
    adversary, random = strategy.adversary, strategy.random
    hops = hops or (
        (0, 1, 2, 2, 3, 3, 5) if adversary.limits.byzantine else (0, 0, 0, 1, 2, 2, 3, 4)
    )
    last = random.choice(hops) if random.random() < interrupt else MAX_HOPS
    for hop in range(last + 1):
        for _ in range(3):
            strategy.send_forgeries()
        receivers = (
            strategy.side
            if hop < last
            else random.sample(strategy.side, min(random.randrange(2 + hop), 1))
        )
        arriving = [envelope for envelope in adversary.fresh if envelope.dst in receivers]
        adversary.fresh = []
        if not arriving:
            break
        random.shuffle(arriving)
        for envelope in arriving[:BURST_STEPS]:
            strategy.deliver(envelope)
    adversary.fresh = []
    return last == MAX_HOPS
