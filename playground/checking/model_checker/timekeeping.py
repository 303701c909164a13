"""Decides what a time limit counts, and which work it may cut.

A search has three kinds of work:

    open-ended  exploring states, which only a limit may end
    fixed       checks whose size is a number of states or steps, such as the random runs
    finishing   shrinking, folding and explaining a run that has been found

A limit that the user has given counts the time on the wall, and covers all three. Finishing shares
one deadline just after it, and leaves out what is optional once that has passed.

The default limit of a plain search counts the processor time that it gets, and ends only the
open-ended work. So a busy machine takes longer, but gives the same verdict.

Both choices hold for a block, and not for an argument, because every layer down to a single replay
consults them. All readings that are compared must come from within the same block.
"""

import sys
from collections.abc import Callable, Generator, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from math import inf
from time import monotonic, process_time

from playground.checking.model_checker.errors import Stopped

FINISHING_SECONDS = 1.0
"""How long after a given limit the deadline is. Confirming and printing a run, which are never left
out, need the rest of the two seconds that the manual allows.
"""

_is_default_limit = ContextVar("is_default_limit", default=False)
_given_end = ContextVar("given_end", default=inf)  # when the user's limit ends, by `monotonic`


@contextmanager
def _assign[T](variable: ContextVar[T], value: T) -> Iterator[None]:
    token = variable.set(value)
    try:
        yield
    finally:
        variable.reset(token)


def choose_clock(is_default_limit: bool) -> AbstractContextManager[None]:
    """Say whether the limits in a block are a plain search's default, or else time on the wall."""
    return _assign(_is_default_limit, is_default_limit)


def get_clock() -> Callable[[], float]:
    """Return the clock by which limits count, which another thread may read too."""
    has_processor_clock = sys.platform != "emscripten"  # a browser has none
    return process_time if _is_default_limit.get() and has_processor_clock else monotonic


def read_clock() -> float:
    return get_clock()()


def limit_fixed_work(seconds: float | None) -> float | None:
    """Return the time limit for work of a fixed size, if the search has these seconds left."""
    return None if _is_default_limit.get() else seconds


def keep_deadline(seconds: float | None) -> AbstractContextManager[None]:
    """Hold the finishing work in a block to a limit that the user has given, if there is one."""
    return _assign(_given_end, inf if seconds is None else monotonic() + seconds)


@contextmanager
def pause_deadline() -> Iterator[None]:
    """Postpone the deadline by the time that a block takes, which the limit does not count."""
    began = monotonic()
    yield
    _given_end.set(_given_end.get() + monotonic() - began)


def count_seconds_left() -> float:
    """Return the time until the user's limit, which is negative after it."""
    return _given_end.get() - monotonic()


def is_overdue() -> bool:
    """Check whether the deadline has passed, so that optional work must be left out."""
    return count_seconds_left() < -FINISHING_SECONDS


def stop_if_overdue() -> None:
    if is_overdue():
        raise Stopped


def run_until_deadline[T](computation: Generator[object, None, T]) -> T:
    """Run an incremental computation and return its result. Raises Stopped at the deadline."""
    while True:
        stop_if_overdue()
        try:
            next(computation)
        except StopIteration as stop:
            found: T = stop.value
            return found
