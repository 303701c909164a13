"""Fault budgets: what the adversary may do in one run."""

from dataclasses import dataclass

from playground.core import Action, Envelope
from playground.core.crash_bounds import Crashes
from playground.core.past import Past
from playground.protocol import Instant

TIME_HORIZON = Instant(30)
"""The default limit on real time in a timed search."""

ALL_CRASH_POINTS = 99
"""The value of `Faults.crash_points` that allows a crash after any effect of a step."""


class _Unset(int):
    """A default that `is` tells from the same number."""


UNSET_FORGERIES: int = _Unset(0)
"""The default of `Faults.forgeries`: none, except that `search` lets traitors lie."""


@dataclass(frozen=True)
class Faults:
    """The number of faults of each kind that may occur in one run. Unlike on the command line,
    timers are unlimited and no node recovers, unless `timers` and `recoveries` say otherwise.

    crashes       how many nodes may crash, in total or per role
    timers        how many times any timer may fire (None: unlimited)
    crash_points  also crash after the first 0, 1, ... effects of a step, up to this many points; if
                  it is not set, `search` tries all
    extra         inputs and forgeries that may each occur once, at any time
    forgeries     how many messages from `forgeable` may be forged, repeats included (None:
                  unlimited)
    reports       how many reports a perfect failure detector may give (None: unlimited)
    drifts        in timed models, how often a clock may switch to the fastest or slowest allowed
                  rate or, if the model has `clock_error`, jump towards an end of that error
    until         in timed models, the limit on real time (None: unlimited)
    grain         in timed models, an additional step size; by default time jumps to the next
                  deadline
    past          the requests from before the search, which clients may repeat to end a dead end
    history       what a session did before the search, which may excuse a dead end
    """

    drops: int = 0
    duplicates: int = 0
    crashes: Crashes = 0
    recoveries: int = 0
    timers: int | None = None
    crash_points: int | None = None
    extra: tuple[Action, ...] = ()
    forgeries: int | None = UNSET_FORGERIES
    forgeable: tuple[Envelope, ...] = ()
    drifts: int = 0
    until: Instant | None = None
    grain: Instant | None = None
    reports: int | None = 0
    past: tuple[Action, ...] = ()
    history: Past = Past()

    @property
    def requests(self) -> tuple[Action, ...]:
        """The inputs before and during the search."""
        return (*self.past, *self.extra)

    def points(self, effects: int) -> range:
        """Return the crash points allowed in a step with this many effects."""
        if self.crash_points == ALL_CRASH_POINTS:
            return range(effects + 1)
        return range(min(effects + 1, self.crash_points or 0))
