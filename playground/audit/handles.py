"""Notices when protocol code uses a file, a database or the like, which no variable need hold.

A profiler sees every call of a built-in method, with its object. That is too slow for a search, so
the trial uses it once for each kind of step.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType, FrameType
from typing import Any, NamedTuple

from playground.audit.contents import is_opaque, is_own_namespace

_SOURCE_READERS = frozenset({"playground", "importlib", "zipimport", "linecache", "logging"})
"""The packages that use files for their own purposes, and not for their caller's state."""


class HandleUse(NamedTuple):
    """A line of a protocol's function that called a method of a handle, directly or not."""

    handle: object
    line: int


@contextmanager
def record_handles(uses: dict[CodeType, HandleUse]) -> Iterator[None]:
    """Add to `uses` the first use by each function, unless another tool has the profiler."""

    def note(frame: FrameType, event: str, function: Any) -> None:
        if event == "c_call" and is_opaque(function.__self__) and (user := _find_user(frame)):
            uses.setdefault(user.f_code, HandleUse(function.__self__, user.f_lineno))

    if sys.getprofile() is not None:
        yield
        return
    sys.setprofile(note)
    try:
        yield
    finally:
        sys.setprofile(None)


def _find_user(frame: FrameType | None) -> FrameType | None:
    """Return the protocol's frame on whose behalf a frame runs, if any."""
    while frame and not is_own_namespace(frame.f_globals):
        if str(frame.f_globals.get("__name__")).partition(".")[0] in _SOURCE_READERS:
            return None
        frame = frame.f_back
    return frame
