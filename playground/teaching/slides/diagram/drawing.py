"""Draws the steps of a page, once they are laid out: emphasised, after a little of the past.

A page shows nothing of what comes later, so that it can pose a question. In particular, a message
in flight looks the same whatever will become of it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from math import dist
from typing import NamedTuple

from playground.session.state import State
from playground.teaching.slides.diagram.arrows import (
    Arrow,
    Weight,
    draw_arrow,
    list_spots_along,
    route,
)
from playground.teaching.slides.diagram.attempts import (
    label_attempts,
    list_attempts,
    shade_attempts,
)
from playground.teaching.slides.diagram.captions import Caption, Rank
from playground.teaching.slides.diagram.clearance import Clearer, join_crashes
from playground.teaching.slides.diagram.cuts import describe_cuts
from playground.teaching.slides.diagram.lifelines import (
    Window,
    draw_break,
    draw_lifelines,
    draw_partitions,
)
from playground.teaching.slides.diagram.placement import (
    Anchor,
    Box,
    Label,
    Surroundings,
    draw_label,
    place_labels,
)
from playground.teaching.slides.diagram.positions import TIGHT_GAP
from playground.teaching.slides.diagram.record import Event, Message, Step
from playground.teaching.slides.diagram.summary import Focus, count_kinds, list_messages
from playground.teaching.slides.diagram.traffic import Traffic
from playground.teaching.slides.diagram.wording import ROW_HEIGHT, wrap_cuts
from playground.teaching.slides.geometry import trace_box, trace_circle, trace_cross, trace_line
from playground.teaching.slides.slide import Element, Figure, Shape
from playground.text.english import format_count
from playground.text.styled_text import Line, line

MAX_THICK_ARROWS = 24
"""More arrows than this are thin, unless they are cited or forged."""

MAX_LOSS_LABELS = 3
"""With more lost messages that differ, their crosses speak for themselves."""

MIN_LOSS_DISTANCE = 80
"""Crosses that are closer share their word."""

UNNAMED_COST = 14
UNARRIVED_COST = 8
"""The label of equal messages belongs on one that the words name, and that has arrived."""

RING_RADIUS = 20
CRASH_RADIUS = 14
DOT_RADIUS = 7


class Scene(NamedTuple):
    """What a figure shows.

    run      all steps of the run
    steps    the figure's own, and `before` the state before them
    past     earlier steps, which show if the layout has room for them
    carried  earlier messages that show in any case
    traffic  its own messages
    has_band its own steps are new, and shaded if there is a past
    """

    run: Sequence[Step]
    steps: Sequence[Step]
    before: State
    past: Sequence[Step]
    carried: Sequence[Message]
    traffic: Traffic
    rings: Mapping[Event, Sequence[Line]]
    focus: Focus
    has_band: bool


class Drawing:
    """A scene in its window."""

    def __init__(self, scene: Scene, window: Window) -> None:
        self._scene = scene
        self._window = window
        self._layout = layout = window.layout
        self._first = scene.steps[0].n
        self._omitted = {step.n for each in layout.breaks for step in each.steps}
        self._past = scene.past if layout.shows_past else ()
        self._shown = [step for step in scene.steps if step.n not in self._omitted]
        rings = scene.rings.items()
        self._rings = {
            event: words for event, words in rings if event.n >= self._first or self._past
        }
        self._around = Surroundings(window.area, [], [], [], [], [*window.ys.values()])
        self._captioned = {subject for each in layout.captions for subject in each.subjects}
        events = self._list_events()
        join_crashes(events, window)
        Clearer(events, self._rings, [*self._route_arrows().values()], window).clear()
        self._attempts = list_attempts(scene.traffic.attempts, window)
        self._arrows = self._route_arrows()
        self._senders = {m.source for m, arrow in self._arrows.items() if arrow.weight != "faint"}
        self._tampered = {message.source for message in self._arrows if message.is_tampered}

    def finish(self) -> Figure:
        marks = [*self._draw_arrows()]
        marks += (shape for event in self._list_events() for shape in self._draw_event(event))
        elements: list[Element] = [*self._draw_background()]
        marks.sort(key=lambda shape: not shape.faded)
        elements += marks
        for each in self._layout.breaks:
            elements += draw_break(self._window, each.x)
        captions = sorted(self._layout.captions, key=_order_caption)
        labels = [*self._label_breaks(), *self._label_cuts()]
        labels += map(self._make_label, captions)
        labels += label_attempts(self._attempts, self._window.area)
        placed = place_labels([*labels, *self._label_losses()], self._around)
        for label, box in placed:
            elements += draw_label(label, box)
        found = {id(label) for label, _ in placed}
        dropped = sum(id(label) not in found for label in labels)
        emphasised = sum(arrow.weight != "faint" for arrow in self._arrows.values())
        return Figure(elements, [*self._list_remarks(dropped)], emphasised, dropped)

    def _list_remarks(self, dropped: int) -> Iterator[str]:
        captions = (each for each in self._layout.captions if each.place == "arrows")
        kinds = {m.kind for each in captions for m in each.subjects if isinstance(m, Message)}
        if unnamed := [m for m in list_messages(self._shown) if m.kind not in kinds]:
            yield f"without a label: {count_kinds(unnamed)}"
        if self._omitted:
            yield f"{format_count(len(self._omitted), 'event')} omitted"
        if dropped:
            yield f"no room for {format_count(dropped, 'label')}"

    def _draw_background(self) -> Iterator[Shape]:
        layout = self._layout
        left, top, right, bottom = self._window.area
        if layout.start > left and self._scene.has_band:
            band = trace_box(layout.start, top, layout.end - layout.start, bottom - top, 12)
            yield Shape("step", band, fill="step")
        yield from shade_attempts(self._attempts, self._window.area)
        for y in (y for pid, y in self._window.ys.items() if pid in self._scene.focus.marked):
            yield Shape("marked", trace_box(left, y - 18, right - left, 36, 12), fill="chip")
        steps = [*self._past, *self._scene.steps]
        run = self._scene.run
        before = run[max(steps[0].n - run[0].n - 1, 0)].state
        yield from draw_lifelines(self._window, before, steps)
        yield from draw_partitions(self._window, before, steps)
        for step, x in layout.moments.items():
            outline = trace_line((x, top + ROW_HEIGHT + 4), (x, bottom))
            yield Shape("moment", outline, "wire", "", 2, "4 7", faded=step.n < self._first)

    # ---- messages

    def _route_arrows(self) -> dict[Message, Arrow]:
        scene = self._scene
        state = scene.steps[-1].state
        own = dict.fromkeys(list_messages(self._shown))
        earlier = (m for step in self._past for m in step.ended if m.fate != "withdrawn")
        weights: dict[Message, Weight] = dict.fromkeys([*earlier, *scene.carried], "faint")
        routine = () if scene.focus.view == "row" else scene.traffic.routine
        busy = [message for message in own if message not in routine]
        salient = scene.traffic.salient if scene.traffic.is_outline else busy
        weights |= dict.fromkeys(own, "faint")
        weights |= dict.fromkeys(busy, "thin")
        if len(salient) <= MAX_THICK_ARROWS and not scene.focus.cited:
            weights |= dict.fromkeys(salient, "thick")
        for caption in self._layout.captions:
            for message in (m for m in caption.subjects if isinstance(m, Message) and m in weights):
                is_special = message.origin or message.late or message.end in scene.focus.cited
                if is_special and message in own:
                    weights[message] = "thick"
                elif weights[message] == "faint":
                    weights[message] = "thin"
        return {
            message: route(message, self._window, scene.run, state)._replace(weight=weight)
            for message, weight in weights.items()
        }

    def _draw_arrows(self) -> Iterator[Shape]:
        around = self._around
        for arrow in self._arrows.values():
            yield from draw_arrow(arrow)
            around.strokes.extend(arrow.list_strokes())
            if arrow.weight == "faint":
                continue
            tip, base = arrow.find_head()
            middle = (tip + base) / 2
            obstacles = around.marks if arrow.fate == "lost" else around.heads
            obstacles.append(Box.around(middle.real, middle.imag, 11))

    def _label_losses(self) -> list[Label]:
        """Return a word for each loss of equal messages."""
        labels: dict[object, Label] = {}
        crosses: list[tuple[float, float]] = []
        for message, arrow in self._arrows.items():
            if arrow.fate == "lost" and arrow.weight != "faint" and message.end >= self._first:
                x, y = arrow.points[-1]
                spots = [Anchor(0, x + 16, y, 1), Anchor(3, x - 16, y, -1)]
                spots += [Anchor(2, x, y + 14 * down, 0, down) for down in (1, -1)]
                if not any(dist((x, y), other) < MIN_LOSS_DISTANCE for other in crosses):
                    label = Label([line(("lost", "bad"))], spots)
                    labels.setdefault((message.kind, message.parts), label)
                crosses.append((x, y))
        return [*labels.values()] if len(labels) <= MAX_LOSS_LABELS else []

    # ---- events

    def _list_events(self) -> list[Event]:
        steps = [*self._past, *self._shown]
        events = [event for step in steps for event in step.events.values()]
        ended = (m for step in self._past for m in step.ended if m.fate != "withdrawn")
        events += (message.source for message in (*self._scene.carried, *ended))
        return [e for e in dict.fromkeys(events) if e in self._rings or self._has_dot(e)]

    def _has_dot(self, event: Event) -> bool:
        """Check whether an event does more than follow the time or the round."""
        acts = event.action or event.received or event.sent or event.outputs
        return bool(acts) or event in self._captioned

    def _draw_event(self, event: Event) -> Iterator[Shape]:
        x = self._window.locate(event)
        y = self._window.ys[event.pid]
        hue = event.hue or "ink"
        faded = event.n < self._first or self._is_routine(event)
        if event.action == "crash":
            yield Shape("crash", trace_cross(x, y, CRASH_RADIUS), "bad", width=8, faded=faded)
        elif event not in self._tampered:  # these have diamonds
            fill = "paper" if event.action == "fire" else hue
            radius = DOT_RADIUS if self._layout.scale > 0.6 else 4  # so that close dots stay apart
            yield Shape("event", trace_circle(x, y, radius), hue, fill, faded=faded)
        if event in self._rings:
            words = self._rings[event]
            yield Shape(
                "ring", trace_circle(x, y, RING_RADIUS), words[0][0][1] if words else "bad", width=5
            )
        radius = self._measure_mark(event)
        if radius > DOT_RADIUS + 3:
            self._around.marks.append(Box.around(x, y, radius))
        elif not faded or event in self._senders:
            self._around.dots.append(Box.around(x, y, radius))

    def _is_routine(self, event: Event) -> bool:
        """Check whether an event of an outline only sends and receives faint messages."""
        if not self._scene.traffic.is_outline or event in self._captioned or event.outputs:
            return False
        arrows = [self._arrows[m] for m in (*event.received, *event.sent) if m in self._arrows]
        is_quiet = bool(arrows) and all(arrow.weight == "faint" for arrow in arrows)
        return is_quiet and event.action in ("", "fire")

    def _measure_mark(self, event: Event) -> int:
        if event in self._rings:
            return RING_RADIUS + 3
        is_large = event.action == "crash" or event in self._tampered
        return (CRASH_RADIUS if is_large else DOT_RADIUS) + 3

    # ---- labels

    def _make_label(self, caption: Caption) -> Label:
        subject = caption.subjects[0]
        if isinstance(subject, Step):
            return Label(caption.rows, self._list_top_spots(self._layout.moments[subject]))
        if isinstance(subject, Event):
            return Label(caption.rows, self._list_spots_around(subject, caption), caption.least)
        arrows = [arrow for message, arrow in self._arrows.items() if message in caption.subjects]
        costs = [(_weigh_bearer(arrow, caption), arrow) for arrow in arrows]
        contents = {arrow.message.content for arrow in arrows}
        return Label(caption.rows, list_spots_along(costs), caption.least, contents, subject.colour)

    def _label_breaks(self) -> Iterator[Label]:
        for x, omitted in self._layout.breaks:
            count = len(omitted) or self._scene.before.step  # the one at the start has no steps
            words = f"{format_count(count, 'event')} omitted"
            yield Label([line((words, "dim"))], self._list_top_spots(x))

    def _label_cuts(self) -> Iterator[Label]:
        """State the cuts that no zigzag shows: at the start, and if omitted steps change them."""
        starts = [(self._layout.start, self._scene.before)]
        for x, omitted in self._layout.breaks:
            if any(step.action in ("cut", "heal") for step in omitted):
                starts.append((x, omitted[-1].state))
        for x, state in starts:
            if cuts := describe_cuts(state.world, [*self._window.ys]):
                top, bottom = self._window.area.top, self._window.area.bottom
                spots = [Anchor(0, self._window.area.left, top, 1, 1)] if x == starts[0][0] else []
                spots += [Anchor(1, x, bottom, across, -1) for across in (1, 0, -1)]
                yield Label([wrap_cuts(cuts)], [*spots, *self._list_top_spots(x)])

    def _list_top_spots(self, x: float) -> list[Anchor]:
        top, bottom = self._window.area.top, self._window.area.bottom
        sides = 0, 0.5, -0.5, 0.95, -0.95
        spots = [Anchor(2 + abs(across), x, top, across, 1) for across in sides]
        return spots + [Anchor(9 + abs(across), x, bottom, across, -1) for across in sides]

    def _is_last(self, event: Event) -> bool:
        later = (step.events.get(event.pid) for step in self._shown if step.n > event.n)
        return not any(each and self._has_dot(each) for each in later)

    def _list_spots_around(self, event: Event, caption: Caption) -> list[Anchor]:
        """Return the spots around an event, except where a label would seem to be a neighbour's."""
        ys = self._window.ys
        gap = self._window.gap
        x = self._window.locate(event)
        y = ys[event.pid]
        side = -1 if caption.place == "above" else 1
        near = self._measure_mark(event) + 2
        beside = 0 if gap < TIGHT_GAP else 9
        spots = [Anchor(beside + (s != side), x + s * (near + 3), y, s) for s in (1, -1)]
        # An output begins with an arrow, which should start at its own dot and at no earlier one.
        # A note on a crash in mid-step leaves the other side to the event that is interrupted.
        is_rightward = (event.outputs and self._is_last(event)) or event.interrupts
        best = 0.95 if caption.place == "below" and is_rightward else 0
        half_height = len(caption.rows) * ROW_HEIGHT / 2
        for down, outermost in ((-1, min(ys.values())), (1, max(ys.values()))):
            for away in (near, near + 14):
                if y == outermost or away + half_height < 0.6 * gap:
                    cost = (0 if down == side else 5) + (away - near) / 4
                    spots += [
                        Anchor(cost + 4 * abs(across - best), x, y + down * away, across, down)
                        for across in (0, 0.5, -0.5, 0.95, -0.95, 1.1, -1.1, 1.3, -1.3)
                    ]
        return spots


def _weigh_bearer(arrow: Arrow, caption: Caption) -> float:
    """Return what it costs to put the caption of equal messages on this one."""
    cost = 0 if arrow.fate == "delivered" else UNARRIVED_COST
    return cost if arrow.message in caption.favoured else cost + UNNAMED_COST


def _order_caption(caption: Caption) -> tuple[bool, int, Rank]:
    """Of the captions that are needed, place those first that have the fewest spots."""
    places = "moment", "above", "below", "arrows"
    return caption.rank > Rank.STORY, places.index(caption.place), caption.rank
