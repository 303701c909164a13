"""Decides which messages of a figure stand out, and which are routine and recede.

Every message is drawn; a *routine* one is only faint. How many are routine depends on the figure:

- In a step or a short run, *idle* exchanges are, such as heartbeats that change nothing, and so is
  what a round sends to nodes that are down.
- The overview of a long run would be a tangle, so it is an *outline*. Acknowledgements, repetitions
  and messages in flight recede too, and what the slide's words name is *salient*. A run that tries
  again and again is divided into its *attempts*.
- An outline that explains a failure needs only what leads to its cited events, and the faults.

The `beat` has the slide's words and its last step. The `focus` says whether the figure is a step or
an overview, and which steps it cites. A *batch* is some equal messages of one phase, and a *fan*
those of them with one sender or receiver. The limits below trade detail against clutter.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence

from playground.protocol import Pid
from playground.session.verbs import StepVerb
from playground.teaching.slides.diagram.batches import list_batches, split_into_fans
from playground.teaching.slides.diagram.events import Event, Message, Step
from playground.teaching.slides.diagram.summary import Beat, Focus, list_messages
from playground.teaching.slides.diagram.wording import Wording

MAX_DETAILED_BATCHES = 9
MAX_DETAILED_ARROWS = 20
"""The overview of a larger run is an outline, whose labels have hardly any values."""

MAX_TRACEABLE_ARROWS = 80
"""In a longer outline, each kind of message recedes after its first phase."""

MAX_SPARSE_ARROWS = 10
"""An overview with so few arrows tells a story in which each counts, also one without effect."""

MAX_SPARSE_STEP_ARROWS = 5
"""The same for a step, in which a round of heartbeats among three nodes may still be routine."""

MAX_LABELLED_FANS = 8
"""A figure with more fans is crowded, and equal messages of one phase share a label."""

ATTEMPTS = range(3, 9)
"""How many attempts, such as ballots or terms, an outline counts."""


class Traffic:
    """The messages of some steps, as a slide with the words of `beat` shows them.

    batches   those that share one of the `labels`
    is_roomy  each fan is a batch of its own, and deserves its label
    attempts  the messages with which an outline's attempts begin, one for each
    salient   those that stand out of an outline
    routine   those that recede
    """

    def __init__(self, steps: Sequence[Step], beat: Beat, focus: Focus, wording: Wording) -> None:
        self.beat = beat
        self.focus = focus
        self._steps = steps
        self._wording = wording
        self._events = [event for step in steps for event in step.events.values()]
        self._messages = messages = list_messages(steps)
        self.labels = wording.label_messages(messages, beat)
        self.batches = list_batches(messages, self.labels)
        is_large = len(self.batches) > MAX_DETAILED_BATCHES or len(messages) > MAX_DETAILED_ARROWS
        self.is_outline = focus.view == "overview" and is_large
        fans = [fan for batch in self.batches for fan in split_into_fans(batch)]
        self.is_roomy = not is_large and len(fans) <= MAX_LABELLED_FANS
        if self.is_roomy:
            self.batches = fans
        self.routine = self._find_routine()
        self.attempts: list[Message] = []
        self.salient: set[Message] = set()
        if self.is_outline:
            self._outline()

    def _find_routine(self) -> set[Message]:
        messages = self._messages
        if self.focus.view == "step" and len(messages) <= MAX_SPARSE_STEP_ARROWS:
            return set()
        undeliverable = set() if "lost" in self.beat.words else _find_undeliverable(self._steps)
        if self.focus.view == "overview" and len(messages) <= MAX_SPARSE_ARROWS:
            return undeliverable
        return undeliverable | _find_idle(messages, self.beat, self._find_changing())

    def is_straggler(self, message: Message) -> bool:
        """Check whether a message of an earlier step arrives, and its receiver does nothing."""
        event = message.target
        if message.n >= self._steps[0].n or event is None or not self.has_ended(message):
            return False
        return not (event.sent or event.outputs or self._wording.fields.list_changes(event, None))

    def list_news(self, message: Message) -> list[str]:
        """Return the values that a reply tells, and that its request lacks."""
        requests = _list_requests(message)
        asked = {part for request in requests for part in request.parts}
        news = (part for part in message.parts if requests and part not in asked)
        return [*filter(self._wording.hues.find, news)]

    def _outline(self) -> None:
        """Find the attempts and the salient messages, and let the background recede."""
        messages = self._messages
        self.attempts = self._find_attempts()
        # A narrated refusal and the start of an attempt count even if they change nothing.
        self.routine -= {m for m in messages if m.is_refusal and self.beat.mentions(m.kind)}
        self.routine -= {*filter(self._begins_attempt, messages)}
        self.salient = {*filter(self._is_salient, messages)} - self.routine
        background = {*filter(self._is_background, messages), *self._find_repeats()}
        self.routine |= {m for m in background - self.salient if not self._is_notable(m)}
        if self.focus.cited:
            self.routine |= self._find_uncited()

    def has_ended(self, message: Message) -> bool:
        """Check whether a message is no longer in flight after the figure's last step."""
        return message.end <= self._steps[-1].n

    def _find_changing(self) -> set[Event]:
        """Return the events that change something of interest. In a step, a refusal does too."""
        changing = {*filter(self._is_changing, self._events)}
        if self.focus.view == "step":
            changing |= {message.source for message in self._messages if message.is_refusal}
        return changing

    def _is_changing(self, event: Event) -> bool:
        fields = self._wording.fields
        return bool(event.outputs or event.status or fields.list_changes(event, self.beat.fields))

    def _find_attempts(self) -> list[Message]:
        """Return the messages with which timers begin one attempt after another, if any do."""
        elections = [event for event in self._events if event.status and event.view.leads]
        if len(elections) > 1:
            return []  # their captions already divide the run
        for openings in self._group_openings():
            is_retried = any(first.source.verb is StepVerb.FIRE for first in openings)
            if len(openings) in ATTEMPTS and is_retried:
                return openings
        return []

    def _group_openings(self) -> list[list[Message]]:
        """Group by kind the messages that nodes send unprompted, one for each ballot or term.

        That is taken to be a message's best part. An idle message counts only if it is refused.
        """
        refusals = (message for message in self._messages if message.is_refusal)
        refused = {request for refusal in refusals for request in refusal.source.received}
        by_kind: dict[str, dict[str, Message]] = defaultdict(dict)
        for first, *_ in self.batches:
            counts = first not in self.routine or first in refused
            if first.source.verb and first.parts and counts:
                by_kind[first.kind].setdefault(first.parts[0], first)
        return [[*by_part.values()] for by_part in by_kind.values()]

    def _is_faulty(self, message: Message) -> bool:
        is_lost = message.fate == "lost" and self.has_ended(message)
        is_held = not self.has_ended(message) and message.link in self._steps[-1].state.world.cuts
        return bool(message.origin or message.late or is_lost or is_held)

    def _begins_attempt(self, message: Message) -> bool:
        openings = {(first.kind, first.parts[:1]) for first in self.attempts}
        return (message.kind, message.parts[:1]) in openings

    def _is_salient(self, message: Message) -> bool:
        ends_in_violation = message.end in self.focus.violations
        return (
            self._begins_attempt(message) or ends_in_violation or self.beat.mentions(message.kind)
        )

    def _is_notable(self, message: Message) -> bool:
        """Check whether a message stays visible even in the background of an outline."""
        return self._is_faulty(message) or message.is_refusal or message.end in self.focus.cited

    def _is_background(self, message: Message) -> bool:
        """Check for an acknowledgement, or a message in flight if the words ignore delay."""
        if not self.has_ended(message):
            return not self.beat.is_about_delay
        return self._is_acknowledgement(message)

    def _find_repeats(self) -> list[Message]:
        """Return what recedes because the run is a cycle of attempts, or is very long."""
        has_outcome = self.focus.violations or any(event.outputs for event in self._events)
        if self.attempts and not has_outcome:
            second_attempt = self.attempts[1].n
            return [message for message in self._messages if message.n >= second_attempt]
        return self._list_later_phases() if len(self._messages) > MAX_TRACEABLE_ARROWS else []

    def _list_later_phases(self) -> list[Message]:
        """Return the messages after the first batch of their kind. Routine batches do not count."""
        later: list[Message] = []
        kinds: set[str] = set()
        for batch in self.batches:
            if self.routine.issuperset(batch):
                continue
            if batch[0].kind in kinds:
                later += batch
            kinds.add(batch[0].kind)
        return later

    def _is_acknowledgement(self, message: Message) -> bool:
        """Check whether a message is a reply that tells no value which its request lacks."""
        return bool(_list_requests(message)) and not self.list_news(message)

    def _find_uncited(self) -> set[Message]:
        """Return the ordinary messages that neither lead to a cited event nor come from one."""
        cited = {*self.focus.cited, self._steps[-1].n}
        # An event with an output is cited for that, and not for what it sends.
        needed = {m for m in self._messages if m.n in self.focus.cited and not m.source.outputs}
        # Walk back through the causal past of the cited events.
        reached: set[Pid] = set()  # the nodes whose earlier events lead to a cited one
        senders: set[Event] = set()
        for event in reversed(self._events):
            if event.n in cited or event in senders or event.pid in reached:
                reached.add(event.pid)
                needed.update(event.received)
                senders.update(message.source for message in event.received)
        return {m for m in self._messages if m not in needed and not self._is_faulty(m)}


