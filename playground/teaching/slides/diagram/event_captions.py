"""Lists what a figure could say about its events, and about steps that concern all nodes."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.teaching.slides.diagram.captions import FLAT_GAP, Caption, Rank, list_moments
from playground.teaching.slides.diagram.record import FAULTS, Event, Step
from playground.teaching.slides.diagram.summary import Beat, Focus, list_words
from playground.teaching.slides.diagram.traffic import Traffic
from playground.teaching.slides.diagram.wording import Wording, repeats
from playground.teaching.slides.prose import space_out
from playground.text.styled_text import Line, line
from playground.views.node_rows import VariableRow

MAX_ECHOED_OUTPUTS = 5
"""In a figure with more outputs, one that another node has had is hardly worth a caption."""

MAX_NAMED_TIMES = 3

MAX_NAMED_INPUTS = 9
"""An outline with more names the first and the last, or their captions would take all its width."""


def find_rings(steps: Sequence[Step], focus: Focus) -> dict[Event, list[Line]]:
    """Return the events to ring, with the words for each. One of a step's events has them all."""
    rings: dict[Event, list[Line]] = {}
    for step in steps:
        words = [line(("decisive", "now"))] if step.n == focus.decisive else []
        if step.violates and step.n in focus.violations:
            words.append(line(("✗ violation", "bad")))
        if words and step.events:
            *others, last = _list_blamed(step)
            rings |= {event: [] for event in others}
            rings[last] = words
    return rings


def _list_blamed(step: Step) -> list[Event]:
    """Prefer loyal nodes with an output, and among them those that the verdict names."""
    events = [*step.events.values()]
    events = [event for event in events if event.is_visible] or events
    events = [event for event in events if event.outputs and event.mode != "traitor"] or events
    named = list_words(" ".join(why for _, why in step.record.broken) if step.record else "")
    return [event for event in events if event.pid in named] or events[:1]


class _Outputs:
    """The events with outputs in a figure.

    echoes           those whose outputs another node has had before
    has_many_echoes  there are too many outputs to caption the echoes too
    are_stamps       they are many, and differ only in the parts of one kind, as timestamps do
    """

    def __init__(self, events: Sequence[Event]) -> None:
        self.events = events
        firsts = {tuple(event.outputs): event.pid for event in reversed(events)}
        self.echoes = {event for event in events if firsts[tuple(event.outputs)] != event.pid}
        is_varied = len({tuple(event.outputs) for event in self.echoes}) > 1
        self.has_many_echoes = is_varied and len(events) > MAX_ECHOED_OUTPUTS
        texts = [output for event in events for output in event.outputs]
        is_one_kind = len({text.partition(" ")[0] for text in texts}) == 1
        has_parts = all(text.count(SEPARATOR) > 1 for text in texts)
        self.are_stamps = is_one_kind and has_parts and len(texts) == len(events) > 3


