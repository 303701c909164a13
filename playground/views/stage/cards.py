"""The text of a node's card: a header with its status, then its state, timers and last result.

A card often has more entries than rows. Each has a rank (see `peers`), the best ones are shown in
their usual order, and a mark such as "▾2" counts the others, so nothing is left out silently.

*Peers*, which are nodes with the same fields, show them in the same rows, so that values can be
compared across the cards and from step to step. Their values never decide which fields those are. A
card's last rows are kept for the entries that come and go, such as a result. While no peer needs
them, they show the last field, if only that is missing. Spare rows unfold long values (see
`unfolding`).

The rows keep their order: the fields, then the card's own entries. The status is in the header,
where a role's name gives way to it. What is still too long, such as a term, follows the fields.
Equal nodes are labelled alike: a bug's name or a plain status that one card has no room for is left
out on all, or the others would seem to differ.
"""

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from playground.core import Fire
from playground.protocol.labels import MAX_ITEMS, SEPARATOR
from playground.text.elision import elide, elide_line, elide_or_clip, strip_ballot
from playground.text.styled_text import (
    Line,
    clip,
    clip_line,
    dim,
    justify,
    line,
    line_width,
    pad,
    width,
)
from playground.values import replace
from playground.views.node_rows import COMPOUND_COLUMNS, NO_VALUE, VariableRow, fit_value
from playground.views.node_view import NodeView
from playground.views.partitions import node_list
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
from playground.views.timers import TimerView

USUAL_COLUMNS = 30
"""The width for which cards without a declared pane are measured."""

PHASE_COLUMNS = 8
"""The room that a header keeps for a phase such as "prepare", before it names the role too."""

_STUMP = re.compile(r"[\w=]{4,}")
"""Enough of a cut word to recognize it, once an ellipsis has replaced the last letter."""

_TICK_BEFORE_NOUN = re.compile(r"(?<=/\d) ✓(?= \w+s$)")
"""The tick in "3/3 ✓ NewViews", which says less than the name of what is counted."""


class CardEntry(NamedTuple):
    """A row of a card. The lower its `rank`, the sooner it gets room. It may show a `timer`."""

    cells: Line
    rank: int
    timer: Fire | None = None


class HeaderRest(NamedTuple):
    """What a header has no room for: the end of the status, and the name of the node's bug."""

    status: str = ""
    bug: str = ""


class Header(NamedTuple):
    """A card's first row, its background, and the `rest` that did not fit."""

    cells: Line
    fill: str
    rest: HeaderRest


class _Standing(NamedTuple):
    """What a header says after the name: a sign and the parts of a status, with their style."""

    sign: str
    parts: list[str]
    fill: str
    tag: str = ""


def draw_header(scene: Scene, deck: Deck, columns: int) -> Header:
    """Draw "p1 ★ LEADER · term 2" for a card. Its `deck` is the nodes that share it."""
    view = deck[0]
    pids = [each.pid for each in deck]
    name = clip(_name_deck(pids, columns), columns)
    sign, _, fill, tag = _find_standing(view)
    is_crowded_out = view.bug in _list_overflowing_bugs(scene, columns)
    text, rest = _split_status(view, name, columns, with_bug=view.corrupt or not is_crowded_out)
    if scene.node in pids:
        fill = "pick"
    cells = line((name, _choose_name_tag(view, fill)), (f" {sign}{text}".rstrip(), tag))
    return Header(elide_line(cells, columns), fill, rest)


def _split_status(
    view: NodeView, name: str, columns: int, with_bug: bool
) -> tuple[str, HeaderRest]:
    """Return what fits into a header after the `name` and the sign, and what does not."""
    sign, parts, _, _ = _find_standing(view)
    if parts == [name]:  # as in "bank bank"
        parts = []
    room = columns - width(name) - 1 - len(sign)
    parts = _drop_role(view, parts, room)
    whole = [*parts, view.bug] if view.bug and view.up else parts
    text, used = _fit_status(whole if with_bug else parts, room, is_role=not (view.status or sign))
    return text, _make_overflow(view, whole[used:])


