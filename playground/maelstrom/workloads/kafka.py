"""The workload kafka: append-only logs with sparse offsets.

Offsets may have gaps, so a gap in a poll proves nothing by itself. The checkers first collect every
entry that any client was told of, by a send or a poll, and then compare each answer with those.
After the requests and the checkers come the final polls, and the generators of requests.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Iterator
from itertools import pairwise
from math import inf
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, is_array, is_integer, read_field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    convergence_property,
    first_clash,
    format_briefly,
    possible_ops,
    safety_property,
    successful_ops,
)
from playground.maelstrom.workloads.key_pool import KeyPool
from playground.protocol import Clash, Map, Pid, Verdict

KEYS = ("0", "1")
"""Maelstrom's keys are numbers in strings, and some programs rely on that."""

MAX_FINAL_POLLS = 50
MAX_IDLE_POLLS = 3
"""Final polls of a log, in all and in a row without progress.  Maelstrom has time for about 50."""

LOGS_PER_FINAL_POLL = 4
"""A program may call a service for each message, which must not look like a message storm."""

ASSIGN_PROBABILITY = 1 / 64
CATCH_UP_PROBABILITY = 1 / 3
"""In a long run, how often a client is assigned a new log, and then also those that polls lag
behind. Its other requests are polls and sends in equal parts."""

SECOND_KEY_SHARE = 0.2
"""Short runs mostly use one log, where their few requests conflict."""

SEND_LIMIT = 0.55
POLL_LIMIT = 0.8
COMMIT_LIMIT = 0.9
"""A number from 0 to 1 selects the request of a short run, by the first limit that it is below.
Sends come most often, since the other requests need messages to work on."""

Log = tuple[tuple[int, Any], ...]


class Send(Request):
    """Append a message to a log."""

    __type__ = "send"
    __reply__ = ("offset",)
    key: str
    msg: Any

    def result(self, reply: Body) -> Any:
        return read_field(reply, "offset", "an integer", is_integer)


class Poll(Request):
    """Read logs, each from an offset."""

    __type__ = "poll"
    __reply__ = ("msgs",)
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
    __reply__ = ("offsets",)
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


def _polled_logs(ops: History) -> Iterator[tuple[Operation, str, Log]]:
    return ((op, key, log) for op in successful_ops(ops, Poll) for key, log in op.result.items())


def _index_logs(ops: History) -> defaultdict[str, list[tuple[int, Any]]]:
    """Return the known entries of each log, in order."""
    known = {(key, offset): msg for key, offset, msg in _observed_entries(ops)}
    logs = defaultdict(list)
    for key, offset in sorted(known):
        logs[key].append((offset, known[key, offset]))
    return logs


def _entries_between(log: list[tuple[int, Any]], start: int, end: int) -> list[tuple[int, Any]]:
    """Return the entries from offset `start` up to, but not including, `end`."""
    # (5,) sorts just before every entry (5, message), so no messages are compared.
    return log[bisect_left(log, (start,)) : bisect_left(log, (end,))]


@safety_property
def consistent_offsets(ops: History) -> Verdict:
    """An offset holds one message, and a message that was sent once has one offset."""
    messages: dict[tuple[str, int], Any] = {}
    offsets: dict[tuple[str, str], set[int]] = {}
    sends = defaultdict(list)
    for op in possible_ops(ops, Send):
        sends[op.request.key, encode(op.request.msg)].append(op)
    for key, offset, msg in _observed_entries(ops):
        other = messages.setdefault((key, offset), msg)
        if other != msg:
            both = f"{format_briefly(other)} and {format_briefly(msg)}"
            return Clash(f"offset {offset} of log {format_briefly(key)} holds both {both}")
        identity = key, encode(msg)
        places = offsets.setdefault(identity, set())
        places.add(offset)
        if len(places) > len(sends[identity]):  # each send accounts for at most one offset
            where = " and ".join(map(str, sorted(places)))
            why = "was duplicated" if len(places) > 1 else "was never sent, or definitely refused"
            return Clash(
                f"{format_briefly(msg)} at offset {where} of log {format_briefly(key)} {why}"
            )
    # By now, every polled message has a send. The earliest must begin before the poll returns.
    return first_clash(
        f"{op.client} polled {format_briefly(msg)} from log {format_briefly(key)} "
        "before it was sent"
        for op, key, log in _polled_logs(ops)
        for _, msg in log
        if op.precedes(sends[key, encode(msg)][0])
    )


@safety_property
def no_lost_write(ops: History) -> Verdict:
    """A poll skips no message between its requested offset and the last one that it returns."""
    known = _index_logs(ops)
    for op, key, log in _polled_logs(ops):
        start = op.request.offsets.get(key, 0)
        end = log[-1][0] if log else 0
        returned = dict(log)
        for offset, msg in _entries_between(known[key], start, end) if log else ():
            if offset not in returned:
                return Clash(
                    f"a poll of {op.client} returned offset {end} of log {format_briefly(key)}, "
                    f"but skipped {format_briefly(msg)} at offset {offset}"
                )
    return True


