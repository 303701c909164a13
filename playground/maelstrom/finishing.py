"""What `finish` does for a program: it settles a run in steps, which can be shown and undone.

`settling.settle` says what happens at the end of a test, to any `CalmCluster`. This module has two
clusters that turn its calls into steps of a world, one for virtual time and one for real time.

A weak store such as seq-kv may answer from an earlier state, and here that choice is made by rule.
Answers are current, with two exceptions. If the first choice in a final read is seq-kv's, it
gives the oldest answer that differs from the current one, which exposes a program that trusts it.
And a store that was given the input `Lag(n)` answers from its oldest allowed state in the first n
choices of the stores, which are counted anew in each final read; the last of these answers, too,
is one that differs from the current one.

A *storm* is traffic that goes on without any timeout or request. It ends the run as a violation.

`CalmCluster` documents the clusters' methods, such as `ask` and `pass_time`. A `span` is in
microseconds. `Alarm` runs a node's clock to its next deadline, and `Wake` until the node sends.
"""

from collections.abc import Callable
from contextlib import suppress
from math import inf
from time import monotonic, sleep

from playground.core import Ask, Deliver, Envelope, Fire, why_undeliverable
from playground.core.choices import pending_options
from playground.maelstrom.clients import Client, GiveUp, Request
from playground.maelstrom.node import Alarm, Wake
from playground.maelstrom.process import SECOND
from playground.maelstrom.run import SteppedRun
from playground.maelstrom.services import Answer, SeqKv, StaleKv
from playground.maelstrom.settling import (
    MAX_HOLDUP,
    MAX_LAG,
    TIMEOUT,
    Abandoned,
    Staleness,
    name_commonest,
    settle,
)
from playground.maelstrom.workloads.base import History, Workload
from playground.protocol import Pid

MAX_HOPS = 150
MAX_PER_LINK = 50
"""The limits of traffic without any timeout or request: generations of messages that cause each
other, and the average number in flight on a link. Beyond them, `drain` suspects a storm."""

BACKLOG_GROWTH = 3
"""The further messages that may be in flight for each one that was there at the start."""

DRAIN_ATTEMPTS = 3
"""How often traffic is delivered, with timeouts in between, before it counts as a storm."""

MAX_STEPS = 20_000
"""Steps after which a very chatty cluster is left unchecked."""

IDLE_SECONDS = 0.002
"""The pause between two looks at programs that run in real time and have been silent."""


class _Storm(Exception):
    """The nodes keep sending without any timeout or request."""


def finish(run: SteppedRun, workload: Workload, max_steps: int = MAX_STEPS) -> None:
    """Continue a run without partitions to its end. Raises ProgramViolated, Abandoned and
    CannotStep."""
    # The steps must follow from the world alone, or a replay would take others.
    run.in_flight = list(run.world.network)
    real_time_program = next((node.program for node in run.nodes if node.real_time), None)
    if real_time_program:
        with real_time_program.react_at_once():
            running = _RealTimeCluster(run, max_steps)
            running.await_answers()
            settle(running, workload)
        return
    cluster = _VirtualCluster(run, max_steps)
    try:
        cluster.drain()
        settle(cluster, workload)
    except _Storm:
        for client in run.world.up(Client)[:1]:
            run.apply(Ask(client.pid, GiveUp(storm=True)))


def send_and_wait(run: SteppedRun, ask: Ask) -> None:
    """Send a request, and go on until its answer or its timeout. Raises as `finish` does."""
    assert isinstance(ask.input, Request)
    is_real_time = any(node.real_time for node in run.nodes)
    cluster = (_RealTimeCluster if is_real_time else _VirtualCluster)(run, MAX_STEPS)
    with suppress(_Storm):
        cluster.ask(ask.pid, ask.input, "none")
        cluster.pass_time(TIMEOUT, until=lambda: not cluster.is_waiting(ask.pid))
    node = run.client(ask.pid).node
    if is_real_time and run.operations[-1].outcome != "ok" and (node, Alarm()) in run.world.timers:
        run.apply(Fire(node, Alarm()))  # the step that reads what it has logged


