"""Lists the labels that a figure's messages could have. Those that its words name come first."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from playground.teaching.slides.diagram.captions import FLAT_GAP, Caption, Rank
from playground.teaching.slides.diagram.record import Message
from playground.teaching.slides.diagram.summary import UNDER_WAY_WORDS
from playground.teaching.slides.diagram.traffic import Traffic, find_round
from playground.teaching.slides.diagram.wording import Rows, Wording, list_named_fields
from playground.teaching.slides.prose import space_out
from playground.text.styled_text import line
from playground.views.view import REFUSAL_WORDS

MAX_DETAILED_FORGERIES = 4
"""An overview with more gives only their kinds. Their colours still tell their values apart."""

NAMED_ENOUGH = 3
"""Words that name so many of a message's two ends, its kind and its parts are about it."""


class MessageCaptioner:
    """Captions the messages of a figure whose lifelines are `gap` apart."""

    def __init__(self, traffic: Traffic, wording: Wording, gap: int) -> None:
        self._traffic = traffic
        self._wording = wording
        self._gap = gap
        self._beat = traffic.beat
        self._focus = traffic.focus
        self._is_overview = traffic.focus.view == "overview"

    def list_captions(self) -> list[Caption]:
        """Return a caption for each batch, those first of which the words name most."""
        traffic = self._traffic
        captions = []
        kinds: set[object] = set()
        said: set[object] = set()
        kind_by_part: dict[tuple[str, ...], str] = {}  # the first kind that has it
        for batch in traffic.batches:
            first = batch[0]
            label = traffic.labels[first]
            # From another role, a kind has another purpose, as when a reader writes back.
            kind = first.kind, self._wording.roles.get(first.source.pid), first.is_refusal
            look = kind, label, find_round(first)
            rank = self._rank_batch(batch, kind in kinds, look in said)
            is_passed_on = kind_by_part.setdefault(first.parts[:1], first.kind) != first.kind
            is_echo = look in said and rank == Rank.VALUE
            if not traffic.routine.issuperset(batch):
                kinds.add(kind)
                said.add(look)
            if news := self._list_narrated_news(first):
                label = label if rank == Rank.ESSENTIAL else self._wording.stack(first, news[:1])
            elif self._is_kind_enough(first, rank, is_passed_on):
                label = self._wording.stack(first, self._list_needed_parts(first)[:1])
            elif is_echo or self._is_beside_the_point(batch, rank):
                label = self._wording.stack(first, ())
            if rank == Rank.REPEAT and self._is_distracting(batch):
                continue
            caption = caption_batch(batch, label, rank, self._gap)
            captions.append(replace(caption, favoured=self._find_favoured(batch)))
        return sorted(captions, key=lambda caption: -max(map(self._count_named, caption.favoured)))

    def _is_distracting(self, batch: Sequence[Message]) -> bool:
        """Check whether a batch is routine, while others are not."""
        routine = self._traffic.routine
        has_others = not all(map(routine.issuperset, self._traffic.batches))
        return routine.issuperset(batch) and has_others and self._focus.view != "row"

    def _is_beside_the_point(self, batch: Sequence[Message], rank: Rank) -> bool:
        """Check whether messages come late and to no effect, while the words are about others."""
        traffic = self._traffic
        if rank <= Rank.STORY or not self._beat.words.isdisjoint(UNDER_WAY_WORDS):
            return False
        kinds = {each[0].kind for each in traffic.batches if not traffic.is_straggler(each[0])}
        has_others = bool(kinds) and batch[0].kind not in kinds
        return self._focus.view == "step" and has_others and all(map(traffic.is_straggler, batch))

    def _list_narrated_news(self, message: Message) -> list[str]:
        """Return the values that a reply reports, if the words of an outline name its kind."""
        is_named = self._traffic.is_outline and self._beat.mentions(message.kind)
        return self._traffic.list_news(message) if is_named and not message.is_refusal else []

    def _list_needed_parts(self, message: Message) -> list[str]:
        """Return the parts without which a kind would mislead, or miss what the words name."""
        verdicts = [part for part in message.fields if part in REFUSAL_WORDS]
        return [*verdicts, *list_named_fields(message, self._beat)]

    def _count_named_ends(self, message: Message) -> int:
        return len(self._beat.words.intersection(message.link))

    def _count_named(self, message: Message) -> int:
        """Return how much of a message the words name: its ends, its kind, and any of its parts."""
        beat = self._beat
        values = self._wording.find_named_values(message.parts, beat)
        has_part = bool(values or list_named_fields(message, beat))
        return self._count_named_ends(message) + beat.mentions(message.kind) + has_part

    def _is_narrated(self, batch: Sequence[Message]) -> bool:
        """Check whether the words are about these messages, and not just about their kind."""
        first = batch[0]
        if self._list_narrated_news(first):
            return True
        if self._traffic.is_outline:
            return self._beat.mentions(first.kind) and first.envelope.src in self._beat.words
        return max(map(self._count_named, batch)) >= NAMED_ENOUGH

    def _find_favoured(self, batch: Sequence[Message]) -> list[Message]:
        """Return those of equal messages that run between the nodes that the words name."""
        most = max(map(self._count_named_ends, batch))
        return [message for message in batch if self._count_named_ends(message) == most]

    def _is_kind_enough(self, message: Message, rank: Rank, is_passed_on: bool) -> bool:
        """Check whether a label does without values. An earlier kind may have `passed on` these."""
        batches = self._traffic.batches
        if rank == Rank.ESSENTIAL:
            forgeries = sum(batch[0].is_tampered for batch in batches)
            return self._is_overview and message.is_tampered and forgeries > MAX_DETAILED_FORGERIES
        is_wordy = len(batches) > 3 and len(" ".join(message.parts[:1]).split()) > 2
        is_repeated = is_passed_on and is_wordy and rank <= Rank.KIND and self._focus.view != "row"
        return self._traffic.is_outline or is_repeated

    def _is_in_focus(self, message: Message) -> bool:
        focus = self._focus
        is_awaited = message.end in focus.cited or message.envelope.dst in focus.marked
        if self._is_overview and message.fate == "delivered":
            is_awaited = is_awaited or message.end in focus.violations
        return message.n == focus.decisive or (is_awaited and self._traffic.has_ended(message))

    def _rank_batch(self, batch: Sequence[Message], has_kind: bool, has_label: bool) -> Rank:
        first = batch[0]
        routine = self._traffic.routine
        ended = filter(self._traffic.has_ended, batch)
        if first.is_tampered or first.late or any(map(self._is_in_focus, batch)):
            return Rank.ESSENTIAL
        if first.origin:
            return Rank.STORY
        if routine.issuperset(batch):
            return Rank.REPEAT
        if has_label and self._traffic.is_roomy:
            return Rank.FAN
        if has_label:  # in an overview, a retransmission is part of the story
            is_resent = self._is_overview and first.source.action == "fire"
            return Rank.VALUE if is_resent else Rank.REPEAT
        if any(message.fate == "lost" and message not in routine for message in ended):
            return Rank.VALUE if has_kind and self._is_overview else Rank.STORY
        if not has_kind:
            return Rank.STORY if self._beat.mentions(first.kind) else Rank.KIND
        if self._is_narrated(batch):
            return Rank.KIND
        if self._traffic.is_roomy:
            return Rank.FAN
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
