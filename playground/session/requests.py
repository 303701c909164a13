"""The recent client requests of a run and their replies.

The list is part of each State, so it follows undo and branches, and its length is bounded, so a
step costs the same in a long run.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

from playground.core.persistent import PersistentMap
from playground.protocol import Decision, Input, Output, Pid
from playground.protocol.replies import ReplyRule, expects_reply, is_one_at_a_time, reply_rule
from playground.values import Record, replace

MAX_REQUESTS = 50
"""The maximum length of the list. Beyond it, the oldest settled request is dropped."""


class ClientRequest(Record):
    """An input to a node.

    reply      the first output that answered it
    replies    the answer of each node that has given one
    crashed    its node crashed while it was pending
    abandoned  its client no longer waits for it
    discarded  its handler failed in a tampered run
    """

    pid: Pid
    input: Input
    reply: Output | None = None
    replies: PersistentMap[Pid, Output] = PersistentMap()
    crashed: bool = False
    abandoned: bool = False
    discarded: bool = False

    @property
    def pending(self) -> bool:
        return self.reply is None and not self.abandoned and expects_reply(self.input)


Requests = tuple[ClientRequest, ...]


def record_input(
    requests: Requests, pid: Pid, asked: Input, decisions: Iterable[tuple[Pid, Output]]
) -> Requests:
    """Return the request list with a new request added.

    If one of the earlier `decisions` already answers the request, it is recorded as answered.
    """
    new = ClientRequest(pid, asked)
    for node, output in decisions:
        if (rule := reply_rule(output)) and rule.final and _matches(new, node, output, rule):
            new = _add_reply(new, node, output)
    kept = [*requests]
    for index, old in enumerate(requests if is_one_at_a_time(asked) else ()):
        if old.pid == pid and old.pending and is_one_at_a_time(old.input):
            kept[index] = replace(old, abandoned=True)
    if len(kept) >= MAX_REQUESTS:
        del kept[next((index for index, old in enumerate(kept) if not old.pending), 0)]
    return (*kept, new)


def record_output(requests: Requests, pid: Pid, output: Output) -> Requests:
    """Record an output with the requests that it answers."""
    rule = reply_rule(output)
    found = (
        _match_by_rule(requests, pid, output, rule)
        if rule
        else _match_by_default(requests, pid, output)
    )
    if not found:
        return requests
    updated = [*requests]
    for index in found:
        updated[index] = _add_reply(requests[index], pid, output)
    return tuple(updated)


def record_discard(requests: Requests) -> Requests:
    """Mark the newest request as one that its node could not handle."""
    return (*requests[:-1], replace(requests[-1], abandoned=True, discarded=True))


def record_crash(requests: Requests, crashed: Collection[Pid]) -> Requests:
    return tuple(
        replace(request, crashed=True, abandoned=is_one_at_a_time(request.input))
        if request.pid in crashed and request.pending
        else request
        for request in requests
    )


def _match_by_rule(requests: Requests, pid: Pid, output: Output, rule: ReplyRule) -> list[int]:
    fitting = [i for i, request in enumerate(requests) if _matches(request, pid, output, rule)]
    if rule.final:
        return fitting
    # A replica that catches up confirms an old reply; it does not answer a repeated request.
    confirmed = [i for i in fitting if requests[i].reply == output]
    pending = [i for i in fitting if requests[i].pending]
    # Equal pending requests are retries, and one reply settles them all.
    return confirmed or [i for i in pending if requests[i].input == requests[pending[0]].input]


def _matches(request: ClientRequest, pid: Pid, output: Output, rule: ReplyRule) -> bool:
    return (
        (rule.anywhere or request.pid == pid)
        and pid not in request.replies
        and isinstance(request.input, rule.requests)
        and (not rule.same or getattr(request.input, rule.same) == getattr(output, rule.same))
    )


def _match_by_default(requests: Requests, pid: Pid, output: Output) -> list[int]:
    """Guess which request a decision answers, for outputs that declare no reply rule.

    Choose the node's pending request with the most equal field values; on a tie, prefer the oldest.
    """
    if not isinstance(output, Decision):
        return []

    def likelihood(index: int) -> tuple[int, bool]:
        asked = requests[index].input
        shared = set(asked.names()).intersection(output.names())
        equal = sum(getattr(asked, name) == getattr(output, name) for name in shared)
        return equal, not requests[index].crashed

    waiting = [i for i, request in enumerate(requests) if request.pid == pid and request.pending]
    return [max(waiting, key=likelihood)] if waiting else []


def _add_reply(request: ClientRequest, pid: Pid, output: Output) -> ClientRequest:
    first = output if request.reply is None else request.reply
    return replace(request, reply=first, replies=request.replies.set(pid, output))
