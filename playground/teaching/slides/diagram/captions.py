"""Lists everything that a figure could say about its steps, and ranks it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum
from functools import cached_property
from typing import Literal

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.teaching.slides.diagram.record import FAULTS, Event, Message, Step
from playground.teaching.slides.diagram.summary import (
    Beat,
    Focus,
    find_idle,
    list_messages,
    list_words,
)
from playground.teaching.slides.diagram.wording import Rows, Wording, measure_label, repeats
from playground.teaching.slides.prose import space_out
from playground.text.styled_text import Line, line, plain_text
from playground.views.node_rows import VariableRow

FLAT_GAP = 85
"""Between closer lifelines, a caption is one row."""

MAX_ECHOED_OUTPUTS = 5
"""In a figure with more outputs, one that another node has had is hardly worth a caption."""

MAX_DETAILED_BATCHES, MAX_DETAILED_ARROWS = 9, 20
"""The overview of a larger run is an outline: it names the kinds of its messages, and has values
only where they count its attempts."""

MAX_DETAILED_FORGERIES = 4
"""An overview with more gives only their kinds. Their colours still tell their values apart."""

MAX_NAMED_TIMES = 3

ATTEMPTS = range(3, 9)
"""How many attempts, such as ballots or terms, an outline counts."""

Subject = Event | Message | Step

Place = Literal["above", "below", "arrows", "moment"]


class Rank(IntEnum):
    """How much a figure needs a caption. The first is needed most."""

    ESSENTIAL = 0  # violations, forgeries, faults and cited events
    STORY = 1  # inputs, outputs, losses, rounds, and the messages that the narration names
    KIND = 2  # the first message of each kind, timers and elections
    OPENING = 3  # a message with new values that begins an exchange
    VALUE = 4  # any other message with new values
    CHANGE = 5  # a value that a field has only for a while
    REPEAT = 6  # what another caption has said already, and routine messages


@dataclass(eq=False)
class Caption:
    """Rows of text for an event, for a step that concerns all nodes, or for equal messages.

    The first `least` rows are needed.
    """

    rank: Rank
    place: Place
    subjects: Sequence[Subject]
    rows: Sequence[Line]
    least: int = 1

    @cached_property
    def width(self) -> float:
        return measure_label(self.rows)

    def list_versions(self) -> list[Caption]:
        """Return it, and then a shorter one if that is better than none: a message's bare kind."""
        if self.place != "arrows" or self.rank > Rank.KIND or len(self.rows) == 1:
            return [self]
        return [self, replace(self, rows=self.rows[:1])]

    @cached_property
    def words(self) -> int:
        return sum(len(plain_text(row).split()) for row in self.rows)


def list_moments(steps: Sequence[Step]) -> list[Step]:
    """Return the steps that get a vertical line. Time that passes twice in a row gets one."""
    moments = []
    for step, following in zip(steps, [*steps[1:], None], strict=True):
        goes_on = step.action == "advance" and following and following.action == "advance"
        is_eventful = any(event.is_visible for event in step.events.values())
        if step.is_moment and (is_eventful or not goes_on):
            moments.append(step)
    return moments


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


def _find_unheard(steps: Sequence[Step]) -> set[Message]:
    """Return the messages that are lost at the end of a round, because their receivers are down."""
    ends = (step for step in steps if step.action == "tick")
    lost = ((m, step) for step in ends for m in step.ended if m.fate == "lost")
    return {message for message, step in lost if message.envelope.dst in step.state.world.down}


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