def _drop_role(view: NodeView, parts: list[str], room: int) -> list[str]:
    """Shorten "proposer · accept" to "(accept)" in a narrow header, since the role never changes.

    The width alone decides this for a short phase, so that all phases of a role look alike.
    """
    if len(parts) < 2 or parts[0] != view.role or not parts[1]:
        return parts
    role, phase, *others = parts
    has_room_for_both = width(role) + 1 + max(width(phase), PHASE_COLUMNS) <= room
    if has_room_for_both or width(phase) > room:
        return parts
    bracketed = f"({phase})"
    return [bracketed if width(bracketed) <= room else phase, *others]


@lru_cache(maxsize=8)  # every header of a scene asks
def _list_overflowing_bugs(scene: Scene, columns: int) -> frozenset[str]:
    """Return the bugs whose names do not fit into the header of some node that has them."""
    buggy = (view for view in scene.views if view.bug)
    rests = (_split_status(view, view.pid, columns, with_bug=True)[1] for view in buggy)
    return frozenset(rest.bug for rest in rests if rest.bug)


def _name_deck(pids: Sequence[str], columns: int) -> str:
    """List the nodes of a card if that takes at most half of it, or else count them."""
    names = node_list(pids)
    return names if len(pids) == 1 or width(names) <= columns // 2 else f"{len(pids)} ×"


def _find_standing(view: NodeView) -> _Standing:
    """Describe a node as crashed, a traitor, a leader or ordinary: the first that applies."""
    if not view.up:
        return _Standing("✖ ", ["crashed"], "card", "dim")
    parts = (view.status or view.role).split(SEPARATOR)
    if view.corrupt:
        # A traitor's role is its strategy.
        strategy = [] if view.role in map(str.lower, parts) else [view.role]
        title = "TRAITOR ★" if view.leads else "TRAITOR"
        return _Standing("☠ ", [title, *parts, *strategy], "traitor")
    if view.leads:
        return _Standing("★ ", parts, "isolated" if view.cut_off else "leader")
    return _Standing("", parts, "head", "now" if view.status_changed else "")


def _choose_name_tag(view: NodeView, fill: str) -> str:
    if fill in ("leader", "isolated", "traitor"):  # these backgrounds set the text's colour
        return ""
    return "name" if view.up else "dim"


def _make_overflow(view: NodeView, parts: list[str]) -> HeaderRest:
    """Sort the parts that a header has left out. A bug's name is always the last."""
    # A traitor's bug is its strategy, which belongs to its status.
    if parts and view.bug and view.up and not view.corrupt:
        return HeaderRest(SEPARATOR.join(parts[:-1]), view.bug)
    return HeaderRest(SEPARATOR.join(parts).removesuffix(SEPARATOR))  # a last part may be empty


def _fit_status(parts: list[str], columns: int, is_role: bool) -> tuple[str, int]:
    """Join as many parts of a status as fit, and return their number too.

    If the status only `is_role`, the name of the node's role, its last word may stand for it.
    """
    for count in range(len(parts), 0, -1):
        for gap in (SEPARATOR, " "):
            if width(text := gap.join(parts[:count])) <= columns:
                return text, count
    last = "".join(parts[:1]).rpartition(" ")[2]  # "reader" for "remembering reader"
    return (last, 1) if is_role and width(last) <= columns else ("", 0)


def count_rows(view: NodeView, columns: int = USUAL_COLUMNS) -> int:
    """Return the rows that a card needs, with room for a timer and a result.

    A role that declares a `__pane__` has summarised its state, so only tables get further rows.
    Without one, long values are counted as they unfold at the usual width. `columns` decides only
    whether the status needs a row of its own.
    """
    header_and_result = 2
    timers = max(len(view.timers), 1) if view.has_timers else 0
    _, rest = _split_status(view, view.pid, columns - 2, with_bug=True)  # within the margins
    status_overflows = any(rest)
    optional = [status_overflows, view.clock, view.queued, view.crash_after is not None]
    rows = header_and_result + len(view.rows) + timers + sum(1 for each in optional if each)
    if hasattr(view.node, "__pane__"):
        heights = [len(row.table) for row in view.rows]
    else:
        heights = [len(unfold_field(row, USUAL_COLUMNS, MAX_ITEMS)) for row in view.rows]
    headings = sum(1 for height in heights[:-1] if height)
    return rows + sum(heights) + headings


