"""The state of a comparison after a step, from which its overview is drawn.

A `Standing` has a `LaneStanding` for each lane at one step, whose `LaneRun` knows the lane's run up
to the end of that step. Each cut or heal that alters the sides of the network begins a phase of the
run. A lane is a *store* if its clients read and write.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import NamedTuple

from playground.core import CannotStep, Fire, World
from playground.protocol import Input, Pid
from playground.protocol.consistency.history import History, Operation
from playground.protocol.services import Executed
from playground.session.branch import Branch
from playground.session.schedule import enabled_timers, why_not_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import MessageAction, advance
from playground.teaching.compare.overview.store import Store
from playground.teaching.compare.partition_status import (
    build_history,
    find_stale_reads,
    read_register_events,
)
from playground.teaching.compare.summaries import LaneSummary
from playground.text.verdict import STUCK
from playground.views.node_view import NodeView, node_view
from playground.views.partitions import partition_of
from playground.views.property_rows import PropertyRow
from playground.views.track import Track

MAX_ARRIVALS = 200
"""The most events that are tried to see whether an answer is on its way."""


class LaneSnapshot(NamedTuple):
    """A lane's run after a step.

    start   the state before the step, and `state` that after it
    before  the state against which changes are marked
    paused  the state before the output that answers the step's question, if there is one
    """

    title: str
    track: Track
    start: State
    before: State
    state: State
    paused: State | None = None


@dataclass
class LaneRun:
    """Facts about a lane's run so far. Its track lies on this `branch` of the session's history.

    `names_keys` says that the script uses several keys of a store, if only later. The caches know a
    state by its identity, which lasts as long as the track or the standing that holds it.
    """

    session: Session
    track: Track
    branch: Branch
    names_keys: bool
    _histories: dict[int, History] = field(default_factory=dict)
    _stale: dict[int, set[Operation]] = field(default_factory=dict)
    _arrived: dict[int, State] = field(default_factory=dict)
    _views: dict[tuple[Pid, int, int], NodeView] = field(default_factory=dict)

    @cached_property
    def worlds(self) -> list[World]:
        return [self.track.start.world, *(result.state.world for _, result in self.track.taken)]

    @cached_property
    def store(self) -> Store | None:
        history = self.read_history(self.track.get_state(self.track.last))
        return Store(self.worlds, history, self.names_keys) if history else None

    def read_history(self, state: State) -> History:
        """Return the reads and writes up to a state. A protocol that is no store has none."""
        key = id(state)
        if key not in self._histories:
            events = read_register_events(self.session, state.world) or ()
            self._histories[key] = build_history(self.session, events)
        return self._histories[key]

    def find_stale_reads(self, state: State) -> set[Operation]:
        if id(state) not in self._stale:
            self._stale[id(state)] = find_stale_reads(self.read_history(state))
        return self._stale[id(state)]

    def let_arrive(self, state: State) -> State:
        """Return the state once all that is on its way has arrived, with the replies to it.

        A client that waits may time out and try other servers, but no other timer fires. A crashed
        node's messages stay in flight, since they may never arrive.
        """
        if id(state) not in self._arrived:
            end = state
            timeouts: Counter[Pid] = Counter()
            with suppress(CannotStep):  # it is reported if the real run gets there
                while end.step - state.step < MAX_ARRIVALS:
                    action = _find_arrival(end) or _take_timeout(end, timeouts)
                    if action is None:
                        break
                    end = advance(end, action, self.session.monitor).state
            self._arrived[id(state)] = end
        return self._arrived[id(state)]

    def view(self, pid: Pid, before: State, state: State) -> NodeView:
        key = pid, id(before), id(state)
        if key not in self._views:
            self._views[key] = node_view(pid, before, state)
        return self._views[key]

    def find_phase_start(self, step: int) -> int:
        """Return the step that began the phase that `step` is in."""
        first = self.track.start.step
        sides = partition_of(self.worlds[step - first]).sides
        while step > first and partition_of(self.worlds[step - first - 1]).sides == sides:
            step -= 1
        return step


def _find_arrival(state: State) -> MessageAction | None:
    for flight in state.in_flight():
        is_sure = flight.envelope.src not in state.world.down
        if is_sure and why_not_deliverable(state, flight) is None:
            return MessageAction("deliver", flight.key)
    return None


def _take_timeout(state: State, taken: Counter[Pid]) -> Fire | None:
    """Choose and count the timeout of a client that waits. It gets one for each other node."""
    clients = {each.pid for each in state.requests if each.pending}
    for pid, timer in enabled_timers(state):
        if pid in clients and taken[pid] < len(state.world.rules.pids) - 1:
            taken[pid] += 1
            return Fire(pid, timer)
    return None


class LaneStanding(NamedTuple):
    """A lane after a step.

    run          its snapshot at that step
    whole        its run up to the end of the step
    summary      its verdicts and last outputs
    since        the start of the last step in which any lane had a request or an output
    shows_goals  the step is about goals that are stuck
    """

    run: LaneSnapshot
    whole: LaneRun
    summary: LaneSummary
    since: int
    shows_goals: bool = False

    @property
    def is_split(self) -> bool:
        return partition_of(self.run.state.world).split

    @property
    def has_clients_news(self) -> bool:
        """Whether the step has had a request or an output, other than a replica's `Executed`."""
        before, after = self.run.start, self.run.state
        new = (each.output for each in after.last_outputs.values() if each.step > before.step)
        return after.asks != before.asks or not all(isinstance(each, Executed) for each in new)

    @property
    def is_stuck(self) -> bool:
        return any(word in STUCK for _, word in self.summary.goals)

    @property
    def unreached_goals(self) -> list[PropertyRow]:
        """The goals that the protocol promises and the run has not reached, stuck ones first.

        A lane that has yet to get its first request waits for none.
        """
        state = self.run.state
        handled = (event for node in state.world.nodes.values() for event in node.handlers)
        if not state.requests and any(issubclass(event, Input) for event in handled):
            return []
        rows = (row for row in self.summary.goal_rows if row.word != "reached" and not row.optional)
        return sorted(rows, key=lambda row: not row.has_failed)

    @property
    def retries_in_vain(self) -> bool:
        """Whether a client has timed out in a partition, and a long trial run misses a goal.

        This stands in for `is_stuck` where no goal is known to be stuck: Raft's terms can grow
        forever, so its run never repeats a state.
        """
        if not (self.is_split and any(row.is_missed for row in self.summary.goal_rows)):
            return False
        state = self.run.state
        for request in state.requests:
            if request.pending and not request.crashed:
                actions = (each for each, _ in self.run.track.list_taken(request.step, state.step))
                if any(isinstance(each, Fire) and each.pid == request.pid for each in actions):
                    return True
        return False

    @property
    def failures(self) -> list[PropertyRow]:
        """The violated properties, and the goals that are stuck where the script is about that.

        In a partition, a store's clients show those.
        """
        if not self.shows_goals or (self.is_split and self.whole.store):
            return [*self.summary.violations]
        return [*self.summary.violations, *(row for row in self.summary.rows if row.word in STUCK)]


