"""Says who waits for what when a goal is blocked."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from math import comb
from typing import TYPE_CHECKING

from playground.protocol.labels import SEPARATOR
from playground.session.state import State
from playground.session.verdicts import FAIR_STEPS
from playground.text.elision import elide
from playground.text.english import join_words
from playground.values import naturally
from playground.views.view import node_view
from playground.why import phrases
from playground.why.phrases import format_value, name_nodes
from playground.why.replay import Rerun
from playground.why.rows import (
    MAX_FACTS,
    MAX_NODES,
    Row,
    cite,
    limit_rows,
    make_heading,
)
from playground.why.waits import Wait

if TYPE_CHECKING:
    from playground.why.explanation import Explanation

STATE_COLUMNS = 72


def describe_stall(found: Explanation, stalled: Rerun) -> Iterator[Row]:
    last, waiting = stalled.last, defaultdict[str, set[str]](set)
    for wait in found.waits:
        waiting[wait.kind + _describe_senders(wait)].update(wait.pids)
    for request in last.requests:
        if request.pending and request.pid not in last.world.down:
            waiting[f"the result of {format_value(request.input)}"].add(request.pid)
    rows = [
        cite(None, f"{name_nodes(pids)} {'wait' if len(pids) > 1 else 'waits'} for {what}")
        for what, pids in waiting.items()
    ]
    if rows:
        yield make_heading("Who waits for what:")
        yield from limit_rows(rows, MAX_FACTS)
    if found.waits:
        return
    clients = naturally({pid for pids in waiting.values() for pid in pids})
    shown = clients or found.stuck
    if found.stuck and not clients:
        yield make_heading(f"The goal would hold without {name_nodes(shown)}:")
    yield from limit_rows([_describe_node(last, pid) for pid in shown], MAX_NODES)
    yield make_heading(_describe_standstill(stalled))


def _describe_senders(wait: Wait) -> str:
    """Say which senders would do. If that is unknown, name none, since "and" could be false."""
    enough = wait.enough or ([wait.senders] if len(wait.senders) == 1 else [])
    senders, sizes = naturally({pid for each in enough for pid in each}), {*map(len, enough)}
    if len(enough) > 1 and [comb(len(senders), size) for size in sizes] == [len(enough)]:
        if sizes == {1}:
            return f" from {join_words(senders, 'or')}"
        return f" from any {min(sizes)} of {join_words(senders)}"
    return ", or".join(f" from {join_words(each)}" for each in enough)


def _describe_standstill(stalled: Rerun) -> str:
    """Say what the nodes still do in the fair continuation."""
    steps = stalled.steps
    changes = (
        n for n, t in enumerate(steps, 1) if t.before.world.nodes != t.result.state.world.nodes
    )
    late = steps[max(len(steps) // 2, *changes, 0) :] or steps[len(steps) // 2 :]
    kinds = phrases.name_sent(steps[-FAIR_STEPS // 2 :] if len(steps) >= FAIR_STEPS else late)
    if stalled.repeats and kinds:
        return f"In a fair continuation, the nodes keep sending {kinds}."
    return "In a fair continuation, the nodes fall silent."


def _describe_node(state: State, pid: str) -> Row:
    view = node_view(pid, None, state)
    parts = ["" if view.up else "down", view.status, *(f"{r.name} {r.now}" for r in view.rows)]
    summary = elide(SEPARATOR.join(filter(None, parts)), STATE_COLUMNS)
    return cite(None, (f"{pid}: ", "name"), summary)