class Captioner:
    """Captions some steps. `on_cards` has the fields that each node's card shows, with values."""

    def __init__(
        self,
        steps: Sequence[Step],
        beat: Beat,
        focus: Focus,
        wording: Wording,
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
        self._messages = list_messages(steps)
        self._changes = {e: wording.list_changes(e, beat.fields) for e in self._events}
        changing = {e for e in self._events if self._changes[e] or e.outputs or e.status}
        self.idle = find_idle(self._messages, beat, changing)
        self.idle |= set() if "lost" in beat.words else _find_unheard(steps)
        self.rings = find_rings(steps, focus)
        self._labels = wording.label_messages(self._messages, beat)
        self._batches = list_batches(self._messages, self._labels)
        is_large = (
            len(self._batches) > MAX_DETAILED_BATCHES or len(self._messages) > MAX_DETAILED_ARROWS
        )
        self._is_outline = self._is_overview and is_large
        self._outputs = _Outputs([event for event in self._events if event.outputs])

    def list_captions(self) -> list[Caption]:
        """Return the captions, the most needed first."""
        captions = [*self._caption_moments(), *self._caption_messages()]
        said: set[tuple[Pid, str]] = set()
        for event in self._events:
            captions += self._caption_cause(event, is_repeat=(event.pid, event.cause) in said)
            captions += (
                [self._caption_outputs(event)] if event.outputs else self._caption_changes(event)
            )
            said.add((event.pid, event.cause))
        if self._is_outline:
            captions = [caption for caption in captions if caption.rank <= Rank.KIND]
        return sorted(captions, key=lambda caption: caption.rank)

    def _caption_moments(self) -> Iterator[Caption]:
        moments = list_moments(self._steps)
        for step in moments:
            if step.n in self._focus.cited or step.action in ("cut", "heal"):
                rank = Rank.ESSENTIAL
            elif step.action == "advance" and self._is_overview and len(moments) > MAX_NAMED_TIMES:
                rank = Rank.VALUE
            else:
                rank = Rank.STORY
            yield Caption(rank, "moment", [step], [self._wording.name_moment(step)])

    # ---- events

    def _caption_cause(self, event: Event, is_repeat: bool) -> Iterator[Caption]:
        rows = self._wording.describe_cause(event, self._rows)
        alarm = self.rings.get(event, [])
        if alarm or event.n in self._focus.cited or event.action in FAULTS:
            rank = Rank.ESSENTIAL
        elif event.action == "fire":
            rank = self._rank_timer(event, is_repeat)
        else:
            rank = Rank.STORY
        if rows := [*alarm, *rows]:
            rows = [space_out(rows, 2)] if self._gap < FLAT_GAP else rows
            yield Caption(rank, "above", [event], rows, len(rows))

    def _rank_timer(self, event: Event, is_repeat: bool) -> Rank:
        is_routine = self.idle.issuperset(event.sent) and not self._changes[event]
        if is_repeat or (is_routine and not self._beat.mentions(event.cause.partition(" ")[0])):
            return Rank.REPEAT
        return Rank.VALUE if self._is_outline else Rank.KIND

    def _caption_outputs(self, event: Event) -> Caption:
        outputs = self._outputs
        rows = self._wording.describe_outputs(event, self._rows)
        if outputs.are_stamps and self._rows > 1:
            rows = self._wording.stack_stamp(event.outputs[0])
            return Caption(Rank.ESSENTIAL, "below", [event], rows, len(rows))
        if event in self.rings or event.n in self._focus.cited:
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

    # ---- messages

    def _caption_messages(self) -> Iterator[Caption]:
        kinds: set[str] = set()
        said: set[object] = set()
        kind_by_part: dict[tuple[str, ...], str] = {}  # the first kind that has it
        attempts = self._find_attempts() if self._is_outline else ()
        for batch in self._batches:
            first = batch[0]
            label = self._labels[first]
            look = label, _find_round(first)
            rank = self._rank_batch(batch, first.kind in kinds, look in said)
            is_passed_on = kind_by_part.setdefault(first.parts[:1], first.kind) != first.kind
            if not self.idle.issuperset(batch):
                kinds.add(first.kind)
                said.add(look)
            if first in attempts:
                rank = min(rank, Rank.STORY)
                label = self._wording.stack(first, first.parts[:1])
            elif self._is_kind_enough(first, rank, is_passed_on):
                label = self._wording.stack(first, ())
            yield caption_batch(batch, label, rank, self._gap)

    def _is_kind_enough(self, message: Message, rank: Rank, is_passed_on: bool) -> bool:
        """Check whether a label does without values. An earlier kind may have `passed on` these."""
        if rank == Rank.ESSENTIAL:
            forgeries = sum(batch[0].is_tampered for batch in self._batches)
            return self._is_overview and message.is_tampered and forgeries > MAX_DETAILED_FORGERIES
        is_wordy = len(self._batches) > 3 and len(" ".join(message.parts[:1]).split()) > 2
        is_repeated = is_passed_on and is_wordy and rank <= Rank.KIND and self._focus.view != "row"
        return self._is_outline or is_repeated

    def _find_attempts(self) -> Collection[Message]:
        """Return the messages with which timers begin one attempt after another, if any do."""
        if any(event.status and event.view.leads for event in self._events):
            return ()  # the elections count them
        by_kind: dict[str, dict[tuple[str, ...], Message]] = defaultdict(dict)
        for first, *_ in self._batches:
            if first.source.action and first not in self.idle:
                by_kind[first.kind].setdefault(first.parts[:1], first)
        series = ([*each.values()] for each in by_kind.values() if len(each) in ATTEMPTS)
        retried = (each for each in series if any(m.source.action == "fire" for m in each))
        return next(retried, ())

    def _is_in_focus(self, message: Message) -> bool:
        focus = self._focus
        is_awaited = message.end in focus.cited or message.envelope.dst in focus.marked
        return message.n == focus.decisive or (is_awaited and message.end <= self._steps[-1].n)

    def _rank_batch(self, batch: Sequence[Message], has_kind: bool, has_label: bool) -> Rank:
        first = batch[0]
        ended = [message for message in batch if message.end <= self._steps[-1].n]
        if first.is_tampered or first.late or any(map(self._is_in_focus, batch)):
            return Rank.ESSENTIAL
        if first.origin:
            return Rank.STORY
        if self.idle.issuperset(batch):
            return Rank.REPEAT
        if any(m.fate == "lost" and m not in self.idle for m in ended) and not has_label:
            return Rank.VALUE if has_kind and self._is_overview else Rank.STORY
        if has_label:
            return Rank.REPEAT
        if not has_kind:
            return Rank.STORY if self._beat.mentions(first.kind) else Rank.KIND
        return Rank.VALUE if first.source.received else Rank.OPENING


def caption_batch(batch: Sequence[Message], label: Rows, rank: Rank, gap: int) -> Caption:
    """Return the one caption of equal messages."""
    first = batch[0]
    marks = [line(("late", "now"))] if first.late and first.fate != "lost" else []
    marks += [line((first.origin, "bad"))] if first.origin else []
    rows = [space_out([*marks, label[0]], 1), *label[1:]]
    if gap < FLAT_GAP:
        rows = [space_out(rows, 1)]
    return Caption(rank, "arrows", batch, rows)


def list_batches(
    messages: Sequence[Message], labels: Mapping[Message, Rows]
) -> list[list[Message]]:
    """Group equal messages of one phase, such as a broadcast, or the replies to it.

    A message that is forwarded has come more hops, and one that is sent again is of a later wave.
    """
    hops: dict[Message, int] = {}
    senders: dict[object, dict[Event, int]] = defaultdict(dict)
    batches: dict[object, list[Message]] = defaultdict(list)
    for message in sorted(messages, key=lambda message: message.n):
        hops[message] = max(
            (hops.get(cause, 0) + 1 for cause in message.source.received), default=0
        )
        look = labels[message], message.origin, message.late
        sendings = senders[look, message.link]
        wave = sendings.setdefault(message.source, len(sendings))
        batches[look, hops[message], wave, _find_round(message)].append(message)
    return [*batches.values()]


def _find_round(message: Message) -> int:
    """Return the step that sent a message at the start of a round, or 0 if another cause did."""
    source = message.source
    return 0 if source.received or source.action or message.origin else source.n
