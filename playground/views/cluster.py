"""The cluster view: leaders, partitions, messages in flight and the outcomes of requests."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from typing import NamedTuple

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.session.state import InFlightMessage, State
from playground.text.elision import elide, elide_line
from playground.text.styled_text import Line, line, line_width, width
from playground.values import naturally
from playground.views.cluster_map import (
    PARTITION_WALL,
    Badge,
    ClusterMap,
    Multicast,
    Row,
    node_badge,
)
from playground.views.partitions import Partition, node_list, partition_of
from playground.views.requests import request_lines
from playground.views.view import NodeView, is_refusal

MAX_COUNTED_MESSAGES = 500
"""The most messages in flight to classify; more would slow down every key press."""

MAP_ROWS = 6
"""The height below which the nodes are listed instead of drawn."""

DEFAULT_REQUEST_ROWS = 5
"""The number of client requests that get a row before any message arrows do."""


class Cluster(NamedTuple):
    """The rows of the view, and a summary of the messages and of what is left out."""

    rows: list[Row]
    summary: str


def draw_cluster(
    state: State, views: Sequence[NodeView], columns: int, rows: int, selected: int | None = None
) -> Cluster:
    """Draw the cluster within `columns` and `rows`, marking the `selected` message."""
    partition = partition_of(state.world)
    sides, labels = _sides(partition, state.world.rules.pids)
    badges = {view.pid: node_badge(view) for view in views}
    travelling, summary = _classify_traffic(state, selected)
    notes = [Row(elide_line(note, columns)) for note in _partition_notes(partition)]
    chart = ClusterMap(sides, badges, columns)
    drawn = chart.fits and rows - len(notes) >= MAP_ROWS
    if drawn:
        nodes = [
            *chart.draw_nodes(rows, {v.pid for v in views if v.moved}),
            chart.draw_network(labels),
        ]
    else:
        most = rows - len(notes) - min(len(state.requests), DEFAULT_REQUEST_ROWS, rows // 2)
        nodes = _list_nodes(sides, labels, badges, columns, max(most, 1))
    free = max(rows - len(nodes) - len(notes), 0)
    requests = request_lines(
        state, columns, max(min(free, DEFAULT_REQUEST_ROWS), free - 1 - free // 4)
    )
    free -= len(requests)
    multicasts = _group_multicasts(travelling, selected, free)
    arrows = [*(chart.draw_arrows(multicasts) if drawn else _list_arrows(multicasts, columns))]
    arrows += [chart.empty_row() if drawn else Row(())] * (free - len(arrows))
    if state.asks > len(requests):
        summary.insert(0, f"{len(requests)} of {state.asks} requests")
    listed = [Row(cells, [(range(columns), pid)]) for pid, cells in requests]
    return Cluster([*nodes, *arrows, *notes, *listed][:rows], SEPARATOR.join(summary))


def _sides(partition: Partition, pids: Sequence[Pid]) -> tuple[list[list[Pid]], list[str]]:
    """Return the nodes and the label of each side of a partition.

    Clients that still reach every side are placed with the largest side.
    """
    largest = max(partition.sides, key=lambda side: (not partition.name_of(side), len(side)))
    members = [{*side, *(partition.bridges if side is largest else ())} for side in partition.sides]
    sides = [[pid for pid in pids if pid in side] for side in members]
    return sides, [partition.name_of(side) for side in partition.sides]


def _partition_notes(partition: Partition) -> Iterator[Line]:
    if partition.links:
        yield line((f"═ cut {'  '.join(partition.links)}", "bad"))
    if partition.bridges:
        yield line((f"{node_list(partition.bridges)} can reach every side", "dim"))


def _classify_traffic(
    state: State, selected: int | None
) -> tuple[list[InFlightMessage], list[str]]:
    """Return the messages that no fault or hold blocks, oldest first, and counts by status."""
    world, total = state.world, len(state.flights)
    keys = set(islice(state.flights, MAX_COUNTED_MESSAGES))
    if (
        total > MAX_COUNTED_MESSAGES
    ):  # messages pile up at a partition; those that travel are the recent ones
        recent = (*range(state.keys - MAX_COUNTED_MESSAGES // 10, state.keys), selected)
        keys = {key for key in recent if key is not None and key in state.flights}
    travelling, waiting = [], Counter[str]()
    for key in sorted(keys):
        flight = state.flights[key]
        envelope = flight.envelope
        if flight.held:
            waiting["held"] += 1
        elif envelope.dst in world.down:
            waiting["to crashed nodes"] += 1
        elif (envelope.src, envelope.dst) in world.cuts:
            waiting["held by the partition"] += 1
        else:
            travelling.append(flight)
    if total > MAX_COUNTED_MESSAGES:
        return travelling, [f"{total:,} messages in flight"]
    counts = {"travelling": len(travelling), **waiting}
    text = ", ".join(f"{count} {what}" for what, count in counts.items() if count)
    return travelling, [f"messages: {text}"] if text else []


def _group_multicasts(
    flights: Sequence[InFlightMessage], selected: int | None, most: int
) -> list[Multicast]:
    """Group messages by sender and kind. Keep the oldest groups and the selected message's."""
    groups: dict[tuple[Pid, type], list[InFlightMessage]] = {}
    for flight in flights:
        groups.setdefault((flight.envelope.src, type(flight.envelope.message)), []).append(flight)
    chosen = next((g for g in groups.values() if any(f.key == selected for f in g)), None)
    kept = [*groups.values()][:most]
    if chosen and kept and chosen not in kept:
        kept[-1] = chosen
    found = []
    for group in kept:
        first = group[0].envelope
        keys = {flight.envelope.dst: flight.key for flight in reversed(group)}
        tag = "focus" if group is chosen else "refusal" if is_refusal(first.message) else "arrow"
        found.append(Multicast(first.src, type(first.message).__name__, keys, tag))
    return found


