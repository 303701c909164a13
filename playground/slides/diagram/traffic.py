"""Decides which arrows of a space-time diagram stand out, and which are drawn faintly.

Every message is drawn, and a routine one is faint. Which count as routine depends on the figure:

- In any figure but a very sparse one, idle messages are: those of a timer of which none leads to a
  change, as with heartbeats, and the replies to them. So are the messages that a round sends to
  nodes that are down.
- The overview of a long run would be a tangle, so it is an *outline*. There, minor messages
  (acknowledgements, and those still in flight) and repeats are routine too, unless they are faulty,
  refusals, cited or *salient*. Salient ones are drawn thick: the narration names them, they end in
  a violation, or they begin an attempt. If timers start ballot after ballot, or term after term,
  each is an attempt.
- An outline that explains a failure needs only the faults, and what leads to the steps that the
  explanation cites.

A message is sent in step `n` by its `source` event, and arrives or is lost in step `end`. Its
`parts` are those of its label, such as "term 2", the most important first. `bundles` defines
bundles and fans. The limits below trade detail against clutter.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence

from playground.protocol import Pid
from playground.session.verbs import StepVerb
from playground.slides.diagram.bundles import list_bundles, split_into_fans
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.diagram.summary import Beat, Focus, list_messages
from playground.slides.diagram.wording import Wording

MAX_DETAILED_BUNDLES = 9
MAX_DETAILED_ARROWS = 20
"""The overview of a larger run is an outline, whose labels have hardly any values."""

MAX_SPARSE_ARROWS = 10
"""In an overview with so few arrows, each is part of the story, and none counts as idle."""

MAX_SPARSE_STEP_ARROWS = 5
"""The same for a step, in which a round of heartbeats among three nodes may still be routine."""

MAX_LABELLED_FANS = 8
"""A figure with more fans is crowded, and equal messages of one phase share a label."""

ATTEMPTS = range(3, 9)
"""An outline marks its attempts only if their number is in this range."""


class SlideTraffic:
    """The messages of some steps, as a slide with the words of `beat` shows them.

    labels    the rows of each message's label
    bundles   the groups of messages that share a label
    is_roomy  there are so few arrows that each fan is a bundle of its own, with its own label
    attempts  the messages with which an outline's attempts begin, one for each
    salient   those that stand out of an outline
    routine   those that are faint
    """

    def __init__(
        self, steps: Sequence[RunStep], beat: Beat, focus: Focus, wording: Wording
    ) -> None:
        self.beat = beat
        self.focus = focus
        self._steps = steps
        self._wording = wording
        self._events = [event for step in steps for event in step.events.values()]
        self._messages = messages = list_messages(steps)
        self.labels = wording.label_messages(messages, beat)
        self.bundles = list_bundles(messages, self.labels)
        is_large = len(self.bundles) > MAX_DETAILED_BUNDLES or len(messages) > MAX_DETAILED_ARROWS
        self.is_outline = focus.view == "overview" and is_large
        fans = [fan for bundle in self.bundles for fan in split_into_fans(bundle)]
        self.is_roomy = not is_large and len(fans) <= MAX_LABELLED_FANS
        if self.is_roomy:
            self.bundles = fans
        self.routine = self._find_routine()
        self.attempts: list[Transfer] = []
        self.salient: set[Transfer] = set()
        if self.is_outline:
            self._make_outline()

    def _find_routine(self) -> set[Transfer]:
        """Return the messages that are routine in any figure: the idle and the undeliverable."""
        messages = self._messages
        if self.focus.view == "step" and len(messages) <= MAX_SPARSE_STEP_ARROWS:
            return set()
        # If the narration speaks of losses, these are what it means.
        undeliverable = set() if "lost" in self.beat.words else _find_undeliverable(self._steps)
        if self.focus.view == "overview" and len(messages) <= MAX_SPARSE_ARROWS:
            return undeliverable
        return undeliverable | _find_idle(messages, self.beat, self._find_changing_events())

    def is_straggler(self, message: Transfer) -> bool:
        """Check whether a message from before the figure arrives in it, to no effect."""
        event = message.target
        if message.n >= self._steps[0].n or event is None or not self.has_ended(message):
            return False
        fields = self._wording.fields
        return not (event.sent or event.outputs or fields.list_changes(event, chosen=None))

    def list_news(self, message: Transfer) -> list[str]:
        """Return the parts of a reply that hold a proposed value, and that its request lacks."""
        requests = _list_requests(message)
        if not requests:
            return []
        asked = {part for request in requests for part in request.parts}
        has_value = self._wording.hues.find  # only proposed values have colours
        return [part for part in message.parts if part not in asked and has_value(part)]

    def _make_outline(self) -> None:
        """Find the attempts and the salient messages, and make minor ones and repeats routine."""
        messages = self._messages
        self.attempts = self._find_attempts()
        # A narrated refusal and the start of an attempt count even if they change nothing.
        self.routine -= {m for m in messages if m.is_refusal and self.beat.mentions(m.kind)}
        self.routine -= {*filter(self._begins_attempt, messages)}
        # Any other idle message stays routine, and so is not salient.
        self.salient = {*filter(self._deserves_emphasis, messages)} - self.routine
        background = {*filter(self._is_minor, messages), *self._find_repeats()}
        self.routine |= {m for m in background - self.salient if not self._must_stay_visible(m)}
        if self.focus.cited:
            self.routine |= self._find_uncited()

    def has_ended(self, message: Transfer) -> bool:
        """Check whether a message is no longer in flight after the figure's last step."""
        return message.end <= self._steps[-1].n

    def _find_changing_events(self) -> set[NodeEvent]:
        """Return the events that change something of interest. In a step, a refusal does too."""
        changing = {*filter(self._changes_node, self._events)}
        if self.focus.view == "step":
            changing |= {message.source for message in self._messages if message.is_refusal}
        return changing

    def _changes_node(self, event: NodeEvent) -> bool:
        fields = self._wording.fields
        return bool(event.outputs or event.status or fields.list_changes(event, self.beat.fields))

    def _find_attempts(self) -> list[Transfer]:
        """Return the first message of each attempt, or [] if the run is no series of attempts.

        In duelling Paxos, these are the first Prepare of each ballot. A run is such a series if one
        kind of message has a number of openings in `ATTEMPTS`, and a timer has sent one of them.
        """
        elections = [event for event in self._events if event.status and event.view.leads]
        if len(elections) > 1:
            return []  # their captions already divide the run
        for openings in self._list_openings_by_kind():
            is_retried = any(first.source.verb is StepVerb.FIRE for first in openings)
            if len(openings) in ATTEMPTS and is_retried:
                return openings
        return []

    def _list_openings_by_kind(self) -> list[list[Transfer]]:
        """Return, for each kind of message, its openings: the first one of each ballot or term.

        A message's first part is taken to be its ballot or term. A reply opens nothing, and nor
        does a heartbeat. But a refused request is a failed attempt, although it may be idle.
        """
        refusals = (message for message in self._messages if message.is_refusal)
        refused = {request for refusal in refusals for request in refusal.source.received}
        by_kind: dict[str, dict[str, Transfer]] = defaultdict(dict)
        for first, *_ in self.bundles:
            is_spontaneous = first.source.verb is not None  # an input, timer or fault has caused it
            is_attempt = first not in self.routine or first in refused
            if is_spontaneous and first.parts and is_attempt:
                by_kind[first.kind].setdefault(first.parts[0], first)
        return [[*by_part.values()] for by_part in by_kind.values()]

    def _is_faulty(self, message: Transfer) -> bool:
        """Check whether a message is forged, edited, copied, late, lost or held up by a cut."""
        is_lost = message.outcome == "lost" and self.has_ended(message)
        is_held_up = (
            not self.has_ended(message) and message.link in self._steps[-1].state.world.cuts
        )
        return bool(message.origin or message.late or is_lost or is_held_up)

    def _begins_attempt(self, message: Transfer) -> bool:
        """Check whether a message has the kind and the ballot of one of the `attempts`."""
        openings = {(first.kind, first.parts[:1]) for first in self.attempts}
        return (message.kind, message.parts[:1]) in openings

    def _deserves_emphasis(self, message: Transfer) -> bool:
        ends_in_violation = message.end in self.focus.violations
        return (
            self._begins_attempt(message) or ends_in_violation or self.beat.mentions(message.kind)
        )

    def _must_stay_visible(self, message: Transfer) -> bool:
        """Check whether an outline draws a message fully even if it is minor or a repeat."""
        return self._is_faulty(message) or message.is_refusal or message.end in self.focus.cited

    def _is_minor(self, message: Transfer) -> bool:
        """Check for an acknowledgement, or a message in flight if the words ignore delay."""
        if not self.has_ended(message):
            return not self.beat.is_about_delay
        return self._is_acknowledgement(message)

    def _find_repeats(self) -> list[Transfer]:
        """Return the messages of all attempts but the first, if they lead to no outcome."""
        has_outcome = self.focus.violations or any(event.outputs for event in self._events)
        if not self.attempts or has_outcome:
            return []
        return [message for message in self._messages if message.n >= self.attempts[1].n]

    def _is_acknowledgement(self, message: Transfer) -> bool:
        """Check whether a message is a reply that tells no value which its request lacks."""
        return bool(_list_requests(message)) and not self.list_news(message)

    def _find_uncited(self) -> set[Transfer]:
        """Return the fault-free messages that neither lead to a cited step or to the last one, nor
        come from a cited step.
        """
        cited = {*self.focus.cited, self._steps[-1].n}
        # An event with an output is cited for that, and not for what it sends.
        needed = {m for m in self._messages if m.n in self.focus.cited and not m.source.outputs}
        # Walk back through the causal past of the cited events.
        reached: set[Pid] = set()  # the nodes whose earlier events lead to a cited one
        senders: set[NodeEvent] = set()  # the events that sent what those nodes have received
        for event in reversed(self._events):
            if event.n in cited or event in senders or event.pid in reached:
                reached.add(event.pid)
                needed.update(event.received)
                senders.update(message.source for message in event.received)
        return {m for m in self._messages if m not in needed and not self._is_faulty(m)}


