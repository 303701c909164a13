"""The state of a comparison after a step, as its slides need it.

A comparison runs one script on several protocols, each in its *lane*. A `Standing` has a
`LaneStanding` for each lane at one step. All standings of a lane share a `LaneRun`, which knows the
whole run, so that early slides already have the form that later ones need. A *phase* is a part of a
run in which the sides of the network stay the same. A lane is a *store* if its clients read and
write, and a goal is *stuck* if it is blocked or in a livelock.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import takewhile
from typing import NamedTuple

from playground.core import World
from playground.protocol.consistency.history import History
from playground.protocol.services import Executed
from playground.session.session import Session
from playground.session.state import State
from playground.session.verbs import StepVerb
from playground.teaching.compare.partition_status import build_history, read_register_events
from playground.teaching.compare.summaries import LaneSummary
from playground.teaching.slides.lane_store import Store
from playground.teaching.slides.snapshots import Snapshot, Track
from playground.text.verdict import STUCK
from playground.views.partitions import partition_of
from playground.views.property_rows import PropertyRow


@dataclass
class LaneRun:
    """Facts about a lane's whole run. They are cached, so ask only after the script has ended."""

    session: Session
    track: Track

    @cached_property
    def worlds(self) -> list[World]:
        return [self.track.start.world, *(result.state.world for _, result in self.track.moves)]

    @cached_property
    def has_partition(self) -> bool:
        return any(partition_of(world).split for world in self.worlds)

    @cached_property
    def store(self) -> Store | None:
        history = self.read_history(self.worlds[-1])
        return Store(self.worlds, history) if history else None

    def read_history(self, world: World) -> History:
        """Return the reads and writes so far. A protocol that is no store has none."""
        return build_history(self.session, read_register_events(self.session, world) or ())

    def find_phase_start(self, step: int) -> int:
        """Return the step that began the phase that `step` is in."""
        first = self.track.start.step
        sides = partition_of(self.worlds[step - first]).sides
        while step > first and partition_of(self.worlds[step - first - 1]).sides == sides:
            step -= 1
        return step

    def find_phase_end(self, step: int) -> int:
        """Return the last step of the phase that `step` is in."""
        first, *later = self.worlds[step - self.track.start.step :]
        sides = partition_of(first).sides
        same = takewhile(lambda world: partition_of(world).sides == sides, later)
        return step + len([*same])


class LaneStanding(NamedTuple):
    """A lane after a step.

    run      its snapshot at that step
    whole    its whole run
    summary  its verdicts and last outputs
    since    the start of the last step in which any lane had a request or an output
    """

    run: Snapshot
    whole: LaneRun
    summary: LaneSummary
    since: int

    @property
    def is_split(self) -> bool:
        return partition_of(self.run.state.world).split

    @property
    def has_clients_news(self) -> bool:
        """Whether the step has had a request or an output, other than a replica's `Executed`."""
        before, after = self.start, self.run.state
        new = (each.output for each in after.told.values() if each.step > before.step)
        return after.asks != before.asks or not all(isinstance(each, Executed) for each in new)

    @property
    def start(self) -> State:
        """The state before the step, also if a question has split the step into two slides."""
        return (self.run.paused or self.run).before

    @property
    def is_stuck(self) -> bool:
        return any(word in STUCK for _, word in self.summary.goals)

    @property
    def retries_in_vain(self) -> bool:
        """Whether a client has timed out, and gets no reply for the rest of this partition.

        This stands in for `is_stuck` where no goal is known to be stuck: Raft's terms can grow
        forever, so its run never repeats a state.
        """
        if not self.is_split:
            return False
        track = self.run.track
        now = self.run.state.step
        end = track.get_state(self.whole.find_phase_end(now))
        records = (step.record for step in track.list_steps(track.start.step, now))
        last_timeouts = {
            each.pid: each.n for each in records if each and each.action is StepVerb.FIRE
        }
        unanswered = (each for each in end.requests if each.pending and not each.crashed)
        return any(last_timeouts.get(request.pid, 0) > request.step for request in unanswered)

    @property
    def failures(self) -> list[PropertyRow]:
        """The violated properties, and the goals that are stuck where the script is about that."""
        violated = [row for row in self.summary.rows if row.is_alarm]
        return violated + [row for row in self.run.verdicts if row.word in STUCK]


class Standing(NamedTuple):
    """All lanes after a step, and what the step asks to see of them.

    previous       the standing after the narrated step before
    fields         the fields that the script has chosen, if any
    checked        the fields that the step checks in any lane
    costs          the measures of cost that the step checks
    is_chosen      the step's `figure` names the overview
    has_own_lanes  the step chooses its `lanes`, rather than only naming them in its narration
    names_nodes    its narration names a node
    twins          the two lanes that it is about, if the script has called them indistinguishable
    """

    lanes: Sequence[LaneStanding]
    previous: Standing | None = None
    fields: Sequence[str] | None = None
    checked: Sequence[str] = ()
    costs: Sequence[str] = ()
    is_chosen: bool = False
    has_own_lanes: bool = False
    names_nodes: bool = False
    twins: Sequence[int] = ()

    @property
    def shown_fields(self) -> Sequence[str]:
        return self.fields or self.checked

    @property
    def is_split(self) -> bool:
        """Whether a lane has a partition now."""
        return any(lane.is_split for lane in self.lanes)

    @property
    def has_partition(self) -> bool:
        """Whether a lane has a partition at any time, also later."""
        return any(lane.whole.has_partition for lane in self.lanes)

    @property
    def is_about_cap(self) -> bool:
        """Whether it compares stores in a partition, as lessons on the CAP theorem do."""
        return self.has_partition and all(lane.whole.store for lane in self.lanes)

    @property
    def is_anonymous(self) -> bool:
        """Whether nodes go unnamed. In a partition, a node's side says more than its name."""
        return self.has_partition and not self.names_nodes

    def show(self, runs: Sequence[Snapshot]) -> Standing:
        """Return the standing with other snapshots of the step, such as those for a question."""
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
