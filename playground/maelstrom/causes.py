"""Finds the steps that may have caused a program's failure, which its clients cannot see."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence

from playground.core import Action, Deliver, Fire, World, perform
from playground.maelstrom.clients import error_name
from playground.maelstrom.errors import excerpt
from playground.maelstrom.messages import JsonMessage, body_of, encode
from playground.maelstrom.services import Answer, Cell, LinKv, StaleKv
from playground.protocol import Message, Pid
from playground.protocol.display import describe
from playground.text.english import format_count
from playground.values import Map, replace

Step = tuple[int, World, Action | None]
"""An action with its number, and the world before it."""

MAX_LOOPING_TYPES = 3


def find_suspects(steps: Sequence[Step], violated: str) -> dict[int, str]:
    """Return a sentence for each step that may explain why this property is violated."""
    if violated in ("well_behaved", "available"):
        return {}
    return dict(sorted((_find_loop if violated == "quiescent" else _find_overwrites)(steps)))


def _find_loop(steps: Sequence[Step]) -> Iterator[tuple[int, str]]:
    """Yield the last delivery of each type of message that is frequent at the end of a storm."""
    sent = [(n, action.envelope) for n, _, action in steps if isinstance(action, Deliver)]
    last = {type(envelope.message): (n, envelope) for n, envelope in sent}
    late = Counter(type(envelope.message) for _, envelope in sent[len(sent) // 2 :])
    for kind, count in late.most_common(MAX_LOOPING_TYPES):
        if count > 1:
            n, envelope = last[kind]
            total = sum(type(each.message) is kind for _, each in sent)
            route = f"last from {envelope.src} to {envelope.dst}"
            yield n, f"{kind.__name__} keeps being sent: it arrives {total:,} times, {route}"


def _find_overwrites(steps: Sequence[Step]) -> Iterator[tuple[int, str]]:
    """Yield the writes that replace a value which their sender has not seen, as in a lost update.
    A write is paired with its sender's latest read that no other write has followed.
    """
    reads = defaultdict[tuple[Pid, str], defaultdict[Pid, list[Cell]]](lambda: defaultdict(list))
    writers: dict[tuple[Pid, str], Pid] = {}
    found = []
    for n, world, action in steps:
        if not (isinstance(action, Deliver) and isinstance(action.envelope.message, JsonMessage)):
            continue
        src = action.envelope.src
        dst = action.envelope.dst
        body = body_of(action.envelope.message)
        if not isinstance(store := world.nodes.get(dst), LinKv):
            continue
        key = dst, encode(body.get("key"))
        held = store.load(key[1])
        if body.get("type") == "read":
            reads[key][src].append(held)
        elif body.get("type") == "write":
            own = reads[key][src] if key in reads else []
            is_unseen = own.pop() != held if own else writers.get(key, src) != src
            writers[key] = src
            if held and is_unseen:
                what = f"{_summarize(action.envelope.message)} at {dst}"
                old = excerpt(describe(held[0]))
                found.append((key, n, f"{src}'s {what} overwrites {old}, which it had not read"))
    # A key that nobody reads only serves to bring a node's view of seq-kv up to date.
    return ((n, text) for key, n, text in found if key in reads)


def describe_stale_answer(world: World, action: Action | None) -> str:
    """Compare the answer with the one from the current state, or return "" if it is not stale."""
    if not (isinstance(action, Fire) and isinstance(action.timer, Answer) and action.timer.stale):
        return ""
    service = world.nodes[action.pid]
    assert isinstance(service, StaleKv) and service.pending is not None
    client, request = service.pending
    world = replace(world, crash_points=Map())  # a crash in this step would withhold the answers
    stale, current = (
        _summarize(perform(world, each).sent[0].message)
        for each in (action, Fire(action.pid, Answer(0)))
    )
    return (
        f"{action.pid} gives {client} a stale answer to {_summarize(request)}, "
        f"{format_count(action.timer.stale, 'update')} behind: {stale} instead of {current}"
    )


def _summarize(message: Message) -> str:
    """Describe a request or an answer without its ids, as in "cas key x from 2 to 3"."""
    assert isinstance(message, JsonMessage)
    body = body_of(message)
    if body.get("type") == "error":
        return error_name(body["code"])
    keys = (key for key in ("key", "from", "to", "value") if key in body)
    return excerpt(" ".join([str(body.get("type")), *(f"{k} {describe(body[k])}" for k in keys)]))
