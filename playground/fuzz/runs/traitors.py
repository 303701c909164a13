"""Which nodes are Byzantine in a random run, and what they send."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any

from playground.core import Corrupt, Envelope
from playground.fuzz.runs.limits import Limits
from playground.model_checker.walks.runner import Run
from playground.protocol import Pid, Signed
from playground.values import Record, fixed, replace

RECENT_MESSAGES = 12
"""The number of latest messages from which forgeries are mostly derived."""


def pick_corruptions(limits: Limits, random: Random) -> list[Corrupt]:
    """Choose traitors.  Each is silent, runs the honest code or follows a strategy, and may send
    forgeries besides."""
    candidates = limits.plan.traitors
    most = min(len(candidates), limits.byzantine - len(limits.plan.start.corrupt & limits.counted))
    if most <= 0:
        return []
    count = most if random.random() < 0.8 else random.randrange(most)
    pids = list(candidates)
    if random.random() < 0.5:  # the first nodes usually lead first
        pids = pids[: count + random.randrange(2)]
    return [
        Corrupt(pid, random.choice([None, candidates[pid][0], random.choice(candidates[pid])]))
        for pid in random.sample(pids, count)
    ]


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
    if random.random() < 0.5:
        message = _mutate(message, random.choice(alike).message, traitor, random)
    receiver = random.choice(alike).dst
    if receiver in run.corrupt or receiver not in receivers:
        return None
    return Envelope(traitor, receiver, message, path=original.path)


def _mutate(value: Any, donor: Any, traitor: Pid, random: Random) -> Any:
    """Change parts of a value without changing its type."""
    match value:
        case Signed():
            return donor if donor != value else replace(value, by=traitor)
        case Record() if type(donor) is type(value):
            changes = {
                name: _mutate(getattr(value, name), getattr(donor, name), traitor, random)
                for name in value.__struct_fields__
                if random.random() < 0.5
            }
            return replace(value, **changes)
        case frozenset() if donor == value:
            return fixed(frozenset(each for each in fixed(value) if random.random() < 0.5))
        case tuple() if value and donor == value:
            i = random.randrange(len(value))
            return (*value[:i], _mutate(value[i], value[i], traitor, random), *value[i + 1 :])
        case bool():
            return not value
    return donor
