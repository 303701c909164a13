"""The linearizability search.

A configuration consists of the object's state and the set of pending operations that have been
linearized. The search proceeds depth first from one response to the next, and memoizes
configurations that led nowhere. An operation is linearized only when a response requires it (just
in time). These reductions keep the search small:

-  A pending read-only operation is linearized as soon as its result matches the state.
-  Among identical pending operations, the one that responds first goes first, and one of unknown
  outcome goes last.
-  A step that makes a later response impossible is pruned (`lookahead`).
-  An operation of unknown outcome is linearized only if another operation depends on it.
-  A configuration that has used a subset of the operations of unknown outcome dominates an
  otherwise equal one.
-  States that no response distinguishes are merged (`lookahead`).
-  An operation whose effect is never observed is linearized as soon as another overwrites it.
-  States and calls are interned, and each transition of the object is computed once.

Source  Wing and Gong, Testing and verifying concurrent objects (1993); Lowe, Testing for
        linearizability (2017), sections 3 (memo) and 5 (just-in-time linearization).
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from sys import getsizeof
from time import monotonic
from typing import Any, NamedTuple

from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.history import UNKNOWN, History, Invocation, Operation
from playground.protocol.consistency.lookahead import NO_POSITION, Lookahead
from playground.protocol.consistency.objects import Sequential


class OutOfTime(Exception):
    """The search reached its deadline without a verdict."""


class GaveUp(Exception):
    """The search reached its effort limit without a verdict."""


class TooLarge(BadHistory):
    """The search would exceed its memory limit."""


MAX_PENDING = 30_000_000
"""The limit on pending operations, summed over all responses. Each takes 8 bytes."""

MAX_BYTES = 1_000_000_000
"""The limit, in bytes, on the stored states of the object."""

POLL_EFFORT = 20_000
"""The number of operations examined between two checks of the deadline (a few milliseconds)."""


class Kind(NamedTuple):
    """A class of operations with the same call and the same result."""

    call: Invocation
    result: Any


class PendingOperation(NamedTuple):
    """A pending operation. Its `bit` is unique among those pending at the same time."""

    bit: int
    kind: int
    call: int  # the index of its call, regardless of the result
    op: Operation
    pure: bool
    hidden: bool


class ResponseStage(NamedTuple):
    """The response of one operation, with the operations pending just before it."""

    bit: int
    op: Operation
    pures: tuple[PendingOperation, ...]
    hidden: tuple[PendingOperation, ...]
    changers: tuple[PendingOperation, ...]  # those that are not read-only, in order of response


Path = tuple[Any, Operation] | None
"""A linearization as a linked list, last operation first: (earlier path, operation)."""


class Configuration(NamedTuple):
    """A configuration at a stage.

    done    the pending operations that are linearized, as a bit set
    spent   the operations of unknown outcome that are linearized, as a bit set
    before  the state before the last operation of unknown outcome, if nothing has depended on that
            operation yet; otherwise -1
    """

    stage: int
    state: int
    done: int
    spent: int
    path: Path
    before: int = -1


Stage, Node = ResponseStage, Configuration  # their released names


class TableEntry(NamedTuple):
    """A transition: the next state (-1 if the result is impossible), and the position of the last
    invocation that it rules out.
    """

    after: int
    rules_out: int = NO_POSITION


IMPOSSIBLE_STEP = TableEntry(-1)


class StepTable:
    """The memoized transition table of an object, with interned states and operation kinds."""

    def __init__(self, obj: Sequential[Any], outlook: Lookahead) -> None:
        self.obj = obj
        self.outlook = outlook
        self.unshown = -1  # the index shared by all unobserved states
        self._numbers: dict[Any, int] = {}
        self._size = 0
        self.states: list[Any] = []
        self.rows: list[dict[int, TableEntry]] = []  # by state and kind
        self.kinds: list[Kind] = []
        self._kind_numbers: dict[Kind, int] = {}
        self._call_numbers: dict[Invocation, int] = {}

    def number(self, state: Any) -> int:
        found = self._numbers.get(state)
        if found is None:
            shown = self.outlook.shown(state)
            if not shown and self.unshown >= 0:
                return self.unshown
            self._size += getsizeof(state)
            if self._size > MAX_BYTES:
                raise TooLarge(f"the states of this {self.obj.name} need more than 1 GB of memory")
            found = self._numbers[state] = len(self.states)
            self.states.append(state)
            self.rows.append({})
            if not shown:
                self.unshown = found
        return found

    def kind(self, call: Invocation, result: Any) -> tuple[int, int]:
        """Return the indices of the operation's kind and of its call."""
        kind = Kind(call, result)
        number = self._kind_numbers.setdefault(kind, len(self.kinds))
        if number == len(self.kinds):
            self.kinds.append(kind)
        return number, self._call_numbers.setdefault(call, len(self._call_numbers))

    def take(self, state: int, kind: int) -> TableEntry:
        row = self.rows[state]
        step = row.get(kind)
        if step is None:
            step = row[kind] = self._step(self.states[state], *self.kinds[kind])
        return step

    def _step(self, state: Any, call: Invocation, result: Any) -> TableEntry:
        after, answer = self.obj.apply(state, call)
        if not self.obj.agrees(answer, result):
            return IMPOSSIBLE_STEP
        number = self.number(after)
        return TableEntry(number, self.outlook.rules_out(state, call, self.states[number]))


