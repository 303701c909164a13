"""Fits some steps of a run into the width of one space-time diagram.

Every message is drawn, and it is the captions that give way:

1. The steps are placed without any caption, at a *scale* at which they take only a part of the
   width.
2. Each caption is added, in the order of its rank, if the figure still fits and is not too wordy.
3. The scale grows as far as the room allows.
4. The past, a few earlier steps drawn faintly at the left, gets a part of the room that is left.
5. The positions are multiplied by a *zoom*, so that they fill the rest of the width.

    factor  multiplies                        so a small one
    scale   the width of arrows               makes room for captions
    zoom    that, and the room for captions   squeezes them: they must find room above each other

So a figure never exceeds its width, and its events keep the order that `positions` gives them.
Steps in the middle are omitted only if even the bare arrows do not fit, or beyond `MAX_STEPS`.

A figure's own steps are those that its slide is about. `Positions` places steps from 0 at a scale,
and a `Layout` has their final pixels. A smaller `Rank` marks a more important caption.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from math import inf, sqrt

from playground.protocol import Pid
from playground.slides.diagram.captions import Caption, Rank
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.diagram.positions import EVENT_GAP, STUB, Break, Positions
from playground.slides.diagram.summary import choose_shown

MAX_STEPS = 240
"""The most steps in a figure. PBFT's normal case with ten replicas has 191."""

MIN_SCALE = 0.09
"""At this scale, an arrow is 10 pixels wide before the zoom, and its slant can just be seen."""

BARE_SHARE = 0.6
"""The share of the width that the steps may take before any caption is added."""

SCALE_STEP = 1.2
"""The factor by which a scale grows. A smaller one would fit better, and try more layouts."""

MAX_ZOOM = 3.4
"""Arrows that are zoomed further get too flat to follow."""

WIDE_SCALE = 2.5
ARROWS_SHARE = 0.88
"""Without earlier steps, the scale grows until it has passed this value, or would fill more than
this share of the width. The zoom fills the rest, which keeps the captions apart."""

MAX_CAPTIONS = 22
MAX_TRIED = 48
"""The most captions that are chosen for a figure's own steps, and the most that are tried."""

WORD_LIMITS = {
    Rank.STORY: 48,
    Rank.KIND: 40,
    Rank.FAN: 40,
    Rank.OPENING: 32,
    Rank.VALUE: 28,
    Rank.TRANSIENT: 18,
    Rank.REPEAT: 8,
}
"""A caption of such a rank is added only if the figure then has at most this many words."""

SQUEEZES = {Rank.ESSENTIAL: 1.8, Rank.STORY: 1.15, Rank.KIND: 1.1, Rank.FAN: 1.1}
"""How much wider than its room a figure may get for such a caption. It is then squeezed."""

MAX_FEW_CAPTIONS = 12
FEW_CAPTIONS_SQUEEZE = 1.5
"""So few captions find room above each other, and so they may squeeze a figure further."""

OUTPUT_ZOOM_SHARE = 0.9
"""The room that a squeezed figure keeps for outputs squeezes it further, by about this factor."""

PAST_WIDTH = 70
CAPTIONED_PAST_WIDTH = 270
"""The least width of the past, without and with captions."""

USUAL_PAST_SHARE = 0.36
MIN_OWN_WIDTH = 560
"""The past's share of a figure, unless its own steps need little; and the least that those get."""

MIN_PAST_ZOOM = 0.45
WANTED_PAST_ZOOM = 2
"""Earlier steps that need a smaller zoom are not drawn. If there is room, they get the larger."""


