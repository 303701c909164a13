"""A *projection* keeps the part of a state that matters to an author, and so guides the fuzzer."""

from collections.abc import Callable, Hashable, Sequence
from typing import Any

from playground.protocol.observations import Observation
from playground.protocol.properties import System
from playground.values import Record


class Projection(Record):
    """A named view of the state. `sees` lists the observations that it reads."""

    name: str
    view: Callable[[System], Hashable]
    sees: tuple[Observation[Any], ...] = ()


def projection(
    sees: Sequence[Observation[Any]] = (),
) -> Callable[[Callable[[System], Hashable]], Projection]:
    """Declare a view of the state for the fuzzer: a function that takes a System and returns a
    hashable summary of it. The fuzzer continues the runs that reached rare summaries.

    Write `@projection()` above it, or `@projection(sees=[commits])` if it reads observations.
    """
    if callable(sees):
        raise TypeError("@projection needs parentheses, as in @projection()")
    return lambda view: Projection(view.__name__, view, tuple(sees))
