"""What the adversary may do in one run, and how often."""

from __future__ import annotations

from dataclasses import dataclass

from playground.core import Action, Envelope
from playground.core.crash_bounds import Crashes
from playground.protocol import Instant

HORIZON = Instant(30)
"""How much time may pass by default."""

EVERY_POINT = 99
"""As `Faults.crash_points`: all of them, however many effects a step has."""


@dataclass(frozen=True)
class Faults:
    """How often the adversary may do what, in one run.

    crashes       how many nodes may crash, or how many of each role
    timers        how many times any timer may fire (None: as often as it likes)
    crash_points  crash also after the first 0, 1, ... effects of a step, up to this many; if it is
                  not set, `search` tries all
    extra         actions that may be taken once each, at any time (asks, forgeries)
    forgeries     how many of `forgeable` may be forged, each as often as that allows (None: any)
    drifts        in timed worlds, how often a clock may go at another rate: the fastest or slowest
                  that the model allows
    until         in timed worlds, how far time may go (None: for ever)
    grain         in timed worlds time passes till the next thing is due; also by so much, if any
    """

    drops: int = 0
    duplicates: int = 0
    crashes: Crashes = 0
    recoveries: int = 0
    timers: int | None = None
    crash_points: int | None = None
    extra: tuple[Action, ...] = ()
    forgeries: int | None = 0
    forgeable: tuple[Envelope, ...] = ()
    drifts: int = 0
    until: Instant | None = None
    grain: Instant | None = None

    def points(self, effects: int) -> range:
        """Return the crash points allowed in a step with this many effects."""
        if self.crash_points == EVERY_POINT:
            return range(effects + 1)
        return range(min(effects + 1, self.crash_points or 0))
