"""A run's diagram, as one page for each piece of its narration. Each is laid out when drawn."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from copy import copy

from playground.protocol import Pid
from playground.session.state import State
from playground.teaching.slides.diagram import cards, ends
from playground.teaching.slides.diagram.captions import Caption, Rank
from playground.teaching.slides.diagram.cast import CAST_CARD_HEIGHT, draw_cast
from playground.teaching.slides.diagram.cuts import number_sides
from playground.teaching.slides.diagram.drawing import Drawing, Scene
from playground.teaching.slides.diagram.event_captions import EventCaptioner, find_rings
from playground.teaching.slides.diagram.layout import Fitter, Layout, Past
from playground.teaching.slides.diagram.lifelines import ROOMY_GAP, Window, space_lifelines
from playground.teaching.slides.diagram.message_captions import MessageCaptioner, caption_batch
from playground.teaching.slides.diagram.placement import Box
from playground.teaching.slides.diagram.recall import Recall
from playground.teaching.slides.diagram.record import Message, Step
from playground.teaching.slides.diagram.summary import (
    Beat,
    Focus,
    Page,
    count_kinds,
    find_mentioned,
    list_messages,
    list_near,
)
from playground.teaching.slides.diagram.traffic import Traffic, list_batches
from playground.teaching.slides.diagram.wording import Wording
from playground.teaching.slides.slide import MARGIN, TEXT_WIDTH, WIDTH, Figure
from playground.text.english import format_count
from playground.views.hues import Hues
from playground.views.view import NodeView, node_view

MAX_PAST_STEPS = 9
"""The most earlier steps that a page shows faintly. It has all of an earlier page's, or none."""

MAX_BYSTANDERS = 9
"""The most earlier messages in flight that are drawn although the narration ignores them."""

MAX_PAST_CAPTIONS = 3

MAX_OVERTAKEN = 6
"""So many delayed messages can cross the whole figure without hiding its own."""

MAX_STEPS_WITH_CARDS = 30
"""The overview of a longer run needs the cards' room."""

MAX_ROW_STEPS = 30
"""The most steps in one row of a figure that labels everything."""

MAX_ROOMY_LANES = 6
"""More lifelines leave no room for two rows of a label between them."""

