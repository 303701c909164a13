"""The workload lin-kv: a linearizable key-value store."""

from __future__ import annotations

from collections.abc import Iterator
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, history, pair_operations, read_field
from playground.maelstrom.messages import Body
from playground.maelstrom.workloads.base import History, Workload, possible_ops, safety_property
from playground.protocol import Clash, System, Verdict
from playground.protocol.consistency import history as histories
from playground.protocol.consistency.linear import LinearizabilityResult
from playground.protocol.consistency.linear import linearizable as check_linearizable
from playground.protocol.consistency.objects import CasRegister
from playground.protocol.history_picture import over_time
from playground.protocol.pictures import Timeline, picture

MISSING_KEY_ERROR, MISMATCH_ERROR = "key-does-not-exist", "precondition-failed"


class Read(Request):
    """Read a key."""

    __type__ = "read"
    key: Any

    def result(self, reply: Body) -> Any:
        return read_field(reply, "value")


class Write(Request):
    """Write a key."""

    __type__ = "write"
    key: Any
    value: Any


class Cas(Request):
    """Set a key to a new value if it holds the expected one."""

    __type__ = "cas"
    key: Any
    from_: Any
    to: Any


def _register_history(ops: History) -> Iterator[histories.Operation]:
    """Unlike Maelstrom, this takes "key does not exist" as the result of a read."""
    for op in ops:
        request = op.request
        if isinstance(request, Read) and (op.outcome == "ok" or op.error == MISSING_KEY_ERROR):
            yield _convert_operation(op, "read", None, op.result, "ok")
        elif isinstance(request, Write):
            yield _convert_operation(op, "write", request.value, histories.UNKNOWN, op.outcome)
        elif isinstance(request, Cas):
            result = True if op.outcome == "ok" else histories.UNKNOWN
            yield _convert_operation(op, "cas", (request.from_, request.to), result, op.outcome)


def _convert_operation(
    op: Operation, f: str, value: Any, result: Any, outcome: histories.Outcome
) -> histories.Operation:
    key = op.request.key
    return histories.Operation(op.client, f, value, result, outcome, op.invoked, op.responded, key)


def _check(register_history: histories.History) -> LinearizabilityResult:
    return check_linearizable(register_history, CasRegister())


@safety_property
def linearizable(ops: History) -> Verdict:
    """Each operation takes effect at one moment between its request and its reply."""
    judgement = _check(list(_register_history(ops)))
    return judgement.holds is not False or Clash(judgement.clash)


@picture(sees=[history])
def operations_over_time(system: System) -> Timeline:
    """What each client requested, and when."""
    return over_time(list(_register_history(pair_operations(system.told(history)))), _check)


def generate(random: Random, number: int, ops: History) -> Request:
    """Mostly use one key and read what was just written, because conflicts reveal bugs."""
    key = int(random.random() < 0.1)
    written = [op.request.value for op in possible_ops(ops, Write) if op.request.key == key]
    if written and random.random() < 0.55:
        return Read(key)
    if written and random.random() < 0.3:
        return Cas(key, random.choice(written[-2:]), number)
    return Write(key, number)


LIN_KV = Workload(
    "lin-kv",
    (Write, Read, Cas),
    example=Write(0, 1),
    generate=generate,
    probe=Read(0),
    properties=(linearizable,),
    answers=(MISSING_KEY_ERROR, MISMATCH_ERROR),
    pictures=(operations_over_time,),
)