# ---- the list layout, for many nodes or little space


def _list_nodes(
    sides: Sequence[Sequence[Pid]],
    labels: Sequence[str],
    badges: Mapping[Pid, Badge],
    columns: int,
    most: int,
) -> list[Row]:
    """List nodes as text, grouped by partition side and status.

    If the list is too long, leaders and faulty nodes are the last to be omitted.
    """
    groups: dict[tuple[int, Badge], list[Pid]] = {}
    for number, side in enumerate(sides):
        for pid in side:
            groups.setdefault((number, badges[pid]), []).append(pid)
    ranked = sorted(
        groups, key=lambda key: (key[1].sign != "★", not key[1].tag, not labels[key[0]])
    )
    kept = sorted(ranked[:most], key=lambda key: key[0])
    names = [elide(node_list(groups[key]), columns // 3) for key in kept]
    omitted = sum(len(groups[key]) for key in ranked[most:])
    rows = []
    for key, name in zip(kept, names, strict=True):
        number, (sign, words, tag) = key
        gap = " " * (max(map(width, names)) - width(name) + 2)
        left = line((f"{sign} {name}{gap}", tag or "name"), (SEPARATOR.join(words), tag))
        right = line(
            (f"  {PARTITION_WALL[0]} {labels[number]}" if labels[number] else "", "bad"),
            (f"  +{omitted} nodes" if omitted and key == kept[-1] else "", "dim"),
        )
        cells = elide_line(left, columns - line_width(right)) + right
        rows.append(
            Row(cells, [*_name_targets(name, groups[key]), (range(columns), groups[key][0])])
        )
    return rows


def _name_targets(text: str, pids: Sequence[Pid]) -> Iterator[tuple[range, Pid]]:
    x = len("● ")
    for name in text.replace("-", ",").split(","):
        if name in pids:
            yield range(x, x + width(name)), name
        x += width(name) + 1


def _list_arrows(multicasts: Sequence[Multicast], columns: int) -> Iterator[Row]:
    for src, kind, keys, tag in multicasts:
        cells = line(f"  {src} ", (f"○─{kind}─▶ ", tag), node_list(naturally(keys)))
        yield Row(elide_line(cells, columns), [(range(columns), min(keys.values()))])
