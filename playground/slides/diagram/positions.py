"""Gives the events of some steps their horizontal positions, from 0 on.

The steps are placed in their order, and a placed step never moves. Each event collects lower limits
for its position, and takes the greatest. So it lies as far left as its causes and its captions
allow: concurrent events line up, and a delayed message gets a long arrow.

    p1  ●─────────────     p1 sends to a1 and a2. The two deliveries are separate steps, but
    a1  ─────●────────     neither depends on the other, so they lie almost above each other.
    a2  ──────●───────

The limits ensure that arrows point right, and that the events of a node are in their order. Inputs,
outputs and faults also keep their order in real time, on which linearizability depends.

Captions lie in horizontal *strips*: above, on or below a lifeline, and for those of arrows in a gap
between lifelines. For each strip, it is enough to know how far it is taken. This only makes room
for the captions; `placement` chooses their exact spots.

A global step is drawn as a vertical line. A turning point, such as a crash, keeps its order with
all other events. Siblings are the messages that one event sent. `n` is the number of a step: an
event's own, or the one that sends a message. A message's `end` is the step that delivers or loses
it.

Distances are pixels. To fit a figure's width, those of arrows and events are multiplied by a
scale, while captions keep their size.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from math import ceil, copysign
from typing import Literal, NamedTuple

from playground.protocol import Pid
from playground.session.verbs import StepVerb
from playground.slides.diagram.captions import Caption, Place, Subject, list_global_steps
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.diagram.wording import ROW_HEIGHT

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
"""Lifelines that are closer have no room for a caption between them, so it lies on its lifeline."""

COMPRESSED_SCALE = 0.5
OVERHANG = 0.3
"""Below `COMPRESSED_SCALE`, this share of a caption may reach beyond each end of its arrows."""

ARROW_SHARE = 0.6
"""An arrow is at least this share as wide as its caption, less any `OVERHANG`."""

RESERVED_SHARE = 0.9
"""The share of its width that an arrow's caption takes of its strip. Both shares are below 1, which
leaves `placement` less room but makes the figure narrower."""

CAPTION_MARGIN = 6
ARROW_CAPTION_MARGINS = 16
"""The room on each side of an event's caption, and above and below an arrow's taken together."""

MAX_STAGGERED_LIFELINES = 5
"""With more lifelines, arrows that avoid each other's ends would spread a broadcast too far."""

LOSS_LABEL_WIDTH = 50
"""The room for the word beside the cross of a lost message."""

EARLIER_X = -30
"""Where an event from before these steps is taken to be."""

Strip = tuple[Literal["above", "on", "below", "gap"], int]
"""A strip by the index of its lifeline, or of its gap."""


class _Room(NamedTuple):
    """The room that an event's caption takes in a strip, to the left and right of the event."""

    strip: Strip
    left: float
    right: float


class Break(NamedTuple):
    """A stretch of omitted steps, all of whose events lie at `x`."""

    x: float
    steps: list[RunStep]


