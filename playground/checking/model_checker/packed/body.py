"""One node's part of a world: its fields, its timers, its clock and its faults."""

from fractions import Fraction
from functools import lru_cache
from sys import getsizeof
from typing import NamedTuple

from playground.core import SetClock, World
from playground.core.clocks import Clock
from playground.core.world import ClientProgram
from playground.protocol import Choice, Instant, Model, Pid, Role, Timer

TimerDeadline = tuple[Timer, Instant]
"""A timer and its due time on the node's local clock."""


class Body(NamedTuple):
    """The state of one node. In an untimed model, `clock` is None and `due` is empty.

    timers       its timers that are set, and the options of a pending choice
    crash_point  it will crash after this many effects of its next step
    program      the inputs that it has yet to submit, if it is a client
    """

    role: Role
    timers: frozenset[Timer] = frozenset()
    down: bool = False
    crash_point: int | None = None
    clock: Clock | None = None
    due: frozenset[TimerDeadline] = frozenset()
    program: ClientProgram | None = None

    @staticmethod
    def of(world: World, pid: Pid) -> Body:
        clock, due = _clock_and_deadlines(world, pid)
        return Body(
            world.nodes[pid],
            frozenset(timer for owner, timer in world.timers if owner == pid),
            pid in world.down,
            world.crash_points.get(pid),
            clock,
            due,
            world.programs.get(pid),
        )

    @property
    def options(self) -> tuple[Timer, ...]:
        """The options of its pending choice. Until it takes one, it handles no other event."""
        if not _has_options(self.timers):
            return ()
        return tuple(sorted((t for t in self.timers if isinstance(t.bare, Choice)), key=repr))

    def local_time(self, now: Instant | None) -> Instant:
        if now is None or self.clock is None:
            raise AttributeError(f"{self.role.pid} has no clock: timing is not timed")
        return self.clock.shows(now)

    def due_time(self, timer: Timer) -> Instant:
        """Return the local time at which a timer is due."""
        return next(when for t, when in self.due if t == timer)

    def list_clock_changes(self, model: Model, now: Instant) -> list[SetClock]:
        """Return the changes that make the clock as slow or as fast as the model allows.

        With `clock_error` these are jumps to the ends of the error, even if the model has `drift`
        too, because any rate other than 1 exceeds the error in the end.
        """
        error = model.clock_error
        if error is None:
            return [SetClock(self.role.pid, 1 + drift) for drift in (-model.drift, model.drift)]
        return [jump for end in (-error, error) if (jump := self.jump_towards(now + end, now))]

    def jump_towards(self, target: Instant, now: Instant) -> SetClock | None:
        """Return a jump of the clock to the reading `target`, or None if it cannot get closer.

        It stops at the next timer, which would otherwise fire late even by the node's own clock.
        """
        assert self.clock is not None
        reading = self.clock.shows(now)
        offset = min([target, *(max(due, reading) for _, due in self.due)]) - reading
        rate = None if self.clock.rate == 1 else Fraction(1)  # a user has let it drift
        return SetClock(self.role.pid, rate, offset) if offset else None

    def estimate_bytes(self) -> int:
        """Estimate the memory of this state, although its fields' values may be shared."""
        fields = vars(self.role)
        parts = self, self.role, fields, self.timers, self.due, *fields.values()
        return sum(map(getsizeof, parts))


@lru_cache(maxsize=1024)
def _has_options(timers: frozenset[Timer]) -> bool:
    return any(isinstance(timer.bare, Choice) for timer in timers)


def _clock_and_deadlines(world: World, pid: Pid) -> tuple[Clock | None, frozenset[TimerDeadline]]:
    if world.time is None:
        return None, frozenset()
    due = world.time.due.items()
    return world.time.clocks[pid], frozenset((t, when) for (owner, t), when in due if owner == pid)
