"""One timed run: its requests and faults, its end, and the check of its history.

The run follows its schedule, and then settles: the faults stop, and every node is asked. The
properties are checked at the end, on the whole history, since checking along the way could not keep
up with real time. Missing answers do not count if the machine has delayed the run.

A run is full or short, as `schedule` explains. Times are in microseconds. The cluster's clock
includes booting the nodes; the times of the schedule and of the result count from the end of that
(`_began`).
"""

from bisect import bisect_left
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from functools import partial
from random import Random
from typing import Any, NamedTuple, assert_never

from playground import values
from playground.core import Action, Ask, World
from playground.maelstrom.clients import Failed, Ok, Operation, Request, history, pair_operations
from playground.maelstrom.definition import misbehaviour
from playground.maelstrom.settling import (
    FINAL_PROPERTIES,
    MAX_HOLDUP,
    MAX_LAG,
    PAUSES,
    RECOVERY_TIME,
    TIMEOUT,
    Abandoned,
    settle,
)
from playground.maelstrom.timed.cluster import NodeMisbehaved, SlowMachine, TimedCluster
from playground.maelstrom.timed.measures import Measures, has_succeeded, measure
from playground.maelstrom.timed.schedule import Restart, TimedInput, TimedPartition, TimedSchedule
from playground.maelstrom.workloads.base import History, Undecided, Workload
from playground.protocol import Pid, Property

IMPATIENCE = 0.3
"""In a short run, how often a waiting client may be given a new request, so that more overlap."""


class _Position(NamedTuple):
    """A point in a run, as the numbers of actions and of history entries before it."""

    actions: int
    entries: int


class TimedViolation(NamedTuple):
    """`at` is its time, or None if it came after the faults had stopped."""

    property: Property
    why: str
    at: int | None


@dataclass(frozen=True)
class TrialResult:
    """What a timed run has shown.

    schedule    has the requests that were really sent
    operations  the history, in which an operation's `invoked` and `responded` are positions
    times       the time of each of those positions
    requested   how many of the operations came before the final ones
    actions     the run before its end as steps of a session, without the timers
    abandoned   why the run did not reach its final checks, if it did not
    undecided   why a checker gave up, if one did
    is_delayed  whether the machine may be the cause of missing answers
    """

    schedule: TimedSchedule
    operations: History
    times: Sequence[int]
    requested: int
    actions: tuple[Action, ...]
    violation: TimedViolation | None
    has_settled: bool
    abandoned: str
    undecided: str
    measures: Measures | None
    stale_answers: int
    is_delayed: bool

    @property
    def unsuccessful(self) -> list[Operation]:
        """The operations before the final ones that got an error, or no answer in time."""
        return [op for op in self.operations[: self.requested] if not has_succeeded(op, self.times)]

    @property
    def is_available(self) -> bool:
        """Whether as many requests have succeeded as the load demands."""
        wanted = self.schedule.load.availability * self.requested
        return self.requested - len(self.unsuccessful) >= wanted


def _excuse_delay(outcome: TrialResult) -> TrialResult:
    """Count a run as abandoned if it only lacks answers, and the machine has delayed it."""
    if outcome.violation:
        lacks_answers = outcome.violation.property.name in FINAL_PROPERTIES
    else:
        lacks_answers = not outcome.is_available
    if lacks_answers and outcome.is_delayed:
        reason = "this machine could not keep up with the messages"
        return replace(outcome, violation=None, has_settled=False, abandoned=reason)
    return outcome


