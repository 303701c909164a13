"""Gives the events of some steps their horizontal positions, from 0 on.

Events are placed as far left as their causes and their captions allow, so that concurrent ones line
up and a delayed message gets a long arrow. Inputs, outputs and faults also keep their order in real
time, on which linearizability depends.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from math import ceil, copysign
from typing import NamedTuple

from playground.protocol import Pid
from playground.teaching.slides.diagram.captions import Caption, list_moments
from playground.teaching.slides.diagram.record import FAULTS, Event, Message, Step
from playground.teaching.slides.diagram.wording import ROW_HEIGHT

SLANT = 110
"""The least width of an arrow. Like the next five distances, it shrinks with the `scale`."""

STUB = 150
"""The least width of a message in flight."""

ARROW_PITCH = 26
"""The least width of a figure for each of its arrows."""

EVENT_GAP = 24
"""The least distance between events on a lifeline."""

ORDER_GAP = 52
"""The least distance between events whose order must show."""

LAG = 70
"""How far an event may lie before an earlier one that is concurrent with it."""

LOSS_GAP = 0.36
"""How far before its receiver a lost message ends, as a share of the gap between lifelines."""

BREAK_WIDTH = 60
"""The width of the mark that stands for omitted steps."""

TIGHT_GAP = 72
"""Lifelines that are closer have no room for a caption between them, so it lies on its own."""

OVERHANG = 0.3
"""The share of a caption that may reach beyond each end of its arrows, in a compressed figure."""

MAX_STAGGERED_LANES = 5
"""With more lifelines, arrows that avoid each other's ends would spread a broadcast too far."""

LOSS_LABEL_WIDTH = 50

BEFORE = -30
"""Where an event of an earlier step is taken to be."""


class Break(NamedTuple):
    """A stretch of omitted steps, all of whose events lie at `x`."""

    x: float
    steps: list[Step]