class _Outline(NamedTuple):
    """A node's entries other than its fields.

    status  the part of its status that its header has no room for
    extras  its timers, its result and the like (see `list_extras`)
    """

    view: NodeView
    status: list[CardEntry]
    extras: list[CardEntry]


class _Plan(NamedTuple):
    """The rows that peers have in common.

    fields   for the index of each field that is shown, the number of rows that it unfolds into
    omitted  the rows of a status that no peer shows, because one has no room for them
    """

    fields: dict[int, int]
    omitted: frozenset[CardEntry]


def draw_body(
    scene: Scene, view: NodeView, rest: HeaderRest, columns: int, rows: int
) -> list[CardEntry]:
    """Return the most important entries that fit into `rows`, and a mark that counts the others.

    Peers show the same fields in the same rows, followed by the entries that each has of its own.
    """
    if rows < 1:
        return []
    outlines, plan = _plan_peers(scene, list_field_names(view), columns, rows)
    whole_status = [*draw_status(view, rest, columns)]
    status = [entry for entry in whole_status if entry not in plan.omitted]
    fields = _draw_planned_fields(scene, view, plan, columns)
    entries = [CardEntry(scene.hues.paint(cells), OTHER) for cells in fields]
    own = [*status, *outlines[view.pid].extras]
    kept = _pick_best([entry.rank for entry in own], rows - len(entries))
    entries += [own[index] for index in kept]
    hidden = [row for index, row in enumerate(view.rows) if index not in plan.fields]
    hidden_others = len(own) - len(kept) + len(whole_status) - len(status)
    mark = draw_hidden_mark(view, hidden, hidden_others)
    if not mark:
        return entries
    room = columns - line_width(mark) - 1
    if len(plan.fields) == rows and min(line_width(entry.cells) for entry in entries) > room:
        *_, last = _draw_planned_fields(scene, view, plan, room)  # so that it keeps its value
        entries[-1] = CardEntry(scene.hues.paint(last), OTHER)
    return _add_mark(entries, mark, columns, rows)


@lru_cache(maxsize=8)  # all peers of a scene ask for the same plan
def _plan_peers(
    scene: Scene, names: tuple[str, ...], columns: int, rows: int
) -> tuple[dict[str, _Outline], _Plan]:
    """Return the outline of each node that has these fields, and the plan that they share."""
    peers = [view for view in scene.views if list_field_names(view) == names]
    outlines = [_outline_card(scene, peer, columns) for peer in peers]
    ranks = rank_fields(peers[0], scene.look)
    field_count = min(_count_fitting_fields(outline, ranks, rows) for outline in outlines)
    most_other_entries = max(len(outline.status) + len(outline.extras) for outline in outlines)
    spare = rows - len(ranks) - most_other_entries  # positive only if no card hides an entry
    if spare >= 0 and _pick_best(ranks, field_count) == [*range(len(ranks) - 1)]:
        field_count = len(ranks)  # "▾1 more" would take its row, and it moves no other field
    own_rows = rows - field_count
    omitted = frozenset(
        entry for outline in outlines for entry in _list_lost_labels(outline, own_rows)
    )
    heights = share_spare_rows(list_fields(peers), _measure_field_room(scene, columns), spare)
    fields = {index: heights[index] for index in _pick_best(ranks, field_count)}
    return {outline.view.pid: outline for outline in outlines}, _Plan(fields, omitted)


def _list_lost_labels(outline: _Outline, rows: int) -> list[CardEntry]:
    """Return the plain rows of a card's status that are not among its best `rows` own entries."""
    kept = _pick_best([entry.rank for entry in (*outline.status, *outline.extras)], rows)
    lost = (entry for index, entry in enumerate(outline.status) if index not in kept)
    return [entry for entry in lost if entry.rank == OTHER]


def _measure_field_room(scene: Scene, columns: int) -> int:
    """Return the columns for a field. A detailed card keeps one to mark those on disk."""
    return columns - 1 if scene.look.detailed else columns


