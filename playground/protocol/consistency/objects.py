"""Sequential specifications: the behaviour of an object whose operations do not overlap.

A specification is `apply(state, call) -> (state, result)` over immutable, hashable states. Optional
methods speed up checking: they identify read-only operations and derive a lookahead.

Source  The models of Knossos and Porcupine.
"""

from collections.abc import Hashable, Iterable
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from playground.protocol.consistency.errors import BadHistory, unknown
from playground.protocol.consistency.history import (
    READS,
    UNKNOWN,
    WRITES,
    History,
    Invocation,
    Operation,
    format_process,
    format_value,
    name_key,
)
from playground.protocol.consistency.lookahead import (
    Lookahead,
    register_lookahead,
    string_lookahead,
)
from playground.values import Map


@dataclass(frozen=True)
class Sequential[S: Hashable]:
    """The sequential specification of an object, with its initial state."""

    initial: S
    name: ClassVar[str]
    calls: ClassVar[tuple[str, ...]]
    verb: ClassVar[str] = "hold"
    """The verb that explanations put before a state: it could only "hold" 2, or "be" locked."""
    put: ClassVar[str] = "written"
    """The verb that explanations use for storing a value, such as "written" or "enqueued"."""

    def apply(self, state: S, call: Invocation) -> tuple[S, Any]:
        """Return the next state and the result, which is None for a call that returns nothing."""
        raise NotImplementedError

    def agrees(self, answer: Any, result: Any) -> bool:
        """Return whether the recorded `result` matches the specification's `answer`."""
        return result is UNKNOWN or answer == result

    def pure(self, call: Invocation, result: Any) -> bool:
        """Return whether the call leaves unchanged every state in which it has this result."""
        return False

    def specialise_for(self, history: History) -> Sequential[S]:
        """Return an object with the same behavior, whose `pure` is right for this history."""
        return self

    def outlook(self, history: History) -> Lookahead:
        """Return the pruning that this history's responses allow; see `lookahead`."""
        return Lookahead()

    def at(self, key: Hashable) -> Sequential[Any]:
        """Return the specification of one key."""
        return self

    def parts(self, history: History) -> Iterable[tuple[Sequential[Any], History]]:
        """Split a history into subhistories that can be checked independently."""
        return ((self, history),)

    def needed(self, op: Operation) -> S | None:
        """Return a state in which the operation has its recorded result, if one is easy to find."""
        return None

    def list_candidate_reads(self, history: History, op: Operation) -> list[Operation] | None:
        """Return a read in place of `op` for each state that the object may have had during it, and
        perhaps for others. Return None if they are not easy to list.
        """
        return None

    def value(self, state: S) -> Hashable:
        """Return the value that a state represents."""
        return state

    def words(self, state: S) -> str:
        """Format a state for the end of a sentence such as "the register could only hold 2"."""
        return format_value(self.value(state))

    def unknown_call(self, call: Invocation) -> BadHistory:
        return BadHistory(unknown(f"operation of a {self.name}", call.f, self.calls))


@dataclass(frozen=True)
class Register(Sequential[Hashable]):
    """A register: `read` and `write v`."""

    initial: Hashable = None
    name = "register"
    calls: ClassVar[tuple[str, ...]] = ("read", "write")

    def apply(self, state: Hashable, call: Invocation) -> tuple[Hashable, Any]:
        match call.f:
            case "read":
                return state, state
            case "write":
                return call.value, None
        raise self.unknown_call(call)

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "read"

    def needed(self, op: Operation) -> Hashable:
        return op.result if op.f == "read" else None

    def list_candidate_reads(self, history: History, op: Operation) -> list[Operation] | None:
        recent, is_overwritten = _list_recent_updates(history, op, "read", "write")
        values = [_parse_cas(each.call)[1] if each.f == "cas" else each.value for each in recent]
        return _make_reads(op, "read", values if is_overwritten else [self.initial, *values])

    def outlook(self, history: History) -> Lookahead:
        return register_lookahead(history, self.initial)


