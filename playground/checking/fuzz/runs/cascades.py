"""A *cascade* starts one thing, and delivers its consequences hop by hop to some of the nodes.

Deep bugs need several exchanges in a row, each completed with a bare quorum or left unfinished.
Independent faults rarely let an exchange get that far. So a cascade has one cause, such as a
request or a timeout, and no random crashes or duplicates. Messages of earlier cascades stay
delayed, unless the cause of this one is to deliver them.

Unlike an epoch, a cascade assumes nothing about leaders. Its rates come from the run's `Policy`.
`exchanges` explains hops, and `adversary` fresh messages and the side.
"""

from collections.abc import Sequence
from operator import attrgetter

from playground.checking.fuzz.runs.policy import WEIGHTS
from playground.checking.fuzz.runs.strategies import BURST_STEPS, Strategy, Tactic
from playground.checking.fuzz.runs.twins import swap_twins
from playground.core import Deliver, Envelope
from playground.protocol import Pid

MAX_HOPS = 8
"""The number of message delays after which an exchange counts as finished."""

MAX_STARTS = 6
"""The number of tactics that are tried in order to start a cascade."""

QUIRKS = ("none", "none", "block", "race", "race", "stale")
"""The ways in which the network may misbehave. A run has one, as together they stop all progress.

block  some kinds of message never arrive
race   of the kinds of message that are sent together, only the fastest arrives
stale  old messages arrive in place of new ones
"""

KIND_PASSES = (False, True, True, True)
"""With the quirk `block`, whether a kind of message arrives. Most must, or nothing would happen."""

STALE_RATE = 0.3
"""With the quirk `stale`, how often an old message is tried in place of a new one."""

TWIN_SWAP_RATE = 0.3
"""How often the other twins take over. The partition changes too, so they meet other nodes."""

REPARTITION_RATES = (0.1, 0.5, 0.9)
INTERRUPT_RATES = (0.2, 0.5, 0.9)
"""How often a run changes its partition, and interrupts a cascade. Runs are calm or rough."""

CLIENT_ISOLATION_RATES = (0, 0, 0.7)
"""How often a partition also cuts off a client. Most runs never do, as it wastes requests."""

LEAST_WEIGHT = 0.02
"""Added to the policy's weight of each start, so that some start is always possible."""

INTERRUPTED_HOPS = (0, 1, 1, 2, 2, 3, 4)
"""The hops of an interrupted cascade. Few exchanges are longer than two round trips."""

LONE_RECEIVER_RATE = 0.5
"""How often the last hop reaches a single node, which then knows what no other does."""

MAX_HOP_STEPS = BURST_STEPS // 2
"""The most messages of one hop, which bounds the cost of a cascade in a large cluster."""

REPLAY_RATE = 0.15
"""How often a message that has already arrived may do so again, in place of a delayed one."""

PENDING_RATE = 0.5
DELAY_WINDOWS = (8, 24, 1000)
"""How often a delayed message comes from the interrupted cascade before, which it takes further;
and otherwise from how many of the latest messages. Nodes ignore most of the older ones."""

MAX_DELAYED_PROBES = 3
"""The delayed messages that are tried for one with an effect. Each costs a call of a handler."""

JOINT_TIMEOUT_RATES = (0, 0.1, 0.7)
"""How often a timer fires at every node at once, as a view change requires."""

WORKLOAD_RATE = 0.15
"""How often the rest of the workload is submitted at once, so that its requests are concurrent."""

REQUEST_CANDIDATES = (1, 3, 8)
"""The requests that are tried. With more, the one that is submitted tends to go to a leader."""

FORGERY_ATTEMPTS = 4
"""The forgeries that start a cascade. Several are tried, since receivers ignore most."""


def run_cascade(strategy: Strategy) -> None:
    cascade = _Cascade(strategy)
    cascade.start()
    cascade.spread()


