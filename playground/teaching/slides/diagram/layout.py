"""Fits some steps into the width of one figure.

Every message is drawn, and it is the captions that give way. The steps are first placed without
any, closer together if they are many. Then each caption is added, in the order of its rank, if the
figure still fits and is not too wordy. What room is left goes to a little of the past, and then
stretches the steps. Only when even the bare arrows do not fit are steps in the middle omitted.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from math import inf

from playground.protocol import Pid
from playground.teaching.slides.diagram.captions import Caption, Rank
from playground.teaching.slides.diagram.positions import STUB, Positions
from playground.teaching.slides.diagram.record import Event, Message, Step
from playground.teaching.slides.diagram.summary import choose_shown

MAX_STEPS = 240
"""The most steps in a figure. PBFT's normal case with ten replicas has 191."""

MIN_SCALE = 0.09
"""At this scale, an arrow ends up 10 to 16 pixels wide, and its slant can just be seen."""

BARE_SHARE = 0.6
"""The share of the width that the steps may take before any caption is added."""

MAX_STRETCH = 2.8
"""Arrows that are stretched further get too flat to follow."""

MAX_CAPTIONS, MAX_TRIED = 22, 48
"""The most captions in a figure, and the most that are tried."""

WORD_LIMITS = {Rank.KIND: 50, Rank.OPENING: 40, Rank.VALUE: 34, Rank.CHANGE: 24, Rank.REPEAT: 12}
"""A caption of such a rank is added only if the figure then has at most this many words."""

SQUEEZES = {Rank.ESSENTIAL: 1.8, Rank.STORY: 1.15, Rank.KIND: 1.1}
"""How much wider than its room a figure may get for such a caption. It is then squeezed."""

PAST_WIDTH, CAPTIONED_PAST_WIDTH, MAX_PAST_SHARE = 70, 270, 0.3
"""The least width of the past, without and with captions, and its greatest share of a figure."""

MIN_PAST_SCALE = 0.4
"""A past that would have to be squeezed more is not drawn."""


@dataclass
class Layout:
    """The positions in pixels of what a figure shows, and its captions.

    `start` and `end` enclose its own steps. An event without a position lies before the figure.
    """

    start: float
    end: float = 0
    scale: float = 1
    shows_past: bool = False
    captions: list[Caption] = field(default_factory=list)
    events: dict[Event, float] = field(default_factory=dict)
    moments: dict[Step, float] = field(default_factory=dict)
    tips: dict[Message, float] = field(default_factory=dict)
    breaks: list[tuple[float, list[Step]]] = field(default_factory=list)

    def add(self, positions: Positions, origin: float, zoom: float) -> None:
        self.events |= {event: origin + x * zoom for event, x in positions.events.items()}
        self.moments |= {step: origin + x * zoom for step, x in positions.moments.items()}
        self.tips |= {message: origin + x * zoom for message, x in positions.tips.items()}
        self.breaks += [(origin + x * zoom, omitted) for x, omitted in positions.breaks]


@dataclass
class Past:
    """What came before a figure's own steps.

    steps     those that are drawn if there is room
    messages  earlier ones that are drawn in any case, because they end in the figure or outlast it
    captions  those of forgeries, violations, and messages that the narration mentions
    """

    steps: Sequence[Step] = ()
    messages: Sequence[Message] = ()
    captions: Sequence[Caption] = ()

    @property
    def least_width(self) -> float:
        if self.captions:
            return max(CAPTIONED_PAST_WIDTH, *(each.width + PAST_WIDTH for each in self.captions))
        return PAST_WIDTH if self.steps or self.messages else 0


