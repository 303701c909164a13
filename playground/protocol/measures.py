"""Measures: metrics of a run, such as the number of rounds it took.

Unlike a property, a measure cannot be violated. `playground simulate` shows its distribution over
many runs.
"""

from collections.abc import Callable, Iterable, Sequence
from fractions import Fraction
from inspect import cleandoc
from typing import Any

from playground.protocol.containment import refuse_result
from playground.protocol.observations import Observation
from playground.protocol.properties import System
from playground.values import Record

Number = int | float | Fraction
Measured = Number | Iterable[Number] | None


class Measure(Record):
    """A metric that is computed at the end of a run.

    read  takes a System and returns a number, several numbers (such as the latency of each
          operation), or None if it does not apply to this run
    sees  the observations that it reads
    """

    name: str
    read: Callable[[System], Measured]
    sees: tuple[Observation[Any], ...] = ()
    doc: str = ""

    def __call__(self, system: System) -> tuple[Number, ...]:
        """Return all values of this measure in the run."""
        found = self.read(system)
        if found is None:
            return ()
        numbers: tuple[Any, ...] = tuple(found) if isinstance(found, Iterable) else (found,)
        if unknown := [n for n in numbers if not isinstance(n, Number)]:
            raise refuse_result(f"{unknown[0]!r}, which is not a number")
        return numbers


def measure(
    *, sees: Sequence[Observation[Any]] = ()
) -> Callable[[Callable[[System], Measured]], Measure]:
    """Declare a measure: `@measure()` above `def rounds(system)`, which returns a number."""

    def make(read: Callable[[System], Measured]) -> Measure:
        return Measure(read.__name__, read, tuple(sees), cleandoc(read.__doc__ or ""))

    return make
