"""The text of a node's card: a header with its status, then its state, timers and last result."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from playground.core import Fire
from playground.protocol.labels import MAX_ITEMS, SEPARATOR
from playground.text.elision import elide, elide_line
from playground.text.styled_text import Line, clip, dim, justify, line, line_width, pad, width
from playground.views.node_rows import VariableRow, fit_value
from playground.views.partitions import CUT_OFF_LABEL, node_list
from playground.views.stage.peers import (
    OTHER,
    RESULT,
    TIMER,
    URGENT,
    draw_hidden_mark,
    list_field_names,
    list_fields,
    rank_fields,
)
from playground.views.stage.results import draw_result
from playground.views.stage.scene import Deck, Scene
from playground.views.stage.unfolding import make_heading, share_spare_rows, unfold_field
from playground.views.view import NodeView

USUAL_COLUMNS = 30
"""The width for which cards without a declared pane are measured."""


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
    sign = ""
    fill = "head"
    tag = "now" if view.status_changed else ""
    if not view.up:
        sign = "✖ "
        parts = ["crashed"]
        fill = "card"
        tag = "dim"
    elif view.corrupt:
        # A traitor's role is its strategy.
        strategy = [] if view.role in map(str.lower, parts) else [view.role]
        parts = ["TRAITOR ★" if view.leads else "TRAITOR", *parts, *strategy]
        sign = "☠ "
        fill = "traitor"
        tag = ""
    elif view.leads:
        sign = "★ "
        fill = "isolated" if view.cut == CUT_OFF_LABEL else "leader"
        tag = ""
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


def count_rows(view: NodeView, columns: int = USUAL_COLUMNS) -> int:
    """Return the rows that a card of this width needs, with room for a timer and a result.

    A declared pane is its author's summary. Without one, the card grows with the node's state.
    """
    timers = max(len(view.timers), 1) if view.has_timers else 0
    sign = "☠ TRAITOR" if view.corrupt else "★" if view.leads else ""
    status = (view.status or view.role).replace(SEPARATOR, " ")
    header = " ".join(filter(None, [view.pid, sign, status, view.bug]))
    others = [width(f" {header} ") > columns, view.clock, view.queued, view.crash_after is not None]
    rows = 2 + len(view.rows) + timers + len([*filter(None, others)])
    if hasattr(view.node, "__pane__"):
        return rows + sum(len(row.table) for row in view.rows)
    return rows + sum(len(unfold_field(row, USUAL_COLUMNS, MAX_ITEMS)) for row in view.rows)


class _Draft(NamedTuple):
    """A node with the entries of its card that are no fields."""

    view: NodeView
    status: list[Entry]
    extras: list[Entry]


class _Plan(NamedTuple):
    """The rows that peers have in common.

    status  the number of rows for the status, above the fields
    fields  for the index of each field that is shown, the number of rows that it unfolds into
    """

    status: int
    fields: dict[int, int]


def draw_body(scene: Scene, view: NodeView, rest: str, columns: int, rows: int) -> list[Entry]:
    """Return the most important entries that fit into `rows`, and a mark that counts the others.

    Peers show the same fields in the same rows, followed by the entries that each has of its own.
    """
    if rows < 1:
        return []
    drafts, plan = _plan_peers(scene, list_field_names(view), columns, rows)
    status = [*draw_status(view, rest, columns)]
    entries = status[: plan.status]
    entries += [Entry((), OTHER)] * (plan.status - len(entries))
    entries += _draw_fields(scene, view, plan, columns)
    own = [*status[plan.status :], *drafts[view.pid].extras]
    kept = _pick_best([entry.rank for entry in own], rows - len(entries))
    entries += [own[index] for index in kept]
    hidden = [row for index, row in enumerate(view.rows) if index not in plan.fields]
    mark = draw_hidden_mark(view, hidden, len(own) - len(kept))
    return _add_mark(entries, mark, columns, rows) if mark else entries


@lru_cache(maxsize=8)  # all peers of a scene ask for the same plan
def _plan_peers(
    scene: Scene, names: tuple[str, ...], columns: int, rows: int
) -> tuple[dict[str, _Draft], _Plan]:
    peers = [view for view in scene.views if list_field_names(view) == names]
    drafts = [_draft_card(scene, peer, columns) for peer in peers]
    ranks = rank_fields(peers)
    count = min(_count_fields(draft, ranks, rows) for draft in drafts)
    spare = rows - len(ranks) - max(len(draft.status) + len(draft.extras) for draft in drafts)
    status = _count_status_rows(drafts, rows - count)
    heights = share_spare_rows(list_fields(peers), columns - scene.look.detailed, spare)
    fields = {index: heights[index] for index in _pick_best(ranks, count)}
    return {draft.view.pid: draft for draft in drafts}, _Plan(status, fields)


def _draft_card(scene: Scene, view: NodeView, columns: int) -> _Draft:
    rest = draw_header(scene, (view,), columns).rest
    return _Draft(view, [*draw_status(view, rest, columns)], [*list_extras(scene, view, columns)])


def _count_fields(draft: _Draft, ranks: Sequence[int], rows: int) -> int:
    """Return how many fields, which have these ranks, are among a card's first `rows` entries."""
    ranked = [*ranks, *(entry.rank for entry in (*draft.status, *draft.extras))]
    return sum(index < len(ranks) for index in _pick_best(ranked, rows))


