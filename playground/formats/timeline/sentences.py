"""The sentences that explain the answer to a timeline, in terms of its clients and bars."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from playground.formats.timeline.answers import Answer, TimelineVerdict, rank_value
from playground.formats.timeline.conflicts import Conflict
from playground.formats.timeline.guarantees import list_operations
from playground.formats.timeline.initial import format_initial
from playground.formats.timeline.labels import format_call, format_value
from playground.formats.timeline.orders import Order
from playground.formats.timeline.timeline import Bar, Timeline
from playground.protocol.consistency.guarantees import GUARANTEES, describe_definition
from playground.text.english import capitalise, join_words

MAX_NAMED = 8
"""A sentence names this many items of a list, and counts the others."""


class Remark(NamedTuple):
    sentence: str
    is_warning: bool = False


def name_bar(bar: Bar) -> str:
    return f"{bar.client}'s {format_call(bar.call)}"


def locate_bar(bar: Bar) -> str:
    return f"{name_bar(bar)} (line {bar.place.line}, column {bar.place.column})"


def describe_order(timeline: Timeline, order: Order) -> str:
    text = ", ".join(f"{bar.client} {format_call(bar.call)}" for bar in order)
    placed = {bar.place for bar in order}
    omitted = [bar for bar in timeline.bars if bar.place not in placed]
    if not omitted:
        return text
    return f"{text or 'no operation'}; without effect: {_join(map(name_bar, omitted))}"


def describe_conflict(timeline: Timeline, guarantee: str, answer: Answer) -> Iterator[str]:
    """Yield the reasons why a timeline lacks a guarantee, if it does."""
    conflict = answer.conflict
    if answer.verdict.holds is not False:
        return
    if conflict is None:
        reason = answer.verdict.reason or "there are too many orders to single out one result"
        yield f"{capitalise(reason)}."
        return
    values = _join(map(format_value, sorted(conflict.possible, key=rank_value)), "or")
    yield f"No order explains {locate_bar(conflict.bar)}: it can only return {values}."
    if conflict.given:
        together = " together" if len(conflict.given) > 1 else ""
        yield f"It contradicts {_join(map(locate_bar, conflict.given))}{together}."
    if GUARANTEES[guarantee].is_timed:
        yield from _describe_timing(timeline, conflict)


def _describe_timing(timeline: Timeline, conflict: Conflict) -> Iterator[str]:
    """Place the offending operation among the updates of its key and the results against it."""
    bar = conflict.bar
    same_key = (other for other in timeline.bars if other.call.key == bar.call.key)
    updates = [other for other in same_key if other.call.f != "read"]
    others = [other for other in dict.fromkeys([*updates, *conflict.given]) if other != bar]
    relations: dict[str, list[Bar]] = {"follows": [], "overlaps": [], "precedes": []}
    for other in sorted(others, key=lambda other: other.start):
        if other.precedes(bar):
            relations["follows"].append(other)
        elif bar.precedes(other):
            relations["precedes"].append(other)
        else:
            relations["overlaps"].append(other)
    parts = [f"{verb} {_join(map(name_bar, bars))}" for verb, bars in relations.items() if bars]
    if parts:
        yield f"It {'; it '.join(parts)}."


def describe_assumptions(timeline: Timeline, guarantee: str, answer: Answer) -> Iterator[Remark]:
    """Yield the rules that were applied where the drawing is silent, and whether they matter."""
    meaning = GUARANTEES[guarantee].meaning
    if definition := describe_definition(guarantee, list_operations(timeline)):
        yield Remark(definition)
    if not timeline.has_times:
        yield Remark("Rows without bars give each client's order; their columns mean nothing.")
    if timeline.touching and GUARANTEES[guarantee].is_timed:
        yield _describe_touching(timeline, meaning, answer)
    if pending := [bar for bar in timeline.bars if bar.end is None]:
        yield Remark(
            f"No end is drawn for {_join(map(name_bar, pending))}: such an operation never "
            "returns, and may take effect at any time after its start, or never."
        )
    yield from _describe_initial(timeline, meaning, answer)
    yield from (Remark(note, is_warning=True) for note in timeline.notes)
    if timeline.skipped:
        lines = "line" if len(timeline.skipped) == 1 else "lines"
        yield Remark(f"Skipped as text: {lines} {_join(map(str, timeline.skipped))}.")


def _describe_touching(timeline: Timeline, meaning: str, answer: Answer) -> Remark:
    """Say whether it matters that bars which share only an end column count as concurrent.

    `meaning` completes "it is ...", as in "linearizable".
    """
    pairs = (
        f"{name_bar(one)} with {name_bar(other)} in column {other.start}"
        for one, other in timeline.touching
    )
    rule = f"Bars that touch count as concurrent: {_join(pairs)}."
    other = answer.if_ordered  # the verdict if such bars were ordered instead
    matters = None if other is None else answer.verdict.differs(other)
    if other is None or matters is None:
        return Remark(f"{rule} Whether the answer depends on this is unknown.", is_warning=True)
    if not matters:
        return Remark(f"{rule} The answer does not depend on this.")
    if not answer.verdict.holds:
        change = f"it is {meaning}"
    elif other.holds:
        change = _describe_loss(answer.verdict, other)
    else:
        change = f"it is not {meaning}"
    return Remark(
        f"{rule} The answer depends on this: if the bar that ends there comes first, {change}.",
        is_warning=True,
    )


def _describe_loss(verdict: TimelineVerdict, other: TimelineVerdict) -> str:
    """Name the results for the bars with ? that `verdict` allows and `other` does not."""
    lost = [results for results in verdict.outcomes if results not in other.outcomes]
    return f"? cannot be {_join(map(_format_results, lost), 'or')}"


def _format_results(results: Sequence[Any]) -> str:
    text = ", ".join(map(format_value, results))
    return text if len(results) == 1 else f"({text})"


def _describe_initial(timeline: Timeline, meaning: str, answer: Answer) -> Iterator[Remark]:
    if timeline.initial.source != "default":
        return
    if timeline.initial.default:
        rule = "Registers are assumed to start at 0, since an operation reads or expects 0"
    else:
        rule = "Everything is assumed to start empty"
    example = "[a, b]" if timeline.model == "queue" else "5"
    yield Remark(f"{rule}; a line such as `initially {example}` states another start.")
    if answer.other_initial is not None:
        line = format_initial(replace(timeline, initial=answer.other_initial))
        verdict = f"not {meaning}" if answer.verdict.holds else meaning
        yield Remark(f"The answer depends on this: with `{line}`, it is {verdict}.", True)


def _join(words: Iterable[str], conjunction: str = "and") -> str:
    items = list(words)
    if len(items) > MAX_NAMED + 1:
        items[MAX_NAMED:] = [f"{len(items) - MAX_NAMED:,} more"]
    return join_words(items, conjunction)
