"""The processes of a timed run, and its one clock: virtual, or the machine's."""

import select
from collections.abc import Iterator
from heapq import heappop, heappush
from time import monotonic

from playground.maelstrom.node import Node
from playground.maelstrom.process import (
    DELIVERY_MICROS,
    SECOND,
    Process,
    Reaction,
    Stimulus,
    VirtualProcess,
    Wait,
)
from playground.maelstrom.real_time import RealTimeProcess
from playground.protocol import Pid

MAX_SLEEP = 20_000
"""The longest wait for output, in microseconds, so that a run notices when it is cancelled."""

CONGESTED_SLEEP = 1_000
"""The same while a node's input pipe is full, since only output ends a wait early."""


class Hosts:
    """The processes of the nodes. Times are in microseconds.

    lag     the longest time for which the machine kept a message from being routed
    holdup  the longest time for which it kept a node from running
    """

    def __init__(self) -> None:
        self.now = 0
        self.lag = 0
        self.holdup = 0
        self._processes: dict[Pid, Process] = {}

    def start(self, node: Node, life: int) -> None:
        """Start a node's process, in place of any earlier one and in its directory."""
        directory = None
        if earlier := self._processes.pop(node.pid, None):
            earlier.kill()
            directory = earlier.directory
        self._processes[node.pid] = node.program.start(node.make_origin(life), directory)

    def react(self, pid: Pid, stimulus: Stimulus) -> Reaction:
        raise NotImplementedError

    def advance(self, limit: int) -> Iterator[tuple[Pid, Reaction]]:
        """Let time pass until `limit`, or until nodes react by themselves."""
        raise NotImplementedError

    def close(self) -> None:
        while self._processes:
            self._processes.popitem()[1].close()


class VirtualHosts(Hosts):
    """Computing takes no time, and the clock jumps from one event to the next."""

    def __init__(self) -> None:
        super().__init__()
        self._started: dict[Pid, int] = {}  # each process counts its time from here
        self._deadlines: dict[Pid, int | None] = {}
        self._alarms: list[tuple[int, Pid]] = []  # a heap, which also holds outdated deadlines

    def start(self, node: Node, life: int) -> None:
        super().start(node, life)
        self._started[node.pid] = self.now
        self._deadlines[node.pid] = None

    def advance(self, limit: int) -> Iterator[tuple[Pid, Reaction]]:
        while self._alarms and self._alarms[0][0] <= limit:
            at, pid = heappop(self._alarms)
            if self._deadlines[pid] == at:  # else the alarm is outdated
                self.now = max(self.now, at)
                self._deadlines[pid] = None
                yield pid, self.react(pid, Wait.DEADLINE)
                return
        self.now = max(self.now, limit)

    def react(self, pid: Pid, stimulus: Stimulus) -> Reaction:
        process = self._processes[pid]
        started = self._started[pid]
        assert isinstance(process, VirtualProcess)
        reaction = process.react_at(self.now - started, stimulus)
        due = None if reaction.deadline is None else started + reaction.deadline
        if due is not None and isinstance(stimulus, Wait):  # a busy loop must let time pass
            due = max(due, self.now + DELIVERY_MICROS)
        if due is not None and due != self._deadlines[pid]:
            heappush(self._alarms, (due, pid))
        self._deadlines[pid] = due
        return reaction


class RealTimeHosts(Hosts):
    """The programs run by themselves, and time passes while this waits for their output."""

    def __init__(self) -> None:
        super().__init__()
        self._began = monotonic()
        self._pipes = select.poll()
        self._owners: dict[int, Pid] = {}  # the node of each output pipe, by file descriptor
        self._congested: set[Pid] = set()  # nodes whose input pipe is full

    def start(self, node: Node, life: int) -> None:
        super().start(node, life)
        self._get(node.pid).is_patient = False  # a reaction is whatever it has printed so far
        self._watch_pipes()
        self._read_clock()

    def advance(self, limit: int) -> Iterator[tuple[Pid, Reaction]]:
        before = self.now
        until_limit = max(limit - self._read_clock(), 0)
        wait = min(until_limit, CONGESTED_SLEEP if self._congested else MAX_SLEEP)
        ready = self._pipes.poll(wait / 1_000)  # in milliseconds
        self.lag = max(self.lag, self._read_clock() - before - wait)
        for pid in self._processes:
            self.holdup = max(self.holdup, int(self._get(pid).usage.update().holdup * SECOND))
        for pid in sorted({self._owners[fd] for fd, _ in ready} | self._congested):
            yield pid, self.react(pid, Wait.DEADLINE)  # which collects output without waiting
        if any(events & select.POLLHUP for _, events in ready):  # a closed pipe is always ready
            self._watch_pipes()

    def react(self, pid: Pid, stimulus: Stimulus) -> Reaction:
        process = self._get(pid)
        reaction = process.react(stimulus)
        if process.is_congested:
            self._congested.add(pid)
        else:
            self._congested.discard(pid)
        return reaction

    def _get(self, pid: Pid) -> RealTimeProcess:
        process = self._processes[pid]
        assert isinstance(process, RealTimeProcess)
        return process

    def _watch_pipes(self) -> None:
        self._owners = {fd: pid for pid in self._processes for fd in self._get(pid).outputs}
        self._pipes = select.poll()
        for fd in self._owners:
            self._pipes.register(fd, select.POLLIN)

    def _read_clock(self) -> int:
        self.now = int((monotonic() - self._began) * SECOND)
        return self.now