@dataclass
class Layout:
    """The horizontal positions in pixels of what a figure shows, and its captions.

    start, end    the two ends of its own steps; its past lies left of `start`
    scale         the scale of its own steps, times their zoom
    events        an event without a position lies before the figure
    global_steps  the steps that concern all nodes, each of which is a vertical line
    tips          where each message ends that is lost or still in flight
    breaks        the gaps that stand for omitted steps
    """

    start: float
    end: float = 0
    scale: float = 1
    shows_past: bool = False
    captions: list[Caption] = field(default_factory=list)
    events: dict[NodeEvent, float] = field(default_factory=dict)
    global_steps: dict[RunStep, float] = field(default_factory=dict)
    tips: dict[Transfer, float] = field(default_factory=dict)
    breaks: list[Break] = field(default_factory=list)

    def add(self, positions: Positions, origin: float, zoom: float) -> None:
        """Take over some positions, multiplied by `zoom` and moved right to `origin`."""
        self.events |= {event: origin + x * zoom for event, x in positions.events.items()}
        self.global_steps |= {step: origin + x * zoom for step, x in positions.global_steps.items()}
        self.tips |= {message: origin + x * zoom for message, x in positions.tips.items()}
        self.breaks += [Break(origin + x * zoom, omitted) for x, omitted in positions.breaks]

    def keep_order(self, in_flight: Sequence[Transfer]) -> None:
        """Shorten messages in flight, so that none seems to overtake another on its link.

        From the newest back, each ends before the next one's tip, but keeps a visible length.
        """
        limits: dict[tuple[Pid, Pid], float] = {}  # just before the tip of the next message
        in_order = sorted(in_flight, key=lambda message: message.source.n)
        for message in reversed(in_order):
            sent = self.events.get(message.source, self.start)
            shortest = sent + 2 * EVENT_GAP
            limit = max(limits.get(message.link, inf), shortest)
            self.tips[message] = min(self.tips[message], limit)
            limits[message.link] = self.tips[message] - EVENT_GAP


@dataclass
class Prelude:
    """What came before a figure's own steps.

    steps      those that are drawn if there is room
    messages   earlier ones that are drawn in any case, as they end in the figure or outlast it
    captions   those of forgeries, violations, and messages that the narration mentions
    overtaken  messages in flight that reach across the whole figure
    is_cut     an overview omits earlier steps, and so begins with a break
    """

    steps: Sequence[RunStep] = ()
    messages: Sequence[Transfer] = ()
    captions: Sequence[Caption] = ()
    overtaken: Sequence[Transfer] = ()
    is_cut: bool = False

    @property
    def least_width(self) -> float:
        """The room that it needs. An overtaken message's caption needs none: its arrow is long."""
        confined = [each for each in self.captions if each.subjects[0] not in self.overtaken]
        if confined:
            return max(CAPTIONED_PAST_WIDTH, *(each.width + PAST_WIDTH for each in confined))
        return PAST_WIDTH if self.steps or self.messages or self.is_cut else 0

    def drop_steps(self) -> Prelude:
        """Return only what is drawn in any case."""
        kept = [each for each in self.captions if any(s in self.messages for s in each.subjects)]
        return replace(self, steps=(), captions=kept)


