"""A run's diagram, as one page for each piece of its narration. Each is laid out when drawn."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from playground.protocol import Pid
from playground.teaching.slides.diagram import cards
from playground.teaching.slides.diagram.captions import (
    Caption,
    Captioner,
    Rank,
    caption_batch,
    find_rings,
)
from playground.teaching.slides.diagram.cuts import number_sides
from playground.teaching.slides.diagram.drawing import Drawing, Scene
from playground.teaching.slides.diagram.layout import Fitter, Past
from playground.teaching.slides.diagram.lifelines import Window, space_lifelines
from playground.teaching.slides.diagram.placement import Box
from playground.teaching.slides.diagram.record import Message, Step
from playground.teaching.slides.diagram.summary import (
    Beat,
    Focus,
    Page,
    count_kinds,
    find_mentioned,
    list_messages,
)
from playground.teaching.slides.diagram.wording import Wording
from playground.teaching.slides.slide import MARGIN, TEXT_WIDTH, WIDTH, Figure
from playground.text.english import format_count
from playground.views.hues import Hues
from playground.views.view import node_view

MAX_PAST_STEPS = 9
"""The most earlier steps that a page shows faintly. It has all of an earlier page's, or none."""

MAX_BYSTANDERS = 9
"""The most earlier messages in flight that are drawn although the narration ignores them."""

MAX_PAST_CAPTIONS = 3

MAX_STEPS_WITH_CARDS = 30
"""The overview of a longer run needs the cards' room."""

MAX_ROW_STEPS = 30
"""The most steps in one row of a figure that labels everything."""

SPACING = 16
"""The room between the names, the lifelines and the cards."""


