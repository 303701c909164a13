"""What the runs of a program have really checked, so that a pass claims no more."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from playground.maelstrom.clients import Operation
from playground.maelstrom.settling import FINAL_PROPERTIES
from playground.maelstrom.timed.schedule import TimedPartition
from playground.maelstrom.workloads.base import History, Workload
from playground.protocol import Property
from playground.text.english import join_words

MIN_REQUESTS = 10
"""Requests of one type, of which at least one should be answered."""

MIN_REFUSALS = 50
"""Answers to one type of request, of which at least one should be a success.  A correct store
refuses four of five random compare-and-set requests."""


class Complaint(NamedTuple):
    """That too few requests have succeeded.

    ops        a history that ends with such a request; empty if all got regular refusals
    partition  the state of the network during that request
    """

    text: str
    ops: tuple[Operation, ...] = ()
    partition: TimedPartition = TimedPartition()


def describe_errors(errors: Counter[str]) -> str:
    """Count failed requests by their error, which is "" for those without an answer."""
    counts = errors.most_common()
    return join_words(f"{count:,} got {error or 'no answer'}" for error, count in counts)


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
        self._errors = defaultdict[str, Counter[str]](Counter)  # of the requests that failed
        # For each type of request and irregular error, the first history that ends with it.
        self._examples: dict[tuple[str, str], tuple[Operation, ...]] = {}

    def count_history(self, ops: History, gave_up: str = "") -> None:
        """Count a run for the properties that are checked all along."""
        for index, op in enumerate(ops):
            kind = op.request.__type__
            self._requested[kind] += 1
            if self._workload.is_answered(op):
                self._answered[kind] += 1
            elif (kind, op.error) not in self._examples:
                self._examples[kind, op.error] = tuple(ops[: index + 1])
            if op.outcome != "ok":
                self._errors[kind][op.error] += 1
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

    def list_complaints(self) -> list[Complaint]:
        """Name the types of request that never succeed, which would pass every safety check."""
        complaints = []
        for kind, count in self._requested.items():
            is_ignored = count >= MIN_REQUESTS and not self._answered[kind]
            errors = self._errors[kind]
            is_refused = self._answered[kind] >= MIN_REFUSALS and errors.total() == count
            if is_ignored or is_refused:
                examples = (self._examples.get((kind, error)) for error, _ in errors.most_common())
                counts = describe_errors(errors)
                text = f"None of the {count:,} {kind} requests succeeded: {counts}."
                complaints.append(Complaint(text, next(filter(None, examples), ())))
        return complaints
