"""The network of a timed run, with its clients and services.

It is a discrete-event simulation. Messages wait in a heap by their time of arrival, and time passes
up to the earliest of them, unless a node reacts by itself before. As in Maelstrom, only messages
between nodes and services have a latency, and only those between nodes meet faults. Clients and
services are the same roles as in a session, but their handlers are called without a world.

Times are in microseconds. `hosts` runs the nodes' processes and keeps the clock, in virtual or in
real time.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from heapq import heappop, heappush
from random import Random
from typing import Any

from playground.core import (
    Action,
    Ask,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Fire,
    Recover,
    World,
)
from playground.core.handling import run_handlers
from playground.core.layers import call_for
from playground.maelstrom.clients import Client, GiveUp, Request, history, pair_operations
from playground.maelstrom.logs import quote_error, quote_last_entry
from playground.maelstrom.messages import JsonMessage, line_of, sender_of
from playground.maelstrom.node import (
    Misbehaved,
    Node,
    describe_bad_destination,
    describe_bad_source,
)
from playground.maelstrom.process import REAL_SETUP_LIMIT, SECOND, WAKE_LIMIT, Reaction
from playground.maelstrom.reactions import SETUP_CLIENT, parse_output
from playground.maelstrom.services import Answer, SeqKv, Service
from playground.maelstrom.settling import MAX_HOLDUP, Abandoned, Staleness, name_commonest
from playground.maelstrom.timed.hosts import Hosts, RealTimeHosts, VirtualHosts
from playground.maelstrom.timed.schedule import TimedPartition, TimedSchedule
from playground.maelstrom.workloads.base import History
from playground.protocol import Event, Pid, Role, Timer
from playground.protocol.events import Choose, Emit, Send

MIN_VIRTUAL_LATENCY = 200
"""The least latency in virtual time, in microseconds. Without one, nodes that answer each other
would stop the clock. Messages from and to clients take no time.
"""

MAX_IN_FLIGHT = 200_000
MAX_MESSAGES = 5_000_000
"""Beyond either limit a run is abandoned, before it uses up the machine's memory or time."""

MAX_RECORDED_ACTIONS = 5_000
"""A longer run is of no use as a script."""


class NodeMisbehaved(Exception):
    def __init__(self, pid: Pid, how: str) -> None:
        self.fact = pid, Misbehaved(how)


class SlowMachine(Abandoned):
    """A node in real time has not started, and the machine may be to blame."""


