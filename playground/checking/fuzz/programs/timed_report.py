"""A timed run in words and as JSON."""

from collections import Counter
from dataclasses import asdict, dataclass
from typing import Any

from playground.checking.fuzz.programs.checks import Complaint, describe_errors
from playground.maelstrom.clients import Operation
from playground.maelstrom.errors import excerpt
from playground.maelstrom.node import format_seconds
from playground.maelstrom.process import SECOND
from playground.maelstrom.settling import TIMEOUT
from playground.maelstrom.timed.measures import Latencies, Measures
from playground.maelstrom.timed.schedule import Load, Restart, TimedPartition
from playground.maelstrom.timed.trial import TrialResult
from playground.protocol.display import describe
from playground.text.english import format_count

MAX_TIMELINE_LINES = 30

NOTICEABLE_LAG_MS = 100


@dataclass(frozen=True)
class TimedReport:
    """The figures of the run that Maelstrom's options ask for."""

    load: Load
    real_time: bool
    measures: Measures
    errors: Counter[str]  # of the operations that failed

    def describe(self) -> list[str]:
        """Return a heading, and then one line for each figure."""
        load = self.load
        measures = self.measures
        latency = f", latency {load.latency:g} ms" if load.latency else ""
        clients = format_count(load.concurrency, "client")
        errors = f"; {describe_errors(self.errors)}" if self.errors else ""
        lines = [
            f"Timed run, {load.time_limit:g} s of {'real' if self.real_time else 'virtual'} time, "
            f"{clients}, rate {load.rate:g}/s{latency}:",
            f"operations: {measures.operations:,}, of which {measures.succeeded:,} succeeded"
            f"{errors}",
            f"messages per operation: {measures.messages_per_operation:.2f}, without the clients'",
            *_describe_latencies("stable latency", measures.stable),
            *_describe_latencies("response time", measures.response),
        ]
        if measures.lag_ms >= NOTICEABLE_LAG_MS:
            lines.append(f"this machine delayed messages by up to {measures.lag_ms:,} ms more")
        return lines

    def report(self) -> dict[str, Any]:
        return {**asdict(self.load), "real_time": self.real_time, **self.measures.report()}


def _describe_latencies(name: str, found: Latencies | None) -> list[str]:
    return [f"{name}: median {found.median:,} ms, maximum {found.max:,} ms"] if found else []


def complain_of_availability(outcome: TrialResult) -> list[Complaint]:
    """Complain if fewer requests have succeeded than the load demands."""
    if outcome.is_available:
        return []
    failed = outcome.unsuccessful
    wanted = outcome.schedule.load.availability
    first = failed[0]
    at = outcome.times[first.invoked]
    earlier = (event.what for event in reversed(outcome.schedule.events) if event.at <= at)
    partition = next(
        (what for what in earlier if isinstance(what, TimedPartition)), TimedPartition()
    )
    demanded = "total availability" if wanted == 1 else f"an availability of {wanted:g}"
    during = f", during {partition}" if partition.groups else ""
    answer = first.error or f"no answer within {TIMEOUT // SECOND} s"
    errors = describe_errors(Counter(op.error for op in failed))
    text = (
        f"The program lacks {demanded}: {len(failed):,} of {outcome.requested:,} requests did not "
        f"succeed; {errors}. The first was {first.client}'s {excerpt(describe(first.request))} at "
        f"{format_seconds(at)}{during}; it got {answer}."
    )
    ops = tuple(op for op in outcome.operations if op.invoked <= first.invoked)
    return [Complaint(text, ops, partition)]


def list_timeline(outcome: TrialResult) -> tuple[str, ...]:
    """Return the last faults and operations of a failed run, up to its violation."""
    assert outcome.violation is not None
    entries = [
        (at, f"restart {what.node}" if isinstance(what, Restart) else str(what))
        for at, what in outcome.schedule.events
        if isinstance(what, TimedPartition | Restart)
    ]
    if outcome.requested < len(outcome.operations):
        entries.append((outcome.schedule.end, "the faults stop"))
    entries += ((outcome.times[op.invoked], _describe_operation(op)) for op in outcome.operations)
    entries.sort(key=lambda entry: entry[0])
    last = outcome.violation.at
    lines = [
        f"{format_seconds(at):>9}  {what}" for at, what in entries if last is None or at <= last
    ]
    hidden = len(lines) - MAX_TIMELINE_LINES
    if hidden <= 1:  # a note in place of a single line would save nothing
        return tuple(lines)
    return f"({hidden:,} earlier events)", *lines[hidden:]


def _describe_operation(op: Operation) -> str:
    result = "ok" if op.result is None else excerpt(describe(op.result))
    answer = result if op.outcome == "ok" else op.error or "no answer"
    return f"{op.client} {excerpt(describe(op.request))}: {answer}"
