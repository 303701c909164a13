"""Decides what a beat can do without when it is too dense to be drawn in full."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from playground.protocol import Pid
from playground.teaching.slides.diagram.record import Event, Message, Step


class Beat(NamedTuple):
    """What one piece of narration covers: the steps after the previous beat, up to `last`.

    words   those of its narration
    fields  the fields to show, or None to choose them
    pages   the most pages that it may take; None for as many as it needs, with nothing left out
    cited   steps that are shown in any case, with their numbers
    """

    last: int
    words: frozenset[str] = frozenset()
    fields: Sequence[str] | None = None
    pages: int | None = 3
    cited: frozenset[int] = frozenset()


def list_words(text: str) -> frozenset[str]:
    """Return the words of a text, each also without a plural "s"."""
    words = re.findall(r"\w+", text)
    return frozenset([*words, *(word.removesuffix("s") for word in words)])


class Sort(NamedTuple):
    """Messages that are shown or left out together. The greatest are the most telling."""

    special: bool
    busy: bool
    narrated: bool
    ends: bool
    kind: str


Groups = list[tuple[Sort, list[Message]]]


def rank_arrows(steps: Sequence[Step], beat: Beat) -> tuple[Groups, int]:
    """Group a beat's arrows by sort and sender, the most telling first. Also count those before the
    idle ones, which a timer sent, and which with their replies change nothing that is shown.
    """
    arrows = dict.fromkeys(m for step in steps for m in (*step.ended, *step.sent))
    effective: set[Message] = set()
    for m in sorted(arrows, key=lambda m: -m.n):
        event = m.target if m.end <= beat.last else None
        if event and (event.notes or not effective.isdisjoint(event.sent)):
            effective.add(m)
    idle: set[Message] = set()
    groups: dict[Sort, dict[Pid, list[Message]]] = defaultdict(lambda: defaultdict(list))
    for m in sorted(arrows, key=lambda m: m.n):
        source, ends = m.source, m.end <= beat.last
        if source.action == "fire" and not source.notes:
            timer = source.cause.partition(" ")[0]
            routine = effective.isdisjoint(source.sent) and timer not in beat.words
        else:
            routine = bool(source.received) and idle.issuperset(source.received)
        faulty = bool(m.origin or (ends and m.fate == "lost"))
        special = m.late or (
            not beat.cited.isdisjoint((m.end, m.n if m.origin else 0)) if beat.cited else faulty
        )
        idle |= {m} if routine and not special and m.kind not in beat.words else set()
        sort = Sort(special, m not in idle, m.kind in beat.words, ends, m.kind)
        if not (ends and m.fate == "withdrawn" and m.n >= steps[0].n):
            groups[sort][source.pid].append(m)

    def weigh(sort: Sort) -> tuple[float, ...]:
        own = [m for some in groups[sort].values() for m in some]
        return *sort[:-1], sum(bool(m.target and m.target.notes) for m in own) / len(own), -len(own)

    ranked = [
        (sort, groups[sort][pid])
        for sort in sorted(groups, key=weigh, reverse=True)
        for pid in sorted(groups[sort], key=lambda pid: pid not in beat.words)
    ]
    return ranked, sum(sort.busy for sort, _ in ranked)


def show_groups(
    groups: Groups, kept: int, sketched: int, steps: Sequence[Step], beat: Beat
) -> None:
    """Show the first groups and their events, and sketch the others of the first `sketched`."""
    for rank, (_, arrows) in enumerate(groups):
        for message in arrows:
            if message.n >= steps[0].n:
                message.shown_in_flight = rank < kept
            if message.end <= beat.last:
                message.shown_ended = rank < kept
                message.sketched = kept <= rank < sketched and message.fate == "delivered"
    for step in steps:
        for event in step.events.values():
            event.shown = step.violates or _is_telling(event, beat)


def _is_telling(event: Event, beat: Beat) -> bool:
    """Check whether an event is worth a dot. A timer whose messages are all left out is not."""
    receives = any(m.shown_ended for m in event.received)
    sends = any(m.shown_in_flight for m in event.sent)
    routine = event.action in ("fire", "choose") and event.n not in beat.cited
    idle = routine and (not event.heading or bool(event.sent))
    return bool(receives or sends or event.notes or (event.heading and not idle))


def thin_out(events: Sequence[Event], beat: Beat) -> None:
    """Remove the timers, and all changes but elections, cited ones and the last at each node."""
    last = {event.pid: event for event in events if event.notes}
    for event in events:
        elected = event.status and event.view.leads
        if not (event.n in beat.cited or elected or event is last.get(event.pid)):
            event.notes = event.notes[: min(len(event.outputs), 2)]
            event.heading = [] if event.action in ("fire", "choose", "") else event.heading


def describe_omitted(messages: Sequence[Message], thinned: bool) -> Iterator[str]:
    if sketched := count_kinds(m.kind for m in messages if m.sketched):
        yield f"faint: {sketched}"
    missing = count_kinds(m.kind for m in messages if not m.sketched)
    if parts := [*filter(None, [missing, "some timers and changes" if thinned else ""])]:
        yield f"not drawn: {', '.join(parts)}"


def count_kinds(kinds: Iterable[str]) -> str:
    counts = Counter(kinds)
    if len(counts) > 3:
        return f"{counts.total()} messages"
    return ", ".join(f"{count} {kind}" for kind, count in counts.items())