@dataclass(frozen=True)
class CasRegister(Register):
    """A register with `cas (old, new)`, which writes new if it holds old and returns whether it
    did.
    """

    name = "cas-register"
    calls = ("read", "write", "cas")

    def apply(self, state: Hashable, call: Invocation) -> tuple[Hashable, Any]:
        if call.f != "cas":
            return super().apply(state, call)
        old, new = _parse_cas(call)
        return (new, True) if state == old else (state, False)

    def needed(self, op: Operation) -> Hashable:
        if op.f == "cas" and op.result is True:
            old, _ = _parse_cas(op.call)
            return old
        return super().needed(op)

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "read" or (call.f == "cas" and result is False)


@dataclass(frozen=True)
class KeyValue(Sequential[Hashable]):
    """One key of a store: `get`, `put v` and `append v`. It starts as "". See `Keyed`."""

    initial: Hashable = ""
    name = "kv"
    calls = ("get", "put", "append")

    def apply(self, state: Hashable, call: Invocation) -> tuple[Hashable, Any]:
        match call.f:
            case "get":
                return state, state
            case "put":
                return call.value, None
            case "append":
                return f"{state}{call.value}", None
        raise self.unknown_call(call)

    def needed(self, op: Operation) -> Hashable:
        return op.result if op.f == "get" else None

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "get"

    def list_candidate_reads(self, history: History, op: Operation) -> list[Operation] | None:
        recent, is_overwritten = _list_recent_updates(history, op, "get", "put")
        if any(each.f == "append" for each in recent):
            return None
        values = [each.value for each in recent]
        return _make_reads(op, "get", values if is_overwritten else [self.initial, *values])

    def outlook(self, history: History) -> Lookahead:
        return string_lookahead(history, self.initial)


@dataclass(frozen=True)
class MultiRegister(Sequential[Map[Hashable, Hashable]]):
    """Several registers with atomic transactions: `txn ((f, key, value), ...)`.

    The result lists a value for each read and write, in order. Registers that are missing from
    `initial` hold `default`.
    """

    initial: Map[Hashable, Hashable] = Map()
    default: Hashable = None
    name = "multi-register"
    calls = ("txn",)

    def apply(
        self, state: Map[Hashable, Hashable], call: Invocation
    ) -> tuple[Map[Hashable, Hashable], Any]:
        if call.f != "txn":
            raise self.unknown_call(call)
        answers = []
        for f, key, value in _parse_transaction(call):
            if f in WRITES:
                state |= {key: value}
            elif f not in READS:
                raise BadHistory(unknown("part of a transaction", str(f), ("read", "write")))
            answers.append(state.get(key, self.default))
        return state, tuple(answers)

    def agrees(self, answer: Any, result: Any) -> bool:
        if result is UNKNOWN:
            return True
        pairs = zip(answer, result, strict=False)
        return len(answer) == len(result) and all(r is UNKNOWN or a == r for a, r in pairs)

    def needed(self, op: Operation) -> Map[Hashable, Hashable] | None:
        results = () if op.result is UNKNOWN else op.result
        parts = zip(_parse_transaction(op.call), results, strict=False)
        reads = Map((key, result) for (f, key, _), result in parts if f in READS)
        return self.initial | {key: value for key, value in reads.items() if value is not UNKNOWN}

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "txn" and all(f in READS for f, _, _ in _parse_transaction(call))

    def words(self, state: Map[Hashable, Hashable]) -> str:
        registers = (f"{name_key(key)} = {format_value(value)}" for key, value in state.items())
        return " and ".join(registers) or "nothing"


