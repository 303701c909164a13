"""A run's diagram, as one page for each piece of its narration. Each is laid out when drawn.

A page is the steps that a `Beat` covers. A page can be drawn in several ways, of which a `Focus`
chooses one. Its width is shared out from the outside in: the nodes' names and their cards take what
they need, and the lifelines get the rest.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from copy import copy

from playground.protocol import Pid
from playground.session.state import State
from playground.session.verbs import StepVerb
from playground.slides.diagram import cards, ends
from playground.slides.diagram.captions import Caption, Rank
from playground.slides.diagram.card_rows import RowChooser
from playground.slides.diagram.cast import CAST_CARD_HEIGHT, draw_cast
from playground.slides.diagram.cuts import number_sides
from playground.slides.diagram.drawing import DiagramScene, SceneRenderer
from playground.slides.diagram.event_captions import EventCaptioner
from playground.slides.diagram.events import RunStep, Transfer
from playground.slides.diagram.layout import Fitter, Layout
from playground.slides.diagram.lifelines import ROOMY_GAP, Window, space_lifelines
from playground.slides.diagram.message_captions import MessageCaptioner
from playground.slides.diagram.paging import find_row_end, list_in_flight_after, list_pages
from playground.slides.diagram.parts import label_run
from playground.slides.diagram.placement import Box
from playground.slides.diagram.recall import recall_past
from playground.slides.diagram.rings import find_rings
from playground.slides.diagram.summary import (
    Beat,
    DiagramPage,
    Focus,
    count_kinds,
    list_messages,
)
from playground.slides.diagram.traffic import SlideTraffic
from playground.slides.diagram.wording import Wording
from playground.slides.slide import MARGIN, TEXT_WIDTH, WIDTH, Figure
from playground.text.english import format_count
from playground.views.hues import Hues
from playground.views.node_view import NodeView, node_view
from playground.views.partitions import partition_of

MAX_STEPS_WITH_CARDS = 30
"""The overview of a longer run needs the cards' room."""

MAX_ROW_STEPS = 30
"""The most steps in one row of a figure that labels everything."""

MAX_ROOMY_LIFELINES = 6
"""More lifelines leave no room for two rows of a label between them."""

MAX_LIFELINES_WITH_IDLE = 9
"""A run with more nodes has no lifelines for those that take no part in it."""

ROLE_DEPTH = 46
"""How far below its lifeline the name of a role ends."""

SPACING = 16
"""The room between the names, the lifelines and the cards."""


