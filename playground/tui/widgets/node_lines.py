"""A node as lines: a pane with a frame, or a single line where rows are scarce."""

from __future__ import annotations

from collections.abc import Sequence

from playground.text.styled_text import Cell, Line, clip, clip_line, length, line, spread, width
from playground.tui.widgets.fields import field_lines, fields_in_line, telling, whole_fields
from playground.views.view import NodeView, VariableRow

ROLE = 11
"""Columns for the name of a role in a single line."""

CALM = {"now": "strong", "old": "dim"}
"""What an earlier step of the same command changed is marked, but less than what the last did."""


def pane_lines(
    view: NodeView,
    columns: int,
    rows: int,
    since: int | None = None,
    selected: bool = False,
    whole: bool = False,
) -> list[Line]:
    """The frame and what is in it, in exactly so many columns and rows; also what never changes, if
    it is to be the `whole`."""
    if columns < 6 or rows < 1:
        return []
    if rows == 1:
        return [_single_line(view, columns, selected)]
    tag = "now" if view.moved else "focus" if selected else "frame" if view.up else "dim"
    side = "│" if view.up else "┊"
    inside = columns - 3  # its first columns are for marks, so it needs no margin on the left
    body, hidden = _body(view, inside, rows - 2, view.constants if whole else ())
    lines = [_top(view, columns, tag, selected)]
    for cells in body:
        inner = clip_line(cells, inside)
        blank = " " * (inside - length(inner))
        lines.append(line((side, tag), *inner, (f"{blank} {side}", tag)))
    lines.append(_bottom(view, columns, tag, since, hidden))
    return lines


def full_height(view: NodeView, columns: int) -> int:
    """Lines of a pane that leaves nothing out."""
    timers = _packed(_timers(view), columns - 3, len(view.timers) + 1)
    return 2 + len(whole_fields(view.rows, columns - 3, view.up)) + len(timers)


def _single_line(view: NodeView, columns: int, selected: bool) -> Line:
    """ " p2 proposer  ▸value B  n (1,p2)   ◷ Retry" """
    name = (f"{'▶' if selected else ' '}{view.pid}", "now" if view.moved else "name")
    head = line(name, (f" {clip(view.role, ROLE)}", "dim"), *_state(view, columns), " ")
    timers = _timer_lines(view, columns // 4, 1)
    end = line((view.outcome, "good")) or (timers[0] if timers else ())
    end = line(*clip_line(end, columns // 3), " ")
    fields = fields_in_line(view.rows, columns - length(head) - length(end) - 1, view.up)
    return spread(head + (fields if view.moved else _calm(fields)), end, columns)


def _calm(cells: Line) -> Line:
    return tuple((text, CALM.get(tag, tag)) for text, tag in cells)


def _state(view: NodeView, columns: int) -> Line:
    """What is wrong with the node, if anything."""
    if not view.up:
        return line((" ✖ DOWN", "bad"))
    if view.corrupt:
        return line((" ☠ corrupt", "bad"))
    if view.fuse is None:
        return ()
    whole, brief = f" ✂ crash after {view.fuse}", f" ✂ after {view.fuse}"
    return line((whole if width(view.pid) + width(whole) <= columns - 5 else brief, "warn"))


def _top(view: NodeView, columns: int, tag: str, selected: bool) -> Line:
    state = _state(view, columns)
    room = columns - 5 - length(state) - width(view.pid)
    role: Cell = (clip(f" {view.role}", max(room, 0)), "" if view.up else "dim")
    title = clip_line(line((view.pid, "name"), role, *state), columns - 5)
    rule = "─" * (columns - 4 - length(title))
    return line((f"╭{'▶' if selected else ' '}", tag), *title, (f" {rule}╮", tag))


def _bottom(view: NodeView, columns: int, tag: str, since: int | None, hidden: int) -> Line:
    more = f"{hidden} more" if hidden else ""
    told: list[str] = [more, f"+{hidden}"] if more else []
    if view.moved:
        both = [f"just now · {more}", f"now · {more}", *told] if more else []
        told = [*both, "just now", "now"]
    elif since is not None:
        told = [f"down since {since}", f"since {since}"]
    outcome = [f" {text} " for text in (view.outcome, view.since) if text]
    right = next((text for text in outcome if width(text) <= columns - 4), "".join(outcome[-1:]))
    right = clip(right, columns - 4)
    room = columns - 4 - width(right)
    left = next((f" {text} " for text in told if len(text) + 2 <= room), "")
    rule = "─" * (columns - 4 - width(left) - width(right))
    remark = left, "dim" if tag == "frame" else tag
    return line(("╰─", tag), remark, (rule, tag), (right, "good"), ("─╯", tag))


def _body(
    view: NodeView, columns: int, rows: int, constants: Sequence[VariableRow]
) -> tuple[list[Line], int]:
    """So many lines, and how many variables had no room."""
    timed = bool(view.clock or view.timers)
    own = timed and (rows > 1 or not view.rows)  # have timers a line of their own?
    room = rows - own
    shown = telling(view.rows, columns, room)
    body = field_lines(shown, columns, room, view.up, constants)
    body = body if view.moved else [*map(_calm, body)]
    below = _timer_lines(view, columns, 1 + room - len(body)) if own else []
    body += [()] * (rows - len(body) - len(below))
    if view.timers and not own and body:
        [told] = _timer_lines(view, columns, 1)
        body[-1] = _beside(body[-1], told, columns)
    return body + below, len(view.rows) - min(len(shown), max(room, 0))


def _beside(cells: Line, timers: Line, columns: int) -> Line:
    """The timers at the end of the only line, or at least a sign that there are some."""
    for told in (timers, (("◷", "warn"),)):
        if length(cells) + 1 + length(told) <= columns:
            return line(*cells, " " * (columns - length(cells) - length(told)), *told)
    return cells


def _timer_lines(view: NodeView, columns: int, most: int) -> list[Line]:
    """Clock and timers in at most so many lines; where one is not enough for all, the clock is the
    first to give way: the title tells the time, too."""
    parts = _timers(view)
    if most == 1 and view.clock and view.timers and length(_joined(parts)) > columns:
        parts = parts[1:]
    return _packed(parts, columns, most)


def _timers(view: NodeView) -> list[Line]:
    """What the clock shows, and each timer."""
    found: list[Line] = [line((view.clock, "dim"))] if view.clock else []
    for timer in view.timers:
        sign, tag = ("now", "now") if timer.new else ("warn", "")
        found.append(line(("◷ ", sign), (timer.brief, tag)))
    return found


def _packed(parts: Sequence[Line], columns: int, most: int) -> list[Line]:
    """Side by side as far as they go, in at most so many lines; the last says how many more there
    are."""
    lines: list[list[Line]] = []
    for index, part in enumerate(parts):
        if lines and length(_joined((*lines[-1], part))) <= columns:
            lines[-1].append(part)
        elif len(lines) < most:
            lines.append([part])
        else:
            lines[-1] = _and_more(lines[-1], len(parts) - index, columns)
            break
    return [_joined(each) for each in lines]


def _and_more(parts: list[Line], missing: int, columns: int) -> list[Line]:
    """As many of them as leave room to say how many are missing; or the first, and that there are
    others."""
    for kept in range(len(parts), 0, -1):
        told = [*parts[:kept], line((f"+{missing + len(parts) - kept}", "dim"))]
        if length(_joined(told)) <= columns:
            return told
    return [line(*parts[0], ("…", "dim"))]


def _joined(parts: Sequence[Line]) -> Line:
    return tuple(cell for part in parts for cell in (*part, ("  ", "")))[:-1]