class Diagram:
    """A run in beats. `expected` are the fields that its script checks."""

    def __init__(
        self, steps: list[Step], beats: Sequence[Beat], hues: Hues, expected: Collection[str]
    ) -> None:
        self.steps = steps
        self.lanes = order_lanes(steps)
        self.wording = Wording(
            steps, self.lanes, hues, expected, {w for b in beats for w in b.words}
        )
        self.pages = [*self._list_pages(beats)]

    def _list_pages(self, beats: Sequence[Beat]) -> Iterator[Page]:
        starts: list[int] = []
        flying: dict[Message, None] = {}
        page = None
        first = 0
        for beat in beats:
            stop = beat.last - self.steps[0].n + 1
            own = self.steps[first:stop]
            if page and not any(step.is_visible for step in own):
                page = page._replace(steps=range(page.steps.start, stop), beat=beat, is_still=True)
            else:
                recent = [start for start in starts[-3:] if first - start <= MAX_PAST_STEPS]
                page = Page(range(first, stop), beat, min(recent, default=first), [*flying])
                starts.append(first)
            yield page
            _update_flying(flying, own)
            first = stop

    def list_steps(self, page: Page) -> list[Step]:
        return self.steps[page.steps.start : page.steps.stop]

    def list_rows(self, page: Page, gap: int) -> Iterator[Page]:
        """Divide a page into as many as it takes to label everything."""
        fitter = Fitter(self.lanes, gap, 0, TEXT_WIDTH - cards.MAX_NAME_WIDTH)
        flying = dict.fromkeys(page.carried)
        first = page.steps.start
        while first < page.steps.stop:
            steps = self.steps[first : min(first + MAX_ROW_STEPS, page.steps.stop)]
            beat = page.beat._replace(last=steps[-1].n)
            captions = Captioner(steps, beat, Focus("row"), self.wording, {}, gap).list_captions()
            count = fitter.count_fitting(steps, captions)
            if first + count < page.steps.stop:
                count = _find_pause(self.steps[first : first + count + 1])
            beat = beat._replace(last=steps[count - 1].n)
            yield Page(range(first, first + count), beat, first, [*flying])
            _update_flying(flying, steps[:count])
            first += count

    def draw(
        self,
        page: Page,
        top: int,
        bottom: int,
        focus: Focus,
        left: int = MARGIN,
        right: int = WIDTH - MARGIN,
    ) -> Figure:
        steps = self.list_steps(page)
        before = self.steps[max(page.steps.start - 1, 0)].state
        state = steps[-1].state
        ys, gap = space_lifelines(self.lanes, top, bottom)
        is_wide = right - left > TEXT_WIDTH / 2
        views = [node_view(pid, None, state) for pid in self.lanes if pid in state.world.nodes]
        names = cards.list_names(views, has_roles=is_wide and gap > 75)
        is_small = len(steps) <= MAX_STEPS_WITH_CARDS and is_wide and not focus.cited
        shown_cards = []
        if focus.view == "step" or (focus.view == "overview" and is_small):
            writer = cards.CardWriter(steps, before, page, focus, self.wording)
            shown_cards = writer.list_cards(self.lanes, gap)
        cards_left = right - cards.measure_cards(shown_cards)
        area = Box(left + cards.measure_names(names) + SPACING, top, cards_left, bottom)

        on_cards = {
            pid: {row.field for row in card.rows if row.field}
            for card in shown_cards
            for pid in card.pids
        }
        past = self._recall(page, focus, gap)
        fitter = Fitter(self.lanes, gap, area.left, area.right - SPACING)
        needed = [s.n for s in steps if s.n in focus.cited or (s.violates and s.n <= focus.judged)]
        shown = fitter.choose_steps(steps, past, needed)
        captioner = Captioner(shown, page.beat, focus, self.wording, on_cards, gap)
        captions = captioner.list_captions()
        layout = fitter.fit(steps, shown, past, captions, is_complete=focus.view == "row")

        rings = find_rings(past.steps, focus) | captioner.rings
        idle = () if focus.view == "row" else captioner.idle
        scene = Scene(self.steps, steps, before, past.steps, past.messages, idle, rings, focus)
        figure = Drawing(scene, Window(area, ys, gap, layout)).finish()
        elements = [*figure.elements, *cards.draw_cards(shown_cards, ys, cards_left, top, bottom)]
        for pid, rows in names.items():
            elements += cards.draw_name(rows, left, ys[pid], gap)
        remarks = [*figure.remarks, *self._describe_unseen(page, past)]
        return figure._replace(elements=elements, remarks=remarks)

    def _recall(self, page: Page, focus: Focus, gap: int) -> Past:
        """Return what a page shows of the time before it."""
        own = self.list_steps(page)
        now = own[-1].n
        # An edited message or a copy starts where the original did.
        arriving = [m for m in list_messages(own) if m.source.n < own[0].n]
        if focus.view != "step":
            return Past((), arriving)
        flying = [message for message in page.carried if message.end > now]
        mentioned = find_mentioned(flying, page.beat, self.lanes, focus.is_question)
        bystanders = flying if len(flying) <= MAX_BYSTANDERS else []
        steps = self.steps[page.past : page.steps.start]
        ended = (m for step in steps for m in step.ended if m.fate != "withdrawn")
        forged = [message for message in (*ended, *flying) if message.is_tampered]
        batches: dict[object, list[Message]] = {}
        for message in dict.fromkeys([*mentioned, *forged]):
            batches.setdefault((message.label, message.origin), []).append(message)
        captions = [caption_batch(batch, Rank.STORY, gap) for batch in batches.values()]
        captions[MAX_PAST_CAPTIONS:] = []
        for event, words in find_rings(steps, focus).items():
            captions += [Caption(Rank.STORY, "above", [event], words)] if words else []
        messages = [*arriving, *mentioned, *bystanders, *(m for m in flying if m.is_tampered)]
        return Past(steps, [*dict.fromkeys(messages)], captions)

    def _describe_unseen(self, page: Page, past: Past) -> Iterator[str]:
        state = self.steps[page.steps.stop - 1].state
        if unused := len(state.world.nodes.keys() - {*self.lanes}):
            yield f"{format_count(unused, 'idle node')} not drawn"
        drawn = {*past.messages}
        if unseen := [m for m in page.carried if m.end > state.step and m not in drawn]:
            yield f"also in flight: {count_kinds(unseen)}"


def _update_flying(flying: dict[Message, None], steps: Sequence[Step]) -> None:
    for step in steps:
        flying |= dict.fromkeys(step.sent)
        for message in step.ended:
            flying.pop(message, None)


def _find_pause(steps: Sequence[Step]) -> int:
    """Return the index of a late step that can begin a row: after a violation, or of a new kind."""

    def rate(index: int) -> tuple[bool, bool, bool, int]:
        step = steps[index]
        previous = steps[index - 1]
        is_new_kind = bool(
            step.record and previous.record and step.record.kind != previous.record.kind
        )
        return previous.violates, step.action != "deliver", is_new_kind, index

    return max(range(max(len(steps) * 2 // 3, 1), len(steps)), key=rate)


def order_lanes(steps: Sequence[Step]) -> list[Pid]:
    """Return the nodes, by the sides of the first partition. A large run omits unused ones."""
    pids = steps[-1].state.world.rules.pids
    used = {pid for step in steps for pid in step.events}
    used |= {pid for step in steps for message in step.sent for pid in message.link}
    cuts = (number_sides(step.state.world) for step in steps if step.action == "cut")
    side = next((sides for sides in cuts if any(sides.values())), {})
    shown = [pid for pid in pids if pid in used or len(pids) <= 9] or pids
    return sorted(shown, key=lambda pid: side.get(pid, 0))
