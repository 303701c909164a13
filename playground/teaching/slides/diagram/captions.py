"""Lists everything that a figure could say about its steps, and ranks it."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from functools import cached_property
from itertools import pairwise
from typing import Literal

from playground.protocol import Pid
from playground.teaching.slides.diagram.record import FAULTS, Event, Message, Step
from playground.teaching.slides.diagram.summary import (
    Beat,
    Focus,
    find_idle,
    list_messages,
    list_words,
)
from playground.teaching.slides.diagram.wording import Wording, measure_label
from playground.text.styled_text import Line, line, plain_text

FLAT_GAP = 85
"""Between closer lifelines, the caption of a message is one row."""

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

    @cached_property
    def words(self) -> int:
        return sum(len(plain_text(row).split()) for row in self.rows)


def list_moments(steps: Sequence[Step]) -> list[Step]:
    """Return the steps that get a vertical line. Time that passes twice in a row gets one."""
    moments = []
    for step, following in pairwise([*steps, None]):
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
        if step.violates and step.n <= focus.judged:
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
        self.rings = find_rings(steps, focus)

    def list_captions(self) -> list[Caption]:
        """Return the captions, the most needed first."""
        captions = [*self._caption_moments(), *self._caption_messages()]
        said: set[tuple[Pid, str]] = set()
        for event in self._events:
            captions += self._caption_cause(event, is_repeat=(event.pid, event.cause) in said)
            captions += self._caption_effect(event)
            said.add((event.pid, event.cause))
        return sorted(captions, key=lambda caption: caption.rank)

    def _caption_moments(self) -> Iterator[Caption]:
        for step in list_moments(self._steps):
            if step.n in self._focus.cited or step.action in ("cut", "heal"):
                rank = Rank.ESSENTIAL
            elif step.action == "advance" and self._is_overview:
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
        if alarm or rows:
            yield Caption(rank, "above", [event], [*alarm, *rows], len(alarm) + len(rows))

    def _rank_timer(self, event: Event, is_repeat: bool) -> Rank:
        is_routine = self.idle.issuperset(event.sent) and not self._changes[event]
        if is_repeat or (is_routine and not self._beat.mentions(event.cause.partition(" ")[0])):
            return Rank.REPEAT
        return Rank.VALUE if self._is_overview else Rank.KIND

    def _caption_effect(self, event: Event) -> Iterator[Caption]:
        """Say an output, or else what the node's card does not show."""
        on_card = self._on_cards.get(event.pid, ())
        is_cited = event.n in self._focus.cited
        is_complete = self._focus.view == "row"
        outputs = self._wording.describe_outputs(event, self._rows)
        is_status_on_card = ("", event.view.status) in on_card and not event.is_mishap
        status = [] if is_status_on_card else self._wording.describe_status(event)
        changes = [row for row in self._changes[event] if (row.name, row.now) not in on_card]
        notes = [self._wording.format_row(row, "") for row in changes]
        if outputs:
            rank = Rank.ESSENTIAL if event in self.rings or is_cited else Rank.STORY
            rows = outputs
        elif status and (event.view.leads or event.is_mishap):
            rank = Rank.KIND
            rows = status
        elif is_cited or is_complete:
            rank = Rank.STORY
            rows = [*notes, *status][: self._rows]
        else:
            is_wanted = self._beat.fields or any(self._beat.mentions(row.name) for row in changes)
            rank = Rank.CHANGE
            rows = notes[: self._rows] if is_wanted and not self._is_overview else []
        if rows:
            yield Caption(rank, "below", [event], rows)

    # ---- messages

    def _caption_messages(self) -> Iterator[Caption]:
        kinds: set[str] = set()
        labels: set[tuple[Line, ...]] = set()
        for batch in _list_batches(self._messages):
            first = batch[0]
            rank = self._rank_batch(batch, first.kind in kinds, first.label in labels)
            if first not in self.idle:
                kinds.add(first.kind)
                labels.add(first.label)
            yield caption_batch(batch, rank, self._gap)

    def _rank_batch(self, batch: Sequence[Message], has_kind: bool, has_label: bool) -> Rank:
        first = batch[0]
        ended = [message for message in batch if message.end <= self._steps[-1].n]
        is_cited = any(message.end in self._focus.cited for message in ended)
        if first.origin or first.late or is_cited:
            return Rank.ESSENTIAL
        if first in self.idle:
            return Rank.REPEAT
        if any(message.fate == "lost" for message in ended) and not has_label:
            return Rank.VALUE if has_kind and self._is_overview else Rank.STORY
        if has_label:
            return Rank.REPEAT
        if not has_kind:
            return Rank.STORY if self._beat.mentions(first.kind) else Rank.KIND
        return Rank.VALUE if first.source.received else Rank.OPENING


def caption_batch(batch: Sequence[Message], rank: Rank, gap: int) -> Caption:
    """Return the one caption of equal messages."""
    first = batch[0]
    marks = [line(("late", "now"))] if first.late else []
    marks += [line((first.origin, "bad"))] if first.origin else []
    rows = [*marks, *first.label]
    if gap < FLAT_GAP:
        rows = [tuple(cell for row in rows for cell in (*row, (" ", "")))[:-1]]
    return Caption(rank, "arrows", batch, rows, len(rows) if marks else 1)


def _list_batches(messages: Sequence[Message]) -> list[list[Message]]:
    """Group equal messages of one phase, such as a broadcast, or the replies to it.

    A message that is forwarded has come more hops, and one that is sent again is of a later wave.
    """
    hops: dict[Message, int] = {}
    waves: Counter[object] = Counter()
    batches: dict[object, list[Message]] = defaultdict(list)
    for message in sorted(messages, key=lambda message: message.n):
        hops[message] = max(
            (hops.get(cause, 0) + 1 for cause in message.source.received), default=0
        )
        look = message.label, message.origin, message.late
        batches[look, hops[message], waves[look, message.link]].append(message)
        waves[look, message.link] += 1
    return [*batches.values()]