class Standing(NamedTuple):
    """All lanes after a step, and what the step asks to see of them.

    previous       the standing after the narrated step before
    fields         the fields that the script has chosen, if any
    checked        the fields that the step checks in any lane
    costs          the measures of cost that the step checks
    names_nodes    its narration or its command names a node
    is_typed       it is a typed command, which no slide shows
    has_partition  a lane has had a partition, or the script has one
    """

    lanes: Sequence[LaneStanding]
    previous: Standing | None = None
    fields: Sequence[str] | None = None
    checked: Sequence[str] = ()
    costs: Sequence[str] = ()
    names_nodes: bool = False
    is_typed: bool = False
    has_partition: bool = False

    @property
    def shown_fields(self) -> Sequence[str]:
        return self.fields or self.checked

    @property
    def is_split(self) -> bool:
        """Whether a lane has a partition now."""
        return any(lane.is_split for lane in self.lanes)

    @property
    def is_about_cap(self) -> bool:
        """Whether it compares stores in a partition, as lessons on the CAP theorem do."""
        return self.has_partition and all(lane.whole.store for lane in self.lanes)

    @property
    def is_anonymous(self) -> bool:
        """Whether nodes go unnamed. In a partition, a node's side says more than its name."""
        return self.has_partition and not self.names_nodes

    def pause(self) -> Standing:
        """Return the standing for the step's question: each lane before it gives the answer."""
        return self._show([_pause(lane.run) for lane in self.lanes])

    def settle(self) -> Standing:
        """Return the standing with nothing marked as just changed."""
        runs = (lane.run for lane in self.lanes)
        return self._show([run._replace(start=run.state, before=run.state) for run in runs])

    def _show(self, runs: Sequence[LaneSnapshot]) -> Standing:
        lanes = [lane._replace(run=run) for lane, run in zip(self.lanes, runs, strict=True)]
        return self._replace(lanes=lanes)

    def walk_back(self) -> Iterator[Standing]:
        """Yield this standing and the earlier ones."""
        standing: Standing | None = self
        while standing:
            yield standing
            standing = standing.previous

    def recall_failures(self, index: int) -> list[PropertyRow]:
        """Return those of a lane's failures that it had after the step before, too."""
        earlier = self.previous.lanes[index].failures if self.previous else ()
        lasting = {(row.name, row.word) for row in self.lanes[index].failures}
        return [row for row in earlier if (row.name, row.word) in lasting]


def _pause(run: LaneSnapshot) -> LaneSnapshot:
    return run._replace(before=run.start, state=run.paused) if run.paused else run
