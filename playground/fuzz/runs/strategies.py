"""The portfolio of strategies.  Each finds bugs that the others rarely do.

Every run draws its own fault rates, and many of them are zero (swarm testing): a run with every
kind of fault seldom gets far enough to break anything.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Sequence
from functools import partial

from playground.core import Envelope
from playground.fuzz.runs.adversary import Adversary, Rates
from playground.protocol import Pid

Move = Callable[[Sequence[Pid]], object]

BURST_STEPS = 80
"""The maximum number of deliveries in one phase."""


class Strategy:
    """The parameters of one run, and ways to continue it.

    side          the nodes that the current partition leaves connected
    forgery_rate  forgeries before each delivery, on average
    crashes       the weight of crashes among the moves
    note          called before each hop of an epoch

    The others are probabilities:

    stale       that an old message arrives in place of a new one
    hold        that an election is interrupted
    delay       that a single message is held back
    unfinished  that a request is interrupted
    calm        that the next step is a delivery
    """

    def __init__(self, adversary: Adversary) -> None:
        self.adversary = adversary
        self.run = adversary.run
        self.random = adversary.random
        choice = self.random.choice
        adversary.rates = Rates.draw(self.random)
        self.side: Sequence[Pid] = self.run.pids
        self.note: Callable[[Adversary], None] | None = None
        self.stale = choice((0, 0, 0, 0.2, 0.6))
        self.hold = choice((0.1, 0.3, 0.45))
        self.forgery_rate = choice((0, 0.3, 1, 3)) if self.run.corrupt else 0
        self.delay = choice((0, 0.1, 0.3, 0.5))
        self.crashes = choice((0, 0, 0.3, 1.2))
        self.unfinished = choice((0.3, 0.6, 0.9))
        self.calm = choice((0.5, 0.75, 0.9))
        weights: dict[Move, float] = {
            adversary.trigger_timeout: choice((0.3, 0.3, 2)),
            adversary.suspect: choice((0.3, 1, 2)),
            adversary.ask: choice((1, 3)),
            adversary.crash: self.crashes,
            adversary.deliver_stale: choice((0, 1)),
            adversary.deliver_delayed: choice((0, 0.5, 1)),
            adversary.release: choice((0, 0, 0.5)),
            adversary.report_oracle: choice((0.3, 1, 3)) if adversary.limits.takers else 0,
            adversary.drift: choice((0, 0.5)) if self.run.model.drift else 0,
        }
        self._moves = list(weights)
        self._weights = list(weights.values())

    def race(self) -> None:
        """Start a few things at once, deliver in any order, and crash a node that has just acted.
        Such runs are short and repeat the same states, so most of their steps are cached."""
        adversary = self.adversary
        random = self.random
        run = self.run
        side = self.side = run.pids
        starts: list[Move] = [partial(adversary.ask, candidates=1)] * random.choice((1, 3, 9))
        starts += [adversary.suspect] * random.choice(
            (0, 1, 6) if run.model.timing == "async" else (2, 9)
        )
        starts += [adversary.report_oracle] * (3 if adversary.limits.takers else 0)
        left = random.choice((2, 3, 4, 6, 8))
        crashes = random.choice((0, 1, 1, 2))
        left *= 1 if run.model.timing == "async" else 2
        slow: dict[tuple[Pid, Pid], float] = defaultdict(lambda: random.choice((1, 1, 0.05)))
        for _ in range(random.choice((5, 8, 12)) * len(side)):
            unlucky = crashes > 0 and random.random() < 0.15
            crashes -= unlucky
            adversary.rates = adversary.rates._replace(crash_point=unlucky)
            self.send_forgeries()
            ready = [e for e in run.network if e.dst not in run.down]
            speeds = [slow[e.src, e.dst] for e in ready]
            if left and random.random() * (sum(speeds) + self.calm) < self.calm:
                left -= 1
                random.choice(starts)(side)
            elif ready:
                adversary.deliver(random.choices(ready, speeds)[0])
            if run.down and random.random() < 0.2:
                adversary.recover(random.choice(sorted(run.down)))
        adversary.fresh.clear()

    def scatter(self) -> None:
        """Interleave single deliveries and faults, without any partition."""
        adversary = self.adversary
        random = self.random
        self.side = self.run.pids
        for _ in range(5):
            self.send_forgeries()
            if not adversary.fresh or random.random() > self.calm:
                self._pick_move()(self.side)
            elif random.random() < self.delay:
                adversary.take_fresh()
            else:
                self.deliver(adversary.take_fresh())

    def partition(self) -> None:
        """Isolate some nodes, make one move, deliver for a while, and delay the rest."""
        adversary = self.adversary
        random = self.random
        nodes = len(self.run.pids)
        self._repartition()
        move = self._pick_move()
        for _ in range(self._pick_repeat_count(move)):
            move(self.side)
            left = random.choice(
                (0, random.randint(1, nodes), random.randint(1, nodes**2), BURST_STEPS)
            )
            while left:
                self.send_forgeries()
                if not adversary.fresh:
                    break
                if (envelope := adversary.take_fresh()).dst in self.side:
                    self.deliver(envelope)
                    left -= 1
        adversary.fresh.clear()

    def deliver(self, envelope: Envelope) -> None:
        """Deliver a message, or an older one of its kind in its place."""
        adversary = self.adversary
        if self.random.random() < self.stale:
            adversary.fresh.append(envelope)  # so that it is not its own substitute
            replaced = adversary.deliver_stale([envelope.dst], type(envelope.message))
            adversary.fresh.remove(envelope)
            if replaced:
                return
        adversary.deliver(envelope)

    def _pick_move(self) -> Move:
        return self.random.choices(self._moves, self._weights)[0]

    def _pick_repeat_count(self, move: Move) -> int:
        """Return how often to repeat a move. With clocks, a partition must outlast several
        heartbeats before anything expires.
        """
        timeouts = self.adversary.trigger_timeout, self.adversary.suspect
        waits = self.run.now is not None and move in timeouts
        return self.random.choice((1, 1, 3, 8)) if waits else 1

    def _repartition(self) -> None:
        pids = self.run.pids
        if self.random.random() < 0.55:
            isolated = min(self.random.choice((0, 1, 1, 1, (len(pids) - 1) // 2)), len(pids) - 1)
            self.side = self.random.sample(pids, len(pids) - isolated)

    def send_forgeries(self) -> None:
        if self.forgery_rate:
            for _ in range(int(self.forgery_rate + self.random.random())):
                self.adversary.send_forgery(self.side)
