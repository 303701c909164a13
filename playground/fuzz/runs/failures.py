"""A strategy for reliable links: a node fails just as it sends, and the others carry on.

Crashes at random moments mostly hit idle nodes, and further faults stop all progress.
"""

from __future__ import annotations

from playground.core import Ask, Crash, Drop
from playground.fuzz.runs.adversary import Adversary, Rates
from playground.fuzz.runs.strategies import BURST_STEPS, Strategy
from playground.protocol import Pid
from playground.protocol.detector import Accuse


def run_failures(strategy: Strategy) -> None:
    """Deliver hop by hop to all nodes. Either some senders fail, or one message is overtaken."""
    adversary = strategy.adversary
    run = strategy.run
    random = strategy.random
    adversary.rates = Rates()
    rounds = run.model.timing == "rounds"
    risk = random.choice((0.15, 0.3, 0.5)) if rounds or random.random() < 0.55 else 0
    most = len(run.down) + random.choice((2, 3, 4) if rounds else (1, 1, 1, 3))
    late = None if risk else random.randrange(4)
    moves = adversary.ask, adversary.trigger_timeout, adversary.deliver_delayed
    weights = (1, 9, 0) if rounds else (3, 1, 1) if risk else (1, 3, 0)
    if random.random() < 0.8:
        adversary.ask_workload()
    for hop in range(random.choice((6, 8, 12))):
        strategy.send_forgeries()
        if not adversary.fresh:
            random.choices(moves, weights)[0](run.pids)
        if adversary.fresh and hop == late:
            adversary.take_fresh()
        elif adversary.fresh and len(run.down) < most and (run.corrupt or random.random() < risk):
            _fail(adversary, random.choice(sorted(run.corrupt) or [e.src for e in adversary.fresh]))
        arriving, adversary.fresh = adversary.fresh[:BURST_STEPS], []
        for envelope in random.sample(arriving, len(arriving)):
            adversary.deliver(envelope)


def _fail(adversary: Adversary, pid: Pid) -> None:
    """Lose or delay some of what a node has just sent. A traitor stays up; another node crashes,
    and the failure detectors report it."""
    if pid in adversary.run.corrupt or adversary.attempt(Crash(pid)):
        for envelope in [e for e in adversary.fresh if e.src == pid != e.dst]:
            if adversary.random.random() < 0.55:
                adversary.fresh.remove(envelope)
                adversary.attempt(Drop(envelope))
        for taker in adversary.limits.takers.get(Accuse, ()) if pid in adversary.run.down else ():
            adversary.handle_event(Ask(taker, Accuse(pid)))
