"""Runs each traitor as twins: two honest copies under one name, of which one acts at a time.

Twins equivocate and forget their votes without any knowledge of the protocol, and their messages
are always well-formed (Bano et al., "Twins: BFT Systems Made Robust", 2021). The model has no such
action, so a failure counts only if it recurs when the twins' messages are forged instead.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from playground.core import Action, Corrupt, Deliver, Forge
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.limits import Limits
from playground.fuzz.runs.traitors import pick_corruptions

RESET_PROBABILITY = 0.15
"""The probability that a twin that takes over starts afresh, or from the state of the other."""


def can_have_twins(limits: Limits) -> bool:
    """Rounds and delay bounds do not let a twin sleep."""
    model = limits.model
    return bool(limits.plan.traitors) and model.timing != "rounds" and model.delay is None


def corrupt_as_twins(adversary: Adversary) -> None:
    run = adversary.run
    for corruption in pick_corruptions(adversary.limits, adversary.random):
        if adversary.attempt(Corrupt(corruption.pid)):
            adversary.twins |= {corruption.pid: run.body(corruption.pid)}


def swap_twins(adversary: Adversary) -> None:
    """Let the other twins act, and receive what the traitors have received so far."""
    run = adversary.run
    random = adversary.random
    behaviour = adversary.run.runner.behaviour
    for pid, waking in adversary.twins.items():
        sleeping = run.body(pid)
        i = run.runner.index[pid]
        if sleeping.down or sleeping.crash_point is not None:
            continue
        if random.random() < RESET_PROBABILITY:
            waking = random.choice((behaviour.bodies[i][0], sleeping))
        adversary.twins |= {pid: sleeping}
        run.bodies[i] = behaviour.body_id(i, waking)
        received = dict.fromkeys(e for e in run.delivered_envelopes() if e.dst == pid != e.src)
        in_flight = set(run.network)
        run.network += [e for e in received if e not in in_flight]


def translate_twins(adversary: Adversary, actions: Iterable[Action]) -> Iterator[Action]:
    """Yield a run's actions in the model's terms: the traitors take no steps, and each of their
    messages is forged just before it is delivered."""
    run = adversary.run
    traitors = adversary.twins.keys()
    for action in actions:
        e = getattr(action, "envelope", None)
        nodes = (e.src, e.dst) if e else (getattr(action, "pid", None),)
        if isinstance(action, Corrupt) or traitors.isdisjoint(nodes):
            yield action
        elif isinstance(action, Deliver) and action.envelope.dst not in traitors:
            yield Forge(action.envelope)
            yield Deliver(run.runner.forgery(action.envelope, run.corrupt).made)