class _SteppedCluster:
    """What both clusters share: clients, deliveries, and the choice of the services' answers."""

    def __init__(self, run: SteppedRun, max_steps: int) -> None:
        self._run = run
        self._max_steps = max_steps
        self._last_step = len(run.actions) + max_steps
        self._wants_stale = False  # whether seq-kv's next answer differs from the current one
        self._answers_given = 0.0  # the count to compare with a lag; infinity turns lags off
        self.stale_answers = 0

    @property
    def operations(self) -> History:
        return self._run.operations

    @property
    def has_timers(self) -> bool:
        return bool(self._run.world.timers)

    def list_probing_clients(self) -> list[Pid]:
        """Return the first client of each node, beginning with the node that had fewest inputs."""
        nodes = sorted(self._run.nodes, key=lambda node: node.past.length if node.past else 0)
        # Reversed, so that each node's first client overwrites its others.
        clients = {client.node: client.pid for client in reversed(self._run.world.up(Client))}
        return [clients[node.pid] for node in nodes if node.pid in clients]

    def is_waiting(self, client: Pid) -> bool:
        return self._run.client(client).waiting

    def ask(self, client: Pid, request: Request | GiveUp, staleness: Staleness = "any") -> None:
        """Give a client an input, and set how the stores answer from now on.

        most  a final read begins: seq-kv is to be stale once, and every `Lag` starts again
        any   every `Lag` goes on where it was
        none  all answers are current, until the next "most"
        """
        self._wants_stale = staleness == "most"
        if staleness == "most":
            self._answers_given = 0
        elif staleness == "none":
            self._answers_given = inf
        self._run.apply(Ask(client, request))

    def _list_deliverable(self) -> list[Envelope]:
        """Return the messages that can arrive now. Raises Abandoned if the steps are used up."""
        run = self._run
        self._resolve_choices()
        ready = [e for e in run.in_flight if why_undeliverable(run.world, e) is None]
        if ready and len(run.actions) > self._last_step:
            sent = f"the nodes sent over {self._max_steps:,} messages while settling"
            raise Abandoned(f"{sent}{name_commonest(ready)}")
        return ready

    def _deliver(self, envelope: Envelope) -> None:
        self._run.apply(Deliver(envelope))
        self._resolve_choices()

    def _resolve_choices(self) -> None:
        """Let each service that has a choice answer from its current state, or from its oldest."""
        while (world := self._run.world).choosing:
            service = min(world.choosing)
            store = world.nodes[service]
            assert isinstance(store, StaleKv)
            is_lagging = store.is_lagging(self._answers_given)
            # The current answer from an old state misleads only if a later answer is old too.
            if store.is_lagging(self._answers_given + 1):
                options = [option for pid, option in pending_options(world) if pid == service]
                answer = max(options, key=tuple)  # by their only field, the staleness
            elif is_lagging or (self._wants_stale and isinstance(store, SeqKv)):
                answer = Answer(max(store.list_stale_answers()))
            else:
                answer = Answer(0)
            self._wants_stale = False
            self._answers_given += 1
            if answer != Answer(0):
                self.stale_answers += 1
            self._run.apply(Fire(service, answer))


