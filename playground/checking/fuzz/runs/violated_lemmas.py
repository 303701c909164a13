"""Follows up a run in which a change violates a lemma of the original.

That is no bug, since the change may have another proof, but often a few events away from one.
Further faults mostly waste that chance. So the run is cut where the lemma is first violated, and
gets several short continuations, which recover all nodes and deliver messages.

For example, Paxos acceptors that forget their promise in a crash let two values be chosen. That
counts majorities, which a change may replace, so it is only a lemma. The continuation
`deliver_rest` brings both leaders their votes, and they decide differently, which is a bug. If one
has already given up, `ask_again` starts another ballot.

`fuzzer.py` takes these steps after such a run. If an exhaustive search has found the violation, its
trace is a prefix with which the random runs begin.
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

CONTINUATION_SHARE = 0.2
CONTINUATION_SHARE_WITH_PREFIXES = 0.7
"""The share of all steps that continuations may take, in general and if the runs have prefixes.
With other quorums, every run may violate a lemma."""

RELEASE_RATE = 0.5
"""The share of the messages in flight that arrive before a further request."""


def is_violated(adversary: Adversary, lemma: Projection) -> bool:
    return not adversary.twins and project_state(lemma, adversary.run) is True


def list_due(plan: FuzzPlan, spent: Counter[str], steps: int) -> list[Projection]:
    """Return the lemmas that may get continuations after a batch has taken these steps, those that
    have `spent` the fewest first. Each keeps an equal part, lest a common one crowd out a rare one.
    """
    allowed = steps * (CONTINUATION_SHARE_WITH_PREFIXES if plan.prefixes else CONTINUATION_SHARE)
    has_room = spent.total() <= allowed
    due = (p for p in plan.lemmas if has_room or spent[p.name] <= allowed / len(plan.lemmas))
    return sorted(due, key=lambda each: spent[each.name])


def replay_to_violation(adversary: Adversary, actions: Sequence[Action], lemma: Projection) -> None:
    """Take a new run through these actions, until it violates this lemma."""
    for action in actions:
        if is_violated(adversary, lemma):
            return
        _repeat(adversary, action)


def replay_prefix(adversary: Adversary, prefix: Sequence[Action]) -> None:
    """Take a new run through a prefix, as far as that stays inside the model."""
    for action in prefix:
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
    """Continue a run by delivering the messages in flight and their replies."""
    _recover_all(adversary)
    adversary.release(adversary.run.pids)
    _deliver_fresh(adversary)


def ask_again(adversary: Adversary) -> None:
    """Continue a run by delivering some of the messages in flight, and then making a further
    request, whose leader may come to another decision.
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


CONTINUATIONS = (deliver_rest, ask_again, ask_again) * 3
"""The continuations that are tried after a lemma is violated."""
