"""Decides which messages of a figure stand out, and which are routine and recede.

In a step, only idle exchanges such as heartbeats recede. A long run would be a tangle, so it is an
outline: acknowledgements recede too, and what its words name stands out. A run that tries again and
again is divided into its attempts. An explanation needs only what leads to its cited events.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence

from playground.protocol import Pid
from playground.teaching.slides.diagram.record import Event, Message, Step
from playground.teaching.slides.diagram.summary import UNDER_WAY_WORDS, Beat, Focus, list_messages
from playground.teaching.slides.diagram.wording import Rows, Wording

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
        fans = [fan for batch in self.batches for fan in _split_into_fans(batch)]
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
        unheard = set() if "lost" in self.beat.words else _find_unheard(self._steps)
        if self.focus.view == "overview" and len(messages) <= MAX_SPARSE_ARROWS:
            return unheard
        return unheard | _find_idle(messages, self.beat, self._find_changing())

    def is_straggler(self, message: Message) -> bool:
        """Check whether a message of an earlier step arrives, and its receiver does nothing."""
        event = message.target
        if message.n >= self._steps[0].n or event is None or not self.has_ended(message):
            return False
        return not (event.sent or event.outputs or self._wording.list_changes(event, None))

    def list_news(self, message: Message) -> list[str]:
        """Return the values that a reply tells, and that its request lacks."""
        requests = _list_requests(message)
        asked = {part for request in requests for part in request.parts}
        news = (part for part in message.parts if requests and part not in asked)
        return [*filter(self._wording.hues.find, news)]

    def _outline(self) -> None:
        messages = self._messages
        self.attempts = self._find_attempts()
        self.routine -= {m for m in messages if m.is_refusal and self.beat.mentions(m.kind)}
        self.routine -= {*filter(self._begins_attempt, messages)}
        self.salient = {*filter(self._is_salient, messages)} - self.routine
        background = {*filter(self._is_background, messages), *self._find_repeats()}
        self.routine |= {m for m in background - self.salient if not self._is_notable(m)}
        if self.focus.cited:
            self.routine |= self._find_uncited()

    def has_ended(self, message: Message) -> bool:
        return message.end <= self._steps[-1].n

    def _find_changing(self) -> set[Event]:
        """Return the events that change something of interest. In a step, a refusal does too."""
        refusals = (m for m in self._messages if m.is_refusal and self.focus.view == "step")
        return {refusal.source for refusal in refusals} | {
            event
            for event in self._events
            if event.outputs or event.status or self._wording.list_changes(event, self.beat.fields)
        }

    def _find_attempts(self) -> list[Message]:
        """Return the messages with which timers begin one attempt after another, if any do."""
        if sum(bool(event.status and event.view.leads) for event in self._events) > 1:
            return []  # the elections count them
        refused = {cause for m in self._messages if m.is_refusal for cause in m.source.received}
        by_kind: dict[str, dict[tuple[str, ...], Message]] = defaultdict(dict)
        for first, *_ in self.batches:
            is_earnest = first not in self.routine or first in refused
            if first.source.action and first.parts and is_earnest:
                by_kind[first.kind].setdefault(first.parts[:1], first)
        series = ([*each.values()] for each in by_kind.values() if len(each) in ATTEMPTS)
        retried = (each for each in series if any(m.source.action == "fire" for m in each))
        return next(retried, [])

    def _is_faulty(self, message: Message) -> bool:
        is_lost = message.fate == "lost" and self.has_ended(message)
        is_held = not self.has_ended(message) and message.link in self._steps[-1].state.world.cuts
        return bool(message.origin or message.late or is_lost or is_held)

    def _begins_attempt(self, message: Message) -> bool:
        openings = {(first.kind, first.parts[:1]) for first in self.attempts}
        return (message.kind, message.parts[:1]) in openings

    def _is_salient(self, message: Message) -> bool:
        violates = message.end in self.focus.violations
        return self._begins_attempt(message) or violates or self.beat.mentions(message.kind)

    def _is_notable(self, message: Message) -> bool:
        return self._is_faulty(message) or message.is_refusal or message.end in self.focus.cited

    def _is_background(self, message: Message) -> bool:
        if not self.has_ended(message):
            return self.beat.words.isdisjoint(UNDER_WAY_WORDS)
        return self._is_acknowledgement(message)

    def _find_repeats(self) -> list[Message]:
        """Return what recedes because the run goes round in circles, or is very long."""
        has_outcome = self.focus.violations or any(event.outputs for event in self._events)
        if self.attempts and not has_outcome:
            return [message for message in self._messages if message.n >= self.attempts[1].n]
        if len(self._messages) <= MAX_TRACEABLE_ARROWS:
            return []
        busy = [batch for batch in self.batches if not self.routine.issuperset(batch)]
        firsts = {batch[0].kind: batch for batch in reversed(busy)}
        return [
            message for batch in busy if batch is not firsts[batch[0].kind] for message in batch
        ]

    def _is_acknowledgement(self, message: Message) -> bool:
        """Check whether a message is a reply that tells no value which its request lacks."""
        return bool(_list_requests(message)) and not self.list_news(message)

    def _find_uncited(self) -> set[Message]:
        """Return the ordinary messages that neither lead to a cited event nor come from one."""
        cited = {*self.focus.cited, self._steps[-1].n}
        # An event with an output is cited for that, and not for what it sends.
        needed = {m for m in self._messages if m.n in self.focus.cited and not m.source.outputs}
        waiting: set[Pid] = set()  # the nodes whose earlier events lead to a cited one
        senders: set[Event] = set()
        for event in reversed(self._events):
            if event.n in cited or event in senders or event.pid in waiting:
                waiting.add(event.pid)
                needed.update(event.received)
                senders.update(message.source for message in event.received)
        return {m for m in self._messages if m not in needed and not self._is_faulty(m)}


def _list_requests(reply: Message) -> list[Message]:
    return [message for message in reply.source.received if message.link == reply.link[::-1]]


def _split_into_fans(batch: Sequence[Message]) -> list[list[Message]]:
    """Group messages by their senders, or by their receivers if these are fewer."""
    by_sender: dict[Pid, list[Message]] = defaultdict(list)
    by_receiver: dict[Pid, list[Message]] = defaultdict(list)
    for message in batch:
        by_sender[message.envelope.src].append(message)
        by_receiver[message.envelope.dst].append(message)
    return [*min(by_sender, by_receiver, key=len).values()]


def _find_idle(
    messages: Sequence[Message], beat: Beat, changing: Collection[object]
) -> set[Message]:
    """Return the idle messages: a timer sent them, and they and their replies change nothing.

    `changing` has the events that change something of interest.
    """
    in_order = sorted(messages, key=lambda message: message.n)
    effective: set[Message] = set()
    for message in reversed(in_order):
        event = message.target if message.end <= beat.last else None
        if event and (event in changing or not effective.isdisjoint(event.sent)):
            effective.add(message)
    idle: set[Message] = set()
    for message in in_order:
        source = message.source
        if source.action == "fire" and source not in changing:
            has_arrived = any(each.end <= beat.last for each in source.sent)
            is_named = source.cause.partition(" ")[0] in beat.words
            is_routine = has_arrived and effective.isdisjoint(source.sent) and not is_named
        else:
            is_routine = bool(source.received) and idle.issuperset(source.received)
        is_faulty = message.origin or (message.fate == "lost" and message.end <= beat.last)
        if is_routine and not is_faulty and message.kind not in beat.words:
            idle.add(message)
    return idle


def _find_unheard(steps: Sequence[Step]) -> set[Message]:
    """Return the messages that are lost at the end of a round, because their receivers are down."""
    ends = (step for step in steps if step.action == "tick")
    lost = ((m, step) for step in ends for m in step.ended if m.fate == "lost")
    return {message for message, step in lost if message.envelope.dst in step.state.world.down}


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
        look = labels[message], message.origin, message.late, find_round(message)
        sendings = senders[look, message.link]
        wave = sendings.setdefault(message.source, len(sendings))
        batches[look, hops[message], wave].append(message)
    return [*batches.values()]


def find_round(message: Message) -> int:
    """Return the step that sent a message at the start of a round, or 0 if another cause did."""
    source = message.source
    return 0 if source.received or source.action or message.origin else source.n
