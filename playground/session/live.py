"""The live schedule: run a protocol the way a cluster on a fast network would.

Rules
-----

The next action is the first of these that exists:

1. a pending choice, or the next input of a client program;
2. the delivery of the oldest message that can arrive;
3. an oracle report that differs from the last one its node received: leaders first, then
   suspicions, then views;
4. the timer with the earliest nominal deadline (`playground.session.nominal`). Models with rounds
   or clocks keep their own time: a due timer fires, or else the round ends or time passes.

Three exceptions keep one kind of action from shutting out the others:

- Backlog: if the oldest message was already old when the last timer fired, then newer messages
  and reports go first, and a timer fires after every BACKLOG_PER_TIMEOUT old messages per node.
  This applies only to asynchronous models without FIFO links, and only while a timer is set.
- Endless traffic: whenever the causal depth of the next message is a multiple of MAX_BUSY_DELAYS
  times the number of nodes, reports go first, and so do timers that were started that many delays
  earlier.
- Stopped time: with clocks, a timer that is due again and again at one instant gives way to the
  next deadline.

Theory of operation
-------------------

Protocols promise progress under partial synchrony: eventually messages are faster than timeouts,
and failure detectors tell the truth. The rules produce such a run. Messages take no nominal time,
so the heartbeat of a healthy leader arrives, and restarts an election timer, before that timer is
the earliest. If the leader is down or cut off, nothing restarts the timer, and it fires. Oracles
report from the world's actual crashes and partitions. A running node is suspected only if it is cut
off, the suspicion can be revoked, and neither the model nor a safety property assumes synchrony.

The schedule only proposes actions that a user could take. The session performs and checks them as
any others, so a wrong choice here can cost progress, but cannot produce a run that the core would
refuse. The choice depends on the state and the seed alone, since deadlines and past reports are
part of the state. The fields of `LiveSchedule` only cache what earlier calls found; they assume
that the calls follow one run, in which no held message is released.

Limits
------

This is one friendly run. That it reaches a goal says nothing about other schedules, and that it
misses one does not prove a dead end. It injects no faults and repairs none: it neither heals
partitions nor recovers nodes, and it repeats no lost request. In a model with rounds or a delay
bound, time passes even if a message waits behind a partition, which takes the run outside the
model. `SteadyStateDetector` is a heuristic, and never holds in a model with clocks.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence

from playground.core import Ask, CannotStep, Elapse, Fire, Tick, World, step
from playground.core.enabled import time_until_due
from playground.core.perfect_detector import list_view_changes
from playground.core.ranks import canonical_key
from playground.protocol import Input, Instant, Pid, Property, Timer
from playground.protocol.detector import Accuse, Appoint, Clear
from playground.protocol.execution import can_handle
from playground.protocol.membership import NewView
from playground.session.nominal import report_topic
from playground.session.schedule import (
    FairSchedule,
    Schedule,
    enabled_timers,
    idle_action,
    why_not_deliverable,
)
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction

MAX_BUSY_DELAYS = 16
"""The message delays, per node, after which a timer fires even though messages keep arriving."""

BACKLOG_PER_TIMEOUT = 2
"""The number of long-delayed messages, per node, that are delivered between two timeouts."""


def needs_perfect_detector(properties: Iterable[Property]) -> bool:
    """Check whether safety relies on synchrony, so that no running node may be suspected."""
    return any(p.kind != "eventually" and "synchrony" in p.needs for p in properties)


class LiveSchedule:
    """A schedule that keeps healthy leaders and replaces missing, crashed or partitioned ones.

    It ends when nothing can happen, or when `enough` holds and no message or report is due.
    """

    def __init__(
        self,
        properties: Iterable[Property],
        seed: int = 0,
        enough: Callable[[State], bool] = lambda _: False,
    ) -> None:
        self._enough = enough
        self.seed = seed
        self._messages = FairSchedule(seed)
        self._perfect = needs_perfect_detector(properties)
        self._all_reported: tuple[object, ...] = ()  # the last situation with no reports due

    def next(self, state: State) -> SessionAction | None:
        action = self._messages.pending(state)
        if action is None:
            if report := self.report(state):
                return report
            return None if self._enough(state) else choose_idle_action(state)
        if isinstance(action, MessageAction) and _is_backlog(state, action.key):
            newer = _deliver_recent(state) or self.report(state)
            action = newer or _fire_during_backlog(state) or action
        if isinstance(action, MessageAction):
            depth = state.flights[action.key].depth
            limit = MAX_BUSY_DELAYS * len(state.world.nodes)
            if depth and depth % limit == 0:  # endless traffic
                return self.report(state) or _fire_starved(state, depth - limit) or action
        return action

    def report(self, state: State) -> Ask | None:
        """Return the next oracle report that its node has not yet received."""
        world = state.world
        situation = world.down, world.cuts, state.reports
        if situation == self._all_reported:
            return None
        perfect = self._perfect or "synchrony" in world.rules.model.provides
        # The leader comes first: a node may react to a suspicion by writing to its leader.
        for ask in (
            *_leader_reports(state),
            *_suspicion_reports(state, perfect),
            *_membership_reports(state),
        ):
            about = report_topic(ask)
            if about and state.reports.get(about) != ask.input:
                return ask
        self._all_reported = situation
        return None


def propose_action(schedule: Schedule, state: State) -> SessionAction | None:
    """Return a schedule's next action, even if a handler fails while it is chosen."""
    try:
        return schedule.next(state)
    except CannotStep:  # the next round fails in a handler, which taking the step reports
        return Tick()