class _VirtualCluster(_SteppedCluster):
    """All messages arrive before a clock moves on."""

    def __init__(self, run: SteppedRun, max_steps: int) -> None:
        super().__init__(run, max_steps)
        links = (len(run.nodes) + 1) ** 2  # one more end stands for the clients and services
        self._max_in_flight = BACKLOG_GROWTH * len(run.in_flight) + MAX_PER_LINK * links
        # A clock only moves to an alarm. This is the time that has passed beyond it, by node.
        self._waited: dict[Pid, int] = {}

    def ask(self, client: Pid, request: Request | GiveUp, staleness: Staleness = "any") -> None:
        super().ask(client, request, staleness)
        self.drain()
        self._wants_stale = False

    def pass_time(self, span: int, until: Callable[[], bool] = lambda: False) -> None:
        """Fire the alarms within this span in order. Each node measures it on its own clock."""
        run = self._run
        began = {node.pid: node.clock + self._waited.get(node.pid, 0) for node in run.nodes}
        elapsed = 0
        while span and not until():
            # For each node with an alarm: how long after the start of the span that is due.
            due = [
                (node.deadline - began[node.pid], node.pid)
                for node in run.nodes
                if node.deadline is not None and (node.pid, Alarm()) in run.world.timers
            ]
            if not due or min(due)[0] > span:
                elapsed = span
                break
            after, pid = min(due)
            elapsed = max(elapsed, after)
            run.apply(Fire(pid, Alarm()))
            self.drain()
        self._waited = {
            node.pid: max(began[node.pid] + elapsed - node.clock, 0)
            for node in run.nodes
            if node.deadline is not None and node.shims > 2  # a saved run keeps its steps
        }

    def provoke_retransmissions(self) -> None:
        self._wake_all()
        self.drain()

    def drain(self) -> None:
        """Deliver everything. A timeout may end a loop, such as forwarding to a stale leader."""
        for _ in range(DRAIN_ATTEMPTS):
            if self._deliver_all():
                return
            if not self.has_timers or len(self._run.in_flight) > self._max_in_flight:
                break
            self._wake_all()
        raise _Storm

    def _wake_all(self) -> None:
        run = self._run
        for node in run.nodes:
            if (node.pid, Wake()) in run.world.timers:
                run.apply(Fire(node.pid, Wake()))

    def _deliver_all(self) -> bool:
        """Return whether the traffic ended."""
        for _ in range(MAX_HOPS):
            if not (ready := self._list_deliverable()):
                return True
            for envelope in ready:
                self._deliver(envelope)
                if len(self._run.in_flight) > self._max_in_flight:
                    return False
        return False


class _RealTimeCluster(_SteppedCluster):
    """Timers fire by themselves. Their messages look like answers, so no traffic is a storm."""

    _is_delayed = False  # whether the machine may be to blame for a missing answer

    def ask(self, client: Pid, request: Request | GiveUp, staleness: Staleness = "any") -> None:
        if isinstance(request, GiveUp) and self._is_delayed:
            raise Abandoned("this machine kept the nodes from running")
        super().ask(client, request, staleness)

    def pass_time(self, span: int, until: Callable[[], bool] = lambda: False) -> None:
        """Deliver messages and collect the nodes' output, until the time is up or `until` holds."""
        run = self._run
        end = monotonic() + span / SECOND
        while True:
            steps = len(run.actions)
            began = monotonic()
            for envelope in self._list_deliverable():
                self._deliver(envelope)
            if until() or monotonic() >= end:
                return
            for node in run.nodes:
                if node.past is not None and node.past.has_news():
                    run.apply(Fire(node.pid, Alarm()))  # the step that reads what it has printed
            if len(run.actions) == steps:
                run.poll()
                sleep(IDLE_SECONDS)
            # `holdup` is how long the machine has kept a node from running. Both times are seconds.
            holdup = max((node.past.measure_holdup() for node in run.nodes if node.past), default=0)
            pass_duration = monotonic() - began
            if holdup * SECOND > MAX_HOLDUP or pass_duration * SECOND > MAX_LAG:
                self._is_delayed = True

    def await_answers(self) -> None:
        """Give open requests a moment, because a client abandons its request for the next one."""
        run = self._run
        self.pass_time(SECOND, until=lambda: not any(c.waiting for c in run.world.up(Client)))

    def provoke_retransmissions(self) -> None:
        self.pass_time(SECOND)
