"""Gives each event of a run one position, and divides the run into pages that fit on a slide.

Events are placed as far left as their causes and their labels allow, so that concurrent ones line
up and a delayed message gets a long arrow. Inputs, outputs and faults also keep their order in real
time, on which linearizability depends.

A beat may take a few pages. If it needs more, it is summarised: whole kinds of messages are only
sketched or, if they are many, left out, the least important first. Next, the timers and all but the
last change at each node are left out. As a last resort, pages in its middle are skipped.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from math import copysign
from typing import NamedTuple

from playground.protocol import Pid
from playground.teaching.slides.diagram.record import Event, Message, Step
from playground.teaching.slides.diagram.summary import (
    Beat,
    describe_omitted,
    rank_arrows,
    show_groups,
    thin_out,
)
from playground.teaching.slides.diagram.wording import SIZE, Wording
from playground.teaching.slides.prose import measure
from playground.text.english import format_count
from playground.text.styled_text import Line, line
from playground.values import text
from playground.views.partitions import partition_of

PAGE_WIDTH = 1130
"""The width of the events on a page, in pixels before any zoom."""

MAX_ARROWS, USUAL_ARROWS = 30, 22
"""The most arrows on a page, and the most on one that a dense beat is split into."""

MAX_SKETCHED = 80
"""The most arrows for each page of a beat that are sketched, that is, faint and without labels."""

ARROW_PITCH = 34
"""The least width of a page for each of its arrows."""

SLANT, SKETCHED_SLANT, STUB = 104, 34, 150
"""The least width of an arrow and of a sketched one, and that of a message in flight."""

LOSS_GAP = 0.36
"""How far before its receiver a lost message ends, as a share of the gap between lifelines."""

EVENT_GAP, ORDER_GAP, LAG = 22, 52, 70
"""The least distances on a lifeline and between events whose order must show, and how far an event
may lie before an earlier one that is concurrent with it."""


class Page(NamedTuple):
    """Steps by their indexes, and the stretch that their events take. With its long messages in
    flight, the page needs room as far as `end`, and its arrows come from as far as `begin`.
    """

    steps: range
    left: float
    right: float
    begin: float
    end: float
    arrows: int
    beat: Beat
    remarks: tuple[str, ...] = ()


@dataclass
class _Cursor:
    """The room that has been used.

    `ends` has the right edge of what is on each lifeline, above it, below it, and in the gap to the
    next. `orders` has that of the last input, output, and label of a step for all nodes. `ink`
    is how far the page's arrows would reach side by side.
    """

    reach: float = 0
    floor: float = 0
    ink: float = 0
    ends: dict[tuple[str, int], float] = field(default_factory=lambda: defaultdict(float))
    orders: dict[str, float] = field(default_factory=lambda: defaultdict(float))
    labelled: dict[tuple[Line, ...], float] = field(default_factory=dict)

    def open_page(self) -> _Cursor:
        ends, orders = defaultdict(float, self.ends), defaultdict(float, self.orders)
        floor = self.reach + 36
        return replace(self, floor=floor, ink=floor, ends=ends, orders=orders, labelled={})


def measure_label(rows: Iterable[Line]) -> float:
    return max((measure(row, SIZE) + 12 for row in rows), default=0)


def name_moment(step: Step) -> Line:
    """Return the label of a step that concerns all nodes, or () for any other step."""
    world, record = step.state.world, step.record
    if step.action == "tick":
        ticks = step.state.ticks  # the last tick of a protocol begins no round
        label = f"end of round {ticks - 1}" if ticks > 1 and not step.sent else f"round {ticks}"
        return line((label, "dim"))
    if step.action == "advance" and world.time:
        return line((f"time {text(round(world.time.now, 2))}", "dim"))
    if record and step.action in ("cut", "heal"):
        split = step.action == "cut" and partition_of(world).split and not record.src
        label = "partition" if split else record.command if record.src else step.action
        return line((label, "bad" if step.action == "cut" else "good"))
    return ()


class Layout:
    """The pages of each beat. Laying them out sets the positions and notes of the events."""

    def __init__(
        self, steps: Sequence[Step], lanes: Sequence[Pid], wording: Wording, beats: Iterable[Beat]
    ) -> None:
        self._steps, self._wording, self._cursor = steps, wording, _Cursor()
        self._lanes = {pid: n for n, pid in enumerate(lanes)}
        self.pages: list[list[Page]] = []
        first = 0
        for beat in beats:
            self._last, end = beat.last, beat.last - steps[0].n + 1
            self.pages.append(self._fit(beat, range(first, end)))
            first = end

    # ---- what is shown

    def _fit(self, beat: Beat, span: range) -> list[Page]:
        steps = self._steps[span.start : span.stop]
        events = [event for step in steps for event in step.events.values()]
        for event in events:
            self._wording.annotate(event, beat.fields, 2 if len(self._lanes) < 5 else 1)
            if event.n in beat.cited and (event.received or event.action or event.outputs):
                number = line((f"event {event.n}", "now"))
                first = line(*number, " ", *event.heading[0]) if event.heading else number
                event.heading[:1] = [first]
        groups, busy = rank_arrows(steps, beat)

        def split(kept: int, sketched: int, most: int | None) -> list[Page] | None:
            show_groups(groups, kept, sketched, steps, beat)
            return self._split(beat, span, most)

        def fits(kept: int, sketched: int) -> bool:
            start, pages = self._cursor, split(kept, sketched, beat.pages)
            self._cursor = start
            return bool(pages)

        if pages := split(len(groups), 0, 1 if beat.pages else None):
            return pages
        few = sum(len(arrows) for _, arrows in groups[:busy]) <= MAX_SKETCHED * (beat.pages or 1)
        thinned = bool(beat.cited) or not fits(0, 0)
        if thinned:
            thin_out(events, beat)
        kept, sketched = busy, busy if few and fits(0, busy) else 0
        if not fits(kept, 0):
            kept = max(bisect_left(range(busy), True, key=lambda n: not fits(n, sketched)) - 1, 0)
            whole = [n for n in range(1, kept + 1) if groups[n - 1][0] != groups[n][0]]
            if whole and not groups[whole[-1] - 1][0].special:  # half a kind would mislead
                kept = whole[-1]
        pages = split(kept, sketched, beat.pages)
        pages = pages or _skip_middle(split(0, 0, None) or [], beat, self._steps)
        remarks = [*describe_omitted([m for _, arrows in groups[kept:] for m in arrows], thinned)]
        return [page._replace(remarks=(*page.remarks, *remarks)) for page in pages]

    # ---- pages

    def _split(self, beat: Beat, span: range, most: int | None) -> list[Page] | None:
        """Place the steps on pages. If they need more than `most`, return None instead."""
        pages: list[Page] = []
        cursor, first = self._cursor, span.start
        while first < span.stop or not pages:
            rest = range(first, span.stop)
            own = range(first, self._find_break(rest, cursor.open_page(), beat))
            left, cursor = cursor.reach + 18, cursor.open_page()
            arrows: set[Message] = set()
            for index in own:
                arrows |= self._place(self._steps[index], cursor)
            first, now, right = own.stop, self._steps[own.stop - 1].n, cursor.reach + 18
            end = self._place_stubs([m for m in arrows if m.end > now], cursor, left + PAGE_WIDTH)
            begin = min((message.source.x for message in arrows), default=left)
            pages.append(Page(own, left, right, begin, max(end, right), len(arrows), beat))
            if most and (len(arrows) > MAX_ARROWS or len(pages) + (first < span.stop) > most):
                return None
        self._cursor = cursor
        return pages

    def _find_break(self, span: range, cursor: _Cursor, beat: Beat) -> int:
        """Return where a page ends: after a violation, or before a new kind of event."""
        left, breaks = cursor.reach, []
        arrows: set[Message] = set()
        for index in span:
            step, previous = self._steps[index], self._steps[index - 1]
            if index > span.start and step.record and previous.record:
                changes = step.action != "deliver", step.record.kind != previous.record.kind
                used = max((cursor.reach - left) / PAGE_WIDTH, len(arrows) / USUAL_ARROWS)
                clean = previous.violates, *changes
                fits = 0.5 <= used <= 1 or not beat.pages
                breaks.append((fits, clean if used >= 0.5 else (), index))
            arrows |= self._place(step, cursor)
            crowded = beat.pages and len(arrows) > MAX_ARROWS
            if breaks and (cursor.reach - left > PAGE_WIDTH or crowded):
                return max(breaks)[-1]
        return span.stop

    # ---- positions

    def _place(self, step: Step, cursor: _Cursor) -> set[Message]:
        """Place a step's events, and return its arrows."""
        shown = [event for event in step.events.values() if event.shown]
        step.x = None
        if (name := name_moment(step)) and not self._is_superseded(step):
            room = measure_label([name]) / 2
            waited = STUB if step.action == "heal" and step.state.flights else 0
            step.x = max(cursor.reach + ORDER_GAP + waited, cursor.orders["moment"] + room)
            cursor.floor = step.x
        is_late = any(message.late for message in step.ended)  # so it must not be drawn sooner
        anew = shown and (is_late or self._begins_exchange(step))
        cursor.floor = max(cursor.floor, cursor.reach + (EVENT_GAP if anew else -LAG))
        for event in step.events.values():
            event.x = self._find_position(event, cursor)
        if step.x is not None:  # the end of a round is one moment for all nodes
            step.x = max([step.x, *(event.x for event in shown)])
            for event in step.events.values():
                event.x = step.x
            cursor.orders["moment"] = step.x + room
            cursor.reach, cursor.floor, cursor.ink = step.x, step.x + ORDER_GAP, step.x
        for event in step.events.values():
            self._occupy(event, cursor)
        ended = {m for m in step.ended if m.is_shown(ended=True)}
        for message in step.ended:
            if message.fate == "lost":
                expired = step.x if message.n < step.n else None
                message.x = expired or self._find_loss(message, cursor)
                if message in ended:  # its receiver's next message must not run through the cross
                    on = "on", self._lanes[message.envelope.dst]
                    cursor.ends[on] = max(cursor.ends[on], message.x - 2 * EVENT_GAP)
                    cursor.reach = max(cursor.reach, message.x)
        step.reach = cursor.reach
        return ended | {message for message in step.sent if message.shown_in_flight}

    def _place_stubs(self, flying: Sequence[Message], cursor: _Cursor, limit: float) -> float:
        """Make messages in flight as long as their labels need. Return where usual ones would have
        to begin to reach as far.
        """
        widths = sorted(map(measure_label, {message.label for message in flying}))
        extra = min(sum(widths[1:]) * 0.6 + max(max(widths, default=0) - STUB, 0), 2 * STUB)
        for message in flying:
            x = message.source.x
            message.stub = STUB + max(min(extra, limit - x), 0)
            top, bottom = sorted(self._lanes[pid] for pid in message.link)
            for lane in range(top + 1, bottom):  # new events keep clear of it
                cursor.ends["on", lane] = max(cursor.ends["on", lane], x + STUB)
        return max((message.source.x + message.stub - STUB for message in flying), default=0)

    def _begins_exchange(self, step: Step) -> bool:
        """Check whether a step after a delivery is no delivery, or that of an overtaken message."""
        previous = self._steps[max(step.n - self._steps[0].n - 1, 0)]
        if previous.action != "deliver" or step.action != "deliver":
            return previous.action == "deliver"
        earlier, message = previous.ended[0], step.ended[0]
        return message.n < earlier.n and message.kind != earlier.kind

    def _is_superseded(self, step: Step) -> bool:
        """Check whether time passes again before anything is seen to happen."""
        index = step.n - self._steps[0].n
        again = [each.action for each in self._steps[index : index + 2]] == ["advance"] * 2
        return again and step.n < self._last and not any(e.shown for e in step.events.values())

    def _find_position(self, event: Event, cursor: _Cursor) -> float:
        lane, ends = self._lanes.get(event.pid, -1), cursor.ends
        arrivals = [self._find_arrival(message, cursor) for message in event.received]
        if not event.shown:
            return max(cursor.floor, ends["on", lane], *arrivals)
        above, below = measure_label(event.heading) / 2, measure_label(event.notes) / 2
        limits = [cursor.floor, ends["on", lane] + EVENT_GAP * (2 if event.cause else 1), *arrivals]
        siblings = (m.target for each in event.received for m in each.source.sent)
        limits += [other.x for other in siblings if other and other.n < event.n]
        limits += [ends[self._name_above(lane)] + above] if above else []
        limits += [ends["below", lane] + 0.8 * below] if below else []
        if event.action in ("crash", "recover", "corrupt"):
            limits.append(cursor.reach + ORDER_GAP)
        if event.action and event.action != "fire":
            limits.append(cursor.orders["output"] + ORDER_GAP)
        if event.action == "ask":
            limits.append(cursor.orders["input"] + EVENT_GAP)
        if event.outputs:
            limits += [cursor.orders["input"] + ORDER_GAP, cursor.orders["output"]]
        return max(limits)

    def _find_arrival(self, message: Message, cursor: _Cursor) -> float:
        """Return where an arrow can end. The first with its label reserves a gap for that."""
        sent = message.source.x
        if message.sketched:
            cursor.ink += ARROW_PITCH / 4
            return sent + SKETCHED_SLANT
        if not message.shown_ended:
            return sent + (EVENT_GAP if message.target and message.target.shown else 0)
        if message.healed and message.healed.x:
            sent = max(sent, message.healed.x)
        room = measure_label(message.label)
        if sent > cursor.labelled.get(message.label, -1):
            ends = sorted(self._lanes[pid] for pid in message.link)
            gap = min((("gap", n) for n in range(*ends)), key=cursor.ends.__getitem__, default=None)
            share = 0.62 if len(self._lanes) < 4 else 0.9
            end = max(sent, cursor.ends[gap] if gap else 0) + share * room + 16
            cursor.labelled[message.label] = end
            cursor.ends.update({gap: end} if gap else {})
        cursor.ink += ARROW_PITCH
        return max(sent + max(SLANT, 0.6 * room), cursor.labelled[message.label], cursor.ink)

    def _find_loss(self, message: Message, cursor: _Cursor) -> float:
        """Return where a lost message ends, so that it does not hide a copy that has arrived."""
        x, source = max(cursor.floor, self._find_arrival(message, cursor)), message.source
        src, dst = (self._lanes[pid] for pid in message.link)
        arrived = (m.target for m in source.sent if m.target and m.end < message.end)
        for event in sorted(arrived, key=lambda event: event.x):
            share = (self._lanes[event.pid] - src) / (dst - src - copysign(LOSS_GAP, dst - src))
            if 0 < share < 1 and abs(source.x + share * (x - source.x) - event.x) < EVENT_GAP:
                x = source.x + (event.x + EVENT_GAP - source.x) / share
        return x

    def _name_above(self, lane: int) -> tuple[str, int]:
        """Between many lifelines, there is room for only one row of labels."""
        return ("below", lane - 1) if len(self._lanes) > 6 else ("above", lane)

    def _occupy(self, event: Event, cursor: _Cursor) -> None:
        lane, x = self._lanes.get(event.pid, -1), event.x
        cursor.ends["on", lane] = max(cursor.ends["on", lane], x)
        if event.shown or any(message.sketched for message in event.received):
            cursor.reach = max(cursor.reach, x)
        if not event.shown:
            return
        for side, rows in ((self._name_above(lane), event.heading), (("below", lane), event.notes)):
            if rows:
                cursor.ends[side] = x + measure_label(rows) / 2
        if event.action in ("crash", "recover", "corrupt"):
            cursor.floor = x + EVENT_GAP
        for order, applies in (("input", event.action == "ask"), ("output", event.outputs)):
            cursor.orders[order] = max(cursor.orders[order], x if applies else 0)


def _skip_middle(pages: list[Page], beat: Beat, steps: Sequence[Step]) -> list[Page]:
    """Keep the first pages, the last, and those with a violation or a cited step."""
    kept, skipped = [], 0
    for number, page in enumerate(pages, 1):
        own = steps[page.steps.start : page.steps.stop]
        needed = any(step.violates or step.n in beat.cited for step in own)
        if number < (beat.pages or 0) or number == len(pages) or needed:
            remarks = (f"{format_count(skipped, 'event')} skipped",) if skipped else ()
            kept.append(page._replace(remarks=remarks))
            skipped = 0
        else:
            skipped += len(own)
    return kept
