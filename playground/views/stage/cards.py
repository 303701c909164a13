"""The text of a node's card: a header with its status, then its state, timers and last result."""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache
from typing import NamedTuple

from playground.core import Fire
from playground.protocol.labels import MAX_ITEMS, SEPARATOR
from playground.text.elision import elide, elide_line
from playground.text.styled_text import Line, clip, dim, line, line_width, pad, width
from playground.values import replace
from playground.views.node_rows import VariableRow, fit_value
from playground.views.partitions import CUT_OFF_LABEL, node_list
from playground.views.stage.results import draw_result
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.unfolding import is_folded, unfold_field
from playground.views.view import NodeView

URGENT, CHANGED, RESULT, MAIN, TIMER, OTHER = range(6)
"""The order in which the entries of a card get a row."""

MAIN_FIELDS = 3
"""The number of fields that come before a timer."""

MAX_DECLARED_ROWS, USUAL_COLUMNS = 8, 30
"""The height of a card with a declared pane, and the width for which other cards are measured."""

MIN_VALUE_COLUMNS, SHORT_VALUE_COLUMNS = 6, 8
"""The width for which a long value may shorten its field's name, and that of a short value."""


class Entry(NamedTuple):
    cells: Line
    rank: int
    timer: Fire | None = None


class Header(NamedTuple):
    """A card's first row and its background. `rest` is the part of the status that did not fit."""

    cells: Line
    fill: str
    rest: str


def draw_header(scene: Scene, deck: Deck, columns: int) -> Header:
    view = deck[0]
    pids = [each.pid for each in deck]
    name = clip(
        min(node_list(pids), f"{len(pids)} nodes" if pids[1:] else view.pid, key=len), columns
    )
    parts = (view.status or view.role).split(SEPARATOR)
    sign, fill, tag = "", "head", "now" if view.status_changed else ""
    if not view.up:
        sign, parts, fill, tag = "✖ ", ["crashed"], "card", "dim"
    elif view.corrupt:
        # A traitor's role is its strategy.
        strategy = [] if view.role in map(str.lower, parts) else [view.role]
        parts = ["TRAITOR ★" if view.leads else "TRAITOR", *parts, *strategy]
        sign, fill, tag = "☠ ", "traitor", ""
    elif view.leads:
        sign, fill, tag = "★ ", "isolated" if view.cut == CUT_OFF_LABEL else "leader", ""
    parts = [] if parts == [name] else parts  # as in "bank bank"
    parts += [view.bug] if view.bug and view.up else []
    room = columns - width(name) - 1 - len(sign)
    text, used = _fit_status(parts, room, is_role=not (view.status or sign))
    if scene.node in pids:
        fill = "pick"
    name_tag = "" if fill in ("leader", "isolated", "traitor") else "name" if view.up else "dim"
    cells = line((name, name_tag), (f" {sign}{text}".rstrip(), tag))
    return Header(elide_line(cells, columns), fill, SEPARATOR.join(parts[used:]))


def _fit_status(parts: list[str], columns: int, is_role: bool) -> tuple[str, int]:
    """Join as many parts of a status as fit, and return their number too."""
    for count in range(len(parts), 0, -1):
        for gap in (SEPARATOR, " "):
            if width(text := gap.join(parts[:count])) <= columns:
                return text, count
    last = "".join(parts[:1]).rpartition(" ")[2]  # "reader" for "remembering reader"
    return (last, 1) if is_role and width(last) <= columns else ("", 0)


def count_rows(view: NodeView) -> int:
    """Return the rows that a card needs for its header, fields, a clock, a timer and a result.

    A declared pane is its author's summary. Without one, the card grows with the node's state.
    """
    rows = 2 + len(view.rows) + view.has_timers + bool(view.clock)
    if hasattr(view.node, "__pane__"):
        return min(rows, MAX_DECLARED_ROWS) + sum(len(row.table) for row in view.rows)
    return rows + sum(len(unfold_field(row, USUAL_COLUMNS, MAX_ITEMS)) for row in view.rows)