class SteadyStateDetector:
    """Detects a steady state in a live run: every timer has fired and no node has changed.

    `nodes` returns the part of a world that is compared. If the nodes keep changing, but for as
    long have only returned to earlier states, the run is not steady, and `is_cycling` is set.
    """

    def __init__(self, nodes: Callable[[World], object] = lambda world: world.nodes) -> None:
        self.is_cycling = False
        self._nodes = nodes
        self._last: object = None
        self._seen: set[object] = set()
        self._changed_at: Instant | int = 0
        self._new_at: Instant | int = 0

    def __call__(self, state: State) -> bool:
        if state.world.time is not None:
            return False
        now = state.clock.now
        # One period lets every timer fire, and a second one those that were started meanwhile.
        window = 2 * max((each.duration for each in state.clock.running.values()), default=0)
        nodes = self._nodes(state.world)
        if nodes != self._last:
            self._last = nodes
            self._changed_at = now
            if nodes not in self._seen:
                self._seen.add(nodes)
                self._new_at = now
            self.is_cycling = now - self._new_at > window
        return now - self._changed_at > window


class SettlingSchedule(LiveSchedule):
    """The live schedule until `is_done` holds or the nodes no longer change.

    by_rank  ballots that only grow are no change, as at an isolated candidate. A verdict needs this
             to end; a run that the user sees goes on, since a higher ballot may yet win
    """

    def __init__(
        self,
        properties: Iterable[Property],
        is_done: Callable[[State], bool],
        seed: int = 0,
        *,
        by_rank: bool = False,
    ) -> None:
        super().__init__(properties, seed, lambda state: is_done(state) or self.is_steady(state))
        self.is_steady = SteadyStateDetector(_rank_nodes) if by_rank else SteadyStateDetector()


def _rank_nodes(world: World) -> object:
    """Return the nodes with their ballots replaced by ranks."""
    return canonical_key(world)[0]


def choose_idle_action(state: State) -> SessionAction | None:
    """Choose the action when no message can arrive: fire a timer, advance time or end the round.

    Return None if nothing would change.
    """
    if state.world.rules.model.timing == "async":
        return _fire_earliest(state, enabled_timers(state))
    action = idle_action(state)
    is_looping = isinstance(action, Fire) and _stops_time(state, action)
    if is_looping and (by := time_until_due(state.world)):
        return Elapse(by)
    only_ticks = isinstance(action, Tick) and not state.world.timers
    if only_ticks and step(state.world, Tick()) == state.world:
        return None
    return action


def _stops_time(state: State, fire: Fire) -> bool:
    """Check whether a timer keeps firing at one instant.

    A layer written without clocks sets timers that are always due, so a failure detector below it
    would never time out.
    """
    # Both are step numbers. After time has passed, each node may need a step for its own timer. A
    # timer that has fired later than that, and is due yet again, counts as looping.
    last_firing = state.fired.get((fire.pid, fire.timer), 0)
    last_elapse = state.clock.elapsed
    return state.world.time is not None and last_firing > last_elapse + len(state.world.nodes)