class TimedCluster:
    """A `CalmCluster`, which documents methods such as `ask` and `pass_time`.

    Any method that lets time pass raises NodeMisbehaved, Abandoned, and what `poll` raises.

    told, times  the clients' history, and the time of each of its entries
    actions      the start of the run as steps of a session, without the timers
    messages     how many the nodes and services have sent to each other
    steps        the number of all actions, including those beyond MAX_RECORDED_ACTIONS
    clients      the node to which each client sends its requests
    """

    def __init__(self, start: World, schedule: TimedSchedule, poll: Callable[[], None]) -> None:
        self._nodes = {node.pid: node for node in start.all(Node)}
        first = start.all(Node)[0]
        # The clients and services, including those that start only when a node sends to them.
        self._roles: dict[Pid, Role] = {
            **first.standby,
            **{role.pid: role for role in (*start.all(Client), *start.all(Service))},
        }
        self.clients = {client.pid: client.node for client in start.all(Client)}
        self.hosts: Hosts = RealTimeHosts() if first.real_time else VirtualHosts()
        self._schedule = schedule
        self._poll = poll
        self._random = Random(schedule.seed)
        least = 0 if first.real_time else MIN_VIRTUAL_LATENCY
        self._latency = max(int(schedule.load.latency * 1_000), least)  # from milliseconds
        # A heap of (time of arrival, serial number, message).
        self._in_flight: list[tuple[int, int, Envelope]] = []
        self._awaited: dict[Pid, str] = {}  # the set-up message that a node has yet to answer
        self._backlog: list[Envelope] = []  # requests for such nodes
        self._logs: dict[Pid, str] = {}
        self._lives = Counter[Pid]()  # the restarts of each node
        self._received = Counter[Pid]()
        self._sent = 0
        self._is_current = False  # whether the stores answer from their current state
        self._old_answers = 0  # how many of its next answers seq-kv takes from its oldest state
        self.partition = TimedPartition()
        self.told: list[tuple[Pid, Any]] = []
        self.times: list[int] = []
        self.actions: list[Action] = []
        self.messages = 0
        self.steps = 0
        self.stale_answers = 0

    has_timers = True  # unlike a world, it cannot tell that no node has any

    @property
    def now(self) -> int:
        return self.hosts.now

    @property
    def operations(self) -> History:
        return pair_operations(tuple(self.told))

    def boot(self) -> None:
        """Start the nodes. As in Maelstrom, all answer `init` before any gets `topology`."""
        nodes = list(self._nodes.values())
        for node in nodes:
            self.hosts.start(node, 0)
        limit = REAL_SETUP_LIMIT if nodes[0].real_time else WAKE_LIMIT
        for kind in ("init",) if nodes[0].topology is None else ("init", "topology"):
            for node in nodes:
                self._set_up(node.pid, kind)
            self.pass_time(limit, until=lambda: not self._awaited)
            if self._awaited:
                raise self._explain_missing_answer(next(iter(self._awaited)), kind)
        self.hosts.holdup = 0  # a slow start does not excuse what follows

    def _explain_missing_answer(self, pid: Pid, kind: str) -> SlowMachine | NodeMisbehaved:
        """Blame the machine if it held a node up, or if the session's own nodes did start."""
        log = self._logs.get(pid, "")
        cause = quote_error(log) or quote_last_entry(log)
        how = f"did not answer {kind} with {kind}_ok{cause}"
        has_started_before = not any(node.awaited for node in self._nodes.values())
        if self._nodes[pid].real_time and (has_started_before or self.hosts.holdup > MAX_HOLDUP):
            return SlowMachine(f"{pid} {how}, perhaps because this machine is busy")
        return NodeMisbehaved(pid, how)

    def restart(self, pid: Pid) -> None:
        self._record(Crash(pid), Recover(pid, False))
        self._lives[pid] += 1
        self.hosts.start(self._nodes[pid], self._lives[pid])
        self._set_up(pid, "init")

    def list_probing_clients(self) -> list[Pid]:
        # Reversed, so that each node's first client overwrites its others.
        clients = {node: client for client, node in reversed(self.clients.items())}
        return [clients[pid] for pid in sorted(self._nodes, key=self._received.__getitem__)]

    def is_waiting(self, client: Pid) -> bool:
        role = self._roles[client]
        assert isinstance(role, Client)
        return role.waiting

    def ask(self, client: Pid, request: Request | GiveUp, staleness: Staleness = "any") -> None:
        self._is_current = staleness == "none"
        self._old_answers = max(self._schedule.lag, 1) if staleness == "most" else 0
        self._record(Ask(client, request))
        self._run_role(client, request)

    def provoke_retransmissions(self) -> None:
        # Maelstrom's full test has its own time for recovery, and gets no further second.
        self.pass_time(0 if self._schedule.is_full else SECOND)

    def pass_time(self, span: int, until: Callable[[], bool] = lambda: False) -> None:
        end = self.now + span
        in_flight = self._in_flight
        while not until():
            self._poll()
            next_arrival = in_flight[0][0] if in_flight else end
            for pid, reaction in self.hosts.advance(min(next_arrival, end)):
                self._route_output(pid, reaction)
            # A run that has fallen behind the clock must not deliver for ever.
            for _ in range(len(in_flight)):
                arrival, _, envelope = in_flight[0]
                if arrival > self.now:
                    break
                heappop(in_flight)
                self._deliver(envelope)
            if self.now >= end:
                return

    def _set_up(self, pid: Pid, kind: str) -> None:
        self._awaited[pid] = kind
        self._route_output(pid, self.hosts.react(pid, self._nodes[pid].make_setup_line(kind)))

    def _deliver(self, envelope: Envelope) -> None:
        src = envelope.src
        dst = envelope.dst
        message = envelope.message
        assert isinstance(message, JsonMessage)
        if self._is_cut(envelope):
            self._record(Drop(envelope))
        elif dst in self._awaited and src in self.clients:
            self._backlog.append(envelope)
        elif dst in self._nodes:
            self._record(Deliver(envelope))
            self._received[dst] += 1
            self._route_output(dst, self.hosts.react(dst, line_of(src, dst, message)))
        else:
            self._record(Deliver(envelope))
            self._run_role(dst, message, src)

    def _is_cut(self, envelope: Envelope) -> bool:
        src, dst = envelope.src, envelope.dst
        return src in self._nodes and dst in self._nodes and self.partition.separates(src, dst)

    def _route_output(self, pid: Pid, reaction: Reaction) -> None:
        """Route what a node has printed."""
        if reaction.log and pid in self._awaited:
            self._logs[pid] = reaction.log
        messages, failure = parse_output(reaction, pid)
        if failure:
            raise NodeMisbehaved(pid, failure)
        for dst, message in messages:
            src = sender_of(message, pid)
            if not (src in self._nodes or src in self._roles or src == SETUP_CLIENT):
                raise NodeMisbehaved(pid, describe_bad_source(src, message))
            if dst in self._nodes or dst in self._roles:
                self._send(Envelope(pid, dst, message))
            elif dst != SETUP_CLIENT:
                raise NodeMisbehaved(pid, describe_bad_destination(dst, message))
        for dst, message in messages:
            if dst == SETUP_CLIENT and pid in self._awaited:
                self._take_setup_reply(pid, message)

    def _take_setup_reply(self, pid: Pid, message: JsonMessage) -> None:
        try:
            following = self._nodes[pid].check_setup_reply(self._awaited.pop(pid), message)
        except ValueError as error:
            how = f"{error}{quote_error(self._logs.get(pid, ''))}"
            raise NodeMisbehaved(pid, how) from None
        if following and self._lives[pid]:  # after a restart; at first, `boot` sends it to all
            self._set_up(pid, following)
        else:
            backlog = self._backlog
            self._backlog = []
            for envelope in backlog:
                self._deliver(envelope)

    def _run_role(self, pid: Pid, event: Event, *src: Pid) -> None:
        """Let a client or a service handle an event."""
        call = call_for(self._roles[pid], event, *src)
        assert call is not None
        for step in run_handlers(self._roles[pid], event, call, None):
            self._roles[pid] = step.after
            for entry in history.see(step):
                self.told.append(entry)
                self.times.append(self.now)
            for effect in step.effects:
                match effect:
                    case Send():
                        self._send(Envelope(pid, effect.to, effect.message))
                    case Emit() if isinstance(effect.output, Misbehaved):
                        raise NodeMisbehaved(pid, effect.output.how)
                    case Choose():
                        answer = self._choose_answer(step.after, effect.options)
                        self._record(Fire(pid, answer))
                        self._run_role(pid, answer)

    def _choose_answer(self, service: Role, options: Sequence[Timer]) -> Timer:
        """Pick a service's answer. The options go from the current state to the oldest."""
        if self._is_current:
            return options[0]
        is_oldest = self._old_answers > 0 and isinstance(service, SeqKv)
        answer = options[-1] if is_oldest else self._random.choice(options)
        self._old_answers -= 1
        if answer != Answer(0):  # 0 is the current state
            self.stale_answers += 1
        return answer

    def _send(self, envelope: Envelope) -> None:
        delay = 0
        schedule = self._schedule
        if envelope.src not in self.clients and envelope.dst not in self.clients:
            self.messages += 1
            delay = self._latency
            if schedule.jitter:
                delay += self._random.randrange(schedule.jitter)
        if self._is_cut(envelope):
            self._record(Drop(envelope))
            return
        copies = 1
        between_nodes = envelope.src in self._nodes and envelope.dst in self._nodes
        if between_nodes and schedule.duplication and self._random.random() < schedule.duplication:
            self._record(Duplicate(envelope))
            copies = 2
        for copy in range(1, copies + 1):  # a duplicate takes twice as long
            self._sent += 1
            heappush(self._in_flight, (self.now + copy * delay, self._sent, envelope))
        if len(self._in_flight) > MAX_IN_FLIGHT:
            kind = name_commonest(each for _, _, each in self._in_flight)
            raise Abandoned(f"over {MAX_IN_FLIGHT:,} messages were in flight at once{kind}")
        if self._sent > MAX_MESSAGES:
            kind = name_commonest(each for _, _, each in self._in_flight)
            raise Abandoned(f"the nodes sent over {MAX_MESSAGES:,} messages{kind}")

    def _record(self, *actions: Action) -> None:
        self.steps += len(actions)
        if len(self.actions) < MAX_RECORDED_ACTIONS:
            self.actions += actions
