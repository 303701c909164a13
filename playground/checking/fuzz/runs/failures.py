"""A strategy for reliable links: a node fails just as it sends, and the others carry on.

Crashes at random moments mostly hit idle nodes, and further faults stop all progress. So this
strategy delivers hop by hop (see `exchanges`), and has one sort of fault in each run. Either some
senders fail, and a part of what they have just sent is lost or late, as in a broadcast that reaches
only some nodes. Or a single message is overtaken. Apart from what traitors do, nothing else goes
wrong, so the run has almost settled when it ends.
"""

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.rates import Rates
from playground.checking.fuzz.runs.strategies import BURST_STEPS, Strategy
from playground.core import Ask, Crash, Drop
from playground.protocol import Pid
from playground.protocol.detector import Accuse

FAILING_SHARE = 0.55
"""The share of runs in which senders fail. With rounds all do, since nothing can be overtaken."""

FAILURE_RATES = (0.15, 0.3, 0.5)
"""How often a sender fails in a hop. A lower rate lets the failure come later."""

FAILURE_COUNTS = (1, 1, 1, 3)
ROUND_FAILURE_COUNTS = (2, 3, 4)
"""The most crashes in a run, if the model allows them. With rounds, bugs need a chain of them."""

EARLY_HOPS = 4
"""A message is overtaken in one of the first hops, so that there are enough left to overtake it."""

HOP_COUNTS = (6, 8, 12)
"""The length of a run: enough for a request, a failure, and the reaction to that."""

WORKLOAD_RATE = 0.8
"""How often the run begins with the whole workload, so that there are messages to disturb."""

OMISSION_RATE = 0.55
"""How often a message of a failing node is held back. Near a half, its receivers differ most."""


def run_failures(strategy: Strategy) -> None:
    adversary = strategy.adversary
    run = strategy.run
    random = strategy.random
    adversary.rates = Rates()  # no random faults besides those below
    has_rounds = run.model.timing == "rounds"
    senders_fail = has_rounds or random.random() < FAILING_SHARE
    failure_rate = random.choice(FAILURE_RATES) if senders_fail else 0
    most_down = len(run.down) + random.choice(
        ROUND_FAILURE_COUNTS if has_rounds else FAILURE_COUNTS
    )
    overtaken_hop = None if senders_fail else random.randrange(EARLY_HOPS)
    if random.random() < WORKLOAD_RATE:
        adversary.ask_workload()
    for hop in range(random.choice(HOP_COUNTS)):
        strategy.send_forgeries()
        if not adversary.fresh:  # these are the messages that are neither delivered nor delayed
            _start_something(adversary, senders_fail)
        if not adversary.fresh:
            continue
        if hop == overtaken_hop:
            adversary.take_fresh()  # one message stays in flight, and misses this hop
        elif len(run.down) < most_down:
            _maybe_fail_sender(adversary, failure_rate)
        arriving = adversary.fresh[:BURST_STEPS]
        adversary.fresh = []
        for envelope in random.sample(arriving, len(arriving)):
            adversary.deliver(envelope)


def _start_something(adversary: Adversary, senders_fail: bool) -> None:
    """Apply a tactic in a run that has fallen quiet."""
    tactics = adversary.ask, adversary.trigger_timeout, adversary.deliver_delayed
    if adversary.run.model.timing == "rounds":
        weights = 1, 9, 0  # timeouts end the round
    elif senders_fail:
        weights = 3, 1, 1  # requests meet the failure, and so do late messages of the failed node
    else:
        weights = 1, 3, 0  # timers fire while the one message is still under way
    (tactic,) = adversary.random.choices(tactics, weights)
    tactic(adversary.run.pids)


def _maybe_fail_sender(adversary: Adversary, failure_rate: float) -> None:
    """Let a traitor omit messages if there is one, and otherwise perhaps crash a sender."""
    run = adversary.run
    random = adversary.random
    if run.corrupt:
        _omit_messages(adversary, random.choice(sorted(run.corrupt)))
    elif random.random() < failure_rate:
        sender = random.choice([envelope.src for envelope in adversary.fresh])
        if adversary.attempt(Crash(sender)):
            _omit_messages(adversary, sender)


def _omit_messages(adversary: Adversary, sender: Pid) -> None:
    """Lose some of what a node has just sent, or delay it where the model forbids the loss. If the
    node is down, the failure detectors report that."""
    sent = [e for e in adversary.fresh if e.src == sender and e.dst != sender]
    for envelope in sent:
        if adversary.random.random() < OMISSION_RATE:
            adversary.fresh.remove(envelope)
            adversary.attempt(Drop(envelope))
    if sender in adversary.run.down:
        for observer in adversary.limits.oracle_users.get(Accuse, ()):
            adversary.handle_event(Ask(observer, Accuse(sender)))