def _is_backlog(state: State, key: int) -> bool:
    """Check whether a message had long been in flight when the last timer fired.

    With five nodes, it was sent over 5 * BACKLOG_PER_TIMEOUT steps before that (`clock.step`).
    A long partition leaves hundreds of stale retransmissions, and the cluster should not stall
    until all have arrived.
    """
    world = state.world
    model = state.world.rules.model
    if model.fifo or model.timing != "async" or not world.timers:
        return False
    return state.clock.step - state.flights[key].step > BACKLOG_PER_TIMEOUT * len(world.nodes)


def _deliver_recent(state: State) -> MessageAction | None:
    """Deliver the oldest message that was sent since the last timer fired."""
    # Messages get consecutive keys, and `clock.keys` is their count when the last timer fired.
    for key in range(state.clock.keys, state.keys):
        if key in state.flights and why_not_deliverable(state, state.flights[key]) is None:
            return MessageAction("deliver", key)
    return None


def _fire_during_backlog(state: State) -> Fire | None:
    """Fire the next timer if enough long-delayed messages have arrived since the last timeout.

    The threshold is BACKLOG_PER_TIMEOUT messages per node. Below it, return None.
    """
    steps_since = state.step - state.clock.step
    sent_since = state.keys - state.clock.keys
    # Newer messages go first, so the steps that they do not account for have delivered old ones.
    is_due = steps_since - sent_since >= BACKLOG_PER_TIMEOUT * len(state.world.nodes)
    return _fire_earliest(state, enabled_timers(state)) if is_due else None


def _fire_starved(state: State, depth: int) -> Fire | None:
    """Fire the earliest of the timers started at or before this causal depth, or return None.

    This keeps endless message traffic from postponing a timer forever.
    """
    running = state.clock.running
    old = [t for t in enabled_timers(state) if t in running and running[t].depth <= depth]
    return _fire_earliest(state, old)


def _fire_earliest(state: State, timers: Sequence[tuple[Pid, Timer]]) -> Fire | None:
    """Fire the timer with the earliest deadline. On a tie the older one fires, so a heartbeat
    precedes the timeout that it restarts even if neither declares a duration.
    """
    running = state.clock.running
    first = min(timers, key=lambda t: (running[t].due, running[t].order), default=None)
    return None if first is None else Fire(*first)


def _accepting_nodes(world: World, kind: type[Input]) -> list[Pid]:
    """Return the running nodes that accept this input."""
    up = (pid for pid in world.rules.pids if pid not in world.down)
    return [pid for pid in up if can_handle(world.nodes[pid], kind)]


def _are_connected(world: World, one: Pid, other: Pid) -> bool:
    return (one, other) not in world.cuts and (other, one) not in world.cuts


def _leader_reports(state: State) -> Iterator[Ask]:
    """Yield Omega's reports: each node follows the best-connected node that it can reach. Ties go
    to the node with the most followers, so a recovered node does not depose its successor.
    """
    world = state.world
    nodes = _accepting_nodes(world, Appoint)
    peers = {pid: [other for other in nodes if _are_connected(world, pid, other)] for pid in nodes}
    followers = Counter(state.reports.get((pid, Appoint)) for pid in nodes)
    rank = {pid: (len(peers[pid]), followers[Appoint(pid)]) for pid in nodes}
    for pid in nodes:
        yield Ask(pid, Appoint(max(peers[pid], key=rank.__getitem__, default=pid)))


def _suspicion_reports(state: State, perfect: bool) -> Iterator[Ask]:
    """Yield a failure detector's reports: perfect, or eventually perfect at nodes that can revoke a
    suspicion.
    """
    world = state.world
    forgiving = set(_accepting_nodes(world, Clear))
    for pid in _accepting_nodes(world, Accuse):
        fallible = pid in forgiving and not perfect
        for who in world.rules.pids:
            if who in world.down or (fallible and not _are_connected(world, pid, who)):
                yield Ask(pid, Accuse(who))
            elif pid in forgiving and (pid, who) in state.reports:  # only after an earlier report
                yield Ask(pid, Clear(who))


def _membership_reports(state: State) -> Iterator[Ask]:
    """Yield the report of a membership service that excludes only crashed nodes.

    It starts a view change, so one member gets it, unless it is already some node's latest report.
    """
    world = state.world
    accepting = _accepting_nodes(world, NewView)
    if len(accepting) + len(world.down) == len(world.nodes):  # all running nodes are members
        changes = list_view_changes(world, world.down)
        yield from (ask for ask in changes if ask.input not in state.reports.values())
