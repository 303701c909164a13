"""What a command reports when Ctrl-C or an exception in a protocol ends it early."""

from collections.abc import Mapping, Sequence
from typing import Any


class PartialResult(KeyboardInterrupt):
    """Ctrl-C, with a sentence on how far the command came and its JSON report up to there."""

    def __init__(self, sentence: str, report: Mapping[str, Any]) -> None:
        super().__init__(sentence)
        self.report = report


def report_interrupt(interrupt: KeyboardInterrupt) -> dict[str, Any]:
    """Return the JSON of an interrupted command. A failure stands, but a pass is not certain."""
    found = interrupt.report if isinstance(interrupt, PartialResult) else {}
    verdict = found.get("verdict", "pass")
    if verdict == "pass":
        verdict = "interrupted"
    return {**found, "verdict": verdict, "stopped": "interrupt"}


def report_exception(error: Exception, trace: Sequence[str] | None = None) -> dict[str, Any]:
    """Return the JSON of a command or script that an exception ended. `trace` leads to it."""
    return {"verdict": "error", "error": str(error), "trace": trace and list(trace)}
