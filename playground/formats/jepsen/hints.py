"""Hints for users of `lincheck` about likely mistakes in a recorded history.

They point out a wrong initial state, an operation wrongly marked as failed, and a lack of results.
"""

from collections.abc import Hashable, Iterator
from dataclasses import replace
from typing import Any

from playground.formats.jepsen.edn import format_edn
from playground.formats.jepsen.loading import Recording
from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.history import CheckResult, format_process, until
from playground.protocol.consistency.linear import LinearizabilityResult, linearizable
from playground.protocol.consistency.objects import Sequential
from playground.shell import quote
from playground.values import Map

HINT_SECONDS = 1.0
"""The time limit for each hint, in seconds."""


def find_hints(recording: Recording, judged: CheckResult, seconds: float) -> list[str]:
    if not recording.count_outcomes()["succeeded"]:
        return ["No operation succeeded, so there was no result to check."]
    return _suggest_repairs(recording, judged, seconds)


def _suggest_repairs(recording: Recording, result: CheckResult, seconds: float) -> list[str]:
    """Suggest changes that would make the history linearizable up to the violation."""
    if not isinstance(result, LinearizabilityResult) or result.holds is not False:
        return []
    seconds = min(seconds, HINT_SECONDS)
    try:
        found = [*_hint_at_failed(recording, result, seconds)]
        found = found or [*_suggest_initial_state(recording, result, seconds)]
    except BadHistory:  # too large to be checked again
        found = []
    if recording.untimely:
        found.append(
            f"The order is that of :index, which :time contradicts in line {recording.untimely}. "
            "If :index only numbers the lines, remove it."
        )
    if recording.guessed and recording.model == "queue":
        found.append("If this queue need not be FIFO, use --model unordered-queue.")
    return found


def _hint_at_failed(
    recording: Recording, result: LinearizabilityResult, seconds: float
) -> Iterator[str]:
    """Yield a hint about an operation that is marked as failed but must have taken effect."""
    clash = result.prefix[-1]  # the operation whose result can't be explained
    same_key = [op for op in recording.operations if op.key == clash.key]
    known = until(same_key, clash.responded or 0)
    # A process and a time of invocation identify an operation, also once it is changed below.
    failed = {(op.process, op.invoked): op for op in known if op.outcome == "fail"}
    if not failed:
        return
    # Check again as if their outcomes were unknown, and see whether the order then uses one.
    doubtful = [
        replace(op, outcome="info", responded=None) if op.outcome == "fail" else op for op in known
    ]
    order = linearizable(doubtful, recording.obj.at(clash.key), seconds).order
    for op in order:
        if wrong := failed.get((op.process, op.invoked)):
            yield (
                f"Line {recording.lines[wrong.responded or 0]} marks the {wrong.f} of "
                f"{format_process(wrong.process)} as :fail, but these results are consistent "
                "if it took effect. Record an unknown outcome, such as a timeout, as :info."
            )
            return


def _suggest_initial_state(
    recording: Recording, result: LinearizabilityResult, seconds: float
) -> Iterator[str]:
    """Yield a hint if the violation disappears with another initial state."""
    clash = result.prefix[-1]
    obj = recording.obj.at(clash.key)
    state = obj.needed(clash)  # one that explains its result, such as the value that it read
    if state is None or state == obj.initial:
        return
    if linearizable(result.prefix, replace(obj, initial=state), seconds):
        yield f"If this was the initial state, pass {_format_init_option(obj, state, clash.key)}."


def _format_init_option(obj: Sequential[Any], state: Any, key: Hashable) -> str:
    """Format the option for an initial state: "--init 0", and for a key also "--init '{5 0}'"."""
    value = obj.value(state)
    plain = f"--init {quote('locked' if value is True else format_edn(value))}"
    if key is None:
        return plain
    return f"--init {quote(format_edn(Map({key: value})))}, or {plain} for all keys"
