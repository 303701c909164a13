"""Renders a node as a framed pane, or as a single line if there are too few rows."""

from __future__ import annotations

from collections.abc import Sequence

from playground.protocol.labels import SEPARATOR
from playground.text.elision import elide, elide_line
from playground.text.styled_text import Cell, Line, clip_line, justify, line, line_width, width
from playground.tui.widgets.fields import full_lines, headline_lines, headlines_in_line
from playground.views.view import NodeView

STATUS_COLUMNS = 20
"""The width of the status when a node has a single line."""

MUTED_TAGS = {"now": "strong", "old": "dim"}
"""Weaker tags for changes made by the earlier steps of a command."""


def pane_lines(
    view: NodeView,
    columns: int,
    rows: int,
    since: int | None = None,
    selected: bool = False,
    whole: bool = False,
) -> list[Line]:
    """Draw a framed pane of exactly this size: the headline rows, or with `whole` every field."""
    if columns < 6 or rows < 1:
        return []
    if rows == 1:
        return [_single_line(view, columns, selected)]
    tag = "now" if view.moved else "focus" if selected else "frame" if view.up else "dim"
    side = "│" if view.up else "┊"
    inside = columns - 3  # its first columns are for marks, so it needs no margin on the left
    body, hidden = _body_lines(view, inside, rows - 2, whole)
    lines = [_top_edge(view, columns, tag, selected)]
    for cells in body:
        inner = elide_line(cells, inside)
        blank = " " * (inside - line_width(inner))
        lines.append(line((side, tag), *inner, (f"{blank} {side}", tag)))
    lines.append(_bottom_edge(view, columns, tag, since, hidden))
    return lines


def pane_height(view: NodeView) -> int:
    """Return the rows for the frame, the headlines and, if the node can have any, its timers."""
    return 2 + max(len(view.rows) + view.has_timers, 1)