def draw_body(scene: Scene, view: NodeView, rest: str, columns: int, rows: int) -> list[Entry]:
    """Return the most important entries that fit into `rows`, in their usual order."""
    entries = [*_draw_status(view, rest, columns)]
    names = max((width(row.name) for row in view.rows), default=0)
    extras = [*list_extras(scene, view, columns)]
    spare = rows - len(entries) - len(view.rows) - max(len(extras), 1 + view.has_timers)
    long = [row for row in view.rows if is_folded(row, columns)]
    if hasattr(view.node, "__pane__"):
        long = [row for row in long if row.table]
    for index, row in enumerate(view.rows):
        # A replica's log is what a lesson on replication is about, even if it has not changed.
        is_log = index == 0 and row.listing and row.listing.keep_end and row.listing.items
        rank = CHANGED if row.was is not None or is_log else MAIN if index < MAIN_FIELDS else OTHER
        cells = _draw_field(row, view.up, scene.look.detailed, names, columns)
        below: list[Line] = []
        if row in long:  # each gets an equal share of the rows that those before it have left
            below = unfold_field(row, columns, spare // (len(long) - long.index(row)))
            spare -= len(below)
        if below:
            head = row.listing.shortened(0) if row.listing else row.now.partition(SEPARATOR)[0]
            count = replace(row, now=head, listing=None, was=row.was and "")
            cells = _draw_field(count, view.up, scene.look.detailed, names, columns)
        below = below if view.up else [*map(dim, below)]
        entries += [Entry(scene.hues.paint(each), rank) for each in (cells, *below)]
    entries += extras
    ranked = sorted(range(len(entries)), key=lambda index: entries[index].rank)
    return [entries[index] for index in sorted(ranked[: max(rows, 0)])]


def strip_bug(view: NodeView, status: str) -> str:
    """Return a status without the name of the node's known bug, unless that is its strategy."""
    if view.corrupt:
        return status
    return status.removesuffix(view.bug).removesuffix(SEPARATOR)


def _draw_status(view: NodeView, rest: str, columns: int) -> Iterator[Entry]:
    """Yield a row for the part of the status that the header had no room for.

    A bug's name is the same throughout a run, so it gives way to the node's state.
    """
    if not (state := strip_bug(view, rest)):
        if rest:
            yield Entry(line((f"({rest})" if width(rest) + 2 <= columns else "(bug)", "")), OTHER)
        return
    # A term or a view tells leaders apart, and a traitor's header has no room for its role.
    is_bare = view.corrupt or state[-1].isdigit()
    texts = [text if is_bare else f"({text})" for text in (rest, state)]
    text = next((text for text in texts if width(text) <= columns), elide(state, columns))
    if text != "…":
        tag = "now" if view.status_changed else "strong" if is_bare else ""
        yield Entry(line((text, tag)), RESULT if tag else OTHER)


@lru_cache(maxsize=512)
def _draw_field(row: VariableRow, up: bool, detailed: bool, names: int, columns: int) -> Line:
    """Draw "promised ▸(1,p2)". Values line up, unless one needs more space."""
    changed = row.was is not None and up
    disk = line(("■" if row.stable else " ", "dim")) if detailed else ()
    columns -= len(disk)
    name = row.name.replace("_", " ")
    # A short value, such as a ballot, says nothing unless it is whole.
    needed = width(row.now) if width(row.now) <= SHORT_VALUE_COLUMNS else MIN_VALUE_COLUMNS
    name = clip(name, max(columns - 1 - needed, columns // 3))
    value = draw_value(row, up, columns - width(name) - 1)
    name = pad(name, max(min(names + 1, columns - line_width(value) - 1), width(name)))
    cells = line(*disk, (f"{name}{'▸' if changed else ' '}", "now" if changed else "dim"), *value)
    was = line(*cells, (f" ← {row.was}", "old")) if changed and detailed and row.was else cells
    return was if line_width(was) <= columns + len(disk) else cells


def draw_value(row: VariableRow, up: bool, columns: int) -> Line:
    text = fit_value(row, columns)
    text = clip(row.now, columns) if text == "…" else text
    tag = "dim" if not up else "now" if row.was is not None else "dim" if text == "-" else ""
    return line((text, tag))


def list_extras(scene: Scene, view: NodeView, columns: int) -> Iterator[Entry]:
    """Yield the entries that follow a node's fields."""
    if view.crash_after is not None:
        text = f"✂ crash after {view.crash_after}"
        brief = text if len(text) <= columns else f"✂ after {view.crash_after}"
        yield Entry(line((brief, "warn")), URGENT)
    if view.clock:
        tag, rank = ("warn", RESULT) if view.drifts else ("dim", OTHER)
        yield Entry(line((elide(view.clock, columns), tag)), rank)
    for index, timer in enumerate(view.timers):
        text = clip(f"◷ {timer.brief}", columns)
        bar = f" {timer.bar}" if timer.bar and width(text) + 1 + len(timer.bar) <= columns else ""
        selected = timer.fire == scene.timer
        cells = line((text, "strong" if selected else "old" if timer.new else "dim"), (bar, "wire"))
        yield Entry(cells, URGENT if selected else OTHER if index else TIMER, timer.fire)
    if view.queued:
        yield Entry(elide_line(line(("then ", "dim"), view.queued), columns), OTHER)
    if result := draw_result(scene, view, columns):
        yield Entry(scene.hues.paint(result), RESULT)
