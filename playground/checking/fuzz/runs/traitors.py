"""Which nodes are Byzantine in a random run, and what they send.

A message made from nothing is almost always ignored. So a forgery is derived from a message of the
run itself, with some of its parts taken from another message of the same kind: a vote for the
current view, say, with the value of an earlier one. It keeps the original's type. Whether a traitor
could have made it, with the signatures in it, is checked when it is sent.
"""

from collections.abc import Sequence
from random import Random
from typing import Any

from playground.checking.fuzz.runs.limits import Limits
from playground.checking.model_checker.random_runs.runner import Run
from playground.core import Corrupt, Envelope
from playground.protocol import Pid, Signed
from playground.values import Record, fixed, replace

RECENT_MESSAGES = 12
"""The number of latest messages from which forgeries are derived. Older ones tend to be ignored."""

ALL_TRAITORS_RATE = 0.8
"""How often a run has as many traitors as the model tolerates. Most attacks need them all."""

FIRST_NODES_RATE = 0.5
"""How often the traitors are among the first nodes, which usually lead first."""

MUTATION_RATE = 0.5
"""How often a message is mutated at all, how often each field of a record is, and how often a
thinned set keeps each element. Even odds make every combination equally likely."""


def pick_corruptions(limits: Limits, random: Random) -> list[Corrupt]:
    """Choose traitors.  Each is silent, runs the honest code or follows a strategy, and may send
    forgeries besides."""
    strategies = limits.plan.traitors
    # Only the `counted` nodes use up the model's bound on traitors, `limits.byzantine`.
    already_corrupt = limits.plan.start.corrupt & limits.counted
    most = min(len(strategies), limits.byzantine - len(already_corrupt))
    if most <= 0:
        return []
    count = most if random.random() < ALL_TRAITORS_RATE else random.randrange(most)
    candidates = list(strategies)
    if random.random() < FIRST_NODES_RATE:
        candidates = candidates[: count + random.randint(0, 1)]
    corruptions = []
    for pid in random.sample(candidates, count):
        honest_code = None  # without a strategy, a traitor keeps its role
        silence = strategies[pid][0]  # the plan lists it first
        any_strategy = random.choice(strategies[pid])
        corruptions.append(Corrupt(pid, random.choice([honest_code, silence, any_strategy])))
    return corruptions


def derive_forgery(run: Run, receivers: Sequence[Pid], random: Random) -> Envelope | None:
    """Derive a forgery from a message of this run, by repeating it in a traitor's name or mixing it
    with another of its kind. This reaches views and certificates that no prepared list has.
    """
    seen = run.delivered_envelopes()
    recent = seen[-RECENT_MESSAGES:] + run.network[-RECENT_MESSAGES:]
    if not recent:
        return None
    original = random.choice(recent)
    traitor = random.choice(sorted(run.corrupt))
    message = original.message
    alike = [
        e for e in seen + recent if type(e.message) is type(message) and e.path == original.path
    ]
    if random.random() < MUTATION_RATE:
        donor = random.choice(alike).message
        message = _mutate(message, donor, traitor, random)
    receiver = random.choice(alike).dst
    if receiver in run.corrupt or receiver not in receivers:
        return None
    return Envelope(traitor, receiver, message, path=original.path)


def _mutate(value: Any, donor: Any, traitor: Pid, random: Random) -> Any:
    """Return a variation of `value`. `donor` is the same part of another message of its kind.

    a signed value  the donor's, or if they are equal, the same body signed by the traitor
    a record        some fields are mutated, if the donor has the same class
    an equal set    a random subset
    an equal tuple  one element is mutated, with itself as the donor
    a Boolean       its negation
    anything else   the donor's value; so an equal number or string stays as it is
    """
    match value:
        case Signed():
            return donor if donor != value else replace(value, by=traitor)
        case Record() if type(donor) is type(value):
            changes = {
                name: _mutate(getattr(value, name), getattr(donor, name), traitor, random)
                for name in value.__struct_fields__
                if random.random() < MUTATION_RATE
            }
            return replace(value, **changes)
        case frozenset() if donor == value:
            # `fixed` gives a set an order that does not depend on the process.
            kept = (each for each in fixed(value) if random.random() < MUTATION_RATE)
            return fixed(frozenset(kept))
        case tuple() if value and donor == value:
            i = random.randrange(len(value))
            return (*value[:i], _mutate(value[i], value[i], traitor, random), *value[i + 1 :])
        case bool():
            return not value
    return donor
