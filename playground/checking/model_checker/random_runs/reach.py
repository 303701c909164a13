"""What random runs have reached. Without it, "no violation" might mean that nothing happened.

Terms, views, ballots and logs are found by their types, not by their names: every integer in a
node's variables has a range of values, and every collection a range of lengths.

For example, the variable `ballot = (3, "p1")` gives the quantities ("ballot",) with the length and
width 2, and ("ballot", 0) with the value 3. If its width is 2 in all runs, it is taken for a
record, and the range of "ballot[0]" is reported. Otherwise it is a sequence, and the range of its
length is.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from operator import attrgetter, itemgetter
from typing import Any, Literal, NamedTuple

from playground.checking.model_checker.exhaustive.coverage import LineTracer, Place
from playground.checking.model_checker.packed.dispatches import Dispatch, DispatchLog
from playground.core import World
from playground.protocol import Role
from playground.protocol.execution import stack
from playground.values import names_of

MAX_PENDING = 2_000
"""The number of node states that are measured together, which is faster than one by one."""

MAX_DEPTH = 2
"""The number of nested records whose fields are measured."""

MAX_WIDTH = 3
"""The length of the longest tuple that may be a record without names, such as a ballot."""

Measure = Literal["value", "length", "width"]
"""A tuple's width is its length unless it is empty. A constant width suggests a record."""


class Quantity(NamedTuple):
    """A measure of the part of a role's variable at `path`, such as ("ballot", 0)."""

    role: str
    path: tuple[str | int, ...]
    measure: Measure


class Range(NamedTuple):
    """The least and the greatest value or length that a variable had at any node of a role."""

    role: str
    variable: str
    measure: Measure
    least: int
    greatest: int


class Reach(NamedTuple):
    """The lines that some runs left out, the extremes of each quantity, and what was sent."""

    unrun: frozenset[Place]
    extremes: dict[Quantity, tuple[int, int]]
    dispatches: frozenset[Dispatch] = frozenset()

    def merge(self, other: Reach) -> Reach:
        extremes = dict(self.extremes)
        for quantity, both in other.extremes.items():
            _widen(extremes, quantity, both)
        return Reach(self.unrun & other.unrun, extremes, self.dispatches | other.dispatches)

    def list_ranges(self) -> Iterator[tuple[str, Range]]:
        """Yield the ranges, each after the name of the variable that it is a part of. A tuple
        counts either as a record or as a sequence, never as both.
        """
        # The tuples that always have the same length, such as ballots.
        records = {
            (q.role, q.path)
            for q, (least, greatest) in self.extremes.items()
            if q.measure == "width" and 1 < least == greatest
        }
        for (role, path, measure), extremes in self.extremes.items():
            if measure == "width" or (role, path) in records:  # a record's length says nothing
                continue
            enclosing = {(role, path[:at]) for at, step in enumerate(path) if type(step) is int}
            if enclosing <= records:  # nor does the item at some position of a sequence
                yield str(path[0]), Range(role, _format_path(path), measure, *extremes)


def _format_path(path: tuple[str | int, ...]) -> str:
    """Format a path as in "promised.ballot[0]"."""
    variable, *steps = path
    parts = (f"[{step}]" if type(step) is int else f".{step}" for step in steps)
    return f"{variable}{''.join(parts)}"


class Meter:
    """Records what the runs of one process reach."""

    def __init__(self, start: World) -> None:
        self.lines = LineTracer(start.nodes.values())
        self.dispatches = DispatchLog(start)
        self._extremes: dict[Quantity, tuple[int, int]] = {}
        self._pending = [node for pid, node in start.nodes.items() if pid not in start.corrupt]

    def note(self, node: Role) -> None:
        """Record a state that a run has reached."""
        self._pending.append(node)
        if len(self._pending) >= MAX_PENDING:
            self._measure_pending()

    def read(self) -> Reach:
        self._measure_pending()
        return Reach(self.lines.unrun, dict(self._extremes), frozenset(self.dispatches.found))

    def _measure_pending(self) -> None:
        """Measure the recorded states, one variable of one role at a time."""
        nodes = _deduplicate(self._pending)
        layers = [part for node in nodes if node.layers for path, part in stack(node) if path]
        for role, parts in _group_by_type([*nodes, *layers]):
            for name in (*role.variables(), *role.layers):
                if name not in role.__hidden__:
                    self._measure(role.__name__, (name,), map(attrgetter(name), parts))
        self._pending.clear()

    def _measure(self, role: str, path: tuple[str | int, ...], column: Iterable[Any]) -> None:
        """Widen the ranges at and below `path`, given the values that it has in some states."""
        for kind, values in _group_by_type(column):
            if kind is int:
                _widen(self._extremes, Quantity(role, path, "value"), values)
            elif (names := names_of(kind) or getattr(kind, "_fields", None)) is not None:
                for name in names if len(path) <= MAX_DEPTH else ():
                    self._measure(role, (*path, name), map(attrgetter(name), values))
            elif issubclass(kind, tuple | frozenset | dict):
                lengths = set(map(len, values))
                _widen(self._extremes, Quantity(role, path, "length"), lengths)
                if kind is tuple and (widths := lengths - {0}):
                    _widen(self._extremes, Quantity(role, path, "width"), widths)
                    self._measure_items(role, path, [v for v in values if len(v) <= MAX_WIDTH])

    def _measure_items(
        self, role: str, path: tuple[str | int, ...], tuples: list[tuple[Any, ...]]
    ) -> None:
        """Widen the range of the integers at each position of these short tuples."""
        for at in range(MAX_WIDTH):
            tuples = [each for each in tuples if len(each) > at]
            if numbers := [item for item in map(itemgetter(at), tuples) if type(item) is int]:
                _widen(self._extremes, Quantity(role, (*path, at), "value"), numbers)


def _widen(
    extremes: dict[Quantity, tuple[int, int]], quantity: Quantity, values: Iterable[int]
) -> None:
    """Extend a quantity's least and greatest value to include these values."""
    every = (*values, *extremes.get(quantity, ()))
    extremes[quantity] = min(every), max(every)


def _deduplicate(values: Iterable[Any]) -> list[Any]:
    """Return the values without repetitions of one object. Successive states share most values."""
    listed = list(values)
    return list(dict(zip(map(id, listed), listed, strict=True)).values())


def _group_by_type(values: Iterable[Any]) -> Iterable[tuple[Any, list[Any]]]:
    groups: dict[type, list[Any]] = defaultdict(list)
    for value in _deduplicate(values):
        groups[type(value)].append(value)
    return groups.items()
