"""Draws a page of a diagram: its own events emphasised, after as much of the past as fits.

Nothing that is drawn depends on a later page, except how much room is left for it. In particular,
a message in flight looks the same whatever will become of it.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from math import inf
from typing import NamedTuple

from playground.protocol import Pid
from playground.session.state import State
from playground.teaching.slides.diagram import cards
from playground.teaching.slides.diagram.layout import (
    MAX_ARROWS,
    PAGE_WIDTH,
    STUB,
    Layout,
    Page,
    name_moment,
)
from playground.teaching.slides.diagram.lifelines import Window, draw_lifelines, draw_partitions
from playground.teaching.slides.diagram.placement import (
    Box,
    Label,
    Placer,
    Point,
    Scene,
    Spot,
    draw_label,
    is_in_the_way,
)
from playground.teaching.slides.diagram.record import Message, Step
from playground.teaching.slides.diagram.summary import Beat, count_kinds, list_words
from playground.teaching.slides.diagram.wording import Wording
from playground.teaching.slides.slide import (
    MARGIN,
    WIDTH,
    Element,
    Figure,
    Shape,
    trace_box,
    trace_circle,
    trace_cross,
    trace_line,
)
from playground.text.english import format_count
from playground.text.styled_text import line
from playground.views.hues import Hues
from playground.views.partitions import fault_summaries, partition_of
from playground.views.view import node_view

RIGHT = WIDTH - MARGIN - cards.CARD_WIDTH - 10
"""Where the lifelines end."""

LEAD_IN, LEAD_OUT, KEPT_PAST = 50, 150, 330
"""The room before and after the events, and the least of the past that stays after scrolling."""

MIN_ZOOM, MAX_ZOOM, MAX_GAP = 0.85, 2.2, 320

UNDER_WAY = ("in flight", "held up")


class Focus(NamedTuple):
    """How a page is shown.

    alone      without the past, as one row of a single figure
    in_flight  emphasising the messages in flight that the text mentions, as a question needs
    judged     the last step at which a violation is marked, if not all are
    rings      a label for each step that is to be ringed
    """

    alone: bool = False
    in_flight: bool = False
    judged: float = inf
    rings: tuple[tuple[int, str], ...] = ()


class Diagram:
    """A run, laid out in beats. Its pages are best drawn in order, as each keeps the labels of the
    one before in place. `expected` are the fields that its script checks. A `steady` one scrolls
    seldom, and any other as little as possible.
    """

    def __init__(
        self,
        steps: list[Step],
        beats: Sequence[Beat],
        hues: Hues,
        expected: Collection[str],
        steady: bool,
    ) -> None:
        self.steps, self.hues, self.lanes = steps, hues, order_lanes(steps)
        self.wording = Wording(steps, hues, expected, {w for beat in beats for w in beat.words})
        self.pages = Layout(steps, self.lanes, self.wording, beats).pages
        views = (node_view(pid, None, steps[-1].state) for pid in self.lanes)
        self.left = MARGIN + max(map(cards.measure_name, views)) + 14
        self._room = RIGHT - self.left - LEAD_IN - LEAD_OUT
        pages = [page for pages in self.pages for page in pages]
        whole = self._room / max(page.end for page in pages)
        self.zoom = min(whole, MAX_ZOOM) if whole >= MIN_ZOOM else self._room / PAGE_WIDTH
        self._scrolls = self._plan_scrolling(pages, steady)
        self._placer, self._origin = Placer(), 0.0

    def _plan_scrolling(self, pages: Sequence[Page], steady: bool) -> dict[int, float]:
        """Scroll only when a page does not fit, and then far enough for the next ones too."""
        scrolls, scroll, room = {}, 0.0, self._room / self.zoom + 20
        for n, page in enumerate(pages):
            if page.end - scroll > room:
                kept = page.left - min(max(page.left - page.begin, KEPT_PAST), 2 * KEPT_PAST)
                last = bisect_left(pages, kept + room, n, key=lambda each: each.end)
                scroll = max(pages[max(last - 1, n)].end if steady else 0, page.end) - room
            scrolls[page.steps.stop] = scroll
        return scrolls

    def draw(self, page: Page, top: int, bottom: int, focus: Focus) -> Figure:
        count = len(self.lanes)
        gap = min(MAX_GAP, (bottom - top - 150) // max(count - 1, 1))
        middle = (top + bottom + 6) // 2
        ys = {pid: middle + gap * (2 * n + 1 - count) // 2 for n, pid in enumerate(self.lanes)}
        scroll = page.left - 18 if focus.alone else self._scrolls[page.steps.stop]
        origin = self.left + LEAD_IN - scroll * self.zoom
        self._placer.scroll(self._origin - origin)
        self._origin = origin
        window = Window(Box(self.left, top, RIGHT, bottom), ys, gap, origin, self.zoom)
        return _Drawing(self, page, window, focus).finish(self._placer)


def order_lanes(steps: Sequence[Step]) -> list[Pid]:
    """Return the nodes, by the sides of the first partition. A large run omits unused ones."""
    pids = steps[-1].state.world.rules.pids
    used = {pid for step in steps for pid in step.events}
    used |= {pid for step in steps for message in step.sent for pid in message.link}
    cuts = (partition_of(step.state.world) for step in steps if step.action == "cut")
    sides = next((partition.sides for partition in cuts if partition.split), ())
    side = {pid: n for n, some in enumerate(sides) for pid in some}
    shown = [pid for pid in pids if pid in used or len(pids) <= 9] or pids
    return sorted(shown, key=lambda pid: side.get(pid, len(sides)))


class _Arrow(NamedTuple):
    message: Message
    points: list[Point]
    fate: str
    emphasised: bool


class _Drawing:
    """One page in its window."""

    def __init__(self, diagram: Diagram, page: Page, window: Window, focus: Focus) -> None:
        self._diagram, self._page, self._window, self._focus = diagram, page, window, focus
        steps, end = diagram.steps, page.steps.stop
        self._state, first = steps[end - 1].state, page.steps.start
        if not page.steps:  # without events of its own, it keeps the emphasis where it was
            first = max(
                p.steps.start for some in diagram.pages for p in some if p.steps.start < end
            )
        self._first = steps[first].n
        edge = (window.area.left - window.origin) / window.zoom
        past = first if focus.alone else bisect_left(steps, edge, 0, first, key=lambda s: s.reach)
        self._steps, self._before = steps[past:end], steps[max(past - 1, 0)]
        self._changed_since = None if focus.alone else steps[max(first - 1, 0)].state
        self._layers: dict[bool, list[Element]] = {False: [], True: []}
        self._labels: list[Label] = []
        self._scene = Scene(
            window.area._replace(left=window.area.left - 8), [], [], [], [*window.ys.values()]
        )

    def finish(self, placer: Placer) -> Figure:
        page, window, steps = self._page, self._window, [self._before, *self._steps]
        left, top, _, bottom = window.area
        back: list[Element] = []
        arrows = [*self._list_arrows()]
        tips = (arrow.points[-1][0] + 14 for arrow in arrows if arrow.message.n >= self._first)
        now = min(max([window.to_x(page.right) + 30, *tips]), RIGHT)
        if page.right > page.left > 18 and not self._focus.alone:
            x = max(window.to_x(page.left), left)
            back.append(Shape("step", trace_box(x, top, now - x, bottom - top, 12), fill="step"))
        back += [*draw_lifelines(window, steps, now), *draw_partitions(window, steps)]
        back += [shape for step in self._steps for shape in self._draw_moment(step)]
        for arrow in arrows:
            self._draw_arrow(arrow)
        self._label_arrows(arrows)
        for step in self._steps:
            self._draw_events(step)
        placed = placer.place(self._labels, self._scene)
        for label, box in placed:
            self._layers[not is_in_the_way(label, box, self._scene)] += draw_label(label, box)
        dropped = sum(e.emphasised for e in self._labels) - sum(e.emphasised for e, _ in placed)
        remarks = [*self._describe_network(arrows), *page.remarks]
        remarks += [f"no room for {format_count(dropped, 'label')}"] if dropped else []
        elements = [*back, *self._layers[False], *self._layers[True], *self._draw_ends()]
        return Figure(elements, remarks, sum(arrow.emphasised for arrow in arrows), dropped)

    def _draw_ends(self) -> Iterator[Element]:
        diagram, window, fields = self._diagram, self._window, self._page.beat.fields
        for pid, y in window.ys.items():
            if pid in self._state.world.nodes:
                view = node_view(pid, self._changed_since, self._state)
                rows = cards.list_card_rows(view, self._state, diagram.wording, fields, window.gap)
                yield from cards.draw_name(view, y, diagram.left - MARGIN - 14, window.gap)
                yield from cards.draw_card(rows, RIGHT + 10, y)

    def _describe_network(self, arrows: Sequence[_Arrow]) -> Iterator[str]:
        """Name what no line shows: cuts, unused nodes, and messages from before the window."""
        world = self._state.world
        partition = partition_of(world)
        if partition.links or len(self._window.list_walls(world)) >= len(partition.sides):
            yield fault_summaries(world)[0]
        if unused := len(world.nodes.keys() - self._window.ys.keys()):
            yield f"{format_count(unused, 'idle node')} not drawn"
        unseen = Counter(type(f.envelope.message).__name__ for f in self._state.flights.values())
        unseen -= Counter(arrow.message.kind for arrow in arrows if arrow.fate in UNDER_WAY)
        if unseen and not self._page.remarks:
            yield f"also in flight: {count_kinds(unseen.elements())}"
        ended = (m for step in self._steps if step.n < self._first for m in step.ended)
        if not self._page.remarks and not all(m.shown_ended or m.sketched for m in ended):
            yield "some earlier messages are not drawn"

    # ---- events

    def _draw_moment(self, step: Step) -> Iterator[Shape]:
        left, top, _, bottom = self._window.area
        if step.x is not None and (x := self._window.to_x(step.x)) > left:
            yield Shape("moment", trace_line((x, top + 32), (x, bottom)), "wire", "", 2, "4 7")
            spots = [Spot(abs(across), x, top, across, 1) for across in (0, 0.8, -0.8)]
            self._labels.append(Label(step, [name_moment(step)], spots, step.n >= self._first, 1))

    def _draw_events(self, step: Step) -> None:
        emphasised, window = step.n >= self._first, self._window
        events = [
            e for e in step.events.values() if e.shown and window.to_x(e.x) > window.area.left
        ]
        rings = [line((text, "now")) for n, text in self._focus.rings if n == step.n]
        if step.violates and step.n <= self._focus.judged:
            rings.append(line(("✗ violation", "bad")))
        blamed = (
            {word for _, why in step.record.broken for word in list_words(why)}
            if step.record
            else ()
        )
        ringed = [event for event in events if event.outputs and event.mode != "traitor"] or events
        ringed = ([event for event in ringed if event.pid in blamed] or ringed[:1]) if rings else []
        for event in events:
            x, y, hue = window.to_x(event.x), window.ys[event.pid], event.hue or "ink"
            radius = 23 if event in ringed else 17 if event.action == "crash" else 9
            if event.action == "crash":
                mark = Shape("crash", trace_cross(x, y, 13), "bad", width=8)
            else:
                fill = "paper" if event.action == "fire" else hue
                mark = Shape("event", trace_circle(x, y, 6), hue, fill)
            if step.action != "forge":  # the node itself did nothing
                self._layers[emphasised].append(mark._replace(faded=not emphasised))
            if event in ringed:
                self._layers[True].append(
                    Shape("ring", trace_circle(x, y, 19), rings[0][0][1], "", 5)
                )
            self._scene.marks.append(Box.around(x, y, radius))
            alarm = rings if ringed and event is ringed[-1] else []
            priority = 0 if alarm else 2 if event.outputs or event.action else 3
            heading, near = [*alarm, *event.heading], max(radius, 11) + 2
            for rows, side, least in ((heading, -1, len(heading)), (event.notes, 1, 1)):
                spots = self._list_spots(x, y, near, side)
                stressed = emphasised or (bool(alarm) and rows is heading)
                if rows:
                    label = Label((event, *rows), rows, spots, stressed, priority, least)
                    self._labels.append(label._replace(content=len(rows)))

    def _list_spots(self, x: float, y: float, near: int, side: int) -> list[Spot]:
        """Return the spots around an event, the cheapest on `side`: above if -1, and below if 1."""
        return [
            Spot(
                5 * abs(across) + (across < 0) + (4 if down != side else 0) + away / 4,
                x,
                y + down * away,
                across,
                down,
            )
            for down in (1, -1)
            for away in ((near, near + 12) if self._window.gap > 100 else (near,))
            for across in (0, -0.5, 0.5, -0.95, 0.95, -1.2, 1.2)
        ]

    # ---- messages

    def _list_arrows(self) -> Iterator[_Arrow]:
        now, left = self._state.step, self._window.area.left
        messages = dict.fromkeys(m for step in self._steps for m in (*step.ended, *step.sent))
        words = self._page.beat.words if self._focus.in_flight else frozenset()
        flying = (m for m in messages if m.n < self._first and m.end > now)
        asked = {m for m in flying if not words.isdisjoint((m.kind, "flight", "way"))}
        asked = asked if len(asked) + self._page.arrows <= MAX_ARROWS else set()
        for message in messages:
            ended = message.end <= now
            if message.is_shown(ended) or (ended and message.sketched):
                new = (message.end if ended else message.n) >= self._first
                new &= message.is_shown(ended)
                arrow = self._route(message, ended, new or message in asked)
                sent = self._window.to_x(message.source.x)
                if new or (arrow.points[-1][0] > left + 70 and (ended or sent > left)):
                    yield arrow

    def _route(self, message: Message, ended: bool, emphasised: bool) -> _Arrow:
        """An arrow from before the window enters it beside its sender's lifeline. One that a
        partition holds up runs along that until it heals.
        """
        window, (src, dst) = self._window, message.link
        x, y, to = window.to_x(message.source.x), float(window.ys[src]), window.ys[dst]
        sign = 1 if to > y else -1
        if x < window.area.left or (self._focus.alone and message.n < self._first):
            x, y = window.area.left, y + 12 * sign
        steps, stub = (
            self._diagram.steps,
            min(x + max(message.stub, STUB) * window.zoom, RIGHT - 12),
        )

        def find_wall(state: State) -> float | None:
            cut = message.link in state.world.cuts
            walls = [
                w - 9 * sign
                for w in window.list_walls(state.world)
                if cut and (w - y) * (to - w) > 0
            ]
            return min(walls, key=lambda wall: abs(wall - y), default=None)

        if not ended:
            wall, held = find_wall(self._state), message.link in self._state.world.cuts
            points = [(x, y), (stub, wall or to - sign * 0.3 * window.gap)]
            return _Arrow(message, points, "held up" if held else "in flight", emphasised)
        if message.target is None:
            wall = find_wall(steps[message.end - steps[0].n].state)
            end = max(window.to_x(message.x), x + 40), wall or to - sign * 0.36 * window.gap
            return _Arrow(message, [(x, y), end], "lost", emphasised)
        points = [(x, y), (window.to_x(message.target.x), to)]
        if (healed := message.healed) and (until := window.to_x(healed.x or 0)) > x:
            wall = find_wall(steps[healed.n - steps[0].n - 1].state)
            points[1:1] = [(min(stub, until), wall), (until, wall)] if wall else []
        return _Arrow(message, points, "delivered", emphasised)

    def _draw_arrow(self, arrow: _Arrow) -> None:
        message, points, fate, emphasised = arrow
        colour, layer = message.hue or "message", self._layers[emphasised]
        faded = not emphasised and fate != "in flight"  # it is still part of the present
        start, tip = complex(*points[-2]), complex(*points[-1])
        unit = (tip - start) / max(abs(tip - start), 1)
        tip -= unit * 8 if fate == "delivered" else 0
        base = tip if fate == "lost" else tip - unit * 16
        dashes, width = "9 8" if fate in UNDER_WAY else "", 3.5 if emphasised else 2
        path = trace_line(*points[:-1], (base.real, base.imag))
        layer.append(Shape(fate.replace(" ", "-"), path, colour, "", width, dashes, faded))
        if fate == "lost":
            layer.append(Shape("loss", trace_cross(*points[-1], 10), "bad", "", 5, "", faded))
        else:
            corners = tip, base + unit * 6j, base - unit * 6j
            head = trace_line(*((each.real, each.imag) for each in corners)) + "z"
            fill = "paper" if fate in UNDER_WAY else colour
            layer.append(Shape("head", head, colour, fill, 2, "", faded))
        if message.origin in ("forged", "edited"):
            x, y = points[0]
            diamond = trace_line((x - 13, y), (x, y - 13), (x + 13, y), (x, y + 13)) + "z"
            layer.append(Shape("forgery", diamond, "bad", "paper", 3, "", faded))
        if emphasised or fate != "delivered":
            self._scene.marks.extend(Box.around(p.real, p.imag, 9) for p in (tip, base))
        (self._scene.arrows if emphasised else self._scene.earlier).extend(pairwise(points))

    def _label_arrows(self, arrows: Sequence[_Arrow]) -> None:
        """Give one label to a broadcast, or to a batch of equal replies."""
        batches: dict[object, list[list[_Arrow]]] = defaultdict(list)
        labelled = (a for a in arrows if not (a.message.sketched and a.fate == "delivered"))
        for arrow in sorted(labelled, key=lambda arrow: arrow.points[-2][0]):
            alike = batches[arrow.message.label, arrow.fate, arrow.emphasised]
            if (
                not alike
                or arrow.points[-2][0] - alike[-1][0].points[-2][0] > STUB * self._window.zoom
            ):
                alike.append([])
            alike[-1].append(arrow)
        for batch in (batch for alike in batches.values() for batch in alike):
            message, _, fate, emphasised = batch[0]
            rows = [*message.label]
            if fate != "delivered":
                cited = f"step {message.end} " if message.end in self._page.beat.cited else ""
                rows.append(line((cited, "now"), (fate, "bad" if fate == "lost" else "dim")))
            segments = [(arrow.points[-2], arrow.points[-1]) for arrow in batch]
            spots = [
                Spot(
                    abs(t - 0.5) * 6 + 4 * abs(across),
                    ax + (bx - ax) * t,
                    ay + (by - ay) * t,
                    across,
                )
                for (ax, ay), (bx, by) in segments[:6]
                for t in (n / 12 for n in range(2, 12))
                for across in (0, 0.85, -0.85)
            ]
            tampered = message.origin or message.source.mode == "traitor"
            priority, least = 1 if tampered else 4, 2 if message.origin else 1
            label = Label((message, fate), rows, spots, emphasised, priority, least, segments)
            colour = message.hue or "message"
            self._labels.append(label._replace(border=colour, content=len(message.label)))
