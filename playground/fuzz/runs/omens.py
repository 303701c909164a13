"""Follows up a run in which a change violates a lemma of the original.

Such a violation is an *omen*: no bug, since the change may have another proof, but often a few
events away from one. If two values are chosen, their leaders have yet to learn it. Further faults
mostly waste that chance, so the run is cut where the omen appears, and gets several short sequels.

A *lead* is a run to an omen that a search has found.
"""

from __future__ import annotations

from collections.abc import Sequence

from playground.core import Action, Ask, Deliver
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.guidance.declared import project_state
from playground.fuzz.runs.policy import Policy
from playground.fuzz.runs.strategies import BURST_STEPS
from playground.protocol.projections import Projection

SEQUELS = 6
"""How many sequels are tried after an omen. Every other one only delivers what is in flight."""

OMEN_SHARE = 0.2
"""The most of all steps that these take. With other quorums, every run may have an omen."""


def list_omens(adversary: Adversary) -> list[Projection]:
    """Return the omens in the run's present state."""
    omens = () if adversary.twins else adversary.limits.plan.omens
    return [omen for omen in omens if project_state(omen, adversary.run)]


def replay_to_omen(adversary: Adversary, actions: Sequence[Action], omen: Projection) -> None:
    """Take a new run through these actions, until this omen appears."""
    for action in actions:
        if project_state(omen, adversary.run):
            return
        _repeat(adversary, action)


def replay_lead(adversary: Adversary, lead: Sequence[Action]) -> None:
    """Take a new run through a lead, as far as that stays inside the model."""
    for action in lead:
        if not adversary.limits.allows(adversary.run, action):
            return
        _repeat(adversary, action)


def _repeat(adversary: Adversary, action: Action) -> None:
    """Take an action of another run. What it sends is delayed, and its input is not given again."""
    adversary.run.apply(action)
    if action in adversary.unasked:
        adversary.unasked.remove(action)
    elif isinstance(action, Ask):
        adversary.serial += 1 + len(action.then)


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
