"""Long tasks that run in slices, so that the screen can show progress and the user can cancel."""

from collections.abc import Callable, Generator, Sequence
from inspect import GEN_CREATED, getgeneratorstate
from time import perf_counter

from playground.core import CannotStep
from playground.notation import commands as c
from playground.session.history import RESTORED_STATES
from playground.session.schedule import FairSchedule, RandomSchedule, Schedule
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import pause_gc, replace

type Slices[T] = Generator[int, None, T]
"""A generator that yields the amount of work done so far and returns its result."""

MIN_SLICE_STEPS = 16
"""The fewest steps in a slice, so that slow steps do not each pay for a slice of their own."""

SLICE_SECONDS = 0.01
"""The target duration of a slice, in seconds."""


class Cancelled(Exception):
    """Thrown into a task to stop it. Finished steps are kept and recorded."""


class LongTask[T]:
    """Drives a task in slices. Its session must not be used for anything else meanwhile.

    over    the task has finished or was stopped
    result  its result; None if it was stopped before it had one
    """

    def __init__(self, heading: str, total: int, parts: Slices[T]) -> None:
        self.heading = heading
        self.total = total
        self.done = 0
        self.over = False
        self.stopped = False
        self.result: T | None = None
        self._parts = parts

    def run_for(self, seconds: float) -> None:
        """Work for about `seconds`, or until the task is over. Raises BadInput if it fails."""
        until = perf_counter() + seconds
        while not self.over and perf_counter() < until:
            self._advance(lambda: next(self._parts))

    def stop(self) -> None:
        """Cancel the task. It may need further slices before it is over."""
        if not (self.over or self.stopped):
            self.stopped = True
            if getgeneratorstate(self._parts) == GEN_CREATED:
                self._advance(lambda: next(self._parts))  # start it, so that it can clean up
            if not self.over:
                self._advance(lambda: self._parts.throw(Cancelled()))

    def end(self) -> T | None:
        """Cancel the task, wait until it is over and return its result."""
        self.stop()
        return self.finish()

    def finish(self) -> T | None:
        """Run the task to its end and return its result. Raises BadInput."""
        while not self.over:
            self.run_for(1)
        return self.result

    def _advance(self, part: Callable[[], int]) -> None:
        try:
            self.done = part()
        except StopIteration as end:
            self.result = end.value
            self.over = True
        except Cancelled:
            self.over = True
        except BaseException:
            self.over = True
            raise


class Pace:
    """The adaptive number of steps per slice, for one run or several runs in lockstep."""

    def __init__(self) -> None:
        self.steps = MIN_SLICE_STEPS

    def adapt(self, spent: float) -> None:
        """Adjust the number of steps after a slice that took `spent` seconds."""
        wanted = int(self.steps * SLICE_SECONDS / max(spent, 1e-6))
        # It at most doubles, because one fast slice says little about the next.
        self.steps = max(MIN_SLICE_STEPS, min(wanted, 2 * self.steps))


def run_in_slices(
    session: Session, command: c.RunCommand, before: int = 0, pace: Pace | None = None
) -> Slices[None]:
    """Execute a run command in slices, with the same result as `session.do(command)`.

    If cancelled, record a shorter run. If a step fails, roll back all steps and raise BadInput.

    before  the steps of earlier work, added to the progress
    pace    a shared pace that the caller adapts
    """
    own_pace = Pace()
    mark = session.history.mark()
    schedule = session.schedule(command)
    done = 0
    try:
        while done < command.steps:
            begun = perf_counter()
            steps = min((pace or own_pace).steps, command.steps - done)
            taken = _run_slice(session, schedule, steps, command.steps - done - steps)
            done += taken
            if taken < steps:
                break
            own_pace.adapt(perf_counter() - begun)
            yield before + done
    except CannotStep as error:
        session.history.roll_back(mark)
        raise BadInput(str(error)) from error
    except Cancelled:
        if done:
            session.record(replace(command, steps=done))
        raise
    except Exception:  # the journal would lack the steps so far
        session.history.roll_back(mark)
        raise
    session.record(command)


def _run_slice(session: Session, schedule: Schedule, steps: int, left: int) -> int:
    """Run one slice, after which `left` steps remain, and return the number of steps taken.

    `Session.run` also remembers the schedule as its last one. Until near the end of a fair or
    random run that is not needed, so the history is driven directly.
    """
    if left < RESTORED_STATES or not isinstance(schedule, FairSchedule | RandomSchedule):
        return session.run(schedule, steps)
    with pause_gc():
        return session.history.run(schedule, steps)


def execute_all(
    session: Session,
    commands: Sequence[c.Command],
    refused: Callable[[int, BadInput], None],
    done: int = 0,
) -> Slices[None]:
    """Execute commands in order, counting progress from `done`.

    `refused` is called with the index and error of each command that fails. It may raise to skip
    the rest.
    """
    for i, command in enumerate(commands):
        try:
            if isinstance(command, c.RunCommand) and command.long:
                yield from run_in_slices(session, command, done)
            else:
                session.do(command)
        except BadInput as error:
            refused(i, error)
        done += estimate_steps(command)
        yield done


def estimate_steps(command: c.Command) -> int:
    return command.steps if isinstance(command, c.RunCommand) else 1