ROLE_DEPTH = 46
"""How far below its lifeline the name of a role ends."""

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
            elif page and any(event.interrupts for event in own[0].events.values()):
                page = self._resume(page, first - 1, stop, beat)
            else:
                recent = [start for start in starts[-3:] if first - start <= MAX_PAST_STEPS]
                page = Page(range(first, stop), beat, min(recent, default=first), [*flying])
                starts.append(first)
            yield page
            _update_flying(flying, own)
            first = stop

    def _resume(self, earlier: Page, first: int, stop: int, beat: Beat) -> Page:
        """Return a page that begins with an earlier page's last step, which a crash interrupts."""
        flying = dict.fromkeys(earlier.carried)
        _update_flying(flying, self.steps[earlier.steps.start : first])
        is_recent = first - earlier.steps.start <= MAX_PAST_STEPS
        return Page(
            range(first, stop), beat, earlier.steps.start if is_recent else first, [*flying]
        )

    def list_steps(self, page: Page) -> list[Step]:
        return self.steps[page.steps.start : page.steps.stop]

    def narrow(self, page: Page) -> Diagram:
        """Return this diagram without the nodes that have no part in a page, if they are many."""
        steps = self.list_steps(page)
        used = {pid for step in steps for pid, event in step.events.items() if event.is_visible}
        used |= {pid for message in list_messages(steps) for pid in message.link}
        narrowed = copy(self)
        if used and len(self.lanes) > MAX_ROOMY_LANES:
            narrowed.lanes = [pid for pid in self.lanes if pid in used]
        return narrowed

    def list_rows(self, page: Page, gap: int) -> Iterator[Page]:
        """Divide a page into as many as it takes to label everything."""
        fitter = Fitter(self.lanes, gap, 0, TEXT_WIDTH - ends.MAX_NAME_WIDTH)
        flying = dict.fromkeys(page.carried)
        first = page.steps.start
        while first < page.steps.stop:
            steps = self.steps[first : min(first + MAX_ROW_STEPS, page.steps.stop)]
            beat = page.beat._replace(last=steps[-1].n)
            _, captions = self._caption(steps, beat, Focus("row"), {}, gap)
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
        """Draw a page within these bounds: the names, then the lifelines, and then the cards."""
        is_wide = right - left > TEXT_WIDTH / 2
        is_empty = not any(step.is_visible for step in self.list_steps(page))
        if focus.view == "step" and is_empty and is_wide:
            cast = draw_cast(
                self._list_views(page), self._list_cards(page, focus, CAST_CARD_HEIGHT), top, bottom
            )
            if cast:
                return cast
        ys, gap = space_lifelines(self.lanes, top, bottom)
        has_roles = is_wide and gap >= ROOMY_GAP and ys[self.lanes[-1]] + ROLE_DEPTH <= bottom
        names = ends.list_names(self._list_views(page), self.wording.roles, has_roles)
        shown_cards = self._list_cards(page, focus, gap) if is_wide else []
        start = left + ends.measure_names(names) + SPACING
        end = right - ends.measure_cards(shown_cards)
        scene, layout = self._lay_out(page, focus, shown_cards, gap, start, end - SPACING)
        figure = Drawing(scene, Window(Box(start, top, end, bottom), ys, gap, layout)).finish()
        elements = [*figure.elements]
        for pid, rows in names.items():
            elements += ends.draw_name(rows, left, ys[pid], gap)
        elements += ends.draw_cards(shown_cards, ys, end, top, bottom)
        remarks = [*figure.remarks, *self._describe_unseen(page, scene.carried)]
        return figure._replace(elements=elements, remarks=remarks)

    def _get_state_before(self, page: Page) -> State:
        return self.steps[max(page.steps.start - 1, 0)].state

    def _list_views(self, page: Page) -> list[NodeView]:
        state = self.steps[page.steps.stop - 1].state
        return [node_view(pid, None, state) for pid in self.lanes if pid in state.world.nodes]

    def _list_cards(self, page: Page, focus: Focus, gap: int) -> list[cards.Card]:
        is_short = len(page.steps) <= MAX_STEPS_WITH_CARDS and not focus.cited
        if focus.view == "row" or (focus.view == "overview" and not is_short):
            return []
        before = self._get_state_before(page)
        writer = cards.CardWriter(self.list_steps(page), before, page, focus, self.wording)
        return writer.list_cards(self.lanes, gap)

    def _lay_out(
        self,
        page: Page,
        focus: Focus,
        shown_cards: Sequence[cards.Card],
        gap: int,
        left: float,
        right: float,
    ) -> tuple[Scene, Layout]:
        steps = self.list_steps(page)
        past = self._recall(page, focus, gap)
        fitter = Fitter(self.lanes, gap, left, right)
        shown = fitter.choose_steps(steps, past, needed={*focus.cited, *focus.violations})
        on_cards = {
            pid: {row.field for row in card.rows if row.field}
            for card in shown_cards
            for pid in card.pids
        }
        traffic, captions = self._caption(shown, page.beat, focus, on_cards, gap)
        is_complete = focus.view == "row"
        layout = fitter.fit(steps, shown, past, captions, is_complete)
        scene = Scene(
            run=self.steps,
            steps=steps,
            before=self._get_state_before(page),
            past=past.steps,
            carried=past.messages,
            traffic=traffic,
            rings=find_rings([*past.steps, *shown], focus),
            focus=focus,
            has_band=focus.view == "step" and not page.is_still,
        )
        return scene, layout

    def _caption(
        self,
        steps: Sequence[Step],
        beat: Beat,
        focus: Focus,
        on_cards: Mapping[Pid, Collection[tuple[str, str]]],
        gap: int,
    ) -> tuple[Traffic, list[Caption]]:
        """Return the messages of some steps, and all their captions, the most needed first."""
        told = beat._replace(words=focus.words or beat.words)
        traffic = Traffic(steps, told, focus, self.wording)
        events = EventCaptioner(steps, beat, focus, self.wording, traffic, on_cards, gap)
        captions = [*events.caption_moments()]
        captions += MessageCaptioner(traffic, self.wording, gap).list_captions()
        captions += events.list_captions()
        if traffic.is_outline:
            captions = [caption for caption in captions if caption.rank <= Rank.KIND]
        return traffic, sorted(captions, key=lambda caption: caption.rank)

    def _recall(self, page: Page, focus: Focus, gap: int) -> Past:
        """Return what a page shows of the time before it."""
        own_steps = self.list_steps(page)
        own = list_messages(own_steps)
        # An edited message or a copy starts where the original did.
        arriving = [message for message in own if message.source.n < own_steps[0].n]
        if focus.view != "step":
            has_more = self._get_state_before(page).step > 0
            return Past((), arriving, is_cut=focus.view == "overview" and has_more)
        flying = [message for message in page.carried if message.end > own_steps[-1].n]
        told = page.beat._replace(words=focus.words or page.beat.words)
        recall = Recall(own, told, self.wording)
        mentioned = find_mentioned(flying, own, page.beat, focus.is_question)
        mentioned = mentioned or recall.find_by_value(list_near(flying, own, told))
        bystanders = [m for m in flying if m.is_tampered or len(flying) <= MAX_BYSTANDERS]
        steps = self.steps[page.past : page.steps.start]
        steps = steps if any(step.is_visible for step in steps) else []
        ended = [m for step in steps for m in step.ended if m.fate != "withdrawn"]
        named = [*mentioned, *recall.find_arrived(ended, mentioned)]
        captions = self._caption_earlier(named, [*ended, *flying], page.beat, gap)
        captions += recall.caption_outputs(steps, own_steps)
        for event, words in find_rings(steps, focus).items():
            captions += [Caption(Rank.STORY, "above", [event], words)] if words else []
        messages = [*dict.fromkeys([*arriving, *mentioned, *bystanders])]
        return Past(steps, messages, captions, mentioned if len(mentioned) <= MAX_OVERTAKEN else ())

    def _caption_earlier(
        self, mentioned: Sequence[Message], earlier: Sequence[Message], beat: Beat, gap: int
    ) -> list[Caption]:
        """Caption the mentioned messages, and briefly any earlier forgery."""
        labels = {
            m: self.wording.stack(m, [part for part in m.parts[:1] if " " not in part])
            for m in earlier
            if m.is_tampered
        }
        labels |= self.wording.label_messages(mentioned, beat)
        batches = list_batches([*labels], labels)[-MAX_PAST_CAPTIONS:]
        return [caption_batch(batch, labels[batch[0]], Rank.STORY, gap) for batch in batches]

    def _describe_unseen(self, page: Page, carried: Sequence[Message]) -> Iterator[str]:
        state = self.steps[page.steps.stop - 1].state
        if unused := len(state.world.nodes.keys() - {*self.lanes}):
            yield f"{format_count(unused, 'idle node')} not drawn"
        drawn = {*carried}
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
