"""What takes long, a part at a time: a screen tells how far it is, and keys may stop it."""

from __future__ import annotations

from collections.abc import Callable, Generator, Sequence
from inspect import GEN_CREATED, getgeneratorstate
from time import perf_counter
from typing import Generic, TypeVar

from playground.core import CannotStep
from playground.session.history import LAST, uninterrupted
from playground.session.schedule import FairSchedule, RandomSchedule, Schedule
from playground.session.session import Session
from playground.text import commands as c
from playground.text.errors import BadInput
from playground.values import replace

T = TypeVar("T")

Parts = Generator[int, None, T]
"""Work that yields how much of it is done by now, and returns what it has come to."""

LEAST = 16
"""Steps that a part of a run has at least."""

PART = 0.01
"""Seconds that one should take."""


class Cancelled(Exception):
    """Raised in work that is to end where it is.  What was done stays done and goes on record."""


class LongTask(Generic[T]):
    """Drives such work.  Meanwhile nothing else may be done with its session.

    over     there is no more to do, or it was stopped
    result   what it has come to; None if it was stopped before it came to anything
    """

    def __init__(self, heading: str, total: int, parts: Parts[T]) -> None:
        self.heading = heading
        self.total = total
        self.done = 0
        self.over = self.stopped = False
        self.result: T | None = None
        self._parts = parts

    def go_on(self, seconds: float) -> None:
        """For about so long, until it is `over`.  Raises BadInput if it can't be done."""
        until = perf_counter() + seconds
        while not self.over and perf_counter() < until:
            self._advance(lambda: next(self._parts))

    def stop(self) -> None:
        """It may need a moment until it is over."""
        if not (self.over or self.stopped):
            self.stopped = True
            if getgeneratorstate(self._parts) == GEN_CREATED:
                self._advance(lambda: next(self._parts))  # else it could not tidy up
            if not self.over:
                self._advance(lambda: self._parts.throw(Cancelled()))

    def end(self) -> T | None:
        """All that is left after `stop`; returns the result."""
        self.stop()
        return self.finish()

    def finish(self) -> T | None:
        """All that is left; returns the result.  Raises BadInput."""
        while not self.over:
            self.go_on(1)
        return self.result

    def _advance(self, part: Callable[[], int]) -> None:
        try:
            self.done = part()
        except StopIteration as end:
            self.result, self.over = end.value, True
        except Cancelled:
            self.over = True
        except BaseException:
            self.over = True
            raise


class Pace:
    """How many steps the next part of a run has, or of several runs that keep pace."""

    def __init__(self) -> None:
        self.steps = LEAST

    def adapt(self, spent: float) -> None:
        """The last part took so many seconds."""
        wanted = int(self.steps * PART / max(spent, 1e-6))
        self.steps = max(LEAST, min(wanted, 2 * self.steps))


def run_in_parts(
    session: Session, command: c.RunCommand, before: int = 0, pace: Pace | None = None
) -> Parts[None]:
    """Comes to the same as `session.do(command)`; stopped, to the same run of fewer steps.  If a
    step can't be taken, it raises BadInput, and none was.

    before  steps of other work that were done before
    pace    if somebody else adapts it
    """
    own = Pace()
    mark, schedule, done = session.history.mark(), session.schedule(command), 0
    try:
        while done < command.steps:
            begun, steps = perf_counter(), min((pace or own).steps, command.steps - done)
            taken = _take(session, schedule, steps, command.steps - done - steps)
            done += taken
            if taken < steps:
                break
            own.adapt(perf_counter() - begun)
            yield before + done
    except CannotStep as error:
        session.history.roll_back(mark)
        raise BadInput(str(error)) from error
    except Cancelled:
        if done:
            session.tell(replace(command, steps=done))
        raise
    session.tell(command)


def _take(session: Session, schedule: Schedule, steps: int, left: int) -> int:
    """Moments are kept at hand only where the run ends."""
    if left < LAST or not isinstance(schedule, FairSchedule | RandomSchedule):
        return session.run(schedule, steps)
    with uninterrupted():
        return session.history.run(schedule, steps)


def carry_out(
    session: Session,
    commands: Sequence[c.Command],
    refused: Callable[[int, BadInput], None],
    done: int = 0,
) -> Parts[None]:
    """One after the other.  `refused` is told of those that can't be done, by their place in the
    row, and raises an error if the others are not to be done then.  `done` counts from there."""
    for i, command in enumerate(commands):
        try:
            if isinstance(command, c.RunCommand) and command.long:
                yield from run_in_parts(session, command, done)
            else:
                session.do(command)
        except BadInput as error:
            refused(i, error)
        done += steps_of(command)
        yield done


def steps_of(command: c.Command) -> int:
    """About how many steps it takes."""
    return command.steps if isinstance(command, c.RunCommand) else 1
