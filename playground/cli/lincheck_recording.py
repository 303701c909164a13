"""`lincheck` on a recorded history: runs the check, and keeps what is known if Ctrl-C ends it."""

from time import perf_counter
from typing import NamedTuple

from playground.formats.jepsen.hints import find_hints
from playground.formats.jepsen.loading import Recording
from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.guarantees import check_guarantee
from playground.protocol.consistency.history import CheckResult
from playground.protocol.consistency.linear import InterruptedRefutation
from playground.text.errors import BadInput

MIN_HINT_SECONDS = 0.1
"""The time that hints get even if the check has used up the limit."""


class CheckedRecording(NamedTuple):
    """A history with the result of its check. `seconds` does not include finding the hints."""

    file: str
    recording: Recording
    guarantee: str
    result: CheckResult
    seconds: float
    hints: list[str]
    is_interrupted: bool


def check_recording(
    file: str, recording: Recording, guarantee: str, time_limit: float
) -> CheckedRecording:
    """Check a history, and look for hints in the remaining time. Raises BadInput."""
    result = CheckResult(None, "the check was interrupted")
    seconds = 0.0
    hints = []
    is_interrupted = False
    began = perf_counter()
    try:
        result = check_guarantee(guarantee, recording.operations, recording.obj, time_limit)
        seconds = perf_counter() - began
        hints = find_hints(recording, result, max(time_limit - seconds, MIN_HINT_SECONDS))
    except BadHistory as bad:
        raise BadInput(f"{file}: {bad}") from None
    except KeyboardInterrupt as interrupt:
        is_interrupted = True
        seconds = seconds or perf_counter() - began
        # The violation may be known already, and only its shortest prefix not.
        lacks_refutation = guarantee == "linearizable" and result.holds is not False
        if lacks_refutation and isinstance(interrupt, InterruptedRefutation):
            result = interrupt.result
    return CheckedRecording(file, recording, guarantee, result, seconds, hints, is_interrupted)
