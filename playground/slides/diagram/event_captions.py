"""Lists the captions that the events of a space-time diagram could have, each with a rank.

An event is a dot on a node's lifeline. It has at most two captions. Above it stands its cause: an
input, a timer or a fault. Below it stand its outputs, or else its new status or changed fields. A
global step is a vertical line with a caption.

A figure has room for few captions, so `layout` keeps them by `Rank`. Here only the ranks' order
matters, and not their names: ESSENTIAL, STORY, KIND, VALUE, TRANSIENT, and last REPEAT.

`traffic` says whether the figure is an outline. A ring marks the event of a violation, or the
decisive one. A caption needs its first `least` rows.
"""

from collections.abc import Iterator, Mapping, Sequence

from playground.protocol import Pid
from playground.session.verbs import PARTITION_VERBS, StepVerb
from playground.slides.diagram.captions import FLAT_GAP, Caption, Rank, list_global_steps
from playground.slides.diagram.cards import NO_CARD, CardContents
from playground.slides.diagram.events import NodeEvent, RunStep
from playground.slides.diagram.rings import find_rings
from playground.slides.diagram.summary import Beat, Focus
from playground.slides.diagram.traffic import SlideTraffic
from playground.slides.diagram.wording import Wording
from playground.slides.label_text import repeats
from playground.slides.prose import space_out
from playground.text.styled_text import Line
from playground.views.event_text import split_label
from playground.views.node_rows import VariableRow

MAX_ECHOED_OUTPUTS = 5
"""In a figure with more outputs, one that another node has had is hardly worth a caption."""

MAX_NAMED_TIMES = 3
"""In an overview with more vertical lines, their times are among the first captions to go."""

MIN_STAMPS = 4
MIN_STAMP_PARTS = 3
"""A figure whose outputs are so many, of one kind, and have so many parts, is taken to be about
timestamps. These are there to be compared, so all are essential if a caption may have two rows."""

TWO_ROW_GAP = 125
"""If lifelines are further apart than so many pixels, a caption may have two rows."""


class _Outputs:
    """The events with outputs in a figure.

    echoes           those whose outputs another node has had before
    has_many_echoes  there are too many outputs to caption the echoes too
    are_stamps       they are many, and differ only in the parts of one kind, as timestamps do
    """

    def __init__(self, events: Sequence[NodeEvent]) -> None:
        self.events = events
        # By outputs, the first node that has them. In reverse, the first overwrites the others.
        first_nodes = {tuple(event.outputs): event.pid for event in reversed(events)}
        self.echoes = {event for event in events if first_nodes[tuple(event.outputs)] != event.pid}
        # Echoes that all repeat the same output, such as one decision, are never too many.
        is_varied = len({tuple(event.outputs) for event in self.echoes}) > 1
        self.has_many_echoes = is_varied and len(events) > MAX_ECHOED_OUTPUTS
        self.are_stamps = _are_stamps(events)


def _are_stamps(events: Sequence[NodeEvent]) -> bool:
    if len(events) < MIN_STAMPS or any(len(event.outputs) != 1 for event in events):
        return False
    is_one_kind = len({type(event.emitted[0]).__name__ for event in events}) == 1
    parts = (split_label(event.emitted[0])[1] for event in events)
    return is_one_kind and min(map(len, parts)) >= MIN_STAMP_PARTS


