"""`lincheck` on a timeline: prints what was read and the answer, as text or JSON.

A timeline is a history that is drawn by hand, with a bar for each operation:

    C1: |--Wx1--|  |--Rx?--|

A ? asks what that operation can return. Without any ?, the only outcome is empty.
"""

from collections.abc import Iterable
from math import prod
from time import perf_counter
from typing import Any

from playground.cli.interrupts import PartialResult
from playground.cli.lincheck_text import print_steps, print_unknown
from playground.cli.lincheck_timeline_json import report
from playground.cli.out import escape_controls, print_json, print_text, terminal_width
from playground.formats.timeline.answers import Answer, TimelineVerdict, answer_timeline
from playground.formats.timeline.drawing import draw_timeline
from playground.formats.timeline.labels import format_value
from playground.formats.timeline.sentences import (
    describe_assumptions,
    describe_conflict,
    describe_order,
    locate_bar,
)
from playground.formats.timeline.timeline import Timeline
from playground.protocol.consistency.guarantees import GUARANTEES
from playground.text.english import capitalise, format_count

MAX_PRINTED_ORDERS = 24
"""With more outcomes than this, their orders are only in the JSON output."""


def check_timeline(
    timeline: Timeline, guarantee: str, seconds: float, guessed: bool, as_json: bool
) -> bool | None:
    """Print the answer, and return whether the timeline has the guarantee."""
    began = perf_counter()
    interrupted = False
    try:
        answer = answer_timeline(timeline, guarantee, seconds)
    except KeyboardInterrupt:
        answer = Answer(TimelineVerdict(None, reason="the check was interrupted"))
        interrupted = True
    facts = report(timeline, guarantee, answer, guessed, perf_counter() - began)
    if not as_json:
        _print_timeline(timeline, guessed)
        _print_answer(timeline, guarantee, answer)
    if interrupted:
        raise PartialResult("", facts)
    if as_json:
        print_json(facts)
    return answer.verdict.holds


def _print_timeline(timeline: Timeline, guessed: bool) -> None:
    operations = format_count(len(timeline.bars), "operation")
    clients = format_count(len(timeline.clients), "client")
    inferred = ", inferred from its operations" if guessed else ""
    file = timeline.bars[0].place.file
    print_text(f"{file}: {operations} of {clients}; the model is {timeline.model}{inferred}.")
    print_text()
    width = terminal_width()
    margin = "  "
    for line in draw_timeline(timeline, width - len(margin) if width else width):
        print(escape_controls(margin + line))
    print_text()


def _print_answer(timeline: Timeline, guarantee: str, answer: Answer) -> None:
    verdict = answer.verdict
    meaning = GUARANTEES[guarantee].meaning
    if verdict.holds is None:
        print_unknown(verdict.reason)
    elif not verdict.holds:
        print_text(f"Not {meaning}{', whatever ? is' if timeline.asked else ''}.", "bad")
        for sentence in describe_conflict(timeline, guarantee, answer):
            print_text(sentence)
        print_steps(verdict.steps)
    elif timeline.asked:
        _print_results(timeline, meaning, verdict)
    elif verdict.outcomes:
        print_text(f"{capitalise(meaning)}, for example in this order:", "good")
        print_text(describe_order(timeline, verdict.outcomes[()]), indent=2)
    else:
        print_text(f"{capitalise(meaning)}.", "good")
    for sentence, is_warning in describe_assumptions(timeline, guarantee, answer):
        print_text(sentence, "warn" if is_warning else "dim")


def _print_results(timeline: Timeline, meaning: str, verdict: TimelineVerdict) -> None:
    """Print the results that each ? can have, and which of them are possible together."""
    is_single = len(timeline.asked) == 1
    if is_single:
        print_text(f"{capitalise(meaning)} exactly if ? is one of these results.", "good")
    else:
        print_text(f"{capitalise(meaning)} only if the ? have these results.", "good")
    separate = [verdict.list_results(index) for index in range(len(timeline.asked))]
    for bar, results in zip(timeline.asked, separate, strict=True):
        print_text(f"{locate_bar(bar)} can return: {_list_values(results)}", hang=2)
    count = len(verdict.outcomes)
    combinations = prod(map(len, separate))
    if not is_single:
        print_text(_describe_combinations(count, combinations))
    if count <= MAX_PRINTED_ORDERS:
        _print_orders(timeline, verdict)
    elif count < combinations:
        joint = (f"({_list_values(results)})" for results in verdict.outcomes)
        print_text(" ".join(joint), indent=2)


def _describe_combinations(possible: int, total: int) -> str:
    if possible == total:
        return "Each list is for one ? alone, and every combination of them is possible."
    verb = "is" if possible == 1 else "are"
    return (
        f"Each list is for one ? alone. Together, only {possible:,} of their {total:,} "
        f"combinations {verb} possible."
    )


def _print_orders(timeline: Timeline, verdict: TimelineVerdict) -> None:
    print_text("An order for each:")
    labels = [f"{_list_values(results)}:" for results in verdict.outcomes]
    width = max(map(len, labels))
    for label, order in zip(labels, verdict.outcomes.values(), strict=True):
        line = f"{label.ljust(width)} {describe_order(timeline, order)}"
        print_text(line, indent=2, hang=width + 1)


def _list_values(values: Iterable[Any]) -> str:
    return ", ".join(map(format_value, values))
