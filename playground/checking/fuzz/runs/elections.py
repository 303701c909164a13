"""Brings about a change of leader within a quorum, without knowing what a leader is.

Protocols start an election on one of three signals: an oracle's report, a timeout, or the passing
of rounds or time. This module gives whichever the protocol takes, and lets the messages play out.
It tells success from the outside: the candidates are the nodes that send after the signal, and they
have failed if no other node changes its state. Nothing relies on that guess being right, since a
failed election is a valid run too.

`strategy.side` are the nodes that the current partition leaves connected, within which `exchanges`
delivers the fresh messages. `adversary.suspect(nodes)` fires a timer of these nodes that may depose
a leader.
"""

from collections.abc import Sequence

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.exchanges import run_exchange
from playground.checking.fuzz.runs.strategies import Strategy
from playground.core import Ask
from playground.protocol import Pid
from playground.protocol.detector import Accuse, Appoint, Clear

RETURNING_CANDIDATE_RATE = 0.6
"""How often the candidate is a node that has been away. Its old state makes it the riskiest."""

UNSEEN_REQUEST_RATE = 0.5
CLIENT_INTERRUPT_RATE = 0.5
"""Before a view change: how often a client makes a request that is delayed, so that it has one to
repeat, and how often the exchange that follows its timeout ends after one whole hop."""

WAITS = (1, 3, 8)
WAIT_INTERRUPT_RATE = 0.1
"""How often time passes, since a leader is deposed only after several heartbeats, and how often
the exchanges in between are interrupted. That is rare, because there are many of them."""

INTERRUPTIBLE_SHARE = 0.7
"""The share of elections that risk an interruption. The rest make sure that runs have leaders."""

MAX_ATTEMPTS = 4
"""The attempts of an election. A candidate with an old term needs a few to catch up."""

APPOINTMENT_RATE = 0.8
"""How often a leader oracle names one leader to the whole quorum, instead of any report to any."""

RETRACTION_RATE = 0.8
"""How often the suspicion of a node that is connected again is retracted. Some stay wrong."""


def elect_leader(strategy: Strategy, returning: list[Pid]) -> None:
    """Let `strategy.side` elect a leader. `returning` are its nodes that have not acted lately."""
    adversary = strategy.adversary
    run = strategy.run
    side = strategy.side
    candidates = side
    if returning and strategy.random.random() < RETURNING_CANDIDATE_RATE:
        candidates = returning
    if adversary.limits.byzantine:
        # No replica starts a view change alone, or without a pending request.
        candidates = side
        _let_client_retry(strategy)
    is_async = run.model.timing == "async"
    if adversary.limits.oracle_users:
        _report_partition(strategy, candidates)
    elif is_async:
        has_timers = any(map(run.timers, candidates))
        adversary.suspect(candidates if has_timers else side)
    if is_async:
        _campaign(strategy)
    else:
        _wait_for_timeouts(strategy)


def _let_client_retry(strategy: Strategy) -> None:
    """Let a client time out, so that it tells the replicas of a request that is not served."""
    adversary = strategy.adversary
    servers = adversary.limits.counted  # the nodes whose faults the model bounds
    clients = [pid for pid in strategy.side if pid not in servers]
    if strategy.random.random() < UNSEEN_REQUEST_RATE:
        adversary.ask(clients)
        adversary.fresh.clear()  # the request stays in flight, but no exchange delivers it
    adversary.trigger_timeout(clients)
    run_exchange(strategy, CLIENT_INTERRUPT_RATE, hops=(1,))


def _wait_for_timeouts(strategy: Strategy) -> None:
    for _ in range(strategy.random.choice(WAITS)):
        run_exchange(strategy, WAIT_INTERRUPT_RATE)
        strategy.adversary.trigger_timeout(strategy.side)
    run_exchange(strategy, WAIT_INTERRUPT_RATE)


def _campaign(strategy: Strategy) -> None:
    """Deliver the candidates' messages, and let them try again while no other node follows."""
    adversary = strategy.adversary
    run = strategy.run
    candidates = _list_senders(adversary)
    is_interruptible = strategy.random.random() < INTERRUPTIBLE_SHARE
    interrupt_rate = strategy.election_interrupt_rate if is_interruptible else 0
    for _ in range(MAX_ATTEMPTS):
        # `run.changes` has an entry for each change of a node's state, with the node's index first.
        earlier_changes = len(run.changes)
        has_sent = bool(adversary.fresh)
        is_finished = run_exchange(strategy, interrupt_rate)
        changed = {run.pids[index] for index, *_ in run.changes[earlier_changes:]}
        has_followers = not changed.issubset(candidates)
        if not is_finished or not candidates or has_followers:
            return
        # A rejected candidate tries again with a higher term. If it was ignored, another one does.
        was_ignored = has_sent and not changed
        adversary.suspect(strategy.side if was_ignored else candidates)
        candidates = _list_senders(adversary) or candidates
        interrupt_rate /= 2  # or the risks of all attempts would add up


def _list_senders(adversary: Adversary) -> list[Pid]:
    return sorted({envelope.src for envelope in adversary.fresh})


def _report_partition(strategy: Strategy, candidates: Sequence[Pid]) -> None:
    """Let the oracles name a new leader, or suspect the isolated nodes and trust the others."""
    adversary = strategy.adversary
    followers = adversary.limits.oracle_users.get(Appoint, ())
    informed = [pid for pid in followers if pid in strategy.side]
    if informed and strategy.random.random() < APPOINTMENT_RATE:
        _appoint_leader(adversary, informed, candidates)
    else:
        adversary.report_oracle(strategy.side)
        _retract_suspicions(adversary, strategy.side)


def _appoint_leader(adversary: Adversary, informed: list[Pid], candidates: Sequence[Pid]) -> None:
    """Name one leader to all informed nodes, if possible a candidate that does not lead yet."""
    # A node that already takes itself for the leader is not changed by its own appointment.
    not_leading = [pid for pid in informed if adversary.is_accepted(Ask(pid, Appoint(pid)))]
    preferred = [pid for pid in not_leading if pid in candidates]
    leader = adversary.random.choice(preferred or not_leading or informed)
    for pid in informed:
        adversary.handle_event(Ask(pid, Appoint(leader)))


def _retract_suspicions(adversary: Adversary, side: Sequence[Pid]) -> None:
    """Let the nodes of a side trust each other again, for the most part."""
    is_suspected: dict[tuple[Pid, Pid], bool] = {}  # by observer and subject, as last reported
    for action in adversary.run.log:
        if type(action) is Ask and action.pid in side and isinstance(action.input, Accuse | Clear):
            is_suspected[action.pid, action.input.who] = isinstance(action.input, Accuse)
    for (observer, subject), suspected in is_suspected.items():
        if suspected and subject in side and adversary.random.random() < RETRACTION_RATE:
            adversary.handle_event(Ask(observer, Clear(subject)))
