"""The rules that divide all cases into quick, thorough and slow ones.

A test with parameters has one *case* for each of their values. A case is

slow      if it is marked `slow`, or if its test is marked `sampled` and the sample leaves it out
thorough  if its test is listed in costly.txt, which `python -m tests.durations` writes
quick     otherwise, so a new test is quick until it is measured

The mark `flagship` keeps a costly test among the quick ones. If some of its cases name a core
protocol or a flagship lesson, it keeps only those. Nothing is timed while the groups are assigned,
so they are the same on every machine.
"""

from __future__ import annotations

import re
from collections import defaultdict
from hashlib import blake2b
from pathlib import Path

CORE = ("paxos", "raft", "pbft", "two_phase_commit", "dynamo", "om", "lease_service")
"""The protocols that no sample leaves out. The last two have rounds and clocks."""

FLAGSHIP_LESSONS = (
    "px_duel", "cap_tour", "om1_n4_commander", "rf_figure8", "pbft_normal", "tpc_block",
    "dy_siblings", "lease_drift",
)  # fmt: skip
"""The README's lessons, and one for each other core protocol."""

COSTLY = Path(__file__).with_name("costly.txt")

_CORE_CASE = re.compile(rf"\b({'|'.join(CORE)})\b")
_FLAGSHIP_CASE = re.compile(rf"\b({'|'.join(CORE + FLAGSHIP_LESSONS)})\b")


def name_test(case_id):
    """Return the id of the test that a case belongs to."""
    return case_id.partition("[")[0]


def assign_groups(items):
    """Mark each case that is slow or thorough as such."""
    costly = set(COSTLY.read_text(encoding="utf-8").splitlines())
    tests = defaultdict(list)
    for item in items:
        if not item.get_closest_marker("slow"):
            tests[name_test(item.nodeid)].append(item)
    for test, cases in tests.items():
        _mark_unsampled_as_slow(cases)
        if test in costly:
            _mark_as_thorough([case for case in cases if not case.get_closest_marker("slow")])


def _mark_unsampled_as_slow(cases):
    sampled = [case for case in cases if case.get_closest_marker("sampled")]
    chosen = sample([case.name for case in sampled]) if sampled else set()
    for case in sampled:
        if case.name not in chosen:
            case.add_marker("slow")


def sample(names):
    """Choose the cases of a sweep that name a core protocol, and a third of the others.

    The choice depends on a case's name, so a new protocol displaces no other, and each sweep takes
    a different third.
    """
    rank = {name: blake2b(name.encode(), digest_size=1).digest()[0] for name in names}
    chosen = {name for name in names if _CORE_CASE.search(name) or rank[name] % 3 == 0}
    return chosen or {min(names, key=rank.__getitem__)}


def _mark_as_thorough(cases):
    marked = [case.name for case in cases if case.get_closest_marker("flagship")]
    quick = [name for name in marked if _FLAGSHIP_CASE.search(name)] or marked
    for case in cases:
        if case.name not in quick:
            case.add_marker("thorough")
