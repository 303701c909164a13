"""Ends work that has overrun its limits without coming to a point where it checks them.

With a thousand nodes, one call of a protocol's setup, handler or property can take minutes. An
alarm ends it as Ctrl-C would. It needs the watchdog's thread; in a browser only the regular
checks apply.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from threading import get_ident
from time import process_time
from typing import Literal
from warnings import warn_explicit

from playground.checking.model_checker.timekeeping import get_clock
from playground.protocol.accidents.sources import name_place
from playground.protocol.accidents.watchdog import Place, measure_peak_memory, raise_in, watchdog

Cause = Literal["seconds", "memory"]

TICK_SECONDS = 0.1
"""The CPU time between two looks at the limits."""

GRACE_TICKS = {"seconds": 7, "memory": 3}
"""The number of ticks beyond each limit in which the work may still end by itself."""

MEMORY_SLACK = 50_000_000
"""The bytes by which the process may outgrow the limit, which the regular checks only estimate."""

_pauses: list[None] = []  # one item for each `pause_alarms` that is open, in any thread


class Alarm:
    """Limits on time and on the growth of the process in bytes; None means unlimited.

    cause  the limit for which it raised KeyboardInterrupt, if it did
    """

    def __init__(self, seconds: float | None, memory: int | None = None) -> None:
        self.cause: Cause | None = None
        self._clock = get_clock()
        self._deadline = None if seconds is None else self._clock() + seconds
        self._memory = memory
        self._baseline: int | None = None
        self._overdue_ticks = 0

    @contextmanager
    def watch(self, wanted: bool = True) -> Iterator[None]:
        """Enforce the limits within this block. If `wanted` is false, enforce them only while one
        call of protocol code has been running for seconds.
        """
        thread = get_ident()
        ticked = process_time()
        long_call: Place | None = None

        def listen() -> None:
            """Run in the watchdog's thread, and pass an interrupt on to the watched one."""
            nonlocal ticked, long_call
            if process_time() - ticked < TICK_SECONDS:
                return
            # Ticks keep their rhythm, but after a long gap at most one is made up for.
            ticked = max(ticked + TICK_SECONDS, process_time() - TICK_SECONDS)
            place = watchdog.find_long_call(thread)
            try:
                if wanted or place:
                    self.tick()
            except KeyboardInterrupt:
                long_call = place
                raise_in(thread, KeyboardInterrupt, is_due=lambda: listen in watchdog.listeners)

        watchdog.start()
        watchdog.listeners.append(listen)
        try:
            yield
        finally:
            watchdog.listeners.remove(listen)
            if long_call:
                function, file, line = long_call
                problem = f"{function} ({name_place(file, line)}) had not returned at the limit"
                warn_explicit(problem, UserWarning, file, line)

    def tick(self) -> None:
        """Raise KeyboardInterrupt if a limit is overrun."""
        is_late = self._deadline is not None and self._clock() >= self._deadline
        is_full = self._is_full()
        if (is_late or is_full) and not _pauses:
            self._overdue_ticks += 1
        else:
            self._overdue_ticks = 0
        cause: Cause = "memory" if is_full else "seconds"
        if self._overdue_ticks > GRACE_TICKS[cause]:
            self.cause = cause
            self._overdue_ticks = 0
            raise KeyboardInterrupt

    def _is_full(self) -> bool:
        if self._memory is None:
            return False
        size = measure_peak_memory()
        self._baseline = self._baseline or size
        return size - self._baseline > self._memory + MEMORY_SLACK


@contextmanager
def pause_alarms() -> Iterator[None]:
    """Let this block finish, because it turns what has been found into a counterexample."""
    _pauses.append(None)
    try:
        yield
    finally:
        _pauses.pop()