class TimedTrial:
    """One timed run. `poll` is called often, and may raise to end it.

    The cluster's `told` is the history: the clients' requests and outcomes, in order.
    """

    def __init__(
        self,
        start: World,
        workload: Workload,
        properties: Sequence[Property],
        schedule: TimedSchedule,
        poll: Callable[[], None],
    ) -> None:
        self._start = start
        self._workload = workload
        self._properties = properties
        self._schedule = schedule
        self._random = Random(f"requests {schedule.seed}")
        self._generator = workload.generator(self._random)
        self._adapter = workload.adapter() if workload.adapter else None
        self._cluster = TimedCluster(start, schedule, poll)
        self._asked: dict[Pid, int] = {}  # the position of each client's last request
        self._events: list[TimedInput] = []
        self._continuations = 0  # requests that belong to an earlier operation
        self._began = 0
        self._ended: _Position | None = None  # where the faults stopped
        self.has_booted = False

    @property
    def steps(self) -> int:
        return self._cluster.steps

    @property
    def is_settling(self) -> bool:
        return self._ended is not None

    def run(self) -> TrialResult:
        """Do the run and check it. Raises CannotRun."""
        cluster = self._cluster
        hosts = cluster.hosts
        misbehaved = None
        abandoned = ""
        measures = None
        has_slow_start = False
        try:
            with closing(hosts):
                cluster.boot()
                self.has_booted = True
                self._began = cluster.now
                if self._play():
                    measures = self._settle()
        except NodeMisbehaved as error:
            misbehaved = error.fact
        except Abandoned as error:
            abandoned = str(error)
            has_slow_start = isinstance(error, SlowMachine)
        violation = None
        undecided = ""
        try:
            violation = self._find_violation(misbehaved)
        except Undecided as error:
            undecided = str(error)
            abandoned = undecided
        if misbehaved and not violation:  # the property for that is not among those checked
            pid, output = misbehaved
            abandoned = f"{pid} {output.how}"
        end = self._ended or self._read_position()
        operations = cluster.operations
        outcome = TrialResult(
            schedule=replace(self._schedule, events=tuple(self._events)),
            operations=operations,
            times=[at - self._began for at in cluster.times],
            requested=sum(1 for op in operations if op.invoked < end.entries),
            actions=tuple(cluster.actions[: end.actions]),
            violation=violation,
            has_settled=self.is_settling and not (misbehaved or abandoned),
            abandoned=abandoned,
            undecided=undecided,
            measures=measures,
            stale_answers=cluster.stale_answers,
            is_delayed=has_slow_start or hosts.lag > MAX_LAG or hosts.holdup > MAX_HOLDUP,
        )
        return _excuse_delay(outcome)

    def _read_position(self) -> _Position:
        return _Position(len(self._cluster.actions), len(self._cluster.told))

    def _play(self) -> bool:
        """Carry out the schedule's requests and faults. Return False if a check has ended it."""
        cluster = self._cluster
        schedule = self._schedule
        for number, (at, planned) in enumerate(schedule.events):
            if number in schedule.early_checks:
                with suppress(Undecided):
                    if self._find_violation(None):
                        return False
            self._run_until(at)
            # A schedule may fix only the time of a request, and leave its content to be drawn now.
            what = self._draw_request() if planned is None else self._adapt(planned)
            match what:
                case Ask():
                    self._send(what)
                case TimedPartition():
                    cluster.partition = what
                case Restart():
                    cluster.restart(what.node)
                case None:  # every client is busy, or could not send that request
                    continue
                case _:
                    assert_never(what)
            self._events.append(TimedInput(at, what))
        self._run_until(schedule.end)
        if schedule.is_full:  # as in Maelstrom, the last requests end before the partition does
            cluster.pass_time(TIMEOUT, until=lambda: not any(map(self._is_busy, self._asked)))
        return True

    def _adapt(
        self, planned: Ask | TimedPartition | Restart
    ) -> Ask | TimedPartition | Restart | None:
        """Adapt a request of a shrunk schedule, which may have lost the answer that it rests on."""
        if not (self._adapter and isinstance(planned, Ask) and isinstance(planned.input, Request)):
            return planned
        request = self._adapter(planned.input, self._list_last_operations())
        if request != planned.input:  # that answer may still be on its way
            self._cluster.pass_time(TIMEOUT, until=lambda: not self._is_busy(planned.pid))
            request = self._adapter(planned.input, self._list_last_operations())
        return None if request is None else Ask(planned.pid, request)

    def _list_last_operations(self) -> History:
        return [op for pid in self._asked if (op := self._find_last_operation(pid))]

    def _run_until(self, at: int) -> None:
        """Let time pass until `at`. In a full run, a client whose operation has a second request
        sends that as soon as the first is answered, so time then passes from one entry to the next.
        """
        cluster = self._cluster
        continues = self._workload.continues
        end = self._began + at
        if not (continues and self._schedule.is_full):
            cluster.pass_time(end - cluster.now)
            return
        while True:
            seen = len(cluster.told)
            cluster.pass_time(end - cluster.now, until=partial(self._has_news, seen))
            for client, _ in cluster.told[seen:]:
                last = self._find_last_operation(client)
                if last and continues(last):
                    ask = Ask(client, self._generator(client, last))
                    self._send(ask)
                    self._events.append(TimedInput(min(cluster.now - self._began, at), ask))
                    self._continuations += 1
            if cluster.now >= end:
                return

    def _has_news(self, seen: int) -> bool:
        return len(self._cluster.told) > seen

    def _send(self, ask: Ask) -> None:
        assert isinstance(ask.input, Request)
        self._asked[ask.pid] = len(self._cluster.told)
        self._cluster.ask(ask.pid, ask.input)

    def _is_busy(self, client: Pid) -> bool:
        """Return whether a client waits for an answer, and has not timed out yet."""
        cluster = self._cluster
        waits = client in self._asked and cluster.is_waiting(client)
        return waits and cluster.now - cluster.times[self._asked[client]] < TIMEOUT

    def _draw_request(self) -> Ask | None:
        """Return the next request. In a full run there is none while all clients are busy."""
        random = self._random
        clients = list(self._cluster.clients)
        if not self._schedule.is_full:
            free = [
                pid for pid in clients if not self._is_busy(pid) or random.random() < IMPATIENCE
            ]
            ops = self._cluster.operations
            request = self._workload.generate(random, len(ops) + 1, ops)
            return Ask(random.choice(free or clients), request)
        # A concurrency of 0 means all clients.
        active = clients[: self._schedule.load.concurrency or None]
        free = [pid for pid in active if not self._is_busy(pid)]
        if not free:
            return None
        client = random.choice(free)
        return Ask(client, self._generator(client, self._find_last_operation(client)))

    def _find_last_operation(self, client: Pid) -> Operation | None:
        """Pair a client's last request with its answer, without pairing the whole history."""
        if client not in self._asked:
            return None
        told = self._cluster.told
        asked = self._asked[client]
        entries = [told[asked]]
        if not self._cluster.is_waiting(client):
            for position in range(asked + 1, len(told)):
                pid, event = told[position]
                if pid == client and isinstance(event, Ok | Failed):
                    entries.append(told[position])
                    break
        return pair_operations(tuple(entries))[0]

    def _settle(self) -> Measures | None:
        """Stop the faults and ask every node. Measure what Maelstrom's test would include."""
        cluster = self._cluster
        workload = self._workload
        self._ended = self._read_position()
        cluster.partition = TimedPartition()
        if not self._schedule.is_full:
            settle(cluster, workload)
            return None
        # Maelstrom's test ends with reads only for a workload that converges. For any other, the
        # final requests are the playground's own, so they come after the measurement.
        has_final_reads = any(each.name == "converged" for each in workload.properties)
        if has_final_reads:
            settle(cluster, workload, [RECOVERY_TIME])
        lag = cluster.hosts.lag
        continuations = self._continuations
        measures = measure(cluster.operations, cluster.times, continuations, cluster.messages, lag)
        if not has_final_reads:
            settle(cluster, workload, PAUSES)
        return measures

    def _find_violation(self, misbehaved: tuple[Pid, Any] | None) -> TimedViolation | None:
        """Check the whole history once, and bisect it only if that fails."""
        cluster = self._cluster
        length = len(self._cluster.told)
        world = self._observe(length, misbehaved)
        # What a node did wrong also explains the answers that are missing.
        # So its property is checked first: False sorts before True.
        ordered = sorted(self._properties, key=lambda each: misbehaviour not in each.sees)
        broken = next((each for each in ordered if not each(world)), None)
        if broken is None:
            return None
        at = cluster.now
        if history in broken.sees and broken.name not in FINAL_PROPERTIES:
            # Find the shortest prefix of the history that violates it: the first whose key is True.
            length = bisect_left(range(length), True, key=lambda n: not broken(self._observe(n)))
            world = self._observe(length)
            at = cluster.times[length - 1]
        # It came after the faults had stopped if it needs later entries, or shows only at the end.
        is_late = self._ended is not None and (length > self._ended.entries or at == cluster.now)
        why = broken.why(broken(world))
        return TimedViolation(broken, why, None if is_late else max(at - self._began, 0))

    def _observe(self, entries: int, misbehaved: tuple[Pid, Any] | None = None) -> World:
        """Return the initial world as if it had observed the first `entries` of the history.

        Properties read observations from a world's `ghosts`, and a timed run keeps no worlds.
        """
        seen = {
            history: tuple(self._cluster.told[:entries]),
            misbehaviour: frozenset([misbehaved] if misbehaved else []),
        }
        ghosts = tuple(seen.get(each, each.none) for each in self._start.rules.observed)
        return values.replace(self._start, ghosts=ghosts)
