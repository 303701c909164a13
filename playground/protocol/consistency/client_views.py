"""Checkers for causal memory and the session guarantees, which give each process a *view*.

A view is one order of all writes that explains all reads of that process. Each read must reflect
some writes, and returns the last of them in the view, or a later one:

causal memory      the view respects causal order, and a read reflects all that precedes it there
session guarantee  a read reflects the writes that the guarantee names (see `causality.Requirement`)

Once each read is matched to the write that it returns, no view needs to be searched for. If a read
must reflect another write of its key, that write is forced before the one that it returns. Forced
edges are added until none is missing, and a view exists unless they close a cycle. So a process
that reads a, b and a again has none, even if the two writes are concurrent.

If several writes have a read's value, the check searches for a matching, which is NP-complete. More
matched reads only add edges, so a violation under a partial matching rules out all its extensions.
Operations are named by their index, and sets of them are bit sets.

Source  Ahamad et al., Causal memory (1995); Bouajjani et al., On verifying causal consistency
        (2017), for the forced edges; Terry et al., Session guarantees (1994).
"""

from collections.abc import Hashable, Iterable
from dataclasses import replace
from time import monotonic
from typing import Any, NamedTuple

from playground.protocol.consistency import causality
from playground.protocol.consistency.causality import CausalOrder, Requirement
from playground.protocol.consistency.errors import OutOfTime
from playground.protocol.consistency.history import CheckResult, History
from playground.protocol.consistency.objects import Sequential
from playground.protocol.consistency.stale_reads import (
    Violation,
    explain_unwritten,
    explain_violation,
)


class Session(NamedTuple):
    """A session guarantee.

    reason        why a read must reflect a write; it completes "the write, which ..."
    follows_fifo  whether FIFO consistency implies it
    """

    requirement: Requirement
    reason: str
    follows_fifo: bool = True


READ_YOUR_WRITES = Session(causality.list_written, "is its own client's")
MONOTONIC_READS = Session(causality.list_seen, "its client has read before")
MONOTONIC_WRITES = Session(
    causality.list_written_by_writers, "comes before a write that its client has read"
)
WRITES_FOLLOW_READS = Session(
    causality.list_seen_by_writers,
    "was read before a write that its client has read",
    follows_fifo=False,
)


def check_causal_memory(history: History, obj: Sequential[Any], seconds: float) -> CheckResult:
    """Check that each process has a view that respects causal order."""
    return _Checker(history, obj, monotonic() + seconds).check()


def check_session(
    session: Session, history: History, obj: Sequential[Any], seconds: float
) -> CheckResult:
    """Check that no read returns a write that is older than one that it must reflect.

    A history does not show how the store orders its writes. If p2 reads a and writes b, a causal
    store has b as the newer value, whereas a FIFO store may show others b and then a. The verdict
    on a guarantee that both stores give is unknown if it depends on that.
    """
    deadline = monotonic() + seconds
    if session.follows_fifo:
        result = _Checker(history, obj, deadline, session, is_causal=False).check()
        if not result:
            return result
    result = _Checker(history, obj, deadline, session).check()
    if result.holds is False and session.follows_fifo:
        return CheckResult(
            None,
            "the history does not show which writes are newer. It lacks this guarantee if a write "
            "is newer than those that its writer had read, as in a causal store, and has it if "
            "others may see them in any order, as in a FIFO store",
        )
    return result


class _Choice(NamedTuple):
    """A write to try for a read, after the reads that `order` has matched."""

    order: CausalOrder
    read: int
    write: int | None


