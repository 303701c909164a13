"""The workload kafka: append-only logs with sparse offsets."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, pairwise
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, is_array, is_integer, read_field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    first_clash,
    format_briefly,
    possible_ops,
    safety_property,
    successful_ops,
)
from playground.protocol import Clash, Map, Verdict

KEYS = ("0", "1")
"""Maelstrom's keys are numbers in strings, and some programs rely on that."""


class Send(Request):
    """Append a message to a log."""

    __type__ = "send"
    key: str
    msg: Any

    def result(self, reply: Body) -> Any:
        return read_field(reply, "offset", "an integer", is_integer)


class Poll(Request):
    """Read logs, each from an offset."""

    __type__ = "poll"
    offsets: Map[str, int]

    def result(self, reply: Body) -> Any:
        logs = read_field(reply, "msgs", "a map from keys to [offset, message] pairs", _are_logs)
        return Map((key, entries or ()) for key, entries in (logs or {}).items())


class CommitOffsets(Request):
    """Record how far logs have been processed."""

    __type__ = "commit_offsets"
    offsets: Map[str, int]


class ListCommittedOffsets(Request):
    """Read the committed offsets of logs."""

    __type__ = "list_committed_offsets"
    keys: tuple[str, ...]

    def result(self, reply: Body) -> Any:
        return read_field(reply, "offsets", "a map from keys to integers", _are_offsets) or Map()


def _are_logs(logs: Any) -> bool:
    """Go encodes empty maps and slices as null."""
    return logs is None or (isinstance(logs, Map) and all(map(_is_log, logs.values())))


def _is_log(log: Any) -> bool:
    if not is_array(log):
        return log is None
    return all(is_array(entry) and len(entry) == 2 and is_integer(entry[0]) for entry in log)


def _are_offsets(offsets: Any) -> bool:
    return offsets is None or (isinstance(offsets, Map) and all(map(is_integer, offsets.values())))


def _observed_entries(ops: History) -> Iterator[tuple[str, int, Any]]:
    """Yield every key, offset and message that a client was told."""
    for op in successful_ops(ops, Send):
        yield op.request.key, op.result, op.request.msg
    for _, key, log in _polled_logs(ops):
        yield from ((key, offset, msg) for offset, msg in log)


def _polled_logs(ops: History) -> Iterator[tuple[Operation, str, tuple[tuple[int, Any], ...]]]:
    return ((op, key, log) for op in successful_ops(ops, Poll) for key, log in op.result.items())


@safety_property
def consistent_offsets(ops: History) -> Verdict:
    """An offset holds one message, and a message that was sent once has one offset."""
    messages: dict[tuple[str, int], Any] = {}
    offsets: dict[tuple[str, str], set[int]] = {}
    sent = [(op.request.key, encode(op.request.msg)) for op in possible_ops(ops, Send)]
    for key, offset, msg in _observed_entries(ops):
        other = messages.setdefault((key, offset), msg)
        if other != msg:
            both = f"{format_briefly(other)} and {format_briefly(msg)}"
            return Clash(f"offset {offset} of log {format_briefly(key)} holds both {both}")
        places = offsets.setdefault((key, encode(msg)), set())
        places.add(offset)
        if len(places) > sent.count((key, encode(msg))):
            where = " and ".join(map(str, sorted(places)))
            why = "was duplicated" if len(places) > 1 else "was never sent, or definitely refused"
            return Clash(
                f"{format_briefly(msg)} at offset {where} of log {format_briefly(key)} {why}"
            )
    return True


@safety_property
def no_lost_write(ops: History) -> Verdict:
    """A poll skips no message between its requested offset and the last one that it returns."""
    known = {(key, offset): msg for key, offset, msg in _observed_entries(ops)}
    return first_clash(
        f"a poll of {op.client} returned offset {log[-1][0]} of log {format_briefly(key)}, "
        f"but skipped {format_briefly(msg)} at offset {offset}"
        for op, key, log in _polled_logs(ops)
        for (other, offset), msg in known.items()
        if log and other == key and op.request.offsets.get(key, 0) <= offset < log[-1][0]
        if offset not in dict(log)
    )


@safety_property
def monotonic_offsets(ops: History) -> Verdict:
    """Offsets increase within a poll, and from one send of a client to its next."""
    for op, key, log in _polled_logs(ops):
        start = op.request.offsets.get(key, 0)
        for earlier, later in pairwise([start - 1, *(offset for offset, _ in log)]):
            if later <= earlier:
                how = f"when asked to start at {start}" if later < start else f"after {earlier}"
                return Clash(
                    f"a poll of log {format_briefly(key)} gave {op.client} offset {later} {how}"
                )
    return first_clash(
        f"{a.client} sent to log {format_briefly(a.request.key)} at offset {a.result}, "
        f"then at {b.result}"
        for a, b in combinations(successful_ops(ops, Send), 2)
        if (a.client, a.request.key) == (b.client, b.request.key)
        if a.precedes(b) and b.result <= a.result
    )


@safety_property
def safe_commits(ops: History) -> Verdict:
    """A consumer that resumes from a listed offset misses no uncommitted message."""
    commits = [op.request.offsets for op in possible_ops(ops, CommitOffsets)]
    return first_clash(
        f"{op.client} was told that offset {listed} of log {format_briefly(key)} is committed, "
        f"but nobody committed offset {offset}"
        for op in successful_ops(ops, ListCommittedOffsets)
        for key, listed in op.result.items()
        for other, offset, _ in _observed_entries(ops)
        if other == key and max((c.get(key, -1) for c in commits), default=-1) < offset < listed
    )


def generate(random: Random, number: int, ops: History) -> Request:
    key, lot = KEYS[random.random() < 0.2], random.random()
    polled = [offset for _, other, log in _polled_logs(ops) if other == key for offset, _ in log]
    if lot < 0.55:
        return Send(key, number)
    if lot < 0.8 or not polled:
        return Poll(Map({key: random.choice([0, *(offset + 1 for offset in polled)])}))
    if lot < 0.9:
        return CommitOffsets(Map({key: max(polled)}))
    return ListCommittedOffsets((key,))


KAFKA = Workload(
    "kafka",
    (Send, Poll, CommitOffsets, ListCommittedOffsets),
    example=Send(KEYS[0], 1),
    generate=generate,
    probe=Poll(Map({KEYS[0]: 0})),
    properties=(consistent_offsets, no_lost_write, monotonic_offsets, safe_commits),
)
