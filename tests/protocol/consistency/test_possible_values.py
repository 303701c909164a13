"""The explanation of a stale read names the values that it could have returned."""

from dataclasses import replace
from random import Random
from typing import Any

import pytest

from playground.protocol.consistency.history import Recorder
from playground.protocol.consistency.linear import linearizable
from playground.protocol.consistency.objects import CasRegister, KeyValue, Register, Sequential


def write_together(recorder: Recorder, write: str, values: list[str]) -> None:
    for value in values:
        recorder.invoke(value, write, value)
    for value in values:
        recorder.ok(value)


@pytest.mark.parametrize("writers", [10, 40])
@pytest.mark.parametrize("are_last", [False, True])
@pytest.mark.parametrize(
    ("obj", "write", "read"), [(Register(), "write", "read"), (KeyValue(), "put", "get")]
)
def test_the_values_are_named_after_concurrent_writes(
    obj: Sequential[Any], write: str, read: str, are_last: bool, writers: int
) -> None:
    together, recorder = [f"v{value:02}" for value in range(writers)], Recorder()
    rounds = [["old"], together] if are_last else [together, ["old"], ["new"]]
    for values in rounds:
        write_together(recorder, write, values)
    recorder.invoke("reader", read)
    recorder.ok("reader", "old")
    result = linearizable(recorder.history(), obj)
    assert list(result.possible) == rounds[-1]
    assert f"could only hold {', '.join(rounds[-1][: 9 if writers == 10 else 6])}" in result.clash


def test_the_values_are_those_with_which_the_prefix_is_linearizable() -> None:
    stale = 0
    for seed in range(300):
        random, recorder, pending = Random(seed), Recorder(), {}
        for _ in range(16):
            process, value = random.randrange(3), random.randrange(4)
            if process in pending:
                f = pending.pop(process)
                recorder.ok(process, {"read": value, "cas": True, "write": None}[f])
            else:
                f = pending[process] = random.choice(["read", "write", "write", "cas"])
                recorder.invoke(process, f, {"write": value, "cas": (value, 1), "read": None}[f])
        result = linearizable(recorder.history(), CasRegister(0))
        if not result and result.prefix[-1].f == "read":
            *others, read = result.prefix
            histories = {value: [*others, replace(read, result=value)] for value in range(4)}
            allowed = {v for v, ops in histories.items() if linearizable(ops, CasRegister(0))}
            assert set(result.possible) == allowed
            stale += 1
    assert stale > 50
