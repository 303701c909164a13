"""Replicated services: an object that clients use as if there were a single copy.

The object is any type with a sequential specification in `consistency`. A client calls an
operation by name, such as `add` with 1, and runs one operation at a time. If it starts another or
crashes, it abandons the pending one, whose outcome is then unknown.

Linearizable: each operation appears to take effect at one instant between invocation and response.
Exactly once: a request that a client retries takes effect only once.

Source  Herlihy and Wing, "Linearizability" (1990); Schneider, "Implementing Fault-Tolerant Services
        Using the State Machine Approach" (1990).
"""

from collections.abc import Callable, Hashable, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache, partial
from typing import Any, ClassVar, Literal

from playground.protocol.consistency import history, orders
from playground.protocol.consistency.containers import Counter, FifoQueue
from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.history import UNKNOWN, History
from playground.protocol.consistency.linear import linearizable as check_linearizable
from playground.protocol.consistency.objects import CasRegister, OwnedMutex, Sequential
from playground.protocol.display import describe, label_as
from playground.protocol.events import Decision, Event, Input, Output, Pid
from playground.protocol.history_picture import over_time
from playground.protocol.observations import Told, outputs, trace
from playground.protocol.pictures import Timeline, picture
from playground.protocol.properties import Clash, Property, System, Verdict, always, eventually
from playground.protocol.replies import answers, one_at_a_time
from playground.protocol.role import Role
from playground.protocol.steps import DroppedRequests, seen_if_listed
from playground.values import Map

Value = Any


@one_at_a_time
class Call(Input):
    """Invoke an operation on the object, such as `Call("add", 1)` or `Call("read", None)`."""

    f: str
    value: Value = None


@answers(Call, text="completed, returned {result}")
class Returned(Decision):
    """The result of a completed operation; None if it returns no value."""

    result: Value


class Executed(Output):
    """A replica has executed a client's request at this position in the total order."""

    slot: int
    client: Pid
    number: int


def call_label(f: str, value: Value) -> str:
    """Format an operation and its argument, as in "add 1"."""
    return f if value is None else f"{f} {describe(value)}"


def result_label(result: Value) -> str:
    """Format a result, with "ok" for None."""
    return "ok" if result is None else describe(result)


label_as(Call, lambda call: call_label(call.f, call.value))
label_as(Returned, lambda reply: "" if reply.result is None else describe(reply.result))
label_as(Executed, "#{slot} · request {number} of {client}")


# ---- the objects


@dataclass(frozen=True)
class Stack(Sequential[tuple[Hashable, ...]]):
    """A stack: `push v`, and `pop`, which returns the newest value or None."""

    initial: tuple[Hashable, ...] = ()
    name = "stack"
    calls: ClassVar[tuple[str, ...]] = ("push", "pop")

    def apply(
        self, state: tuple[Hashable, ...], call: history.Invocation
    ) -> tuple[tuple[Hashable, ...], Any]:
        match call.f:
            case "push":
                return (*state, call.value), None
            case "pop":
                return (state[:-1], state[-1]) if state else ((), None)
        raise self.unknown_call(call)


@dataclass(frozen=True)
class Log(Sequential[tuple[Hashable, ...]]):
    """An append-only log: `append v`, and `read`, which returns all values in order."""

    initial: tuple[Hashable, ...] = ()
    name = "log"
    calls: ClassVar[tuple[str, ...]] = ("append", "read")

    def apply(
        self, state: tuple[Hashable, ...], call: history.Invocation
    ) -> tuple[tuple[Hashable, ...], Any]:
        match call.f:
            case "append":
                return (*state, call.value), None
            case "read":
                return state, state
        raise self.unknown_call(call)

    def pure(self, call: history.Invocation, result: Any) -> bool:
        return call.f == "read"


@dataclass(frozen=True)
class Store(Sequential[Map[Hashable, Hashable]]):
    """A key-value store: `put (key, value)` and `get key`."""

    initial: Map[Hashable, Hashable] = Map()
    name = "store"
    calls: ClassVar[tuple[str, ...]] = ("put", "get")

    def apply(
        self, state: Map[Hashable, Hashable], call: history.Invocation
    ) -> tuple[Map[Hashable, Hashable], Any]:
        match call.f, call.value:
            case "put", (key, value):
                return state | {key: value}, None
            case "get", key:
                return state, state.get(key)
        raise self.unknown_call(call)

    def pure(self, call: history.Invocation, result: Any) -> bool:
        return call.f == "get"


@dataclass(frozen=True)
class Bank(Sequential[Map[Hashable, int]]):
    """A bank: `transfer (from, to, amount)` succeeds if funds suffice; `read` lists balances."""

    initial: Map[Hashable, int] = Map({"a": 100, "b": 100})
    name = "bank"
    calls: ClassVar[tuple[str, ...]] = ("transfer", "read")

    def apply(
        self, state: Map[Hashable, int], call: history.Invocation
    ) -> tuple[Map[Hashable, int], Any]:
        match call.f, call.value:
            case "read", _:
                return state, state
            case "transfer", (payer, payee, int(amount)):
                if not 0 <= amount <= state.get(payer, 0):
                    return state, False
                after = state | {payer: state.get(payer, 0) - amount}
                return after | {payee: after.get(payee, 0) + amount}, True
        raise self.unknown_call(call)

    def pure(self, call: history.Invocation, result: Any) -> bool:
        return call.f == "read" or result is False


