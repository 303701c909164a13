"""Three general strategies, and the settings that all strategies share.

A strategy turns the adversary's tactics into one phase of a run. Each finds bugs that the others
rarely do, because each makes another kind of coincidence likely:

race       a few things start at once, and their messages arrive in any order
scatter    faults fall between single deliveries
partition  one tactic plays out among some of the nodes, while the others miss it

Strategies only choose. The adversary refuses whatever the model forbids, so no choice here can
cause a false alarm.

Every run draws its own settings, and many of them are zero (swarm testing): a run with every kind
of fault seldom gets far enough to break anything.
"""

from collections import defaultdict
from collections.abc import Callable, Sequence
from functools import partial

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.rates import Rates
from playground.core import Envelope
from playground.protocol import Pid

Tactic = Callable[[Sequence[Pid]], object]
"""A tactic of the adversary, which takes the nodes that are connected."""

BURST_STEPS = 80
"""The maximum number of deliveries in a row, since some protocols never stop sending."""

RACE_STARTS = (2, 3, 4, 6, 8)
RACE_CRASHES = (0, 1, 1, 2)
RACE_ITERATIONS_PER_NODE = (5, 8, 12)
"""The size of a race. It is small, so that its few events are tried in many orders."""

RACE_CRASH_RATE = 0.15
RACE_RECOVERY_RATE = 0.2
"""The chances in each iteration of a race. Both come soon, while messages are still in flight."""

LINK_SPEEDS = (1, 1, 0.05)
"""The weight of a link's messages in a race. A slow link lets whole exchanges overtake one."""

SCATTER_ITERATIONS = 5
"""The iterations of a scattered phase. They are few, as the guide sees no state within one."""

REPARTITION_RATE = 0.55
"""How often a phase changes the partition. Otherwise the same nodes get a further tactic."""

TIMEOUT_REPEATS = (1, 1, 3, 8)
"""With clocks, a partition must outlast several heartbeats before anything expires."""