def _single_line(view: NodeView, columns: int, selected: bool) -> Line:
    """Draw a node on one line: " p2 proposer  ▸value B  n (1,p2)   ◷ Retry"."""
    name = (f"{'▶' if selected else ' '}{view.pid}", "now" if view.moved else "name")
    head = line(
        name,
        _status_cell(view, min(STATUS_COLUMNS, columns // 3)),
        *_fault_marker(view, columns),
        " ",
    )
    head += line((f"{view.cut} " if view.cut else "", "bad"))
    timers = _timer_lines(view, columns // 4, 1)
    end = line((view.outcome, "good")) or (timers[0] if timers else ())
    end = line(*elide_line(end, columns // 3), " ")
    fields = headlines_in_line(view.rows, columns - line_width(head) - line_width(end) - 1, view.up)
    return justify(head + (fields if view.moved else _mute(fields)), end, columns)


def _mute(cells: Line) -> Line:
    return tuple((text, MUTED_TAGS.get(tag, tag)) for text, tag in cells)


def _fault_marker(view: NodeView, columns: int) -> Line:
    """Return the node's fault marker: down, corrupt, or about to crash."""
    if not view.up:
        return line((" ✖ DOWN", "bad"))
    if view.corrupt:
        return line((" ☠ corrupt", "bad"))
    if view.crash_after is None:
        return ()
    whole, brief = f" ✂ crash after {view.crash_after}", f" ✂ after {view.crash_after}"
    return line((whole if width(view.pid) + width(whole) <= columns - 5 else brief, "warn"))


def _status_cell(view: NodeView, columns: int) -> Cell:
    """Return the status, or else the role, after a space. Parts that do not fit are dropped."""
    role, _, bug = view.role.partition(", ")
    parts = (view.status or role).split(SEPARATOR)
    if bug or (view.corrupt and role not in map(str.lower, parts)):
        parts.append(bug or role)  # a traitor's role is its strategy
    options = [gap.join(parts[:n]) for n in range(len(parts), 0, -1) for gap in (SEPARATOR, " ")]
    if not (view.status or view.corrupt):
        options += role.split()[-1:]  # "reader" for "remembering reader"
    text = next((f" {option}" for option in options if width(option) < columns), "")
    if view.status_changed and view.moved:
        return text, "now"
    return text, "good" if view.leads else "" if view.up else "dim"


def _top_edge(view: NodeView, columns: int, tag: str, selected: bool) -> Line:
    state = _fault_marker(view, columns)
    room = columns - 5 - line_width(state) - width(view.pid)
    title = clip_line(line((view.pid, "name"), _status_cell(view, room), *state), columns - 5)
    rule = "─" * (columns - 4 - line_width(title))
    return line((f"╭{'▶' if selected else ' '}", tag), *title, (f" {rule}╮", tag))


def _bottom_edge(view: NodeView, columns: int, tag: str, since: int | None, hidden: int) -> Line:
    more = f"{hidden} more" if hidden else ""
    remarks: list[str] = [more, f"+{hidden}"] if more else []
    if view.cut:
        remarks = [f"{view.cut} · {text}" for text in remarks] + [view.cut]
    elif view.moved:
        both = [f"just now · {more}", f"now · {more}", *remarks] if more else []
        remarks = [*both, "just now", "now"]
    elif since is not None:
        remarks = [f"down since {since}", f"since {since}"]
    outcome = [f" {text} " for text in (view.outcome, view.since) if text]
    free = columns - 4 - (width(view.cut) + 2 if view.cut else 0)
    right = next((text for text in outcome if width(text) <= free), "".join(outcome[-1:]))
    right = _shorten_outcome(right.strip(), free - 2)
    right = f" {right} " if right.strip("…") else ""
    room = columns - 4 - width(right)
    left = next((f" {text} " for text in remarks if len(text) + 2 <= room), "")
    rule = "─" * (columns - 4 - width(left) - width(right))
    remark = left, "bad" if view.cut else "dim" if tag == "frame" else tag
    return line(("╰─", tag), remark, (rule, tag), (right, "good"), ("─╯", tag))


def _shorten_outcome(outcome: str, columns: int) -> str:
    """Shorten "★ Delivered A · from p1".  If name and value do not both fit, the value stays."""
    first = outcome.partition(SEPARATOR)[0]
    if width(first) <= columns:
        return outcome if width(outcome) <= columns else first
    value = first.removeprefix("★ ").partition(" ")[2]
    shortened = elide(f"★ {value}", columns)
    return shortened if value and first[0] == "★" and shortened != "…" else elide(first, columns)


def _body_lines(view: NodeView, columns: int, rows: int, whole: bool) -> tuple[list[Line], int]:
    """Return exactly `rows` lines, and the number of rows that did not fit."""
    # Timers get a line of their own if it is spare, or if rows are hidden anyway.
    spare = rows > len(view.rows) or 3 < rows < len(view.rows)
    own = bool(view.clock or view.timers or view.queued) and spare
    room = rows - own
    if whole:
        body, hidden = _all_field_lines(view, columns, room)
    else:
        body = headline_lines(view.rows, columns, room, view.up)
        hidden = max(len(view.rows) - room, 0)
    body = body if view.moved else [*map(_mute, body)]
    below = _timer_lines(view, columns, 1 + room - len(body)) if own else []
    body += [()] * (rows - len(body) - len(below))
    if view.timers and not own and body:
        [timers] = _timer_lines(view, columns, 1)
        body[-1] = _append_timers(body[-1], timers, columns)
    return body + below, hidden


def _all_field_lines(view: NodeView, columns: int, rows: int) -> tuple[list[Line], int]:
    """List variables, then constants. A long value leaves one line for each later variable."""
    variables = full_lines(view.fields, columns, view.up)
    body: list[Line] = []
    for index, lines in enumerate(variables, start=1):
        kept = lines[: max(rows - len(body) - (len(variables) - index), 1)]
        if len(kept) < len(lines):
            kept[-1] += line((" …", "dim"))
        body += kept
    body += [cells for lines in full_lines(view.constants, columns, up=False) for cells in lines]
    return body[:rows], max(len(variables) - rows, 0)


def _append_timers(cells: Line, timers: Line, columns: int) -> Line:
    """Append the timers to a line, or only the timer symbol if they do not fit."""
    for end in (timers, (("◷", "warn"),)):
        if line_width(cells) + 1 + line_width(end) <= columns:
            return line(*cells, " " * (columns - line_width(cells) - line_width(end)), *end)
    return cells


def _timer_lines(view: NodeView, columns: int, most: int) -> list[Line]:
    """Return the clock and timers in at most `most` lines.

    If a single line is too short, the clock is dropped first, since the title also shows the time.
    """
    parts = _timer_parts(view, bars=True)
    if any(line_width(part) > columns for part in parts):
        parts = _timer_parts(view, bars=False)
    if most == 1 and view.clock and view.timers and line_width(_join_parts(parts)) > columns:
        parts = parts[1:]
    return _pack_parts(parts, columns, most)


def _timer_parts(view: NodeView, bars: bool) -> list[Line]:
    """Return the clock, each timer, and the queued inputs."""
    found: list[Line] = [line((view.clock, "dim"))] if view.clock else []
    for timer in view.timers:
        sign, tag = ("now", "now") if timer.new else ("warn", "")
        bar = f" {timer.bar}" if bars and timer.bar else ""
        found.append(line(("◷ ", sign), (timer.brief, tag), (bar, "dim")))
    if view.queued:
        found.append(line(("then ", "dim"), view.queued))
    return found


def _pack_parts(parts: Sequence[Line], columns: int, most: int) -> list[Line]:
    """Pack the parts into at most `most` lines, ending with a count of the omitted ones."""
    lines: list[list[Line]] = []
    for index, part in enumerate(parts):
        if lines and line_width(_join_parts((*lines[-1], part))) <= columns:
            lines[-1].append(part)
        elif len(lines) < most:
            lines.append([part])
        else:
            lines[-1] = _truncate_parts(lines[-1], len(parts) - index, columns)
            break
    return [_join_parts(each) for each in lines]


def _truncate_parts(parts: list[Line], missing: int, columns: int) -> list[Line]:
    """Keep as many parts as fit with a count of the omitted ones, and at least the first."""
    for kept in range(len(parts), 0, -1):
        shown = [*parts[:kept], line((f"+{missing + len(parts) - kept}", "dim"))]
        if line_width(_join_parts(shown)) <= columns:
            return shown
    return [parts[0]]


def _join_parts(parts: Sequence[Line]) -> Line:
    return tuple(cell for part in parts for cell in (*part, ("  ", "")))[:-1]
