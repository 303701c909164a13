"""A strategy for protocols with quorums and leaders.

Their bugs need several leaders in a row, each of which completes some work with a bare quorum and
leaves some unfinished. Random faults rarely let a leader get that far. So an *epoch* follows the
outline of one leader's term, and leaves only the details to chance:

1. Connect a bare quorum.
2. Perhaps restart a node.
3. Mostly, elect a leader.
4. Submit a few requests, until one is interrupted.
5. Perhaps let old messages or a deposed leader interfere.

A bare quorum has no node to spare. Messages and their replies are delivered within it, hop by hop,
and may be interrupted before they have run out (`exchanges`). Messages to nodes outside the quorum
are delayed, not lost, so a later epoch can still deliver them.

`strategy.side` holds the present quorum. `adversary.recovery` is set once a node has sent messages
as it recovered, that is, has asked its peers for help. The run's policy keeps some of the draws
below.
"""

from collections.abc import Callable, Sequence
from operator import attrgetter

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.elections import elect_leader
from playground.checking.fuzz.runs.exchanges import run_exchange
from playground.checking.fuzz.runs.strategies import Strategy
from playground.checking.fuzz.runs.twins import swap_twins
from playground.checking.model_checker.random_runs.runner import Run, node_of
from playground.core import Ask, Deliver, Fire
from playground.protocol import Pid

BARE_QUORUM_RATE = 0.85
"""How often nodes are left out. Otherwise all are connected, which lets stragglers catch up."""

ISOLATE_DOWN_RATE = 0.7
ISOLATE_LATEST_RATE = 0.5
"""How often the quorum leaves out a crashed node, which is of no use to it, or else the node that
acted last, which may hold state that no other node has."""

LEFTOVER_INTERRUPT_RATE = 0.7
"""How often the exchange that an earlier phase has left is interrupted again, so that the new
leader finds unfinished work."""

TWIN_SWAP_RATE = 0.5
"""How often the other twins take over, so that two quorums see different traitors."""

FURTHER_RESTART_RATE = 0.4
SAME_NODE_RATE = 0.7
"""Once a node has asked for help to recover: the least chance of another restart, and how often it
hits the same node. The replies to its first recovery can only do harm in a second one."""

FIRST_STALE_RATES = (0, 0.5, 1)
FURTHER_STALE_RATES = (0.5, 1, 1)
"""How often a recovering node gets old messages, before and after the first such recovery."""

RESTART_EXCHANGE_RATE = 0.7
RECOVERY_EXCHANGE_RATE = 0.9
RECOVERY_INTERRUPT_RATE = 0.2
"""How often all nodes exchange messages after a restart, without and with such a recovery, and how
often that is interrupted. Most recoveries finish, since the node is of no use until then."""

ELECTION_RATES = (0.3, 0.8, 0.9, 0.9)
"""How often an epoch has an election. In some runs, leaders last for several epochs."""

REQUEST_COUNTS = (0, 0, 1, 1, 1, 2)
"""The requests of an epoch. The bugs that it aims at need many leaders, but few requests."""

NEW_QUORUM_RATE = 0.2
"""How often the quorum that accepts a request is not the one that elected the leader."""

SMALLER_QUORUM_RATE = 0.5
"""How often an operator's request reaches one node less, since it may have shrunk the quorums."""

RETRY_COUNTS = (0, 1, 3)
"""The rounds of timers that a request may get to take effect, as it may wait for a heartbeat."""

DISTURBANCE_RATES = (0.1, 0.3, 0.8)
DISTURBANCE_INTERRUPT_RATE = 0.3
"""How often an epoch ends with a disturbance, and how often its exchanges are interrupted."""

OLD_MESSAGES_SHARE = 0.4
TIMEOUT_SHARE = 0.15
MAX_OLD_MESSAGES = 4
"""The shares of two kinds of disturbance. In the rest, a node outside the quorum acts."""


def run_epoch(strategy: Strategy, note: Callable[[Adversary], None] | None = None) -> None:
    """Run one epoch. `note` is called before each hop of its messages."""
    adversary = strategy.adversary
    random = strategy.random
    # The epoch places its faults itself, and random ones would only keep it from getting far. With
    # `stagger`, only one of the timers that are due fires, so that it can have its effect.
    adversary.rates = adversary.rates._replace(duplicate=0, crash_point=0, stagger=1)
    strategy.note = note
    recent = _list_recent_nodes(strategy.run)
    quorum = _pick_quorum(strategy)
    strategy.side = quorum
    run_exchange(strategy, LEFTOVER_INTERRUPT_RATE)
    if adversary.twins and random.random() < TWIN_SWAP_RATE:
        swap_twins(adversary)
    restart_rate = strategy.crash_weight / 2  # makes a probability of a weight that may exceed 1
    if adversary.recovery:
        restart_rate = max(restart_rate, FURTHER_RESTART_RATE)
    if random.random() < restart_rate:
        _restart(strategy, recent or quorum)
        recent = []  # so that every node of the quorum counts as returning
    if random.random() < adversary.policy.get("elect", ELECTION_RATES):
        elect_leader(strategy, returning=[pid for pid in quorum if pid not in recent])
    for _ in range(random.choice(REQUEST_COUNTS)):
        if random.random() < NEW_QUORUM_RATE:
            strategy.side = _pick_quorum(strategy, kept=_find_latest_node(strategy.run))
        if not _serve_request(strategy):
            break
    if random.random() < adversary.policy.get("disturb", DISTURBANCE_RATES):
        _disturb(strategy)