class _Cascade:
    """One cascade. `pending` are the fresh messages that the phase before it has left."""

    def __init__(self, strategy: Strategy) -> None:
        self.strategy = strategy
        adversary = strategy.adversary
        self.adversary = adversary
        self.run = adversary.run
        self.random = adversary.random
        self.policy = adversary.policy
        adversary.rates = adversary.rates._replace(duplicate=0, crash_point=0)
        self.quirk = self.policy.get("quirk", QUIRKS)
        self.pending = adversary.fresh
        adversary.fresh = []
        swaps_twins = bool(adversary.twins) and self.random.random() < TWIN_SWAP_RATE
        if swaps_twins:
            swap_twins(adversary)
        if swaps_twins or self._happens("repartition", REPARTITION_RATES):
            adversary.side = self._pick_side()
        strategy.side = adversary.side

    def _happens(self, setting: str, rates: Sequence[float]) -> bool:
        """Draw an event at the rate that the run's policy has chosen from these."""
        return self.random.random() < self.policy.get(setting, rates)

    def _pick_side(self) -> Sequence[Pid]:
        """Isolate no server, one, as many as a quorum can spare, or half; and perhaps a client."""
        limits = self.adversary.limits
        pids = self.run.pids
        servers = len(limits.counted)  # the nodes whose faults count towards the model's bounds
        # A quorum can spare as many as may be Byzantine, or otherwise a minority: two of five.
        spare = limits.byzantine or (servers - 1) // 2
        count = self.policy.get("isolated", (0, 1, spare, spare, servers // 2))
        isolated = self.random.sample(sorted(limits.counted), max(0, min(count, servers)))
        clients = [pid for pid in pids if pid not in limits.counted]
        if clients and self._happens("isolated client", CLIENT_ISOLATION_RATES):
            isolated.append(self.random.choice(clients))
        return [pid for pid in pids if pid not in isolated] or pids

    def start(self) -> None:
        """Try random tactics until one has an effect."""
        adversary = self.adversary
        run = self.run
        # Tactics that bring a protocol forward weigh most. The policy then scales each weight.
        starts: dict[Tactic, float] = {
            self._deliver_delayed: 4 if self.pending else 2,
            self._fire_timer: 3,
            self._ask: 3,
            self._heal: 1,
            self._crash: 0.7,
            self._report_oracle: 1.5 if adversary.limits.oracle_users else 0,
            self._forge: 1 if run.corrupt else 0,
        }
        weights = [
            weight * (self.policy.get(tactic.__name__, WEIGHTS) + LEAST_WEIGHT)
            for tactic, weight in starts.items()
        ]
        steps_before = len(run.log)
        for tactic in self.random.choices(list(starts), weights, k=MAX_STARTS):
            tactic(adversary.side)
            if len(run.log) > steps_before or adversary.fresh:
                return

    def spread(self) -> None:
        """Deliver hop by hop. The last hop may reach a single node."""
        adversary = self.adversary
        random = self.random
        side = adversary.side
        is_interrupted = self._happens("interrupt", INTERRUPT_RATES)
        hops = random.choice(INTERRUPTED_HOPS) if is_interrupted else MAX_HOPS
        for hop in range(1, hops + 1):
            if not adversary.fresh:
                return
            if not adversary.twins:
                self.strategy.send_forgeries()
            arriving = adversary.fresh
            adversary.fresh = []
            if arriving and hop == hops and random.random() < LONE_RECEIVER_RATE:
                side = [random.choice(arriving).dst]
            self._deliver_hop(arriving, side)

    def _deliver_hop(self, arriving: list[Envelope], side: Sequence[Pid]) -> None:
        """Deliver messages in random order, as far as the side and the quirk let them pass."""
        adversary = self.adversary
        if self.quirk == "race":
            fastest = max(map(self.policy.get_speed, arriving), default=0)
            arriving = [e for e in arriving if self.policy.get_speed(e) == fastest]
        self.random.shuffle(arriving)
        for envelope in arriving[:MAX_HOP_STEPS]:
            if self.quirk == "stale" and self.random.random() < STALE_RATE:
                # If the receiver is cut off, the sender gets an old message, as if in reply.
                receiver = envelope.dst if envelope.dst in side else envelope.src
                if adversary.deliver_stale([receiver]):
                    continue
            if self._can_pass(envelope, side):
                adversary.deliver(envelope)

    def _can_pass(self, envelope: Envelope, side: Sequence[Pid]) -> bool:
        if envelope.dst not in side:
            return False
        return self.quirk != "block" or self.policy.get(type(envelope.message), KIND_PASSES)

    def _deliver_delayed(self, side: Sequence[Pid]) -> None:
        """Deliver a delayed message that has an effect, perhaps with others like it."""
        adversary = self.adversary
        random = self.random
        if adversary.limits.replays and random.random() < REPLAY_RATE:
            adversary.deliver_stale(side)
            return
        delayed = self._select_delayed(side)
        for first in random.sample(delayed, min(len(delayed), MAX_DELAYED_PROBES)):
            if self._is_worth_delivering(first):
                for envelope in (first, *self._pick_companions(first, delayed)):
                    adversary.deliver(envelope)
                return

    def _select_delayed(self, side: Sequence[Pid]) -> list[Envelope]:
        """Return messages that could arrive now: of the cascade before, or among the latest."""
        run = self.run
        delayed = []
        if self.random.random() < PENDING_RATE:
            delayed = [e for e in self.pending if e in run.network]
        if not delayed:
            delayed = run.network[-self.random.choice(DELAY_WINDOWS) :]
        return [e for e in delayed if run.can_reach(e) and self._can_pass(e, side)]

    def _pick_companions(self, first: Envelope, delayed: list[Envelope]) -> list[Envelope]:
        """Return others of a message's kind: none, all to its receiver (a quorum of replies), all
        with its contents (a broadcast), or all."""
        same_kind = [e for e in delayed if e != first and type(e.message) is type(first.message)]
        same_receiver = [e for e in same_kind if e.dst == first.dst]
        same_contents = [e for e in same_kind if e.message == first.message]
        return self.random.choice(([], same_receiver, same_contents, same_kind))

    def _is_worth_delivering(self, envelope: Envelope) -> bool:
        if self.run.agenda(envelope.dst).options:  # the receiver has to make a choice first
            return False
        # On a FIFO link, a handler must not be tried on a message that is not next.
        return self.run.model.fifo or self.run.has_effect(Deliver(envelope))

    def _heal(self, side: Sequence[Pid]) -> None:
        """Make the latest delayed messages within the side fresh again."""
        recent = self.run.network[-MAX_HOP_STEPS:]
        self.adversary.fresh = [e for e in recent if e.src in side and e.dst in side]

    def _fire_timer(self, side: Sequence[Pid]) -> None:
        """Fire a timer; sometimes at every node, as a view change requires."""
        if self.run.model.timing != "async":
            self.adversary.trigger_timeout(side)
            return
        timers = [fire for pid in side for fire in self.run.timers(pid)]
        if timers := self.policy.select_kind(timers, lambda fire: type(fire.timer.bare)):
            first = self.random.choice(timers)
            everywhere = self._happens("everywhere", JOINT_TIMEOUT_RATES)
            for fire in timers if everywhere else [first]:
                if fire.timer == first.timer:
                    self.adversary.handle_event(fire)

    def _ask(self, side: Sequence[Pid]) -> None:
        adversary = self.adversary
        if adversary.unasked and self.random.random() < WORKLOAD_RATE:
            adversary.ask_workload()
            return
        requests = self.policy.select_kind(adversary.requests, attrgetter("kind"))
        adversary.ask(side, self.random.choice(REQUEST_CANDIDATES), requests)

    def _report_oracle(self, side: Sequence[Pid]) -> None:
        kinds = self.policy.select_kind(list(self.adversary.limits.oracle_users), lambda kind: kind)
        self.adversary.report_oracle(side, kinds)

    def _crash(self, side: Sequence[Pid]) -> None:
        """Crash or recover up to as many nodes as may be down, on either side."""
        for _ in range(self.random.randint(1, max(1, self.adversary.limits.crashes))):
            self.adversary.crash(self.run.pids)

    def _forge(self, side: Sequence[Pid]) -> None:
        for _ in range(FORGERY_ATTEMPTS):
            self.adversary.send_forgery(side)