class Positions:
    """Where the events of some steps go, with room for `captions`. Only the `shown` take any.

    events        the position of each; those of omitted steps lie at their break
    global_steps  that of each step that has a vertical line
    tips          where each message ends that is lost or still in flight
    extents       how much room is used after each step

    `lifelines` has the index of each node's lifeline, and `gap` is their distance. The labels of
    outputs keep their room even if the positions are then multiplied by a `zoom` below 1.
    """

    def __init__(
        self,
        steps: Sequence[RunStep],
        lifelines: Mapping[Pid, int],
        gap: int,
        captions: Iterable[Caption] = (),
        scale: float = 1,
        shown: Collection[int] | None = None,
        zoom: float = 1,
    ) -> None:
        self.events: dict[NodeEvent, float] = {}
        self.global_steps: dict[RunStep, float] = {}
        self.tips: dict[Transfer, float] = {}
        self.breaks: list[Break] = []
        self.extents: list[float] = []
        self._indices = lifelines
        self._gap = gap
        self.scale = scale
        self._zoom = zoom
        self._fatal = _find_fatal_events(steps)
        self._last = steps[-1].n
        self._captions: dict[tuple[Place, Subject], Caption] = {
            (caption.place, subject): caption
            for caption in captions
            for subject in caption.subjects
        }
        self._rightmost_event = 0.0
        self._extent = 0.0  # the right end of the captions, and of the messages in flight
        self._floor = EVENT_GAP * scale  # no new event lies before it
        self._arrows_end = 0.0  # grows by `ARROW_PITCH` for each arrow; the next ends no sooner
        self._strip_ends: dict[Strip, float] = defaultdict(float)  # how far each strip is taken
        self._output_ends: dict[Pid, float] = defaultdict(float)  # of each node's last label
        self._last_input = 0.0
        self._last_output = 0.0
        self._global_captions_end = 0.0
        self._caption_ends: dict[Caption, float] = {}  # the earliest end of each caption's arrows
        self._is_compressed = scale < COMPRESSED_SCALE
        self._overhang = OVERHANG if self._is_compressed else 0
        self._place_steps(steps, shown)

    @property
    def width(self) -> float:
        return self.extents[-1] + EVENT_GAP

    def find_zoom(self, room: float) -> float:
        """Return the greatest zoom at which all fits, with each output's label after its dot."""
        events = (event for event in self.events if event not in self._fatal)
        widths = ((self.events[e], self._measure_caption("output", e)) for e in events)
        zooms = ((room - width) / x for x, width in widths if 0 < width < room)
        return min([room / self.width, *zooms])

    def _place_steps(self, steps: Sequence[RunStep], shown: Collection[int] | None) -> None:
        global_steps = {*list_global_steps(steps)}
        previous = None
        for step in steps:
            if shown is None or step.n in shown:
                self._place_step(step, previous, step in global_steps)
            else:
                self._omit(step, is_first=previous is None or previous.n in shown)
            self.extents.append(max(self._extent, self._rightmost_event))
            previous = step

    def _omit(self, step: RunStep, is_first: bool) -> None:
        """Put a step that is not shown at a break. Omitted steps in a row share one."""
        if is_first:
            self.breaks.append(Break(max(self._rightmost_event, self._extent) + BREAK_WIDTH, []))
        x, omitted = self.breaks[-1]
        omitted.append(step)
        self.events |= dict.fromkeys(step.events.values(), x)
        self.tips |= dict.fromkeys((*step.sent, *step.ended), x)
        after_break = x + BREAK_WIDTH
        self._rightmost_event = after_break
        self._floor = after_break
        self._arrows_end = after_break

    def _place_step(self, step: RunStep, previous: RunStep | None, is_global: bool) -> None:
        self._raise_floor(step, previous)
        for event in step.events.values():
            self.events[event] = self._find_position(event)
        if is_global:
            self._place_global_step(step)
        for event in step.events.values():
            self._record_limits(event)
        for message in step.ended:
            if message.outcome == "lost":
                self._place_loss(message, step)
        for message in step.sent:
            if message.end > self._last:
                self._place_flight(message)

    def _raise_floor(self, step: RunStep, previous: RunStep | None) -> None:
        """Set the least position for a step's events.

        A step may lie a little left of earlier, concurrent ones. A late message and a new exchange
        may not, since they must be seen to come later.
        """
        is_late = any(message.late for message in step.ended)
        is_new_exchange = previous is not None and _begins_exchange(step, previous)
        offset = EVENT_GAP if is_late or is_new_exchange else -LAG
        self._floor = max(self._floor, self._rightmost_event + offset * self.scale)

    def _place_flight(self, message: Transfer) -> None:
        """Place the tip of a message that is still in flight after the last step."""
        stub = self._find_start(message) + STUB * self.scale
        self.tips[message] = max(self._allot_arrow(message), stub)
        self._extent = max(self._extent, self.tips[message])

    def _place_global_step(self, step: RunStep) -> None:
        """Place a step that concerns all nodes, such as the end of a round, at one position."""
        half_caption = self._measure_caption("moment", step) / 2
        # Before a heal, the messages in flight need room to wait at the partition.
        waiting = STUB if step.verb is StepVerb.HEAL and step.state.flights else 0
        limits = [self._rightmost_event + (ORDER_GAP + waiting) * self.scale]
        if half_caption:
            limits.append(self._global_captions_end + half_caption)
        limits += (self.events[event] for event in step.events.values())
        x = max(limits)
        self.events |= dict.fromkeys(step.events.values(), x)
        self.global_steps[step] = x
        self._rightmost_event = x
        self._arrows_end = x
        self._floor = x + ORDER_GAP * self.scale
        if half_caption:
            self._global_captions_end = x + half_caption + EVENT_GAP
            self._extent = max(self._extent, x + half_caption)

    def _measure_caption(self, place: Place, subject: Subject) -> float:
        caption = self._captions.get((place, subject))
        return caption.width if caption else 0

    def _get_index(self, event: NodeEvent) -> int:
        """Return the index of an event's lifeline, or -1 if the figure leaves its node out."""
        return self._indices.get(event.pid, -1)

    def _list_room(self, event: NodeEvent) -> Iterator[_Room]:
        """Yield the room that each of an event's captions takes.

        Lifelines       The caption "above"            The caption "below"
        tight           on the line, left of the dot   on the line, right of the dot
        under 3 rows    below the previous lifeline    below its lifeline
        further apart   above its lifeline             below its lifeline

        An output takes the strip of a caption "below", from its dot on.
        """
        index = self._get_index(event)
        above = self._measure_caption("above", event)
        below = self._measure_caption("below", event)
        output = 0 if event in self._fatal else self._measure_caption("output", event)
        if self._gap < TIGHT_GAP:  # the cause stands before the dot, and the effect after it
            if above:
                yield _Room(("on", index), left=above + EVENT_GAP, right=0)
            if below or output:
                yield _Room(("on", index), left=0, right=max(below, output) + 2 * EVENT_GAP)
            return
        if above:
            is_shared = self._gap < 3 * ROW_HEIGHT  # with the captions below the previous lifeline
            yield _centre_room(("below", index - 1) if is_shared else ("above", index), above)
        if below:
            yield _centre_room(("below", index), below)
        if output:
            yield _Room(("below", index), left=CAPTION_MARGIN, right=output + CAPTION_MARGIN)

    def _find_position(self, event: NodeEvent) -> float:
        """Return the leftmost position that satisfies all limits on an event."""
        lifeline_end = self._strip_ends["on", self._get_index(event)]
        limits = [self._floor, lifeline_end, *map(self._allot_arrow, event.received)]
        if not event.is_visible:
            return max(limits)
        event_gap = EVENT_GAP * self.scale
        if event.interrupts in self.events:  # a crash in mid-step follows that step at once
            return lifeline_end + event_gap
        gaps = 2 if event.cause else 1  # an input, a timer or a fault stands apart
        limits.append(lifeline_end + event_gap * gaps)
        limits += self._list_output_limits(event, lifeline_end)
        limits += self._list_sibling_arrivals(event)
        limits += (self._strip_ends[room.strip] + room.left for room in self._list_room(event))
        limits += self._list_real_time_limits(event)
        x = max(limits)
        if len(self._indices) > MAX_STAGGERED_LIFELINES or self._is_compressed:  # no room to dodge
            return x
        return max((self._dodge_siblings(message, x) for message in event.received), default=x)

    def _list_output_limits(self, event: NodeEvent, lifeline_end: float) -> Iterator[float]:
        """Yield the limits that leave the labels of outputs the room which `outputs` requires."""
        if event.ends_output_label:
            yield self._output_ends[event.pid]
        if event in self._fatal and (width := self._measure_caption("output", event)):
            yield lifeline_end + (width + EVENT_GAP) / self._zoom

    def _list_sibling_arrivals(self, event: NodeEvent) -> Iterator[float]:
        """Yield where siblings of an event's messages arrived earlier, to keep that order."""
        for message in event.received:
            for sibling in message.source.sent:
                if sibling.target and sibling.target.n < event.n:
                    yield self.events.get(sibling.target, 0)

    def _list_real_time_limits(self, event: NodeEvent) -> Iterator[float]:
        """Yield the limits that show an event's order in real time.

        A turning point follows all events. An input or a fault follows the last output. An input
        also follows the last input, and an output follows both.
        """
        order_gap = ORDER_GAP * self.scale
        if event.is_turning_point:
            yield self._rightmost_event + order_gap
        if event.verb not in (None, StepVerb.FIRE):  # an observer outside does not see a timer
            yield self._last_output + order_gap
        if event.verb is StepVerb.ASK:
            yield self._last_input + EVENT_GAP * self.scale
        if event.outputs:
            yield self._last_input + order_gap
            yield self._last_output

    def _find_start(self, message: Transfer) -> float:
        """Return where an arrow begins to slant: at its sender, or at the heal that frees it."""
        sent = self.events.get(message.source, EARLIER_X)
        return max(sent, self.global_steps.get(message.healed, sent)) if message.healed else sent

    def _allot_arrow(self, message: Transfer) -> float:
        """Take room for one more arrow, and return the leftmost position at which it can end.

        It must slant, keep its distance from the arrows before it, and be long enough for its
        caption. Of the arrows that share a caption, the first takes the room for that.
        """
        sent = self._find_start(message)
        self._arrows_end += ARROW_PITCH * self.scale
        limits = [sent + SLANT * self.scale, self._arrows_end]
        if caption := self._captions.get(("arrows", message)):
            if caption not in self._caption_ends:
                self._caption_ends[caption] = self._allot_arrow_caption(message, sent, caption)
            limits.append(self._caption_ends[caption])
            limits.append(sent + (ARROW_SHARE - self._overhang) * caption.width)
        return max(limits)

    def _allot_arrow_caption(self, message: Transfer, sent: float, caption: Caption) -> float:
        """Take room for a caption in the emptiest gap that its message crosses.

        Return the earliest position at which the arrow can end. Say that it is sent at 100, the
        strip is taken up to 150, and the caption is 200 wide, with no overhang. The caption begins
        at 150, so the strip is then taken, and the arrow reaches, up to 150 + 0.9 * 200 + 24.
        """
        top, bottom = sorted(self._indices[pid] for pid in message.link)
        crossed = range(top, max(bottom, top + 1))  # a message to itself uses the gap below
        height = len(caption.rows) * ROW_HEIGHT + ARROW_CAPTION_MARGINS
        # A caption that is two gaps high needs gaps 0 and 1 as one strip, 2 and 3 as the next.
        gaps_per_strip = ceil(height / self._gap)
        strips: list[Strip] = [("gap", n // gaps_per_strip) for n in crossed]
        strip = min(strips, key=self._strip_ends.__getitem__)
        overhang = self._overhang * caption.width
        left = max(sent - overhang, self._strip_ends[strip])
        self._strip_ends[strip] = left + RESERVED_SHARE * caption.width + EVENT_GAP
        return self._strip_ends[strip] - overhang

    def _place_loss(self, message: Transfer, step: RunStep) -> None:
        """Place the cross of a lost message. One that expires at a vertical line ends there."""
        has_expired = message.n < step.n and step in self.global_steps
        if has_expired:
            x = self.global_steps[step]
        else:
            earliest = max(self._floor, self._allot_arrow(message))
            x = self._dodge_siblings(message, earliest, LOSS_GAP)
        self.tips[message] = x
        # The receiver's next message must miss the cross.
        self._extend_strip(
            ("on", self._indices[message.envelope.dst]), x - 2 * EVENT_GAP * self.scale
        )
        self._rightmost_event = max(self._rightmost_event, x)
        self._extent = max(self._extent, x + LOSS_LABEL_WIDTH)

    def _dodge_siblings(self, message: Transfer, x: float, shortfall: float = 0) -> float:
        """Move an arrow's end right from `x`, if it would seem to pass through a sibling's arrival.

        It ends `shortfall` gaps before its receiver. An arrow from p1 at 0 to p3 at 200 crosses
        p2's lifeline halfway, at 100. If a sibling arrives there at 110, the crossing must move to
        110 + 24 (EVENT_GAP), and so the end to twice that, 268.
        """
        sent = self.events.get(message.source, EARLIER_X)
        src, dst = (self._indices[pid] for pid in message.link)
        rise = dst - src - copysign(shortfall, dst - src)  # the arrow's signed height, in gaps
        earlier = (m.target for m in message.source.sent if m.target and m.end < message.end)
        arrivals = sorted(
            (self.events[e], self._indices[e.pid]) for e in earlier if e in self.events
        )
        clearance = EVENT_GAP * self.scale
        for arrival, index in arrivals:
            # The part of the arrow up to the sibling's lifeline: between 0 and 1 if it crosses it.
            share = (index - src) / (rise or 1)
            crossing = sent + share * (x - sent)
            if 0 < share < 1 and abs(crossing - arrival) < clearance:
                x = sent + (arrival + clearance - sent) / share
        return x

    def _record_limits(self, event: NodeEvent) -> None:
        """Note the limits that a placed event sets for later ones."""
        x = self.events[event]
        self._extend_strip(("on", self._get_index(event)), x)
        if not event.is_visible:
            return
        self._rightmost_event = max(self._rightmost_event, x)
        for room in self._list_room(event):
            self._extend_strip(room.strip, x + room.right)
            self._extent = max(self._extent, x + room.right)
        if event.is_turning_point:
            self._floor = x + EVENT_GAP * self.scale
        if event.verb is StepVerb.ASK:
            self._last_input = max(self._last_input, x)
        if event.outputs:
            self._last_output = max(self._last_output, x)
        if event not in self._fatal and (width := self._measure_caption("output", event)):
            self._output_ends[event.pid] = x + (width + EVENT_GAP) / self._zoom

    def _extend_strip(self, strip: Strip, end: float) -> None:
        self._strip_ends[strip] = max(self._strip_ends[strip], end)


def _find_fatal_events(steps: Sequence[RunStep]) -> set[NodeEvent]:
    """Return the events in the middle of which a node crashes. Their outputs stand to the left."""
    crashes = (event for step in steps for event in step.events.values() if event.mode == "down")
    return {crash.interrupts or crash for crash in crashes}


def _centre_room(strip: Strip, width: float) -> _Room:
    half = width / 2 + CAPTION_MARGIN
    return _Room(strip, half, half)


def _begins_exchange(step: RunStep, previous: RunStep) -> bool:
    """Check whether a step ends a series of deliveries.

    It does if it is no delivery, or delivers an older message of another kind, as when a delayed
    Prepare arrives after an Accept.
    """
    if previous.verb is not StepVerb.DELIVER:
        return False
    if step.verb is not StepVerb.DELIVER:
        return True
    overtaker = previous.ended[0]
    message = step.ended[0]
    return message.n < overtaker.n and message.kind != overtaker.kind