class IndeterminateGroup(NamedTuple):
    """Identical operations of unknown outcome, oldest first."""

    kind: int
    call: int
    members: tuple[tuple[int, int, Operation], ...]  # bit, first pending stage, operation


@dataclass(frozen=True)
class Ordering:
    """The result of a search.

    path     a linearization, if there is one
    reached  otherwise, the position of the furthest response that any configuration reached;
             `certain` if the history before it is known to be linearizable
    states   otherwise, the observable states that the object could have at that point
    unshown  otherwise, whether it could also have a state that no response observes
    tried    the number of configurations visited
    """

    possible: bool
    path: Path = None
    reached: int = 0
    certain: bool = True
    states: tuple[Any, ...] = ()
    unshown: bool = False
    tried: int = 0


class Frontier:
    """The search over the history of one object.

    deadline  a value of `time.monotonic()`
    outlook   the pruning derived from the responses; by default the object's full lookahead
    reuse     let operations of unknown outcome take effect repeatedly. This over-approximation is
              sound for refuting a history, and needs almost no memoization
    """

    def __init__(
        self,
        history: History,
        obj: Sequential[Any],
        deadline: float | None = None,
        outlook: Lookahead | None = None,
        reuse: bool = False,
    ) -> None:
        self.reuse = reuse
        self.steps = StepTable(obj, outlook or obj.outlook(history))
        self.deadline = deadline
        relevant = [op for op in history if op.outcome != "fail" and not _is_idle(obj, op)]
        self.stages = self._build_stages(relevant)
        doubtful = [op for op in relevant if op.outcome == "info"]
        self.indeterminate = self._group_indeterminate(
            [op for op in doubtful if not self.steps.outlook.hidden(op.call)]
        )

    @property
    def least(self) -> int:
        """The number of operations that a search examines if it never backtracks."""
        return sum(2 + len(stage.changers) + len(self.indeterminate) for stage in self.stages)

    def search(self, most: int | None = None) -> Ordering:
        """Run the search. Raises OutOfTime, or GaveUp after an effort of `most`.

        Effort is roughly the number of operations examined. It is counted rather than timed, so a
        limit gives the same result on every machine.
        """
        tried = effort = checked = 0
        seen: list[dict[tuple[int, int], list[int]]] = [{} for _ in self.stages]
        first = Configuration(0, self.steps.number(self.steps.obj.initial), 0, 0, None)
        stack: list[Iterator[Configuration]] = [iter((first,))]
        while stack:
            following = next(stack[-1], None)
            if following is None:
                stack.pop()
                continue
            node = self._linearize_reads(following)
            if node.stage == len(self.stages):
                return Ordering(True, node.path, tried=tried)
            spent = seen[node.stage].setdefault((node.state, node.done), [])
            effort += 1 + len(spent)
            if _is_dominated(spent, node.spent):
                continue
            effort += len(self.stages[node.stage].changers) + len(self.indeterminate)
            if most is not None and effort > most:
                raise GaveUp
            tried += 1
            if effort > checked + POLL_EFFORT:
                self._check_time()
                checked = effort
            stack.append(self._successors(node))
        last = max(i for i, nodes in enumerate(seen) if nodes)
        numbers = sorted({state for state, _ in seen[last]} - {self.steps.unshown})
        return Ordering(
            possible=False,
            reached=self.stages[last].op.responded or 0,
            states=tuple(self.steps.states[n] for n in numbers),
            unshown=len(numbers) < len({state for state, _ in seen[last]}),
            tried=tried,
        )

    def _linearize_reads(self, node: Configuration) -> Configuration:
        """Linearize every matching read, and advance past responses that are already linearized."""
        stage, state, done, spent, path, before = node
        take = self.steps.take
        stages = self.stages
        while stage < len(stages):
            bit, _, pures, hidden, _ = stages[stage]
            if state == self.steps.unshown:
                done, path = _linearize_all(hidden, done, path)
            for read in pures:
                if not done & read.bit and take(state, read.kind).after >= 0:
                    done |= read.bit
                    path = (path, read.op)
            if not done & bit:
                break
            done ^= bit
            stage += 1
        if done != node.done or stage != node.stage:
            before = -1
        return Configuration(stage, state, done, spent, path, before)

    def _check_time(self) -> None:
        if self.deadline is not None and monotonic() > self.deadline:
            raise OutOfTime

    def _successors(self, node: Configuration) -> Iterator[Configuration]:
        """Yield the configurations with one more operation linearized, most promising first."""
        stage, state, done, spent, path, origin = node
        take = self.steps.take
        now = self.stages[stage].op.responded or 0
        hidden = [one for one in self.stages[stage].hidden if not done & one.bit]
        nowhere = take(state, hidden[0].kind).after if hidden else -1
        kinds = set()
        calls = set()
        for one in self.stages[stage].changers:
            if done & one.bit or one.kind in kinds:
                continue
            kinds.add(one.kind)
            after, rules_out = take(state, one.kind)
            if origin >= 0 and take(origin, one.kind).after == after:
                continue
            if after >= 0 and rules_out <= now:
                calls.add(one.call)
                before = done, path
                if hidden and take(nowhere, one.kind).after == after:
                    before = _linearize_all(hidden, done | one.bit, path)  # `one` comes last
                yield Configuration(stage, after, before[0] | one.bit, spent, (before[1], one.op))
        for group in self.indeterminate:
            if group.call in calls:
                continue
            for bit, since, op in group.members:
                if not spent & bit:
                    after, rules_out = (
                        take(state, group.kind) if since <= stage else IMPOSSIBLE_STEP
                    )
                    if origin >= 0 and take(origin, group.kind).after == after:
                        break
                    if after >= 0 and after != state and rules_out <= now:
                        used = spent if self.reuse else spent | bit
                        yield Configuration(stage, after, done, used, (path, op), state)
                    break

    def _build_stages(self, history: History) -> list[ResponseStage]:
        """Return one stage per response, in time order. At equal positions, invocations go first.

        Raises TooLarge if too many operations are pending at once.
        """
        events = sorted(
            [(op.responded, 1, i) for i, op in enumerate(history) if op.responded is not None]
            + [(op.invoked, 0, i) for i, op in enumerate(history) if op.responded is not None]
        )
        stages: list[ResponseStage] = []
        opened: dict[int, PendingOperation] = {}
        free: list[int] = []
        pures, hidden, changers = rows = _PendingList(), _PendingList(), _PendingList()
        budget = MAX_PENDING
        for _, answer, i in events:
            if not answer:
                bit = free.pop() if free else 1 << len(opened)
                opened[i] = one = self._make_pending(history[i], bit)
                for row in _lists_for(one, rows):
                    row.add(one)
                continue
            stages.append(
                ResponseStage(opened[i].bit, history[i], pures.all(), hidden.all(), changers.all())
            )
            one = opened.pop(i)
            free.append(one.bit)
            for row in _lists_for(one, rows):
                budget -= row.remove(one)
            if budget < 0:
                raise TooLarge(f"up to {len(opened) + 1} operations overlap, which is too many")
            if len(stages) % 1024 == 0:
                self._check_time()
        return stages

    def _make_pending(self, op: Operation, bit: int) -> PendingOperation:
        call = op.call
        pure = self.steps.obj.pure(call, op.result)
        hidden = self.steps.outlook.hidden(call)
        return PendingOperation(bit, *self.steps.kind(call, op.result), op, pure, hidden)

    def _group_indeterminate(self, operations: list[Operation]) -> tuple[IndeterminateGroup, ...]:
        """Group identical operations of unknown outcome."""
        groups: dict[tuple[int, int], list[tuple[int, int, Operation]]] = {}
        ends = [stage.op.responded or 0 for stage in self.stages]
        for i, op in enumerate(sorted(operations, key=lambda op: op.invoked)):
            since = bisect_left(ends, op.invoked)
            groups.setdefault(self.steps.kind(op.call, op.result), []).append((1 << i, since, op))
        return tuple(
            IndeterminateGroup(*numbers, tuple(group)) for numbers, group in groups.items()
        )


