"""Runs each traitor as twins: two honest copies under one name, of which one acts at a time.

Twins equivocate and forget their votes without any knowledge of the protocol, and their messages
are always well-formed (Bano et al., "Twins: BFT Systems Made Robust", 2021). The model has no such
action, so a failure counts only if it recurs when the twins' messages are forged instead.
"""

from collections.abc import Iterable, Iterator

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.fuzz.runs.traitors import pick_corruptions
from playground.core import Action, Corrupt, Deliver, Forge
from playground.protocol import Pid

RESET_PROBABILITY = 0.15
"""The probability that a twin that takes over starts afresh, or from the state of the other.
That lets it forget its votes, or equivocate late. It is low, so that most twins keep a history."""


def can_have_twins(limits: Limits) -> bool:
    """Return whether there may be traitors, and no round or delay bound keeps a twin awake."""
    model = limits.model
    return bool(limits.plan.traitors) and model.timing != "rounds" and model.delay is None


def corrupt_as_twins(adversary: Adversary) -> None:
    """Choose traitors that keep running the honest code, each with a sleeping copy of its state."""
    run = adversary.run
    for corruption in pick_corruptions(adversary.limits, adversary.random):
        if adversary.attempt(Corrupt(corruption.pid)):
            adversary.twins |= {corruption.pid: run.body(corruption.pid)}


def swap_twins(adversary: Adversary) -> None:
    """Let the other twins act, and receive what the traitors have received so far."""
    run = adversary.run
    random = adversary.random
    behaviour = adversary.run.runner.behaviour
    # The stored state wakes up, and the one that has been running goes to sleep.
    for pid, waking in adversary.twins.items():
        sleeping = run.body(pid)
        i = run.runner.index[pid]
        if sleeping.down or sleeping.crash_point is not None:
            continue
        if random.random() < RESET_PROBABILITY:
            initial = behaviour.bodies[i][0]
            waking = random.choice((initial, sleeping))
        adversary.twins |= {pid: sleeping}
        run.bodies[i] = behaviour.body_id(i, waking)
        # Put what the traitor has received back in flight, so that this twin can get it too.
        delivered = run.delivered_envelopes()
        received = dict.fromkeys(e for e in delivered if e.dst == pid and e.src != pid)
        in_flight = set(run.network)
        run.network += [e for e in received if e not in in_flight]


def translate_twins(adversary: Adversary, actions: Iterable[Action]) -> Iterator[Action]:
    """Yield a run's actions in the model's terms: the traitors take no steps, and each of their
    messages is forged just before it is delivered, if a command can forge it."""
    run = adversary.run
    traitors = adversary.twins.keys()
    for action in actions:
        if isinstance(action, Corrupt) or traitors.isdisjoint(_list_involved(action)):
            yield action
        elif isinstance(action, Deliver) and action.envelope.dst not in traitors:
            written = adversary.limits.plan.reread(action.envelope)
            if written:
                yield Forge(written)
                yield Deliver(run.runner.forgery(written, run.corrupt).made)


def _list_involved(action: Action) -> tuple[Pid, ...]:
    """Return the two ends of an action's message, or else its node, if it has one."""
    if envelope := getattr(action, "envelope", None):
        return envelope.src, envelope.dst
    pid = getattr(action, "pid", None)
    return () if pid is None else (pid,)
