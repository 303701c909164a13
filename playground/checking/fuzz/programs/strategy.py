"""Generates random runs of a program.

A run has phases.  Each has a partition and a *focus*: a node that gets most requests and timeouts,
and so becomes the leader if the program has leaders.  The next phase has another focus, and tends
to cut off the last one, which is how a system comes to have two leaders or to lose a write.

A run only goes forward, so no process ever replays a history.  As in Maelstrom, faults only affect
the links between nodes.  A partition appears as the loss of single messages, which shrinks better.
The faults of a message are drawn once: it is lost, or else perhaps duplicated and perhaps delayed.

The rates below are heuristics.  Those that a run draws for itself are often zero, because a run
with every kind of fault seldom gets far.
"""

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
from playground.maelstrom.services import Lag, SeqKv
from playground.maelstrom.settling import SHORT_RUN_LAGS
from playground.maelstrom.workloads.base import Workload
from playground.protocol import Pid

BURST_STEPS = 60
"""Deliveries in a row, at most, since some programs never stop sending."""

ISOLATE_PREVIOUS_RATE = 0.6
ISOLATE_FOCUS_RATE = 0.15
"""How often a partition cuts off the previous focus, a former leader; and how often the present
focus alone instead, which is rarer because it can then do little."""

RESTART_RATE = 0.4
"""How often a phase begins with a restart, if the model has crashes."""

ELECTION_RATE = 0.8
"""How often a phase first makes its focus the leader. Otherwise it tests a node that is not one."""

MAX_TIMEOUTS = 3
"""The timeouts that a node gets to win an election, or to answer a request."""

FOCUS_REQUEST_RATE = 0.8
FOCUS_TIMEOUT_RATE = 0.9
"""How often a request or a timeout goes to the focus. Those of other nodes tend to depose it."""

OVERLAP_FACTOR = 0.7
"""A run's concurrency times this is the chance of one more overlapping request. At a concurrency of
0.9, that makes about two further requests on average, instead of nine."""

IDLE_TIMEOUT_RATE = 0.2
"""How often a timer fires although no client waits, which lets gossip and retries happen."""

STILL_DELAYED_RATE = 0.2
"""How often a delayed message also outlasts the end of a phase, and meets a later leader."""