class Positions:
    """Where the events of some steps go, with room for `captions`. Only the `shown` take any.

    events   the position of each; those of omitted steps lie at their break
    moments  that of each step that has a vertical line
    tips     where each message ends that is lost or still in flight
    extents  how much room is used after each step
    """

    def __init__(
        self,
        steps: Sequence[Step],
        lanes: Mapping[Pid, int],
        gap: int,
        captions: Iterable[Caption] = (),
        scale: float = 1,
        shown: Collection[int] | None = None,
    ) -> None:
        self.events: dict[Event, float] = {}
        self.moments: dict[Step, float] = {}
        self.tips: dict[Message, float] = {}
        self.breaks: list[Break] = []
        self.extents: list[float] = []
        self._lanes = lanes
        self._gap = gap
        self._scale = scale
        self._last = steps[-1].n
        self._captions = {(c.place, subject): c for c in captions for subject in c.subjects}
        self._reach = 0.0  # the rightmost event
        self._extent = 0.0  # the same, with captions and messages in flight
        self._floor = EVENT_GAP * scale  # no new event lies before it
        self._ink = 0.0  # how far the arrows would reach side by side
        self._ends: dict[tuple[str, int], float] = defaultdict(float)  # on and beside lifelines
        self._orders: dict[str, float] = defaultdict(float)  # the last input, output and moment
        self._reserved: dict[Caption, float] = {}
        self._overhang = OVERHANG if scale < 0.5 else 0
        self._place_steps(steps, shown)

    @property
    def width(self) -> float:
        return self.extents[-1] + EVENT_GAP

    def _place_steps(self, steps: Sequence[Step], shown: Collection[int] | None) -> None:
        moments = {*list_moments(steps)}
        previous = None
        for step in steps:
            if shown is None or step.n in shown:
                self._place(step, previous, step in moments)
            else:
                self._omit(step, is_first=previous is None or previous.n in shown)
            self.extents.append(max(self._extent, self._reach))
            previous = step

    def _omit(self, step: Step, is_first: bool) -> None:
        if is_first:
            self.breaks.append(Break(max(self._reach, self._extent) + BREAK_WIDTH, []))
        x, omitted = self.breaks[-1]
        omitted.append(step)
        self.events |= dict.fromkeys(step.events.values(), x)
        self.tips |= dict.fromkeys((*step.sent, *step.ended), x)
        self._reach = self._floor = self._ink = x + BREAK_WIDTH

    def _place(self, step: Step, previous: Step | None, is_moment: bool) -> None:
        events = step.events.values()
        is_late = any(message.late for message in step.ended)  # so it must not be drawn sooner
        is_new = is_late or (previous is not None and _begins_exchange(step, previous))
        self._floor = max(self._floor, self._reach + (EVENT_GAP if is_new else -LAG) * self._scale)
        for event in events:
            self.events[event] = self._find_position(event)
        if is_moment:
            self._place_moment(step)
        for event in events:
            self._occupy(event)
        for message in step.ended:
            if message.fate == "lost":
                self._place_loss(message, step)
        for message in step.sent:
            if message.end > self._last:
                least = self._find_start(message) + STUB * self._scale
                self.tips[message] = max(self._find_arrival(message), least)
                self._extent = max(self._extent, self.tips[message])

    def _place_moment(self, step: Step) -> None:
        """Place a step that concerns all nodes, such as the end of a round, at one position."""
        half = self._measure("moment", step) / 2
        waited = STUB if step.action == "heal" and step.state.flights else 0
        limits = [self._reach + (ORDER_GAP + waited) * self._scale]
        limits += [self._orders["moment"] + half] if half else []
        x = max(*limits, *(self.events[event] for event in step.events.values()), 0)
        self.events |= dict.fromkeys(step.events.values(), x)
        self.moments[step] = self._reach = self._ink = x
        self._floor = x + ORDER_GAP * self._scale
        if self._scale > 1:  # there is room for outputs to the right of the line
            widths = (self._measure("below", event) for event in step.events.values())
            self._extent = max(self._extent, x + max(widths, default=0))
        if half:
            self._orders["moment"] = x + half + EVENT_GAP
            self._extent = max(self._extent, x + half)

    def _measure(self, place: str, subject: Event | Step) -> float:
        caption = self._captions.get((place, subject))  # type: ignore[arg-type]
        return caption.width if caption else 0

    def _list_sides(self, event: Event) -> list[tuple[tuple[str, int], float, float]]:
        """Return the strip that each caption of an event lies in, and its reach left and right."""
        lane = self._lanes.get(event.pid, -1)
        above = self._measure("above", event)
        below = self._measure("below", event)
        if self._gap < TIGHT_GAP:
            sides = [(("on", lane), above + EVENT_GAP, 0.0)] if above else []
            return sides + ([(("on", lane), 0.0, below + 2 * EVENT_GAP)] if below else [])
        is_shared = self._gap < 3 * ROW_HEIGHT  # with the captions below the previous lifeline
        upper = ("below", lane - 1) if is_shared else ("above", lane)
        strips = (upper, above), (("below", lane), below)
        return [(strip, width / 2 + 6, width / 2 + 6) for strip, width in strips if width]

    def _find_position(self, event: Event) -> float:
        on = self._ends["on", self._lanes.get(event.pid, -1)]
        limits = [self._floor, on, *map(self._find_arrival, event.received)]
        if not event.is_visible:
            return max(limits)
        event_gap = EVENT_GAP * self._scale
        if event.interrupts in self.events:
            return on + event_gap
        order_gap = ORDER_GAP * self._scale
        limits.append(on + event_gap * (2 if event.cause else 1))
        siblings = (m.target for each in event.received for m in each.source.sent)
        limits += [self.events.get(other, 0) for other in siblings if other and other.n < event.n]
        limits += [self._ends[strip] + left for strip, left, _ in self._list_sides(event)]
        if event.action in FAULTS:
            limits.append(self._reach + order_gap)
        if event.action and event.action != "fire":
            limits.append(self._orders["output"] + order_gap)
        if event.action == "ask":
            limits.append(self._orders["input"] + event_gap)
        if event.outputs:
            limits += [self._orders["input"] + order_gap, self._orders["output"]]
        x = max(limits)
        if len(self._lanes) > MAX_STAGGERED_LANES or self._overhang:
            return x
        return max((self._miss_copies(message, x) for message in event.received), default=x)

    def _find_start(self, message: Message) -> float:
        sent = self.events.get(message.source, BEFORE)
        return max(sent, self.moments.get(message.healed, sent)) if message.healed else sent

    def _find_arrival(self, message: Message) -> float:
        """Return where an arrow can end. The first with a caption reserves room for that."""
        sent = self._find_start(message)
        self._ink += ARROW_PITCH * self._scale
        limits = [sent + SLANT * self._scale, self._ink]
        if caption := self._captions.get(("arrows", message)):
            if caption not in self._reserved:
                self._reserved[caption] = self._reserve(message, sent, caption)
            limits += [self._reserved[caption], sent + (0.6 - self._overhang) * caption.width]
        return max(limits)

    def _reserve(self, message: Message, sent: float, caption: Caption) -> float:
        """Take room in the emptiest gap between lifelines that a message crosses."""
        top, bottom = sorted(self._lanes[pid] for pid in message.link)
        gaps_per_caption = ceil((len(caption.rows) * ROW_HEIGHT + 16) / self._gap)
        gaps = [("gap", n // gaps_per_caption) for n in range(top, max(bottom, top + 1))]
        gap = min(gaps, key=self._ends.__getitem__)
        overhang = self._overhang * caption.width
        self._ends[gap] = max(sent - overhang, self._ends[gap]) + 0.9 * caption.width + EVENT_GAP
        return self._ends[gap] - overhang

    def _place_loss(self, message: Message, step: Step) -> None:
        has_expired = message.n < step.n and step in self.moments
        x = self.moments[step] if has_expired else max(self._floor, self._find_arrival(message))
        x = x if has_expired else self._miss_copies(message, x, LOSS_GAP)
        self.tips[message] = x
        on = "on", self._lanes[message.envelope.dst]  # its next message must miss the cross
        self._ends[on] = max(self._ends[on], x - 2 * EVENT_GAP * self._scale)
        self._reach = max(self._reach, x)
        self._extent = max(self._extent, x + LOSS_LABEL_WIDTH)

    def _miss_copies(self, message: Message, x: float, shortfall: float = 0) -> float:
        """Move the end of an arrow from `x`, if it would seem to pass through a copy's arrival.

        It ends `shortfall` gaps before its receiver.
        """
        sent = self.events.get(message.source, BEFORE)
        src, dst = (self._lanes[pid] for pid in message.link)
        copies = (m.target for m in message.source.sent if m.target and m.end < message.end)
        arrivals = sorted((self.events[e], self._lanes[e.pid]) for e in copies if e in self.events)
        clearance = EVENT_GAP * self._scale
        for arrival, lane in arrivals:
            share = (lane - src) / (dst - src - copysign(shortfall, dst - src) or 1)
            if 0 < share < 1 and abs(sent + share * (x - sent) - arrival) < clearance:
                x = sent + (arrival + clearance - sent) / share
        return x

    def _occupy(self, event: Event) -> None:
        x = self.events[event]
        on = "on", self._lanes.get(event.pid, -1)
        self._ends[on] = max(self._ends[on], x)
        if not event.is_visible:
            return
        self._reach = max(self._reach, x)
        for strip, _, right in self._list_sides(event):
            self._ends[strip] = max(self._ends[strip], x + right)
            self._extent = max(self._extent, x + right)
        if event.action in FAULTS:
            self._floor = x + EVENT_GAP * self._scale
        if event.action == "ask":
            self._orders["input"] = max(self._orders["input"], x)
        if event.outputs:
            self._orders["output"] = max(self._orders["output"], x)


def _begins_exchange(step: Step, previous: Step) -> bool:
    """Check whether a step after a delivery is no delivery, or that of an overtaken message."""
    if previous.action != "deliver" or step.action != "deliver":
        return previous.action == "deliver"
    earlier = previous.ended[0]
    message = step.ended[0]
    return message.n < earlier.n and message.kind != earlier.kind
