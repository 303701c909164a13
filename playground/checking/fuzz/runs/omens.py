"""Follows up a run in which a change violates a lemma of the original.

A *change* is a user's subclass with another rule, and a *lemma* is a step in the proof of what the
original promises. Its violation is an *omen*: no bug, since the change may have another proof, but
often a few events away from one. Further faults mostly waste that chance. So the run is cut where
the omen appears, and gets several short *sequels*, which recover all nodes and deliver messages.

For example, Paxos acceptors that forget their promise in a crash let two values be chosen. That
counts majorities, which a change may replace, so it is only a lemma. The sequel `deliver_rest`
brings both leaders their votes, and they decide differently, which is a bug. If one has already
given up, `ask_again` starts another ballot.

`fuzzer.py` takes these steps after a run with an omen. It may also begin with a *lead*, which is a
run to an omen that an exhaustive search has found.
"""

from collections import Counter
from collections.abc import Sequence

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.guidance.declared import project_state
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.fuzz.runs.policy import Policy
from playground.checking.fuzz.runs.strategies import BURST_STEPS
from playground.core import Action, Ask, Deliver
from playground.protocol.projections import Projection

OMEN_SHARE = 0.2
LEAD_SHARE = 0.7
"""The share of all steps that sequels may take, in general and if the runs begin with leads.
With other quorums, every run may have an omen."""

RELEASE_RATE = 0.5
"""The share of the messages in flight that arrive before a further request."""


def has_omen(adversary: Adversary, omen: Projection) -> bool:
    return not adversary.twins and project_state(omen, adversary.run) is True


def list_due(plan: FuzzPlan, spent: Counter[str], steps: int) -> list[Projection]:
    """Return the omens that may get sequels after a batch has taken these steps, those that have
    `spent` the fewest first. Each keeps an equal part, lest a common one crowd out a rare one.
    """
    allowed = steps * (LEAD_SHARE if plan.leads else OMEN_SHARE)
    has_room = spent.total() <= allowed
    due = (each for each in plan.omens if has_room or spent[each.name] <= allowed / len(plan.omens))
    return sorted(due, key=lambda each: spent[each.name])


def replay_to_omen(adversary: Adversary, actions: Sequence[Action], omen: Projection) -> None:
    """Take a new run through these actions, until this omen appears."""
    for action in actions:
        if has_omen(adversary, omen):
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
    """Take a sequel that delivers the messages in flight and their replies."""
    _recover_all(adversary)
    adversary.release(adversary.run.pids)
    _deliver_fresh(adversary)


def ask_again(adversary: Adversary) -> None:
    """Take a sequel that delivers some of the messages in flight, and then makes a further request,
    whose leader may come to another decision.
    """
    run = adversary.run
    _recover_all(adversary)
    adversary.fresh = [each for each in run.network if adversary.random.random() < RELEASE_RATE]
    _deliver_fresh(adversary)
    if run.model.timing != "rounds":  # there, the inputs come before the first round
        adversary.quota = adversary.serial + 1
        adversary.ask(run.pids, requests=adversary.limits.plan.inputs.repeats)
        _deliver_fresh(adversary)


def _recover_all(adversary: Adversary) -> None:
    for pid in sorted(adversary.run.down):
        adversary.recover(pid)


def _deliver_fresh(adversary: Adversary) -> None:
    """Each kind of message has a speed, so that in some runs all votes precede any rejection."""
    adversary.policy = Policy(adversary.random)
    for _ in range(BURST_STEPS):
        if not adversary.fresh:
            break
        adversary.random.shuffle(adversary.fresh)
        fastest = max(adversary.fresh, key=adversary.policy.get_speed)
        adversary.fresh.remove(fastest)
        if adversary.attempt(Deliver(fastest)):
            adversary.choose(fastest.dst)
    adversary.run.check()


SEQUELS = (deliver_rest, ask_again, ask_again) * 3
"""The sequels that are tried after an omen."""
