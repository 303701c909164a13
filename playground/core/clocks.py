"""Local clocks for timed models. Other models have no time in their state."""

from collections.abc import Mapping, Sequence
from fractions import Fraction

from playground.protocol import Instant, Pid, Timer
from playground.protocol.events import SetTimer
from playground.values import Map, Record, replace


class Clock(Record):
    """A clock that showed `reading` at real time `at` and has run at `rate` since."""

    at: Instant = Instant(0)
    reading: Instant = Instant(0)
    rate: Fraction = Fraction(1)

    def shows(self, now: Instant) -> Instant:
        """Return the local time at real time `now`."""
        if self is PERFECT_CLOCK:
            return now
        return self.reading + self.rate * (now - self.at)

    def when(self, local: Instant) -> Instant | None:
        """Return the real time at which the clock shows `local`, or None if it is stopped."""
        if self is PERFECT_CLOCK:
            return local
        return self.at + (local - self.reading) / self.rate if self.rate else None


PERFECT_CLOCK = Clock()
"""The perfect clock. Nearly all clocks are perfect, so it has a fast path."""


class Time(Record):
    """Real time, which nodes cannot observe, and their local clocks.

    due  the local time at which each timer fires
    """

    clocks: Map[Pid, Clock]
    now: Instant = Instant(0)
    due: Map[tuple[Pid, Timer], Instant] = Map()

    def local(self, pid: Pid) -> Instant:
        """Return the time on this node's clock."""
        return self.clocks[pid].shows(self.now)

    def is_due(self, pid: Pid, timer: Timer) -> bool:
        return self.due[pid, timer] <= self.local(pid)

    def when(self, timer: tuple[Pid, Timer]) -> Instant | None:
        """Return the real time at which a timer is due, or None if its clock stops before then."""
        pid, _ = timer
        if (when := self.clocks[pid].when(self.due[timer])) is not None:
            return when
        return self.now if self.is_due(*timer) else None

    def next(self) -> Instant | None:
        """Return the time until the next timer is due: 0 if one is due, None if none will be."""
        times = [when for when in map(self.when, self.due) if when is not None]
        return max(min(times) - self.now, Instant(0)) if times else None

    def advance(self, by: Instant) -> Time:
        return replace(self, now=self.now + by)

    def set(self, pid: Pid, effect: SetTimer) -> Time:
        due = self.local(pid) + effect.after
        return replace(self, due=self.due | {(pid, effect.timer): due})

    def unset(self, pid: Pid, timer: Timer) -> Time:
        return replace(self, due=self.due.without((pid, timer)))

    def forget(self, pid: Pid) -> Time:
        """Remove all timers of a crashed node."""
        own = [(owner, timer) for owner, timer in self.due if owner == pid]
        return replace(self, due=self.due.without(*own))

    def adjust(self, pid: Pid, rate: Fraction | None, offset: Instant | None, strobe: bool) -> Time:
        """Change a clock's rate, shift it by an offset, or (`strobe`) set it to real time."""
        clock = self.clocks[pid]
        reading = self.now if strobe else clock.shows(self.now) + (offset or 0)
        changed = Clock(self.now, reading, clock.rate if rate is None else rate)
        if changed.rate == 1:  # so that clocks with the same error are equal, whenever they got it
            changed = Clock(reading=reading - self.now)
        return replace(self, clocks=self.clocks | {pid: changed})


def start_clocks(pids: Sequence[Pid], offsets: Mapping[Pid, Instant]) -> Time:
    """Return the time at the start of a run, when each clock shows its offset."""
    skewed = {pid: Clock(reading=offset) for pid, offset in offsets.items() if offset}
    return Time(Map((pid, skewed.get(pid, PERFECT_CLOCK)) for pid in pids))