def _pick_quorum(strategy: Strategy, kept: Pid | None = None) -> list[Pid]:
    """Return the nodes to connect: mostly all but as many honest servers as a quorum can spare.

    That is 2 of 5 servers that may crash, and 2 of 7 with two traitors. `kept` is not left out,
    unless it is down.
    """
    run = strategy.run
    random = strategy.random
    limits = strategy.adversary.limits
    # `counted` are the nodes to which the model's fault bounds apply, such as the acceptors.
    servers = limits.counted.intersection(limits.crashable) or limits.counted
    honest = [pid for pid in sorted(servers - run.corrupt) if pid != kept]
    spare = (len(limits.counted) - 1) // 2
    if limits.byzantine:  # such quorums are larger than a majority
        spare = min(limits.crashes + limits.byzantine, spare)
    count = 0
    if honest and random.random() < BARE_QUORUM_RATE:
        # Leave out at least one if possible, but never all honest servers.
        count = min(max(spare, 1), len(honest) - 1)
    isolated = random.sample(honest, count)
    if isolated:
        latest = _find_latest_node(run)
        if run.down and random.random() < ISOLATE_DOWN_RATE:
            isolated[0] = min(run.down)
        elif latest and latest in honest and random.random() < ISOLATE_LATEST_RATE:
            isolated[0] = latest
    return [pid for pid in run.pids if pid not in isolated]


def _list_recent_nodes(run: Run) -> list[Pid]:
    """Return the nodes that took the last few steps, the latest first. It looks back as far as a
    broadcast and its cause, so these are roughly the nodes of the last quorum."""
    recent = reversed(run.log[-len(run.pids) - 1 :])
    return [node_of(action) for action in recent if isinstance(action, Deliver | Fire | Ask)]


def _find_latest_node(run: Run) -> Pid | None:
    """Return the node that acted last. After an exchange, that is often the leader."""
    return next(iter(_list_recent_nodes(run)), None)


def _restart(strategy: Strategy, candidates: Sequence[Pid]) -> None:
    """Crash a node, often the one that last asked for help, or recover one that is down. Then
    mostly let all nodes exchange messages, in which a recovering node may get old replies.
    """
    adversary = strategy.adversary
    random = strategy.random
    earlier = adversary.recovery
    if earlier and random.random() < SAME_NODE_RATE:
        candidates = [earlier.pid]
    adversary.crash(candidates)
    quorum = strategy.side
    usual_stale_rate = strategy.stale_rate
    strategy.side = strategy.run.pids
    strategy.stale_rate = random.choice(FURTHER_STALE_RATES if earlier else FIRST_STALE_RATES)
    # Unlike `earlier`, this includes a recovery that has only just begun.
    exchange_rate = RECOVERY_EXCHANGE_RATE if adversary.recovery else RESTART_EXCHANGE_RATE
    if random.random() < exchange_rate:
        run_exchange(strategy, RECOVERY_INTERRUPT_RATE)
    strategy.side = quorum
    strategy.stale_rate = usual_stale_rate


def _serve_request(strategy: Strategy) -> bool:
    """Submit a request, and fire timers until it has an observable effect, unless it is
    interrupted. Return False if it was."""
    adversary = strategy.adversary
    run = strategy.run
    requests = adversary.policy.select_kind(adversary.requests, attrgetter("kind"))
    # With two candidates for each node, one is likely to go to the leader.
    adversary.ask(strategy.side, 2 * len(strategy.side), requests or None)
    if adversary.operation and strategy.random.random() < SMALLER_QUORUM_RATE:
        _shrink_quorum(strategy)
    observed_before = run.ghosts  # what the properties have observed, such as commits
    if not run_exchange(strategy, strategy.request_interrupt_rate):
        return False
    for _ in range(strategy.random.choice(RETRY_COUNTS)):
        if run.ghosts != observed_before:
            break
        _retransmit_or_suspect(strategy)
    return True


def _shrink_quorum(strategy: Strategy) -> None:
    """Leave out one more node, but not the one that has just taken the request."""
    quorum = strategy.side
    latest = _find_latest_node(strategy.run)
    others = [pid for pid in quorum if pid != latest]
    left_out = strategy.random.choice(others or quorum)
    strategy.side = [pid for pid in quorum if pid != left_out] or quorum


def _retransmit_or_suspect(strategy: Strategy) -> None:
    """Fire the timers that do not change their nodes. If that has no effect, fire one that does."""
    adversary = strategy.adversary
    run = strategy.run
    earlier_changes = len(run.changes)
    timers = [fire for pid in strategy.side for fire in run.timers(pid)]
    for fire in timers:
        if run.is_enabled(fire) and not run.changes_node(fire):
            adversary.handle_event(fire)
    run_exchange(strategy, interrupt_rate=0)
    if len(run.changes) == earlier_changes:
        adversary.suspect(strategy.side)
        run_exchange(strategy, interrupt_rate=0)


def _disturb(strategy: Strategy) -> None:
    """Let old messages arrive, fire a timer, or let a node act that may not know that it was
    deposed."""
    adversary = strategy.adversary
    random = strategy.random
    pids = strategy.run.pids
    quorum = strategy.side
    draw = random.random()
    if draw < OLD_MESSAGES_SHARE:
        strategy.side = pids
        for _ in range(random.randint(1, MAX_OLD_MESSAGES)):
            run_exchange(strategy, DISTURBANCE_INTERRUPT_RATE)
            if not adversary.deliver_stale(pids):
                adversary.deliver_delayed(pids)
    elif draw < OLD_MESSAGES_SHARE + TIMEOUT_SHARE:
        adversary.trigger_timeout(quorum)
    else:
        servers = adversary.limits.counted
        outsiders = [pid for pid in pids if pid not in quorum or pid not in servers]
        tactic = random.choice((adversary.ask, adversary.trigger_timeout))
        tactic(outsiders or pids)
        strategy.side = [*outsiders, random.choice(quorum)]
    run_exchange(strategy, DISTURBANCE_INTERRUPT_RATE)