@safety_property
def monotonic_offsets(ops: History) -> Verdict:
    """Offsets increase within a poll, and from one send of a client to its next."""
    return _check_poll_order(ops) and _check_send_order(ops)


def _check_poll_order(ops: History) -> Verdict:
    for op, key, log in _polled_logs(ops):
        start = op.request.offsets.get(key, 0)
        # With `start - 1` in front, one comparison also catches a first offset below `start`.
        for earlier, later in pairwise([start - 1, *(offset for offset, _ in log)]):
            if later <= earlier:
                how = f"when asked to start at {start}" if later < start else f"after {earlier}"
                return Clash(
                    f"a poll of log {format_briefly(key)} gave {op.client} offset {later} {how}"
                )
    return True


def _check_send_order(ops: History) -> Verdict:
    # Sends of one client overlap if a reply is late, so requests and replies are replayed in order.
    sends = successful_ops(ops, Send)
    # Each send is listed twice: at the position of its request, and at that of its reply.
    events = {position: op for op in sends for position in (op.invoked, op.responded or 0)}
    highest: dict[tuple[Pid, str], float] = defaultdict(lambda: -inf)  # of those acknowledged
    for position, op in sorted(events.items()):
        producer = op.client, op.request.key
        if position == op.responded:
            highest[producer] = max(highest[producer], op.result)
        elif op.result <= highest[producer]:
            return Clash(
                f"{op.client} sent to log {format_briefly(op.request.key)} at offset "
                f"{highest[producer]}, then at {op.result}"
            )
    return True


@safety_property
def safe_commits(ops: History) -> Verdict:
    """A consumer that resumes from a listed offset misses no uncommitted message."""
    committed: dict[str, int] = defaultdict(lambda: -1)
    for op in possible_ops(ops, CommitOffsets):
        for key, offset in op.request.offsets.items():
            committed[key] = max(committed[key], offset)
    known = _index_logs(ops)
    # If commits reach offset 3 and 6 is listed, then a known message at 4 or 5 would be skipped.
    return first_clash(
        f"{op.client} was told that offset {listed} of log {format_briefly(key)} is committed, "
        f"but nobody committed offset {offset}"
        for op in successful_ops(ops, ListCommittedOffsets)
        for key, listed in op.result.items()
        for offset, _ in _entries_between(known[key], committed[key] + 1, listed)
    )


def is_all_polled(last: Operation, ops: History) -> Verdict:
    """Check that some client has polled every message that was acknowledged before the last poll.
    Jepsen calls any other message unseen."""
    if not isinstance(last.request, Poll):
        return True
    polled = {(key, offset) for _, key, log in _polled_logs(ops) for offset, _ in log}
    return first_clash(
        f"no poll returned {format_briefly(op.request.msg)} at offset {op.result} of log "
        f"{format_briefly(op.request.key)}, which was acknowledged to {op.client}"
        for op in successful_ops(ops, Send)
        if op.precedes(last) and (op.request.key, op.result) not in polled
    )


converged = convergence_property(
    is_all_polled, "Once the faults have stopped, some poll returns every acknowledged message."
)


def scan(operations: Callable[[], History]) -> Iterator[Request]:
    """Poll every log from its beginning, and again if a send is acknowledged in the meantime.

    The caller resumes this generator once a poll has succeeded, so that poll is then the last of
    `operations()`.
    """
    scanned: dict[str, int] = {}  # the `ends` of the previous pass
    while True:
        ends = {KEYS[0]: -1}  # the highest offset of each log; one is polled even if it is empty
        for op in successful_ops(operations(), Send):
            ends[op.request.key] = max(op.result, ends.get(op.request.key, -1))
        logs = [(key, end) for key, end in ends.items() if scanned.get(key) != end]
        if not logs:
            return
        for first in range(0, len(logs), LOGS_PER_FINAL_POLL):
            yield from _poll_to_ends(dict(logs[first : first + LOGS_PER_FINAL_POLL]), operations)
        scanned = ends


def _poll_to_ends(ends: dict[str, int], operations: Callable[[], History]) -> Iterator[Request]:
    """Poll each log until its end has been returned, or until the polls make no progress."""
    offsets = dict.fromkeys(ends, 0)
    idle = 0
    for _ in range(MAX_FINAL_POLLS):
        yield Poll(Map(offsets))
        polled = _highest_offsets(operations()[-1])
        advanced = {key: max(at, polled.get(key, -1) + 1) for key, at in offsets.items()}
        idle = idle + 1 if advanced == offsets else 0
        offsets = {key: at for key, at in advanced.items() if at <= ends[key]}
        if not offsets or idle == MAX_IDLE_POLLS:
            return


