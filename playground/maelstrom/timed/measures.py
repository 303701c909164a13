"""The figures of a timed run that Maelstrom reports, and that Fly.io's challenges grade."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from playground.maelstrom.clients import Operation
from playground.maelstrom.messages import encode
from playground.maelstrom.settling import TIMEOUT
from playground.maelstrom.workloads.base import History, successful_ops
from playground.maelstrom.workloads.sets import Insert, Read


class Latencies(NamedTuple):
    """In milliseconds."""

    median: int
    max: int


@dataclass(frozen=True)
class Measures:
    """The figures of one run.

    succeeded  operations that were answered in time, and without an error
    messages   between nodes and services, lost ones included
    response   the time from a request to its answer
    stable     the time from when a value is known until no read lacks it
    lag_ms     the longest time for which the machine kept a message from being routed
    """

    operations: int
    succeeded: int
    messages: int
    response: Latencies | None
    stable: Latencies | None
    lag_ms: int

    @property
    def messages_per_operation(self) -> float:
        return self.messages / max(self.operations, 1)

    def report(self) -> dict[str, Any]:
        return {
            "operations": self.operations,
            "succeeded": self.succeeded,
            "messages": self.messages,
            "messages_per_operation": round(self.messages_per_operation, 2),
            "response_time_ms": self.response and self.response._asdict(),
            "stable_latency_ms": self.stable and self.stable._asdict(),
            "lag_ms": self.lag_ms,
        }


def has_succeeded(op: Operation, times: Sequence[int]) -> bool:
    answered = op.responded is not None and times[op.responded] - times[op.invoked] <= TIMEOUT
    return answered and op.outcome == "ok"


def measure(
    ops: History, times: Sequence[int], continuations: int, messages: int, lag: int
) -> Measures:
    """`times` has the time of each position in the history. `continuations` is the number of
    requests that count as part of the operation before them.
    """
    responses = [times[op.responded] - times[op.invoked] for op in ops if op.responded is not None]
    successes = sum(1 for op in ops if has_succeeded(op, times))
    return Measures(
        operations=len(ops) - continuations,
        succeeded=max(successes - continuations, 0),
        messages=messages,
        response=_summarize(responses),
        stable=_summarize(list_stable_latencies(ops, times)),
        lag_ms=lag // 1_000,
    )


def _summarize(micros: list[int]) -> Latencies | None:
    if not micros:
        return None
    ordered = sorted(micros)
    return Latencies(median=ordered[len(ordered) // 2] // 1_000, max=ordered[-1] // 1_000)


def list_stable_latencies(ops: History, times: Sequence[int]) -> list[int]:
    """Return Jepsen's stable latency of each value that the last read contains.

    A value is known once it is acknowledged or read. Its latency lasts from then until the start of
    the last read that lacks it.
    """
    known_at: dict[str, int] = {}  # by the value's JSON text
    for op in successful_ops(ops, Insert):
        known_at[encode(*op.request)] = times[op.responded or 0]
    # Going back from the last read, a value leaves `stable` at the last read that lacks it.
    last_absent: dict[str, int] = {}
    stable: set[str] | None = None
    for read in reversed(successful_ops(ops, Read)):
        seen = {str(v) if type(v) is int else encode(v) for v in read.result}  # `str` is faster
        responded = times[read.responded or 0]
        known_at.update((v, responded) for v in seen if known_at.get(v, responded) >= responded)
        if stable is None:
            stable = seen
        last_absent |= dict.fromkeys(stable - seen, times[read.invoked])
        stable &= seen
    last_absent |= dict.fromkeys(stable or (), 0)  # no read has lacked these
    return [max(absent - known_at[value], 0) for value, absent in last_absent.items()]