class Strategy:
    """The settings of one run, and ways to continue it.

    side          the nodes that the current partition leaves connected
    forgery_rate  forgeries before each delivery, on average
    crash_weight  the weight of crashes among the tactics
    note          called before each hop of an epoch

    The others are probabilities:

    stale_rate               that an old message arrives in place of a new one
    election_interrupt_rate  that an election is interrupted
    request_interrupt_rate   that a request is interrupted
    delay_rate               that a single message is held back
    delivery_rate            that a scattered phase goes on with a delivery; in a race, the
                             same number is the weight of a start against the messages in flight
    """

    def __init__(self, adversary: Adversary) -> None:
        self.adversary = adversary
        self.run = adversary.run
        self.random = adversary.random
        choice = self.random.choice
        model = self.run.model
        adversary.rates = Rates.draw(self.random)
        self.side: Sequence[Pid] = self.run.pids
        self.note: Callable[[Adversary], None] | None = None
        self.stale_rate = choice((0, 0, 0, 0.2, 0.6))
        # Most elections succeed and many requests do not: a new leader inherits unfinished work.
        self.election_interrupt_rate = choice((0.1, 0.3, 0.45))
        self.forgery_rate = choice((0, 0.3, 1, 3)) if self.run.corrupt else 0
        self.delay_rate = choice((0, 0.1, 0.3, 0.5))
        self.crash_weight = choice((0, 0, 0.3, 1.2))
        self.request_interrupt_rate = choice((0.3, 0.6, 0.9))
        self.delivery_rate = choice((0.5, 0.75, 0.9))
        # Timers, inputs and oracles are never switched off, since nothing starts without them.
        weights: dict[Tactic, float] = {
            adversary.trigger_timeout: choice((0.3, 0.3, 2)),
            adversary.suspect: choice((0.3, 1, 2)),
            adversary.ask: choice((1, 3)),
            adversary.crash: self.crash_weight,
            adversary.deliver_stale: choice((0, 1)),
            adversary.deliver_delayed: choice((0, 0.5, 1)),
            adversary.release: choice((0, 0, 0.5)),
            adversary.report_oracle: choice((0.3, 1, 3)) if adversary.limits.oracle_users else 0,
            adversary.drift: choice((0, 0.5)) if model.drift or model.clock_error else 0,
        }
        self._tactics = list(weights)
        self._weights = list(weights.values())

    def race(self) -> None:
        """Start a few things at once, deliver in any order, and crash a node that has just acted.
        Such runs are short and repeat the same states, so most of their steps are cached."""
        adversary = self.adversary
        random = self.random
        run = self.run
        self.side = run.pids
        starts = self._draw_starts()
        starts_left = random.choice(RACE_STARTS)
        crashes_left = random.choice(RACE_CRASHES)
        if run.model.timing != "async":
            starts_left *= 2  # letting time pass uses up starts too
        link_speeds: dict[tuple[Pid, Pid], float] = defaultdict(lambda: random.choice(LINK_SPEEDS))
        start_weight = self.delivery_rate
        for _ in range(random.choice(RACE_ITERATIONS_PER_NODE) * len(run.pids)):
            crash_rate = 0
            if crashes_left and random.random() < RACE_CRASH_RATE:
                crashes_left -= 1
                crash_rate = 1  # for the node that acts in this iteration
            adversary.rates = adversary.rates._replace(crash_point=crash_rate)
            self.send_forgeries()
            ready = [e for e in run.network if e.dst not in run.down]
            speeds = [link_speeds[e.src, e.dst] for e in ready]
            # A start competes with the messages, each of which weighs as much as its link's speed.
            if starts_left and random.random() * (sum(speeds) + start_weight) < start_weight:
                starts_left -= 1
                random.choice(starts)(run.pids)
            elif ready:
                adversary.deliver(random.choices(ready, speeds)[0])
            if run.down and random.random() < RACE_RECOVERY_RATE:
                adversary.recover(random.choice(sorted(run.down)))
        adversary.fresh.clear()

    def _draw_starts(self) -> list[Tactic]:
        """Return the tactics that start something in a race, each repeated by its weight."""
        adversary = self.adversary
        is_async = self.run.model.timing == "async"
        ask_weight = self.random.choice((1, 3, 9))
        # With rounds or clocks, timeouts are also what lets time pass, so every race needs them.
        timeout_weight = self.random.choice((0, 1, 6) if is_async else (2, 9))
        report_weight = 3 if adversary.limits.oracle_users else 0
        starts: list[Tactic] = [partial(adversary.ask, candidates=1)] * ask_weight
        starts += [adversary.suspect] * timeout_weight
        starts += [adversary.report_oracle] * report_weight
        return starts

    def scatter(self) -> None:
        """Interleave single deliveries and faults, without any partition."""
        adversary = self.adversary
        random = self.random
        self.side = self.run.pids
        for _ in range(SCATTER_ITERATIONS):
            self.send_forgeries()
            if not adversary.fresh or random.random() > self.delivery_rate:
                self._pick_tactic()(self.side)
            elif random.random() < self.delay_rate:
                adversary.take_fresh()
            else:
                self.deliver(adversary.take_fresh())

    def partition(self) -> None:
        """Isolate some nodes, apply one tactic, deliver for a while, and delay the rest."""
        self._repartition()
        tactic = self._pick_tactic()
        for _ in range(self._pick_repeat_count(tactic)):
            tactic(self.side)
            self._deliver_burst()
        self.adversary.fresh.clear()

    def _deliver_burst(self) -> None:
        """Deliver some fresh messages within the side: none, up to a broadcast, up to a broadcast
        from every node, or as many as may follow."""
        adversary = self.adversary
        random = self.random
        nodes = len(self.run.pids)
        left = random.choice(
            (0, random.randint(1, nodes), random.randint(1, nodes**2), BURST_STEPS)
        )
        while left:
            self.send_forgeries()
            if not adversary.fresh:
                break
            envelope = adversary.take_fresh()
            if envelope.dst in self.side:
                self.deliver(envelope)
                left -= 1

    def deliver(self, envelope: Envelope) -> None:
        """Deliver a message, or an older one of its kind in its place."""
        adversary = self.adversary
        if self.random.random() < self.stale_rate:
            adversary.fresh.append(envelope)  # so that it is not its own substitute
            replaced = adversary.deliver_stale([envelope.dst], type(envelope.message))
            adversary.fresh.remove(envelope)
            if replaced:
                return
        adversary.deliver(envelope)

    def _pick_tactic(self) -> Tactic:
        return self.random.choices(self._tactics, self._weights)[0]

    def _pick_repeat_count(self, tactic: Tactic) -> int:
        timeouts = self.adversary.trigger_timeout, self.adversary.suspect
        passes_time = self.run.now is not None and tactic in timeouts
        return self.random.choice(TIMEOUT_REPEATS) if passes_time else 1

    def _repartition(self) -> None:
        """Perhaps isolate other nodes: mostly one, and otherwise none or a largest minority."""
        pids = self.run.pids
        if self.random.random() < REPARTITION_RATE:
            minority = (len(pids) - 1) // 2
            isolated = self.random.choice((0, 1, 1, 1, minority))
            self.side = self.random.sample(pids, max(len(pids) - isolated, 1))

    def send_forgeries(self) -> None:
        if self.forgery_rate:
            count = int(self.forgery_rate + self.random.random())  # rounded at random
            for _ in range(count):
                self.adversary.send_forgery(self.side)
