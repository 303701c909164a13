"""Draws a page of a diagram: its own events emphasised, after as much of the past as fits.

A page shows nothing of what comes later, so that it can pose a question. In particular, a message
in flight looks the same whatever will become of it.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from math import inf
from typing import NamedTuple

from playground.protocol import Pid
from playground.teaching.slides.diagram import cards
from playground.teaching.slides.diagram.arrows import (
    UNDER_WAY,
    Arrow,
    draw_arrow,
    label_arrows,
    route,
)
from playground.teaching.slides.diagram.layout import (
    MAX_ARROWS,
    PAGE_WIDTH,
    STUB,
    Layout,
    Page,
    name_moment,
)
from playground.teaching.slides.diagram.lifelines import (
    Window,
    draw_lifelines,
    draw_partitions,
    number_sides,
)
from playground.teaching.slides.diagram.placement import (
    Anchor,
    Box,
    Label,
    Placer,
    Surroundings,
    draw_label,
    is_in_the_way,
)
from playground.teaching.slides.diagram.record import Step
from playground.teaching.slides.diagram.summary import Beat, count_kinds, list_words
from playground.teaching.slides.diagram.wording import Wording
from playground.teaching.slides.geometry import trace_box, trace_circle, trace_cross, trace_line
from playground.teaching.slides.slide import MARGIN, WIDTH, Element, Figure, Shape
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


class Focus(NamedTuple):
    """How a page is shown.

    alone      without the past, as one row of a single figure
    in_flight  emphasising the messages in flight that the text mentions, as a question needs
    judged     the last step at which a violation is marked, if not all are
    decisive   a step to ring as the decisive one
    """

    alone: bool = False
    in_flight: bool = False
    judged: float = inf
    decisive: int | None = None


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
        gap = min(MAX_GAP, (bottom - top - 154) // max(count - 1, 1))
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
    cuts = (number_sides(step.state.world) for step in steps if step.action == "cut")
    side = next((sides for sides in cuts if any(sides.values())), {})
    shown = [pid for pid in pids if pid in used or len(pids) <= 9] or pids
    return sorted(shown, key=lambda pid: side.get(pid, 0))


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
        area = window.area._replace(left=window.area.left - 8)
        self._scene = Surroundings(area, [], [], [], [*window.ys.values()])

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
            self._add_arrow(arrow)
        moments = {step.n for step in self._steps if step.x is not None}  # lines have their numbers
        self._labels += label_arrows(arrows, STUB * window.zoom, page.beat.cited - moments)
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

    def _describe_network(self, arrows: Sequence[Arrow]) -> Iterator[str]:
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
            spots = [Anchor(abs(across), x, top, across, 1) for across in (0, 0.8, -0.8)]
            number = f"event {step.n} " if step.n in self._page.beat.cited else ""
            name = line((number, "now"), *name_moment(step))
            self._labels.append(Label(step, [name], spots, step.n >= self._first, 1))

    def _draw_events(self, step: Step) -> None:
        emphasised, window = step.n >= self._first, self._window
        events = [
            e for e in step.events.values() if e.shown and window.to_x(e.x) > window.area.left
        ]
        rings = [line(("decisive", "now"))] if step.n == self._focus.decisive else []
        if step.violates and step.n <= self._focus.judged:
            rings.append(line(("✗ violation", "bad")))
        blamed = list_words(" ".join(why for _, why in step.record.broken) if step.record else "")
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
                ring = Shape("ring", trace_circle(x, y, 19), rings[0][0][1], width=5)
                self._layers[True].append(ring)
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

    def _list_spots(self, x: float, y: float, near: int, side: int) -> list[Anchor]:
        """Return the spots around an event, the cheapest on `side`: above if -1, and below if 1."""
        return [
            Anchor(
                5 * abs(across) + (across < 0) + (4 if down != side else 0) + away / 4,
                x,
                y + down * away,
                across,
                down,
            )
            for down in (1, -1)
            for away in ((near, near + 12, near + 24) if self._window.gap > 100 else (near,))
            for across in (0, -0.5, 0.5, -0.95, 0.95, -1.2, 1.2)
        ]

    # ---- messages

    def _list_arrows(self) -> Iterator[Arrow]:
        now, left = self._state.step, self._window.area.left
        since = self._first if self._focus.alone else 0
        messages = dict.fromkeys(m for step in self._steps for m in (*step.ended, *step.sent))
        words = self._page.beat.words if self._focus.in_flight else frozenset()
        flying = (m for m in messages if m.n < self._first and m.end > now)
        asked = {m for m in flying if words & {m.kind, m.kind.lower(), "flight", "way"}}
        asked = asked if len(asked) + self._page.arrows <= MAX_ARROWS else set()
        for message in messages:
            ended = message.end <= now
            if message.is_shown(ended) or (ended and message.sketched):
                new = (message.end if ended else message.n) >= self._first
                new &= message.is_shown(ended)
                arrow = route(message, self._window, self._diagram.steps, self._state, since)
                sent = self._window.to_x(message.source.x)
                if new or (arrow.points[-1][0] > left + 70 and (ended or sent > left)):
                    yield arrow._replace(emphasised=new or message in asked)

    def _add_arrow(self, arrow: Arrow) -> None:
        self._layers[arrow.emphasised] += draw_arrow(arrow)
        if arrow.emphasised or arrow.fate != "delivered":
            self._scene.marks.extend(Box.around(p.real, p.imag, 9) for p in arrow.find_head())
        obstacles = self._scene.arrows if arrow.emphasised else self._scene.earlier
        obstacles += pairwise(arrow.points)
