"""Chooses what a slide's diagram shows of the time before its own steps.

Narration often relies on something earlier: a delayed message, or a value that a node has output.
So a step's figure begins with a few faint steps, and with the messages still in flight. Of all
these, only what the narration names gets a caption, and any forgery or violation.

A page's own steps and messages are those that its narration covers, and `beat` has the words of
that. `in_flight` are the earlier messages that stay in flight throughout. A value is one that the
script proposes or writes, such as A. Narration can name a message by its kind, or by a value in it.
"""

from collections.abc import Iterator, Mapping, Sequence

from playground.slides.diagram.bundles import list_bundles
from playground.slides.diagram.captions import Caption, Rank
from playground.slides.diagram.events import RunStep, Transfer
from playground.slides.diagram.layout import Prelude
from playground.slides.diagram.message_captions import caption_bundle
from playground.slides.diagram.rings import find_rings
from playground.slides.diagram.summary import (
    Beat,
    DiagramPage,
    Focus,
    find_mentioned,
    list_at_named_nodes,
    list_ended,
    list_messages,
)
from playground.slides.diagram.wording import Rows, Wording

MAX_BYSTANDERS = 9
"""The most earlier messages in flight that are drawn although the narration ignores them."""

MAX_PAST_CAPTIONS = 3

MAX_OVERTAKEN = 6
"""So many delayed messages can cross the whole figure without hiding its own."""

MAX_RECALLED = 2
"""Narration that fits more different messages or outputs is about none in particular."""

MAX_OWN_ARROWS = 12
"""A step with more arrows needs the room, and the attention, for itself."""


def recall_past(
    run: Sequence[RunStep], page: DiagramPage, focus: Focus, wording: Wording, gap: int
) -> Prelude:
    """Return a page's earlier steps, messages and captions. Its lifelines are `gap` apart."""
    own_steps = run[page.steps.start : page.steps.stop]
    own = list_messages(own_steps)
    # Arrows that begin before the figure. An edit or a duplicate begins where its original did.
    arriving = [message for message in own if message.source.n < own_steps[0].n]
    # An overview, or a row of a larger figure, shows no earlier steps.
    if focus.view != "step":
        has_earlier_steps = run[max(page.steps.start - 1, 0)].n > 0
        return Prelude(messages=arriving, is_cut=focus.view == "overview" and has_earlier_steps)

    recall = _Recall(own, focus.reword(page.beat), wording)
    in_flight = [message for message in page.carried if message.end > own_steps[-1].n]
    mentioned = find_mentioned(in_flight, own, page.beat, focus.is_question)
    mentioned = mentioned or recall.find_in_flight(in_flight)
    steps = _list_past_steps(run, page)
    ended = list_ended(steps)
    named = [*mentioned, *recall.find_arrived(ended, mentioned)]
    labels = _label_forgeries([*ended, *in_flight], wording) | wording.label_messages(
        named, page.beat
    )
    captions = [
        *_caption_last_bundles(labels, gap),
        *recall.caption_outputs(steps, own_steps),
        *_caption_rings(steps, focus),
    ]
    messages = [*dict.fromkeys([*arriving, *mentioned, *_list_bystanders(in_flight)])]
    # These are drawn across the whole figure, so that the page's own messages overtake them.
    overtaken = mentioned if len(mentioned) <= MAX_OVERTAKEN else []
    return Prelude(steps, messages, captions, overtaken)


def _list_past_steps(run: Sequence[RunStep], page: DiagramPage) -> Sequence[RunStep]:
    """Return the earlier steps that a page may show, or [] if nothing happens in them."""
    steps = run[page.past : page.steps.start]
    return steps if any(step.is_visible for step in steps) else []


def _list_bystanders(in_flight: Sequence[Transfer]) -> Sequence[Transfer]:
    """Return the messages in flight to draw in any case: all if few, else only forgeries."""
    if len(in_flight) <= MAX_BYSTANDERS:
        return in_flight
    return [message for message in in_flight if message.is_tampered]