class EventCaptioner:
    """Captions some steps. `on_cards` has the fields that each node's card shows, with values."""

    def __init__(
        self,
        steps: Sequence[Step],
        beat: Beat,
        focus: Focus,
        wording: Wording,
        traffic: Traffic,
        on_cards: Mapping[Pid, Collection[tuple[str, str]]],
        gap: int,
    ) -> None:
        self._steps = steps
        self._beat = beat
        self._focus = focus
        self._wording = wording
        self._on_cards = on_cards
        self._rows = 2 if gap > 125 else 1  # of one caption, with a row of the next node's to spare
        self._gap = gap
        self._is_overview = focus.view == "overview"
        self._events = [event for step in steps for event in step.events.values()]
        self._changes = {e: wording.list_changes(e, beat.fields) for e in self._events}
        self._traffic = traffic
        inputs = [event for event in self._events if event.action == "ask"]
        has_many_inputs = traffic.is_outline and len(inputs) > MAX_NAMED_INPUTS
        self._middle_inputs = {*inputs[1:-1]} if has_many_inputs else set()
        self._rings = find_rings(steps, focus)
        self._outputs = _Outputs([event for event in self._events if event.outputs])

    def list_captions(self) -> list[Caption]:
        captions: list[Caption] = []
        said: set[tuple[Pid, str]] = set()
        for event in self._events:
            captions += self._caption_cause(event, is_repeat=(event.pid, event.cause) in said)
            captions += (
                [self._caption_outputs(event)] if event.outputs else self._caption_changes(event)
            )
            said.add((event.pid, event.cause))
        return captions

    def caption_moments(self) -> Iterator[Caption]:
        moments = list_moments(self._steps)
        for step in moments:
            if step.n in self._focus.cited or step.action in ("cut", "heal"):
                rank = Rank.ESSENTIAL
            elif step.action == "advance" and self._is_overview and len(moments) > MAX_NAMED_TIMES:
                rank = Rank.VALUE
            else:
                rank = Rank.STORY
            yield Caption(rank, "moment", [step], [self._wording.name_moment(step)])

    def _caption_cause(self, event: Event, is_repeat: bool) -> Iterator[Caption]:
        rows = self._wording.describe_cause(event, self._rows)
        alarm = self._rings.get(event, [])
        if alarm or event.n in self._focus.cited or event.action in FAULTS:
            rank = Rank.ESSENTIAL
        elif event.action == "fire":
            rank = self._rank_timer(event, is_repeat)
        elif event in self._middle_inputs:
            rank = Rank.REPEAT
        else:
            rank = Rank.STORY
        if rows := [*alarm, *rows]:
            rows = [space_out(rows, 2)] if self._gap < FLAT_GAP else rows
            yield Caption(rank, "above", [event], rows, len(rows))

    def _rank_timer(self, event: Event, is_repeat: bool) -> Rank:
        is_routine = self._traffic.routine.issuperset(event.sent) and not self._changes[event]
        if is_repeat or (is_routine and not self._beat.mentions(event.cause.partition(" ")[0])):
            return Rank.REPEAT
        return Rank.VALUE if self._traffic.is_outline else Rank.KIND

    def _caption_outputs(self, event: Event) -> Caption:
        outputs = self._outputs
        rows = self._wording.describe_outputs(event, self._rows)
        if outputs.are_stamps and self._rows > 1:
            rows = self._wording.stack_stamp(event.outputs[0])
            return Caption(Rank.ESSENTIAL, "below", [event], rows, len(rows))
        if event in self._rings or event.n in self._focus.cited:
            return Caption(Rank.ESSENTIAL, "below", [event], rows)
        if event.mode == "traitor":  # whose outputs mean nothing
            return Caption(Rank.REPEAT, "below", [event], rows)
        if event not in outputs.echoes or self._focus.view == "row":
            is_result = event is outputs.events[-1]
            return Caption(Rank.ESSENTIAL if is_result else Rank.STORY, "below", [event], rows)
        if len(event.outputs) == 1:
            rows = self._wording.abbreviate_output(event.outputs[0])
        rank = Rank.REPEAT if outputs.has_many_echoes else Rank.STORY
        return Caption(rank, "below", [event], rows)

    def _caption_changes(self, event: Event) -> Iterator[Caption]:
        is_on_card = ("", event.view.status) in self._on_cards.get(event.pid, ())
        status = [] if is_on_card and not event.is_mishap else self._wording.describe_status(event)
        changes = self._list_unsaid(event)
        notes = [self._wording.format_row(row, "") for row in changes]
        is_wanted = self._beat.fields or any(self._beat.mentions(row.name) for row in changes)
        is_needed = event.n in self._focus.cited or self._focus.view == "row"
        if status and (event.view.leads or event.is_mishap):
            yield Caption(Rank.KIND, "below", [event], status)
        elif is_needed and (notes or status):
            yield Caption(Rank.STORY, "below", [event], [*notes, *status][: self._rows])
        elif notes and is_wanted and not self._is_overview:
            yield Caption(Rank.CHANGE, "below", [event], notes[: self._rows])

    def _list_unsaid(self, event: Event) -> list[VariableRow]:
        """Return an event's changes, except those that its node's card or its messages show."""
        if self._focus.view == "row":
            return self._changes[event]
        on_card = self._on_cards.get(event.pid, ())
        sent = [part for message in event.sent for part in message.parts]
        values = dict(on_card)
        # A list on the card has the entries that it had before.
        changes = [
            row
            for row in self._changes[event]
            if not f"{values.get(row.name)} ".startswith(f"{row.now} ")
        ]
        is_cited = event.n in self._focus.cited
        return [row for row in changes if not repeats(row, sent) and (is_cited or not row.is_empty)]
