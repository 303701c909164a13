"""The rings that mark the events of a violation, and a decisive event."""

from collections.abc import Sequence
from typing import NamedTuple

from playground.slides.diagram.events import NodeEvent, RunStep
from playground.slides.diagram.summary import Focus
from playground.text.english import list_words
from playground.text.styled_text import Line, line


class Ring(NamedTuple):
    colour: str = "bad"
    caption: Sequence[Line] = ()


def find_rings(steps: Sequence[RunStep], focus: Focus) -> dict[NodeEvent, Ring]:
    """Return the events to ring. Of several in one step, only the last has the caption."""
    rings: dict[NodeEvent, Ring] = {}
    for step in steps:
        is_decisive = step.n == focus.decisive
        caption = [line(("decisive", "now"))] if is_decisive else []
        if step.violates and step.n in focus.violations:
            caption.append(line(("✗ violation", "bad")))
        if caption and step.events:
            *others, last = _list_blamed(step)
            rings |= dict.fromkeys(others, Ring())
            rings[last] = Ring("now" if is_decisive else "bad", caption)
    return rings


def _list_blamed(step: RunStep) -> list[NodeEvent]:
    """Prefer loyal nodes with an output, and among them those that the verdict names.

    A property gives its reason as a sentence of its own, so the nodes are sought among its words.
    """
    events = [*step.events.values()]
    events = [event for event in events if event.is_visible] or events
    events = [event for event in events if event.outputs and event.mode != "traitor"] or events
    reasons = [each.why for each in step.record.broken] if step.record else []
    named = list_words(" ".join(reasons))
    return [event for event in events if event.pid in named] or events[:1]
