"""Finds what a step's words rely on in its past: earlier messages, and earlier outputs."""

from __future__ import annotations

from collections.abc import Sequence

from playground.teaching.slides.diagram.captions import Caption, Rank
from playground.teaching.slides.diagram.record import Message, Step
from playground.teaching.slides.diagram.summary import Beat
from playground.teaching.slides.diagram.wording import Wording

MAX_RECALLED = 2
"""Words that fit more different messages or outputs are about none in particular."""

MAX_OWN_ARROWS = 12
"""A step with more arrows needs the room, and the attention, for itself."""


class Recall:
    """What the words of `beat` name, apart from the step's `own` messages."""

    def __init__(self, own: Sequence[Message], beat: Beat, wording: Wording) -> None:
        self._own = own
        self._beat = beat
        self._wording = wording
        self._is_crowded = len(own) > MAX_OWN_ARROWS
        self._own_values = wording.find_named_values((p for m in own for p in m.parts), beat)

    def find_by_value(self, messages: Sequence[Message]) -> list[Message]:
        """Return those with a named value that none of the step's own messages has."""
        return self._keep_if_few([*filter(self._has_other_value, messages)])

    def find_arrived(self, ended: Sequence[Message], flying: Sequence[Message]) -> list[Message]:
        """Return the named ones of the `ended` messages, unless a `flying` twin has the label."""
        labelled = {message.content for message in flying}
        others = [message for message in ended if message.content not in labelled]
        by_kind = [*filter(self._is_named_by_kind, others)]
        return self._keep_if_few(by_kind) or self.find_by_value(others)

    def caption_outputs(self, past: Sequence[Step], own: Sequence[Step]) -> list[Caption]:
        """Caption the past outputs with a named value that the step does not show itself."""
        wording = self._wording
        outputs = (o for step in own for event in step.events.values() for o in event.outputs)
        shown = wording.find_named_values(outputs, self._beat) | self._own_values
        events = (event for step in past for event in step.events.values())
        named = [e for e in events if wording.find_named_values(e.outputs, self._beat) - shown]
        if self._is_crowded or len(named) > MAX_RECALLED:
            return []
        return [Caption(Rank.STORY, "below", [e], wording.describe_outputs(e, 1)) for e in named]

    def _is_named_by_kind(self, message: Message) -> bool:
        """Check for a named kind. If the step has that too, its words mean only equal messages."""
        contents = {each.content for each in self._own if each.kind == message.kind}
        return message.kind in self._beat.words and (not contents or message.content in contents)

    def _has_other_value(self, message: Message) -> bool:
        return bool(self._wording.find_named_values(message.parts, self._beat) - self._own_values)

    def _keep_if_few(self, messages: list[Message]) -> list[Message]:
        is_few = len({message.content for message in messages}) <= MAX_RECALLED
        return messages if is_few and not self._is_crowded else []