def _outline_card(scene: Scene, view: NodeView, columns: int) -> _Outline:
    rest = draw_header(scene, (view,), columns).rest
    return _Outline(view, [*draw_status(view, rest, columns)], [*list_extras(scene, view, columns)])


def _count_fitting_fields(outline: _Outline, ranks: Sequence[int], rows: int) -> int:
    """Return how many fields fit beside the rows that a card keeps for its other entries."""
    view = outline.view
    ranked = [*ranks, RESULT]
    if any(entry.rank == RESULT for entry in outline.status) and _is_important(view, view.status):
        ranked.append(RESULT)
    elif view.has_timers:
        ranked.append(TIMER)
    if view.crash_after is not None:
        ranked.append(URGENT)
    return sum(1 for index in _pick_best(ranked, rows) if index < len(ranks))  # fields come first


def _pick_best(ranks: Sequence[int], count: int) -> list[int]:
    """Return the indices of the `count` best ranks, in their usual order."""
    best_first = sorted(range(len(ranks)), key=ranks.__getitem__)
    return sorted(best_first[:count])


def _draw_planned_fields(scene: Scene, view: NodeView, plan: _Plan, columns: int) -> Iterator[Line]:
    """Yield each field's row, and then the unfolded values, padded to their planned heights."""
    name_columns = max((width(view.rows[index].title) for index in plan.fields), default=0)

    def draw(row: VariableRow) -> Line:
        return _draw_name_and_value(row, view.up, scene.look.detailed, name_columns, columns)

    later: list[Line] = []
    for index, height in plan.fields.items():
        row = view.rows[index]
        below = unfold_field(row, _measure_field_room(scene, columns), height) if height else ()
        block = [*(below if view.up else map(dim, below)), *[()] * (height - len(below))]
        if not height or index == len(view.rows) - 1:
            yield draw(make_heading(row) if below else row)
            yield from block
        else:
            yield draw(row)
            heading = clip(f"─ {row.title} ─", columns) if below else ""
            later += [line((heading, "dim")), *block]
    yield from later


def _add_mark(entries: list[CardEntry], mark: Line, columns: int, rows: int) -> list[CardEntry]:
    """Put a mark on a free row, or else at the end of the lowest row that has room for it.

    If none has, the last row is shortened.
    """
    if len(entries) < rows:
        return [*entries, CardEntry(justify((), line(*mark, (" more", "dim")), columns), OTHER)]
    room = columns - line_width(mark) - 1
    roomy = (index for index, entry in enumerate(entries) if line_width(entry.cells) <= room)
    at = max(roomy, default=len(entries) - 1)
    entry = entries[at]
    shorten = clip_line if entry.timer else elide_line  # a timer's name is one long word
    cells = justify(shorten(entry.cells, room), mark, columns)
    marked = entry._replace(cells=cells)
    return [*entries[:at], marked, *entries[at + 1 :]]


def _is_important(view: NodeView, status: str) -> bool:
    """A term or a view tells leaders apart, and a traitor's header has no room for its role."""
    return view.corrupt or status[-1:].isdigit()


def draw_status(view: NodeView, rest: HeaderRest, columns: int) -> Iterator[CardEntry]:
    """Yield the part of the status that the header had no room for.

    A bug's name is the same throughout a run, so it gives way to the node's state.
    """
    if status := rest.status:
        is_important = _is_important(view, status)
        is_plain = not is_important or status == view.role  # else it would read as a field
        has_name = " " in status  # as "term 2" has; "E1" would read as the previous field's value
        if is_plain or not has_name:
            marked = (f"({status})",) if is_plain else (f"status {status}", f"({status})")
            status = next((each for each in marked if width(each) <= columns), status)
        text = elide_or_clip(status, columns)
        if view.status_changed:
            yield CardEntry(line((text, "now")), RESULT)
        elif is_important:
            yield CardEntry(line((text, "strong")), RESULT)
        else:
            yield CardEntry(line(text), OTHER)
    if rest.bug:
        text = f"({rest.bug})"
        yield CardEntry(line(text if width(text) <= columns else "(bug …)"), OTHER)


