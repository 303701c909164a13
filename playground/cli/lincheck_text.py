"""Prints the result of a history check, with conflicting operations drawn as intervals."""

from collections.abc import Iterable

from playground.cli.lincheck_recording import CheckedRecording
from playground.cli.out import escape_controls, print_text
from playground.formats.jepsen.loading import Recording
from playground.protocol.consistency.guarantees import GUARANTEES, describe_definition
from playground.protocol.consistency.history import CheckResult, name_key
from playground.protocol.consistency.linear import LinearizabilityResult
from playground.text.english import capitalise, format_count
from playground.text.verdict import Verdict
from playground.views.intervals import draw_operations, select_operations

MAX_DRAWN_OPERATIONS = 24
"""The maximum number of operations to draw. The JSON output has all of them."""


def print_result(checked: CheckedRecording) -> None:
    recording = checked.recording
    result = checked.result
    _print_header(checked.file, recording)
    meaning = GUARANTEES[checked.guarantee].meaning
    if result.holds is None:
        out_of_time = f"there was {result.clash}; allow more with --time S"
        print_unknown(out_of_time if result.exhausted else result.clash)
    elif result.holds:
        print_text(f"{capitalise(meaning)} ({checked.seconds:.2f} seconds).", "good")
    else:
        print_text(f"Not {meaning} ({checked.seconds:.2f} seconds).", "bad")
        print_text(f"{capitalise(result.clash)}.")
        print_steps(result.steps)
        if isinstance(result, LinearizabilityResult):
            _print_prefix(recording, result)
    if definition := describe_definition(checked.guarantee, recording.operations):
        print_text(definition, "dim")
    _print_counts(recording)
    for hint in checked.hints:
        print_text(hint, "warn")
    if result.holds is False:
        _draw(recording, result)


def print_unknown(reason: str) -> None:
    print_text(Verdict("unknown", detail=reason).format_sentence(), "warn")


def print_steps(steps: Iterable[str]) -> None:
    for number, step in enumerate(steps, 1):
        print_text(f"{number}. {step}.", indent=2, hang=3)


def _print_header(name: str, recording: Recording) -> None:
    processes = len({op.process for op in recording.operations})
    guessed = ", inferred from its operations" if recording.guessed else ""
    print_text(
        f"{name}: {format_count(len(recording.operations), 'operation')} of "
        f"{format_count(processes, 'process', 'processes')}; "
        f"the model is {recording.model}{guessed}."
    )
    if lines := recording.skipped:
        first = f"line {lines[0]}" if len(lines) == 1 else f"the first is line {lines[0]}"
        print_text(
            f"Skipped {format_count(len(lines), 'line')} without an operation: {first}.", "warn"
        )
    if recording.order != "lines":
        print_text(f"The lines are not in time order, so :{recording.order} is used.")


def _print_counts(recording: Recording) -> None:
    keys = recording.count_keys()
    objects = format_count(keys, "key") if keys else "one object without keys"
    outcomes = ", ".join(f"{count} {word}" for word, count in recording.count_outcomes().items())
    print_text(f"Read as {objects}; operations: {outcomes}.")


def _draw(recording: Recording, result: CheckResult) -> None:
    operations = result.prefix if isinstance(result, LinearizabilityResult) else result.operations
    if not operations:
        return
    print_text()
    print_text("Each operation takes effect between its [ and ]; > marks a pending operation.")
    drawn = select_operations(operations, MAX_DRAWN_OPERATIONS)
    for row in draw_operations(drawn, recording.lines.__getitem__, operations[-1]):
        print(escape_controls(row))
    if hidden := len(operations) - len(drawn):
        print_text(f"Not drawn: {format_count(hidden, 'earlier or concurrent operation')}.")


def _print_prefix(recording: Recording, result: LinearizabilityResult) -> None:
    """Print up to where the history must be read to see that it is not linearizable."""
    clash = result.prefix[-1]
    line = recording.lines[clash.responded or 0]
    about = f" on {name_key(clash.key)}" if clash.key is not None else ""
    number = len(result.prefix)
    first = "first operation" if number == 1 else f"first {number} operations"
    known = (
        "; without that response, one does."
        if result.shortest
        else ". There was no time to look for a shorter prefix; allow more with --time S."
    )
    print_text(f"So no order explains the {first}{about}, up to line {line}{known}")
