"""Gives each message of a run its colour, and the parts that tell most about it."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from playground.protocol.execution import one_of_many
from playground.protocol.labels import SEPARATOR
from playground.teaching.slides.diagram.record import Message, Step
from playground.views.hues import Hues
from playground.views.view import event_text


def colour(steps: Sequence[Step], hues: Hues) -> None:
    """Give events and messages the colour of their value, or else that of their cause."""
    inputs = (e for step in steps[::-1] for e in step.events.values() if e.action == "ask")
    # A node's timers have the colour of its latest value, or else of its first.
    proposed = {e.pid: hue for e in inputs if (hue := hues.find(e.cause))}
    for step in steps:
        for event in step.events.values():
            inherited = (m.hue for m in event.received if m.hue != "bad")
            if hue := hues.find(event.cause):
                proposed[event.pid] = hue
            led = proposed.get(event.pid, "") if event.action not in ("", "ask") else ""
            event.hue = hue or next(inherited, "") or led
        for message in step.sent:
            message.parts = message.fields = _split_message(message)
            tampered = "bad" if message.is_tampered else ""
            own = hues.find(" ".join(message.parts))
            message.hue = own or tampered or message.source.hue


def rank_parts(steps: Sequence[Step], hues: Hues, narrated: Collection[str]) -> None:
    """Sort the parts of each message, and remove those that tell nothing."""
    parts = {message: message.parts for step in steps for message in step.sent}
    constant: dict[str, set[str]] = {}  # the parts that all messages of a kind share
    for message, own in parts.items():
        constant[message.kind] = constant.get(message.kind, {*own}) & {*own}
    for step in steps:
        replaced = {part for message in step.ended for part in parts[message]}
        for message in step.sent:
            echoed = {part for cause in message.source.received for part in parts[cause]}
            shared = constant[message.kind]
            worth = {p: _weigh(p, message, shared, echoed, hues, narrated) for p in parts[message]}
            if step.action == "tick":  # whose vertical line names the round
                worth.pop(f"round {step.state.ticks}", None)
            message.parts = _sort_parts(message, worth, replaced, shared)


def _weigh(
    part: str,
    message: Message,
    constant: set[str],
    echoed: set[str],
    hues: Hues,
    narrated: Collection[str],
) -> int:
    """Prefer values and ballots, then what varies and does not just repeat the request."""
    if hues.find(part):
        return 3
    src, dst = message.link
    if (
        re.fullmatch(r"\w+ \(\d+,\d+\)", part)
        or part.endswith((f" {src}", " -"))
        or part in (f"for {dst}", f"to {dst}")
    ):
        return -1  # an operation's id, what the arrow itself shows, or nothing
    if part in constant or part in echoed:
        name, _, value = part.partition(" ")
        is_named = value not in ("0", "none") and name in narrated
        return 1 if is_named or not value else 0  # one word, such as "yes", costs little
    return 1 if part.endswith((" 0", ",none)")) else 2


def _sort_parts(
    message: Message, worth: dict[str, int], replaced: Collection[str], constant: Collection[str]
) -> tuple[str, ...]:
    """Return the parts that are worth anything. An edit's new part, not in `replaced`, is first."""
    if message.origin == "edited":
        worth = worth | {part: 4 for part in worth if part not in replaced}
    elif message.origin == "forged":
        worth = {part: max(value, 1) for part, value in worth.items()}
    telling = [part for part in worth if worth[part] > 0]
    # An echo of the request still tells one exchange from the next.
    echoes = [part for part in worth if worth[part] == 0 and part not in constant]
    return tuple(sorted(telling or echoes[:1], key=lambda part: -worth[part]))


def _split_message(message: Message) -> tuple[str, ...]:
    parts = event_text(message.envelope.message).removeprefix(message.kind).strip()
    node = message.source.view.node
    layer = one_of_many(node, message.envelope.path) if node and message.envelope.path else ""
    return tuple(part for part in (*parts.split(SEPARATOR), layer) if part)
