"""Follows up a run in which a change breaks a promise of the original that counts majorities.

Such a violation is an *omen*: no bug, since the change may use other quorums, but often a few
deliveries away from one. If two values are chosen, their leaders have yet to learn it. Further
faults mostly waste that chance, so the run is cut where the omen appears, and only delivers.
"""

from __future__ import annotations

from collections.abc import Sequence

from playground.core import Action, Deliver
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.guidance.declared import project_state
from playground.fuzz.runs.policy import Policy
from playground.fuzz.runs.strategies import BURST_STEPS

SEQUELS = 6
"""How many orders of delivery are tried after an omen."""

OMEN_SHARE = 0.2
"""The most of all steps that these take. With other quorums, every run may have an omen."""


def has_omen(adversary: Adversary) -> bool:
    omen = adversary.limits.plan.omen
    return bool(omen and not adversary.twins and project_state(omen, adversary.run))


def replay_to_omen(adversary: Adversary, actions: Sequence[Action]) -> None:
    """Take a new run through these actions, up to the first omen."""
    for action in actions:
        if has_omen(adversary):
            return
        adversary.run.apply(action)


def deliver_rest(adversary: Adversary) -> None:
    """Deliver the messages in flight and their replies. Each kind has a speed, so that in some runs
    all votes arrive before any rejection.
    """
    run = adversary.run
    adversary.policy = Policy(adversary.random)
    for pid in sorted(run.down):
        adversary.recover(pid)
    adversary.release(run.pids)
    for _ in range(BURST_STEPS):
        if not adversary.fresh:
            break
        adversary.random.shuffle(adversary.fresh)
        fastest = max(adversary.fresh, key=adversary.policy.get_speed)
        adversary.fresh.remove(fastest)
        if adversary.attempt(Deliver(fastest)):
            adversary.choose(fastest.dst)
    run.check()