Kind = Literal["register", "counter", "store", "queue", "stack", "lock", "bank", "log"]

OBJECTS: Mapping[Kind, Sequential[Any]] = {
    "register": CasRegister(),
    "counter": Counter(),
    "store": Store(),
    "queue": FifoQueue(),
    "stack": Stack(),
    "lock": OwnedMutex(),
    "bank": Bank(),
    "log": Log(),
}
"""The sequential specification of each kind of object."""


def applied(kind: Kind, state: Any, f: str, value: Value) -> tuple[Any, Value]:
    """Apply an operation and return the new state and the result. An unknown operation changes
    nothing and returns None.
    """
    try:
        return OBJECTS[kind].apply(state, history.Invocation(f, value))
    except BadHistory:
        return state, None


def understood(kind: Kind, f: str, value: Value) -> bool:
    """Return whether this kind of object supports the operation."""
    try:
        OBJECTS[kind].apply(OBJECTS[kind].initial, history.Invocation(f, value))
    except BadHistory:
        return False
    return True


def reads(kind: Kind, f: str, value: Value) -> bool:
    """Return whether the operation is read-only in every state."""
    return OBJECTS[kind].pure(history.Invocation(f, value), UNKNOWN)


# ---- properties


class Client(Role):
    """A client of the object. Each protocol defines how it submits requests."""

    object: Kind

    @property
    def asked(self) -> Any:
        """The pending request, or None."""
        return None


operations = trace(Call, Returned)
"""The clients' invocations and responses, in order."""

executions = outputs(Executed)


def _is_waiting(client: Client) -> bool:
    return client.asked is not None


dropped = DroppedRequests(Client, requests=(), is_busy=_is_waiting, reply=Returned)
"""The clients that have ended a request without `Returned`."""


@always(sees=[operations], label="Linearizability")
def linearizable(system: System) -> Verdict:
    """Each operation appears to take effect at one instant between invocation and response."""
    return _check(check_linearizable, system)


PATIENCE = 5_000
"""The most configurations that `sequential` tries; then a history counts as consistent."""


@always(sees=[operations], label="Sequential Consistency")
def sequential(system: System) -> Verdict:
    """One total order of all operations explains all results and respects each client's order."""
    return _check(_check_sequential, system)


_Checker = Callable[[History, Sequential[Any]], history.CheckResult]
_check_sequential = partial(orders.sequential, most=PATIENCE)


def _check(check: _Checker, system: System) -> Verdict:
    for kind in {client.object for client in system.all(Client)}:
        result = _check_history(check, system.told(operations), kind)
        if result.holds is False:
            return Clash(result.clash)
    return True


@lru_cache(maxsize=8)  # most changes of a client leave the history as it is
def _check_history(check: _Checker, told: Told, kind: Kind) -> history.CheckResult:
    return check(history_of(told, kind), OBJECTS[kind])


@always(sees=[executions], label="Exactly-once Execution")
def exactly_once(system: System) -> Verdict:
    """No request takes effect twice, however often the client retries it."""
    slots: dict[tuple[Pid, int], tuple[Pid, int]] = {}
    for pid, (slot, client, number) in sorted(system.seen(executions), key=repr):
        other, first = slots.setdefault((client, number), (pid, slot))
        if first != slot:
            where = f"{other} executes it in slot {first}, {pid} in slot {slot}"
            return Clash(f"request {number} of {client}: {where}")
    return True


@eventually(lasting=False, label="Termination")
def answered(system: System) -> Verdict:
    """No running client is waiting for a response."""
    return not seen_if_listed(system, dropped) and not any(map(_is_waiting, system.up(Client)))


def require_responses() -> Property:
    """Return the goal `answered` for clients that output a response as they end each request."""
    return replace(answered, sees=(dropped,))


@picture(sees=[operations])
def operations_over_time(system: System) -> Timeline:
    """Each client's operations over time."""
    [kind] = {client.object for client in system.all(Client)} or {"register"}
    return _draw_timeline(system.told(operations), kind)


@lru_cache(maxsize=8)  # redrawn on every key press, and most steps leave the history unchanged
def _draw_timeline(told: Told, kind: Kind) -> Timeline:
    return over_time(history_of(told, kind), lambda part: check_linearizable(part, OBJECTS[kind]))


def history_of(told: Iterable[tuple[Pid, Event]], kind: Kind) -> History:
    """Convert a trace to a history of operations. Abandoned operations have an unknown outcome;
    unsupported operations are omitted.
    """
    recorder = history.Recorder()
    busy: set[Pid] = set()
    for pid, event in told:
        if isinstance(event, Call):
            if pid in busy:
                busy.remove(pid)
                recorder.info(pid)
            if understood(kind, event.f, event.value):
                busy.add(pid)
                recorder.invoke(pid, event.f, event.value)
        elif isinstance(event, Returned) and pid in busy:
            busy.remove(pid)
            recorder.ok(pid, event.result)
    return recorder.history()
