"""Divides a run into pages: one for each *beat*, which is one piece of its narration.

A page usually has the steps since the previous beat, and knows the messages that are in flight
before them. It reaches further back in two cases. A beat in which nothing happens keeps the
previous page's steps, so that its words have a figure. And a crash in mid-step brings along the
step that it interrupts.
"""

from collections.abc import Iterator, Sequence

from playground.session.verbs import StepVerb
from playground.slides.diagram.events import RunStep, Transfer
from playground.slides.diagram.summary import Beat, DiagramPage

MAX_PAST_PAGES = 3
MAX_PAST_STEPS = 9
"""The most earlier pages and steps that a page shows faintly. It has whole pages or nothing."""


def list_pages(steps: Sequence[RunStep], beats: Sequence[Beat]) -> Iterator[DiagramPage]:
    starts: list[int] = []  # the first index of each usual page
    in_flight: list[Transfer] = []
    page = None
    first = 0  # the index of the first step that no beat has covered yet
    for beat in beats:
        stop = beat.last - steps[0].n + 1  # the index after its last step, whose number is `last`
        own = steps[first:stop]
        if page and not any(step.is_visible for step in own):
            page = page._replace(steps=range(page.steps.start, stop), beat=beat, is_still=True)
        elif page and any(event.interrupts for event in own[0].events.values()):
            page = _resume(steps, page, range(first - 1, stop), beat)
        else:
            page = DiagramPage(range(first, stop), beat, _find_past(starts, first), in_flight)
            starts.append(first)
        yield page
        in_flight = list_in_flight_after(in_flight, own)
        first = stop


def _resume(steps: Sequence[RunStep], earlier: DiagramPage, own: range, beat: Beat) -> DiagramPage:
    """Return a page that begins with an earlier page's last step, which a crash interrupts."""
    in_flight = list_in_flight_after(earlier.carried, steps[earlier.steps.start : own.start])
    return DiagramPage(own, beat, _find_past([earlier.steps.start], own.start), in_flight)


def _find_past(starts: Sequence[int], first: int) -> int:
    """Return the earliest start of a recent page that the page from `first` on may show."""
    recent = (start for start in starts[-MAX_PAST_PAGES:] if first - start <= MAX_PAST_STEPS)
    return min(recent, default=first)


def list_in_flight_after(before: Sequence[Transfer], steps: Sequence[RunStep]) -> list[Transfer]:
    """Return the messages in flight after some steps, in the order of their sending."""
    in_flight = dict.fromkeys(before)
    for step in steps:
        in_flight |= dict.fromkeys(step.sent)
        for message in step.ended:
            in_flight.pop(message, None)
    return [*in_flight]


def find_row_end(steps: Sequence[RunStep]) -> int:
    """Return the index of the step that best begins the next row, in the last third of `steps`."""

    def rate(index: int) -> tuple[bool, bool, bool, int]:
        """Prefer a step after a violation, then no delivery, then a new kind, then a late one."""
        step = steps[index]
        previous = steps[index - 1]
        is_no_delivery = step.verb is not StepVerb.DELIVER
        is_new_kind = bool(
            step.record and previous.record and step.record.kind != previous.record.kind
        )
        return previous.violates, is_no_delivery, is_new_kind, index

    last_third = range(max(len(steps) * 2 // 3, 1), len(steps))
    return max(last_third, key=rate)
