"""Random timelines, and a checker that tries every permutation and shares no code with ours."""

from collections.abc import Iterator
from itertools import combinations, permutations
from typing import Any, NamedTuple

from hypothesis import strategies as st

from playground.formats.jepsen.places import SourceText
from playground.formats.timeline.reading import read_timeline
from playground.formats.timeline.timeline import Timeline

MODELS = [("read", "write"), ("read", "write", "cas"), ("read", "write", "append"), ("enq", "deq")]
CELL = 24
"""The columns between two instants, which hold any label."""


class Op(NamedTuple):
    client: int
    start: int
    end: int | None
    f: str
    key: str
    values: tuple[str, ...]
    result: str | None


def read(text: str, **options: str) -> Timeline:
    return read_timeline(SourceText(text, "t.txt"), **options)


def summarise(timeline: Timeline) -> Any:
    """Return all that a verdict can depend on."""
    bars = timeline.bars
    return (
        [(bar.client, bar.call, bar.end is None) for bar in bars],
        [(one.precedes(other), one.touches(other)) for one in bars for other in bars],
        timeline.make_object(),
    )


@st.composite
def histories(draw: st.DrawFn, asks: bool = True) -> list[Op]:
    """Up to six operations on few instants, so that many ends touch."""
    calls = draw(st.sampled_from(MODELS))
    keys = st.sampled_from(draw(st.sampled_from(["x", "x", "xy"])))
    values = st.sampled_from("ab")
    found = ["", "a", "b"] + (["ab", "ba"] if "append" in calls else [])
    ops = []
    for client, count in enumerate(
        draw(st.sampled_from([(2, 2, 2), (3, 2), (1, 1, 1, 2), (2, 2)]))
    ):
        now = 0
        for number in range(count):
            start = now + draw(st.integers(0, 2))
            now = start + draw(st.integers(1, 3))
            returns = number < count - 1 or draw(st.integers(0, 5)) < 5
            f = draw(st.sampled_from(calls))
            arguments = tuple(
                draw(values) for _ in range({"read": 0, "deq": 0, "cas": 2}.get(f, 1))
            )
            result = None
            if returns and f in ("read", "deq", "cas"):
                results = ["ok", "fail"] if f == "cas" else found
                result = draw(st.sampled_from([*results, "?", "?"] if asks else results))
            ops.append(
                Op(client, start, now if returns else None, f, draw(keys), arguments, result)
            )
    return ops


def write_text(ops: list[Op]) -> str:
    rows: dict[int, str] = {}
    for op in ops:
        label = f"{op.key}.{op.f}({','.join(op.values)})"
        if op.result is not None:
            label += f" -> {op.result or 'nil'}"
        width = CELL * (1 if op.end is None else op.end - op.start) - 1
        before = rows.get(op.client, "").ljust(CELL * op.start)[: CELL * op.start]
        rows[op.client] = f"{before}|{label.center(width, '-')}{'>' if op.end is None else '|'}"
    return "".join(f"C{client}: {row}\n" for client, row in rows.items())


def try_all_orders(ops: list[Op], rule: str = "concurrent") -> set[tuple[str, ...]]:
    """Return the combinations of results of `?`. `rule` is "concurrent" or "ordered" for ends that
    touch, or "sequential" to ignore the times of different clients.
    """
    outcomes = (replay(ops, order) for order in _list_orders(ops) if respects_time(order, rule))
    return {outcome for outcome in outcomes if outcome is not None}


def _list_orders(ops: list[Op]) -> Iterator[tuple[Op, ...]]:
    returned = [op for op in ops if op.end is not None]
    pending = [op for op in ops if op.end is None]
    for count in range(len(pending) + 1):
        for effective in combinations(pending, count):
            yield from permutations([*returned, *effective])


def respects_time(order: tuple[Op, ...], rule: str = "concurrent") -> bool:
    for first, second in combinations(order, 2):
        if first.client == second.client and second.start < first.start:
            return False
        if rule == "sequential" or second.end is None:
            continue
        if second.end < first.start or (rule == "ordered" and second.end == first.start):
            return False
    return True


def replay(ops: list[Op], order: tuple[Op, ...]) -> tuple[str, ...] | None:
    """Return the results of `?`, or None if a stated result is wrong. A queue is a string too."""
    held = {"x": "", "y": ""}
    results = {}
    for op in order:
        before = held[op.key]
        if op.f == "read":
            results[op] = before
        elif op.f == "deq":
            results[op] = before[:1]
            held[op.key] = before[1:]
        elif op.f == "cas":
            results[op] = "ok" if before == op.values[0] else "fail"
            held[op.key] = op.values[1] if before == op.values[0] else before
        else:
            held[op.key] = op.values[0] if op.f == "write" else before + op.values[0]
        if op.result not in (None, "?", results.get(op)):
            return None
    return tuple(results[op] for op in ops if op.result == "?")