def _highest_offsets(poll: Operation) -> dict[str, int]:
    return {key: max(offset for offset, _ in log) for key, log in poll.result.items() if log}


class _Generator:
    """Each client polls the logs that it is assigned, and commits what a poll has returned.

    An assignment starts with list_committed_offsets.  Maelstrom's client does not use the offsets
    in the reply: it keeps its position in a log that it already had, and starts any other at 0.
    """

    def __init__(self, random: Random) -> None:
        self._random = random
        self._keys = KeyPool(random)
        self._positions: dict[Pid, dict[str, int]] = defaultdict(dict)
        self._unpolled: dict[str, int] = {}  # the highest offset of each log that polls lag behind

    def __call__(self, client: Pid, previous: Operation | None) -> Request:
        if previous and (polled := self._record(previous)):
            return CommitOffsets(Map(polled))
        draw = self._random.random
        if draw() < ASSIGN_PROBABILITY:
            lagging = self._unpolled if draw() < CATCH_UP_PROBABILITY else {}
            keys = dict.fromkeys([*lagging, str(self._keys.draw_key())])
            return ListCommittedOffsets(tuple(keys))
        if draw() < 0.5:
            return Poll(Map(self._positions[client]))
        key, msg = self._keys.draw_write()
        return Send(str(key), msg)

    def _record(self, op: Operation) -> dict[str, int]:
        """Update the client's state, and return the offsets that it should commit."""
        request = op.request
        positions = self._positions[op.client]
        if op.outcome != "ok":
            if op.outcome == "info" and not isinstance(request, ListCommittedOffsets):
                positions.clear()  # the outcome is unknown, so Jepsen replaces the client
        elif isinstance(request, Send):
            self._unpolled[request.key] = max(op.result, self._unpolled.get(request.key, 0))
        elif isinstance(request, ListCommittedOffsets):
            self._positions[op.client] = {key: positions.get(key, 0) for key in request.keys}
        elif isinstance(request, Poll):
            polled = _highest_offsets(op)
            for key, offset in polled.items():
                positions[key] = max(positions.get(key, 0), offset + 1)
                if self._unpolled.get(key, inf) <= offset:
                    del self._unpolled[key]
            return polled
        return {}


class _Adapter:
    """A client only commits an offset that was polled, and polls from 0 or from the next offset."""

    def __init__(self) -> None:
        self._polled: dict[str, set[int]] = {}

    def __call__(self, request: Request, ops: History) -> Request | None:
        for _, key, log in _polled_logs(ops):
            for offset, _ in log:
                self._polled.setdefault(key, set()).add(offset)
        if isinstance(request, Poll):
            later = {key: at for key, at in request.offsets.items() if at > 0}
            starts = {key: self._find_polled(key, at - 1) + 1 for key, at in later.items()}
            return Poll(request.offsets | starts)
        if isinstance(request, CommitOffsets):
            keys = [key for key in request.offsets if key in self._polled]
            offsets = Map((key, self._find_polled(key, request.offsets[key])) for key in keys)
            return CommitOffsets(offsets) if offsets else None
        return request

    def _find_polled(self, key: str, wanted: int) -> int:
        """Return this offset if it was polled, and else the highest that was, or -1."""
        polled = self._polled.get(key, ())
        return wanted if wanted in polled else max(polled, default=-1)


def is_followed_by_commit(op: Operation) -> bool:
    return op.outcome == "ok" and isinstance(op.request, Poll) and any(op.result.values())


def generate(random: Random, number: int, ops: History) -> Request:
    """Return a request for a short run; `_Generator` serves long ones. `number` is unique."""
    key = KEYS[1] if random.random() < SECOND_KEY_SHARE else KEYS[0]
    draw = random.random()
    polled = [offset for _, other, log in _polled_logs(ops) if other == key for offset, _ in log]
    if draw < SEND_LIMIT:
        return Send(key, number)
    if draw < POLL_LIMIT or not polled:
        return Poll(Map({key: random.choice([0, *(offset + 1 for offset in polled)])}))
    if draw < COMMIT_LIMIT:
        return CommitOffsets(Map({key: max(polled)}))
    return ListCommittedOffsets((key,))


KAFKA = Workload(
    "kafka",
    (Send, Poll, CommitOffsets, ListCommittedOffsets),
    example=Send(KEYS[0], 1),
    generate=generate,
    generator=_Generator,
    adapter=_Adapter,
    continues=is_followed_by_commit,
    probe=Poll(Map({KEYS[0]: 0})),
    properties=(consistent_offsets, no_lost_write, monotonic_offsets, safe_commits, converged),
    scan=scan,
    current=is_all_polled,
)