def _list_requests(reply: Transfer) -> list[Transfer]:
    """Return the messages from a reply's receiver that its sender was handling."""
    return [message for message in reply.source.received if message.link == reply.link[::-1]]


def _find_idle(
    messages: Sequence[Transfer], beat: Beat, changing: Collection[NodeEvent]
) -> set[Transfer]:
    """Return the idle messages: those of a timer that leads to no change, and their replies.

    `changing` has the events that change something of interest.
    """
    in_order = sorted(messages, key=lambda message: message.n)
    leading_to_change = _find_leading_to_change(in_order, beat, changing)
    idle: set[Transfer] = set()
    for message in in_order:
        source = message.source
        if source.verb is StepVerb.FIRE and source not in changing:
            has_idle_cause = _is_idle_timer(source, beat, leading_to_change)
        else:  # a reply is idle if all that it answers is
            has_idle_cause = bool(source.received) and idle.issuperset(source.received)
        is_lost = message.outcome == "lost" and message.end <= beat.last
        is_of_interest = message.origin or is_lost or message.kind in beat.words
        if has_idle_cause and not is_of_interest:
            idle.add(message)
    return idle


def _find_leading_to_change(
    in_order: Sequence[Transfer], beat: Beat, changing: Collection[NodeEvent]
) -> set[Transfer]:
    """Return the messages that lead to a `changing` event, directly or through later ones."""
    leading_to_change: set[Transfer] = set()
    for message in reversed(in_order):
        arrival = message.target if message.end <= beat.last else None
        if arrival and (arrival in changing or not leading_to_change.isdisjoint(arrival.sent)):
            leading_to_change.add(message)
    return leading_to_change


def _is_idle_timer(event: NodeEvent, beat: Beat, leading_to_change: set[Transfer]) -> bool:
    """Check whether none of a timer's messages leads to a change, and the narration ignores it.

    That is known only once one of them has arrived or been lost.
    """
    has_ended = any(message.end <= beat.last for message in event.sent)
    is_named = event.cause_kind in beat.words
    return has_ended and leading_to_change.isdisjoint(event.sent) and not is_named


def _find_undeliverable(steps: Sequence[RunStep]) -> set[Transfer]:
    """Return the messages that are lost at the end of a round, because their receivers are down."""
    ends = (step for step in steps if step.verb is StepVerb.TICK)
    lost = ((m, step) for step in ends for m in step.ended if m.outcome == "lost")
    return {message for message, step in lost if message.envelope.dst in step.state.world.down}
