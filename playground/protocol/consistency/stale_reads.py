"""Explains why a process has no view (see `client_views`), as an argument with one edge per step.

A read is stale if another write of its key lies between the write that it returns and itself. The
steps follow a shortest path through those three. An edge is program order, a read that returns a
write, or a forced edge. That has an argument of its own, from edges that were known before it.
"""

from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise

from playground.protocol.consistency.causality import CausalOrder
from playground.protocol.consistency.history import (
    CheckResult,
    Operation,
    format_process,
    format_value,
)
from playground.protocol.consistency.registers import is_read

Edge = tuple[int, int]


@dataclass(frozen=True)
class Violation:
    """A read that its process's view cannot explain.

    missed      the write that makes it stale; None if it precedes the write that it returns
    forced      the read that has forced each edge between two writes, in the order of derivation
    is_example  whether the reads could be matched to other writes, which fails as well
    """

    view: CausalOrder
    read: int
    missed: int | None = None
    forced: Mapping[Edge, int] = field(default_factory=dict)
    is_example: bool = False


def explain_unwritten(ops: Sequence[Operation], read: int) -> CheckResult:
    clash = f"no write explains {_name_operation(ops, read)}, and that is not the initial value"
    return CheckResult(False, clash, (ops[read],))


def explain_violation(violation: Violation, reason: str) -> CheckResult:
    """Return the false verdict. `reason` is that of a session guarantee, or "" for causal order."""
    argument = _Argument(violation, reason)
    clash = argument.derive_clash()
    if violation.is_example:
        clash = f"values repeat, but every matching of reads to writes fails. In one, {clash}"
    ops = violation.view.ops
    others = sorted(argument.named - {violation.read}, key=lambda index: ops[index].invoked)
    named = tuple(ops[index] for index in (*others, violation.read))
    return CheckResult(False, clash, named, steps=tuple(argument.steps.values()))


class _Argument:
    """The steps so far, each under the edge that it shows, and the operations that they name."""

    def __init__(self, violation: Violation, reason: str) -> None:
        self.violation = violation
        self.reason = reason
        self.ops = violation.view.ops
        self.sources = violation.view.sources
        self.program_order = CausalOrder.of(self.ops)
        self.steps: dict[Edge, str] = {}
        self.named: set[int] = set()

    def derive_clash(self) -> str:
        """Add all steps, and return their conclusion."""
        read = self.violation.read
        missed = self.violation.missed
        source = self.sources[read]
        forced = list(self.violation.forced)
        claim = f"no order of the writes explains {self._name(read)}"
        if missed is None:
            assert source is not None, "the initial value follows nothing"
            self._show_path(read, source, forced)
            return f"{claim}: it returns {self._name(source)}, which causally follows it"
        if source is not None:
            self._show_path(source, missed, forced)
        self._show_reflected(missed, read, forced)
        old = "the initial value" if source is None else self._name(source)
        process = format_process(self.ops[read].process)
        return f"{claim}: for {process}, {self._name(missed)} has already overwritten {old}"

    def _show_reflected(self, write: int, read: int, forced: list[Edge]) -> None:
        if self.reason:
            step = f"{self._name(read)} must reflect {self._name(write)}, which {self.reason}"
            self.steps.setdefault((write, read), step)
        else:
            self._show_path(write, read, forced)

    def _show_path(self, first: int, last: int, forced: list[Edge]) -> None:
        for edge in pairwise(self._find_path(first, last, forced)):
            if edge not in self.steps:
                self.steps[edge] = self._derive_edge(edge, forced)

    def _derive_edge(self, edge: Edge, forced: list[Edge]) -> str:
        earlier, later = edge
        claim = f"{self._name(earlier)} precedes {self._name(later)}"
        if self.program_order.has_in_past(later, earlier):
            return f"{claim} in program order"
        if edge not in forced:
            return f"{claim}, which returns its value"
        read = self.violation.forced[edge]
        self._show_reflected(earlier, read, forced[: forced.index(edge)])
        return f"{claim}, since {self._name(read)} comes after both and returns the latter"

    def _find_path(self, first: int, last: int, forced: list[Edge]) -> list[int]:
        """Return a shortest path, without forced edges if there is one, since they need steps."""
        return self._search_path(first, last, []) or self._search_path(first, last, forced)

    def _search_path(self, first: int, last: int, forced: list[Edge]) -> list[int]:
        """Search breadth first, backwards from `last`. Return [] if there is no path."""
        paths = {last: [last]}
        queue = deque([last])
        while queue and first not in paths:
            later = queue.popleft()
            for earlier in self._list_predecessors(later, forced):
                if earlier not in paths:
                    paths[earlier] = [earlier, *paths[later]]
                    queue.append(earlier)
        return paths.get(first, [])

    def _list_predecessors(self, later: int, forced: list[Edge]) -> Iterator[int]:
        if (source := self.sources.get(later)) is not None:
            yield source
        yield from (i for i in range(len(self.ops)) if self.program_order.has_in_past(later, i))
        yield from (earlier for earlier, write in forced if write == later)

    def _name(self, index: int) -> str:
        self.named.add(index)
        return _name_operation(self.ops, index)


def _name_operation(ops: Sequence[Operation], index: int) -> str:
    """Name an operation as in "P3's read(x)=a", or "P3's 2nd read(x)=a" if it has several."""
    op = ops[index]
    call = _format_call(op)
    alike = [each for each in ops if each.process == op.process and _format_call(each) == call]
    if len(alike) > 1:
        number = sum(1 for each in alike if each.invoked <= op.invoked)
        call = f"{_format_ordinal(number)} {call}"
    return f"{format_process(op.process)}'s {call}"


def _format_ordinal(number: int) -> str:
    is_teen = number % 100 in (11, 12, 13)
    suffix = "th" if is_teen else {1: "st", 2: "nd", 3: "rd"}.get(number % 10, "th")
    return f"{number}{suffix}"


def _format_call(op: Operation) -> str:
    keys = [] if op.key is None else [format_value(op.key)]
    if is_read(op):
        return f"read({''.join(keys)})={format_value(op.result)}"
    return f"write({','.join([*keys, format_value(op.value)])})"