def _label_forgeries(messages: Sequence[Transfer], wording: Wording) -> dict[Transfer, Rows]:
    """Label each forgery briefly: with its kind, and its best part if that is one word."""
    labels = {}
    for message in messages:
        if message.is_tampered:
            brief = [part for part in message.parts[:1] if " " not in part]
            labels[message] = wording.stack(message, brief)
    return labels


def _caption_last_bundles(labels: Mapping[Transfer, Rows], gap: int) -> list[Caption]:
    """Caption the most recent groups of equal messages."""
    bundles = list_bundles([*labels], labels)[-MAX_PAST_CAPTIONS:]
    return [caption_bundle(bundle, labels[bundle[0]], Rank.STORY, gap) for bundle in bundles]


def _caption_rings(steps: Sequence[RunStep], focus: Focus) -> Iterator[Caption]:
    """Caption the earlier events that are ringed, with a word such as "violation"."""
    for event, ring in find_rings(steps, focus).items():
        if ring.caption:
            yield Caption(Rank.STORY, "above", [event], ring.caption)


class _Recall:
    """Finds the earlier messages and outputs that the narration names.

    A value that one of the page's `own` messages has is taken to mean that message, and no earlier
    one.
    """

    def __init__(self, own: Sequence[Transfer], beat: Beat, wording: Wording) -> None:
        self._own = own
        self._beat = beat
        self._wording = wording
        self._is_crowded = len(own) > MAX_OWN_ARROWS
        own_parts = (part for message in own for part in message.parts)
        self._own_values = wording.find_named_values(own_parts, beat)

    def find_in_flight(self, in_flight: Sequence[Transfer]) -> list[Transfer]:
        """Return the messages in flight that the narration names by a value."""
        return self._find_by_value(list_at_named_nodes(in_flight, self._own, self._beat))

    def _find_by_value(self, messages: Sequence[Transfer]) -> list[Transfer]:
        """Return those with a named value that none of the step's own messages has."""
        return self._keep_if_few([*filter(self._has_other_value, messages)])

    def find_arrived(
        self, ended: Sequence[Transfer], in_flight: Sequence[Transfer]
    ) -> list[Transfer]:
        """Return those of the `ended` messages that the narration names, by kind or else by value.

        One is left out if an equal message among those `in_flight` is labelled already.
        """
        labelled = {message.content for message in in_flight}
        others = [message for message in ended if message.content not in labelled]
        by_kind = [*filter(self._is_named_by_kind, others)]
        return self._keep_if_few(by_kind) or self._find_by_value(others)

    def caption_outputs(self, past: Sequence[RunStep], own: Sequence[RunStep]) -> list[Caption]:
        """Caption the past outputs with a named value that the step does not show itself."""
        wording = self._wording
        outputs = (o for step in own for event in step.events.values() for o in event.outputs)
        shown = wording.find_named_values(outputs, self._beat) | self._own_values
        events = (event for step in past for event in step.events.values())
        named = [e for e in events if wording.find_named_values(e.outputs, self._beat) - shown]
        if self._is_crowded or len(named) > MAX_RECALLED:
            return []
        return [Caption(Rank.STORY, "output", [e], wording.describe_outputs(e, 1)) for e in named]

    def _is_named_by_kind(self, message: Transfer) -> bool:
        """Check for a narrated kind. If own messages have that kind, only equal ones are meant."""
        contents = {each.content for each in self._own if each.kind == message.kind}
        return message.kind in self._beat.words and (not contents or message.content in contents)

    def _has_other_value(self, message: Transfer) -> bool:
        return bool(self._wording.find_named_values(message.parts, self._beat) - self._own_values)

    def _keep_if_few(self, messages: list[Transfer]) -> list[Transfer]:
        """Return the messages, or [] if they differ too much or the figure has no room for them."""
        is_few = len({message.content for message in messages}) <= MAX_RECALLED
        return messages if is_few and not self._is_crowded else []