def _list_requests(reply: Message) -> list[Message]:
    """Return the messages from a reply's receiver that its sender was handling."""
    return [message for message in reply.source.received if message.link == reply.link[::-1]]


def _find_idle(
    messages: Sequence[Message], beat: Beat, changing: Collection[Event]
) -> set[Message]:
    """Return the idle messages: a timer sent them, and they and their replies change nothing.

    `changing` has the events that change something of interest.
    """
    in_order = sorted(messages, key=lambda message: message.n)
    effective = _find_effective(in_order, beat, changing)
    idle: set[Message] = set()
    for message in in_order:
        source = message.source
        if source.verb is StepVerb.FIRE and source not in changing:
            has_idle_cause = _is_idle_timer(source, beat, effective)
        else:
            has_idle_cause = bool(source.received) and idle.issuperset(source.received)
        is_faulty = message.origin or (message.fate == "lost" and message.end <= beat.last)
        if has_idle_cause and not is_faulty and message.kind not in beat.words:
            idle.add(message)
    return idle


def _find_effective(
    in_order: Sequence[Message], beat: Beat, changing: Collection[Event]
) -> set[Message]:
    """Return the messages that lead to a `changing` event, directly or through later ones."""
    effective: set[Message] = set()
    for message in reversed(in_order):
        arrival = message.target if message.end <= beat.last else None
        if arrival and (arrival in changing or not effective.isdisjoint(arrival.sent)):
            effective.add(message)
    return effective


def _is_idle_timer(event: Event, beat: Beat, effective: set[Message]) -> bool:
    """A timer proves idle only once one of its messages has ended. A narrated one never does."""
    has_ended = any(message.end <= beat.last for message in event.sent)
    is_named = event.cause_kind in beat.words
    return has_ended and effective.isdisjoint(event.sent) and not is_named


def _find_undeliverable(steps: Sequence[Step]) -> set[Message]:
    """Return the messages that are lost at the end of a round, because their receivers are down."""
    ends = (step for step in steps if step.verb is StepVerb.TICK)
    lost = ((m, step) for step in ends for m in step.ended if m.fate == "lost")
    return {message for message, step in lost if message.envelope.dst in step.state.world.down}
