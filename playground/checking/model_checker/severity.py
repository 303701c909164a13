"""Orders what a search can find, so that a lesser finding never hides a worse one.

A search stops at its first finding. A *second look* of a fixed size then checks the properties that
could still fail in a graver way. `Driver.verify` takes one within the same bounds, and `--auto`
with all its methods.
"""

from collections.abc import Iterable
from enum import IntEnum, auto

from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.liveness.judge import judge_dead_end
from playground.checking.model_checker.result import Violation
from playground.core import World
from playground.core.assumptions import is_guaranteed
from playground.core.past import Past
from playground.protocol import Property


class Severity(IntEnum):
    """The kinds of finding, the least first."""

    NONE = auto()
    EXCUSED = auto()  # a violation or a dead end that is no bug, or a livelock
    HANG = auto()  # a goal that a random run misses, without a proven dead end
    DEAD_END = auto()
    LEMMA = auto()
    VIOLATION = auto()


def rate_violation(found: Violation, is_bug: bool) -> Severity:
    if not is_bug:
        return Severity.EXCUSED
    if found.is_dead_end:
        return Severity.DEAD_END
    return Severity.LEMMA if found.property.lemma else Severity.VIOLATION


def is_inside_promise(start: World, found: Violation, faults: Faults) -> bool:
    """Check whether a search's counterexample is a bug, for a caller that has no session."""
    if found.is_dead_end:
        return judge_dead_end(start, found, faults).is_owed
    return not (found.cycle or found.outside) and _is_promised(
        found.property, start, faults.history
    )


def list_graver(
    failed: Property, severity: Severity, properties: Iterable[Property], start: World, past: Past
) -> tuple[Property, ...]:
    """Return the properties that could fail in a worse way than `failed` has.

    A missed goal may be among them, because a search can pass the dead ends that are excused.
    """
    others = (p for p in properties if p.kind == "eventually" or p.name != failed.name)
    return tuple(p for p in others if _rate_worst(p) > severity and _is_promised(p, start, past))


def _rate_worst(p: Property) -> Severity:
    if p.kind == "eventually":
        return Severity.DEAD_END
    return Severity.LEMMA if p.lemma else Severity.VIOLATION


def _is_promised(p: Property, start: World, past: Past) -> bool:
    return is_guaranteed(start.rules.model, p) and not past.breached & p.needs
