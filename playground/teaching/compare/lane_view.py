"""Renders one lane of a comparison: its availability, its verdicts and a line per node."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import Status
from playground.teaching.compare.partition_status import (
    ClientStatus,
    PartitionStatus,
    partition_status,
    phases,
)
from playground.text.property_names import short_titles
from playground.text.styled_text import Cell, Line, line, make_visible, pad
from playground.values import replace
from playground.views.pictures import draw_figure, drawings, is_truncated
from playground.views.view import VERDICT_SYMBOLS, NodeView, node_view

VERDICT_TAGS = {"reached": "good", "holds": "good", "open": "warn"}


PICTURE_ROWS = 6
"""The maximum height of a lane's picture."""

HEADINGS = "available? consistent?", "available? cons?", "avail cons"

MAX_VALUE_LENGTH = 10
"""The maximum length of a value in a node's brief view."""

NAME_COLUMNS = 10
"""The width of a side's name."""


def lane_lines(
    session: Session, before: State, past: Iterable[PartitionStatus] = (), columns: int = 80
) -> list[Line]:
    """Render a lane's current state, verdicts first, marking changes since `before`.

    `past` holds the partition status after each earlier turn.
    """
    partition = partition_status(session)
    clients = {status.who: status for status in partition.clients}
    served = [*_availability_lines([*past, partition], columns - NAME_COLUMNS)]
    picture = [] if served else _draw_picture(session, before, columns)
    lines = [*served, *verdict_lines(session), (), *picture]
    for number, part in enumerate(partition.sides, start=1):
        if len(partition.sides) > 1:
            lines.append(line((f"═══ side {number} ═══", "warn")))
        first = sorted(part, key=lambda pid: pid not in clients)
        for pid in first:
            view = node_view(pid, before, session.state)
            lines.append(
                _describe_node(
                    _drop_long_values(view) if served or picture else view, clients.get(pid)
                )
            )
    return lines


def _drop_long_values(view: NodeView) -> NodeView:
    """Drop long values such as maps and logs, which the picture or the verdicts summarize."""
    return replace(view, rows=tuple(row for row in view.rows if len(row.now) <= MAX_VALUE_LENGTH))


def _draw_picture(session: Session, before: State, columns: int) -> list[Line]:
    """Draw the protocol's first picture, if it fits without truncation."""
    first = drawings(session, before, session.state)[:1]
    lines = [row for now, then in first for row in draw_figure(now, then, columns)]
    return [*lines, ()] if 1 < len(lines) <= PICTURE_ROWS and not is_truncated(lines) else []


def verdict_lines(session: Session) -> Iterator[Line]:
    """Yield the violated properties, the verdicts of the goals, and how many properties hold."""
    words = session.verdicts()
    goals = {p.name for p in session.properties if p.kind == "eventually"}
    titles = short_titles(session.properties)
    groups: dict[Status, list[str]] = {"violated": []}
    for name, word in words.items():
        if name in goals or word == "violated":
            groups.setdefault(word, []).append(make_visible(titles[name]))
    for verdict, names in groups.items():
        tag = VERDICT_TAGS.get(verdict, "bad")
        if names:
            yield line(
                (f"{VERDICT_SYMBOLS[verdict]} ", tag), f"{', '.join(names)}: ", (verdict, tag)
            )
    holding = sum(word == "holds" for word in words.values())
    if holding:
        counted = "1 property holds" if holding == 1 else f"{holding} properties hold"
        yield line(("✓ ", "good"), counted)


def _availability_lines(statuses: Iterable[PartitionStatus], columns: int) -> Iterator[Line]:
    """Tabulate availability and consistency before a partition, on each side, and after it."""
    statuses = list(statuses)
    rows = phases(statuses)
    if not any(status.available is not None for _, status in rows):
        return
    head = next((head for head in HEADINGS if len(head) <= columns), HEADINGS[-1])
    yield line(" " * NAME_COLUMNS, (head, "dim"))
    for name, status in rows:
        available = _yes_no_cell(status.available, head.index(" ") + 1)
        yield line(
            (pad(name, NAME_COLUMNS), "strong"), available, _yes_no_cell(status.consistent, 0)
        )
    if len(rows) > 1 and statuses[-1].agreed is not None:
        sign: Cell = ("✓ ", "good") if statuses[-1].agreed else ("✗ ", "bad")
        yield line(sign, f"the last reads {'agree' if statuses[-1].agreed else 'differ'}")
    yield ()


def _yes_no_cell(holds: bool | None, columns: int) -> Cell:
    words = {True: ("✓ yes", "good"), False: ("✗ no", "bad"), None: ("-", "dim")}
    word, tag = words[holds]
    return pad(word, max(columns, len(word))), tag


def _describe_node(view: NodeView, status: ClientStatus | None) -> Line:
    """Describe a client by its request, and any other node by its changes."""
    mark: Cell = ("✖ ", "bad") if not view.up else ("☠ ", "bad") if view.corrupt else ("  ", "")
    head = line(mark, (f"{view.pid} ", "name"))
    if status is not None:
        return head + _describe_request(status)
    if view.decision:
        return line(*head, (f"{make_visible(view.outcome)} ", "good"), *_describe_changes(view))
    return head + (_describe_changes(view) or nonempty_fields(view))


def _describe_changes(view: NodeView) -> Line:
    cells: list[str | Cell] = []
    for row in view.rows:
        if row.news:
            cells.append((f"▸{row.name} {make_visible(row.news)} ", "now"))
        elif row.was is not None:
            cells += [(f"▸{row.name} {make_visible(row.now)} ", "now"),
                      (f"← {make_visible(row.was)} ", "old")]  # fmt: skip
    return line(*cells)


def nonempty_fields(view: NodeView, tag: str = "dim") -> Line:
    """Return a node's non-empty fields, with their values styled by `tag`."""
    empty = ("-", "{}", "()", "0", '""', "false", "idle")
    cells: list[Cell] = []
    for row in view.rows:
        if row.now not in empty:
            cells += [(f"{row.name} ", "dim"), (f"{make_visible(row.now)} ", tag)]
    return line(*cells)


def _describe_request(status: ClientStatus) -> Line:
    """Describe a client's last request and its result."""
    result: Cell = (
        ("⊘ waits", "bad") if status.available is False else (make_visible(status.answer), "good")
    )
    wrong: Cell = (" ✗ not consistent", "bad") if status.stale else ("", "")
    return line((f"{make_visible(status.asked)} → ", "code"), result, wrong)


def lane_remark(session: Session) -> str:
    """Return the number of messages in flight, and any broken assumptions."""
    outside = ", ".join(session.outside())
    return f"{len(session.state.flights)} in flight" + (
        f" · outside the model: {outside}" if outside else ""
    )
