"""The probabilities of faults, which the adversary applies to every step."""

from random import Random
from typing import NamedTuple


class Rates(NamedTuple):
    """The fault probabilities of a part of a run.

    duplicate    that a message is duplicated as it is delivered
    crash_point  that a step ends in a crash
    reboot       that a crashed node recovers at once
    loss         that a message which cannot be delayed any longer is lost
    improvise    that a forgery is derived from the run instead of taken from the prepared ones
    echo         that the traitors echo what a correct node has just sent
    pause        that time skips some deadlines, if delays are unbounded
    stagger      that only one of the timers that are due fires, so that it can have its effect
    """

    duplicate: float = 0
    crash_point: float = 0
    reboot: float = 0
    loss: float = 0
    improvise: float = 0
    echo: float = 0
    pause: float = 0
    stagger: float = 0

    @classmethod
    def draw(cls, random: Random) -> Rates:
        """Draw each rate on its own. Many are zero (swarm testing): a run with every kind of fault
        seldom gets far enough to break anything.
        """
        return cls(
            duplicate=random.choice((0, 0, 0, 0.3)),
            # Crashes are the rarest, because every step risks one.
            crash_point=random.choice((0, 0, 0, 0, 0, 0, 0.03, 0.2)),
            # Most nodes reboot, because one that stays down uses up the model's crash bound.
            reboot=random.choice((1, 1, 0.5)),
            loss=random.choice((0.1, 0.5, 0.9)),
            improvise=random.choice((0, 0.3, 0.9)),
            pause=random.choice((0, 0.3, 0.8)),
            echo=random.choice((0, 0.5, 1, 1)),
            stagger=random.choice((0, 0.5, 1)),
        )
