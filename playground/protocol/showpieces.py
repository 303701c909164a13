"""Showpieces: states worth demonstrating, such as two leaders at once.

A protocol defines the condition, and the playground searches for a short path to it from the
current state.
"""

from collections.abc import Callable, Sequence
from inspect import cleandoc
from typing import Any

from playground.protocol.model import Assumption
from playground.protocol.nodes import Ask
from playground.protocol.observations import Observation
from playground.protocol.properties import Check
from playground.values import Record, replace


class Showpiece(Record):
    """A condition worth demonstrating, with the bounds of the search for it.

    check       returns whether the condition holds
    sees        the observations that `check` and `via` read, collected from the current state on
    asks        inputs that the search may use once each; by default the workload
    first       commands to execute before the search where possible, such as `corrupt c two_faced`
    crashes     how many nodes may crash, also in mid-step; None: as many as the model allows
    recoveries  how many of them may recover
    drops       how many explicit message drops are allowed; lossy links can also just not deliver
    timers      how many times any timer may fire; None: unlimited
    leaves      the assumptions that must be violated to reach it
    via         an intermediate condition to reach first, within the same bounds, if a direct search
                would take too long; the whole path may then not be the shortest
    """

    name: str
    check: Check
    sees: tuple[Observation[Any], ...] = ()
    asks: tuple[Ask, ...] = ()
    first: tuple[str, ...] = ()
    crashes: int | None = 0
    recoveries: int = 0
    drops: int = 0
    timers: int | None = 0
    leaves: tuple[Assumption, ...] = ()
    via: Check | None = None
    doc: str = ""

    def asking(self, *asks: Ask) -> Showpiece:
        """Return the same showpiece with other inputs."""
        return replace(self, asks=asks)

    @property
    def about(self) -> str:
        """The first paragraph of its docstring, on one line."""
        return " ".join(self.doc.split("\n\n")[0].split())


def showpiece(
    *asks: Ask,
    sees: Sequence[Observation[Any]] = (),
    first: Sequence[str] = (),
    crashes: int | None = 0,
    recoveries: int = 0,
    drops: int = 0,
    timers: int | None = 0,
    leaves: Sequence[Assumption] = (),
    via: Check | None = None,
) -> Callable[[Check], Showpiece]:
    """Declare a showpiece: a function that takes a System and returns whether a state worth
    demonstrating has been reached. Its docstring is shown to the user.
    """
    if any(callable(ask) for ask in asks):
        raise TypeError("@showpiece needs parentheses, as in @showpiece()")

    def make(check: Check) -> Showpiece:
        return Showpiece(
            check.__name__,
            check,
            sees=tuple(sees),
            asks=asks,
            first=tuple(first),
            crashes=crashes,
            recoveries=recoveries,
            drops=drops,
            timers=timers,
            leaves=tuple(leaves),
            via=via,
            doc=cleandoc(check.__doc__ or ""),
        )

    return make
