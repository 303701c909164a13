"""Exports the space-time diagram of a run as text or SVG.

The text matches the screen. The SVG also starts each arrow at the step that sent the message, so
its slope shows how long the message was in flight.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Mapping
from html import escape
from typing import NamedTuple

from playground.protocol import Pid
from playground.session.session import Session
from playground.text.styled_text import Line, clip, make_visible, plain_text, width
from playground.views.canvas import Lanes, crash_sign
from playground.views.diagram import DiagramStep, StepLog, diagram_line, note_of
from playground.views.picture_export import picture_lines
from playground.views.view import event_text

LANE_PITCH, ROW_HEIGHT, LEFT_MARGIN, TOP_MARGIN = 130, 30, 70, 60
"""The spacing of lanes and rows, and the position of the first of each, in pixels."""

NEARBY_LABELS = 40
"""The number of recent message labels that a new label is checked against for overlap."""

LINE_HEIGHT, PICTURE_COLUMNS = 15, 120
"""The line height in pixels and the maximum columns of the picture below the diagram."""

LETTER_WIDTH = 7.3
"""The maximum width of a character, in pixels."""

STYLE = """\
    svg { background: #fbfbf8;
      font: 12px ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace; }
    text { fill: #1c1f24; }
    .title, .name, .strong { font-weight: bold; }
    .dim { fill: #6b7078; }
    .good { fill: #1d7a3a; }
    .bad { fill: #b3261e; }
    .warn { fill: #8a6100; }
    .lane { stroke: #9aa0a8; }
    .down { stroke: #9aa0a8; stroke-dasharray: 2 5; }
    .arrow { stroke: #2f5d9b; fill: none; }
    .flying { stroke: #2f5d9b; stroke-dasharray: 5 4; fill: none; }
    .lost { stroke: #b3261e; fill: none; }
    .cut { fill: #8a6100; fill-opacity: 0.08; }
    .band { stroke: #8a6100; stroke-dasharray: 8 3; }
    .pause { stroke: #9aa0a8; stroke-dasharray: 3 3; }
    .dot { fill: #2f5d9b; stroke: #2f5d9b; }
    .ring { fill: #fbfbf8; stroke: #2f5d9b; }
    .sign { fill: #b3261e; font-weight: bold; }
    .halo { paint-order: stroke; stroke: #fbfbf8; stroke-width: 4px; }
    @media (prefers-color-scheme: dark) {
      svg { background: #14171c; }
      text { fill: #e4e6ea; }
      .dim { fill: #9aa0a8; }
      .good { fill: #7fc98f; }
      .bad { fill: #ff6b6b; }
      .warn { fill: #e6c07b; }
      .lane, .down, .pause { stroke: #5a616b; }
      .arrow, .flying { stroke: #7aa2d8; }
      .lost { stroke: #ff6b6b; }
      .cut { fill: #e6c07b; }
      .band { stroke: #e6c07b; }
      .dot { fill: #7aa2d8; stroke: #7aa2d8; }
      .ring { fill: #14171c; stroke: #7aa2d8; }
      .sign { fill: #ff6b6b; }
      .halo { stroke: #14171c; }
    }
"""


def as_text(session: Session, columns: int = 120) -> str:
    """Return the diagram as text: the node names, then one line per step so far."""
    log = StepLog(session)
    lanes = Lanes.fit(session.world.rules.pids, columns, session.state.step)
    rows = [lanes.head()]
    rows += [diagram_line(lanes, log[n], 0) for n in range(1, session.state.step + 1)]
    if picture := picture_lines(session, columns):
        rows += [(), *picture]
    return "".join(f"{make_visible(plain_text(row)).rstrip()}\n" for row in rows)


def as_svg(session: Session, title: str) -> str:
    """Return the diagram as a self-contained SVG without scripts, for light and dark pages."""
    return stacked_svg({title: session})


def stacked_svg(runs: Mapping[str, Session]) -> str:
    """Return one SVG that stacks the diagrams of several runs, each under its title."""
    drawings = {title: _Drawing(session) for title, session in runs.items()}
    width = max(drawing.width for drawing in drawings.values())
    height = sum(drawing.height for drawing in drawings.values())
    parts, top = [], 0
    for title, drawing in drawings.items():
        body = [_svg_text(LEFT_MARGIN - 40, 20, title, "title"), *drawing.parts()]
        moved = f' transform="translate(0 {top})"' if top else ""
        parts += [f"  <g{moved}>", *(f"  {part}" for part in body), "  </g>"]
        top += drawing.height
    body_text = "\n".join(parts)
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
        f'viewBox="0 0 {width} {height}" role="img">\n'
        f"  <title>{escape(make_visible(', '.join(runs)))}</title>\n"
        f"  <style>\n{STYLE}  </style>\n"
        '  <defs><marker id="head" markerWidth="9" markerHeight="8" refX="12" refY="4" '
        'orient="auto"><path d="M0 0 L9 4 L0 8 z" class="dot"/></marker></defs>\n'
        f"{body_text}\n</svg>\n"
    )


class _Drawing:
    def __init__(self, session: Session) -> None:
        self.session = session
        log = StepLog(session)
        self.moments = [log[n] for n in range(1, session.state.step + 1)]
        self.pids = session.world.rules.pids
        words = (
            width(text) for pid, text in map(_locate_mark, self.moments) if pid == self.pids[-1]
        )
        beside = max(round(10 + max(words, default=0) * LETTER_WIDTH), LANE_PITCH // 2)
        self.notes = self.x(self.pids[-1]) + beside + 20
        self._signs = {m.event.n: self._symbol_area(m) for m in self.moments}
        self._taken: deque[LabelArea] = deque(maxlen=NEARBY_LABELS)
        longest = max((width(_format_note(m)) for m in self.moments), default=0)
        self.width = round(self.notes + longest * LETTER_WIDTH + 20)
        self.foot = TOP_MARGIN + ROW_HEIGHT * (len(self.moments) + 2) - 6
        self.picture = picture_lines(session, PICTURE_COLUMNS)
        widest = max((len(plain_text(row)) for row in self.picture), default=0)
        self.width = max(self.width, round(LEFT_MARGIN + widest * LETTER_WIDTH))
        self.height = self.foot + 22 + LINE_HEIGHT * (len(self.picture) + 1) * bool(self.picture)

    def x(self, pid: Pid) -> int:
        return LEFT_MARGIN + self.pids.index(pid) * LANE_PITCH

    def y(self, step: int) -> int:
        return TOP_MARGIN + step * ROW_HEIGHT

    def parts(self) -> Iterator[str]:
        """Yield the SVG elements from back to front."""
        yield from self._draw_partitions()
        for pid in self.pids:
            yield _svg_text(self.x(pid), TOP_MARGIN - 14, pid, "name", "middle")
            yield from self._draw_lane(pid)
        yield from self._draw_in_flight()
        steps = [part for moment in self.moments for part in self._draw_step(moment)]
        yield from sorted(steps, key=lambda part: part.startswith("<text"))  # text goes on top
        for moment in self.moments:
            event = moment.event
            if event.action == "deliver" and event.dst:
                yield from self._draw_node_step(moment, event.dst)
            y = self.y(event.n) + 4
            yield _svg_text(LEFT_MARGIN - 30, y, str(event.n), "dim", "end")
            yield _svg_text(self.notes, y, _format_note(moment), "bad" if event.broken else "dim")
        for n, row in enumerate(self.picture, 1):
            yield _svg_row(LEFT_MARGIN - 20, self.foot + 22 + LINE_HEIGHT * n, row)

    def _draw_in_flight(self) -> Iterator[str]:
        """Draw the messages in flight, with their names below the receiver's lane."""
        names: dict[Pid, list[str]] = {}
        for flight in self.session.state.in_flight():
            src, dst = flight.envelope.src, flight.envelope.dst
            begin, end = (self.x(src), self.y(flight.step)), (self.x(dst), self.foot)
            yield _svg_line(*begin, *_interpolate(begin, end, 0.9), "flying")
            names.setdefault(dst, []).append(flight.name)
        for pid, some in names.items():
            label = clip(" ".join(some), int(LANE_PITCH / LETTER_WIDTH))
            yield _svg_text(self.x(pid), self.foot + 14, label, "dim", "middle")

    def _draw_partitions(self) -> Iterator[str]:
        """Shade each period from the start of a partition until its last link is restored."""
        since: int | None = None
        for moment in self.moments:
            if moment.cut and since is None:
                since = moment.event.n
            elif not moment.cut and since is not None:
                yield self._draw_band(since, self.y(moment.event.n))
                since = None
        if since is not None:
            yield self._draw_band(since, self.foot)

    def _draw_band(self, since: int, end: int) -> str:
        begin, columns = self.y(since), self.notes - LEFT_MARGIN
        size = f'width="{columns}" height="{end - begin}"'
        return f'<rect x="{LEFT_MARGIN - 20}" y="{begin}" {size} class="cut"/>'

    def _draw_lane(self, pid: Pid) -> Iterator[str]:
        """Draw a node's lane: solid while it is up, dotted while it is down."""
        x, began, down = self.x(pid), self.y(0), False
        for moment in self.moments:
            if (pid in moment.down) != down:
                y = self.y(moment.event.n)
                yield _svg_line(x, began, x, y, "down" if down else "lane")
                began, down = y, not down
        yield _svg_line(x, began, x, self.foot, "down" if down else "lane")

    def _draw_step(self, moment: DiagramStep) -> Iterator[str]:
        event, y = moment.event, self.y(moment.event.n)
        match event.action:
            case "deliver" | "drop" if event.src and event.dst:
                yield from self._draw_message(
                    moment, event.src, event.dst, lost=event.action == "drop"
                )
            case "cut" | "heal" if event.src and event.dst:
                yield _svg_line(self.x(event.src), y, self.x(event.dst), y, "band")
            case "cut" | "heal" | "tick" | "advance":
                style = "band" if event.action in ("cut", "heal") else "pause"
                yield _svg_line(LEFT_MARGIN - 20, y, self.notes - 20, y, style)
            case action:
                pid, label = _locate_mark(moment)
                if pid and action in ACTION_SYMBOLS:
                    sign = (
                        crash_sign(pid, moment.down)
                        if action == "crash"
                        else ACTION_SYMBOLS[action]
                    )
                    yield _svg_text(self.x(pid), y + 4, sign, "sign halo", "middle")
                elif pid and action in ("ask", "fire", "choose"):
                    yield from self._draw_node_step(moment, pid)
                if pid:
                    yield _svg_text(self.x(pid) + 10, y + 4, label, "halo")

    def _draw_node_step(self, moment: DiagramStep, pid: Pid) -> Iterator[str]:
        """Draw a dot where a node took a step, or a cross if it crashed during the step."""
        x, y = self.x(pid), self.y(moment.event.n)
        if pid in moment.down:
            yield _svg_text(x, y + 4, "✖", "sign halo", "middle")
        else:
            yield _svg_dot(x, y, "ring" if moment.event.unheard else "dot")

    def _draw_message(self, moment: DiagramStep, src: Pid, dst: Pid, lost: bool) -> Iterator[str]:
        """Draw a message's arrow from its sending step to this one. A lost message stops short."""
        event, y = moment.event, self.y(moment.event.n)
        begin = self.x(src), self.y(moment.cause or 0)
        end: Point = self.x(dst), y
        if lost:
            end = round(begin[0] + 0.7 * (end[0] - begin[0]), 1), y
        bend = self._arrow_bend(begin, end)
        if lost:
            yield _svg_arrow(begin, end, bend, "lost")
            yield _svg_text(end[0], y + 4, "×", "sign halo", "middle")
        else:
            yield _svg_arrow(begin, end, bend, "arrow", ' marker-end="url(#head)"')
        anchor = "end" if end[0] > begin[0] else "start"
        label = f"{event.id} {event.kind}"
        yield _svg_text(*self._place_label(begin, end, bend, label, anchor), label, "halo", anchor)

    def _arrow_bend(self, begin: Point, end: Point) -> float:
        """Return how far an arrow must bend upwards to avoid another node's event, which would
        otherwise appear to have relayed the message.
        """
        for x in map(self.x, self.pids):
            if not min(begin[0], end[0]) < x < max(begin[0], end[0]):
                continue
            y = begin[1] + (end[1] - begin[1]) * (x - begin[0]) / (end[0] - begin[0])
            sign = self._signs.get(round((y - TOP_MARGIN) / ROW_HEIGHT))
            if sign and sign.left <= x <= sign.right and abs(sign.y - 4 - y) < ROW_HEIGHT / 4:
                return ROW_HEIGHT
        return 0

    def _place_label(self, begin: Point, end: Point, bend: float, label: str, anchor: str) -> Point:
        """Reserve and return a position for an arrow's label: near the arrowhead, or further back
        along the arrow if it would overlap something there.
        """
        size = width(label) * LETTER_WIDTH
        places = [_interpolate(begin, end, 0.88 - back * 0.06, bend) for back in range(8)]
        spots = [
            LabelArea(x - size if anchor == "end" else x, x if anchor == "end" else x + size, y - 3)
            for x, y in places
        ]
        free = [i for i, spot in enumerate(spots) if not self._has_overlap(spot)]
        best = free[0] if free else 0
        self._taken.append(spots[best])
        return places[best][0], spots[best].y

    def _has_overlap(self, label: LabelArea) -> bool:
        """Return whether a label would overlap another label, a symbol or a symbol's text."""
        row = round((label.y - 4 - TOP_MARGIN) / ROW_HEIGHT)
        signs = [spot for n in (row - 1, row, row + 1) if (spot := self._signs.get(n))]
        return any(label.overlaps(spot) for spot in (*signs, *self._taken))

    def _symbol_area(self, moment: DiagramStep) -> LabelArea | None:
        """Return the area that a step's symbol and text occupy on their lane."""
        event = moment.event
        pid, label = (event.dst, "") if event.action == "deliver" else _locate_mark(moment)
        if pid is None:
            return None
        x, size = self.x(pid), 10 + width(label) * LETTER_WIDTH if label else 5
        return LabelArea(x - 5, x + size, self.y(event.n) + 4)


ACTION_SYMBOLS = {
    "forge": "!", "edit": "~", "replay": "‶", "duplicate": "‶",
    "crash": "✖", "recover": "▲", "corrupt": "☠",
    "suspect": "◌", "trust": "◌", "leader": "◌", "clock": "◌",
}  # fmt: skip
"""The symbol of each action, drawn on the lane of the affected node."""


def _locate_mark(moment: DiagramStep) -> tuple[Pid | None, str]:
    """Return the node on whose lane a step is marked, and the text of the mark."""
    event = moment.event
    match event.action:
        case "forge" | "replay" | "duplicate" | "edit":
            return event.src, event.id or ""
        case "hold" | "release":
            return event.src, f"{event.action} {event.id or ''}"
        case "ask" | "fire" | "choose" if event.what:
            return event.pid, event_text(event.what)
        case "crash" | "recover" | "corrupt" | "suspect" | "trust" | "leader" | "clock":
            return event.pid, event.action
    return None, ""


def _format_note(moment: DiagramStep) -> str:
    event = moment.event
    alarms = [*(f"✗ {name}" for name, _ in event.broken), *(f"outside: {w}" for w in event.outside)]
    return " · ".join([*alarms, note_of(event)]).strip(" ·")


Point = tuple[float, float]


class LabelArea(NamedTuple):
    """The horizontal extent and baseline of a label or symbol."""

    left: float
    right: float
    y: float

    def overlaps(self, other: LabelArea) -> bool:
        beside = self.right + 2 < other.left or other.right + 2 < self.left
        return not beside and abs(self.y - other.y) < ROW_HEIGHT * 0.4


def _interpolate(begin: Point, end: Point, part: float, bend: float = 0) -> Point:
    """Return the point at the fraction `part` of an arrow's length."""
    x, y = (a + part * (b - a) for a, b in zip(begin, end, strict=True))
    return round(x, 1), round(y - 2 * part * (1 - part) * bend, 1)


def _svg_text(x: float, y: float, text: str, style: str = "", anchor: str = "start") -> str:
    label = escape(make_visible(text))
    return f'<text x="{x}" y="{y}" class="{style}" text-anchor="{anchor}">{label}</text>'


def _svg_row(x: float, y: float, row: Line) -> str:
    """Render a line of styled text as it appears on the screen."""
    cells = "".join(
        f'<tspan class="{tag}">{escape(make_visible(label))}</tspan>' for label, tag in row
    )
    return f'<text x="{x}" y="{y}" xml:space="preserve">{cells}</text>'


def _svg_line(x1: float, y1: float, x2: float, y2: float, style: str, more: str = "") -> str:
    return f'<line x1="{x1}" y1="{y1}" x2="{x2}" y2="{y2}" class="{style}"{more}/>'


def _svg_arrow(begin: Point, end: Point, bend: float, style: str, more: str = "") -> str:
    if not bend:
        return _svg_line(*begin, *end, style, more)
    x, y = _interpolate(begin, end, 0.5)
    curve = f"M{begin[0]} {begin[1]} Q{x} {y - bend} {end[0]} {end[1]}"
    return f'<path d="{curve}" class="{style}"{more}/>'


def _svg_dot(x: float, y: float, style: str = "dot") -> str:
    return f'<circle cx="{x}" cy="{y}" r="4" class="{style}"/>'
