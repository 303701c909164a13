"""Chooses the cases of a sweep of shared code that `make check` runs."""

import pytest

CORE_PROTOCOLS = ("paxos", "raft", "pbft", "two_phase_commit", "dynamo", "om", "lease_service")
"""The last two stand for the protocols with rounds and with clocks."""

CORE_LESSONS = (
    "px_duel", "cap_tour", "om1_n4_commander", "rf_figure8", "pbft_normal", "tpc_block",
    "dy_siblings", "lease_drift",
)  # fmt: skip
"""The README's lessons, and one for each other core protocol."""


def is_core(name):
    return _drop_family(name) in CORE_PROTOCOLS + CORE_LESSONS


def pick_core(names, also=""):
    """Return the core protocols or lessons among `names`, and those that `also` names."""
    further = set(also.split())
    picked = [name for name in names if is_core(name) or _drop_family(name) in further]
    if unknown := further.difference(map(_drop_family, picked)):
        raise ValueError(f"the sweep has no case {', '.join(sorted(unknown))}")
    if not picked:
        raise ValueError("the sweep has no core case; name another with `also`")
    return picked


def sweep(names, also=""):
    """Return a case for each name. Those that `pick_core` leaves out are slow."""
    names = list(names)
    picked = pick_core(names, also)
    return [slow_unless(name in picked, name) for name in names]


def slow_unless(is_cheap, *values, id=None):
    return pytest.param(*values, marks=() if is_cheap else pytest.mark.slow, id=id)


def _drop_family(name):
    return name.rpartition("/")[2]