class Fitter:
    """Lays out figures between `left` and `right`, whose lifelines are `gap` apart."""

    def __init__(self, lanes: Sequence[Pid], gap: int, left: float, right: float) -> None:
        self._lanes: Mapping[Pid, int] = {pid: n for n, pid in enumerate(lanes)}
        self._gap = gap
        self._left = left
        self._room = right - left

    def fit(
        self,
        steps: Sequence[Step],
        shown: Sequence[Step],
        past: Past,
        captions: Sequence[Caption],
        is_complete: bool,
    ) -> Layout:
        """Lay out steps, with a break for those that are not `shown`.

        A figure that `is_complete` has all captions, even if they squeeze it.
        """
        room = self._room - past.least_width
        scale = min(self._find_scale(shown, room), 1)
        numbers = {step.n for step in shown}

        def place(chosen: Sequence[Caption], scale: float = scale) -> Positions:
            return Positions(steps, self._lanes, self._gap, chosen, scale, numbers)

        chosen = [*captions] if is_complete else _choose_captions(captions, place, room)
        positions = place(chosen)
        while scale < 1 and (wider := place(chosen, scale * 1.2)).width <= room:
            scale *= 1.2  # which evens out the arrows with captions and those without
            positions = wider
        layout = self._lay_out_past(past, spare=self._room - positions.width)
        zoom = min((self._left + self._room - layout.start) / positions.width, MAX_STRETCH)
        layout.add(positions, layout.start, zoom)
        layout.end = layout.start + positions.width * zoom
        layout.scale = scale * zoom
        layout.captions += chosen
        return layout

    def count_fitting(self, steps: Sequence[Step], captions: Sequence[Caption]) -> int:
        """Return how many of the steps fit with all their captions. At least one does."""
        extents = Positions(steps, self._lanes, self._gap, captions).extents
        return max(sum(extent <= self._room - PAST_WIDTH for extent in extents), 1)

    def choose_steps(
        self, steps: Sequence[Step], past: Past, needed: Collection[int]
    ) -> list[Step]:
        """Return the steps that fit. The `needed` ones are among them."""
        most = MAX_STEPS
        while True:
            numbers = choose_shown(steps, most, needed)
            shown = [step for step in steps if step.n in numbers]
            # Once steps are omitted anyway, those that stay may as well be legible.
            least = MIN_SCALE if len(shown) == len(steps) else 2 * MIN_SCALE
            if most == 1 or self._find_scale(shown, self._room - past.least_width) >= least:
                return shown
            most = max(min(most, len(steps)) * 2 // 3, 1)

    def _find_scale(self, steps: Sequence[Step], room: float) -> float:
        return BARE_SHARE * room / Positions(steps, self._lanes, self._gap).width

    def _lay_out_past(self, past: Past, spare: float) -> Layout:
        """Place the senders of earlier messages in their order, and then the last steps."""
        layout = Layout(self._left + past.least_width)
        first_free = self._left + PAST_WIDTH / 2
        if past.steps:
            positions = Positions(past.steps, self._lanes, self._gap, past.captions)
            wanted = min(positions.width + PAST_WIDTH, MAX_PAST_SHARE * self._room)
            width = max(min(wanted, spare / 2), past.least_width)
            zoom = (self._left + width - first_free) / positions.width
            if zoom >= MIN_PAST_SCALE:
                layout.start = self._left + width
                layout.shows_past = True
                layout.add(positions, first_free, min(zoom, MAX_STRETCH))
        senders = dict.fromkeys(m.source for m in past.messages if m.source not in layout.events)
        for n, event in enumerate(sorted(senders, key=lambda event: event.n), 1):
            layout.events[event] = self._left + n * (first_free - self._left) / len(senders)
        for message in past.messages:
            reach = max(layout.events[message.source] + STUB, layout.start - PAST_WIDTH / 4)
            layout.tips[message] = reach
        layout.captions += past.captions
        return layout


def _choose_captions(
    captions: Sequence[Caption], place: Callable[[Sequence[Caption]], Positions], room: float
) -> list[Caption]:
    """Return the captions that fit. Essential ones may squeeze the figure a little."""
    tried = captions[:MAX_TRIED]
    do_all_fit = place(tried).width <= room
    chosen: list[Caption] = []
    words = 0
    for caption in tried:
        if words + caption.words > WORD_LIMITS.get(caption.rank, inf):
            continue
        allowed = room * SQUEEZES.get(caption.rank, 1)
        if do_all_fit or place([*chosen, caption]).width <= allowed:
            chosen.append(caption)
            words += caption.words
        if len(chosen) == MAX_CAPTIONS:
            break
    return chosen
