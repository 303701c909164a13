"""A wave starts one thing, and delivers its consequences hop by hop to some of the nodes.

Deep bugs need several exchanges in a row, each completed with a bare quorum or left unfinished.
Independent faults rarely let an exchange get that far.
"""

from __future__ import annotations

from collections.abc import Sequence

from playground.core import Deliver, Envelope
from playground.fuzz.runs.policy import WEIGHTS
from playground.fuzz.runs.strategies import BURST_STEPS, Move, Strategy
from playground.fuzz.runs.twins import swap_twins
from playground.protocol import Pid

MAX_HOPS = 8
"""The number of message delays after which an exchange counts as finished."""

MAX_STARTS = 6
"""The number of moves that are tried in order to start a wave."""

QUIRKS = ("none", "none", "block", "race", "race", "stale")
"""The ways in which the network may misbehave. A run has one, as together they stop all progress.

block  some kinds of message never arrive
race   of the kinds of message that are sent together, only the fastest arrives
stale  old messages arrive in place of new ones
"""


def run_wave(strategy: Strategy) -> None:
    wave = _Wave(strategy)
    wave.start()
    wave.spread()


class _Wave:
    def __init__(self, strategy: Strategy) -> None:
        self.strategy = strategy
        self.adversary = strategy.adversary
        adversary = self.adversary
        self.run = adversary.run
        self.random = adversary.random
        self.policy = adversary.policy
        adversary.rates = adversary.rates._replace(duplicate=0, crash_point=0)
        self.quirk = self.policy.get("quirk", QUIRKS)
        self.pending, adversary.fresh = adversary.fresh, []
        swap = bool(adversary.twins) and self.random.random() < 0.3
        if swap:
            swap_twins(adversary)
        if swap or self.random.random() < self.policy.get("repartition", (0.1, 0.5, 0.9)):
            adversary.side = self._pick_side()
        strategy.side = adversary.side

    def _pick_side(self) -> Sequence[Pid]:
        limits = self.adversary.limits
        pids = self.run.pids
        servers = len(limits.counted)
        spare = limits.byzantine or (servers - 1) // 2
        count = self.policy.get("isolated", (0, 1, spare, spare, servers // 2))
        isolated = self.random.sample(sorted(limits.counted), max(0, min(count, servers)))
        clients = [pid for pid in pids if pid not in limits.counted]
        if clients and self.random.random() < self.policy.get("isolated client", (0, 0, 0.7)):
            isolated.append(self.random.choice(clients))
        return [pid for pid in pids if pid not in isolated] or pids

    def start(self) -> None:
        adversary = self.adversary
        run = self.run
        starts: dict[Move, float] = {
            self._deliver_delayed: 4 if self.pending else 2,
            self._fire_timer: 3,
            self._ask: 3,
            self._heal: 1,
            self._crash: 0.7,
            self._report_oracle: 1.5 if adversary.limits.takers else 0,
            self._forge: 1 if run.corrupt else 0,
        }
        weights = [
            weight * (self.policy.get(move.__name__, WEIGHTS) + 0.02)
            for move, weight in starts.items()
        ]
        length = len(run.log)
        for move in self.random.choices(list(starts), weights, k=MAX_STARTS):
            move(adversary.side)
            if len(run.log) > length or adversary.fresh:
                return

    def spread(self) -> None:
        """Deliver hop by hop. The last hop of an interrupted wave may reach a single node."""
        adversary = self.adversary
        random = self.random
        side = self.adversary.side
        interrupted = random.random() < self.policy.get("interrupt", (0.2, 0.5, 0.9))
        hops = random.choice((0, 1, 1, 2, 2, 3, 4)) if interrupted else MAX_HOPS
        for left in reversed(range(hops)):
            if not adversary.fresh:
                return
            if not adversary.twins:
                self.strategy.send_forgeries()
            arriving, adversary.fresh = adversary.fresh, []
            if arriving and not left and random.random() < 0.5:
                side = [random.choice(arriving).dst]
            if self.quirk == "race":
                fastest = max(map(self.policy.get_speed, arriving), default=0)
                arriving = [e for e in arriving if self.policy.get_speed(e) == fastest]
            random.shuffle(arriving)
            for e in arriving[: BURST_STEPS // 2]:
                stale = self.quirk == "stale" and random.random() < 0.3
                if stale and adversary.deliver_stale([e.dst if e.dst in side else e.src]):
                    continue
                if self._can_pass(e, side):
                    adversary.deliver(e)

    def _can_pass(self, e: Envelope, side: Sequence[Pid]) -> bool:
        return e.dst in side and (
            self.quirk != "block" or self.policy.get(type(e.message), (False, True, True, True))
        )

    def _deliver_delayed(self, side: Sequence[Pid]) -> None:
        """Deliver a delayed message: alone, or with others of its kind, receiver or contents."""
        adversary = self.adversary
        run = self.run
        random = self.random
        if adversary.limits.replays and random.random() < 0.15:
            adversary.deliver_stale(side)
            return
        pool = [e for e in self.pending if e in run.network] if random.random() < 0.5 else []
        pool = pool or run.network[-random.choice((8, 24, 1000)) :]
        pool = [e for e in pool if run.can_reach(e) and self._can_pass(e, side)]
        for first in random.sample(pool, min(len(pool), 3)):
            if not run.agenda(first.dst).options and self._is_worth_delivering(first):
                alike = [e for e in pool if e != first and type(e.message) is type(first.message)]
                same_receiver = [e for e in alike if e.dst == first.dst]
                same_contents = [e for e in alike if e.message == first.message]
                for e in (first, *random.choice(([], same_receiver, same_contents, alike))):
                    adversary.deliver(e)
                return

    def _is_worth_delivering(self, e: Envelope) -> bool:
        """On a FIFO link, a handler must not be tried on a message that is not next."""
        return self.run.model.fifo or self.run.has_effect(Deliver(e))

    def _heal(self, side: Sequence[Pid]) -> None:
        recent = self.run.network[-BURST_STEPS // 2 :]
        self.adversary.fresh = [e for e in recent if e.src in side and e.dst in side]

    def _fire_timer(self, side: Sequence[Pid]) -> None:
        """Fire a timer; sometimes at every node, as a view change requires."""
        if self.run.model.timing != "async":
            self.adversary.trigger_timeout(side)
            return
        timers = [fire for pid in side for fire in self.run.timers(pid)]
        if timers := self.policy.select_kind(timers, lambda fire: type(fire.timer.bare)):
            first = self.random.choice(timers)
            everywhere = self.random.random() < self.policy.get("everywhere", (0, 0.1, 0.7))
            for fire in timers if everywhere else [first]:
                if fire.timer == first.timer:
                    self.adversary.handle_event(fire)

    def _ask(self, side: Sequence[Pid]) -> None:
        adversary = self.adversary
        if adversary.unasked and self.random.random() < 0.15:
            adversary.ask_workload()
            return
        requests = self.policy.select_kind(adversary.requests, lambda r: r.templates[0].kind)
        adversary.ask(side, self.random.choice((1, 3, 8)), requests)

    def _report_oracle(self, side: Sequence[Pid]) -> None:
        kinds = self.policy.select_kind(list(self.adversary.limits.takers), lambda kind: kind)
        self.adversary.report_oracle(side, kinds)

    def _crash(self, side: Sequence[Pid]) -> None:
        for _ in range(self.random.randint(1, max(1, self.adversary.limits.crashes))):
            self.adversary.crash(self.run.pids)

    def _forge(self, side: Sequence[Pid]) -> None:
        for _ in range(4):
            self.adversary.send_forgery(side)
