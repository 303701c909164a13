"""The two ends of a lifeline: the node's name, and a card with its present state."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.session.state import State
from playground.teaching.slides.diagram.record import find_operation
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, SIZE, Wording
from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.prose import measure, shorten
from playground.teaching.slides.slide import MARGIN, Element, Shape, Text
from playground.text.styled_text import Line, line, make_visible
from playground.views.view import NodeView, event_text

CARD_WIDTH, MAX_CARD_ROWS = 300, 5

NAME_SIZE, ROLE_SIZE, MAX_NAME_WIDTH = 32, 22, 210


def measure_name(view: NodeView) -> int:
    name = measure(line((view.pid, "title")), NAME_SIZE)
    role = measure(line(view.role), ROLE_SIZE)
    return min(round(max(name, role, 110)) + 1, MAX_NAME_WIDTH)


def draw_name(view: NodeView, y: int, room: int, gap: int) -> Iterator[Text]:
    role = ("traitor", "bad") if view.corrupt else (view.role, "dim")
    two = gap > NAME_SIZE + ROLE_SIZE + 8
    name = make_visible(view.pid)
    size = max(min(int(room / measure(line((name, "title")), 1)), NAME_SIZE), ROLE_SIZE)
    end = line((name[-4:], "title"))  # which often tells the nodes apart
    start = shorten(line((name[:-4], "title")), size, room - measure(end, size) + 1)
    yield Text(MARGIN, y + (2 if two else 11), size, (*start, *end))
    if two:
        yield Text(MARGIN, y + 30, ROLE_SIZE, shorten(line(role), ROLE_SIZE, room))


def list_card_rows(
    view: NodeView, state: State, wording: Wording, fields: Sequence[str] | None, gap: int
) -> list[tuple[Line, bool]]:
    """Return the rows that fit, each with whether it has changed. Chosen fields come first."""
    room, most = CARD_WIDTH - 22, min((gap - 8) // ROW_HEIGHT, MAX_CARD_ROWS)
    status = ("✗ down", "bad") if not view.up else (view.status, "strong")
    known = "", *view.full_role.split(), f"round {state.ticks}"  # the last tick begins no round
    head = [] if status[0] in known else [(line(status), view.status_changed)]
    head += [(line(("☠ traitor", "bad")), False)] if view.corrupt else []
    if (operation := find_operation(view.pid, state)) is not None:
        head.append((line(("called: ", "dim"), event_text(operation)), False))
    elif view.decision:
        head.append((line((f"→ {view.since or view.decision}", "good")), False))
    head += [(line((view.clock, "dim")), False)] if view.clock else []
    if fields is None:
        ranks = {r.name: wording.rank(view, r) + (r.was is not None) for r in view.rows}
        best = sorted(ranks, key=lambda name: -ranks[name])
        best[2:] = filter(ranks.get, best[2:])
        kept = best[: max(most - len(head), most > 1)]
        rows = [row for row in view.rows if row.name in kept]
    else:
        rows = wording.choose_rows(view, fields)[:most]
    head = [(shorten(wording.hues.paint(cells), SIZE, room), new) for cells, new in head]
    body = [(wording.format_row(row, "dim", room), row.was is not None) for row in rows]
    named = (t.text for t in view.timers if wording.is_narrated(t.text.split()[0], "timer"))
    timers = [(shorten(line(("timer: ", "dim"), what), SIZE, room), False) for what in named]
    return [*head[: most - len(body)], *body, *timers][:most]


def draw_card(rows: Sequence[tuple[Line, bool]], x: int, y: int) -> Iterator[Element]:
    top = y - ROW_HEIGHT * len(rows) // 2
    if rows:
        box = trace_box(x, top - 3, CARD_WIDTH, ROW_HEIGHT * len(rows) + 6)
        yield Shape("card", box, fill="card")
    for n, (cells, changed) in enumerate(rows):
        if changed:
            yield Shape("changed", trace_box(x, top + ROW_HEIGHT * n + 2, 7, 23, 0), fill="now")
        yield Text(x + 14, top + ROW_HEIGHT * n + 22, SIZE, cells)
