"""Groups consecutive steps into waves, which a viewer can take in at once."""

from __future__ import annotations

from collections.abc import Iterable

from playground.session.events import StepRecord
from playground.session.verbs import StepVerb


def split_waves(events: Iterable[StepRecord]) -> list[int]:
    """Return the last step of each wave.

    A wave is a run of steps with the same action. It ends before a message that was sent within it,
    before a second action that is local to one node, and after a step that violates a property.
    """
    ends: list[int] = []
    action: StepVerb | None = None  # that of the current wave; None if it has ended
    used: set[str | None] = set()  # the messages and nodes that it has sent or acted on
    for event in events:
        subject = event.id or event.pid  # None for a step of all nodes, such as a tick
        if event.action == action and subject not in used:
            ends[-1] = event.n
        else:
            ends.append(event.n)
            used.clear()
        used |= {subject, *(flight.name for flight in event.sent)}
        action = None if event.broken else event.action
    return ends
