"""Generates random runs of a program.

A run only goes forward, so no process ever replays a history.  As in Maelstrom, faults only affect
the links between nodes.  A partition appears as the loss of single messages, which shrinks better.
"""

from __future__ import annotations

from collections.abc import Sequence
from random import Random

from playground.core import (
    Ask,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Fire,
    Recover,
    why_undeliverable,
)
from playground.core.choices import pending_options
from playground.maelstrom.clients import Client
from playground.maelstrom.node import Node, Wake
from playground.maelstrom.run import SteppedRun
from playground.maelstrom.workloads.base import Workload
from playground.protocol import Pid

BURST_STEPS = 60
"""Deliveries in a row, at most."""


class ProgramStrategy:
    """A run has phases.  Each has a partition, and a node that gets most requests and timeouts."""

    def __init__(
        self, run: SteppedRun, workload: Workload, random: Random, asks: Sequence[Ask] | None
    ) -> None:
        """`asks` replace the workload's random requests."""
        self._run = run
        self._workload = workload
        self._random = random
        self._asks = None if asks is None else list(asks)
        self._model = run.world.rules.model
        self._nodes = [node.pid for node in run.world.all(Node)]
        self._clients = {client.node: client.pid for client in reversed(run.world.all(Client))}
        partitions = random.choice([0, 0.9, 0.9, 0.9])
        loss = random.choice([0, 0, 0, 0.1, 0.3])
        duplication = random.choice([0.1, 0.3])
        links = self._model.links
        self._partitions = partitions if "lossy" in links else 0
        self._loss = loss if "lossy" in links else 0
        self._duplication = duplication if "duplicating" in links else 0
        self._delay = random.choice([0, 0.3, 0.3, 0.5])
        self._concurrency = random.choice([0, 0, 0.5, 0.9])
        self._isolated: set[Pid] = set()
        self._delayed: set[Envelope] = set()
        self._sorted: set[Envelope] = set()  # messages whose fate has been drawn

    def play(self, phases: int) -> None:
        """Take the steps of this many phases. Raises Violated or CannotStep."""
        self._complete_setup()
        focus = ""
        for _ in range(phases):
            previous = focus
            focus = self._random.choice([n for n in self._nodes if n != focus] or self._nodes)
            self._play_phase(focus, previous)
        while self._asks:
            self._send_request(focus)
            self._deliver_burst()

    def _complete_setup(self) -> None:
        """A node may call others before it answers `init`.  Maelstrom's faults begin after that."""
        run = self._run
        for _ in range(BURST_STEPS * len(self._nodes)):
            if not any(node.awaited for node in run.nodes):
                return
            self._resolve_choices()
            ready = [e for e in run.in_flight if why_undeliverable(run.world, e) is None]
            if not ready:
                return
            run.apply(Deliver(ready[0]))

    def _play_phase(self, focus: Pid, previous: Pid) -> None:
        random = self._random
        others = [pid for pid in self._nodes if pid != focus]
        self._isolated = set()
        if others and random.random() < self._partitions:
            random.shuffle(others)
            if random.random() < 0.6:  # a former leader
                others.sort(key=lambda pid: pid != previous)
            minority = others[: max(len(others) // 2, 1)]
            self._isolated = {focus} if random.random() < 0.15 else set(minority)
        if self._model.crashes and random.random() < 0.4:
            self._restart(random.choice(self._nodes))
        if self._asks is None and self._run.world.timers and random.random() < 0.8:
            self._make_leader(focus)
        for _ in range(random.randint(0, 2)):
            self._wake(focus)
            self._deliver_burst()
        for _ in range(random.randint(1, 3)):
            self._send_request(focus if random.random() < 0.8 else random.choice(self._nodes))
            while random.random() < self._concurrency * 0.7:
                self._deliver_burst(random.randint(0, 3))
                self._send_request(random.choice(self._nodes))
            self._deliver_burst()
            for _ in range(3):
                if self._is_waiting(focus) or random.random() < 0.2:
                    self._wake(focus if random.random() < 0.9 else random.choice(self._nodes))
                    self._deliver_burst()
        self._delayed = {e for e in self._run.in_flight if self._is_still_delayed(e)}
        self._deliver_burst()

    def _make_leader(self, node: Pid) -> None:
        """Time a node out until it answers a probe, without delays.  That makes it the leader, if
        there are leaders, and shows what it has lost."""
        run, delay, self._delay = self._run, self._delay, 0
        for _ in range(3):
            self._wake(node)
            self._deliver_burst()
            if self._clients[node] in run.world.down:
                break
            self._resolve_choices()
            run.apply(Ask(self._clients[node], self._workload.probe))
            self._deliver_burst()
            if self._is_waiting(node):
                self._wake(node)
                self._deliver_burst()
            if self._workload.is_answered(run.operations[-1]):
                break
        self._delay = delay

    def _is_still_delayed(self, envelope: Envelope) -> bool:
        return envelope in self._delayed and self._random.random() < 0.2

    def _is_waiting(self, node: Pid) -> bool:
        return self._run.client(self._clients[node]).waiting

    def _send_request(self, node: Pid) -> None:
        run = self._run
        self._resolve_choices()
        if self._asks is None:
            ops = run.operations
            request = self._workload.generate(self._random, len(ops) + 1, ops)
            ask = Ask(self._clients[node], request)
        elif self._asks:
            ask = self._asks.pop(0)
        else:
            return
        if ask.pid not in run.world.down:
            run.apply(ask)

    def _wake(self, node: Pid) -> None:
        if (node, Wake()) in self._run.world.timers and not self._run.is_calling_service(node):
            self._run.apply(Fire(node, Wake()))

    def _restart(self, node: Pid) -> None:
        if not self._run.world.down:
            self._run.apply(Crash(node))
            self._run.apply(Recover(node, False))

    def _resolve_choices(self) -> None:
        while self._run.world.choosing:
            self._run.apply(Fire(*self._random.choice(pending_options(self._run.world))))

    def _deliver_burst(self, steps: int = BURST_STEPS) -> None:
        """Deliver what is not delayed, mostly oldest first."""
        run = self._run
        random = self._random
        for _ in range(steps):
            self._resolve_choices()
            for envelope in [e for e in run.in_flight if e not in self._sorted]:
                self._draw_fate(envelope)
            ready = [
                envelope
                for envelope in run.in_flight
                if envelope not in self._delayed and why_undeliverable(run.world, envelope) is None
            ]
            if not ready:
                return
            envelope = random.choice(ready) if random.random() < self._concurrency else ready[0]
            if run.world.network.count(envelope) == 1:  # an equal message may be sent again
                self._sorted.discard(envelope)
            run.apply(Deliver(envelope))
        self._resolve_choices()

    def _draw_fate(self, envelope: Envelope) -> None:
        run = self._run
        lot = self._random.random
        ends = {envelope.src, envelope.dst}
        if ends.issubset(self._nodes):
            if len(ends & self._isolated) == 1 or lot() < self._loss:
                run.apply(Drop(envelope))
                return
            if lot() < self._duplication:
                run.apply(Duplicate(envelope))
            if lot() < self._delay:
                self._delayed.add(envelope)
        self._sorted.add(envelope)
