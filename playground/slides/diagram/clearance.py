"""Moves events a little, so that no arrow seems to touch an event that it only passes.

Each such touch is resolved once, greedily: by moving the passed event, and if that fails, the
arrow's end. An event is shifted only if that leaves fewer touches at that event and its arrows.

An event stays between its neighbours on its lifeline, after its causes and before its effects.
Inputs, outputs and faults keep their order, and nothing crosses a vertical line.
"""

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from math import copysign, hypot

from playground.slides.diagram.arrows import Arrow
from playground.slides.diagram.events import NodeEvent
from playground.slides.diagram.lifelines import Window
from playground.slides.diagram.placement import Point

CLEARANCE = 17
RING_CLEARANCE = 30
"""The least distance from a dot's centre to a passing arrow: its radius, and a visible gap."""

MIN_DISTANCE = 16
"""How close an event may come to one that it must not pass. Their dots then nearly touch."""

SHIFTS = [sign * size for size in range(10, 140, 10) for sign in (1, -1)]
"""The shifts that are tried, the smallest first."""

MAX_ARROWS = 40
"""Among more arrows, a shift would only trade one near miss for another."""

MID_STEP_GAP = 30
"""The distance from an event to the crash that interrupts it. The cross then touches the dot."""

TIE_BREAK = 0.1
"""Of two events that line up, the later counts as so far right, and may move only that way."""


def join_crashes(events: Sequence[NodeEvent], window: Window) -> None:
    """Move each crash in mid-step next to the event that it interrupts."""
    xs = window.layout.events
    for event in events:
        if event.interrupts and event.interrupts in xs:
            xs[event] = min(xs[event], xs[event.interrupts] + MID_STEP_GAP)


class Clearer:
    """Moves the visible `events` of a window, given the `arrows` as they run now."""

    def __init__(
        self,
        events: Sequence[NodeEvent],
        ringed: Collection[NodeEvent],
        arrows: Sequence[Arrow],
        window: Window,
    ) -> None:
        self._events = events
        self._ringed = ringed
        self._arrows = [arrow for arrow in arrows if arrow.weight != "faint"]
        self._window = window
        self._xs = window.layout.events

    def clear(self) -> None:
        """Try to resolve each touch. This changes the positions in the window's layout."""
        if len(self._arrows) > MAX_ARROWS:
            return
        touches = [*self._list_touches(self._arrows, self._events)]
        for arrow, passed in touches:
            for event in (passed, arrow.message.target):
                still_touches = any(self._list_touches([arrow], [passed]))
                if still_touches and event and event in self._events:
                    self._move(event)

    def _trace(self, arrow: Arrow) -> list[Point]:
        """Return the corners of an arrow, with its ends where its events are now."""
        message = arrow.message
        points = [*arrow.points]
        points[0] = self._window.locate(message.source), points[0][1]
        if message.target and arrow.outcome == "delivered":
            points[-1] = self._window.locate(message.target), points[-1][1]
        return points

    def _list_touches(
        self, arrows: Sequence[Arrow], events: Sequence[NodeEvent]
    ) -> Iterator[tuple[Arrow, NodeEvent]]:
        """Yield each arrow with each of the events that it passes too closely."""
        for arrow in arrows:
            for (ax, ay), (bx, by) in pairwise(self._trace(arrow)):
                for event in events:
                    y = self._window.ys[event.pid]
                    crosses_lifeline = min(ay, by) < y < max(ay, by)
                    if not crosses_lifeline:
                        continue
                    # The cross product is the distance from the line, times the segment's length.
                    cross = (self._xs[event] - ax) * (by - ay) - (y - ay) * (bx - ax)
                    least = RING_CLEARANCE if event in self._ringed else CLEARANCE
                    if abs(cross) < least * hypot(bx - ax, by - ay):
                        yield arrow, event

    def _move(self, event: NodeEvent) -> None:
        """Give an event the nearest position at which it and its arrows touch the least."""
        start = self._xs[event]
        own = [a for a in self._arrows if event in (a.message.source, a.message.target)]
        left, right = self._find_range(event)

        def count_touches(x: float) -> int:
            self._xs[event] = x
            passing = self._list_touches(self._arrows, [event])
            return len([*passing, *self._list_touches(own, self._events)])

        allowed = [start + shift for shift in SHIFTS if left <= start + shift <= right]
        # Of equally good positions `min` takes the first, which is the nearest.
        self._xs[event] = min([start, *allowed], key=count_touches)

    def _find_range(self, event: NodeEvent) -> tuple[float, float]:
        """Return how far an event can move. One on a vertical line cannot."""
        x = self._xs[event]
        barriers = [*self._list_barriers(event)]
        left = max((each + MIN_DISTANCE for each in barriers if each <= x), default=x)
        right = min((each - MIN_DISTANCE for each in barriers if each >= x), default=x)
        return left, right

    def _list_barriers(self, event: NodeEvent) -> Iterator[float]:
        """Yield the positions that an event must not pass, on either side of it."""
        layout = self._window.layout
        yield from (layout.start, layout.end, self._window.area.left, *layout.global_steps.values())
        yield from (each.x for each in layout.breaks)
        for other in self._events:
            if _are_ordered(event, other):
                yield self._xs[other] + copysign(TIE_BREAK, other.n - event.n)
        yield from (self._window.locate(message.source) for message in event.received)
        yield from (self._xs[m.target] for m in event.sent if m.target and m.target in self._xs)
        # A tip is the end of an arrow whose message is lost or still in flight.
        yield from (tip for message, tip in layout.tips.items() if message.source is event)


def _are_ordered(event: NodeEvent, other: NodeEvent) -> bool:
    """Check whether the order of two events has a meaning, although no message links them."""
    if event is other:
        return False
    # An event has a `verb` unless a message or a step of all nodes has set it off.
    are_external = all(each.verb or each.outputs for each in (event, other))
    has_turning_point = any(each.is_turning_point for each in (event, other))
    return event.pid == other.pid or are_external or has_turning_point