class _Checker:
    """One check of one history.

    session    None for causal memory
    is_causal  whether views respect what other processes have read, or only their program order
    """

    def __init__(
        self,
        history: History,
        obj: Sequential[Any],
        deadline: float,
        session: Session | None = None,
        is_causal: bool = True,
    ) -> None:
        self.deadline = deadline
        self.session = session
        self.is_causal = is_causal
        self.ops = causality.list_relevant_ops(history)
        self.program_order = CausalOrder.of(self.ops)
        self.candidates = causality.find_candidate_writes(self.ops, lambda key: obj.at(key).initial)
        self.writes = {key: _make_set(each) for key, each in self.program_order.writes.items()}
        self.completed: dict[Hashable, list[int]] = {}  # by process, in program order
        for index, op in sorted(enumerate(self.ops), key=lambda entry: entry[1].invoked):
            if op.outcome == "ok":
                self.completed.setdefault(op.process, []).append(index)

    def check(self) -> CheckResult:
        for read, writes in self.candidates.items():
            if not writes:
                return explain_unwritten(self.ops, read)
        certain = {read: writes[0] for read, writes in self.candidates.items() if len(writes) == 1}
        order = self._match(certain.items())
        try:
            violation = self._find_violation(order) or self._search_matching(order)
        except OutOfTime:
            return CheckResult(None, "no answer within the time limit", exhausted=True)
        if violation is None:
            return CheckResult(True)
        return explain_violation(violation, self.session.reason if self.session else "")

    def _match(self, sources: Iterable[tuple[int, int | None]]) -> CausalOrder:
        order = self.program_order
        for read, write in sources:
            order = order.add_reads_from(read, write)
        return order

    def _search_matching(self, order: CausalOrder) -> Violation | None:
        """Match the remaining reads, depth first. If all matchings fail, return one violation.

        The next read is the one whose choices have failed most often. In a fixed order, a read that
        no write explains would fail again under every combination of unrelated choices.
        """
        reads = [read for read in self.candidates if read not in order.sources]
        if not reads:
            return None
        reads.sort(key=lambda read: self.ops[read].invoked)
        violations: dict[int, Violation] = {}  # for each read, that of its most likely write
        failures = dict.fromkeys(reads, 0.0)  # 1 stands for a failure of each of a read's writes
        stack = self._list_choices(order, reads[0])
        while stack:
            choice = stack.pop()
            order = choice.order.add_reads_from(choice.read, choice.write)
            if violation := self._find_violation(order):
                failures[choice.read] += 1 / len(self.candidates[choice.read])
                violations.setdefault(choice.read, violation)
                continue
            unmatched = [read for read in reads if read not in order.sources]
            if not unmatched:
                return None
            stack += self._list_choices(order, max(unmatched, key=failures.__getitem__))
        return replace(violations[max(reads, key=failures.__getitem__)], is_example=True)

    def _list_choices(self, order: CausalOrder, read: int) -> list[_Choice]:
        writes = causality.sort_by_likelihood(order, read, self.candidates[read])
        return [_Choice(order, read, write) for write in writes]

    def _find_violation(self, order: CausalOrder) -> Violation | None:
        """Return why some process has no view under a partial matching. Raises OutOfTime."""
        for completed in self.completed.values():
            reads = [index for index in completed if index in order.sources]
            view = order
            if not self.is_causal:
                view = self._match((read, order.sources[read]) for read in reads)
            for read in reads:
                source = view.sources[read]
                if source is not None and view.has_in_past(source, read):
                    return Violation(view, read)
            if violation := self._force_edges(view, reads, self._find_required(view, completed)):
                return violation
        return None

    def _find_required(self, view: CausalOrder, completed: list[int]) -> dict[int, int] | None:
        """Return the writes that each operation of a process must reflect, or None if those are
        all that precede it in the view.
        """
        if self.session is None:
            return None
        required = {}
        writes = 0
        for index in completed:
            required[index] = writes
            writes |= _make_set(self.session.requirement(view, [index]))
        return required

    def _force_edges(
        self, view: CausalOrder, reads: list[int], required: dict[int, int] | None
    ) -> Violation | None:
        """Add the edges that one process's reads force, until none is missing or one is a cycle."""
        forced: dict[tuple[int, int], int] = {}
        count = None
        while count != len(forced):
            count = len(forced)
            for read in reads:
                if monotonic() > self.deadline:
                    raise OutOfTime
                source = view.sources[read]
                reflected = view.pasts[read] if required is None else required[read]
                while (rival := self._find_rival(view, read, reflected)) is not None:
                    if source is None or view.has_in_past(rival, source):
                        return Violation(view, read, rival, forced)
                    forced[rival, source] = read
                    view = view.add_edge(rival, source)
        return None

    def _find_rival(self, view: CausalOrder, read: int, reflected: int) -> int | None:
        """Return a reflected write of the read's key that does not yet precede the one it returns.

        It is the last such write, whose edge tends to imply those of the others.
        """
        rivals = reflected & self.writes[self.ops[read].key]
        source = view.sources[read]
        if source is not None:
            rivals &= ~(view.pasts[source] | 1 << source)
        return rivals.bit_length() - 1 if rivals else None


def _make_set(indices: Iterable[int]) -> int:
    return sum(1 << index for index in set(indices))