class Diagram:
    """A run in beats. `expected` are the fields that its script checks.

    `lifelines` has the node of each, from the top. A `gap` is the distance of these.
    """

    def __init__(
        self, steps: list[RunStep], beats: Sequence[Beat], hues: Hues, expected: Collection[str]
    ) -> None:
        self.steps = steps
        self.lifelines = order_lifelines(steps)
        narrated = {word for beat in beats for word in beat.words}
        label_run(steps, hues, narrated)
        self.wording = Wording(steps, self.lifelines, hues, expected, narrated)
        self.pages = [*list_pages(steps, beats)]

    def list_steps(self, page: DiagramPage) -> list[RunStep]:
        return self.steps[page.steps.start : page.steps.stop]

    def narrow(self, page: DiagramPage) -> Diagram:
        """Return this diagram without the nodes that have no part in a page, if its lifelines are
        more than `MAX_ROOMY_LIFELINES`.
        """
        steps = self.list_steps(page)
        used = {pid for step in steps for pid, event in step.events.items() if event.is_visible}
        used |= {pid for message in list_messages(steps) for pid in message.link}
        narrowed = copy(self)
        if used and len(self.lifelines) > MAX_ROOMY_LIFELINES:
            narrowed.lifelines = [pid for pid in self.lifelines if pid in used]
        return narrowed

    def list_rows(self, page: DiagramPage, gap: int) -> Iterator[DiagramPage]:
        """Divide a page into consecutive ones, each of which has room for all its labels."""
        fitter = Fitter(self.lifelines, gap, 0, TEXT_WIDTH - ends.MAX_NAME_WIDTH)
        in_flight = page.carried  # the messages in flight before the row
        first = page.steps.start
        while first < page.steps.stop:
            steps = self.steps[first : min(first + MAX_ROW_STEPS, page.steps.stop)]
            beat = page.beat._replace(last=steps[-1].n)
            _, captions = self._caption(steps, beat, Focus("row"), {}, gap)
            count = fitter.count_fitting(steps, captions)
            if first + count < page.steps.stop:  # another row follows, so find a natural break
                count = find_row_end(self.steps[first : first + count + 1])
            beat = beat._replace(last=steps[count - 1].n)
            yield DiagramPage(range(first, first + count), beat, first, in_flight)
            in_flight = list_in_flight_after(in_flight, steps[:count])
            first += count

    def draw(
        self,
        page: DiagramPage,
        top: int,
        bottom: int,
        focus: Focus,
        left: int = MARGIN,
        right: int = WIDTH - MARGIN,
    ) -> Figure:
        """Draw a page within these bounds: the names, then the lifelines, and then the cards."""
        is_wide = right - left > TEXT_WIDTH / 2  # half a slide has no room for roles and cards
        is_empty = not any(step.is_visible for step in self.list_steps(page))
        if focus.view == "step" and is_empty and is_wide:
            # With nothing to draw on lifelines, the page introduces the nodes, if that fits.
            cast = draw_cast(
                self._list_views(page), self._list_cards(page, focus, CAST_CARD_HEIGHT), top, bottom
            )
            if cast:
                return cast
        ys, gap = space_lifelines(self.lifelines, top, bottom)
        has_roles = is_wide and gap >= ROOMY_GAP and ys[self.lifelines[-1]] + ROLE_DEPTH <= bottom
        names = ends.list_names(self._list_views(page), self.wording.roles, has_roles)
        shown_cards = self._list_cards(page, focus, gap) if is_wide else []
        start = left + ends.measure_names(names) + SPACING
        end = right - ends.measure_cards(shown_cards)
        scene, layout = self._lay_out(page, focus, shown_cards, gap, start, end - SPACING)
        figure = SceneRenderer(
            scene, Window(Box(start, top, end, bottom), ys, gap, layout)
        ).finish()
        elements = [*figure.elements]
        for pid, rows in names.items():
            elements += ends.draw_name(rows, left, ys[pid], gap)
        elements += ends.draw_cards(shown_cards, ys, end, top, bottom)
        remarks = [*figure.remarks, *self._describe_unseen(page, scene.carried)]
        return figure._replace(elements=elements, remarks=remarks)

    def _get_state_before(self, page: DiagramPage) -> State:
        return self.steps[max(page.steps.start - 1, 0)].state

    def _list_views(self, page: DiagramPage) -> list[NodeView]:
        state = self.steps[page.steps.stop - 1].state
        return [node_view(pid, None, state) for pid in self.lifelines if pid in state.world.nodes]

    def _list_cards(self, page: DiagramPage, focus: Focus, gap: int) -> list[cards.Card]:
        """Return the boxes with the nodes' state. A row has none, and neither has an overview that
        needs their room for many steps, or for the labels of cited ones.
        """
        needs_room = len(page.steps) > MAX_STEPS_WITH_CARDS or bool(focus.cited)
        if focus.view == "row" or (focus.view == "overview" and needs_room):
            return []
        steps = self.list_steps(page)
        chooser = RowChooser(steps, self._get_state_before(page), page, focus, self.wording)
        rows = {pid: chooser.list_rows(pid) for pid in self.lifelines}
        has_outputs = any(event.outputs for step in steps for event in step.events.values())
        # Outputs tell the outcome of a whole run, and half of a state might contradict them.
        return cards.fit_cards(rows, gap, is_all_or_none=focus.view == "overview" and has_outputs)

    def _lay_out(
        self,
        page: DiagramPage,
        focus: Focus,
        shown_cards: Sequence[cards.Card],
        gap: int,
        left: float,
        right: float,
    ) -> tuple[DiagramScene, Layout]:
        """Choose the past, the steps and the captions that fit between `left` and `right`."""
        steps = self.list_steps(page)
        past = recall_past(self.steps, page, focus, self.wording, gap)
        fitter = Fitter(self.lifelines, gap, left, right)
        shown = fitter.choose_steps(steps, past, needed={*focus.cited, *focus.violations})
        on_cards = {pid: card.contents for card in shown_cards for pid in card.pids}
        traffic, captions = self._caption(shown, page.beat, focus, on_cards, gap)
        is_complete = focus.view == "row"
        layout = fitter.fit(steps, shown, past, captions, is_complete)
        scene = DiagramScene(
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
        steps: Sequence[RunStep],
        beat: Beat,
        focus: Focus,
        on_cards: Mapping[Pid, cards.CardContents],
        gap: int,
    ) -> tuple[SlideTraffic, list[Caption]]:
        """Return the messages of some steps, and all their captions, the most needed first."""
        traffic = SlideTraffic(steps, focus.reword(beat), focus, self.wording)
        events = EventCaptioner(steps, beat, focus, self.wording, traffic, on_cards, gap)
        captions = [*events.caption_global_steps()]
        captions += MessageCaptioner(traffic, self.wording, gap).list_captions()
        captions += events.list_captions()
        if traffic.is_outline:
            captions = [caption for caption in captions if caption.rank <= Rank.KIND]
        return traffic, sorted(captions, key=lambda caption: caption.rank)

    def _describe_unseen(self, page: DiagramPage, carried: Sequence[Transfer]) -> Iterator[str]:
        """Yield remarks on the nodes and the messages in flight that a figure does not draw."""
        state = self.steps[page.steps.stop - 1].state
        if unused := len(state.world.nodes.keys() - {*self.lifelines}):
            yield f"{format_count(unused, 'idle node')} not drawn"
        drawn = {*carried}
        if unseen := [m for m in page.carried if m.end > state.step and m not in drawn]:
            yield f"also in flight: {count_kinds(unseen)}"


def order_lifelines(steps: Sequence[RunStep]) -> list[Pid]:
    """Return the nodes, by the sides of the first partition. A large run omits unused ones."""
    pids: Sequence[Pid] = steps[-1].state.world.rules.pids
    if len(pids) > MAX_LIFELINES_WITH_IDLE:
        used = {pid for step in steps for pid in step.events}
        used |= {pid for step in steps for message in step.sent for pid in message.link}
        pids = [pid for pid in pids if pid in used] or pids
    sides = _find_first_sides(steps)
    return sorted(pids, key=lambda pid: sides.get(pid, 0))


def _find_first_sides(steps: Sequence[RunStep]) -> dict[Pid, int]:
    """Return the number of each node's side in the run's first partition, or {}."""
    for step in steps:
        if step.verb is StepVerb.CUT and partition_of(step.state.world).split:
            return number_sides(step.state.world)
    return {}