def _pick_best(ranks: Sequence[int], count: int) -> list[int]:
    """Return the indices of the `count` best ranks, in their usual order."""
    return sorted(sorted(range(len(ranks)), key=ranks.__getitem__)[:count])


def _count_status_rows(drafts: Sequence[_Draft], rows: int) -> int:
    """Return how many rows of status go above the fields, given the `rows` that those leave.

    A peer with fewer has blank rows there. If that would cost it an entry, the status goes below.
    """
    count = max(len(draft.status) for draft in drafts)
    while count and not all(_can_start_with_status(draft, count, rows) for draft in drafts):
        count -= 1
    return count


def _can_start_with_status(draft: _Draft, count: int, rows: int) -> bool:
    """Return whether a card shows the same entries if `count` of its `rows` are for its status."""
    if len(draft.status) < count:
        return count + len(draft.extras) <= rows
    kept = _pick_best([entry.rank for entry in (*draft.status, *draft.extras)], rows)
    return kept[:count] == list(range(count))


def _draw_fields(scene: Scene, view: NodeView, plan: _Plan, columns: int) -> Iterator[Entry]:
    detailed = scene.look.detailed
    names = max((width(view.rows[index].name) for index in plan.fields), default=0)
    for index, height in plan.fields.items():
        row = view.rows[index]
        below = unfold_field(row, columns - detailed, height) if height else ()
        lines = [
            _draw_field(make_heading(row) if below else row, view.up, detailed, names, columns)
        ]
        lines += below if view.up else map(dim, below)
        lines += [()] * (height - len(below))
        yield from (Entry(scene.hues.paint(cells), OTHER) for cells in lines)


def _add_mark(entries: list[Entry], mark: Line, columns: int, rows: int) -> list[Entry]:
    """Put a mark on a free row, or else at the end of the lowest row that has room for it."""
    if len(entries) < rows:
        return [*entries, Entry(justify((), line(*mark, (" more", "dim")), columns), OTHER)]
    room = columns - line_width(mark) - 1
    roomy = (index for index, entry in enumerate(entries) if line_width(entry.cells) <= room)
    at = max(roomy, default=len(entries) - 1)
    marked = entries[at]._replace(cells=justify(elide_line(entries[at].cells, room), mark, columns))
    return [*entries[:at], marked, *entries[at + 1 :]]


def draw_status(view: NodeView, rest: str, columns: int) -> Iterator[Entry]:
    """Yield the part of the status that the header had no room for.

    A bug's name is the same throughout a run, so it gives way to the node's state.
    """
    # A traitor's bug is its strategy.
    bug = view.bug if rest.endswith(view.bug) and not view.corrupt else ""
    if state := rest.removesuffix(bug).removesuffix(SEPARATOR):
        # A term or a view tells leaders apart, and a traitor's header has no room for its role.
        is_bare = view.corrupt or state[-1].isdigit()
        text = state if is_bare or width(state) + 2 > columns else f"({state})"
        tag = "now" if view.status_changed else "strong" if is_bare else ""
        yield Entry(line((_shorten(text, columns), tag)), RESULT if tag else OTHER)
    if bug:
        yield Entry(line(f"({bug})" if width(bug) + 2 <= columns else "(bug …)"), OTHER)


def _shorten(text: str, columns: int) -> str:
    """Drop whole words, or cut the first one if nothing else would be left."""
    short = elide(text, columns)
    return clip(text, columns) if short == "…" else short


@lru_cache(maxsize=512)
def _draw_field(row: VariableRow, up: bool, detailed: bool, names: int, columns: int) -> Line:
    """Draw "promised ▸(1,p2)". Values line up, unless one needs more space."""
    changed = row.was is not None and up
    disk = line(("■" if row.stable else " ", "dim")) if detailed else ()
    columns -= len(disk)
    name = row.name.replace("_", " ")
    name = clip(name, max(columns - 1 - row.least_width, columns // 3))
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
