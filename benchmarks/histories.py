"""The cost of checking histories for linearizability, and of parsing them.

The baseline applies the operations in a known linearization. The checker has to find such an order,
or show that there is none. The baseline for parsing is the JSON parser.
"""

import json
from collections.abc import Hashable, Iterator
from typing import Any

from benchmarks.measure import Figure, paired
from playground.formats.jepsen.edn import read
from playground.formats.jepsen.places import SourceText
from playground.protocol.consistency.history import History
from playground.protocol.consistency.linear import linearizable
from playground.protocol.consistency.objects import CasRegister, KeyValue, Sequential
from tests.protocol.consistency.histories import broken, cas_calls, kv_calls, simulated

TARGETS = {"cas 170, 5 processes": (50, 300)} | {
    "kv 2000, 10 keys, 10 processes": (100, 200),
    "kv 2000, 10 keys, 50 processes": (200, 400),
    "kv 2000, 1 key, 10 processes": (200, 600),
}
"""Target ratios to the baseline: for a correct history, and for one with one wrong result."""

READING = 30
"""Target ratio to the JSON parser, which is written in C."""


def figures(scale: float) -> Iterator[Figure]:
    turns = max(3, int(7 * scale))
    for name, (right, wrong) in TARGETS.items():
        history, obj, asks = recorded(name)
        order = linearizable(history, obj).order
        changed = broken(history, 1, asks)
        assert linearizable(changed, obj).holds is False
        yield checked(name, history, order, obj, right, turns)
        yield checked(f"{name}, wrong", changed, order, obj, wrong, turns)
    yield reading(turns)


def recorded(name: str) -> tuple[History, Sequential[Any], str]:
    """Return a simulated history, its object, and the name of the object's read operation."""
    numbers = [int(word) for word in name.replace(",", "").split() if word.isdecimal()]
    if name.startswith("cas"):
        operations, processes = numbers
        one = CasRegister()
        done = simulated(one, cas_calls, operations=operations, processes=processes, seed=1)
        return done, one, "read"
    operations, keys, processes = numbers
    each = KeyValue()
    done = simulated(each, kv_calls(keys), operations=operations, processes=processes, seed=1)
    return done, each, "get"


def checked(
    name: str, history: History, order: History, obj: Sequential[Any], target: int, turns: int
) -> Figure:
    ours, least, ratio = paired(
        lambda: linearizable(history, obj, 60), lambda: execute(order, obj), turns
    )
    return Figure(name, f"{1e3 * ours:.0f} ms", f"{1e3 * least:.2f} ms", ratio, target)


def execute(order: History, obj: Sequential[Any]) -> None:
    states: dict[Hashable, Any] = {}
    for op in order:
        state, answer = obj.apply(states.get(op.key, obj.initial), op.call)
        assert obj.agrees(answer, op.result)
        states[op.key] = state


def reading(turns: int) -> Figure:
    entries = [
        {"process": i % 50, "type": "ok", "f": "append", "key": str(i % 10), "value": f"x {i} y"}
        for i in range(4000)
    ]
    lines = [json.dumps(entry) for entry in entries]
    maps = [
        f'{{:process {e["process"]}, :type :ok, :f :append, :key "{e["key"]}", '
        f':value "{e["value"]}"}}'
        for e in entries
    ]
    source = SourceText("\n".join(maps), "benchmark")
    ours, least, ratio = paired(
        lambda: read(source), lambda: [json.loads(line) for line in lines], turns
    )
    return Figure(
        "4000 entries of EDN, beside JSON",
        f"{1e3 * ours:.0f} ms",
        f"{1e3 * least:.2f} ms",
        ratio,
        READING,
    )