class ProgramStrategy:
    """Plays one run."""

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
        # The first client of each node. In reverse order, it is the one that is entered last.
        self._clients = {client.node: client.pid for client in reversed(run.world.all(Client))}
        partitions = random.choice([0, 0.9, 0.9, 0.9])
        loss = random.choice([0, 0, 0, 0.1, 0.3])
        duplication = random.choice([0.1, 0.3])
        links = self._model.links
        self._partition_rate = partitions if "lossy" in links else 0
        self._loss_rate = loss if "lossy" in links else 0
        self._duplication_rate = duplication if "duplicating" in links else 0
        self._delay_rate = random.choice([0, 0.3, 0.3, 0.5])
        # How often messages are reordered, and requests overlap.
        self._concurrency = random.choice([0, 0, 0.5, 0.9])
        self._isolated: set[Pid] = set()
        self._delayed: set[Envelope] = set()
        self._with_drawn_faults: set[Envelope] = set()  # among the messages in flight

    def play(self, phases: int) -> None:
        """Take the steps of this many phases. Raises ProgramViolated or CannotStep."""
        self._complete_setup()
        focus = ""
        for _ in range(phases):
            previous = focus
            focus = self._random.choice([n for n in self._nodes if n != focus] or self._nodes)
            self._play_phase(focus, previous)
        while self._asks:
            self._send_request(focus)
            self._deliver_burst()
        lag = self._random.choice(SHORT_RUN_LAGS)
        for store in self._run.world.up(SeqKv) if lag else ():
            self._run.apply(Ask(store.pid, Lag(lag)))

    def _complete_setup(self) -> None:
        """Deliver until all nodes have answered `init`, before which they may call others.
        Maelstrom's faults begin only then."""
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
        self._isolated = self._draw_isolated(focus, previous)
        if self._model.crashes and random.random() < RESTART_RATE:
            self._restart(random.choice(self._nodes))
        if self._asks is None and self._run.world.timers and random.random() < ELECTION_RATE:
            self._make_leader(focus)
        timeouts = random.randint(0, 2)
        for _ in range(timeouts):
            self._wake(focus)
            self._deliver_burst()
        requests = random.randint(1, 3)
        for _ in range(requests):
            self._serve_request(focus)
        self._delayed = {e for e in self._run.in_flight if self._is_still_delayed(e)}
        self._deliver_burst()

    def _draw_isolated(self, focus: Pid, previous: Pid) -> set[Pid]:
        """Return the nodes to cut off: none, a minority (or one of two nodes), or the focus."""
        random = self._random
        others = [pid for pid in self._nodes if pid != focus]
        if not others or random.random() >= self._partition_rate:
            return set()
        random.shuffle(others)
        if random.random() < ISOLATE_PREVIOUS_RATE:
            others.sort(key=lambda pid: pid != previous)  # it comes first
        minority = others[: max(len(others) // 2, 1)]
        return {focus} if random.random() < ISOLATE_FOCUS_RATE else set(minority)

    def _serve_request(self, focus: Pid) -> None:
        """Send a request, perhaps with others that overlap it, and fire timers while it waits."""
        random = self._random
        self._send_request(self._pick_node(focus, FOCUS_REQUEST_RATE))
        while random.random() < self._concurrency * OVERLAP_FACTOR:
            self._deliver_burst(steps=random.randint(0, 3))
            self._send_request(random.choice(self._nodes))
        self._deliver_burst()
        for _ in range(MAX_TIMEOUTS):
            if self._is_waiting(focus) or random.random() < IDLE_TIMEOUT_RATE:
                self._wake(self._pick_node(focus, FOCUS_TIMEOUT_RATE))
                self._deliver_burst()

    def _pick_node(self, focus: Pid, focus_rate: float) -> Pid:
        return focus if self._random.random() < focus_rate else self._random.choice(self._nodes)

    def _make_leader(self, node: Pid) -> None:
        """Time a node out until it answers a probe, without delays.  That makes it the leader, if
        there are leaders, and shows what it has lost."""
        run = self._run
        usual_delay_rate = self._delay_rate
        self._delay_rate = 0
        for _ in range(MAX_TIMEOUTS):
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
        self._delay_rate = usual_delay_rate

    def _is_still_delayed(self, envelope: Envelope) -> bool:
        return envelope in self._delayed and self._random.random() < STILL_DELAYED_RATE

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
        """Time a node out, unless it has no timer set or waits for a service."""
        if (node, Wake()) in self._run.world.timers and not self._run.is_calling_service(node):
            self._run.apply(Fire(node, Wake()))

    def _restart(self, node: Pid) -> None:
        if not self._run.world.down:
            self._run.apply(Crash(node))
            self._run.apply(Recover(node, amnesia=False))

    def _resolve_choices(self) -> None:
        while self._run.world.choosing:
            self._run.apply(Fire(*self._random.choice(pending_options(self._run.world))))

    def _deliver_burst(self, steps: int = BURST_STEPS) -> None:
        """Deliver what is not delayed, mostly oldest first."""
        run = self._run
        random = self._random
        for _ in range(steps):
            self._resolve_choices()
            for envelope in [e for e in run.in_flight if e not in self._with_drawn_faults]:
                self._draw_link_faults(envelope)
            ready = [
                envelope
                for envelope in run.in_flight
                if envelope not in self._delayed and why_undeliverable(run.world, envelope) is None
            ]
            if not ready:
                return
            envelope = random.choice(ready) if random.random() < self._concurrency else ready[0]
            # With its last copy, forget its faults, since an equal message may be sent again.
            if run.world.network.count(envelope) == 1:
                self._with_drawn_faults.discard(envelope)
            run.apply(Deliver(envelope))
        self._resolve_choices()

    def _draw_link_faults(self, envelope: Envelope) -> None:
        run = self._run
        random = self._random
        ends = {envelope.src, envelope.dst}
        if ends.issubset(self._nodes):
            crosses_partition = len(ends & self._isolated) == 1
            if crosses_partition or random.random() < self._loss_rate:
                run.apply(Drop(envelope))
                return
            if random.random() < self._duplication_rate:
                run.apply(Duplicate(envelope))
            if random.random() < self._delay_rate:
                self._delayed.add(envelope)
        self._with_drawn_faults.add(envelope)
