"""Draws a space-time diagram that has been laid out: its own steps, after a few faint earlier ones.

A page shows nothing of what comes later, so that it can pose a question. In particular, a message
in flight looks the same whatever will become of it.

Arrows and events are drawn first, and note in the `Surroundings` what they cover. The labels then
avoid that. An arrow's weight shows how much it matters: it is faint if it is earlier or routine and
has no caption, thick if the slide is about it, and otherwise thin. A break stands for omitted
steps.

A `NodeEvent` is what happens at one node in step `n`. A `Transfer` is sent by its `source` event,
and arrives or is lost in step number `end`. A `Caption` is a text that the layout has chosen for
its `subjects`: a global step, an event, or equal messages. It becomes a `Placeable` here, with the
spots where it may stand. `traffic.py` defines routine and salient messages, outlines and attempts.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from math import dist
from typing import NamedTuple

from playground.session.state import State
from playground.session.verbs import PARTITION_VERBS, StepVerb
from playground.slides.diagram.arrows import (
    Arrow,
    Weight,
    draw_arrow,
    route,
)
from playground.slides.diagram.attempts import (
    label_attempts,
    list_attempts,
    shade_attempts,
)
from playground.slides.diagram.captions import Caption, Rank
from playground.slides.diagram.clearance import Clearer, join_crashes
from playground.slides.diagram.cuts import describe_cuts
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.diagram.lifelines import (
    Window,
    draw_break,
    draw_lifelines,
    draw_partitions,
)
from playground.slides.diagram.outputs import label_output
from playground.slides.diagram.placement import (
    MARK_MARGIN,
    Box,
    Placeable,
    Point,
    Surroundings,
    draw_label,
    place_labels,
)
from playground.slides.diagram.rings import Ring
from playground.slides.diagram.spots import (
    list_cut_spots,
    list_global_spots,
    list_loss_spots,
    list_spots_along,
    list_spots_around,
)
from playground.slides.diagram.summary import Focus, count_kinds, list_ended, list_messages
from playground.slides.diagram.traffic import SlideTraffic
from playground.slides.diagram.wording import ROW_HEIGHT, wrap_cuts
from playground.slides.geometry import trace_box, trace_circle, trace_cross, trace_line
from playground.slides.slide import Element, Figure, Shape
from playground.text.english import format_count
from playground.text.styled_text import line

MAX_THICK_ARROWS = 24
"""More salient arrows than this are thin, except captioned ones for which `_is_special` holds."""

MAX_LOSS_LABELS = 3
"""With more lost messages that differ, their crosses speak for themselves."""

MIN_LOSS_DISTANCE = 80
"""Crosses that are closer share their word."""

RING_RADIUS = 20
CRASH_RADIUS = 14
DOT_RADIUS = 7
HEAD_RADIUS = 11

SMALL_DOT_RADIUS = 4
SMALL_DOT_SCALE = 0.6
"""Up to this scale, dots are small, so that close ones stay apart."""

HIGHLIGHT_HEIGHT = 36
"""The band behind a highlighted lifeline."""


class DiagramScene(NamedTuple):
    """What a figure shows.

    run      all steps of the run
    steps    the figure's own, and `before` the state before them
    past     earlier steps, which show if the layout has room for them
    carried  earlier messages that show in any case
    traffic  its own messages, and which of them are routine
    rings    the events that get a ring: those of a violation, and a decisive one
    focus    whether it is a step or an overview, and what it highlights
    has_band its own steps are new, and shaded if there is a past
    """

    run: Sequence[RunStep]
    steps: Sequence[RunStep]
    before: State
    past: Sequence[RunStep]
    carried: Sequence[Transfer]
    traffic: SlideTraffic
    rings: Mapping[NodeEvent, Ring]
    focus: Focus
    has_band: bool


class SceneRenderer:
    """Draws a scene, at the positions that its `window` has for lifelines and events.

    The constructor moves some events in the window's layout, and then fixes the arrows. Call
    `finish` once, since drawing adds to `_around`.

    _first      the number of the figure's first own step; anything earlier is the past
    _omitted    the numbers of the own steps that breaks replace; `_shown` are the other own steps
    _around     what has been drawn so far, as obstacles for labels
    _captioned  the subjects of all captions
    """

    def __init__(self, scene: DiagramScene, window: Window) -> None:
        self._scene = scene
        self._window = window
        self._layout = layout = window.layout
        self._first = scene.steps[0].n
        self._omitted = {step.n for each in layout.breaks for step in each.steps}
        self._past = scene.past if layout.shows_past else ()
        self._shown = [step for step in scene.steps if step.n not in self._omitted]
        self._rings = {
            event: ring
            for event, ring in scene.rings.items()
            if event.n >= self._first or self._past
        }
        self._around = Surroundings(
            window.area, marks=[], dots=[], heads=[], strokes=[], lifelines=[*window.ys.values()]
        )
        self._captioned = {subject for each in layout.captions for subject in each.subjects}
        self._events = self._list_events()
        self._settle_events()
        self._attempts = list_attempts(scene.traffic.attempts, window)
        self._arrows = self._route_arrows()

    def _settle_events(self) -> None:
        """Make the last small shifts of events, for which the arrows are routed on trial."""
        join_crashes(self._events, self._window)
        Clearer(self._events, self._rings, [*self._route_arrows().values()], self._window).clear()

    @cached_property
    def _emphasised(self) -> list[Transfer]:
        return [message for message, arrow in self._arrows.items() if arrow.weight != "faint"]

    @cached_property
    def _emphasised_senders(self) -> set[NodeEvent]:
        return {message.source for message in self._emphasised}

    @cached_property
    def _tampered(self) -> set[NodeEvent]:
        """The events at which an arrow has a diamond, which replaces their dot."""
        return {message.source for message in self._arrows if message.is_tampered}

    def finish(self) -> Figure:
        """Return the figure. Arrows and events lie on the background, and labels on top.

        The word "lost" is optional, so it does not count as dropped if it finds no room.
        """
        marks = [*self._draw_arrows()]
        marks += (shape for event in self._events for shape in self._draw_event(event))
        marks.sort(key=lambda shape: not shape.faded)  # the faded ones lie behind the others
        elements: list[Element] = [*self._draw_background(), *marks]
        for each in self._layout.breaks:
            elements += draw_break(self._window, each.x)
        needed = self._list_labels()
        placed = place_labels([*needed, *self._label_losses()], self._around)
        for label, box in placed:
            elements += draw_label(label, box)
        placed_ids = {id(label) for label, _ in placed}
        dropped = sum(1 for label in needed if id(label) not in placed_ids)
        return Figure(elements, [*self._list_remarks(dropped)], len(self._emphasised), dropped)

    def _list_remarks(self, dropped: int) -> Iterator[str]:
        """Yield what the figure leaves out, such as `dropped` labels, for the speaker notes."""
        captions = (each for each in self._layout.captions if each.place == "arrows")
        kinds = {m.kind for each in captions for m in each.subjects if isinstance(m, Transfer)}
        if unnamed := [m for m in list_messages(self._shown) if m.kind not in kinds]:
            yield f"without a label: {count_kinds(unnamed)}"
        if self._omitted:
            yield f"{format_count(len(self._omitted), 'event')} omitted"
        if dropped:
            yield f"no room for {format_count(dropped, 'label')}"

    def _draw_background(self) -> Iterator[Shape]:
        yield from self._draw_highlights()
        steps = [*self._past, *self._scene.steps]
        run = self._scene.run
        # Lifelines begin in the state before the first step that is drawn. `run[0]` is the start of
        # the run, which has no state before it.
        first_index = steps[0].n - run[0].n
        before = run[max(first_index - 1, 0)].state
        yield from draw_lifelines(self._window, before, steps)
        yield from draw_partitions(self._window, before, steps)
        yield from self._draw_global_steps()

    def _draw_highlights(self) -> Iterator[Shape]:
        """Shade the figure's own steps, every other attempt, and the marked lifelines."""
        layout = self._layout
        left, top, right, bottom = self._window.area
        if layout.start > left and self._scene.has_band:
            band = trace_box(layout.start, top, layout.end - layout.start, bottom - top, radius=12)
            yield Shape("step", band, fill="step")
        yield from shade_attempts(self._attempts, self._window.area)
        for pid, y in self._window.ys.items():
            if pid in self._scene.focus.marked:
                band_top = y - HIGHLIGHT_HEIGHT / 2
                band = trace_box(left, band_top, right - left, HIGHLIGHT_HEIGHT, radius=12)
                yield Shape("marked", band, fill="chip")

    def _draw_global_steps(self) -> Iterator[Shape]:
        """Draw a vertical line for each step that concerns all nodes, below its label's row."""
        area = self._window.area
        for step, x in self._layout.global_steps.items():
            outline = trace_line((x, area.top + ROW_HEIGHT + 4), (x, area.bottom))
            faded = step.n < self._first
            yield Shape("moment", outline, "wire", width=2, dashes="4 7", faded=faded)

    # ---- messages

    def _route_arrows(self) -> dict[Transfer, Arrow]:
        scene = self._scene
        now = scene.steps[-1].state
        return {
            message: route(message, self._window, scene.run, now)._replace(weight=weight)
            for message, weight in self._weigh_messages().items()
        }

    def _weigh_messages(self) -> dict[Transfer, Weight]:
        """Return the messages to draw, in that order. Each rule overrides those before it."""
        scene = self._scene
        own = list_messages(self._shown)
        # A "row" is a part of a figure that labels everything, so none of its messages is routine.
        routine = () if scene.focus.view == "row" else scene.traffic.routine
        non_routine = [message for message in own if message not in routine]
        salient = scene.traffic.salient if scene.traffic.is_outline else non_routine
        drawn = [*list_ended(self._past), *scene.carried, *own]
        weights: dict[Transfer, Weight] = dict.fromkeys(drawn, "faint")
        weights |= dict.fromkeys(non_routine, "thin")
        # If an explanation cites steps, only the special messages below are to stand out.
        if len(salient) <= MAX_THICK_ARROWS and not scene.focus.cited:
            weights |= dict.fromkeys(salient, "thick")
        # An arrow with a caption is never faint.
        for message in [each for each in weights if each in self._captioned]:
            if message in own and self._is_special(message):
                weights[message] = "thick"
            elif weights[message] == "faint":
                weights[message] = "thin"
        return weights

    def _is_special(self, message: Transfer) -> bool:
        """Check whether a message is forged, edited, copied or late, or ends in a cited step."""
        return bool(message.origin) or message.late or message.end in self._scene.focus.cited

    def _draw_arrows(self) -> Iterator[Shape]:
        """Draw the arrows, and note their lines, heads and crosses as obstacles for labels."""
        around = self._around
        for arrow in self._arrows.values():
            yield from draw_arrow(arrow)
            around.strokes.extend(arrow.list_strokes())
            if arrow.weight == "faint":
                continue
            tip, base = arrow.find_head()  # points as complex numbers, x + y * 1j
            middle = (tip + base) / 2
            # A label may cover an arrowhead if it must, but never the cross of a lost message.
            obstacles = around.marks if arrow.outcome == "lost" else around.heads
            obstacles.append(Box.around(middle.real, middle.imag, HEAD_RADIUS))

    def _label_losses(self) -> list[Placeable]:
        """Return one label "lost" for each group of equal lost messages, if there are few."""
        labels: dict[object, Placeable] = {}
        crosses: list[Point] = []
        for message in self._emphasised:
            arrow = self._arrows[message]
            if arrow.outcome != "lost" or message.end < self._first:
                continue
            cross = arrow.points[-1]
            if not any(dist(cross, other) < MIN_LOSS_DISTANCE for other in crosses):
                label = Placeable([line(("lost", "bad"))], list_loss_spots(cross))
                labels.setdefault((message.kind, message.parts), label)
            crosses.append(cross)
        return [*labels.values()] if len(labels) <= MAX_LOSS_LABELS else []

    # ---- events

    def _list_events(self) -> list[NodeEvent]:
        """Return the events that get a mark, including the senders of earlier messages."""
        steps = [*self._past, *self._shown]
        events = [event for step in steps for event in step.events.values()]
        events += (message.source for message in (*self._scene.carried, *list_ended(self._past)))
        return [e for e in dict.fromkeys(events) if e in self._rings or self._has_dot(e)]

    def _has_dot(self, event: NodeEvent) -> bool:
        """Check whether a node does more than follow the time or the round, or has a caption."""
        return event.acts or event in self._captioned

    def _draw_event(self, event: NodeEvent) -> Iterator[Shape]:
        """Draw an event's dot, cross or ring, and note it as an obstacle for labels."""
        x = self._window.locate(event)
        y = self._window.ys[event.pid]
        faded = event.n < self._first or self._is_routine(event)
        if event.verb is StepVerb.CRASH:
            yield Shape("crash", trace_cross(x, y, CRASH_RADIUS), "bad", width=8, faded=faded)
        elif event not in self._tampered:
            yield self._draw_dot(event, x, y, faded)
        if event in self._rings:
            yield Shape("ring", trace_circle(x, y, RING_RADIUS), self._rings[event].colour, width=5)
        radius = self._measure_mark(event)
        is_plain_dot = radius == DOT_RADIUS + MARK_MARGIN
        # Labels never cover a ring, a cross or a diamond. They avoid a dot if they can, unless it
        # is faded and sends only faint arrows.
        if not is_plain_dot:
            self._around.marks.append(Box.around(x, y, radius))
        elif not faded or event in self._emphasised_senders:
            self._around.dots.append(Box.around(x, y, radius))

    def _draw_dot(self, event: NodeEvent, x: float, y: float, faded: bool) -> Shape:
        """Draw an event as a dot, which is hollow for a timer."""
        hue = event.hue or "ink"
        fill = "paper" if event.verb is StepVerb.FIRE else hue
        radius = DOT_RADIUS if self._layout.scale > SMALL_DOT_SCALE else SMALL_DOT_RADIUS
        return Shape("event", trace_circle(x, y, radius), hue, fill, faded=faded)

    def _is_routine(self, event: NodeEvent) -> bool:
        """Check whether an event of an outline only sends and receives faint messages."""
        if not self._scene.traffic.is_outline or event in self._captioned or event.outputs:
            return False
        arrows = [self._arrows[m] for m in (*event.received, *event.sent) if m in self._arrows]
        is_quiet = bool(arrows) and all(arrow.weight == "faint" for arrow in arrows)
        return is_quiet and event.verb in (None, StepVerb.FIRE)

    def _measure_mark(self, event: NodeEvent) -> int:
        """Return the radius that labels keep clear around an event."""
        if event in self._rings:
            return RING_RADIUS + MARK_MARGIN
        is_large = event.verb is StepVerb.CRASH or event in self._tampered
        return (CRASH_RADIUS if is_large else DOT_RADIUS) + MARK_MARGIN

    # ---- labels

    def _list_labels(self) -> list[Placeable]:
        """Return the labels in the order in which they get their choice of a spot."""
        captions = sorted(self._layout.captions, key=self._order_caption)
        return [
            *self._label_breaks(),
            *self._label_cuts(),
            *map(self._make_label, captions),
            *label_attempts(self._attempts, self._window.area),
        ]

    def _make_label(self, caption: Caption) -> Placeable:
        """Return a label with spots at a global step's line, around an event, or along arrows."""
        subject = caption.subjects[0]
        if isinstance(subject, RunStep):
            x = self._layout.global_steps[subject]
            return Placeable(caption.rows, list_global_spots(x, self._window.area))
        if isinstance(subject, NodeEvent):
            return self._label_event(subject, caption)
        arrows = [arrow for message, arrow in self._arrows.items() if message in caption.subjects]
        contents = {arrow.message.content for arrow in arrows}
        spots = list_spots_along(arrows, caption)
        return Placeable(caption.rows, spots, caption.least, contents, subject.colour)

    def _label_breaks(self) -> Iterator[Placeable]:
        for x, omitted in self._layout.breaks:
            # A break without steps stands at the start, for the steps before the figure's own.
            count = len(omitted) or self._scene.before.step
            words = f"{format_count(count, 'event')} omitted"
            yield Placeable([line((words, "dim"))], list_global_spots(x, self._window.area))

    def _label_cuts(self) -> Iterator[Placeable]:
        """State the cuts that no zigzag shows: at the start, and if omitted steps change them."""
        starts = [(self._layout.start, self._scene.before)]
        for x, omitted in self._layout.breaks:
            if any(step.verb in PARTITION_VERBS for step in omitted):
                starts.append((x, omitted[-1].state))
        for x, state in starts:
            if cuts := describe_cuts(state.world, [*self._window.ys]):
                spots = list_cut_spots(x, self._window.area, is_at_start=x == self._layout.start)
                yield Placeable([wrap_cuts(cuts)], spots)

    def _label_event(self, event: NodeEvent, caption: Caption) -> Placeable:
        window = self._window
        radius = self._measure_mark(event)
        if caption.place == "output":
            return label_output(event, caption, radius, self._events, window)
        dot = window.locate(event), window.ys[event.pid]
        # A note on a crash in mid-step leaves the other side to the event that is interrupted.
        is_rightward = caption.place == "below" and event.interrupts is not None
        spots = list_spots_around(dot, radius, caption, window, is_rightward)
        return Placeable(caption.rows, spots, caption.least)

    def _order_caption(self, caption: Caption) -> tuple[bool, int, float]:
        """Sort needed captions before optional ones, and then those with few spots first.

        Outputs go from right to left, because a label can pass a later one but not an earlier tie.
        """
        fewest_spots_first = "output", "moment", "above", "below", "arrows"
        is_optional = caption.rank > Rank.STORY  # a lower rank is needed more
        subject = caption.subjects[0]
        order: float = caption.rank
        if caption.place == "output" and isinstance(subject, NodeEvent):
            order = -self._window.locate(subject)
        return is_optional, fewest_spots_first.index(caption.place), order