class _PendingList:
    """A list of pending operations, sorted by response time. Its tuple form is cached, so that
    consecutive stages can share it.
    """

    def __init__(self) -> None:
        self._open: list[PendingOperation] = []
        self._all: tuple[PendingOperation, ...] | None = ()

    def add(self, one: PendingOperation) -> None:
        insort(self._open, one, key=lambda each: each.op.responded or 0)
        self._all = None

    def remove(self, one: PendingOperation) -> int:
        """Remove an operation that has responded, and return the previous length."""
        count = len(self._open)
        self._open.remove(one)
        self._all = None
        return count

    def all(self) -> tuple[PendingOperation, ...]:
        if self._all is None:
            self._all = tuple(self._open)
        return self._all


def _lists_for(
    one: PendingOperation, rows: tuple[_PendingList, _PendingList, _PendingList]
) -> Iterator[_PendingList]:
    """Yield the lists that a pending operation belongs in: either the read-only or the
    state-changing operations, and also the hidden ones if its effect is never observed.
    """
    pures, hidden, changers = rows
    yield pures if one.pure else changers
    if one.hidden:
        yield hidden


def unwind(path: Path) -> list[Operation]:
    """Return the operations of a path, first to last."""
    order = []
    while path is not None:
        path, op = path
        order.append(op)
    return order[::-1]


def _linearize_all(some: Iterable[PendingOperation], done: int, path: Path) -> tuple[int, Path]:
    """Append each operation of `some` that is not in the bit set `done` to the linearization
    `path`. Return the new bit set and path.
    """
    for one in some:
        if not done & one.bit:
            done, path = done | one.bit, (path, one.op)
    return done, path


def _is_idle(obj: Sequential[Any], op: Operation) -> bool:
    """Return whether the operation is read-only and has no known result."""
    return op.result is UNKNOWN and obj.pure(op.call, UNKNOWN)


def _is_dominated(spent: list[int], now: int) -> bool:
    """Return whether an earlier visit to a configuration makes the current visit redundant.

    `now` is the bit set of the operations of unknown outcome that this visit has used, and `spent`
    lists those of earlier visits. If none is a subset of `now`, `now` is added to the list.
    """
    if any(less & ~now == 0 for less in spent):
        return True
    spent[:] = [more for more in spent if now & ~more]
    spent.append(now)
    return False
