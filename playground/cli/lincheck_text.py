"""Prints the result of a history check, with conflicting operations drawn as intervals."""

from __future__ import annotations

from playground.cli.lincheck_json import native
from playground.cli.out import say, shown
from playground.formats.jepsen.loading import Recording
from playground.protocol.consistency.guarantees import GUARANTEES
from playground.protocol.consistency.history import CheckResult
from playground.protocol.consistency.linear import LinearizabilityResult
from playground.views.intervals import drawn, relevant

DRAWN = 24
"""The maximum number of operations to draw. The JSON output has all of them."""


def print_result(
    name: str,
    recording: Recording,
    guarantee: str,
    result: CheckResult,
    seconds: float,
    hints: list[str],
) -> None:
    _about(name, recording)
    meaning = GUARANTEES[guarantee].meaning
    if result.holds is None:
        late = result.clash.startswith("no answer")
        more = f"there was {result.clash}; allow more with --time S" if late else result.clash
        say(f"Unknown: {more}.", "warn")
    elif result.holds:
        say(f"{meaning[:1].upper()}{meaning[1:]} ({seconds:.2f} seconds).", "good")
    else:
        say(f"Not {meaning} ({seconds:.2f} seconds).", "bad")
        say(f"{result.clash[:1].upper()}{result.clash[1:]}.")
        if isinstance(result, LinearizabilityResult):
            _beginning(recording, result)
    for hint in hints:
        say(hint, "warn")
    if result.holds is False:
        _draw(recording, result)


def _about(name: str, recording: Recording) -> None:
    processes = len({op.process for op in recording.operations})
    guessed = ", inferred from its operations" if recording.guessed else ""
    say(
        f"{name}: {_counted(len(recording.operations), 'operation')} of "
        f"{_counted(processes, 'process', 'processes')}; the model is {recording.model}{guessed}."
    )
    if lines := recording.skipped:
        first = f"line {lines[0]}" if len(lines) == 1 else f"the first is line {lines[0]}"
        say(f"Skipped {_counted(len(lines), 'line')} without an operation: {first}.", "warn")
    if recording.order != "lines":
        say(f"The lines are not in time order, so :{recording.order} is used.")


def _draw(recording: Recording, result: CheckResult) -> None:
    operations = result.prefix if isinstance(result, LinearizabilityResult) else result.operations
    if not operations:
        return
    say()
    say("Each operation takes effect between its [ and ]; > marks a pending operation.")
    near = relevant(operations, DRAWN)
    for row in drawn(near, recording.lines.__getitem__, operations[-1]):
        print(shown(row))
    if hidden := len(operations) - len(near):
        say(f"Not drawn: {_counted(hidden, 'earlier or concurrent operation')}.")


def _beginning(recording: Recording, result: LinearizabilityResult) -> None:
    clash = result.prefix[-1]
    line = recording.lines[clash.responded or 0]
    about = f" on {native(clash.key)}" if clash.key is not None else ""
    number = len(result.prefix)
    first = "first operation" if number == 1 else f"first {number} operations"
    known = (
        "; without that response, one does."
        if result.shortest
        else ". There was no time to look for a shorter prefix; allow more with --time S."
    )
    say(f"So no order explains the {first}{about}, up to line {line}{known}")


def _counted(number: int, one: str, several: str = "") -> str:
    return f"{number} {one if number == 1 else several or one + 's'}"
