"""A strategy for protocols with quorums and leaders.

Their bugs need several leaders in a row, each of which completes some work with a bare quorum and
leaves some unfinished. Random faults rarely let a leader get that far.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from playground.core import Ask, Deliver, Fire
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.strategies import BURST_STEPS, Strategy
from playground.fuzz.runs.twins import swap_twins
from playground.model_checker.walks.runner import Run, node_of
from playground.protocol import Pid
from playground.protocol.detector import Accuse, Appoint, Clear

MAX_HOPS = 10
"""The number of message delays after which an exchange counts as finished."""


def run_epoch(strategy: Strategy, note: Callable[[Adversary], None] | None = None) -> None:
    """Perhaps restart a node; then connect a quorum, change the leader, and submit requests."""
    adversary = strategy.adversary
    random = strategy.random
    adversary.rates = adversary.rates._replace(duplicate=0, crash_point=0, stagger=1)
    strategy.note, previous = note, _recent_nodes(strategy.run)
    side = strategy.side = _pick_quorum(strategy)
    _exchange(strategy, interrupt=0.7)  # what an earlier phase has left unfinished
    if adversary.twins and random.random() < 0.5:
        swap_twins(adversary)
    if random.random() < max(strategy.crashes / 2, 0.4 if adversary.recovery else 0):
        _restart(strategy, previous or side)
        previous = []
    if random.random() < adversary.policy.get("elect", (0.3, 0.8, 0.9, 0.9)):
        _elect(strategy, [pid for pid in side if pid not in previous])
    for _ in range(random.choice((0, 0, 1, 1, 1, 2))):
        if random.random() < 0.2:  # the quorum that accepts need not be the one that elected
            strategy.side = _pick_quorum(strategy, _recent_nodes(strategy.run)[:1])
        if not _serve(strategy):
            break
    if random.random() < adversary.policy.get("disturb", (0.1, 0.3, 0.8)):
        _disturb(strategy)


def _disturb(strategy: Strategy) -> None:
    """Let old messages arrive, or let a node act that may not know that it was deposed."""
    adversary = strategy.adversary
    random = strategy.random
    pids = strategy.run.pids
    side = strategy.side
    draw = random.random()
    if draw < 0.4:
        strategy.side = pids
        for _ in range(random.randint(1, 4)):
            _exchange(strategy, interrupt=0.3)
            if not adversary.deliver_stale(pids):
                adversary.deliver_delayed(pids)
    elif draw < 0.55:
        adversary.trigger_timeout(side)
    else:
        outside = [pid for pid in pids if pid not in side or pid not in adversary.limits.counted]
        random.choice((adversary.ask, adversary.trigger_timeout))(outside or pids)
        strategy.side = [*outside, random.choice(side)]
    _exchange(strategy, interrupt=0.3)


def _restart(strategy: Strategy, recent: Sequence[Pid]) -> None:
    """Crash a node, often the same as last time. It may get old replies when it recovers."""
    adversary = strategy.adversary
    run = strategy.run
    random = strategy.random
    last = adversary.recovery
    adversary.crash([last[0]] if last and random.random() < 0.7 else recent)
    usual = strategy.side, strategy.stale
    strategy.side = run.pids
    strategy.stale = random.choice((0.5, 1, 1) if last else (0, 0.5, 1))
    if random.random() < (0.9 if adversary.recovery else 0.7):
        _exchange(strategy, interrupt=0.2)
    strategy.side, strategy.stale = usual


def _pick_quorum(strategy: Strategy, kept: Sequence[Pid] = ()) -> list[Pid]:
    """Leave out as many honest servers as a quorum can spare."""
    run = strategy.run
    random = strategy.random
    limits = strategy.adversary.limits
    honest = sorted((limits.counted & {*limits.crashable} or limits.counted) - run.corrupt)
    honest = [pid for pid in honest if pid not in kept]
    minority = (len(limits.counted) - 1) // 2
    tolerated = min(limits.crashes + limits.byzantine, minority) if limits.byzantine else minority
    count = min(max(tolerated, 1), len(honest) - 1) if honest and random.random() < 0.85 else 0
    isolated = random.sample(honest, count)
    latest = next(iter(_recent_nodes(run)), None)  # it may hold state that no other node has
    if isolated and run.down and random.random() < 0.7:
        isolated[0] = min(run.down)
    elif isolated and latest and latest in honest and random.random() < 0.5:
        isolated[0] = latest
    return [pid for pid in run.pids if pid not in isolated]


def _recent_nodes(run: Run) -> list[Pid]:
    """Return the nodes that took the last few steps, the latest first."""
    recent = reversed(run.log[-len(run.pids) - 1 :])
    return [node_of(action) for action in recent if isinstance(action, Deliver | Fire | Ask)]


def _elect(strategy: Strategy, returning: list[Pid]) -> None:
    """Prefer a candidate that was isolated until now, as its state is out of date."""
    adversary = strategy.adversary
    run = strategy.run
    random = strategy.random
    side = strategy.side
    limits = adversary.limits
    candidates = returning if returning and random.random() < 0.6 else side
    if limits.byzantine:  # no replica starts a view change alone, or without a pending request
        candidates = side
        clients = [pid for pid in side if pid not in limits.counted]
        if random.random() < 0.5:
            adversary.ask(clients)
            adversary.fresh.clear()
        adversary.trigger_timeout(clients)
        _exchange(strategy, interrupt=0.5, hops=(1,))
    if limits.takers:
        _report_partition(strategy, candidates)
    elif run.model.timing == "async":
        adversary.suspect(candidates if any(map(run.timers, candidates)) else side)
    if run.model.timing != "async":
        for _ in range(random.choice((1, 3, 8))):
            _exchange(strategy, interrupt=0.1)
            adversary.trigger_timeout(side)
        _exchange(strategy, interrupt=0.1)
        return
    candidates = sorted({envelope.src for envelope in adversary.fresh})
    interrupt = strategy.hold if random.random() < 0.7 else 0
    for _ in range(4):
        mark = len(run.changes)
        sent = bool(adversary.fresh)
        finished = _exchange(strategy, interrupt)
        changed = {run.pids[change[0]] for change in run.changes[mark:]}
        if not (finished and candidates and changed.issubset(candidates)):
            return
        # It was rejected, and tries again with a higher term. If it was ignored, another one does.
        adversary.suspect(candidates if changed or not sent else side)
        candidates = sorted({envelope.src for envelope in adversary.fresh}) or candidates
        interrupt /= 2


def _report_partition(strategy: Strategy, candidates: Sequence[Pid]) -> None:
    """Let the oracles name a new leader, or suspect the isolated nodes and trust the others."""
    adversary = strategy.adversary
    run = strategy.run
    random = strategy.random
    side = strategy.side
    takers = adversary.limits.takers
    informed = [pid for pid in takers.get(Appoint, ()) if pid in side]
    if informed and random.random() < 0.8:
        asks = [Ask(pid, Appoint(pid)) for pid in informed]
        new = [ask.pid for ask in asks if adversary.is_accepted(ask)]
        leader = random.choice([pid for pid in new if pid in candidates] or new or informed)
        for pid in informed:
            adversary.handle_event(Ask(pid, Appoint(leader)))
        return
    adversary.report_oracle(side)
    asked = [action for action in run.log if type(action) is Ask and action.pid in side]
    verdicts = {(a.pid, a.input.who): a.input for a in asked if isinstance(a.input, Accuse | Clear)}
    for (pid, who), verdict in verdicts.items():
        if isinstance(verdict, Accuse) and who in side and random.random() < 0.8:
            adversary.handle_event(Ask(pid, Clear(who)))


def _serve(strategy: Strategy) -> bool:
    """Submit a request, and fire timers until it has an observable effect, unless it is
    interrupted. Return False if it was."""
    adversary = strategy.adversary
    run = strategy.run
    side = strategy.side
    requests = adversary.policy.select_kind(adversary.requests, lambda r: r.templates[0].kind)
    adversary.ask(side, 2 * len(side), requests or None)
    if adversary.operation and strategy.random.random() < 0.5:  # the quorums may have shrunk
        spare = [pid for pid in side if pid not in _recent_nodes(run)[:1]]
        left_out = strategy.random.choice(spare or side)
        side = strategy.side = [pid for pid in side if pid != left_out] or side
    before = run.ghosts
    if not _exchange(strategy, interrupt=strategy.unfinished):
        return False
    for _ in range(strategy.random.choice((0, 1, 3))):
        if run.ghosts != before:
            break
        mark = len(run.changes)
        for fire in [fire for pid in side for fire in run.timers(pid)]:
            if run.is_enabled(fire) and not run.changes_node(fire):  # a retransmission
                adversary.handle_event(fire)
        _exchange(strategy, interrupt=0)
        if len(run.changes) == mark:
            adversary.suspect(side)
            _exchange(strategy, interrupt=0)
    return True


def _exchange(strategy: Strategy, interrupt: float, hops: Sequence[int] = ()) -> bool:
    """Deliver within the quorum, hop by hop.  Return False if it was interrupted."""
    adversary = strategy.adversary
    random = strategy.random
    hops = hops or (
        (0, 1, 2, 2, 3, 3, 5) if adversary.limits.byzantine else (0, 0, 0, 1, 2, 2, 3, 4)
    )
    last = random.choice(hops) if random.random() < interrupt else MAX_HOPS
    for hop in range(last + 1):
        if strategy.note:
            strategy.note(adversary)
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
        if adversary.policy.get("race", (False, False, True)):  # as in a wave, but for each link
            arriving.sort(key=adversary.policy.get_speed)
            fastest = {(e.src, e.dst): type(e.message) for e in arriving}
            arriving = [e for e in arriving if type(e.message) is fastest[e.src, e.dst]]
        random.shuffle(arriving)
        for envelope in arriving[:BURST_STEPS]:
            strategy.deliver(envelope)
    adversary.fresh = []
    return last == MAX_HOPS
