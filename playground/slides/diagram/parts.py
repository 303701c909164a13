"""Gives each message of a run its colour, and the parts of its label that tell most about it.

The label "Accept n (1,p1) · value A" has two parts. An arrow has room for one or two, so each part
gets a `Worth`: by whether it holds a proposed value, and by whether the reader could have guessed
it from the arrow, from the request, or from the other messages of its kind. Afterwards, a message's
`fields` are all its parts, and its `parts` those worth showing, the best first.

`hues.find(text)` returns the colour of the first proposed value in a text, or "", and so it also
tells whether the text has a value.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from enum import IntEnum

from playground.protocol import Pid
from playground.protocol.execution import one_of_many
from playground.session.verbs import StepVerb
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.label_text import NO_VALUE, has_initial_value
from playground.views.event_text import split_label
from playground.views.hues import Hues

TAMPERED_HUE = "bad"

_OPERATION_ID = re.compile(r"\w+ \(\d+,\d+\)")
"""A part whose value is a pair of numbers, such as "id (1,2)". A ballot would name a node."""


class Worth(IntEnum):
    """How much a part tells about its message."""

    NOTHING = -1  # an operation's id, a missing value, or what the arrow itself shows
    EXPECTED = 0  # the request has it too, or all messages of the kind do
    LITTLE = 1  # an initial value, or an expected one that is narrated or a single word
    NEWS = 2
    VALUE = 3  # a proposed value, or a proposer's ballot
    EDITED = 4


def label_run(steps: Sequence[RunStep], hues: Hues, narrated: Collection[str]) -> None:
    """Set the colours and parts of a run. `narrated` are the words of all its narration."""
    messages = [message for step in steps for message in step.sent]
    for message in messages:
        message.fields = _split_message(message)
    _colour(steps, hues)
    ranker = _PartRanker(messages, hues, narrated)
    for step in steps:
        for message in step.sent:
            message.parts = ranker.choose_parts(message, step)


def _split_message(message: Transfer) -> tuple[str, ...]:
    """Return the parts of a message's label.

    If its sender runs many instances of a sub-protocol, a last part names one, as in "slots.3".
    """
    _, parts = split_label(message.envelope.message)
    node = message.source.view.node
    if node and message.envelope.path:
        parts = *parts, one_of_many(node, message.envelope.path)
    return tuple(filter(None, parts))


def _colour(steps: Sequence[RunStep], hues: Hues) -> None:
    """Give events and messages the colour of their value, or else that of their cause."""
    proposed = _find_first_hues(steps, hues)  # then updated to each node's latest value
    for step in steps:
        for event in step.events.values():
            if hue := hues.find(event.cause):
                proposed[event.pid] = hue
            event.hue = hue or _inherit_hue(event, proposed)
        for message in step.sent:
            inherited = TAMPERED_HUE if message.is_tampered else message.source.hue
            message.hue = hues.find(" ".join(message.fields)) or inherited


def _find_first_hues(steps: Sequence[RunStep], hues: Hues) -> dict[Pid, str]:
    """Return the colour of the first value that each node gets as an input."""
    first_hues: dict[Pid, str] = {}
    for step in steps:
        for event in step.events.values():
            if event.verb is StepVerb.ASK and (hue := hues.find(event.cause)):
                first_hues.setdefault(event.pid, hue)
    return first_hues


def _inherit_hue(event: NodeEvent, proposed: Mapping[Pid, str]) -> str:
    """Return the colour of the first message that an event receives untampered.

    Failing that, as for a timer or a fault, it is that of its node's latest value. An input has no
    cause to inherit from.
    """
    received = (message.hue for message in event.received if message.hue != TAMPERED_HUE)
    if hue := next(received, ""):
        return hue
    return "" if event.verb in (None, StepVerb.ASK) else proposed.get(event.pid, "")


class _PartRanker:
    """Chooses the parts of each message, given all `messages` of the run."""

    def __init__(self, messages: Sequence[Transfer], hues: Hues, narrated: Collection[str]) -> None:
        self._hues = hues
        self._narrated = narrated
        self._constant: dict[str, set[str]] = {}  # the parts that all messages of a kind share
        for message in messages:
            shared = self._constant.setdefault(message.kind, {*message.fields})
            shared.intersection_update(message.fields)

    def choose_parts(self, message: Transfer, step: RunStep) -> tuple[str, ...]:
        """Return the parts that are worth showing, the best first. `step` sends the message."""
        worth = self._weigh_parts(message, step)
        if notable := [part for part in worth if worth[part] > Worth.EXPECTED]:
            return tuple(sorted(notable, key=lambda part: -worth[part]))
        # An echo of the request still tells one exchange from the next.
        constant = self._constant[message.kind]
        echoes = [part for part in worth if worth[part] is Worth.EXPECTED and part not in constant]
        return tuple(echoes[:1])

    def _weigh_parts(self, message: Transfer, step: RunStep) -> dict[str, Worth]:
        """Return the worth of each part, which an edit or a forgery raises."""
        echoed = {part for request in message.source.received for part in request.fields}
        expected = echoed | self._constant[message.kind]
        worth = {part: self._weigh(part, message, expected) for part in message.fields}
        if step.verb is StepVerb.TICK:  # the figure already labels each round
            worth.pop(f"round {step.state.ticks}", None)
        if message.origin == "edited":
            original = {part for replaced in step.ended for part in replaced.fields}
            return worth | dict.fromkeys(worth.keys() - original, Worth.EDITED)
        if message.origin == "forged":  # the forger has chosen every part
            return {part: max(own, Worth.LITTLE) for part, own in worth.items()}
        return worth

    def _weigh(self, part: str, message: Transfer, expected: Collection[str]) -> Worth:
        """Return a part's worth. `expected` are the parts that the reader could have guessed."""
        if self._hues.find(part):
            return Worth.VALUE
        src, dst = message.link
        names_endpoint = part.endswith(f" {src}") or part in (f"for {dst}", f"to {dst}")
        if names_endpoint or part.endswith(f" {NO_VALUE}") or _OPERATION_ID.fullmatch(part):
            return Worth.NOTHING
        if part in expected:
            name, _, value = part.partition(" ")
            is_narrated = value not in ("0", "none") and name in self._narrated
            is_one_word = not value  # such as "yes", which costs little room
            return Worth.LITTLE if is_narrated or is_one_word else Worth.EXPECTED
        return Worth.LITTLE if has_initial_value(part) else Worth.NEWS