@dataclass(frozen=True)
class Mutex(Sequential[bool]):
    """A lock: `acquire` and `release` return whether they succeeded. As in Knossos the holder is
    not tracked, because a crashed process continues under another name.
    """

    initial: bool = False
    name = "mutex"
    calls = ("acquire", "release")
    verb = "be"

    def apply(self, state: bool, call: Invocation) -> tuple[bool, Any]:
        match call.f:
            case "acquire":
                return True, not state
            case "release":
                return False, state
        raise self.unknown_call(call)

    def needed(self, op: Operation) -> bool:
        return op.f == "release"

    def words(self, state: bool) -> str:
        return "locked" if state else "free"


@dataclass(frozen=True)
class OwnedMutex(Sequential[Hashable]):
    """A lock whose state is its holder: `acquire who` and `release who` return their success."""

    initial: Hashable = None
    name = "owned-mutex"
    calls = ("acquire", "release")
    verb = "be"

    def apply(self, state: Hashable, call: Invocation) -> tuple[Hashable, Any]:
        match call.f:
            case "acquire":
                return (call.value, True) if state is None else (state, False)
            case "release":
                return (None, True) if state == call.value else (state, False)
        raise self.unknown_call(call)

    def words(self, state: Hashable) -> str:
        return "free" if state is None else f"held by {format_process(state)}"


@dataclass(frozen=True)
class Keyed(Sequential[Map[Hashable, Any]]):
    """A store with one object per key, treated as a single object.

    Linearizability can be checked key by key, but sequential and causal consistency cannot.
    """

    initial: Map[Hashable, Any] = Map()
    each: Sequential[Any] = Register()
    name = "store"

    def apply(self, state: Map[Hashable, Any], call: Invocation) -> tuple[Map[Hashable, Any], Any]:
        before = state.get(call.key, self.each.initial)
        after, answer = self.each.apply(before, call)
        return (state if after == before else state | {call.key: after}), answer

    def agrees(self, answer: Any, result: Any) -> bool:
        return self.each.agrees(answer, result)

    def pure(self, call: Invocation, result: Any) -> bool:
        return self.each.pure(call, result)

    def specialise_for(self, history: History) -> Keyed:
        return replace(self, each=self.each.specialise_for(history))

    def at(self, key: Hashable) -> Sequential[Any]:
        return replace(self.each, initial=self.initial.get(key, self.each.initial))


def keyed(obj: Sequential[Any]) -> Keyed:
    """Wrap an object in a `Keyed` store, unless it already is one."""
    return obj if isinstance(obj, Keyed) else Keyed(each=obj)


def _list_recent_updates(
    history: History, op: Operation, read: str, write: str
) -> tuple[list[Operation], bool]:
    """Return the other updates that no write has certainly overwritten before `op`, and whether
    one has overwritten the initial state. `read` and `write` are the object's names for these.

    If "write 1" ended before "write 2" began, and that ended before `op` began, then `op` can see
    neither 1 nor the initial state. It can see 2, and updates that overlap or follow "write 2".
    """
    updates = [
        each for each in history if each.f != read and each.outcome != "fail" and each is not op
    ]
    settled = [each for each in updates if each.f == write and each.before(op)]
    if not settled:
        return updates, False
    latest = max(settled, key=lambda each: each.invoked)
    return [each for each in updates if not each.before(latest)], True


def _make_reads(op: Operation, read: str, values: Iterable[Hashable]) -> list[Operation]:
    return [replace(op, f=read, value=None, result=value) for value in dict.fromkeys(values)]


def _parse_cas(call: Invocation) -> tuple[Hashable, Hashable]:
    match call.value:
        case (old, new):
            return old, new
    raise BadHistory(f"cas needs a pair, the old and the new value, not {format_value(call.value)}")


def _parse_transaction(call: Invocation) -> tuple[tuple[Any, Hashable, Hashable], ...]:
    if isinstance(call.value, tuple) and all(
        isinstance(part, tuple) and len(part) == 3 for part in call.value
    ):
        return call.value
    raise BadHistory(
        f"txn needs a list of triples such as (read, x, -), not {format_value(call.value)}"
    )
