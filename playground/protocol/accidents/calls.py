"""The way in which the playground calls a protocol's code.

Every call is watched for a loop that does not end (`watchdog`). If the protocol's files import a
source of random numbers or of the time, the call also runs under a profiler that notices their use
(`chance`). Code that only draws something (`supervise_display`) is not checked for that.
"""

import sys
from collections.abc import Callable, Hashable
from functools import lru_cache, partial
from typing import Any
from warnings import warn_explicit

from playground.protocol.accidents.chance import call_checked, may_use_chance
from playground.protocol.accidents.sources import name_place, read_file, read_files
from playground.protocol.accidents.watchdog import ShareUsed, call_watched, watchdog
from playground.protocol.containment import EndlessLoop, find_line, protocol_tracer

FULL_SHARE = 1
"""The share of a loop's time limit that a call at full speed gets: all of it."""

TRACED_SHARE = 0.2
"""The share of a loop's time limit after which a traced call is repeated at full speed. A lower one
reports an endless loop sooner, and repeats more calls that are only slow.
"""

_endless_displays: dict[Hashable, EndlessLoop] = {}


def supervise[T](owner: Hashable | type, function: Callable[..., T], *arguments: Any) -> T:
    """Call a function that runs the code of `owner`: a role, function or module of a protocol.

    Raises EndlessLoop or NotDeterministic, and whatever the function raises. It may be called more
    than once.
    """
    if (tracer := protocol_tracer.get()) and sys.gettrace() is None:
        result: T = call_traced(tracer, supervise, owner, function, *arguments)
        return result
    if files := _prepare(owner):
        return _call_slowed(files, function, arguments)
    if sys.gettrace() is None:
        return call_watched(FULL_SHARE, function, arguments)
    return _call_slowed(None, function, arguments)


def call_traced[T](tracer: Callable[..., Any], function: Callable[..., T], *arguments: Any) -> T:
    before = sys.gettrace()
    sys.settrace(tracer)
    try:
        return function(*arguments)
    finally:
        sys.settrace(before)


@lru_cache(maxsize=4096)
def _prepare(owner: Hashable) -> frozenset[str] | None:
    """Have the owner's code watched, and return its files if they may use chance."""
    watchdog.start()
    files = read_files(owner)
    return files if may_use_chance(files) else None


def _call_slowed[T](
    files: frozenset[str] | None, function: Callable[..., T], arguments: tuple[Any, ...]
) -> T:
    """Make a call under a tracer or profiler, which may slow a loop down a hundredfold. So only a
    call without them can show that it takes too long. `files` are those to check for chance.

    There are up to three attempts:

    1. Slowed, with TRACED_SHARE of the time limit. Most calls end here.
    2. If that share is used up: at full speed with the whole limit, only to see whether it ends.
    3. Slowed again and without a limit, so that the tracer or profiler sees the whole call.
    """
    tracer = sys.gettrace()
    try:
        if files is None:
            return call_watched(TRACED_SHARE, function, arguments)
        return call_checked(files, partial(call_watched, TRACED_SHARE, function, arguments))
    except ShareUsed:
        sys.settrace(None)
        call_watched(FULL_SHARE, function, arguments)  # raises if the loop really is endless
    finally:
        if sys.gettrace() is not tracer:  # an exception inside a tracer removes it, too
            sys.settrace(tracer)
    # The call is now known to end, so the tracer or profiler may take as long as it needs.
    # An infinite share lifts the limit.
    again = partial(call_watched, float("inf"), function, arguments)
    return call_checked(files, again) if files else again()


def supervise_import(file: str, execute: Callable[[], None]) -> None:
    """Execute a protocol's file, which computes the defaults of its fields, exactly once."""
    watchdog.start()
    read_file(file)
    files = frozenset({file})
    watched = partial(call_watched, FULL_SHARE, execute, ())
    if may_use_chance(files):
        call_checked(files, watched)
    else:
        watched()


def supervise_display[T](function: Callable[..., T], *arguments: Any) -> T:
    """Call a function that only draws something. Its caller has a fallback, and calls it for every
    frame; so if it loops, it is reported in a warning and not called again.
    """
    if error := _endless_displays.get(function):
        raise error.with_traceback(None)
    try:
        return call_watched(FULL_SHARE, function, arguments)
    except EndlessLoop as endless:
        _endless_displays[function] = endless
        file, line = find_line(endless)
        message = f"{endless} ({name_place(file, line)}), so that display is switched off"
        warn_explicit(message, UserWarning, file, line)
        raise