class EventCaptioner:
    """Captions some steps of a figure whose lifelines are `gap` pixels apart.

    It does not repeat what is `on_cards`, the boxes with each node's state at the right.
    """

    def __init__(
        self,
        steps: Sequence[RunStep],
        beat: Beat,
        focus: Focus,
        wording: Wording,
        traffic: SlideTraffic,
        on_cards: Mapping[Pid, CardContents],
        gap: int,
    ) -> None:
        self._steps = steps
        self._beat = beat
        self._focus = focus
        self._wording = wording
        self._on_cards = on_cards
        self._max_rows = 2 if gap > TWO_ROW_GAP else 1
        self._gap = gap
        self._is_overview = focus.view == "overview"
        self._events = [event for step in steps for event in step.events.values()]
        self._changes = {e: wording.fields.list_changes(e, beat.fields) for e in self._events}
        self._traffic = traffic
        self._rings = find_rings(steps, focus)
        self._outputs = _Outputs([event for event in self._events if event.outputs])

    def list_captions(self) -> list[Caption]:
        captions: list[Caption] = []
        earlier_causes: set[tuple[Pid, str]] = set()
        for event in self._events:
            is_repeat = (event.pid, event.cause) in earlier_causes
            captions += self._caption_cause(event, is_repeat)
            if event.outputs:
                captions.append(self._caption_outputs(event))
            else:
                captions += self._caption_changes(event)
            earlier_causes.add((event.pid, event.cause))
        return captions

    def caption_global_steps(self) -> Iterator[Caption]:
        global_steps = list_global_steps(self._steps)
        has_many_times = self._is_overview and len(global_steps) > MAX_NAMED_TIMES
        for step in global_steps:
            if step.n in self._focus.cited or step.verb in PARTITION_VERBS:
                rank = Rank.ESSENTIAL
            elif step.verb is StepVerb.ADVANCE and has_many_times:
                rank = Rank.VALUE
            else:
                rank = Rank.STORY
            yield Caption(rank, "moment", [step], [self._wording.name_global_step(step)])

    def _caption_cause(self, event: NodeEvent, is_repeat: bool) -> Iterator[Caption]:
        """Yield the caption above an event, if it has a cause or a ring with words such as
        "violation".

        It `is_repeat` if its node has had the same cause earlier in the figure.
        """
        cause = self._wording.describe_cause(event, self._max_rows)
        alarm = self._rings[event].caption if event in self._rings else ()
        if alarm or event.n in self._focus.cited or event.is_turning_point:
            rank = Rank.ESSENTIAL
        elif event.verb is StepVerb.FIRE:
            rank = self._rank_timer(event, is_repeat)
        else:
            rank = Rank.STORY
        if rows := [*alarm, *cause]:
            if self._gap < FLAT_GAP:  # there is room for only one row
                rows = [space_out(rows, 2)]
            yield Caption(rank, "above", [event], rows, least=len(rows))

    def _rank_timer(self, event: NodeEvent, is_repeat: bool) -> Rank:
        """Rank a timer's caption. Repeats rank lowest, as do unnarrated timers without effect."""
        is_routine = self._traffic.routine.issuperset(event.sent) and not self._changes[event]
        if is_repeat or (is_routine and not self._beat.mentions(event.cause_kind)):
            return Rank.REPEAT
        return Rank.VALUE if self._traffic.is_outline else Rank.KIND

    def _caption_outputs(self, event: NodeEvent) -> Caption:
        """Caption an event's outputs. An echo of another node's is shortened, and may rank low."""
        outputs = self._outputs
        rows = self._wording.describe_outputs(event, self._max_rows)
        if outputs.are_stamps and self._max_rows > 1:
            rows = self._wording.stack_stamp(event.emitted[0])
            return Caption(Rank.ESSENTIAL, "output", [event], rows, least=len(rows))
        if event in self._rings or event.n in self._focus.cited:
            return Caption(Rank.ESSENTIAL, "output", [event], rows)
        if event.mode == "traitor":  # a Byzantine node's outputs mean nothing
            return Caption(Rank.REPEAT, "output", [event], rows)
        if event not in outputs.echoes or self._focus.view == "row":
            is_result = event is outputs.events[-1]
            return Caption(Rank.ESSENTIAL if is_result else Rank.STORY, "output", [event], rows)
        if len(event.outputs) == 1:
            rows = self._wording.abbreviate_output(event.outputs[0])
        rank = Rank.REPEAT if outputs.has_many_echoes else Rank.STORY
        return Caption(rank, "output", [event], rows)

    def _caption_changes(self, event: NodeEvent) -> Iterator[Caption]:
        """Caption a new leader or a mishap, such as an ignored message, or else changed fields.

        Fields need a reason: a cited step, a "row", or a narration outside an overview.
        """
        status = self._describe_status(event)
        if status and (event.view.leads or event.mishap):
            yield Caption(Rank.KIND, "below", [event], status)
            return
        changes = self._list_unshown_changes(event)
        notes = [self._wording.format_row(row, "") for row in changes]
        if event.n in self._focus.cited or self._focus.view == "row":
            if rows := [*notes, *status]:
                yield Caption(Rank.STORY, "below", [event], rows[: self._max_rows])
        elif notes and self._is_narrated(changes) and not self._is_overview:
            yield Caption(Rank.TRANSIENT, "below", [event], notes[: self._max_rows])

    def _describe_status(self, event: NodeEvent) -> list[Line]:
        """Return an event's new status or its mishap, unless the node's card shows that status."""
        is_on_card = self._on_cards.get(event.pid, NO_CARD).status == event.view.status
        return [] if is_on_card and not event.mishap else self._wording.describe_status(event)

    def _is_narrated(self, changes: Sequence[VariableRow]) -> bool:
        """Check whether the script has chosen the fields, or its words name one of them."""
        return bool(self._beat.fields) or any(self._beat.mentions(row.name) for row in changes)

    def _list_unshown_changes(self, event: NodeEvent) -> list[VariableRow]:
        """Return an event's changes, except those that its node's card or its messages show."""
        if self._focus.view == "row":
            return self._changes[event]
        card = self._on_cards.get(event.pid, NO_CARD)
        sent = [part for message in event.sent for part in message.parts]
        unshown = [row for row in self._changes[event] if not (card.has(row) or repeats(row, sent))]
        if event.n in self._focus.cited:
            return unshown
        return [row for row in unshown if not row.is_empty]
