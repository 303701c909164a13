"""What the runs of a program have really checked, so that a pass claims no more."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from playground.maelstrom.settling import FINAL_PROPERTIES
from playground.maelstrom.workloads.base import History, Workload
from playground.protocol import Property

MIN_REQUESTS = 10
"""Requests of one type, of which at least one should be answered."""

MIN_REFUSALS = 50
"""Answers to one type of request, of which at least one should be a success.  A correct store
refuses four of five random compare-and-set requests."""


class CheckCounts:
    """Counts what the runs have checked.

    decided    in how many runs each property was checked
    abandoned  in how many its check began and gave up; `reason` says why it last did
    """

    def __init__(self, workload: Workload, properties: Sequence[Property]) -> None:
        self._workload = workload
        self._names = [each.name for each in properties]
        self.decided = Counter[str]()
        self.abandoned = Counter[str]()
        self.reason = ""
        self._requested = Counter[str]()
        self._answered = Counter[str]()
        self._succeeded = Counter[str]()

    def count_history(self, ops: History, gave_up: str = "") -> None:
        """Count a run for the properties that are checked all along."""
        for op in ops:
            kind = op.request.__type__
            self._requested[kind] += 1
            if self._workload.is_answered(op):
                self._answered[kind] += 1
            if op.outcome == "ok":
                self._succeeded[kind] += 1
        # Without a single result, a property about results has had nothing to check.
        has_results = any(op.outcome == "ok" for op in ops)
        names = (name for name in self._names if name not in FINAL_PROPERTIES)
        self._count([name for name in names if has_results or name == "well_behaved"], gave_up)

    def count_ending(self, ops: History, gave_up: str = "", sees_storms: bool = True) -> None:
        """Count a run for the properties that only its end decides.

        gave_up      why the check did not come to an end, if it did not
        sees_storms  whether this kind of run can tell that the nodes never stop sending
        """
        # Without a successful update, the nodes have had nothing to converge on.
        read = type(self._workload.probe)
        has_updates = any(op.outcome == "ok" and not isinstance(op.request, read) for op in ops)
        applies = {"converged": has_updates, "available": True, "quiescent": sees_storms}
        self._count([name for name in self._names if applies.get(name)], gave_up)

    def _count(self, names: Sequence[str], gave_up: str) -> None:
        if gave_up:
            self.abandoned.update(names)
            self.reason = gave_up
        else:
            self.decided.update(names)

    def list_complaints(self) -> list[str]:
        """Name the types of request that never succeed, which would pass every safety check."""
        complaints = []
        for kind, count in self._requested.items():
            is_ignored = count >= MIN_REQUESTS and not self._answered[kind]
            is_refused = self._answered[kind] >= MIN_REFUSALS and not self._succeeded[kind]
            if is_ignored or is_refused:
                complaints.append(f"None of the {count:,} {kind} requests succeeded.")
        return complaints
