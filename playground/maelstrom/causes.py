"""Finds the steps that may have caused a program's failure, which its clients cannot see.

A program is a black box, but its messages are not. Four patterns in them explain many failures: a
loop of messages, a write to a service over a value that its sender has not read, a stale answer of
a service, and a long delay. These are hints for a reader, and no verdict depends on them.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from playground.core import Action, Deliver, Envelope, Fire, World, perform
from playground.maelstrom.clients import error_name
from playground.maelstrom.errors import excerpt
from playground.maelstrom.messages import JsonMessage, body_of, encode
from playground.maelstrom.node import Node, format_seconds
from playground.maelstrom.process import SECOND
from playground.maelstrom.services import Answer, Cell, LinKv, LwwKv, StaleKv
from playground.protocol import Message, Pid
from playground.protocol.display import describe
from playground.text.english import format_count
from playground.values import Map, replace

Step = tuple[int, World, Action | None]
"""An action with its number, and the world before it."""

MAX_LOOPING_TYPES = 3
"""The types of message that are named for a storm. A loop is mostly a request and its reply."""

MIN_DELAY = SECOND // 10
"""The least delay that is named. Deliveries alone move a clock by a few milliseconds."""

_Key = tuple[Pid, str]
"""A key of a service: the service, and the key's JSON text."""


def find_suspects(steps: Sequence[Step], violated: str) -> dict[int, str]:
    """Return a sentence for each step that may explain why this property is violated."""
    if violated in ("well_behaved", "available"):
        return {}
    suspects = _find_loop(steps) if violated == "quiescent" else _find_overwrites(steps)
    return dict(sorted(suspects))


def _find_loop(steps: Sequence[Step]) -> Iterator[tuple[int, str]]:
    """Yield the last delivery of each type of message that is frequent at the end of a storm."""
    sent = [(n, action.envelope) for n, _, action in steps if isinstance(action, Deliver)]
    last = {type(envelope.message): (n, envelope) for n, envelope in sent}
    late = Counter(type(envelope.message) for _, envelope in sent[len(sent) // 2 :])
    for kind, count in late.most_common(MAX_LOOPING_TYPES):
        if count > 1:
            n, envelope = last[kind]
            total = sum(1 for _, each in sent if type(each.message) is kind)
            route = f"last from {envelope.src} to {envelope.dst}"
            yield n, f"{kind.__name__} keeps being sent: it arrives {total:,} times, {route}"


def _find_overwrites(steps: Sequence[Step]) -> Iterator[tuple[int, str]]:
    """Yield the writes that replace a value which their sender has not seen, as in a lost update.

    A write is paired with its sender's latest read that is not paired yet, and the key must still
    hold what that read found. Without such a read, the sender must be the last to have written.
    """
    unpaired_reads: dict[_Key, dict[Pid, list[Cell]]] = {}
    last_writers: dict[_Key, Pid] = {}
    overwrites = []
    for number, world, action in steps:
        if not (isinstance(action, Deliver) and isinstance(action.envelope.message, JsonMessage)):
            continue
        src = action.envelope.src
        dst = action.envelope.dst
        store = world.nodes.get(dst)
        if not isinstance(store, LinKv):
            continue
        body = body_of(action.envelope.message)
        key_text = encode(body.get("key"))
        key = dst, key_text
        current = store.load(key_text)  # (value,), or () if the key does not exist
        if body.get("type") == "read":
            unpaired_reads.setdefault(key, {}).setdefault(src, []).append(current)
        elif body.get("type") == "write":
            if own_reads := unpaired_reads.get(key, {}).get(src):
                has_seen = own_reads.pop() == current
            else:
                has_seen = last_writers.get(key, src) == src
            last_writers[key] = src
            if current and not has_seen:
                what = f"{src}'s {_summarize(action.envelope.message)} at {dst}"
                old = excerpt(describe(current[0]))
                overwrites.append((key, number, f"{what} overwrites {old}, which it had not read"))
    # A key that nobody reads only serves to bring a node's view of seq-kv up to date.
    return ((number, sentence) for key, number, sentence in overwrites if key in unpaired_reads)


def find_longest_delay(steps: Sequence[Step]) -> dict[int, str]:
    """Describe the message between nodes that the run holds back longest, at the step that sent it.

    The delay is the time by which the sender's clock moves on, or the receiver's passes it.
    """
    sent: dict[Envelope, tuple[int, dict[Pid, int]]] = {}  # its step, and the clocks after that
    longest = MIN_DELAY
    found = {}
    for number, world, _ in steps:
        clocks = {node.pid: node.clock for node in world.up(Node) if not node.real_time}
        between_nodes = (e for e in world.network if e.src in clocks and e.dst in clocks)
        sent = {each: sent.get(each, (number - 1, clocks)) for each in between_nodes}
        for envelope, (step, then) in sent.items():
            src, dst = envelope.src, envelope.dst
            delay = max(clocks[src] - then[src], clocks[dst] - max(then[src], then[dst]))
            if delay > longest:
                longest = delay
                what = f"{type(envelope.message).__name__} from {src} to {dst}"
                found = {step: f"{what} is delayed by {format_seconds(delay)} or more"}
    return found


def describe_stale_answer(world: World, action: Action | None) -> str:
    """Compare the answer with the one from the current state, or return "" if it is not stale."""
    if not (isinstance(action, Fire) and isinstance(action.timer, Answer) and action.timer.stale):
        return ""
    service = world.nodes[action.pid]
    assert isinstance(service, StaleKv) and service.pending is not None
    client, request = service.pending
    world = replace(world, crash_points=Map())  # a crash in this step would withhold the answers
    stale = _summarize(perform(world, action).sent[0].message)
    current = _summarize(perform(world, Fire(action.pid, Answer(0))).sent[0].message)
    contrast = ", the same as now" if stale == current else f" instead of {current}"
    age = f"{format_count(action.timer.stale, 'update')} behind"
    if isinstance(service, LwwKv):
        age = "from its other replica"
    return (
        f"{action.pid} gives {client} a stale answer to {_summarize(request)}, "
        f"{age}: {stale}{contrast}"
    )


def _summarize(message: Message) -> str:
    """Describe a request or an answer without its ids, as in "cas key x from 2 to 3"."""
    assert isinstance(message, JsonMessage)
    body = body_of(message)
    if body.get("type") == "error":
        return error_name(body["code"])
    keys = (key for key in ("key", "from", "to", "value") if key in body)
    return excerpt(" ".join([str(body.get("type")), *(f"{k} {describe(body[k])}" for k in keys)]))