@lru_cache(maxsize=512)
def _draw_name_and_value(
    row: VariableRow, up: bool, detailed: bool, name_columns: int, columns: int
) -> Line:
    """Draw "promised ▸(1,p2)". Values line up after `name_columns`, unless one is too long."""
    changed = row.was is not None and up  # a row has its previous value only just after a change
    disk = line(("■" if row.stable else " ", "dim")) if detailed else ()
    room = columns - len(disk)
    room_beside_name = room - width(row.title) - 1
    if width(row.now) > room_beside_name and (bare := strip_ballot(row.now, room_beside_name)):
        row = replace(row, now=bare, listing=None)
    if width(row.now) > room_beside_name:
        row = replace(row, now=_TICK_BEFORE_NOUN.sub("", row.now))
    # A long name gives way to the value, but keeps a third of the row.
    new_entry = row.listing.items[row.entry[0]] if row.listing and row.entry else ""
    room_beside_value = room - 1 - max(row.least_width, min(width(new_entry), COMPOUND_COLUMNS))
    name = clip(row.title, max(room_beside_value, room // 3))
    value = draw_value(row, up, room - width(name) - 1)
    name = clip(row.title, max(room - 1 - line_width(value), width(name)))
    # The name is padded to the common width, but only as far as the value still fits.
    # Narrow cards stand one column apart, so a list of words would seem to go on in the next.
    margin = 1 if columns < 16 and row.listing and " " in row.now else 0
    aligned_width = min(name_columns + 1, room - margin - line_width(value) - 1)
    name = pad(name, max(aligned_width, width(name)))
    cells = line(
        *disk, (f"{name}▸", "now") if changed else (f"{name} ", "label" if up else "dim"), *value
    )
    if changed and detailed and row.was:
        with_old_value = line(*cells, (f" ← {row.was}", "old"))
        if line_width(with_old_value) <= columns:
            return with_old_value
    return cells


def draw_value(row: VariableRow, up: bool, columns: int) -> Line:
    """Draw a field's value: highlighted if it has changed, dim if absent or the node is down."""
    text = fit_value(row, columns)
    # A cut word says more than none: "write comm…" rather than "write …". A list that shows a whole
    # entry gets no part of another.
    next_word = row.now[:columns].removeprefix(text.removesuffix("…"))
    shows_entry = row.listing is not None and text.startswith(tuple(row.listing.items[:1]))
    if text == "…" or (text.endswith(" …") and _STUMP.fullmatch(next_word) and not shows_entry):
        text = clip(row.now, columns)
    if up and row.was is not None:
        return line((text, "now"))
    return line((text, "dim" if not up or text == NO_VALUE else ""))


def list_extras(scene: Scene, view: NodeView, columns: int) -> Iterator[CardEntry]:
    """Yield the entries that follow a node's fields."""
    if view.crash_after is not None:
        text = f"✂ crash after {view.crash_after}"
        brief = text if len(text) <= columns else f"✂ after {view.crash_after}"
        yield CardEntry(line((brief, "warn")), URGENT)
    if view.clock:
        tag, rank = ("warn", RESULT) if view.drifts else ("dim", OTHER)
        yield CardEntry(line((elide(view.clock, columns), tag)), rank)
    for index, timer in enumerate(view.timers):
        if timer.fire == scene.timer:
            yield CardEntry(_draw_timer(timer, "strong", columns), URGENT, timer.fire)
        else:
            cells = _draw_timer(timer, "old" if timer.new else "dim", columns)
            yield CardEntry(cells, TIMER if index == 0 else OTHER, timer.fire)
    if view.queued:
        yield CardEntry(elide_line(line(("then ", "dim"), view.queued), columns), OTHER)
    if result := draw_result(scene, view, columns):
        yield CardEntry(scene.hues.paint(result), RESULT)


def _draw_timer(timer: TimerView, tag: str, columns: int) -> Line:
    names_layer = timer.has_namesake and width(f"◷ {timer}") <= columns
    text = clip(f"◷ {timer if names_layer else timer.brief}", columns)
    has_room_for_bar = timer.bar and width(text) + 1 + len(timer.bar) <= columns
    return line((text, tag), (f" {timer.bar}" if has_room_for_bar else "", "wire"))