class Fitter:
    """Lays out figures between `left` and `right`, whose lifelines are `gap` apart."""

    def __init__(self, lifelines: Sequence[Pid], gap: int, left: float, right: float) -> None:
        self._lifelines: Mapping[Pid, int] = {pid: n for n, pid in enumerate(lifelines)}
        self._gap = gap
        self._left = left
        self._room = right - left

    def fit(
        self,
        steps: Sequence[RunStep],
        shown: Sequence[RunStep],
        past: Prelude,
        captions: Sequence[Caption],
        is_complete: bool,
    ) -> Layout:
        """Lay out steps, with a break for those that are not `shown`.

        A figure that `is_complete` has all captions, even if they squeeze it.
        """
        room = self._room - past.least_width
        numbers = {step.n for step in shown}

        def place(chosen: Sequence[Caption], scale: float, zoom: float = 1) -> Positions:
            return Positions(steps, self._lifelines, self._gap, chosen, scale, numbers, zoom)

        # The numbers refer to the list in the module's docstring.
        scale = min(self._estimate_scale(shown, room), 1)  # (1); no arrow is longer than usual yet
        chosen = [*captions]
        if not is_complete:  # (2)
            chosen = _choose_captions(captions, partial(place, scale=scale), room)
        place_chosen = partial(place, chosen)
        # (3) Up to the usual scale, this evens out the arrows with captions and those without.
        positions = _raise_scale(place_chosen(scale), place_chosen, 1, room)
        if not (past.steps or is_complete):
            # Spare room goes to the arrows first, since a zoom also widens the gaps of captions.
            positions = _raise_scale(positions, place_chosen, WIDE_SCALE, ARROWS_SHARE * room)
        layout = self._lay_out_past(past, positions.width)  # (4)
        if past.steps and not layout.shows_past:  # start again, without reserving room for them
            return self.fit(steps, shown, past.drop_steps(), captions, is_complete)
        if (zoom := positions.find_zoom(self._left + self._room - layout.start)) < 1:
            positions = place(chosen, positions.scale, OUTPUT_ZOOM_SHARE * zoom)
        self._add_own_steps(layout, positions)  # (5)
        layout.tips |= dict.fromkeys(past.overtaken, layout.end)
        # A message that ends after the last step is still in flight.
        layout.keep_order([message for message in layout.tips if message.end > steps[-1].n])
        layout.captions += chosen
        return layout

    def _add_own_steps(self, layout: Layout, positions: Positions) -> None:
        """Add a figure's own steps, zoomed to the room that its past has left."""
        # Arrows that are already wide get too flat sooner: at scale 2, the limit is 2.4, not 3.4.
        most_zoom = MAX_ZOOM / sqrt(max(positions.scale, 1))
        own_room = self._left + self._room - layout.start
        zoom = min(positions.find_zoom(own_room), most_zoom)
        layout.add(positions, layout.start, zoom)
        layout.end = layout.start + positions.width * zoom
        layout.scale = positions.scale * zoom

    def count_fitting(self, steps: Sequence[RunStep], captions: Sequence[Caption]) -> int:
        """Return how many of the steps fit with all their captions. At least one does."""
        extents = Positions(steps, self._lifelines, self._gap, captions).extents
        fitting = [extent for extent in extents if extent <= self._room - PAST_WIDTH]
        return max(len(fitting), 1)

    def choose_steps(
        self, steps: Sequence[RunStep], past: Prelude, needed: Collection[int]
    ) -> list[RunStep]:
        """Return all steps if their arrows fit, or else fewer. The `needed` ones always stay."""
        most = MAX_STEPS
        while True:
            numbers = choose_shown(steps, most, needed)
            shown = [step for step in steps if step.n in numbers]
            # Once steps are omitted anyway, those that stay may as well be legible.
            least = MIN_SCALE if len(shown) == len(steps) else 2 * MIN_SCALE
            if most == 1 or self._estimate_scale(shown, self._room - past.least_width) >= least:
                return shown
            most = max(min(most, len(steps)) * 2 // 3, 1)  # try again with a third fewer

    def _estimate_scale(self, steps: Sequence[RunStep], room: float) -> float:
        """Return the scale at which steps without captions take their share of the room."""
        return BARE_SHARE * room / Positions(steps, self._lifelines, self._gap).width

    def _find_past_room(self, own_width: float) -> float:
        """Return the room for the past, beside own steps of this width.

        It gets half of what is left, up to its usual share. It gets more if the own steps could not
        fill the rest even at the greatest zoom. In a room of 1500:

            own width  past
                 1000   250  half of what is left
                  400   540  its usual share
                  250   650  all but the 850 to which the own steps can be zoomed
                  100   940  all but `MIN_OWN_WIDTH`
        """
        half = min((self._room - own_width) / 2, USUAL_PAST_SHARE * self._room)
        widest_own = max(MAX_ZOOM * own_width, MIN_OWN_WIDTH)
        return max(half, self._room - widest_own)

    def _lay_out_past(self, past: Prelude, own_width: float) -> Layout:
        """Return a layout of the past alone. Its `start` is where the figure's own steps begin.

        left             senders_end                        start
         │ senders of earlier │ the last earlier steps, if   │ the own steps
         │ messages           │ they fit                     │
        """
        layout = Layout(self._left + past.least_width)
        senders_end = self._left + PAST_WIDTH / 2
        if past.steps:
            self._place_past_steps(layout, past, own_width, senders_end)
        self._place_senders(layout, past, senders_end)
        for message in past.messages:  # each reaches a little into the figure's own steps
            stub = layout.events[message.source] + STUB
            layout.tips[message] = max(stub, layout.start + PAST_WIDTH / 3)
        if past.is_cut:
            layout.breaks.append(Break((senders_end + layout.start) / 2, []))
        layout.captions += past.captions
        return layout

    def _place_past_steps(
        self, layout: Layout, past: Prelude, own_width: float, left: float
    ) -> None:
        """Add the earlier steps from `left` on, unless they would have to be squeezed too much."""
        positions = Positions(past.steps, self._lifelines, self._gap, past.captions)
        wanted = WANTED_PAST_ZOOM * positions.width + PAST_WIDTH
        width = max(min(wanted, self._find_past_room(own_width)), past.least_width)
        steps_room = self._left + width - left  # `width` includes the room of the senders
        zoom = steps_room / positions.width
        if zoom >= MIN_PAST_ZOOM:
            layout.start = self._left + width
            layout.shows_past = True
            layout.add(positions, left, min(zoom, MAX_ZOOM))

    def _place_senders(self, layout: Layout, past: Prelude, right: float) -> None:
        """Spread the events that only start an arrow evenly up to `right`, in their order."""
        drawn = [*past.messages, *(message for step in past.steps for message in step.ended)]
        senders = dict.fromkeys(m.source for m in drawn if m.source not in layout.events)
        for n, event in enumerate(sorted(senders, key=lambda event: event.n), 1):
            layout.events[event] = self._left + n * (right - self._left) / len(senders)


def _raise_scale(
    positions: Positions, place: Callable[[float], Positions], goal: float, room: float
) -> Positions:
    """Raise the scale step by step until it has reached the `goal`, while the steps fit."""
    while positions.scale < goal:
        wider = place(positions.scale * SCALE_STEP)
        if wider.width > room:
            break
        positions = wider
    return positions


def _choose_captions(
    captions: Sequence[Caption], place: Callable[[Sequence[Caption]], Positions], room: float
) -> list[Caption]:
    """Return the captions that fit, adding them greedily in their order.

    `place` lays out the steps with some captions. Important ones may exceed the `room` by their
    factor in `SQUEEZES`.
    """
    tried = captions[:MAX_TRIED]
    do_all_fit = place(tried).width <= room  # then none needs a trial of its own
    are_few = sum(1 for caption in tried if caption.rank in SQUEEZES) <= MAX_FEW_CAPTIONS
    chosen: list[Caption] = []

    def fits(caption: Caption) -> bool:
        words = sum(each.words for each in (*chosen, caption))
        # An important caption of one word is exempt from the limit on words.
        is_cheap = caption.words == 1 and caption.rank <= Rank.KIND
        if words > WORD_LIMITS.get(caption.rank, inf) and not is_cheap:
            return False
        squeeze = SQUEEZES.get(caption.rank, 1)
        if are_few and caption.rank in SQUEEZES:
            squeeze = max(squeeze, FEW_CAPTIONS_SQUEEZE)
        return do_all_fit or place([*chosen, caption]).width <= room * squeeze

    for caption in tried:
        # The versions are the whole caption and, for an important message, its first row alone.
        best = next(filter(fits, caption.list_versions()), None)
        if best and len(chosen) < MAX_CAPTIONS:
            chosen.append(best)
    return chosen
